//! Serves a web page on this machine, opens it in a browser, and exchanges messages with the open tabs.
//!
//! Put the page's files in a [`Site`] and pass it to [`Server::start`].
//!
//! ```
//! use page_server::{Server, Site};
//!
//! let mut site = Site::default();
//! site.add("index.html", "<h1>Hello</h1>");
//! let server = Server::start(site, 0)?;
//! println!("serving on {}", server.url());
//! # Ok::<(), std::io::Error>(())
//! ```
//!
//! A [`Site`] is held in memory and replaced atomically, so a browser never loads a partial build.
//!
//! The event channel is at the path `events`. A page that subscribes with `new EventSource('events')` receives:
//! - an unnamed event with the current build number, on connecting and after every [`Server::replace`];
//! - an event named `told` with each text passed to [`Server::tell`].
//!
//! Text that a page posts to the same path is delivered through [`Server::hear`]. Only pages from this server may use
//! the channel; requests from other sites to 127.0.0.1 are rejected.
//!
//! Invariant: the server binds only to 127.0.0.1, regardless of the machine's other addresses.
//!
//! Left out: TLS, compression (slower than sending the bytes locally), and range requests.
mod browser;
mod channel;
mod handler;
mod site;
#[cfg(test)]
mod tests;

pub use browser::open_browser;
pub use site::{File, Site, gzip};

use channel::EventChannel;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use std::collections::BTreeMap;
use std::io;
use std::net::TcpListener;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, mpsc};
use std::time::Duration;

/// The number of additional ports to try if the requested port is in use.
const MAX_EXTRA_PORTS: u16 = 50;
/// The delay after a failed `accept`, which may be caused by too many open files.
const ACCEPT_RETRY_DELAY: Duration = Duration::from_millis(50);

/// A running server. It stops when the process exits.
#[derive(Debug, Clone)]
pub struct Server {
    port: u16,
    shared: Arc<Shared>,
}

/// The state shared by the application and the request handlers.
#[derive(Debug)]
struct Shared(Mutex<State>);

#[derive(Debug)]
struct State {
    site: Site,
    channel: EventChannel,
    generator: Option<Generator>,
    /// The files that it has generated for the current site.
    generated: Site,
}

/// The prefix of some paths, and the function that generates their files.
#[derive(Clone)]
struct Generator(&'static str, Arc<Generate>);
type Generate = dyn Fn(&str) -> Result<BTreeMap<String, String>, String> + Send + Sync;

impl std::fmt::Debug for Generator {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(self.0)
    }
}

impl Server {
    /// Serves `site` on 127.0.0.1 at `port`, or at the next free port. Port 0 selects any free port.
    ///
    /// # Errors
    /// Fails if none of the ports is free or the server thread cannot be started.
    pub fn start(site: Site, port: u16) -> io::Result<Self> {
        let listener = bind(port)?;
        let port = listener.local_addr()?.port();
        listener.set_nonblocking(true)?;
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        let listener = {
            let _inside = runtime.enter();
            tokio::net::TcpListener::from_std(listener)?
        };
        let shared = Arc::new(Shared(Mutex::new(State {
            site,
            channel: EventChannel::new(),
            generator: None,
            generated: Site::default(),
        })));
        let answering = shared.clone();
        std::thread::Builder::new()
            .name("page-server".into())
            .spawn(move || runtime.block_on(accept(listener, answering)))?;
        Ok(Self { port, shared })
    }

    /// The server's base URL, with a trailing slash.
    pub fn url(&self) -> String {
        format!("http://127.0.0.1:{}/", self.port)
    }

    pub fn port(&self) -> u16 {
        self.port
    }

    /// Replaces the site and notifies every open page of the new build.
    pub fn replace(&self, site: Site) {
        let mut state = self.shared.lock();
        state.site = site;
        state.generated = Site::default();
        state.channel.next_build();
    }

    /// Adds files to the current site, or replaces those with the same names. Open pages are not notified.
    pub fn extend(&self, files: &Site) {
        let mut state = self.shared.lock();
        for (name, file) in files.iter() {
            state.site.put(name, file.clone());
        }
    }

    /// Calls `generate` with each requested path that starts with `prefix` and that the site lacks. The text files that
    /// it returns, by path, are served until the site is replaced. Other requests do not wait for it.
    pub fn generate(
        &self,
        prefix: &'static str,
        generate: impl Fn(&str) -> Result<BTreeMap<String, String>, String> + Send + Sync + 'static,
    ) {
        self.shared.lock().generator = Some(Generator(prefix, Arc::new(generate)));
    }

    /// Sends `text` to every open page.
    pub fn tell(&self, text: &str) {
        self.shared.lock().channel.broadcast(text);
    }

    /// Returns a receiver for the messages that pages post from now on, in arrival order. Any previous receiver is
    /// disconnected. While there is no receiver, posts are rejected.
    pub fn hear(&self) -> mpsc::Receiver<String> {
        self.shared.lock().channel.hear()
    }
}

impl Shared {
    fn lock(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn bind(port: u16) -> io::Result<TcpListener> {
    let last = port.saturating_add(if port == 0 { 0 } else { MAX_EXTRA_PORTS });
    (port..=last).find_map(|port| TcpListener::bind(("127.0.0.1", port)).ok()).ok_or_else(|| {
        io::Error::new(
            io::ErrorKind::AddrInUse,
            format!("no free port between {port} and {last} on 127.0.0.1"),
        )
    })
}

async fn accept(listener: tokio::net::TcpListener, shared: Arc<Shared>) {
    loop {
        let Ok((stream, _)) = listener.accept().await else {
            tokio::time::sleep(ACCEPT_RETRY_DELAY).await;
            continue;
        };
        // Otherwise, Nagle's algorithm would delay short events.
        let _ = stream.set_nodelay(true);
        let shared = shared.clone();
        tokio::spawn(async move {
            let service = service_fn(|request| handler::handle(request, &shared));
            // A browser that disconnects is not a server error.
            let _ = http1::Builder::new().serve_connection(TokioIo::new(stream), service).await;
        });
    }
}
