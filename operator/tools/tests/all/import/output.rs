//! Tool output in the layouts of vendors and old releases, and as users paste it.

use super::{ONE_DOWN, end, has_lines, leaders, read, remarked, trouble};

#[test]
fn a_list_in_the_configs_column_stays_whole() {
    let imported = read(
        "Topic: t\tTopicId: a\tPartitionCount: 1\tReplicationFactor: 1\tConfigs: cleanup.policy=delete,compact,\
         leader.replication.throttled.replicas=0:1,0:2,retention.ms=2592000000\n",
    );
    assert!(
        imported.text.contains("cleanup.policy compact,delete retention.ms 2592000000"),
        "{}",
        imported.text
    );
    assert_eq!(remarked(&imported, "unplayed"), "leader.replication.throttled.replicas");
    assert_eq!(remarked(&imported, "long_durations"), "");
}

#[test]
fn a_vendors_columns_are_not_part_of_the_isr() {
    let imported = read(
        "Topic: t Partition: 0 Leader: 1 Replicas: 1,2,3,4 Isr: 1,2\tOffline: 3\tObservers: 4\tTier: 4\n",
    );
    assert_eq!(trouble(&imported).len(), 1, "{:?}", trouble(&imported));
    assert_eq!(
        (remarked(&imported, "observers"), remarked(&imported, "columns")),
        ("t".into(), "Tier".into())
    );
    assert_eq!(remarked(&imported, "taken_for_dead"), "3");
    assert_eq!(end(&imported).partitions[0].isr.iter().count(), 2);
}

#[test]
fn a_layout_from_before_kraft_means_zookeeper() {
    let row = "\tTopic: t\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\n";
    let old = format!("Topic:t\tPartitionCount:1\tReplicationFactor:1\tConfigs:\n{row}");
    has_lines(&read(&old), &["release 2.3", "mode zookeeper"]);
    has_lines(&read(&format!("$ kafka-topics --zookeeper z:2181 --describe\n{row}")), &["mode zookeeper"]);
    has_lines(&read(&format!("{old}CurrentVoters: [1]\n")), &["release 3.7", "controllers 1 combined"]);
}

#[test]
fn wrapped_joined_fenced_and_colored_output_reads_like_the_original() {
    let rows = ONE_DOWN.split_once('\n').expect("a warning first").1;
    let texts = [
        rows.replace("\tIsr:", "\nIsr:").replace("Configs: ", "Configs:\n"),
        rows.replace('\n', " "),
        format!("```{rows}```\n"),
        rows.replace("Topic:", "\u{1b}[01;31mTopic\u{1b}[m:"),
        rows.lines().map(|line| format!("> {line}\n")).collect(),
    ];
    for text in texts {
        assert_eq!(read(&text).text, read(rows).text, "{text}");
    }
    // Prose changes only the advice.
    let quoted = read(&format!("Any idea?\n```{rows}```\nThanks\n")).text;
    let quoted = quoted.replace("# kraftscope-import 2: unknown line 1\n", "");
    assert_eq!(quoted.replace("assumptions 3", "assumptions 2"), read(rows).text);
}

#[test]
fn kcat_lists_the_brokers_that_are_up() {
    let imported = read(
        "Metadata for all topics (from broker 1: a:9092/1):\n 3 brokers:\n  broker 1 at a:9092 (controller)\n  broker 2 at b:9092\n  \
         broker 7 at d:9092\n 1 topics:\n  topic \"t\" with 2 partitions:\n    partition 0, leader 2, replicas: 3,2,1, isrs: 2,1\n    \
         partition 1, leader 1, replicas: 1,2,3, isrs: 1,2, Broker: Replica not available\n",
    );
    assert_eq!(trouble(&imported), [""; 0]);
    has_lines(&imported, &["brokers 1,2,3,7", "crash broker-3"]);
    assert_eq!(leaders(&end(&imported)), [Some(2), Some(1)]);
}

#[test]
fn a_member_without_partitions_is_not_mistaken_for_a_topic() {
    let imported = read(
        "$ kafka-consumer-groups --describe --group mail\n\
         TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG\nCONSUMER-ID HOST CLIENT-ID\n\
         t 0 5 5 0\na-1 /10.0.0.1 a\n- - - - - a-2 /10.0.0.2 a\n",
    );
    assert_eq!(imported.text.matches("consumer topics t group mail\n").count(), 2, "{}", imported.text);
    assert!(!imported.text.contains("topic -"), "{}", imported.text);
}

#[test]
fn members_and_state_are_read_in_each_layout() {
    let members = [
        "GROUP CONSUMER-ID GROUP-INSTANCE-ID HOST CLIENT-ID #PARTITIONS ASSIGNMENT\ng m1 i1 /h c 3 a(0,1), b(0)\ng m2 /h c 0 -\n",
        "GROUP CONSUMER-ID HOST CLIENT-ID #PARTITIONS CURRENT-EPOCH CURRENT-ASSIGNMENT TARGET-EPOCH TARGET-ASSIGNMENT\n\
         g m1 /h c 3 4 a:0,1;b:0 4 a:0,1;b:0\ng m2 /h c 0 4 - 4 -\n",
    ];
    for table in members {
        let state =
            "GROUP COORDINATOR (ID) ASSIGNMENT-STRATEGY STATE #MEMBERS\ng h:9092 (2) roundrobin Stable 3\n";
        let imported = read(&format!("{table}\n{state}"));
        assert_eq!(imported.text.matches("consumer topics a,b group g\n").count(), 3, "{}", imported.text);
        has_lines(&imported, &["set partition.assignment.strategy roundrobin"]);
        assert_eq!(remarked(&imported, "assumed_layout"), "a (2 × 3), b (1 × 3)");
    }
}

#[test]
fn a_group_without_members_keeps_its_lag() {
    let imported =
        read("GROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID\nold:1 t 0 1 41 40 -\n");
    has_lines(&imported, &["reset-offsets old_1 t-0 latest", "send producer-1 t-0 a 40"]);
    assert_eq!(remarked(&imported, "renamed"), "old_1");
}

#[test]
fn a_listed_reassignment_starts_from_its_old_replicas() {
    let imported = read("Current partition reassignments:\nt-0: replicas: 4,2,3. adding: 4. removing: 3.\n");
    has_lines(&imported, &["topic t partitions 1 replicas 2 first-broker 2", "reassign t-0 4,2"]);
}

#[test]
fn a_lagging_voter_is_reported_until_it_is_known() {
    let status = "LeaderId: 1\nMaxFollowerLagTimeMs: 90000\nCurrentVoters: [1,2,3]\n";
    assert!(read(status).remarks.iter().any(|remark| remark.key == "lagging_voter"));
    let table = "NodeId LogEndOffset Lag LastFetchTimestamp LastCaughtUpTimestamp Status\n\
                 1 9 0 1790000090000 1 Leader\n2 9 0 1790000089900 1 Follower\n3 -1 10 -1 -1 Follower\n";
    let imported = read(&format!("{status}{table}"));
    assert_eq!(trouble(&imported), [""; 0]);
    has_lines(&imported, &["crash broker-3"]);
}

#[test]
fn numbers_beyond_the_limits_are_clamped_and_reported() {
    let imported = read(
        "Topic: a TopicId: x PartitionCount: 4294967295 ReplicationFactor: 1\nTopic: b Partition: 4294967295 Leader: 1 Replicas: 1 Isr: 1\n",
    );
    has_lines(&imported, &["topic a partitions 1000 replicas 1"]);
    assert_eq!(remarked(&imported, "cut_topics"), "a, b");
}

#[test]
fn shortened_and_commented_output_is_read() {
    let imported = read(
        "$ kafka-topics.sh --create --topic new --partitions 2 --replication-factor 1\n\
         # t  TopicId: a PartitionCount: 1 ReplicationFactor: 1\n# Topic: u Partition: 0 Leader: 2 Replicas: 2 Isr: 2\n\
         v  TopicId: a  PartitionCount: 1  ReplicationFactor: 2\n  Partition: 0  Leader: 2  Replicas: 2,1  Isr: 2,1\n",
    );
    has_lines(
        &imported,
        &["topic new partitions 2 replicas 1", "topic u partitions 1 replicas 1 first-broker 2"],
    );
    has_lines(&imported, &["topic v partitions 1 replicas 2 first-broker 2"]);
    assert!(remarked(&imported, "lines").starts_with("1 / 2: # t"));
}

#[test]
fn a_heading_before_a_fence_applies_to_the_block() {
    let block = |replicas| {
        format!(
            "```json\n{{\"partitions\":[{{\"topic\":\"t\",\"partition\":0,\"replicas\":[{replicas}]}}]}}\n```\n"
        )
    };
    let imported = read(&format!(
        "Current partition replica assignment\n{}Proposed partition reassignment\n{}",
        block("2"),
        block("1")
    ));
    has_lines(&imported, &["topic t partitions 1 replicas 1 first-broker 2", "reassign t-0 1"]);
    let two = read("```\nbroker.id=1\nmin.insync.replicas=2\n```\n```\nbootstrap.servers=a:1\nacks=1\n```\n");
    has_lines(&two, &["set min.insync.replicas 2", "set acks 1"]);
}

#[test]
fn a_table_without_a_group_column_belongs_to_the_only_group() {
    let imported = read(
        "GROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG\ng t 0 1 1 0\nCONSUMER-ID HOST CLIENT-ID #PARTITIONS\nm /h c 1\n",
    );
    has_lines(&imported, &["consumer topics t group g"]);
}

#[test]
fn a_command_that_is_joined_to_its_output_is_read_with_it() {
    let imported = read(
        "$ kafka-topics.sh --describe --zookeeper z --topic tTopic:t PartitionCount:1 ReplicationFactor:1 Configs: \
         Topic: t Partition: 0 Leader: none Replicas: 1 Isr: 1\n",
    );
    has_lines(&imported, &["release 2.3", "mode zookeeper", "brokers 2"]);
    assert_eq!((trouble(&imported), remarked(&imported, "added_survivor")), (Vec::new(), "2".into()));
}

#[test]
fn a_voters_last_fetch_time_marks_it_as_down_unless_the_time_was_removed() {
    let imported = read(
        "NodeId LogEndOffset Lag LastFetchTimestamp LastCaughtUpTimestamp Status\n\
         1 9 0 1790000090000 1 Leader\n2 9 0 … … Follower\n3 4 5 1790000080000 1 Follower\n",
    );
    assert_eq!(imported.text.matches("crash ").count(), 1, "{}", imported.text);
    assert!(imported.text.contains("-3\n"), "{}", imported.text);
}

#[test]
fn markup_in_a_header_is_not_a_column() {
    let imported =
        read("GROUP ** ** TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG OWNER\ng t 1 5 5 0 c_/host\n");
    assert!(imported.text.contains("topic t partitions 2"), "{}", imported.text);
}

#[test]
fn a_commented_group_table_is_read() {
    let imported =
        read("#GROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG\n#g t 1 5 5 0\n# LAG: unread\n");
    assert!(imported.text.contains("topic t partitions 2"), "{}", imported.text);
}

#[test]
fn an_outage_in_zookeeper_mode_with_wrapped_settings_is_reproduced() {
    let imported = read(
        "Topic: t PartitionCount: 1 ReplicationFactor: 3\nConfigs: cleanup.policy=compact,\nretention.ms=5000\n\
         Topic: t Partition: 0 Leader: none Replicas: 2,3,1 Isr: 3\n",
    );
    assert_eq!(trouble(&imported), [""; 0]);
    assert!(imported.text.contains("retention.ms 5000"), "{}", imported.text);
}

#[test]
fn the_first_shortened_row_is_not_part_of_the_topics_line() {
    let imported = read(
        "Topic: t TopicId: a PartitionCount: 1 ReplicationFactor: 2 Configs:\n Partition: 0 Leader: 7 Replicas: 7,5 Isr: 7,5\n",
    );
    has_lines(&imported, &["topic t partitions 1 replicas 2 first-broker 7"]);
}

/// Source: `ConsumerGroupCommand.printOffsets` lists every member of a group.
#[test]
fn the_last_description_of_a_group_decides_its_members() {
    let table = |member: &str| {
        format!(
            "GROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID HOST CLIENT-ID\n\
             billing orders 0 10 10 0 {member}\n\n"
        )
    };
    let first = table("app-1 /192.0.2.1 app");
    for (later, members, remark) in [
        (first.clone(), 1, ""),
        (table("app-2 /192.0.2.2 app"), 1, "billing"),
        (table("- - -"), 0, "billing"),
        ("Consumer group 'billing' has no active members.\n".to_owned(), 0, "billing"),
    ] {
        let imported = read(&format!("{first}{later}"));
        assert_eq!(imported.text.matches("consumer topics orders group billing").count(), members, "{later}");
        assert_eq!(remarked(&imported, "two_member_lists"), remark, "{later}");
    }
}

/// Source: `MetadataQuorumCommand.describeStatus`.
#[test]
fn the_last_description_of_the_quorum_decides_its_voters() {
    let status = |lag, voters| {
        format!("MaxFollowerLagTimeMs: {lag}\nCurrentVoters: {voters}\nCurrentObservers: [7]\n")
    };
    let imported = read(&(status(90_000, "[1,2,3,4]") + &status(0, "[1,2,3]")));
    assert!(imported.text.lines().any(|line| line.starts_with("controllers 3")), "{}", imported.text);
    let has = |key| imported.remarks.iter().any(|remark| remark.key == key);
    assert!(has("two_voter_lists") && !has("lagging_voter"), "{:?}", imported.remarks);
}

#[test]
fn full_width_digits_and_punctuation_read_like_ascii() {
    let yaml = "kind: Kafka\nmetadata:\n  name: a\nspec:\n  kafka:\n    version: 3.6.1\n    replicas: 2\n";
    let old = "Topic: t PartitionCount: 1 ReplicationFactor: 2\nTopic: t Partition: 0 Leader: 2 Replicas: 2,1 Isr: 2,1";
    for plain in [ONE_DOWN, yaml, old, "broker.id=2\n# 副本\nmin.insync.replicas=2\n"] {
        let signs = [(",", "、"), ("=", "＝"), (".", "。"), ("2", "２"), ("#", "＃")];
        let wide = signs.iter().fold(plain.to_owned(), |text, (ascii, wide)| text.replace(ascii, wide));
        let expected = read(plain);
        assert_eq!(read(&wide.replace(':', "：")), expected);
        assert_eq!(read(&wide.replace(": ", "：")), expected);
    }
}

#[test]
fn prose_and_free_text_are_not_folded_into_syntax() {
    let explained = read(&format!("{ONE_DOWN}Topic：名称\nPartitionCount：共 3 个分区\n"));
    assert_eq!(trouble(&explained), [""; 0]);
    let annotated = read(
        "kind: KafkaTopic\nmetadata:\n  name: t\n  annotations:\n    a: \"the “new” one\"\n    b: ＊＊＊\n    \
         c: 注意： 勿删\n    d: “new” topic\nspec: {partitions: ２, replicas: 1}\n",
    );
    assert_eq!(end(&annotated).partitions.len(), 2);
}

/// Source: the example of `kafka-metadata-quorum describe --status` in Kafka's documentation, with a node on each line.
#[test]
fn a_wrapped_list_of_nodes_reads_like_one_line() {
    let node =
        |id| format!(r#"{{"id": {id}, "directoryId": null, "endpoints": ["CONTROLLER://[::1]:9093"]}}"#);
    let json = [11, 12, 13].map(node).join(", ");
    let status =
        |voters: &str| format!("LeaderId: 12\nCurrentVoters: {voters}\nCurrentObservers: [4,\n  5]\n");
    for voters in [format!("[{json}]"), "[11,12,13]".to_owned()] {
        let expected = read(&status(&voters).replace(",\n  ", ","));
        assert!(expected.text.contains("controllers 3") && expected.text.contains("brokers 4,5"));
        assert_eq!(read(&status(&voters.replace("}, ", "},\n      "))), expected);
        for column in [0, 2, 9, voters.len() / 2, voters.len() - 1] {
            let (first, second) = voters.split_at(column);
            assert_eq!(read(&status(&format!("{first}\n{second}"))), expected, "{first}");
        }
    }
}

#[test]
fn a_list_of_nodes_that_is_cut_off_is_reported_and_leaves_the_next_line_alone() {
    for voters in ["[1,2,", r#"[{"id": 1, "endpoints": ["CONTR"#] {
        let imported = read(&format!("CurrentVoters: {voters}\nCurrentObservers: [4,5]\n"));
        assert!(imported.text.contains("brokers 4,5"), "{}", imported.text);
        let is_reported =
            imported.remarks.iter().any(|remark| remark.to_string().contains("1: CurrentVoters"));
        assert!(is_reported, "{:?}", imported.remarks);
    }
}

const BARE_ROWS: &str =
    "Partition: 0 Leader: 2 Replicas: 2,1 Isr: 2,1\nPartition: 1 Leader: 1 Replicas: 1,2 Isr: 1,2\n";

#[test]
fn rows_without_a_topic_belong_to_the_topic_of_their_command() {
    let command = |topic: &str| format!("$ kafka-topics.sh --describe {topic}\n{BARE_ROWS}");
    let imported = read(&(command("--topic mails") + &command("--topic='carts.v2'")));
    for topic in ["mails", "carts.v2"] {
        assert!(
            imported.text.contains(&format!("topic {topic} partitions 2 replicas 2")),
            "{}",
            imported.text
        );
    }
    assert_eq!(trouble(&imported), [""; 0]);
    for pattern in ["--topic 'mails|carts'", "--topic 'mail.*'", "--topic $TOPIC", ""] {
        assert_eq!(remarked(&read(&command(pattern)), "unnamed_topics"), "unnamed1", "{pattern}");
    }
}

#[test]
fn a_repeated_partition_in_rows_without_a_topic_starts_another_topic() {
    let imported = read(&BARE_ROWS.repeat(2));
    assert_eq!(remarked(&imported, "unnamed_topics"), "unnamed1, unnamed2");
    assert_eq!(trouble(&imported), [""; 0]);
}
