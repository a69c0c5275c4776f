//! Table-driven tests for route parsing and comparison.

use itertools::Itertools;

use super::route::fields_without_json_name;
use super::template::PathTemplate;
use super::{broken_routes, changes_malformed_route, shadowed_routes};
use crate::compiler;
use crate::compiler::schema::{ElementId, Pool, ServiceId};
use crate::compiler::{Declarations, link};
use crate::model::OldNew;

const FIRST_METHOD: ElementId = ElementId::Method(ServiceId(0), 0);

/// Builds a service from its methods, each a name and an option: `A get: '/a' | B put: '/b'`.
fn service(methods: &str) -> Pool {
    let methods = methods.split(" | ").map(|method| {
        let (name, rule) = method.split_once(' ').expect("a name and an option");
        format!("rpc {name}(R) returns (R) {{ option (google.api.http) = {{ {rule} }}; }}")
    });
    let source = format!(
        "syntax = 'proto3';
        message R {{ string id = 1; string name = 2; R part = 3; }}
        service S {{ {} }}",
        methods.format("\n")
    );
    let file = compiler::parse("a.proto", source.as_bytes()).file;
    link(vec![Declarations::from_descriptor(&file)], None).0
}

fn one_method(rule: &str) -> Pool {
    service(&format!("A {rule}"))
}

#[test]
fn malformed_templates_are_rejected() {
    let too_long = "/a".repeat(41);
    let templates = [
        "",
        "a",
        "a/b",
        ":a",
        "/{",
        "/{}",
        "/{a",
        "/a}",
        "/{a}b",
        "/a{b}",
        "/{a.}",
        "/{a={b}}",
        "/**/**",
        "/{a=**}/{b=**}",
        "/a:{b",
        "/a:{b}",
        &too_long,
    ];
    for template in templates {
        assert!(PathTemplate::parse(template).is_none(), "{template}");
    }
}

#[test]
fn a_template_covers_those_whose_paths_it_matches() {
    let cases = [
        ("/a/{id}", "/a/b", true),
        ("/a/b", "/a/{id}", false),
        ("/{id=a/*}", "/a/{name}", true),
        ("/a/*", "/a/**", false),
        ("/a/*", "/a/", false),
        ("/a/**", "/a", true),
        ("/a/**", "/a/*/b", true),
        ("/a/**", "/a/b/**", true),
        ("/a/*/**", "/a/**", false),
        ("/**/b", "/a/**/b", true),
        ("/**/b", "/b/**", false),
        ("/*/**", "/**/b", true),
        ("/a/*", "/a/*:cancel", false),
        ("/a/**", "/a/*:cancel", false),
        ("/a/*:cancel", "/a/*", false),
        ("/**:cancel", "/a/{id}:cancel", true),
        ("/*/c", "/a:b/c", true),
    ];
    for (wide, narrow, expected) in cases {
        let parse = |text| PathTemplate::parse(text).expect("a template");
        assert_eq!(
            parse(wide).covers(&parse(narrow)),
            expected,
            "{wide} and {narrow}"
        );
    }
}

#[test]
fn a_broken_route_is_shown_with_a_request() {
    let cases = [
        ("get: '/{id}'", "get: '/{id=**}'", None),
        ("get: '/a'", "custom { kind: '*' path: '/a' }", None),
        ("get: '/a' body: ''", "get: '/a' response_body: ''", None),
        (
            "get: '/{id=a/**}'",
            "get: '/{id=a}' additional_bindings { get: '/{id=a/*/**}' }",
            None,
        ),
        (
            "get: '/a/{id}'",
            "put: '/a/{id}'",
            Some("GET /a/abc no longer reaches S.A"),
        ),
        (
            "get: '/a/**:b'",
            "get: '/a/*/**:b'",
            Some("GET /a:b no longer reaches S.A"),
        ),
        (
            "get: '/a/**'",
            "get: '/a' additional_bindings: \
             [{ get: '/a/*' }, { get: '/a/*/*' }, { get: '/a/*/*/*/*/**' }]",
            Some("GET /a/abc/def/ghi no longer reaches S.A"),
        ),
        (
            "get: '/a/{id}'",
            "get: '/{id=a/*}'",
            Some("GET /a/abc fills `id` with different values"),
        ),
        (
            "get: '/{id}'",
            "get: '/{part.id}'",
            Some("GET /abc fills `part.id` instead of `id`"),
        ),
        (
            "get: '/{id}'",
            "get: '/*'",
            Some("GET /abc fills no field instead of `id`"),
        ),
        (
            "put: '/a' body: '*'",
            "put: '/a'",
            Some("PUT /a maps its body to no field instead of the whole message"),
        ),
        (
            "get: '/a'",
            "get: '/a' response_body: 'part'",
            Some("GET /a returns `part` instead of the whole message"),
        ),
    ];
    for (old, new, expected) in cases {
        let pools = OldNew { old, new }.map(one_method);
        let broken = broken_routes(pools.as_ref(), [FIRST_METHOD; 2].into());
        let consequence = broken.map(|broken| broken.consequence);
        assert_eq!(consequence.as_deref(), expected, "{old} to {new}");
    }
}

#[test]
fn malformed_bindings_only_count_if_they_change() {
    let too_many = format!(
        "get: '/a' {}",
        "additional_bindings { get: '/b' } ".repeat(100)
    );
    let cases = [
        (
            "get: '/a'",
            "get: '/a' additional_bindings { get: '/b' }",
            false,
        ),
        (
            "get: '/a'",
            "get: '/a' additional_bindings { get: 'b' }",
            true,
        ),
        ("get: '/a'", "get: '/a' put: '/a'", true),
        ("get: '/a'", &too_many, true),
        ("get: 'a'", "get: 'a'", false),
        ("get: 'a'", "get: '/a'", true),
    ];
    for (old, new, expected) in cases {
        let pools = OldNew { old, new }.map(one_method);
        let changes = changes_malformed_route(pools.as_ref(), [FIRST_METHOD; 2].into());
        assert_eq!(changes, expected, "{old} to {new}");
    }
}

#[test]
fn fields_in_every_path_or_body_have_no_json_name() {
    let cases: [(&str, &[i32]); 6] = [
        ("get: '/{id}'", &[1]),
        ("put: '/{name=a/*}' body: 'part'", &[2, 3]),
        ("put: '/a' body: '*'", &[]),
        ("get: '/{part.id}'", &[]),
        (
            "get: '/{id}/{name}' additional_bindings { get: '/{id}' }",
            &[1],
        ),
        ("get: '/{id}' additional_bindings { get: '{id}' }", &[]),
    ];
    for (rule, expected) in cases {
        let pool = one_method(rule);
        let method = pool.method(FIRST_METHOD).expect("a method");
        assert_eq!(fields_without_json_name(&pool, method), expected, "{rule}");
    }
}

#[test]
fn a_new_route_shadows_those_whose_requests_it_takes() {
    let cases = [
        (
            "A get: '/a/{id}'",
            "A get: '/a/{id}' | B get: '/a/{name}'",
            "B A GET /a/abc",
        ),
        (
            "A get: '/a/b'",
            "A get: '/a/b' | B get: '/a/{id}'",
            "B A GET /a/b",
        ),
        (
            "A get: '/a' | B get: '/a/*'",
            "A get: '/a' | B get: '/a/**'",
            "B A GET /a",
        ),
        (
            "A put: '/a'",
            "A put: '/a' | B custom { kind: '*' path: '/a' }",
            "B A PUT /a",
        ),
        (
            "A get: '/a/b'",
            "A get: '/a/*' | B get: '/a/b'",
            "B A GET /a/b",
        ),
        (
            "A get: '/a' | B get: '/a'",
            "A get: '/a' | B get: '/a' | C get: '/a'",
            "C A GET /a",
        ),
        // A route is not shadowed if it still receives some requests.
        ("A get: '/a/{id}'", "A get: '/a/{id}' | B get: '/a/b'", ""),
        ("A get: '/a'", "A get: '/a' | B put: '/a'", ""),
        (
            "A get: '/a/*:run'",
            "A get: '/a/*:run' | B get: '/a/**'",
            "",
        ),
        (
            "A get: '/a'",
            "A get: '/a' | B get: '/b' | C get: '/b'",
            "C B GET /b",
        ),
        ("A get: '/a'", "B get: '/a' | C get: '/a'", "C B GET /a"),
        ("A get: '/a' | B get: '/a'", "C get: '/a' | D get: '/a'", ""),
        // Nothing is reported if a narrower route was added, was removed, or belongs to the same
        // method.
        (
            "A get: '/a'",
            "A get: '/a' | B get: '/b/c' | C get: '/b/*'",
            "",
        ),
        ("A get: '/a'", "A get: '/b' | B get: '/a/**'", ""),
        ("A get: '/a'", "B get: '/a/**'", ""),
        (
            "A get: '/a'",
            "A get: '/a' additional_bindings { get: '/*' }",
            "",
        ),
        // Nothing is reported if the route was already shadowed in the old version.
        (
            "A get: '/a/b' | B get: '/a/*'",
            "A get: '/a/b' | B get: '/a/**'",
            "",
        ),
        (
            "A get: '/a/b' | B get: '/a/*'",
            "A get: '/a/b' | Renamed get: '/a/*'",
            "",
        ),
    ];
    for (old, new, expected) in cases {
        let pools = OldNew { old, new }.map(service);
        let methods: Vec<_> = pools.new.method_ids().collect();
        let existing = |method| {
            let name = pools.new.simple_name(method);
            pools
                .old
                .method_ids()
                .find(|old| pools.old.simple_name(*old) == name)
        };

        let found = shadowed_routes(
            pools.as_ref(),
            &pools.old.method_ids().collect::<Vec<_>>(),
            &methods,
            existing,
        );
        let mut texts = found.shadowings.iter().map(|shadowing| {
            let method = pools.new.simple_name(shadowing.method);
            let shadowed = pools.new.simple_name(shadowing.shadowed_method);
            format!("{method} {shadowed} {}", shadowing.request)
        });
        assert_eq!(texts.join(", "), expected, "{old} to {new}");
    }
}

#[test]
fn methods_beyond_the_limit_are_listed_as_unchecked() {
    let padding = "x".repeat(2_000);
    let methods = |prefix: &str, path: &str| {
        let mut methods = (0..1_000).map(|index| format!("{prefix}{index} get: '/{index}{path}'"));
        service(&methods.join(" | "))
    };
    let pools = OldNew {
        old: methods("Old", ""),
        new: methods("New", &padding),
    };

    let added: Vec<_> = pools.new.method_ids().collect();
    let found = shadowed_routes(
        pools.as_ref(),
        &pools.old.method_ids().collect::<Vec<_>>(),
        &added,
        |_| None,
    );
    assert!((1..added.len()).contains(&found.unchecked.len()));
}
