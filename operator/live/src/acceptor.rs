//! A broker's TCP listener and its connections.
//!
//! Invariant: a broker listens on a single address, which is loopback unless the user specifies another. A broker that
//! has crashed or not yet started refuses connections, and connections to its previous incarnation are closed. A paused
//! broker accepts connections but does not respond.
//!
//! Each connection takes one thread and one file descriptor. Threads keep the default stack size, because any of them
//! may run the simulation; only the pages that a thread touches use memory.
//!
//! `live` raises its soft limit on open files to fit `max.connections`, as far as the hard limit allows. A broker
//! reports refused connections at most once every 10 s, and bad requests at the same rate after the first 20.
//! Source: `SocketServer.Acceptor`, `Processor`; requests on a connection are handled sequentially.
//!
//! Left out: Kafka leaves a connection over `max.connections` in the listen queue. Here it is closed, as Kafka does for
//! `max.connections.per.ip`, so that a test fails quickly instead of hanging.

use crate::api::{self, Caller};
use crate::cluster::Cluster;
use crate::frame::{self, Disconnect, Request};
use crate::log_limiter::LogLimiter;
use crate::{Notification, frame::MAX_FRAME_BYTES};
use kraftscope_core::id::NodeId;
use std::collections::BTreeMap;
use std::io::{ErrorKind, Write};
use std::net::{IpAddr, Shutdown, SocketAddr, TcpListener, TcpStream};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

/// The number of bad connections that a broker reports in a row before its reports are rate-limited.
const MAX_ERROR_BURST: u32 = 20;
/// The open files that the process needs besides its clients' connections.
const SPARE_FILES: u64 = 256;
/// How often to poll for new connections.
const ACCEPT_POLL_INTERVAL: Duration = Duration::from_millis(5);
/// A client that does not read its responses for this long is disconnected.
const WRITE_TIMEOUT: Duration = Duration::from_secs(30);

/// A broker's listening address and open connections.
#[derive(Clone, Debug)]
pub(crate) struct Acceptor {
    pub(crate) broker: NodeId,
    pub(crate) address: SocketAddr,
    open: Arc<AtomicBool>,
    connections: Arc<Mutex<Connections>>,
}

#[derive(Debug)]
struct Connections {
    /// The open connections, numbered in order of arrival.
    streams: BTreeMap<u64, Arc<TcpStream>>,
    refusals: LogLimiter,
    errors: LogLimiter,
}

/// Raises the process's soft limit on open files, which is often 256 or 1,024, as far as these connections need.
pub(crate) fn reserve_files(connections: u64) {
    // If the hard limit is lower, the acceptor reports it when it runs out.
    let _ = rlimit::increase_nofile_limit(connections + SPARE_FILES);
}

/// Binds a port for this broker. Port 0 selects any free port.
pub(crate) fn listen(broker: NodeId, address: IpAddr, port: u16) -> Result<(Acceptor, TcpListener), String> {
    let wrong =
        |error| format!("cannot listen on {}: {error}; choose another port", SocketAddr::new(address, port));
    let listener = TcpListener::bind((address, port)).map_err(wrong)?;
    let address = listener.local_addr().map_err(wrong)?;
    let refusals = LogLimiter::new(1);
    let errors = LogLimiter::new(MAX_ERROR_BURST);
    let connections = Arc::new(Mutex::new(Connections { streams: BTreeMap::new(), refusals, errors }));
    Ok((Acceptor { broker, address, open: Arc::default(), connections }, listener))
}

impl Acceptor {
    pub(crate) fn open(&self, open: bool) {
        self.open.store(open, Ordering::Relaxed);
    }

    /// Stops accepting connections and closes the open ones.
    pub(crate) fn close(&self) {
        self.open(false);
        for stream in std::mem::take(&mut self.connections().streams).into_values() {
            // The client may already have disconnected.
            let _ = stream.shutdown(Shutdown::Both);
        }
    }

    fn connections(&self) -> MutexGuard<'_, Connections> {
        self.connections.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Registers a connection. Returns `false` if the broker already has `limit` connections.
    fn admit(&self, number: u64, stream: &Arc<TcpStream>, limit: u32) -> bool {
        let streams = &mut self.connections().streams;
        let fits = streams.len() < limit as usize;
        if fits {
            streams.insert(number, Arc::clone(stream));
        }
        fits
    }

    /// Reports a problem, unless `limiter` has seen too many of its kind.
    fn report(&self, cluster: &Cluster, limiter: fn(&mut Connections) -> &mut LogLimiter, what: &str) {
        let line = limiter(&mut self.connections()).admit(Instant::now(), format!("{}: {what}", self.broker));
        if let Some(line) = line {
            cluster.notify(Notification::Trouble(line));
        }
    }
}

/// Accepts connections until the session ends.
pub(crate) fn receive(
    cluster: &Arc<Cluster>,
    acceptors: &Arc<[Acceptor]>,
    place: usize,
    listener: TcpListener,
) {
    let acceptor = &acceptors[place];
    let limit = cluster.look(|state| state.history.genesis().settings.max_connections);
    let refuse = |why: String| acceptor.report(cluster, |connections| &mut connections.refusals, &why);
    let mut listener = Some(listener);
    let mut number = 0;
    while !cluster.is_over() {
        if !acceptor.open.load(Ordering::Relaxed) {
            listener = None;
        } else if listener.is_none() {
            listener = TcpListener::bind(acceptor.address).ok();
        }
        // Empty the listen queue without taking the simulation's lock, which a busy cluster may hold for long.
        while let Some(listener) = &listener
            && acceptor.open.load(Ordering::Relaxed)
        {
            let stream = match listener.set_nonblocking(true).and_then(|()| listener.accept()) {
                Ok((stream, _)) => Arc::new(stream),
                Err(error)
                    if matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::ConnectionAborted) =>
                {
                    break;
                }
                Err(error) => {
                    refuse(format!(
                        "cannot accept a connection: {error}; check the limit on open files (ulimit -n)"
                    ));
                    break;
                }
            };
            number += 1;
            if !acceptor.admit(number, &stream, limit) {
                refuse(format!(
                    "refused a connection: the limit is {limit}; raise it with 'set max.connections N' in the scenario"
                ));
            } else if let Err(error) = spawn(cluster, acceptors, place, (number, stream)) {
                acceptor.connections().streams.remove(&number);
                refuse(format!("refused a connection: cannot start a thread: {error}"));
            }
        }
        thread::sleep(ACCEPT_POLL_INTERVAL);
    }
}

/// Starts the thread that serves a registered connection.
fn spawn(
    cluster: &Arc<Cluster>,
    acceptors: &Arc<[Acceptor]>,
    place: usize,
    (number, stream): (u64, Arc<TcpStream>),
) -> std::io::Result<()> {
    let cluster = Arc::clone(cluster);
    let acceptors = Arc::clone(acceptors);
    let run = move || {
        let acceptor = &acceptors[place];
        if let Disconnect::Broken(why) = serve(&cluster, &acceptors, place, &stream) {
            acceptor.report(
                &cluster,
                |connections| &mut connections.errors,
                &format!("closed a connection: {why}"),
            );
        }
        acceptor.connections().streams.remove(&number);
        // The client may already have disconnected.
        let _ = stream.shutdown(Shutdown::Both);
    };
    thread::Builder::new().spawn(run).map(drop)
}

/// Handles requests sequentially until the connection closes.
fn serve(cluster: &Cluster, acceptors: &[Acceptor], place: usize, mut stream: &TcpStream) -> Disconnect {
    let prepared = stream
        .set_nonblocking(false)
        .and_then(|()| stream.set_nodelay(true))
        .and_then(|()| stream.set_write_timeout(Some(WRITE_TIMEOUT)));
    if prepared.is_err() {
        return Disconnect::Gone;
    }
    loop {
        let answered = frame::read(&mut stream).and_then(Request::of).and_then(|request| {
            let caller = Caller { cluster, acceptors, broker: acceptors[place].broker, stream };
            let (event, is_there) =
                cluster.with(|state| (state.history.event(), state.listener_state(caller.broker).0));
            // The broker is down and its listener is about to close.
            if !is_there {
                return Err(Disconnect::Gone);
            }
            let answer = api::answer(&caller, request)?;
            while !cluster.may_respond(event) {
                if caller.has_disconnected() {
                    return Err(Disconnect::Gone);
                }
            }
            Ok(answer)
        });
        match answered {
            Ok(None) => {}
            Ok(Some(answer)) if answer.len() > 16 * MAX_FRAME_BYTES as usize => {
                return Disconnect::Broken("the response is too large".into());
            }
            Ok(Some(answer)) => {
                if stream.write_all(&answer).is_err() {
                    return Disconnect::Gone;
                }
            }
            Err(end) => return end,
        }
    }
}
