//! What a run reports while servers replay or inherit transactions.

use kraftscope_core::history::History;
use kraftscope_core::id::NodeId;
use kraftscope_core::note::Note;
use kraftscope_core::process::Process;
use kraftscope_core::znode::Path;

fn run(script: &str) -> History {
    History::from_text(&format!(
        "mode zookeeper\nzookeepers 3\nbrokers 2\nlatency fixed\n----\nuntil ready\nrun 1s\n{script}\n"
    ))
    .expect("a scenario")
}

/// Source: ZAB: a new leader commits the proposals that it inherits, and each is delivered once.
#[test]
fn a_session_end_is_reported_once_whenever_the_leader_fails() {
    let history = run("");
    let leader = history
        .sim()
        .world()
        .slots
        .iter()
        .find(|slot| matches!(&slot.process, Some(Process::ZooKeeper(server)) if server.is_leader()))
        .expect("a leader")
        .id;
    let mut reporters = Vec::new();
    for millis in 1..6 {
        let history = run(&format!(
            "crash broker-2\ncall {leader} expire-session broker-2\nrun {millis}ms\ncrash {leader} unflushed\nrun 17s"
        ));
        let ends: Vec<_> = history
            .notes(0..u64::MAX)
            .filter(|logged| match logged.note {
                Note::SessionExpired { client, .. } => client == NodeId::broker(2),
                _ => false,
            })
            .collect();
        let database = history.sim().world().zookeeper_database().expect("a server runs");
        let has_ended = database.tree().get(Path::Broker(NodeId::broker(2))).is_none();
        assert_eq!(ends.len(), usize::from(has_ended), "after {millis} ms");
        reporters.extend(ends.iter().map(|logged| logged.node == Some(leader)));
    }
    assert!(reporters.contains(&true) && reporters.contains(&false), "{reporters:?}");
}

/// Source: `ZKDatabase.loadDataBase` runs before the election.
#[test]
fn a_restarted_server_shows_the_controller_before_it_has_a_leader() {
    let history = run("crash zookeeper-1\ncrash zookeeper-2\ncrash zookeeper-3\nstart zookeeper-1\nrun 1s");
    let database = history.sim().world().zookeeper_database().expect("a server runs");
    assert!(database.tree().get(Path::Controller).is_some());
}
