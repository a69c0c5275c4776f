//! Follows advice by hand, and checks that the result compiles and has no finding.

use std::collections::BTreeMap;

use serde::Deserialize;

use crate::support::scratch::Scratch;

/// Stands in for `google/api/annotations.proto`, with the options that the cases use.
const HTTP_OPTIONS: &str = r#"
syntax = "proto3";
package google.api;
import "google/protobuf/descriptor.proto";
extend google.protobuf.MethodOptions { Route http = 72295728; }
message Route { string get = 2; string put = 3; string body = 7; repeated Route additional_bindings = 11; }
"#;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Case {
    old: String,
    new: String,
    advice: Vec<String>,
    followed: String,
}

#[test]
fn advice_works() {
    let cases: BTreeMap<String, Case> =
        toml::from_str(include_str!("../data/advice.toml")).expect("valid cases");
    for (name, case) in cases {
        let is_avro = case.old.starts_with('{');
        let file = format!("{name}.{}", if is_avro { "avsc" } else { "proto" });
        let scratch = Scratch::new();
        scratch.write(&format!("old/{file}"), &case.old);
        let check = |text| {
            scratch.write(&format!("new/{file}"), text);
            scratch.check(
                ".",
                &["new", "--against=old", "--profile=json", "--deny=warnings"],
            )
        };

        let advice: Vec<_> = case.advice.iter().map(String::as_str).collect();
        check(&case.new).exits_with(1, &advice);
        check(&case.followed).exits_with(0, &[]);
        if !is_avro {
            assert_compiles(&scratch, &file);
        }
    }
}

fn assert_compiles(scratch: &Scratch, file: &str) {
    scratch.write("lib/google/api/annotations.proto", HTTP_OPTIONS);
    let protoc = protoc_bin_vendored::protoc_bin_path().expect("protoc");
    let output = scratch
        .command(protoc.to_str().expect("UTF-8"), "new")
        .args([file, "-o", "../set.binpb", "-I", ".", "-I", "../lib", "-I"])
        .arg(protoc_bin_vendored::include_path().expect("a folder"))
        .output()
        .expect("protoc runs");
    assert!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
}
