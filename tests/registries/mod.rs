//! Live registries, played by a local server: credentials, TLS and faults. `scenarios/live/` has what they answer when all goes well,
//! and `servers/` tests the real ones.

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

use crate::support::scratch::{Output, Scratch};
use crate::support::server::{Request, Server, answer};

const TOKEN: &str = "s3cr3t-t0ken";
const OLD: &str =
    r#"{"type": "record", "name": "User", "fields": [{"name": "id", "type": "int"}]}"#;

/// Both kinds of registry, with one version of everything.
fn registry(request: &Request, out: &mut dyn Write) -> io::Result<()> {
    let body = match request.line.rsplit('/').next().unwrap_or_default() {
        "schemas" => {
            json!({ "getSchemaResponses": [{ "version": 0, "type": "AVRO", "data": OLD }] })
        }
        "versions" => json!([1]),
        "1" => json!({ "schema": OLD }),
        "versions?verbose=true" => json!({ "is_compatible": true }),
        _ => json!(true),
    };
    answer(out, 200, "", &body.to_string())
}

/// Checks a schema that breaks readers, so that exit code 1 shows that the registry was read.
#[track_caller]
fn check(url: &str, against: &str, options: &[&str], env: &[(&str, &str)]) -> Output {
    let scratch = Scratch::new();
    scratch.write("user.avsc", &OLD.replace("int", "string"));
    let args = [
        "user.avsc",
        "--against",
        against,
        "--strategy",
        "FULL",
        "--registry",
        url,
        "-v",
    ];
    let env = [
        &[("PULSAR_TOKEN", TOKEN), ("SCHEMA_REGISTRY_TOKEN", TOKEN)],
        env,
    ]
    .concat();
    let output = scratch.check_with("", &[&args, options].concat(), &env);
    output.lacks(TOKEN);
    output
}

#[track_caller]
fn fails(
    handler: impl Fn(&Request, &mut dyn Write) -> io::Result<()> + Send + Sync + 'static,
    parts: &[&str],
) -> Output {
    let server = Server::start(None, handler);
    let output = check(&server.url, "pulsar:users", &["--timeout", "2"], &[]);
    output.exits_with(2, parts).exits_with(2, &[&server.url]);
    assert_eq!(output.text.matches("error: ").count(), 1, "{}", output.text);
    output
}

fn certificate(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("tests/registries/certificates")
        .join(name)
}

#[expect(deprecated, reason = "there is only one provider")]
fn tls(needs_client: bool) -> Option<ServerConfig> {
    let read = |name| CertificateDer::from_pem_file(certificate(name)).expect("a certificate");
    let mut roots = RootCertStore::empty();
    roots.add(read("ca.pem")).expect("a root");
    let verifier = WebPkiClientVerifier::builder(Arc::new(roots));
    let verifier = if needs_client {
        verifier
    } else {
        verifier.allow_unauthenticated()
    };
    let config =
        ServerConfig::builder().with_client_cert_verifier(verifier.build().expect("a verifier"));
    let key = PrivateKeyDer::from_pem_file(certificate("server.key")).expect("a key");
    config
        .with_single_cert(vec![read("server.pem")], key)
        .map(Some)
        .expect("a matching key")
}

/// Checks with the private CA, and with some files as the client's certificate.
fn check_tls(url: &str, files: &[&str]) -> Output {
    let files: Vec<String> = files
        .iter()
        .map(|it| format!("--client-cert={}", certificate(it).display()))
        .collect();
    let options: Vec<&str> = files.iter().map(String::as_str).collect();
    check(
        url,
        "pulsar:users",
        &options,
        &[("SSL_CERT_FILE", &certificate("ca.pem").to_string_lossy())],
    )
}

#[test]
fn a_private_ca_must_be_trusted() {
    let server = Server::start(tls(false), registry);
    check(&server.url, "pulsar:users", &[], &[])
        .exits_with(2, &["invalid peer certificate", "SSL_CERT_FILE"]);
    check_tls(&server.url.replace("127.0.0.1", "localhost"), &[])
        .exits_with(2, &["invalid peer certificate"]);
    assert_eq!(server.requests().len(), 0);
    check_tls(&server.url, &[]).exits_with(1, &["AVRO_TYPE_NOT_READABLE"]);
}

#[test]
fn client_certificates() {
    let server = Server::start(tls(true), registry);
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

fn redirecting(tls: Option<ServerConfig>, to: &Server) -> Server {
    let url = to.url.clone();
    Server::start(tls, move |request, out| {
        let path = request.line.split(' ').nth(1).unwrap_or_default();
        answer(out, 307, &format!("Location: {url}{path}\r\n"), "")
    })
}

#[test]
fn a_redirect_never_leaves_tls() {
    let plain = Server::start(None, registry);
    check_tls(&redirecting(tls(false), &plain).url, &[]).exits_with(2, &["from `https` to `http`"]);
    assert_eq!(plain.requests().len(), 0);
    check_tls(
        &redirecting(None, &Server::start(tls(false), registry)).url,
        &[],
    )
    .exits_with(1, &[]);
}

#[test]
fn only_pulsars_credentials_follow_a_redirect() {
    let owner = Server::start(None, registry);
    let first = redirecting(None, &owner);
    let has_token = |it: &Request| it.authorization == Some(format!("Bearer {TOKEN}"));
    for (against, follows) in [("pulsar:users", true), ("confluent:users", false)] {
        check(&first.url, against, &[], &[]).exits_with(1, &[]);
        assert!(first.requests().iter().all(has_token));
        assert!(
            owner.requests().iter().all(|it| has_token(it) == follows),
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
    check(&server.url, "confluent:users", &[], &[]).exits_with(2, &["another path"]);
    assert!(
        server
            .requests()
            .iter()
            .all(|it| !it.line.starts_with("POST /subjects"))
    );
}

#[test]
fn a_proxy_is_not_bypassed() {
    let server = Server::start(None, registry);
    for proxy in ["http://127.0.0.1:1", "socks5://127.0.0.1:1"] {
        check(&server.url, "pulsar:users", &[], &[("ALL_PROXY", proxy)]).exits_with(2, &[]);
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
        &["no complete answer", "--timeout"],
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
        &["no complete answer"],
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
            &["not the answer of a registry"],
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
        &["in a circle"],
    );
    fails(
        |_, out| answer(out, 302, "Location: file:///etc/passwd\r\n", ""),
        &["not an address"],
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

/// Audits the namespace `shop/old` with these topics. `topic` answers the requests about one of them.
fn audit(
    names: Vec<String>,
    topic: impl Fn(usize, &Request, &mut dyn Write) -> io::Result<()> + Send + Sync + 'static,
) -> (Value, Vec<Request>) {
    let server = Server::start(None, move |request, out| {
        let name = request.line.rsplit('/').nth(1).unwrap_or_default();
        let all = || {
            json!(
                names
                    .iter()
                    .map(|it| format!("persistent://shop/old/{it}"))
                    .collect::<Vec<_>>()
            )
        };
        match names.iter().position(|it| it == name) {
            Some(at) => topic(at, request, out),
            None => answer(out, 200, "", &all().to_string()),
        }
    });
    let mut command = crate::support::protoward();
    command.args([
        "audit",
        "pulsar:shop/old/*",
        "--no-config",
        "--format",
        "json",
        "--registry",
        &server.url,
    ]);
    let report =
        serde_json::from_slice(&command.output().expect("it runs").stdout).expect("a report");
    let schema =
        serde_json::from_str(include_str!("../../src/output/json.schema.json")).expect("a schema");
    assert_eq!(
        crate::support::json_schema::mistakes(&report, &schema),
        [""; 0]
    );
    (report, server.requests())
}

#[test]
fn audit_predicts_whom_a_real_broker_refused() {
    let lines = include_str!("../conformance/topics.jsonl").lines();
    let topics: Vec<Value> = lines
        .map(|line| serde_json::from_str(line).expect("a topic"))
        .collect();
    let name = |topic: &Value| topic["topic"].as_str().expect("a name").to_owned();
    let served = topics.clone();
    let (report, requests) = audit(
        topics.iter().map(name).collect(),
        move |at, request, out| {
            let schemas = served[at]["schemas"]
                .as_array()
                .into_iter()
                .flatten()
                .enumerate();
            let versions = schemas
                .map(|(at, it)| json!({ "version": at, "type": it["type"], "data": it["schema"] }));
            let body = match request.line.rsplit('/').next() {
                Some("schemas") => json!({ "getSchemaResponses": versions.collect::<Vec<_>>() }),
                Some("partitions") => json!({ "partitions": 0 }),
                _ => served[at]["strategy"].clone(),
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
            .all(|it| it.line.starts_with("GET ") && it.connection < 20),
        "connections stay open"
    );
}

#[test]
fn audit_gives_up_on_a_server_that_is_down() {
    let names = (0..500).map(|number| format!("t{number}")).collect();
    let (report, requests) = audit(names, |_, _, out| {
        answer(out, 503, "Retry-After: 0\r\n", "")
    });
    assert_eq!(report["summary"]["errors"], 500);
    assert!(requests.len() < 200, "{} requests", requests.len());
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
    .exits_with(0, &[]);
    assert_eq!(server.requests().len(), 0);
}
