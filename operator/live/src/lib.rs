//! Connects real Kafka clients to a simulated cluster.
//!
//! Start a cluster with [`Live::start`]. [`Live::stop`] returns the recorded [`Session`].
//! The simulator's types, such as `NodeId`, are documented in `kraftscope-core`.
//!
//! ```
//! use kraftscope_live::Live;
//! use std::sync::Arc;
//!
//! let live = Live::start("brokers 3", None, Arc::new(|news| println!("{news:?}")))?;
//! for (broker, address) in live.addresses() {
//!     println!("{broker} listens on {address}");
//! }
//! live.act("crash broker-1")?;
//! let session = live.stop();
//! assert!(session.text.contains("crash broker-1"));
//! # Ok::<(), String>(())
//! ```
//!
//! Each simulated broker listens on its own port, by default on loopback only. A client request becomes an action in
//! the run at the current simulated time, which follows the wall clock. The simulated protocol handles it, and the
//! response is sent back to the client. A session is therefore an ordinary script: you can open it in the browser or
//! replay it to the same digest without any clients.
//!
//! Suggested reading order:
//! - `shape` and `frame` validate untrusted input, and `acceptor` accepts connections.
//!   `log_limiter` bounds its reports.
//! - `cluster` runs the simulation in real time, using `clock`, `script`, `control` and `client_slots`.
//! - `fault`, `wait` and `reply` execute and answer the commands of a user or a test. `undecided` knows
//!   which conditions have no answer yet.
//! - `batch`, `record` and `codec` parse record batches, and `batch_store` keeps their bytes.
//!   `record_keys` keeps their keys out of the run.
//! - `api` has a handler for each Kafka API.
//! - `request_log` and `progress` report progress to observers.
//!
//! Source: `SocketServer`, `KafkaApis`.
//!
//! Left out: TLS, SASL, quotas.

#![warn(missing_docs)]

mod acceptor;
mod api;
mod batch;
mod batch_store;
mod client_slots;
mod clock;
mod cluster;
mod codec;
mod control;
mod fault;
mod frame;
mod log_limiter;
mod progress;
mod record;
mod record_keys;
mod reply;
mod request_log;
mod script;
mod shape;
mod undecided;
mod wait;

pub use progress::{Cursor, Progress};
pub use reply::{Expectations, Failure, FailureKind, Output, Reply};
pub use request_log::{ClientRequest, CompletedRequest};

use acceptor::Acceptor;
use cluster::{Cluster, State};
use kraftscope_core::id::NodeId;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::thread::JoinHandle;

/// A notification from a running session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Notification {
    /// A log line that summarises a request and its response.
    Request(String),
    /// An error or a warning, such as a malformed frame or a script line that failed.
    Trouble(String),
}

/// A callback that receives each notification.
pub type Listener = Arc<dyn Fn(Notification) + Send + Sync>;

/// The recording of a finished session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Session {
    /// The scenario text that replays the session.
    pub text: String,
    /// The digest of the final state.
    pub digest: u64,
}

/// A handle for observing and controlling a running cluster.
#[derive(Clone, Debug)]
pub struct Handle(Arc<Cluster>);

impl Handle {
    /// Executes a script line immediately, such as `crash broker-1`. The commands `hold`, `go`, `pace 0.01`, `step`,
    /// `step message`, `step notable` and `until CONDITION` control the clock. Clients wait while it is paused.
    ///
    /// # Errors
    /// Fails if the line is invalid or the action cannot be performed. It is not an error if the cluster rejects an
    /// admin command; [`Handle::execute`] reports that.
    pub fn act(&self, line: &str) -> Result<(), String> {
        match self.execute(line) {
            Err(failure) if failure.kind != FailureKind::Rejected => Err(failure.message),
            _ => Ok(()),
        }
    }

    /// Like [`Handle::act`], but returns the result of the line, which can also be `show WHAT`, `get VALUE`, `clients`,
    /// `expect CONDITION`, `wait CONDITION [within SPAN]` or `run SPAN`. The last two block the caller while the
    /// cluster keeps running, and so does an `expect` until it is decided.
    ///
    /// # Errors
    /// See [`FailureKind`].
    pub fn execute(&self, line: &str) -> Result<Reply, Failure> {
        control::execute(&self.0, line)
    }

    /// The results of the `expect` lines in the scenario and in [`Handle::execute`], up to the current time.
    pub fn expectations(&self) -> Expectations {
        self.0.with(|state| state.expectations())
    }

    /// The initial cluster configuration, as it appears at the start of a saved session.
    pub fn beginning(&self) -> String {
        self.0.look(State::beginning)
    }

    /// Returns everything that has happened since `known`.
    pub fn look(&self, known: Cursor) -> Progress {
        self.0.look(|state| state.look(known))
    }
}

/// A running cluster that accepts client connections.
#[derive(Debug)]
pub struct Live {
    cluster: Arc<Cluster>,
    acceptors: Arc<[Acceptor]>,
    threads: Vec<JoinHandle<()>>,
}

impl Live {
    /// Starts the cluster described by the scenario `text`, runs its script in real time, and accepts clients as soon
    /// as the cluster is ready. The brokers listen on consecutive ports starting at `port`, or on any free ports if it
    /// is `None`. They are reachable only from this machine.
    ///
    /// # Errors
    /// Fails if the scenario is invalid or a port cannot be bound.
    pub fn start(text: &str, port: Option<u16>, listener: Listener) -> Result<Live, String> {
        Live::start_at(Ipv4Addr::LOCALHOST.into(), text, port, listener)
    }

    /// Like [`Live::start`], but listens on the given local address. There is no authentication, so anyone who can
    /// reach the address can read and write everything.
    ///
    /// # Errors
    /// Fails if the scenario or address is invalid, or a port cannot be bound.
    pub fn start_at(
        address: IpAddr,
        text: &str,
        port: Option<u16>,
        listener: Listener,
    ) -> Result<Live, String> {
        if address.is_unspecified() {
            return Err(format!(
                "{address} cannot be advertised to clients; specify the address that they will connect to"
            ));
        }
        let mut state = State::new(text, &listener)?;
        state.check_release()?;
        state.check_topic_defaults()?;
        let brokers: Vec<NodeId> = state.history.genesis().broker_ids().collect();
        let connections = state.history.genesis().settings.max_connections;
        acceptor::reserve_files(u64::from(connections) * brokers.len() as u64);
        let mut listeners = Vec::new();
        for (place, &broker) in (0..).zip(&brokers) {
            let port = match port {
                None => 0,
                Some(first) => first
                    .checked_add(place)
                    .ok_or("the broker ports would exceed 65535; choose a lower first port")?,
            };
            listeners.push(acceptor::listen(broker, address, port)?);
        }
        state.warm_up();
        let acceptors: Arc<[Acceptor]> = listeners.iter().map(|(acceptor, _)| acceptor.clone()).collect();
        acceptors.iter().for_each(|acceptor| acceptor.open(state.listener_state(acceptor.broker).0));
        let cluster = Arc::new(Cluster::new(state, listener));
        let mut threads = Vec::new();
        for (place, (_, listener)) in listeners.into_iter().enumerate() {
            let cluster = Arc::clone(&cluster);
            let acceptors = Arc::clone(&acceptors);
            threads
                .push(std::thread::spawn(move || acceptor::receive(&cluster, &acceptors, place, listener)));
        }
        let clock = Arc::clone(&cluster);
        let all = Arc::clone(&acceptors);
        threads.push(std::thread::spawn(move || clock.run(&all)));
        Ok(Live { cluster, acceptors, threads })
    }

    /// The address of each broker.
    pub fn addresses(&self) -> impl Iterator<Item = (NodeId, SocketAddr)> + '_ {
        self.acceptors.iter().map(|acceptor| (acceptor.broker, acceptor.address))
    }

    /// Executes a script line immediately, such as `crash broker-1`.
    ///
    /// # Errors
    /// See [`Handle::act`].
    pub fn act(&self, line: &str) -> Result<(), String> {
        self.hand().act(line)
    }

    /// Returns a handle for observing and controlling the cluster from another thread.
    pub fn hand(&self) -> Handle {
        Handle(Arc::clone(&self.cluster))
    }

    /// Disconnects all clients and returns the recorded session.
    pub fn stop(self) -> Session {
        let session = self.cluster.end();
        self.acceptors.iter().for_each(Acceptor::close);
        for thread in self.threads {
            // A thread that panicked has already printed its message.
            let _ = thread.join();
        }
        session
    }
}
