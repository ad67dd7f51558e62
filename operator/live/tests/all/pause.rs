//! Pausing a cluster, and reproducing its run exactly as an observer.

use crate::cluster::{QUICK, assert_replays, live};
use kraftscope_core::history::History;
use kraftscope_core::time::{Span, Time};
use kraftscope_live::Cursor;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::time::Duration;

/// A Metadata v4 request for no topics from the client `shop`.
const ASKS: [u8; 23] = *b"\0\0\0\x13\0\x03\0\x04\0\0\0\x07\0\x04shop\0\0\0\0\0";

fn hears(client: &mut TcpStream, timeout: u64) -> bool {
    client.set_read_timeout(Some(Duration::from_millis(timeout))).expect("the timeout can be set");
    client.read(&mut [0; 4096]).is_ok_and(|read| read > 0)
}

#[test]
fn a_paused_cluster_sends_no_responses_and_a_step_is_one_event() {
    let (live, _news) = live(QUICK);
    let (_, address) = live.addresses().next().expect("a broker");
    let mut client = TcpStream::connect(address).expect("the server is listening");
    client.write_all(&ASKS).expect("the connection is open");
    assert!(hears(&mut client, 20_000));

    let hand = live.hand();
    live.act("hold").expect("the cluster can be paused");
    let held = hand.look(Cursor::default());
    assert!(held.is_held);
    client.write_all(&ASKS).expect("the connection is open");
    assert!(!hears(&mut client, 300), "the cluster is paused");
    let look = hand.look(held.known);
    assert_eq!(look.waiting.iter().map(|waiter| waiter.client.as_str()).collect::<Vec<_>>(), ["shop"]);
    assert!(look.time.since(held.time) < Span::millis(1), "{} {}", look.time, held.time);
    live.act("step").expect("there is a next event");
    assert_eq!(hand.look(held.known).event, look.event.next());
    live.act("step notable").expect("there is a next event");
    assert!(hand.look(held.known).is_held);
    live.act("pace 0.5").expect("the pace can be changed");
    live.act("go").expect("the cluster can be resumed");
    assert!(hears(&mut client, 20_000));
    assert!(
        live.act("pace 3").is_err() && live.act("until nonsense").is_err() && live.act("step 9").is_err()
    );
    live.stop();
}

#[test]
fn the_cluster_pauses_when_the_until_condition_is_true() {
    let (live, _news) = live(&format!("{QUICK}topic orders partitions 1 replicas 3 first-broker 1\n"));
    live.act("until leader orders-0 = broker-2").expect("a condition");
    live.act("crash broker-1").expect("the action is enabled");
    let hand = live.hand();
    let held = (0..400).find(|_| {
        std::thread::sleep(Duration::from_millis(25));
        hand.look(Cursor::default()).is_held
    });
    assert!(held.is_some(), "broker 2 never leads, or nobody noticed");
    let session = live.stop();
    let again = History::from_text(&session.text).expect("a run");
    let broker = again.sim().view(1).partitions[0].leader;
    assert_eq!(broker.map(|broker| broker.number()), Some(2));
}

#[test]
fn an_observer_reproduces_the_run_event_by_event() {
    let (live, _news) = live(QUICK);
    let hand = live.hand();
    let mut own = History::from_text(&hand.beginning()).expect("a beginning");
    let (_, address) = live.addresses().next().expect("a broker");
    let mut client = TcpStream::connect(address).expect("the server is listening");
    let mut known = Cursor::default();
    for round in 0..8 {
        client.write_all(&ASKS).expect("the connection is open");
        assert!(hears(&mut client, 20_000));
        if round == 3 {
            live.act("crash broker-3").expect("the action is enabled");
        }
        if round == 7 {
            live.act("hold").expect("the cluster can be paused");
        }
        let look = hand.look(known);
        let mut lines = look.lines.into_iter().peekable();
        while own.event() < look.event {
            match lines.next_if(|(event, _)| *event == own.event().next()) {
                Some((_, line)) => own.redo(&line).expect("the action replays"),
                None => drop(own.step()),
            }
        }
        assert_eq!(lines.next(), None);
        known = look.known;
    }
    assert!(known.lines >= 9 && known.answers >= 8 && own.now() > Time::ZERO);
    let session = live.stop();
    assert_eq!(own.digest(), session.digest);
    assert_replays(&session);
}
