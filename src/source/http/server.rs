//! Requests to one registry, with redirects, retries and limits.

use std::fmt::Display;
use std::io::ErrorKind::{self, BrokenPipe, ConnectionAborted, ConnectionReset, UnexpectedEof};
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::Duration;

use foldhash::HashMap;
use itertools::Itertools;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use rustls::Error::{AlertReceived, InvalidCertificate};
use serde::de::DeserializeOwned;
use serde_json::Value;
use ureq::http::request::Builder;
use ureq::http::{Request, Response, Uri};
use ureq::tls::TlsConfig;
use ureq::{Agent, Error};

use super::address::Address;
use super::failure::RequestFailure;
use crate::parallel::CONCURRENT_REQUESTS;
use crate::wording;

const MAX_REDIRECTS: usize = 10;
const MAX_BYTES: u64 = 64 << 20;
/// The pause before each further attempt, unless the server asks for another one, which may be up to [`MAX_PAUSE`].
const PAUSES: [Duration; 3] = [
    Duration::from_millis(250),
    Duration::from_millis(750),
    Duration::from_secs(2),
];
const MAX_PAUSE: Duration = Duration::from_secs(10);
const BUSY: [u16; 4] = [429, 502, 503, 504];
/// A server may close a connection that was kept open.
const CLOSED: [ErrorKind; 4] = [
    BrokenPipe,
    ConnectionAborted,
    ConnectionReset,
    UnexpectedEof,
];

type Answer = Result<Vec<u8>, RequestFailure>;
type Reply = Response<Vec<u8>>;

/// A registry. Its connections stay open, and several threads can use it at once.
pub struct Server {
    address: Address,
    agent: Agent,
    timeout: Duration,
    /// The answers that several topics or subjects need, by path.
    shared: Mutex<HashMap<String, Arc<OnceLock<Answer>>>>,
    /// How many requests in a row got no answer, or only heard that the server is busy.
    unanswered: AtomicUsize,
}

/// A name as one part of a path.
pub fn encode(name: &str) -> String {
    const ENCODED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.');
    utf8_percent_encode(name, ENCODED).to_string()
}

impl Server {
    pub(super) fn new(address: Address, tls: TlsConfig, timeout: Duration) -> Self {
        let config = Agent::config_builder()
            .tls_config(tls)
            .timeout_global(Some(timeout))
            .http_status_as_error(false)
            .max_redirects(0)
            .max_idle_connections(8 * CONCURRENT_REQUESTS)
            .max_idle_connections_per_host(CONCURRENT_REQUESTS)
            .accept("application/json")
            .user_agent(concat!("protoward/", env!("CARGO_PKG_VERSION")));
        let (shared, unanswered) = Default::default();
        Self {
            address,
            agent: config.build().into(),
            timeout,
            shared,
            unanswered,
        }
    }

    /// The JSON at a path. An empty answer is `null`.
    pub fn get<T: DeserializeOwned>(&self, path: &str) -> Result<T, RequestFailure> {
        self.parse(path, &self.fetch(path, None)?)
    }

    /// The same, but the server is asked only once.
    pub fn get_shared<T: DeserializeOwned>(&self, path: &str) -> Result<T, RequestFailure> {
        let mut shared = self.shared.lock().unwrap_or_else(PoisonError::into_inner);
        let answer = Arc::clone(shared.entry(path.to_owned()).or_default());
        drop(shared);
        self.parse(
            path,
            answer
                .get_or_init(|| self.fetch(path, None))
                .as_ref()
                .map_err(RequestFailure::clone)?,
        )
    }

    /// Asks a question in JSON. It may be sent more than once.
    pub fn post<T: DeserializeOwned>(
        &self,
        path: &str,
        question: &Value,
    ) -> Result<T, RequestFailure> {
        self.parse(path, &self.fetch(path, Some(&question.to_string()))?)
    }

    /// A text from the server as it can be shown: in one line, and without credentials.
    pub fn quote(&self, text: &str) -> String {
        wording::shorten(self.address.redact(text).split_whitespace().join(" "))
    }

    /// The failure for an answer that a registry would not give.
    pub fn unexpected(&self, path: &str, why: &str) -> RequestFailure {
        self.failure(
            path,
            &format!("this is not the answer of a registry: {why}"),
        )
    }

    /// Unless more is known, the address may be wrong.
    fn failure(&self, path: &str, why: &str) -> RequestFailure {
        let Address { base, api, .. } = &self.address;
        RequestFailure {
            url: Some(format!("{base}{path}")),
            ..RequestFailure::new(self.quote(why), api.address_help)
        }
    }

    /// Reads the JSON that was fetched from a path.
    pub fn parse<T: DeserializeOwned>(&self, path: &str, body: &[u8]) -> Result<T, RequestFailure> {
        if body.trim_ascii_start().starts_with(b"<") {
            return Err(self.unexpected(path, "it is a web page, perhaps for logging in"));
        }
        let json = if body.is_empty() { b"null" } else { body };
        serde_json::from_slice(json).map_err(|why| self.unexpected(path, &why.to_string()))
    }

    /// The body of a successful answer, after all redirects.
    fn fetch(&self, path: &str, body: Option<&str>) -> Answer {
        let fail = |why: &str| self.failure(path, why);
        let first: Uri = format!("{}{path}", self.address.base)
            .parse()
            .map_err(|_| fail("the name is too long"))?;
        let mut uri = first.clone();
        for _ in 0..=MAX_REDIRECTS {
            let is_trusted = self.address.api.is_cluster || origin(&uri) == origin(&first);
            let credentials = self.address.authorization.as_deref().filter(|_| is_trusted);
            let response = self.send(path, &uri, || self.send_once(&uri, body, credentials))?;
            let location = response
                .headers()
                .get("location")
                .filter(|_| response.status().is_redirection());
            match location.map(|to| redirect(&uri, to.to_str().unwrap_or_default())) {
                // At another path, the same body could register a schema.
                Some(Ok(next)) if body.is_some() && next.path() != first.path() => {
                    return Err(fail("the server redirects the question to another path"));
                }
                Some(next) => uri = next.map_err(fail)?,
                None if response.status().is_success() => return Ok(response.into_body()),
                None => return Err(self.refusal(path, &response)),
            }
        }
        Err(fail("the server redirects in a circle"))
    }

    /// Sends a request until the server is not busy. If it seems to be down, a thousand topics do not each wait for it.
    fn send(
        &self,
        path: &str,
        uri: &Uri,
        send: impl Fn() -> Result<Reply, Error>,
    ) -> Result<Reply, RequestFailure> {
        if self.unanswered.load(Relaxed) >= 2 * CONCURRENT_REQUESTS {
            return Err(self
                .failure(path, "the server has stopped answering")
                .help("try again later"));
        }
        let mut pauses = PAUSES.into_iter();
        loop {
            let result = send();
            let is_busy = result
                .as_ref()
                .is_ok_and(|it| BUSY.contains(&it.status().as_u16()));
            let is_closed = matches!(&result, Err(Error::Io(it)) if CLOSED.contains(&it.kind()));
            if let Some(pause) = pauses.next().filter(|_| is_busy || is_closed) {
                std::thread::sleep(result.ok().and_then(|it| retry_after(&it)).unwrap_or(pause));
                continue;
            }
            if is_busy || result.is_err() {
                self.unanswered.fetch_add(1, Relaxed);
            } else {
                self.unanswered.store(0, Relaxed);
            }
            return result.map_err(|error| self.no_answer(path, uri, &error));
        }
    }

    fn send_once(
        &self,
        uri: &Uri,
        body: Option<&str>,
        credentials: Option<&str>,
    ) -> Result<Reply, Error> {
        let mut request = Request::builder().uri(uri);
        if let Some(credentials) = credentials {
            request = request.header("authorization", credentials);
        }
        let post = |request: Builder| {
            request
                .method("POST")
                .header("content-type", "application/json")
        };
        let response = match body {
            Some(body) => self.agent.run(post(request).body(body)?),
            None => self.agent.run(request.body(())?),
        };
        let (head, body) = response?.into_parts();
        Ok(Response::from_parts(
            head,
            body.into_with_config().limit(MAX_BYTES).read_to_vec()?,
        ))
    }

    fn no_answer(&self, path: &str, uri: &Uri, error: &Error) -> RequestFailure {
        let is_redirected = !self.address.base.starts_with(&origin(uri));
        let host = if is_redirected {
            format!("it redirects to {}: ", origin(uri))
        } else {
            String::new()
        };
        let fail = |why: &dyn Display| self.failure(path, &format!("{host}{why}"));
        match error {
            Error::Timeout(_) => fail(&format!("no complete answer after {:?}", self.timeout))
                .help("try again later, or raise `--timeout`"),
            Error::BodyExceedsLimit(_) => fail(&format!(
                "the answer is larger than {} MiB",
                MAX_BYTES >> 20
            )),
            Error::Http(_) => {
                fail(&"the credentials are not valid").help(self.address.api.credentials_help)
            }
            Error::Io(it) => match it.get_ref().and_then(|it| it.downcast_ref()) {
                Some(InvalidCertificate(_)) => {
                    fail(it).help("for a private CA, set SSL_CERT_FILE to its PEM file")
                }
                Some(AlertReceived(_)) => {
                    fail(it).help("if a client certificate is needed, add `--client-cert`")
                }
                _ => fail(it),
            },
            why => fail(why),
        }
    }

    /// The failure for an answer with an error status. Of its body, only the reason in JSON is shown, without a stack trace.
    fn refusal(&self, path: &str, response: &Reply) -> RequestFailure {
        let is_small = response.body().len() < 1 << 20;
        let json: Value = is_small
            .then(|| serde_json::from_slice(response.body()).ok())
            .flatten()
            .unwrap_or_default();
        let reason = json["reason"].as_str().or(json["message"].as_str());
        let reason = reason.and_then(|it| it.split("Stacktrace:").next()?.split("\n\tat ").next());
        let status = response.status();
        let help = match status.as_u16() {
            401 | 403 => self.address.api.credentials_help,
            429 | 500.. => "try again later, or look into the server's log",
            _ => self.address.api.address_help,
        };
        let why = reason.map_or_else(
            || status.to_string(),
            |reason| format!("{status}: {reason}"),
        );
        let (status, code) = (Some(status.as_u16()), json["error_code"].as_u64());
        RequestFailure {
            status,
            code,
            ..self.failure(path, &why).help(help)
        }
    }
}

/// The scheme, the host and the port.
fn origin(uri: &Uri) -> String {
    let port = uri
        .port()
        .map(|port| format!(":{port}"))
        .unwrap_or_default();
    format!(
        "{}://{}{port}",
        uri.scheme_str().unwrap_or_default(),
        uri.host().unwrap_or_default()
    )
}

/// Where a `Location` header leads.
fn redirect(from: &Uri, location: &str) -> Result<Uri, &'static str> {
    let absolute = if location.starts_with('/') {
        origin(from) + location
    } else {
        location.to_owned()
    };
    let to: Uri = absolute.parse().unwrap_or_default();
    match (from.scheme_str(), to.scheme_str()) {
        (_, Some("https")) | (Some("http"), Some("http")) => Ok(to),
        (_, Some("http")) => {
            Err("the server redirects from `https` to `http`, which is not encrypted")
        }
        _ => Err("the server redirects to something that is not an address"),
    }
}

fn retry_after(response: &Reply) -> Option<Duration> {
    let seconds = response
        .headers()
        .get("retry-after")?
        .to_str()
        .ok()?
        .parse()
        .ok()?;
    Some(Duration::from_secs(seconds).min(MAX_PAUSE))
}
