//! The network: a TCP proxy on every link, which can hold or delay the bytes in each direction.
//!
//! Process `n` listens on `127.NET.0.n`. Its hosts file resolves the name of process `m` to `127.NET.n.m`, where a proxy
//! listens, so the address tells the proxy both ends of a connection. This needs no privileges on Linux.

use anyhow::{Context, Result};
use kraftscope_core::id::{NodeId, NodeKind};
use std::collections::{BTreeMap, BTreeSet};
use std::io::{Read, Write};
use std::net::{Ipv4Addr, Shutdown, SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, OnceLock, PoisonError, mpsc};
use std::thread;
use std::time::{Duration, Instant};

/// The port of every server. ZooKeeper servers also use the next two, for their quorum and their elections.
pub(crate) const PORT: u16 = 19092;

/// For how long Linux retransmits the bytes of a closed connection.
const ORPHAN_LIFETIME: Duration = Duration::from_secs(54);

/// The faults of the network. A link is a sender and a receiver.
#[derive(Debug, Default)]
pub(crate) struct Faults {
    pub(crate) cut: BTreeSet<(NodeId, NodeId)>,
    pub(crate) delays: BTreeMap<(NodeId, NodeId), Duration>,
    /// The delay of everything that a process receives.
    pub(crate) slow: BTreeMap<NodeId, Duration>,
    /// The machines without power. Their peers hear nothing, not even that a connection has closed.
    pub(crate) unpowered: BTreeSet<NodeId>,
    /// The latency between sites, which is not a fault and is never healed.
    pub(crate) distances: BTreeMap<(NodeId, NodeId), Duration>,
    is_closed: bool,
}

impl Faults {
    pub(crate) fn heal_all(&mut self) {
        *self = Faults { distances: std::mem::take(&mut self.distances), ..Faults::default() };
    }

    fn holds(&self, link: (NodeId, NodeId)) -> bool {
        self.cut.contains(&link) || self.unpowered.contains(&link.0) || self.unpowered.contains(&link.1)
    }
}

#[derive(Debug, Default)]
struct Shared {
    faults: Mutex<Faults>,
    changed: Condvar,
}

/// The proxies between the processes of one cluster.
#[derive(Debug)]
pub(crate) struct Links {
    /// The second byte of every address, which keeps simultaneous clusters apart.
    pub(super) net: u8,
    nodes: Vec<NodeId>,
    shared: Arc<Shared>,
    proxies: Vec<SocketAddr>,
    _reservation: TcpListener,
}

impl Links {
    pub(super) fn open(nodes: Vec<NodeId>) -> Result<Links> {
        let reserve = |net| Some((net, TcpListener::bind((Ipv4Addr::new(127, net, 0, 254), PORT)).ok()?));
        let (net, _reservation) = (100..200).find_map(reserve).with_context(|| {
            format!("cannot listen on 127.100.0.254:{PORT}; the twin needs Linux, and that port must be free")
        })?;
        let mut links = Links { net, nodes, shared: Arc::default(), proxies: Vec::new(), _reservation };
        for (from, to) in links.pairs() {
            let ports = match (from.kind(), to.kind()) {
                (_, NodeKind::Producer | NodeKind::Consumer) => 0,
                (NodeKind::ZooKeeper, NodeKind::ZooKeeper) => 3,
                _ => 1,
            };
            for port in PORT..PORT + ports {
                let address = SocketAddr::from((links.address(Some(from), to), port));
                let listener =
                    TcpListener::bind(address).with_context(|| format!("cannot listen on {address}"))?;
                let target = SocketAddr::from((links.address(None, to), port));
                let shared = links.shared.clone();
                links.proxies.push(address);
                thread::spawn(move || accept(&listener, target, from, to, &shared));
            }
        }
        Ok(links)
    }

    /// Every link, in both directions.
    pub(crate) fn pairs(&self) -> Vec<(NodeId, NodeId)> {
        let from = |&from| self.nodes.iter().filter(move |to| **to != from).map(move |&to| (from, to));
        self.nodes.iter().flat_map(from).collect()
    }

    /// The address at which `from` reaches `to`. Without `from`, it is the address that `to` listens on.
    pub(super) fn address(&self, from: Option<NodeId>, to: NodeId) -> Ipv4Addr {
        let octet =
            |node| self.nodes.iter().position(|other| *other == node).map_or(0, |index| index as u8 + 1);
        Ipv4Addr::new(127, self.net, from.filter(|from| *from != to).map_or(0, octet), octet(to))
    }

    /// The address of the node that holds the metadata of tiered storage.
    pub(super) fn metadata_address(&self) -> Ipv4Addr {
        Ipv4Addr::new(127, self.net, 0, 253)
    }

    /// The hosts file of a process, or of the administrator.
    pub(super) fn hosts(&self, from: Option<NodeId>) -> String {
        let own = std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default();
        let nodes = self.nodes.iter().map(|&to| format!("{} {to}\n", self.address(from, to)));
        nodes.chain([format!("127.0.0.1 localhost {}\n", own.trim())]).collect()
    }

    pub(crate) fn change(&self, change: impl FnOnce(&mut Faults)) {
        change(&mut self.shared.lock());
        self.shared.changed.notify_all();
    }
}

impl Drop for Links {
    fn drop(&mut self) {
        self.change(|faults| *faults = Faults { is_closed: true, ..Faults::default() });
        // A connection wakes the thread that waits for one.
        for address in &self.proxies {
            let _ = TcpStream::connect(address);
        }
    }
}

impl Shared {
    fn lock(&self) -> MutexGuard<'_, Faults> {
        self.faults.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn wait_until_healed(&self, link: (NodeId, NodeId)) {
        drop(self.changed.wait_while(self.lock(), |faults| faults.holds(link)));
    }

    fn delay(&self, link: (NodeId, NodeId)) -> Duration {
        let faults = self.lock();
        [faults.distances.get(&link), faults.delays.get(&link), faults.slow.get(&link.1)]
            .into_iter()
            .flatten()
            .sum()
    }
}

fn accept(listener: &TcpListener, target: SocketAddr, from: NodeId, to: NodeId, shared: &Arc<Shared>) {
    for client in listener.incoming().flatten().take_while(|_| !shared.lock().is_closed) {
        let shared = shared.clone();
        thread::spawn(move || {
            shared.wait_until_healed((from, to));
            let Ok(server) = TcpStream::connect(target) else { return };
            thread::scope(|scope| {
                scope.spawn(|| forward(&client, &server, (from, to), &shared));
                forward(&server, &client, (to, from), &shared);
            });
        });
    }
}

/// Copies one direction of a connection. Like the bytes, its end arrives only while the link is whole. As in the
/// simulator, the bytes of a connection that is closed behind a cut survive for [`ORPHAN_LIFETIME`], unless their
/// machine has lost power.
fn forward(mut source: &TcpStream, mut sink: &TcpStream, link: (NodeId, NodeId), shared: &Shared) {
    let _ = sink.set_nodelay(true);
    let (queue, queued) = mpsc::channel::<(Instant, Vec<u8>)>();
    let lifetime = &OnceLock::new();
    thread::scope(|scope| {
        scope.spawn(move || {
            let mut buffer = [0; 16_384];
            while let Ok(length @ 1..) = source.read(&mut buffer) {
                if queue.send((Instant::now() + shared.delay(link), buffer[..length].to_vec())).is_err() {
                    break;
                }
            }
            let faults = shared.lock();
            if faults.holds(link) {
                lifetime.get_or_init(|| {
                    if faults.unpowered.contains(&link.0) { Duration::ZERO } else { ORPHAN_LIFETIME }
                });
            }
        });
        for (due, bytes) in queued {
            thread::sleep(due.saturating_duration_since(Instant::now()));
            shared.wait_until_healed(link);
            if lifetime.get().is_some_and(|lifetime| due.elapsed() >= *lifetime)
                || sink.write_all(&bytes).is_err()
            {
                break;
            }
        }
        shared.wait_until_healed(link);
        let _ = sink.shutdown(Shutdown::Both);
    });
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use super::*;

    #[test]
    fn a_cut_link_holds_one_direction_until_it_heals() {
        let a = NodeId::broker(1);
        let b = NodeId::broker(2);
        let links = Links::open(vec![a, b]).expect("links");
        let listener = TcpListener::bind((links.address(None, b), PORT)).expect("a server");
        let mut client = TcpStream::connect((links.address(Some(a), b), PORT)).expect("a proxy");
        let (mut server, _) = listener.accept().expect("a connection");
        links.change(|faults| faults.cut.extend([(a, b)]));
        client.write_all(b"a").expect("sent");
        server.write_all(b"b").expect("sent");
        let mut byte = [0];
        client.read_exact(&mut byte).expect("the other direction works");
        server.set_read_timeout(Some(Duration::from_millis(100))).expect("a timeout");
        assert!(server.read(&mut byte).is_err());
        links.change(|faults| faults.cut.clear());
        server.set_read_timeout(None).expect("no timeout");
        server.read_exact(&mut byte).expect("the held byte");
        assert_eq!(&byte, b"a");
    }

    #[test]
    fn the_bytes_of_a_closed_connection_arrive_when_the_link_heals() {
        let a = NodeId::broker(1);
        let b = NodeId::broker(2);
        let links = Links::open(vec![a, b]).expect("links");
        let listener = TcpListener::bind((links.address(None, b), PORT)).expect("a server");
        let mut client = TcpStream::connect((links.address(Some(a), b), PORT)).expect("a proxy");
        let (mut server, _) = listener.accept().expect("a connection");
        links.change(|faults| faults.cut.extend([(a, b)]));
        client.write_all(b"a").expect("sent");
        drop(client);
        server.set_read_timeout(Some(Duration::from_millis(100))).expect("a timeout");
        assert!(server.read(&mut [0]).is_err());
        links.change(|faults| faults.cut.clear());
        server.set_read_timeout(None).expect("no timeout");
        let mut bytes = Vec::new();
        server.read_to_end(&mut bytes).expect("the held bytes");
        assert_eq!(bytes, b"a");
    }

    #[test]
    fn a_distance_adds_to_a_delay_and_is_not_healed() {
        let link = (NodeId::broker(1), NodeId::broker(2));
        let shared = Shared::default();
        shared.lock().distances.insert(link, Duration::from_millis(6));
        shared.lock().delays.insert(link, Duration::from_millis(30));
        assert_eq!(shared.delay(link), Duration::from_millis(36));
        shared.lock().heal_all();
        assert_eq!(shared.delay(link), Duration::from_millis(6));
    }
}
