//! `cargo run -p kraftscope-core --example drive_node`

use kraftscope_core::config::Settings;
use kraftscope_core::id::{DirectoryId, NodeId, ReplicaKey};
use kraftscope_core::kraft::{Quorum, QuorumDisk};
use kraftscope_core::node::{Effect, Input, Out, Timer};
use kraftscope_core::process::{Controller, Process};
use kraftscope_core::time::Time;
use kraftscope_core::voters::VoterSet;
use kraftscope_core::wire::Message;
use std::sync::Arc;

fn main() {
    // The first of three controllers, with an empty disk.
    let ids = [1, 2, 3].map(NodeId::controller);
    let voters = ids.map(|id| ReplicaKey { id, directory: DirectoryId::first_of(id) });
    let settings = Arc::new(Settings::default());
    let quorum = Quorum::new(voters[0], VoterSet::of(&voters), settings.clone(), QuorumDisk::default());
    let mut node = Process::Controller(Box::new(Controller::new(quorum, &settings)));

    // It has no clock, so it asks you to set its election timer.
    let mut out = Out::default();
    node.on(Time::ZERO, Input::Boot, &mut out);
    let timeout = out.effects.drain(..).find_map(|effect| match effect {
        Effect::Arm(Timer::Election, delay) => Some(*delay.start()),
        _ => None,
    });
    let now = Time::ZERO + timeout.expect("a voter without a leader sets this timer");

    // When you fire the timer, it asks the other two for a pre-vote.
    node.on(now, Input::Fire(Timer::Election), &mut out);
    let mut recipients = Vec::new();
    for effect in out.effects {
        if let Effect::Send { to, message: Message::VoteRequest(request), .. } = effect {
            println!("to {to}: {request:?}");
            assert!(request.pre_vote);
            recipients.push(to);
        }
    }
    assert_eq!(recipients, ids[1..]);
}
