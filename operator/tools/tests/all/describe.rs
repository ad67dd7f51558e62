//! Checks complete tool output against the layouts of `TopicCommand`, `MetadataQuorumCommand` and
//! `ConsumerGroupCommand`, including tabs and trailing spaces. Synthetic ids and timestamps are masked as `x` and `9`.

use kraftscope_core::history::History;
use kraftscope_core::sim::Sim;
use kraftscope_core::view::ClusterView;
use kraftscope_tools::import;
use kraftscope_tools::print::{DescribeError, Filter, Query, ask, groups, quorum, topics};

fn play(text: &str) -> History {
    History::from_text(text).expect("a valid scenario")
}

/// Replaces the characters of UUIDs with `x`, and the digits of timestamps with `9`.
fn masked(text: &str) -> String {
    let is_letter = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '_';
    let mut masked = String::new();
    for word in text.split_inclusive(|c| !is_letter(c)) {
        let letters = word.trim_end_matches(|c| !is_letter(c));
        let (kept, made, sign) = match letters.len() {
            13 if letters.starts_with("17") => (0, 13, "9"),
            22 => (0, 22, "x"),
            47 if letters.starts_with("consumer-") => (11, 36, "x"),
            _ => (letters.len(), 0, ""),
        };
        masked.push_str(&letters[..kept]);
        masked.push_str(&sign.repeat(made));
        masked.push_str(&word[letters.len()..]);
    }
    masked
}

fn described(sim: &Sim, filters: &[Filter]) -> String {
    masked(&topics(sim, filters).expect("a mode that Kafka's tools support"))
}

/// Three topics whose hash map order (mail, zones, carts) is not alphabetical.
const SHOP: &str = "release 4.2
seed 5
controllers 1
brokers 3
topic carts partitions 2 replicas 3 first-broker 1 min.insync.replicas 2
topic mail partitions 1 replicas 2 first-broker 1
topic zones partitions 1 replicas 1 first-broker 3 unclean.leader.election.enable true
----
until ready
run 2s
";

#[test]
fn a_healthy_cluster_is_described_topic_by_topic() {
    assert_eq!(
        described(play(SHOP).sim(), &[]),
        "Topic: mail\tTopicId: xxxxxxxxxxxxxxxxxxxxxx\tPartitionCount: 1\tReplicationFactor: 2\tConfigs: min.insync.replicas=1
\tTopic: mail\tPartition: 0\tLeader: 1\tReplicas: 1,2\tIsr: 1,2\tElr: \tLastKnownElr: 
Topic: zones\tTopicId: xxxxxxxxxxxxxxxxxxxxxx\tPartitionCount: 1\tReplicationFactor: 1\tConfigs: min.insync.replicas=1,unclean.leader.election.enable=true
\tTopic: zones\tPartition: 0\tLeader: 3\tReplicas: 3\tIsr: 3\tElr: \tLastKnownElr: 
Topic: carts\tTopicId: xxxxxxxxxxxxxxxxxxxxxx\tPartitionCount: 2\tReplicationFactor: 3\tConfigs: min.insync.replicas=2
\tTopic: carts\tPartition: 0\tLeader: 1\tReplicas: 1,2,3\tIsr: 1,2,3\tElr: \tLastKnownElr: 
\tTopic: carts\tPartition: 1\tLeader: 2\tReplicas: 2,3,1\tIsr: 2,3,1\tElr: \tLastKnownElr: 
"
    );
}

#[test]
fn filters_select_the_unhealthy_partitions() {
    let healthy = play(SHOP);
    let all = [Filter::UnderReplicated, Filter::UnderMinIsr, Filter::Unavailable];
    assert_eq!(described(healthy.sim(), &all), "");
    let at_min = "\tTopic: zones\tPartition: 0\tLeader: 3\tReplicas: 3\tIsr: 3\tElr: \tLastKnownElr: \n";
    assert_eq!(described(healthy.sim(), &[Filter::AtMinIsr]), at_min);

    let degraded = play(&format!("{SHOP}crash broker-1\nrun 15s\ncrash broker-2\nrun 15s\n"));
    let carts = "\tTopic: carts\tPartition: 0\tLeader: 3\tReplicas: 1,2,3\tIsr: 3\tElr: 2\tLastKnownElr: 
\tTopic: carts\tPartition: 1\tLeader: 3\tReplicas: 2,3,1\tIsr: 3\tElr: 2\tLastKnownElr: 
";
    let mail = "\tTopic: mail\tPartition: 0\tLeader: none\tReplicas: 1,2\tIsr: \tElr: 2\tLastKnownElr: 2\n";
    assert_eq!(described(degraded.sim(), &[Filter::UnderReplicated]), format!("{mail}{carts}"));
    assert_eq!(described(degraded.sim(), &[Filter::UnderMinIsr]), format!("{mail}{carts}"));
    assert_eq!(described(degraded.sim(), &[Filter::AtMinIsr]), at_min);
    assert_eq!(described(degraded.sim(), &[Filter::Unavailable]), mail);
    assert_eq!(
        described(degraded.sim(), &[Filter::Unavailable, Filter::AtMinIsr]),
        format!("{mail}{at_min}"),
        "filters are combined with OR"
    );
}

#[test]
fn an_ongoing_reassignment_lists_adding_and_removing_replicas() {
    let text = SHOP.replace("mail partitions 1", "mail partitions 2");
    let history = play(&format!("{text}reassign mail-1 1,2\nuntil note ReassignmentBegan\n"));
    let output = described(history.sim(), &[]);
    assert_eq!(
        output.split_once("Topic: zones").expect("the next topic is listed").0,
        "Topic: mail\tTopicId: xxxxxxxxxxxxxxxxxxxxxx\tPartitionCount: 2\tReplicationFactor: 2\tConfigs: min.insync.replicas=1
\tTopic: mail\tPartition: 0\tLeader: 1\tReplicas: 1,2\tIsr: 1,2\tElr: \tLastKnownElr: 
\tTopic: mail\tPartition: 1\tLeader: 2\tReplicas: 1,2,3\tIsr: 2,3\tAdding Replicas: 1\tRemoving Replicas: 3\tElr: \tLastKnownElr: 
"
    );
    assert_eq!(
        described(history.sim(), &[Filter::UnderReplicated]),
        "",
        "an adding replica does not count as under-replicated"
    );
}

#[test]
fn each_release_has_its_layout() {
    let output = |release: &str, mode: &str| {
        let genesis = format!(
            "release {release}\nmode {mode}\nbrokers 2\ntopic carts partitions 1 replicas 1 first-broker 1"
        );
        let text = format!("{genesis} min.insync.replicas 1\n----\nuntil ready\ncrash broker-1\nrun 40s\n");
        described(play(&text).sim(), &[])
    };
    let isr = "Replicas: 1\tIsr: 1";
    assert_eq!(
        output("2.0", "zookeeper"),
        format!(
            "Topic:carts\tPartitionCount:1\tReplicationFactor:1\tConfigs:min.insync.replicas=1
\tTopic: carts\tPartition: 0\tLeader: -1\t{isr}\n"
        )
    );
    assert_eq!(
        output("2.3", "zookeeper"),
        format!(
            "Topic:carts\tPartitionCount:1\tReplicationFactor:1\tConfigs:min.insync.replicas=1
\tTopic: carts\tPartition: 0\tLeader: none\t{isr}\n"
        )
    );
    let spaced = "PartitionCount: 1\tReplicationFactor: 1\tConfigs: min.insync.replicas=1
\tTopic: carts\tPartition: 0\tLeader: none\tReplicas: 1\tIsr: 1";
    let id = "TopicId: xxxxxxxxxxxxxxxxxxxxxx";
    assert_eq!(output("2.6", "zookeeper"), format!("Topic: carts\t{spaced}\n"));
    assert_eq!(output("3.7", "kraft"), format!("Topic: carts\t{id}\t{spaced}\n"));
    assert_eq!(output("3.9", "kraft"), format!("Topic: carts\t{id}\t{spaced}\tElr: \tLastKnownElr: \n"));
    assert_eq!(
        output("3.9", "zookeeper"),
        format!("Topic: carts\t{id}\t{spaced}\tElr: N/A\tLastKnownElr: N/A\n")
    );
}

#[test]
fn topics_show_their_settings_from_creation() {
    for mode in ["kraft", "zookeeper"] {
        let genesis = format!("release 3.9\nmode {mode}\nbrokers 1\ntopic carts partitions 1 replicas 1");
        let text =
            format!("{genesis} unclean.leader.election.enable true\n----\nuntil leader carts-0 exists\n");
        let output = described(play(&text).sim(), &[]);
        assert!(output.contains("Configs: unclean.leader.election.enable=true\n"), "{mode}: {output}");
    }
}

/// The active controller's number, epoch and log end offset.
fn leading(view: &ClusterView) -> (u16, u32, u64) {
    let active = view.controllers.iter().find(|controller| controller.active).expect("an active controller");
    (active.id.number(), active.epoch.0, active.log.end.0)
}

#[test]
fn the_quorum_status_shows_the_leader_and_the_lag() {
    let history = play("release 4.2\ncontrollers 3\nbrokers 1\n----\nuntil ready\nrun 1s\n");
    let (leader, epoch, end) = leading(&history.sim().view(0));
    let output = masked(&quorum::status(history.sim()).expect("the quorum has a leader"));
    let (head, voters) = output.split_once("MaxFollowerLagTimeMs:   ").expect("the output has the lag");
    assert_eq!(
        head,
        format!(
            "ClusterId:              xxxxxxxxxxxxxxxxxxxxxx
LeaderId:               300{leader}
LeaderEpoch:            {epoch}
HighWatermark:          {end}
MaxFollowerLag:         0\n"
        )
    );
    let voter = |number: u8| {
        format!(
            "{{\"id\": 300{number}, \"directoryId\": \"xxxxxxxxxxxxxxxxxxxxxx\", \"endpoints\": [\"CONTROLLER://controller-{number}:9093\"]}}"
        )
    };
    assert_eq!(
        voters.split_once('\n').expect("a line").1,
        format!(
            "CurrentVoters:          [{}, {}, {}]
CurrentObservers:       [{{\"id\": 1, \"directoryId\": \"xxxxxxxxxxxxxxxxxxxxxx\"}}]\n",
            voter(1),
            voter(2),
            voter(3)
        )
    );
}

#[test]
fn replicas_of_combined_nodes_have_one_line_each() {
    let text = "release 4.2\ncontrollers 3 combined\nbrokers 4\n----\nuntil ready\nrun 1s\n";
    let history = play(text);
    let (leader, _, end) = leading(&history.sim().view(0));
    let row = |id: u16, status: &str| {
        format!(
            "{id}     \txxxxxxxxxxxxxxxxxxxxxx\t{end:<12}\t0  \t9999999999999     \t9999999999999        \t{status:<8}\t\n"
        )
    };
    let followers = (1..=3).filter(|id| *id != leader).map(|id| row(id, "Follower"));
    let rows: String = [row(leader, "Leader")].into_iter().chain(followers).collect();
    assert_eq!(
        masked(&quorum::replication(history.sim()).expect("the quorum has a leader")),
        format!(
            "NodeId\tDirectoryId           \tLogEndOffset\tLag\tLastFetchTimestamp\tLastCaughtUpTimestamp\tStatus  \t\n{rows}{}",
            row(4, "Observer")
        )
    );
}

#[test]
fn a_voter_that_never_fetched_lags_by_the_whole_log() {
    let text = "release 3.7\ncontrollers 3\nbrokers 1\n----\nuntil running controller-2\ncrash controller-2\nuntil ready\nrun 1s\n";
    let history = play(text);
    let (leader, epoch, end) = leading(&history.sim().view(0));
    assert_eq!(
        masked(&quorum::status(history.sim()).expect("the quorum has a leader")),
        format!(
            "ClusterId:              xxxxxxxxxxxxxxxxxxxxxx
LeaderId:               300{leader}
LeaderEpoch:            {epoch}
HighWatermark:          {end}
MaxFollowerLag:         {}
MaxFollowerLagTimeMs:   -1
CurrentVoters:          [3001,3002,3003]
CurrentObservers:       [1]\n",
            end + 1
        )
    );
    let table = masked(&quorum::replication(history.sim()).expect("the quorum has a leader"));
    let lag = end + 1;
    let dead =
        format!("3002  \t-1          \t{lag:<3}\t-1                \t-1                   \tFollower\t");
    assert_eq!(table.lines().find(|line| line.starts_with("3002")), Some(dead.as_str()));
}

const READERS: &str = "seed 7
controllers 1
brokers 2
topic carts partitions 3 replicas 1 first-broker 1
producer topics carts interval 50ms
consumer topics carts group mailers
consumer topics carts group mailers
----
until ready
run 20s
";

/// A group's committed offset and the log end offset, as columns.
fn offsets(history: &History, partition: u16) -> String {
    let view = history.sim().view(0);
    let committed = view.groups[0].offsets.iter().find(|(at, _)| at.partition == partition);
    let (at, committed) = committed.expect("it has committed");
    let found = view.partitions.iter().find(|found| found.partition == *at).expect("the entry exists");
    let leader = found.copies.iter().find(|copy| copy.is_true_leader).expect("the quorum has a leader");
    let end = leader.log.hw.expect("it runs");
    format!("{:<15} {:<15} {:<15}", committed.0, end.0, end.0 - committed.0)
}

#[test]
fn a_group_is_described_with_its_members() {
    let history = play(&format!("release 4.2\n{READERS}"));
    let output = groups(history.sim(), None).expect("all groups");
    let uuid = "x".repeat(36);
    let row = |partition: u16, consumer: u8| {
        format!(
            "mailers         carts           {partition}          {} consumer-{consumer}-{uuid} /10.0.0.{consumer}       consumer-{consumer}\n",
            offsets(&history, partition)
        )
    };
    let head = "\nGROUP           TOPIC           PARTITION  CURRENT-OFFSET  LOG-END-OFFSET  LAG             CONSUMER-ID                                     HOST            CLIENT-ID\n";
    assert_eq!((output.len(), &output[0].warning), (1, &None));
    assert_eq!(masked(&output[0].table), format!("{head}{}{}{}", row(1, 1), row(0, 1), row(2, 2)));
}

#[test]
fn members_of_the_new_protocol_have_short_ids() {
    let history = play(&format!("release 4.2\nset group.protocol consumer\n{READERS}"));
    let output = groups(history.sim(), Some("mailers")).expect("the entry exists");
    let last = masked(&output[0].table);
    assert_eq!(
        last.lines().last().expect("a line"),
        format!(
            "mailers         carts           2          {} xxxxxxxxxxxxxxxxxxxxxx /10.0.0.2       consumer-2",
            offsets(&history, 2)
        )
    );
}

#[test]
fn a_group_without_members_is_reported_as_empty() {
    let history = play(&format!(
        "release 2.3\nmode kraft\n{READERS}shutdown consumer-1\nshutdown consumer-2\nrun 5s\n"
    ));
    let output = groups(history.sim(), None).expect("all groups");
    assert_eq!(output[0].warning.as_deref(), Some("Consumer group 'mailers' has no active members."));
    let row = |partition: u16| {
        format!(
            "carts           {partition}          {} -               -               -\n",
            offsets(&history, partition)
        )
    };
    let head = "\nTOPIC           PARTITION  CURRENT-OFFSET  LOG-END-OFFSET  LAG             CONSUMER-ID     HOST            CLIENT-ID\n";
    assert_eq!(output[0].table, format!("{head}{}{}{}", row(0), row(1), row(2)));
}

#[test]
fn an_unanswerable_query_fails_with_a_remedy() {
    let zookeeper = play("release 3.9\nmode zookeeper\nbrokers 1\n----\nuntil ready\n");
    assert_eq!(quorum::status(zookeeper.sim()), Err(DescribeError::NoQuorum));
    let young = play("controllers 3\nbrokers 1\n----\n");
    assert_eq!(quorum::replication(young.sim()), Err(DescribeError::NoLeader));
    assert_eq!(topics(young.sim(), &[]), Ok(String::new()));
    let raft = play("mode kafkaraft\ncontrollers 1\nbrokers 3\n----\n");
    assert_eq!(topics(raft.sim(), &[]), Err(DescribeError::NoSuchMode));
    let unknown = groups(play(READERS).sim(), Some("nobody")).expect_err("the group does not exist");
    assert!(unknown.to_string().ends_with("existing groups: mailers"), "{unknown}");
}

#[test]
fn synthetic_ids_have_kafkas_format_and_are_stable() {
    let first = play(SHOP);
    let again = play(SHOP);
    let output = topics(first.sim(), &[]).expect("the topics can be described");
    assert_eq!(Ok(&output), topics(again.sim(), &[]).as_ref());
    let mut ids: Vec<&str> = output.split("TopicId: ").skip(1).map(|rest| &rest[..22]).collect();
    assert!(ids.iter().all(|id| !id.starts_with('-') && id.ends_with(['A', 'Q', 'g', 'w'])), "{ids:?}");
    ids.sort_unstable();
    ids.dedup();
    assert_eq!(ids.len(), 3, "each topic has its own id");
}

#[test]
fn printed_output_imports_as_the_same_cluster() {
    let degraded = play(&format!("{SHOP}crash broker-1\nrun 15s\n"));
    let printed = topics(degraded.sim(), &[]).expect("the topics can be described");
    let status = quorum::status(degraded.sim()).expect("the quorum has a leader");
    let files = [("topics", printed.as_bytes()), ("quorum", status.as_bytes())];
    let imported = import(files).expect("a cluster");
    let state = |history: &History| {
        let view = history.sim().view(0);
        let all = view.partitions.iter().map(|found| {
            let mut isr: Vec<u16> = found.isr.iter().map(|broker| broker.number()).collect();
            isr.sort_unstable();
            (
                found.topic.to_string(),
                found.partition.partition,
                found.leader.map(|leader| leader.number()),
                isr,
            )
        });
        let mut all: Vec<_> = all.collect();
        all.sort();
        all
    };
    assert_eq!(state(&play(&imported.text)), state(&degraded), "{}", imported.text);
}

const ENSEMBLE: &str = "mode zookeeper\nzookeepers 1\ntopic orders replicas 3 first-broker 1\ntopic audit first-broker 1\n\
                        ----\nuntil ready\nrun 3s\n";

/// Recorded on Kafka 3.9.1. Source for 2.0: `TopicCommand.describeTopic`.
#[test]
fn a_topic_whose_deletion_waits_is_hidden_by_brokers_and_marked_in_zookeeper() {
    let waiting = |release: &str| {
        let text =
            format!("release {release}\n{ENSEMBLE}shutdown broker-3\nrun 3s\ndelete-topic orders\nrun 3s\n");
        described(play(&text).sim(), &[])
    };
    let new = waiting("3.9");
    assert!(new.contains("audit") && !new.contains("orders"), "{new}");
    let marked = "Configs:\tMarkedForDeletion:true\n\
                  \tTopic: orders\tPartition: 0\tLeader: -1\tReplicas: 1,2,3\tIsr: 2\tMarkedForDeletion: true\n";
    assert!(waiting("2.0").ends_with(marked), "{}", waiting("2.0"));
}

/// Recorded on Kafka 3.9.1 (`ConfigHelper.describeConfigs`). Source for 2.0: `TopicCommand.main`.
#[test]
fn describing_topics_times_out_without_zookeeper() {
    let answer = |release: &str, fault: &str| {
        let history = play(&format!("release {release}\n{ENSEMBLE}{fault}\nrun 1s\n"));
        ask(history.sim(), &Query::Topics(Vec::new())).expect("a mode that Kafka's tools support")
    };
    let new = answer("3.9", "crash zookeeper-1");
    let start = "Error while executing topic command : Call(callName=describeConfigs,";
    assert!(new.failed && new.aside.starts_with(start), "{new:?}");
    let old = answer("2.0", "crash zookeeper-1");
    assert!(old.failed && old.aside.contains("ZooKeeperClientTimeoutException"), "{old:?}");
    assert!(!answer("2.0", "crash broker-1\ncrash broker-2\ncrash broker-3").failed);
}
