//! Robustness against bad input: mutated requests, truncated frames, pipelining, slow senders and too many connections.
//!
//! The requests come from `answers/recorded` and are mutated randomly with a fixed seed. No input may cause a panic,
//! affect other clients, use unbounded memory or break replay. Set `KRAFTSCOPE_CLUSTERS` to test more than one cluster
//! and `KRAFTSCOPE_SEED` to change the seed.

use crate::cluster::{QUICK, assert_replays, live};
use crate::timeouts::wait_for;
use bytes::Bytes;
use kafka_protocol::messages::api_versions_response::ApiVersion;
use kafka_protocol::messages::{ApiKey, ApiVersionsResponse};
use kafka_protocol::protocol::Decodable;
use kraftscope_core::scenario::MAX_TEXT_BYTES;
use kraftscope_live::Notification;
use std::io::{Read, Write};
use std::net::{Shutdown, SocketAddr, TcpStream};
use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::Receiver;
use std::time::{Duration, Instant};

/// The number of clients per cluster. Each sends up to 12 requests.
const CLIENTS_PER_CLUSTER: usize = 600;
/// The topics used by the recorded requests.
const TOPICS: &str = "topic orders partitions 2 replicas 3\ntopic letters partitions 14 replicas 2\n\
    topic offsets partitions 2 replicas 2\ntopic moving partitions 2 replicas 2\ntopic plain partitions 1 replicas 3\n";
/// The size of the request header in these tests, in bytes.
const HEADER: usize = 14;
/// How long to wait on a silent connection before giving up.
const READ_TIMEOUT: Duration = Duration::from_millis(30);
/// Well-behaved clients must get a response within this time, even on a busy machine.
const MAX_LATENCY: Duration = Duration::from_secs(10);

/// SplitMix64.
struct Rng(u64);

impl Rng {
    fn number(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = self.0;
        mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        mixed ^ (mixed >> 31)
    }

    /// A random number below `end`, or 0 if `end` is 0.
    fn below(&mut self, end: usize) -> usize {
        (self.number() >> 11) as usize % end.max(1)
    }

    /// Returns true with probability 1/`times`.
    fn once_in(&mut self, times: usize) -> bool {
        self.below(times) == 0
    }
}

/// Builds a frame without its length prefix.
fn request(key: i16, version: i16, body: &[u8], has_tags: bool) -> Vec<u8> {
    let mut frame = [key.to_be_bytes(), version.to_be_bytes()].concat();
    frame.extend([0, 0, 0, 7, 0, 4]);
    frame.extend(b"luck");
    frame.extend(has_tags.then_some(0));
    frame.extend(body);
    frame
}

/// All recorded requests in supported versions.
fn requests(known: &[ApiVersion]) -> Vec<Vec<u8>> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/all/answers/recorded");
    let mut files: Vec<_> =
        std::fs::read_dir(folder).expect("a folder").map(|entry| entry.expect("a file").path()).collect();
    files.sort();
    let texts = files.iter().map(|file| std::fs::read_to_string(file).expect("a text"));
    let mut found = Vec::new();
    for text in texts {
        for (name, body) in text.lines().zip(text.lines().skip(1)).filter(|(_, body)| body.starts_with("> "))
        {
            let (api, rest) = name.split_once(" v").expect("a version");
            let version = rest.split(':').next().and_then(|number| number.parse().ok()).expect("a number");
            let api =
                (0..100).filter_map(|key| ApiKey::try_from(key).ok()).find(|key| format!("{key:?}") == api);
            let api = api.expect("a known request");
            let is_known = |supported: &ApiVersion| {
                supported.api_key == api as i16
                    && (supported.min_version..=supported.max_version).contains(&version)
            };
            if !known.iter().any(is_known) {
                continue;
            }
            let bytes = |at: usize| u8::from_str_radix(&body[at..at + 2], 16).expect("two digits");
            let body: Vec<u8> = (2..body.len()).step_by(2).map(bytes).collect();
            found.push(request(api as i16, version, &body, api.request_header_version(version) > 1));
        }
    }
    found
}

/// Mutates a frame by making lengths and counts huge, negative or slightly off, or by removing or duplicating bytes.
fn change(frame: &mut Vec<u8>, rng: &mut Rng) {
    for _ in 0..[0, 0, 0, 1, 1, 2, 3][rng.below(7)] {
        // Mostly mutate the body, because a bad header is rejected before much is parsed.
        let first = if rng.once_in(20) { 0 } else { HEADER.min(frame.len() - 1) };
        let at = first + rng.below(frame.len() - first);
        match rng.below(7) {
            0 => frame[at] ^= 1 << rng.below(8),
            1 => frame[at] = [0, 1, 127, 128, 255][rng.below(5)],
            2 => {
                let number = [i32::MAX, i32::MIN, -1, -2, 100_000, 65_536][rng.below(6)].to_be_bytes();
                frame.iter_mut().skip(at).zip(number).for_each(|(byte, new)| *byte = new);
            }
            3 => frame.truncate(at.max(1)),
            4 => drop(frame.drain(at..(at + rng.below(9)).min(frame.len()))),
            5 => {
                let piece: Vec<u8> = frame[at..].iter().copied().take(rng.below(40)).collect();
                frame.splice(at..at, piece);
            }
            _ => frame[at] = rng.number() as u8,
        }
        if frame.is_empty() {
            frame.push(0);
        }
    }
}

/// A well-behaved client, which must get prompt responses regardless of other clients.
struct GoodClient(TcpStream);

impl GoodClient {
    fn to(address: SocketAddr) -> GoodClient {
        let stream = TcpStream::connect(address).expect("the server is listening");
        stream.set_read_timeout(Some(MAX_LATENCY)).expect("the timeout can be set");
        GoodClient(stream)
    }

    fn ask(&mut self, frame: &[u8]) -> Bytes {
        send(&mut self.0, frame).expect("the connection is open");
        let mut length = [0; 4];
        self.0.read_exact(&mut length).expect("a response");
        let mut answer = vec![0; u32::from_be_bytes(length) as usize];
        self.0.read_exact(&mut answer).expect("a complete response");
        assert_eq!(answer[..4], [0, 0, 0, 7]);
        Bytes::from(answer).slice(4..)
    }

    /// Requests metadata for all topics.
    fn is_served(&mut self) {
        self.ask(&request(ApiKey::Metadata as i16, 4, &[255, 255, 255, 255, 0], false));
    }

    fn versions(&mut self) -> Vec<ApiVersion> {
        let mut answer = self.ask(&request(ApiKey::ApiVersions as i16, 0, &[], false));
        ApiVersionsResponse::decode(&mut answer, 0).expect("the response decodes").api_keys
    }
}

fn send(stream: &mut TcpStream, frame: &[u8]) -> std::io::Result<()> {
    stream.write_all(&[&(frame.len() as u32).to_be_bytes(), frame].concat())
}

/// Runs a misbehaving client. The broker is free to close its connection.
fn misbehave(
    address: SocketAddr,
    requests: &[Vec<u8>],
    rng: &mut Rng,
    answered: &mut usize,
) -> std::io::Result<()> {
    let mut stream = TcpStream::connect(address)?;
    stream.set_read_timeout(Some(READ_TIMEOUT))?;
    for _ in 0..=rng.below(12) {
        let mut frame = requests[rng.below(requests.len())].clone();
        change(&mut frame, rng);
        if rng.once_in(40) {
            // A frame with the wrong length, which may never complete.
            let wrong = (frame.len() as u32).wrapping_add(rng.below(9) as u32).wrapping_sub(4);
            stream.write_all(&wrong.to_be_bytes())?;
            stream.write_all(&frame)?;
        } else if rng.once_in(40) {
            let (begin, end) = frame.split_at(rng.below(frame.len()));
            stream.write_all(&(frame.len() as u32).to_be_bytes())?;
            stream.write_all(begin)?;
            std::thread::sleep(READ_TIMEOUT);
            stream.write_all(end)?;
        } else {
            send(&mut stream, &frame)?;
        }
        // Some clients read their responses, and others just keep sending.
        if rng.once_in(2) {
            let mut length = [0; 4];
            stream.read_exact(&mut length)?;
            stream.read_exact(&mut vec![0; u32::from_be_bytes(length) as usize])?;
            *answered += 1;
        }
    }
    stream.shutdown(Shutdown::Write)
}

/// The resident memory of this process in MB, or 0 if the platform does not report it.
fn memory() -> usize {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"));
    line.and_then(|line| line.trim().trim_end_matches(" kB").parse::<usize>().ok()).unwrap_or(0) / 1024
}

fn number(name: &str, usual: usize) -> usize {
    std::env::var(name).ok().and_then(|value| value.parse().ok()).unwrap_or(usual)
}

#[test]
fn malformed_requests_cause_no_panic_and_do_not_affect_other_clients() {
    static PANICS: AtomicUsize = AtomicUsize::new(0);
    let usual = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        PANICS.fetch_add(1, Ordering::Relaxed);
        usual(panic);
    }));
    let clusters = number("KRAFTSCOPE_CLUSTERS", 1);
    let seed = number("KRAFTSCOPE_SEED", 7);
    let before = memory();
    for cluster in 0..clusters {
        let (live, _news) = live(&format!("{QUICK}{TOPICS}"));
        let addresses: Vec<SocketAddr> = live.addresses().map(|(_, address)| address).collect();
        let mut good = GoodClient::to(addresses[0]);
        let requests = requests(&good.versions());
        assert!(requests.len() > 100, "there are enough requests to mutate");
        let mut rng = Rng((seed + cluster) as u64);
        let mut slowest = Duration::ZERO;
        let mut answered = 0;
        for visitor in 0..CLIENTS_PER_CLUSTER {
            // A misbehaving client may be disconnected.
            let _ = misbehave(addresses[visitor % 3], &requests, &mut rng, &mut answered);
            if visitor % 10 == 0 {
                let begun = Instant::now();
                good.is_served();
                slowest = slowest.max(begun.elapsed());
            }
        }
        good.is_served();
        let session = live.stop();
        let bytes = session.text.len();
        let megabytes = memory();
        println!(
            "cluster {cluster}: {answered} answers, the slowest after {slowest:?}, {bytes} bytes, {megabytes} MB"
        );
        if session.text.len() < MAX_TEXT_BYTES as usize {
            assert_replays(&session);
        }
        assert_eq!(PANICS.load(Ordering::Relaxed), 0, "seed {}", seed + cluster);
        assert!(memory() < before + 500, "{} MB, and {before} MB before", memory());
    }
}

/// Opens connections and sends a request on each. Returns those that got an answer.
fn served(address: SocketAddr, count: usize) -> Vec<TcpStream> {
    let connect = |_| {
        let stream = TcpStream::connect(address).expect("the server is listening");
        stream.set_read_timeout(Some(MAX_LATENCY)).expect("the timeout can be set");
        stream
    };
    let mut streams: Vec<TcpStream> = (0..count).map(connect).collect();
    streams.retain_mut(|stream| {
        let asked = send(stream, &request(ApiKey::ApiVersions as i16, 0, &[], false));
        asked.and_then(|()| stream.read_exact(&mut [0; 4])).is_ok()
    });
    streams
}

fn troubles(news: &Receiver<Notification>) -> Vec<String> {
    news.try_iter()
        .filter_map(|news| if let Notification::Trouble(what) = news { Some(what) } else { None })
        .collect()
}

/// Source: `max.connections`; a client whose connection is refused retries.
#[test]
fn connections_over_the_limit_are_refused_and_existing_ones_stay_open() {
    // This process holds both ends of each connection.
    rlimit::increase_nofile_limit(4096).expect("the limit on open files can be read");
    for (setting, limit) in [("", 1000), ("set max.connections 5\n", 5)] {
        let (live, news) = live(&format!("brokers 1\n{setting}"));
        let address = live.addresses().next().expect("a broker").1;
        let mut good = GoodClient::to(address);
        good.is_served();
        let others = served(address, limit + 100);
        assert_eq!(others.len(), limit - 1);
        good.is_served();
        let reports = troubles(&news);
        assert!(reports.len() < 20 && reports[0].contains("set max.connections"), "{reports:?}");
        drop(others);
        wait_for(|| served(address, 1).pop());
        live.stop();
    }
}

#[test]
fn a_client_that_keeps_sending_bad_requests_does_not_flood_the_log() {
    let (live, news) = live("brokers 1\n");
    let address = live.addresses().next().expect("a broker").1;
    for _ in 0..100 {
        let mut stream = TcpStream::connect(address).expect("the server is listening");
        send(&mut stream, &request(ApiKey::SaslHandshake as i16, 1, &[0, 0], false))
            .expect("the connection is open");
        assert!(stream.read_exact(&mut [0]).is_err(), "the connection is closed");
    }
    assert!((20..50).contains(&troubles(&news).len()));
    live.stop();
}
