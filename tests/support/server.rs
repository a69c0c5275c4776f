//! A small HTTP server on the loopback address, which plays a registry or its faults.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::TcpListener;
use std::sync::{Arc, Mutex};
use std::thread;

use rustls::{ServerConfig, ServerConnection, StreamOwned};

#[derive(Clone, Debug, Default)]
pub(crate) struct Request {
    /// The method and the path: `GET /subjects`.
    pub(crate) line: String,
    pub(crate) authorization: Option<String>,
    pub(crate) body: String,
    /// The number of the connection that it came on.
    pub(crate) connection: usize,
}

/// It runs until the tests end.
pub(crate) struct Server {
    pub(crate) url: String,
    requests: Arc<Mutex<Vec<Request>>>,
}

type Handler = dyn Fn(&Request, &mut dyn Write) -> io::Result<()> + Send + Sync;

impl Server {
    pub(crate) fn start(
        tls: Option<ServerConfig>,
        handler: impl Fn(&Request, &mut dyn Write) -> io::Result<()> + Send + Sync + 'static,
    ) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
        let scheme = if tls.is_some() { "https" } else { "http" };
        let url = format!("{scheme}://{}", listener.local_addr().expect("an address"));
        let requests = Arc::<Mutex<Vec<Request>>>::default();
        let (log, tls) = (Arc::clone(&requests), tls.map(Arc::new));
        let handler: Arc<Handler> = Arc::new(move |request: &Request, out: &mut dyn Write| {
            log.lock().expect("no panic").push(request.clone());
            handler(request, out)
        });
        thread::spawn(move || {
            for (number, stream) in listener.incoming().flatten().enumerate() {
                let (tls, handler) = (tls.clone(), Arc::clone(&handler));
                thread::spawn(move || match tls.map(ServerConnection::new) {
                    Some(tls) => {
                        let served = serve(
                            StreamOwned::new(tls.expect("valid settings"), &stream),
                            number,
                            &*handler,
                        );
                        // Closing a socket with unread data could discard the alert.
                        io::copy(&mut &stream, &mut io::sink()).and(served)
                    }
                    None => serve(stream, number, &*handler),
                });
            }
        });
        Self { url, requests }
    }

    /// The requests since the last call.
    pub(crate) fn requests(&self) -> Vec<Request> {
        std::mem::take(&mut self.requests.lock().expect("no panic"))
    }
}

/// Answers requests until the client or the handler closes the connection.
fn serve(stream: impl Read + Write, connection: usize, handler: &Handler) -> io::Result<()> {
    let mut stream = BufReader::new(stream);
    loop {
        let lines = stream
            .by_ref()
            .lines()
            .take_while(|line| !matches!(line.as_deref(), Ok("")));
        let head: Vec<String> = lines.collect::<io::Result<_>>()?;
        let Some(line) = head.first() else {
            return Ok(());
        };
        let header = |name: &str| {
            head.iter()
                .find_map(|it| it.strip_prefix(name)?.strip_prefix(": "))
        };
        let length = header("content-length")
            .and_then(|it| it.parse().ok())
            .unwrap_or(0);
        let request = Request {
            line: line.trim_end_matches(" HTTP/1.1").to_owned(),
            authorization: header("authorization").map(str::to_owned),
            body: io::read_to_string(stream.by_ref().take(length))?,
            connection,
        };
        handler(&request, stream.get_mut())?;
        stream.get_mut().flush()?;
    }
}

/// Writes a complete answer. Each of the `headers` ends with `\r\n`.
pub(crate) fn answer(
    out: &mut dyn Write,
    status: u16,
    headers: &str,
    body: &str,
) -> io::Result<()> {
    out.write_all(
        format!(
            "HTTP/1.1 {status} Status\r\n{headers}Content-Length: {}\r\n\r\n{body}",
            body.len()
        )
        .as_bytes(),
    )
}
