//! Sends requests to a registry, handling redirects, retries and limits.
//!
//! We follow redirects ourselves instead of leaving them to ureq, because forwarding credentials to
//! a different host depends on the kind of registry.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::Duration;
use std::{io, thread};

use foldhash::HashMap;
use itertools::Itertools;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use serde::de::DeserializeOwned;
use serde_json::Value;
use ureq::http::{HeaderValue, Request, Response, Uri};
use ureq::tls::TlsConfig;
use ureq::{Agent, Proxy};

use super::address::Address;
use super::failure::{DENIED_STATUSES, RequestFailure};
use crate::parallel::CONCURRENT_REQUESTS;
use crate::wording;

const MAX_REDIRECTS: usize = 10;

const MAX_BODY_MIB: u64 = 64;

/// The size at which an error response is too large to parse for the server's message.
const MAX_ERROR_BODY_BYTES: usize = 1 << 20;

/// The delay before each retry, unless the server sends `Retry-After`.
const RETRY_PAUSES: [Duration; 3] = [
    Duration::from_millis(250),
    Duration::from_millis(750),
    Duration::from_secs(2),
];

/// The upper bound on `Retry-After`.
const MAX_RETRY_PAUSE: Duration = Duration::from_secs(10);

/// The server is considered down after this many consecutive requests find it unavailable.
const MAX_UNAVAILABLE_IN_A_ROW: usize = 2 * CONCURRENT_REQUESTS;

/// HTTP statuses that indicate a busy server or proxy.
const BUSY_STATUSES: [u16; 4] = [429, 502, 503, 504];

/// Errors caused by the server closing a keep-alive connection.
const CLOSED_CONNECTION_ERRORS: [io::ErrorKind; 4] = [
    io::ErrorKind::BrokenPipe,
    io::ErrorKind::ConnectionAborted,
    io::ErrorKind::ConnectionReset,
    io::ErrorKind::UnexpectedEof,
];

/// A thread-safe registry client with persistent connections.
///
/// All `path` arguments are relative to the registry address, such as `/subjects`.
pub struct Server {
    address: Address,
    agent: Agent,
    timeout: Duration,
    /// Cached responses shared between topics or subjects, keyed by path.
    shared_answers: Mutex<HashMap<String, Arc<SharedAnswer>>>,
    /// The number of consecutive requests whose final attempt got an incomplete or busy response.
    unavailable_in_a_row: AtomicUsize,
}

/// A cached response. The first thread to need it fetches it while the others wait.
#[derive(Default)]
struct SharedAnswer {
    body: OnceLock<Result<Vec<u8>, RequestFailure>>,
}

/// A request to one URL, which may be the target of a redirect.
struct OutgoingRequest<'a> {
    uri: &'a Uri,
    /// The JSON body of a `POST`, or `None` for a `GET`.
    post_body: Option<&'a str>,
    /// The value of the `Authorization` header.
    authorization: Option<&'a str>,
}

impl Server {
    /// Creates a client without connecting.
    pub(super) fn new(address: Address, tls: TlsConfig, timeout: Duration) -> Self {
        // Unit tests cannot remove a proxy from their own environment, and only use local servers.
        let proxy = if cfg!(test) {
            None
        } else {
            Proxy::try_from_env()
        };
        let config = Agent::config_builder()
            .proxy(proxy)
            .tls_config(tls)
            .timeout_global(Some(timeout))
            // Treat error statuses as ordinary responses, so that we can read the server's message
            // from the body.
            .http_status_as_error(false)
            // `fetch` follows redirects itself.
            .max_redirects(0)
            .max_idle_connections(8 * CONCURRENT_REQUESTS)
            .max_idle_connections_per_host(CONCURRENT_REQUESTS)
            .accept("application/json")
            .user_agent(concat!("protoward/", env!("CARGO_PKG_VERSION")))
            .build();

        Self {
            address,
            agent: config.into(),
            timeout,
            shared_answers: Mutex::default(),
            unavailable_in_a_row: AtomicUsize::new(0),
        }
    }

    /// Fetches and parses the JSON at `path`. An empty response parses as `null`.
    pub fn get<T: DeserializeOwned>(&self, path: &str) -> Result<T, RequestFailure> {
        let body = self.fetch(path, None)?;
        self.parse(path, &body)
    }

    /// Like [`Self::get`], but caches the result for each path, including failures.
    pub fn get_shared<T: DeserializeOwned>(&self, path: &str) -> Result<T, RequestFailure> {
        let answer = self.shared_answer(path);
        match answer.body.get_or_init(|| self.fetch(path, None)) {
            Ok(body) => self.parse(path, body),
            Err(failure) => Err(failure.clone()),
        }
    }

    /// Returns the possibly uninitialized cache entry for `path`. The map is unlocked on return so
    /// that requests for different paths don't block each other.
    fn shared_answer(&self, path: &str) -> Arc<SharedAnswer> {
        let mut answers = self
            .shared_answers
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        Arc::clone(answers.entry(path.to_owned()).or_default())
    }

    /// Posts JSON and parses the response. The request can be retried, so it must have no side
    /// effects.
    pub fn post<T: DeserializeOwned>(
        &self,
        path: &str,
        question: &Value,
    ) -> Result<T, RequestFailure> {
        let body = self.fetch(path, Some(&question.to_string()))?;
        self.parse(path, &body)
    }

    /// Parses JSON fetched from `path`. An empty body parses as `null`.
    pub fn parse<T: DeserializeOwned>(&self, path: &str, body: &[u8]) -> Result<T, RequestFailure> {
        if body.trim_ascii_start().starts_with(b"<") {
            return Err(self.unexpected(path, "got a web page, possibly a login form"));
        }

        let json = if body.is_empty() { b"null" } else { body };
        serde_json::from_slice(json).map_err(|error| self.unexpected(path, &error.to_string()))
    }

    /// Sanitizes server text for display by redacting credentials and shortening it to one line.
    pub fn quote(&self, text: &str) -> String {
        let one_line = self.address.redact(text).split_whitespace().join(" ");
        wording::shorten(one_line)
    }

    /// Builds the failure for a response that doesn't look like it came from a registry.
    pub fn unexpected(&self, path: &str, why: &str) -> RequestFailure {
        let why = format!("unexpected registry response: {why}");
        self.failure(path, &why)
    }

    /// Requests `path`, following redirects, and returns the body on success. Uses `POST` if
    /// `post_body` is set and `GET` otherwise.
    fn fetch(&self, path: &str, post_body: Option<&str>) -> Result<Vec<u8>, RequestFailure> {
        let url = format!("{}{path}", self.address.base_url);
        // The address is valid and names are percent-encoded, so parsing only fails if the URL is
        // too long.
        let Ok(first_uri) = url.parse::<Uri>() else {
            return Err(self.failure(path, "the name is too long"));
        };

        let mut uri = first_uri.clone();
        for _ in 0..=MAX_REDIRECTS {
            let request = OutgoingRequest {
                uri: &uri,
                post_body,
                authorization: self.authorization_for(&uri, &first_uri),
            };
            let response = self.send_with_retries(path, &request)?;
            if response.status().is_success() {
                return Ok(response.into_body());
            }

            let Some(location) = redirect_location(&response) else {
                return Err(self.status_failure(path, &response));
            };
            uri = redirect_target(&uri, location).map_err(|why| self.failure(path, why))?;

            // Our `POST` requests are read-only queries, but the same body sent to a different path
            // could register the schema.
            if post_body.is_some() && uri.path() != first_uri.path() {
                let why = "the server redirected a POST request to a different path";
                return Err(self.failure(path, why));
            }
        }
        Err(self.failure(path, "too many redirects"))
    }

    /// Returns the credentials for `uri`, which may be a redirect from `first_uri`. They are
    /// forwarded to a different host only if the registry is a cluster.
    fn authorization_for(&self, uri: &Uri, first_uri: &Uri) -> Option<&str> {
        if self.address.api.is_cluster || origin(uri) == origin(first_uri) {
            self.address.authorization.as_deref()
        } else {
            None
        }
    }

    /// Sends a request, retrying a few times if the server is busy or closes the connection.
    /// Returns the last response regardless of status.
    ///
    /// Fails immediately if too many consecutive requests found the server unavailable. `path` is
    /// only used for error reporting.
    fn send_with_retries(
        &self,
        path: &str,
        request: &OutgoingRequest<'_>,
    ) -> Result<Response<Vec<u8>>, RequestFailure> {
        // Fail fast if the server seems to be down, instead of waiting for it again for each topic.
        if self.unavailable_in_a_row.load(Ordering::Relaxed) >= MAX_UNAVAILABLE_IN_A_ROW {
            let failure = self.failure(path, "the server has stopped responding");
            return Err(failure.with_help("try again later"));
        }

        let mut result = self.send_once(request);
        for usual_pause in RETRY_PAUSES {
            let pause = match &result {
                Ok(response) if is_busy(response) => retry_after(response).unwrap_or(usual_pause),
                Err(error) if is_closed_connection(error) => usual_pause,
                _ => break,
            };
            // Free the previous response before retrying, since it may be large.
            drop(result);
            thread::sleep(pause);
            result = self.send_once(request);
        }

        let was_available = result.as_ref().is_ok_and(|response| !is_busy(response));
        if was_available {
            self.unavailable_in_a_row.store(0, Ordering::Relaxed);
        } else {
            self.unavailable_in_a_row.fetch_add(1, Ordering::Relaxed);
        }
        result.map_err(|error| self.transport_failure(path, request.uri, &error))
    }

    /// Sends a request and reads the entire response.
    fn send_once(&self, request: &OutgoingRequest<'_>) -> Result<Response<Vec<u8>>, ureq::Error> {
        let mut builder = Request::builder().uri(request.uri);
        if let Some(authorization) = request.authorization {
            builder = builder.header("authorization", authorization);
        }

        let response = match request.post_body {
            Some(json) => {
                let post = builder
                    .method("POST")
                    .header("content-type", "application/json");
                self.agent.run(post.body(json)?)?
            }
            None => self.agent.run(builder.body(())?)?,
        };

        let (head, body) = response.into_parts();
        let max_bytes = MAX_BODY_MIB << 20;
        let bytes = body.into_with_config().limit(max_bytes).read_to_vec()?;
        Ok(Response::from_parts(head, bytes))
    }

    /// Builds the failure for a request that got no complete response. `uri` is the URL after
    /// redirects.
    fn transport_failure(&self, path: &str, uri: &Uri, error: &ureq::Error) -> RequestFailure {
        let mut why = match error {
            ureq::Error::Timeout(_) => format!("timed out after {:?}", self.timeout),
            ureq::Error::BodyExceedsLimit(_) => {
                format!("the response is larger than {MAX_BODY_MIB} MiB")
            }
            // The request could not be built. The URL is valid, so the credentials must contain a
            // character that is illegal in a header.
            ureq::Error::Http(_) => "the credentials are not valid".to_owned(),
            ureq::Error::Io(io_error) => io_error.to_string(),
            _ => error.to_string(),
        };

        let last_origin = origin(uri);
        let was_redirected = !self.address.base_url.starts_with(&last_origin);
        if was_redirected {
            why = format!("redirected to {last_origin}: {why}");
        }

        let api = self.address.api;
        let help = match error {
            ureq::Error::Timeout(_) => "try again later, or raise `--timeout`",
            ureq::Error::Http(_) => api.credentials_help,
            ureq::Error::Io(io_error) => tls_help(io_error).unwrap_or(api.address_help),
            _ => api.address_help,
        };
        self.failure(path, &why).with_help(help)
    }

    /// Builds the failure for an error response. Only the reason from the JSON body is shown.
    fn status_failure(&self, path: &str, response: &Response<Vec<u8>>) -> RequestFailure {
        let status = response.status();
        let json = parse_error_body(response.body());
        let why = match error_reason(&json) {
            Some(reason) => format!("{status}: {reason}"),
            None => status.to_string(),
        };

        let help = match status.as_u16() {
            number if DENIED_STATUSES.contains(&number) => self.address.api.credentials_help,
            // Rate limit or server error.
            429 | 500.. => "try again later, or check the server log",
            _ => self.address.api.address_help,
        };

        RequestFailure {
            status: Some(status.as_u16()),
            code: json["error_code"].as_u64(),
            ..self.failure(path, &why).with_help(help)
        }
    }

    /// Builds a failure whose help suggests checking the address. Callers can override it with more
    /// specific advice.
    fn failure(&self, path: &str, why: &str) -> RequestFailure {
        RequestFailure {
            url: Some(format!("{}{path}", self.address.base_url)),
            ..RequestFailure::new(self.quote(why), self.address.api.address_help)
        }
    }
}

/// Percent-encodes `name` for use as a URL path segment.
pub fn encode(name: &str) -> String {
    const ENCODED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.');
    utf8_percent_encode(name, ENCODED).to_string()
}

/// Returns the scheme, host and port of a URL, such as `https://example.com:8443`.
fn origin(uri: &Uri) -> String {
    let scheme = uri.scheme_str().unwrap_or_default();
    let host = uri.host().unwrap_or_default();
    match uri.port() {
        Some(port) => format!("{scheme}://{host}:{port}"),
        None => format!("{scheme}://{host}"),
    }
}

/// Returns the `Location` header, if the response is a redirect.
fn redirect_location(response: &Response<Vec<u8>>) -> Option<&HeaderValue> {
    if !response.status().is_redirection() {
        return None;
    }
    response.headers().get("location")
}

/// Resolves a `Location` header relative to `from`. Fails if the redirect must not be followed.
fn redirect_target(from: &Uri, location: &HeaderValue) -> Result<Uri, &'static str> {
    let location = location.to_str().unwrap_or_default();
    let url = if location.starts_with('/') {
        format!("{}{location}", origin(from))
    } else {
        location.to_owned()
    };

    // An invalid URL becomes `/`, which has no scheme and is rejected below.
    let target: Uri = url.parse().unwrap_or_default();
    match target.scheme_str() {
        Some("https") => Ok(target),
        Some("http") if from.scheme_str() == Some("http") => Ok(target),
        Some("http") => Err("the server redirects from `https` to `http`, which is not encrypted"),
        _ => Err("the server redirected to an invalid URL"),
    }
}

fn is_busy(response: &Response<Vec<u8>>) -> bool {
    BUSY_STATUSES.contains(&response.status().as_u16())
}

fn is_closed_connection(error: &ureq::Error) -> bool {
    match error {
        ureq::Error::Io(io_error) => CLOSED_CONNECTION_ERRORS.contains(&io_error.kind()),
        _ => false,
    }
}

/// Parses a header such as `Retry-After: 5`, capping the delay at [`MAX_RETRY_PAUSE`].
fn retry_after(response: &Response<Vec<u8>>) -> Option<Duration> {
    let header = response.headers().get("retry-after")?;
    let seconds = header.to_str().ok()?.parse().ok()?;
    Some(Duration::from_secs(seconds).min(MAX_RETRY_PAUSE))
}

/// Returns help text if `error` may be certificate-related.
fn tls_help(error: &io::Error) -> Option<&'static str> {
    match error.get_ref()?.downcast_ref()? {
        rustls::Error::InvalidCertificate(_) => {
            Some("for a private CA, set SSL_CERT_FILE to its PEM file")
        }
        rustls::Error::AlertReceived(_) => {
            Some("if a client certificate is needed, add `--client-cert`")
        }
        _ => None,
    }
}

/// Parses the body of an error response. Returns `null` if it is too large or is not JSON.
fn parse_error_body(body: &[u8]) -> Value {
    if body.len() >= MAX_ERROR_BODY_BYTES {
        return Value::Null;
    }
    serde_json::from_slice(body).unwrap_or(Value::Null)
}

/// Extracts the reason from an error body, stripping any Java stack trace.
fn error_reason(json: &Value) -> Option<&str> {
    // Pulsar: `{"reason": "…"}`. Confluent: `{"error_code": 40401, "message": "…"}`.
    let mut reason = json["reason"].as_str().or(json["message"].as_str())?;

    for start_of_stack_trace in ["Stacktrace:", "\n\tat "] {
        if let Some((before, _)) = reason.split_once(start_of_stack_trace) {
            reason = before;
        }
    }
    Some(reason)
}
