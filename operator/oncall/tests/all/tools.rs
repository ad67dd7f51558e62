//! The shell's filters, the commands on a broker's machine, and the less common Kafka tools.

use crate::terminal::{output, start};

/// Each expected output is what GNU grep, GNU coreutils and awk print for the same input.
#[test]
fn filters_print_what_the_real_ones_do() {
    let mut shift = start("2");
    output(&mut shift, "cat > f <<EOF\nNAME:ID LAG\nb:2 10\n{a}:1 9\nb:2 1.5K\nEOF");
    for (filter, expected) in [
        ("grep '^{'", "{a}:1 9\n"),
        ("grep -E '^\\{?a.*9$'", "{a}:1 9\n"),
        ("grep -A1 -n -i name", "1:NAME:ID LAG\n2-b:2 10\n"),
        ("grep -B 0 -e LAG -e K", "NAME:ID LAG\n--\nb:2 1.5K\n"),
        ("grep -o '[0-9]\\+$'", "10\n9\n"),
        ("grep -cv 'b:\\|LAG'", "1\n"),
        ("grep -F . | less -S", "b:2 1.5K\n"),
        ("grep -wm1 1", "{a}:1 9\n"),
        ("cut -d: -f1 | tail -n +2 | sort | uniq -c", "      2 b\n      1 {a}\n"),
        ("cut -c 1,3-4 | head -1", "NME\n"),
        ("sort -k2,2nr | head -2", "b:2 10\n{a}:1 9\n"),
        ("sort -h -k 2 | tail -1", "b:2 1.5K\n"),
        ("awk 'NR > 1 && $2 > 9 {print $1, $NF * 2}'", "b:2 20\n"),
        ("awk -F: '/^b/ {n++} $1 !~ /[A-Z]/ {sum += $2} END {print n \"/\" sum}'", "2/5\n"),
        ("awk '$1 == \"NAME:ID\"'", "NAME:ID LAG\n"),
    ] {
        assert_eq!(output(&mut shift, &format!("cat f | {filter}")), expected, "{filter}");
    }
}

#[test]
fn an_unsupported_command_names_the_alternative_and_takes_no_time() {
    let mut shift = start("2");
    for (command, expected) in [
        ("changes | grep -E '('", "Invalid regular expression"),
        ("changes | grep -P x", "Use -i, -v"),
        ("changes | awk '{printf \"%s\", $1}'", "unsupported syntax at character"),
        ("changes | cut -f0", "Usage: cut"),
        ("changes | sort -k0", "Usage: sort"),
        ("ssh broker-1", "no interactive session"),
        ("ssh broker-1 free -m", "'free -m' is not supported on a broker"),
        ("ssh broker-1 'df; top'", "Repeat ssh"),
        ("watch watch changes", "Usage: watch"),
        ("kafka-run-class kafka.tools.JmxTool", "GetOffsetShell"),
        ("kafka-topics --describe --topic 'x.*'", "does not exist"),
        ("kafka-dump-log --files orders", "not the path of a segment"),
        // Source: `ConsoleConsumerOptions.checkRequiredArgs`.
        (
            "kafka-console-consumer --topic orders --offset 1",
            "The partition is required when offset is specified.",
        ),
    ] {
        let entry = shift.enter(command);
        assert!(
            entry.failed && entry.took == 0 && entry.output.contains(expected),
            "{command}: {}",
            entry.output
        );
    }
}

#[test]
fn a_machine_shows_its_failed_disk() {
    let mut shift = start("1");
    let broker = shift.solution()[0].split(' ').nth(2).expect("a broker").to_owned();
    for (command, expected) in [
        ("df -h", "df: /data2: Input/output error\nFilesystem  Size  Used"),
        ("'df -h | grep sdb | awk \"{print $2, $6}\"'", "1.9G /data1\n"),
        ("sudo du -sh /data1/* | sort -h | tail -1", "K\t/data1/orders-"),
        ("smartctl -H /dev/sdb", "PASSED"),
        ("smartctl -H /dev/sdc", "FAILED!"),
        ("systemctl status kafka", "Active: active (running) since"),
        ("iostat -x 1", "wkB/s  %util\nsdb+sdc"),
        ("top -bn1", "java"),
    ] {
        let printed = output(&mut shift, &format!("ssh {broker} {command}"));
        assert!(printed.contains(expected), "{command}: {printed}");
    }
}

/// Source: `ClusterTool`, `BrokerApiVersionsCommand`, `TopicFilter`, `ConsumerGroupCommand.printMembers`,
/// `DefaultMessageFormatter`, `DeleteRecordsCommand`.
#[test]
fn everyday_tools_work() {
    let mut shift = start("2");
    output(
        &mut shift,
        r#"echo '{"version":1,"partitions":[{"topic":"orders","partition":1,"offset":7}]}' > cut.json"#,
    );
    let record = output(
        &mut shift,
        "kafka-console-consumer --topic orders --partition 0 --offset 5 --max-messages 1 | cat",
    );
    assert!(record.lines().count() == 1 && !record.contains('\t'), "only the value: {record}");
    let owners = output(
        &mut shift,
        "kafka-consumer-groups --describe --group billing | awk '/orders/ {print $7, $8, $9}' | sort",
    );
    assert!(
        owners.lines().all(|line| line.starts_with("billing-") && line.ends_with(" billing")),
        "{owners}"
    );
    for (command, expected) in [
        (
            "kafka-consumer-groups --describe --group billing --members | awk 'NR > 1 {print $2, $3, $4}' | sort",
            &*owners,
        ),
        (
            "kafka-consumer-groups --describe --group billing --members --verbose | grep -o 'orders:.' | sort",
            "orders:0\norders:1\norders:2\n",
        ),
        ("kafka-topics --describe --topic 'ord.*' | grep -c 'Partition: '", "3\n"),
        ("kafka-log-dirs --describe | grep '^{' | jq .version", "1\n"),
        (
            "kafka-broker-api-versions | awk '/id/ {print $1}'",
            "broker-1:9092\nbroker-2:9092\nbroker-3:9092\n",
        ),
        ("kafka-cluster list-endpoints | grep -c unfenced", "3\n"),
        ("kafka-cluster cluster-id | grep -Ec '^Cluster ID: .{22}$'", "1\n"),
        (
            "kcat -b broker-1 -L -t orders | tail -1",
            "    partition 2, leader 3, replicas: 3,1,2, isrs: 3,1,2\n",
        ),
        ("kcat -C -t orders -p 0 -o 5 -c 1 -f '%p %o %s\\n'", &format!("0 5 {record}")),
        (
            "kafka-console-consumer --topic orders --partition 0 --offset 5 --max-messages 1 --property print.offset=true | cat",
            &format!("Offset:5\t{record}"),
        ),
        (
            "kafka-delete-records --offset-json-file cut.json | tail -1",
            "partition: orders-1\tlow_watermark: 7\n",
        ),
        (
            "kafka-run-class.sh kafka.tools.GetOffsetShell --topic orders --time -2",
            "orders:0:0\norders:1:7\norders:2:0\n",
        ),
        ("history | head -1 | cut -c 5-11", "1  echo\n"),
    ] {
        assert_eq!(output(&mut shift, command), expected, "{command}");
    }
    let watched = shift.enter("watch -n 45 'kafka-get-offsets --topic orders | head -1'");
    let offsets: Vec<&str> = watched.output.lines().filter(|line| line.starts_with("orders:0:")).collect();
    assert!(watched.took == 75 && offsets.len() == 2 && offsets[0] != offsets[1], "{watched:?}");
}

/// Source: `TransactionsCommand` (KIP-664), `DumpLogSegments`.
#[test]
fn a_hanging_transaction_is_visible_in_kafkas_columns_and_in_the_log() {
    let mut shift = start("11");
    let hanging =
        output(&mut shift, "kafka-transactions find-hanging --topic ledger --max-transaction-timeout 1");
    let cells: Vec<&str> = hanging.split_whitespace().collect();
    assert_eq!(
        cells[..8].join(" "),
        "Topic Partition ProducerId ProducerEpoch CoordinatorEpoch StartOffset LastTimestamp Duration(min)"
    );
    let partition = cells[9];
    let producer = cells[10];
    let coordinator = cells[12];
    let offset = cells[13];
    let producers = format!("kafka-transactions describe-producers --topic ledger --partition {partition}");
    assert_eq!(
        output(&mut shift, &format!("{producers} | awk 'NR == 1 || $1 == {producer} {{print $3}}'")),
        format!("LatestCoordinatorEpoch\n{coordinator}\n")
    );
    let timeout =
        output(&mut shift, "kafka-transactions describe --transactional-id refunds | awk '{print $6}'");
    assert_eq!(timeout, "TransactionTimeoutMs\n60000\n");
    let dump =
        format!("ssh broker-1 kafka-dump-log --files /data1/ledger-{partition}/*.log --print-data-log");
    let last = output(
        &mut shift,
        &format!("{dump} | grep -A1 'producerId: {producer} ' | grep -B1 'baseOffset: {offset} '"),
    );
    let lines: Vec<&str> = last.lines().collect();
    assert!(lines[0].contains("endTxnMarker: ABORT"), "{last}");
    assert!(lines[1].starts_with(&format!("baseOffset: {offset} lastOffset: {offset} count: 1 ")), "{last}");
}
