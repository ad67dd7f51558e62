//! Starts clusters for tests.

pub(crate) use crate::replay::assert_replays;

use kraftscope_live::{Live, Notification};
use std::sync::mpsc::{Receiver, channel};
use std::sync::{Arc, Mutex};

/// A cluster that detects broker failures quickly.
pub(crate) const QUICK: &str = "brokers 3\nset broker.session.timeout.ms 600\nset broker.heartbeat.interval.ms 100\n\
    set group.initial.rebalance.delay.ms 0\n";

/// Starts a cluster on free ports.
pub(crate) fn live(text: &str) -> (Live, Receiver<Notification>) {
    let (sender, news) = channel();
    let sender = Mutex::new(sender);
    let listener = Arc::new(move |what| drop(sender.lock().expect("the lock is not poisoned").send(what)));
    (Live::start(text, None, listener).expect("the cluster starts"), news)
}
