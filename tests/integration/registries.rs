//! Tests credentials, TLS and failures against a mock registry.
//!
//! The `live/` scenarios cover successful responses, and `tests/e2e/servers/` tests real servers.

use std::collections::BTreeSet;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::server::WebPkiClientVerifier;
use rustls::{RootCertStore, ServerConfig};
use serde_json::{Value, json};

use crate::support::protoward;
use crate::support::scratch::{Output, Scratch};
use crate::support::server::{Request, Server, answer};

/// The token for both kinds of registry. It must never appear in output.
const TOKEN: &str = "s3cr3t-t0ken";

/// The schema that the registry stores.
const OLD: &str =
    r#"{"type": "record", "name": "User", "fields": [{"name": "id", "type": "int"}]}"#;

/// Mocks both the Pulsar and Confluent APIs, with one version per topic or subject.
fn registry(request: &Request, out: &mut dyn Write) -> io::Result<()> {
    if request.line.contains("/scalable/") {
        return answer(out, 404, "", "");
    }
    let last_segment = request.line.rsplit('/').next().unwrap_or_default();
    let body = match last_segment {
        "schemas" => {
            json!({ "getSchemaResponses": [{ "version": 0, "type": "AVRO", "data": OLD }] })
        }
        "schemaCompatibilityStrategy?applied=true" => json!("FULL"),
        "versions" => json!([1]),
        "versions?offset=1" => json!([]),
        "users?defaultToGlobal=true" => {
            json!({ "compatibilityLevel": "FULL", "mode": "READWRITE" })
        }
        "1" => json!({ "schema": OLD }),
        "versions?verbose=true" => json!({ "is_compatible": true }),
        _ => json!(true),
    };
    answer(out, 200, "", &body.to_string())
}

/// Checks a schema that breaks readers, so that exit code 1 shows that the registry was read.
/// Also asserts that the token is not printed.
#[track_caller]
fn check(url: &str, against: &str, options: &[&str], env: &[(&str, &str)]) -> Output {
    let scratch = Scratch::new();
    scratch.write("user.avsc", &OLD.replace("int", "string"));

    let mut args = vec!["user.avsc", "--against", against, "--strategy", "FULL"];
    args.extend(["--registry", url, "-v"]);
    args.extend(options);

    let mut variables = vec![("PULSAR_TOKEN", TOKEN), ("SCHEMA_REGISTRY_TOKEN", TOKEN)];
    variables.extend(env);

    let output = scratch.check_with("", &args, &variables);
    output.lacks(TOKEN);
    output
}

/// Asserts that a check against `handler` fails with exactly one error, which names the server and
/// contains all of `parts`.
#[track_caller]
fn fails(
    handler: impl Fn(&Request, &mut dyn Write) -> io::Result<()> + Send + Sync + 'static,
    parts: &[&str],
) -> Output {
    let server = Server::start(None, handler);
    let output = check(&server.url, "pulsar:users", &["--timeout", "2"], &[]);

    output.exits_with(2, parts);
    output.exits_with(2, &[&server.url]);
    assert_eq!(output.text.matches("error: ").count(), 1, "{}", output.text);
    output
}

/// The path of a certificate or key in `certificates/`.
fn certificate_path(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("tests/data/certificates")
        .join(name)
}

fn read_certificate(name: &str) -> CertificateDer<'static> {
    CertificateDer::from_pem_file(certificate_path(name)).expect("a certificate")
}

/// Whether the server requires a client certificate.
#[derive(Clone, Copy)]
enum ClientCertificate {
    Optional,
    Required,
}

/// Server TLS configuration with a certificate from the private CA, trusting only that CA.
#[expect(deprecated, reason = "there is only one provider")]
fn tls(client_certificate: ClientCertificate) -> ServerConfig {
    let mut roots = RootCertStore::empty();
    roots.add(read_certificate("ca.pem")).expect("a root");

    let builder = WebPkiClientVerifier::builder(Arc::new(roots));
    let verifier = match client_certificate {
        ClientCertificate::Optional => builder.allow_unauthenticated().build(),
        ClientCertificate::Required => builder.build(),
    };

    let key = PrivateKeyDer::from_pem_file(certificate_path("server.key")).expect("a key");
    ServerConfig::builder()
        .with_client_cert_verifier(verifier.expect("a verifier"))
        .with_single_cert(vec![read_certificate("server.pem")], key)
        .expect("a matching key")
}

/// Runs [`check`] as a client that trusts the private CA. Each of the `client_files` in
/// `certificates/` is passed with `--client-cert`.
fn check_tls(url: &str, client_files: &[&str]) -> Output {
    let options: Vec<String> = client_files
        .iter()
        .map(|name| format!("--client-cert={}", certificate_path(name).display()))
        .collect();
    let options: Vec<&str> = options.iter().map(String::as_str).collect();

    let authority = certificate_path("ca.pem");
    let env = [("SSL_CERT_FILE", &*authority.to_string_lossy())];
    check(url, "pulsar:users", &options, &env)
}

#[test]
fn a_private_ca_must_be_trusted() {
    let server = Server::start(Some(tls(ClientCertificate::Optional)), registry);
    check(&server.url, "pulsar:users", &[], &[])
        .exits_with(2, &["invalid peer certificate", "SSL_CERT_FILE"]);
    check_tls(&server.url.replace("127.0.0.1", "localhost"), &[])
        .exits_with(2, &["invalid peer certificate"]);
    assert_eq!(server.requests().len(), 0);
    check_tls(&server.url, &[]).exits_with(1, &["AVRO_TYPE_NOT_READABLE"]);
}

#[test]
fn client_certificates() {
    let server = Server::start(Some(tls(ClientCertificate::Required)), registry);
    check_tls(&server.url, &["client.pem", "client.key"])
        .exits_with(1, &["AVRO_TYPE_NOT_READABLE"]);
    check_tls(&server.url, &[]).exits_with(2, &["--client-cert"]);
    for files in [
        &["client.pem"][..],
        &["client.key"],
        &["client.pem", "server.key"],
        &["missing.pem"],
    ] {
        check_tls(&server.url, files).exits_with(2, &["cannot use the client certificate"]);
    }
}

/// Starts a server that redirects each request to the same path on `target`.
fn redirecting(tls: Option<ServerConfig>, target: &Server) -> Server {
    let url = target.url.clone();
    Server::start(tls, move |request, out| {
        let path = request.line.split(' ').nth(1).unwrap_or_default();
        answer(out, 307, &format!("Location: {url}{path}\r\n"), "")
    })
}

#[test]
fn a_redirect_never_leaves_tls() {
    let plain = Server::start(None, registry);
    let to_plain = redirecting(Some(tls(ClientCertificate::Optional)), &plain);
    check_tls(&to_plain.url, &[]).exits_with(2, &["from `https` to `http`"]);
    assert_eq!(plain.requests().len(), 0);

    let secure = Server::start(Some(tls(ClientCertificate::Optional)), registry);
    let to_secure = redirecting(None, &secure);
    check_tls(&to_secure.url, &[]).exits_with(1, &[]);
}

#[test]
fn only_pulsars_credentials_follow_a_redirect() {
    let owner = Server::start(None, registry);
    let first = redirecting(None, &owner);
    let has_token = |request: &Request| request.authorization == Some(format!("Bearer {TOKEN}"));
    for (against, follows) in [("pulsar:users", true), ("confluent:users", false)] {
        check(&first.url, against, &[], &[]).exits_with(1, &[]);
        assert!(first.requests().iter().all(has_token));
        assert!(
            owner
                .requests()
                .iter()
                .all(|request| has_token(request) == follows),
            "{against}"
        );
    }
}

#[test]
fn a_redirect_cannot_register_the_schema() {
    let server = Server::start(None, |request, out| {
        if request.line.starts_with("GET") {
            registry(request, out)
        } else {
            answer(out, 307, "Location: /subjects/users/versions\r\n", "")
        }
    });
    check(&server.url, "confluent:users", &[], &[]).exits_with(2, &["different path"]);
    assert!(
        server
            .requests()
            .iter()
            .all(|request| !request.line.starts_with("POST /subjects"))
    );
}

#[test]
fn a_proxy_is_not_bypassed() {
    let server = Server::start(None, registry);
    for proxy in ["http://127.0.0.1:1", "socks5://127.0.0.1:1"] {
        check(&server.url, "pulsar:users", &[], &[("ALL_PROXY", proxy)])
            .exits_with(2, &["cannot read", "refused"]);
        assert_eq!(server.requests().len(), 0);
    }
    check(
        &server.url,
        "pulsar:users",
        &[],
        &[
            ("ALL_PROXY", "http://127.0.0.1:1"),
            ("NO_PROXY", "127.0.0.1"),
        ],
    )
    .exits_with(1, &[]);
}

#[test]
fn passwords_are_sent_but_never_shown() {
    const BASIC: &str = "a2V5OmEvYitjQGQ=";
    let server = Server::start(None, |request, out| {
        let message = format!("key:a/b+c@d is not {:?}", request.authorization);
        answer(out, 401, "", &json!({ "message": message }).to_string())
    });
    let with = |user: &str| server.url.replace("://", &format!("://{user}"));
    for (url, variable) in [
        (with("key:a/b+c@d@"), ""),
        (with("key:a%2Fb+c%40d@"), ""),
        (with(""), "key:a/b+c@d"),
    ] {
        let output = check(
            &url,
            "confluent:users",
            &[],
            &[("SCHEMA_REGISTRY_USER_INFO", variable)],
        );
        output
            .exits_with(2, &["401", "SCHEMA_REGISTRY_USER_INFO"])
            .lacks("b+c")
            .lacks(BASIC);
        assert_eq!(
            server.requests()[0].authorization,
            Some(format!("Basic {BASIC}"))
        );
    }
    for url in [
        "key:hidden@localhost",
        "pulsar://key:hidden@localhost",
        "http://key:hidden",
        "http://localhost?key=hidden",
    ] {
        check(url, "confluent:users", &[], &[])
            .exits_with(2, &["SCHEMA_REGISTRY_URL"])
            .lacks("hidden");
    }
}

#[test]
fn servers_that_never_answer_or_never_stop() {
    let pause = |seconds| std::thread::sleep(Duration::from_secs_f32(seconds));
    fails(
        move |_, _| io::Result::Ok(()).inspect(|()| pause(60.0)),
        &["timed out after", "--timeout"],
    );
    let endless = |out: &mut dyn Write, part: &[u8], wait: &dyn Fn()| {
        out.write_all(b"HTTP/1.1 200 OK\r\n\r\n")?;
        loop {
            out.write_all(part)?;
            wait();
        }
    };
    fails(
        move |_, out| endless(out, b" ", &|| pause(0.1)),
        &["timed out after"],
    );
    let fast = Server::start(None, move |_, out| {
        endless(out, &vec![b' '; 1 << 20], &|| ())
    });
    check(&fast.url, "pulsar:users", &[], &[]).exits_with(2, &["larger than 64 MiB"]);
}

#[test]
fn wrong_answers_are_never_an_empty_history() {
    for body in [
        "",
        "{}",
        "[]",
        "null",
        r#"{"getSchemaResponses":null}"#,
        r#"{"getSchemaResponses":[{"schema":"1"}]}"#,
    ] {
        fails(
            move |_, out| answer(out, 200, "", body),
            &["unexpected registry response"],
        );
    }
    fails(
        |_, out| answer(out, 200, "", "<html>Please log in"),
        &["a web page"],
    )
    .lacks("Please");
    fails(
        |_, out| answer(out, 404, "", "<html>Not here"),
        &["404", "PULSAR_ADMIN_URL"],
    )
    .lacks("Not here");
    fails(
        |_, out| answer(out, 302, "Location: /again\r\n", ""),
        &["too many redirects"],
    );
    fails(
        |_, out| answer(out, 302, "Location: file:///etc/passwd\r\n", ""),
        &["invalid URL"],
    );
    let reason =
        json!({ "reason": "Message: \u{1b}[2Jno ledger\n\nStacktrace:\n\njava.io.IOException" })
            .to_string();
    fails(
        move |_, out| answer(out, 500, "", &reason),
        &["500", "no ledger"],
    )
    .lacks("java")
    .lacks("\u{1b}");
}

#[test]
fn a_busy_server_is_asked_again() {
    let tries = AtomicUsize::new(0);
    let server = Server::start(None, move |request, out| {
        match tries.fetch_add(1, Ordering::Relaxed) {
            0 => answer(out, 429, "Retry-After: 0\r\n", ""),
            1 => out
                .write_all(b"HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\n{")
                .and(Err(io::ErrorKind::Other.into())),
            _ => registry(request, out),
        }
    });
    check(&server.url, "pulsar:users", &[], &[]).exits_with(1, &[]);
    fails(
        |_, out| answer(out, 503, "Retry-After: 0\r\n", ""),
        &["503"],
    );
}

#[test]
fn timeouts_and_internal_errors_are_retried() {
    for (status, against) in [
        (408, "confluent:users"),
        (500, "confluent:users"),
        (500, "pulsar:users"),
    ] {
        let tries = AtomicUsize::new(0);
        let server = Server::start(None, move |request, out| {
            match tries.fetch_add(1, Ordering::Relaxed) {
                0 => answer(out, status, "Retry-After: 0\r\n", ""),
                _ => registry(request, out),
            }
        });
        check(&server.url, against, &[], &[]).exits_with(1, &[]);
    }
}

#[test]
fn each_address_is_tried_in_turn() {
    let up = Server::start(None, registry);
    let busy = Server::start(None, |_, out| answer(out, 503, "Retry-After: 0\r\n", ""));
    let garbled = Server::start(None, |_, out| out.write_all(b"not HTTP\r\n\r\n"));
    for (list, against) in [
        (
            format!("{}, {},{}", garbled.url, busy.url, up.url),
            "confluent:users",
        ),
        (
            format!("{},{}", busy.url, up.url.replace("http://", "")),
            "pulsar:users",
        ),
    ] {
        check(&list, against, &[], &[]).exits_with(1, &[]);
        assert_eq!(busy.requests().len(), 1, "the one that answered is kept");
    }

    let all_down = format!("{},{}", garbled.url, busy.url);
    check(&all_down, "confluent:users", &[], &[]).exits_with(2, &[&busy.url, "503"]);

    // A refusal is an answer, and an invalid item is never skipped.
    up.requests();
    let refusing = Server::start(None, |_, out| answer(out, 401, "", ""));
    check(
        &format!("{},{}", refusing.url, up.url),
        "confluent:users",
        &[],
        &[],
    )
    .exits_with(2, &["401"]);
    check(&format!("{},ftp://x", up.url), "confluent:users", &[], &[])
        .exits_with(2, &["is not an `http://`"]);
    assert_eq!(up.requests().len(), 0);
}

#[test]
fn a_password_belongs_to_its_address() {
    let busy = Server::start(None, |_, out| answer(out, 503, "", ""));
    let up = Server::start(None, registry);
    let list = format!("{},{}", busy.url.replace("://", "://key:a,b@"), up.url);
    check(&list, "confluent:users", &[], &[]).exits_with(1, &[]);

    let first_header = |server: &Server| server.requests().remove(0).authorization;
    assert_eq!(first_header(&busy).as_deref(), Some("Basic a2V5OmEsYg=="));
    assert_eq!(first_header(&up), Some(format!("Bearer {TOKEN}")));
}

#[test]
fn oauth_headers_only_go_to_the_named_registry() {
    let env = [
        ("SCHEMA_REGISTRY_LOGICAL_CLUSTER", "lsrc-1"),
        ("SCHEMA_REGISTRY_IDENTITY_POOL_ID", "pool-2"),
    ];
    let headers = [
        "target-sr-cluster: lsrc-1",
        "confluent-identity-pool-id: pool-2",
    ];
    let counts = |server: &Server| -> BTreeSet<usize> {
        let is_oauth = |line: &&String| headers.contains(&line.as_str());
        let count = |request: &Request| request.headers.iter().filter(is_oauth).count();
        server.requests().iter().map(count).collect()
    };

    let other = Server::start(None, registry);
    let named = redirecting(None, &other);
    for (against, expected) in [("confluent:users", 2), ("pulsar:users", 0)] {
        check(&named.url, against, &[], &env).exits_with(1, &[]);
        assert_eq!(counts(&named), BTreeSet::from([expected]));
        assert_eq!(counts(&other), BTreeSet::from([0]));
    }
}

#[test]
fn an_endless_list_of_versions_is_an_error() {
    let next = AtomicUsize::new(1);
    let server = Server::start(None, move |_, out| {
        let number = next.fetch_add(1, Ordering::Relaxed);
        answer(out, 200, "", &format!("[{number}]"))
    });
    check(&server.url, "confluent:users", &[], &[]).exits_with(2, &["too many pages"]);
}

/// Audits a `shop/old` namespace containing `topics`. Returns the JSON report and the requests received.
///
/// `handler` serves per-topic requests and receives the topic's index.
fn audit(
    topics: Vec<String>,
    handler: impl Fn(usize, &Request, &mut dyn Write) -> io::Result<()> + Send + Sync + 'static,
) -> (Value, Vec<Request>) {
    let server = Server::start(None, move |request, out| {
        if request.line.contains("/scalable/") {
            return answer(out, 404, "", "");
        }
        // Per-topic paths end in a suffix like `/TOPIC/schemas`.
        let name = request.line.rsplit('/').nth(1).unwrap_or_default();
        if let Some(index) = topics.iter().position(|topic| topic == name) {
            return handler(index, request, out);
        }

        let listing: Value = topics
            .iter()
            .map(|topic| format!("persistent://shop/old/{topic}"))
            .collect();
        answer(out, 200, "", &listing.to_string())
    });

    let output = protoward()
        .args(["audit", "pulsar:shop/old/*", "--no-config"])
        .args(["--format", "json", "--registry", &server.url])
        .output()
        .expect("it runs");
    let report = serde_json::from_slice(&output.stdout).expect("a report");
    (report, server.requests())
}

#[test]
fn audit_predicts_whom_a_real_broker_rejected() {
    let lines = include_str!("../data/conformance/topics.jsonl").lines();
    let topics: Vec<Value> = lines
        .map(|line| serde_json::from_str(line).expect("a topic"))
        .collect();
    let name = |topic: &Value| topic["topic"].as_str().expect("a name").to_owned();
    let served = topics.clone();
    let (report, requests) = audit(
        topics.iter().map(name).collect(),
        move |index, request, out| {
            let schemas = served[index]["schemas"].as_array().into_iter().flatten();
            let versions = schemas.enumerate().map(|(version, stored)| {
    json!({ "version": version, "type": stored["type"], "data": stored["schema"] })
});
            let body = match request.line.rsplit('/').next() {
                Some("schemas") => json!({ "getSchemaResponses": versions.collect::<Vec<_>>() }),
                Some("partitions") => json!({ "partitions": 0 }),
                _ => served[index]["strategy"].clone(),
            };
            answer(out, 200, "", &body.to_string())
        },
    );
    let subjects = report["subjects"].as_array().expect("subjects");
    assert_eq!(subjects.len(), topics.len());
    for (subject, topic) in subjects.iter().zip(&topics) {
        let expected =
            json!({ "refused_consumers": topic["refused_consumers"], "blocked": topic["blocked"] });
        assert_eq!(
            (&subject["admission"], &subject["strategy"]),
            (&expected, &topic["strategy"]),
            "{}",
            name(topic)
        );
    }
    assert!(
        requests
            .iter()
            .all(|request| request.line.starts_with("GET ") && request.connection < 20),
        "connections stay open"
    );
}

#[test]
fn audit_gives_up_on_a_server_that_is_down() {
    let names = (0..500).map(|number| format!("t{number}")).collect();
    let (report, requests) = audit(names, |_, _, out| {
        answer(out, 503, "Retry-After: 0\r\n", "")
    });
    assert_eq!(report["summary"]["input_errors"], 500);
    assert!(requests.len() < 200, "{} requests", requests.len());
}

#[test]
fn damaged_topics_do_not_hide_the_others() {
    let names = (100..300).map(|number| format!("t{number}")).collect();
    let (report, requests) = audit(names, |index, request, out| match index {
        199 => registry(request, out),
        _ => answer(out, 500, "Retry-After: 0\r\n", ""),
    });
    assert_eq!(report["summary"]["input_errors"], 199);
    assert!(requests.len() < 400, "{} requests", requests.len());
}

#[test]
fn nothing_is_asked_unless_a_source_names_a_registry() {
    let server = Server::start(None, registry);
    check(
        &server.url,
        "user.avsc",
        &[],
        &[("PULSAR_ADMIN_URL", &server.url)],
    )
    .exits_with(2, &["has no effect"]);
    assert_eq!(server.requests().len(), 0);
}

#[test]
fn a_huge_name_is_an_error_in_the_overview() {
    let server = Server::start(None, |request, out| {
        if !request.line.starts_with("GET /subjects?") {
            return registry(request, out);
        }
        let subjects = if request.line.contains("offset=0") {
            json!(["users", "x".repeat(70_000)])
        } else {
            json!([])
        };
        answer(out, 200, "", &subjects.to_string())
    });

    let args = ["audit", "confluent:*", "--registry", &server.url];
    let output = Scratch::new().run("", &args, &[]);
    output.exits_with(2, &["cannot read", "Details: protoward audit"]);
}
