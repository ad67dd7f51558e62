//! Reading and printing drawings.

use crate::drawing;
use kraftscope_core::rng::Rng;
use kraftscope_whiteboard::{Drawing, Kind, Limit, Problem, Remark, Warning};

#[test]
fn pasted_rows_read_the_same() {
    for text in [
        "\u{feff}drawing 1\r\nPartition\r\n1 1 2 leader # the first\r\n\r\n1 1\r\n-\r\n",
        "S1 (leader): 1,1,2\nS2: 1, 1\nS3:",
        "offset\t0\t1\t2\nBroker 1\t1\t1\t2\tleader\nBroker 2\t1\t1\t\t\nBroker 3",
        "| Broker | 0 | 1 | 2 | |\n|---|:-:|---|---|---|\n| 1 | 1 | 1 | 2 | **leader** |\n| 2 | 1 | 1 | - | |\n| 3 | | | | |",
        "| Server | Log |\n|---|---|\n| S1 | 1 1 2 leader |\n| S2 | 1 1 |\n| S3 | - |",
        "| 1 | 1 | 2 | leader |\n|---|---|---|---|\n| 1 | 1 |\n| - |",
        "分区\n副本１：１，１，２　ｌｅａｄｅｒ\n副本２：１、１\n副本３：——",
        "```text\nleader of 2  e1 e1 e2\n(a) t1 t1\n(b) -\n```",
        "leader [1, 1, 2]\n[1, 1]\n[]",
        "leader      1 1 2\nfollower 1  1 1\nfollower 2  -",
        "Leader: 1 1 2\nFollower 1: 1 1\nFollower 2: -",
        "1 2 3\n\nS1: 1 1 2 leader\nS2: 1 1\nS3:",
        "   0 1 2\nA  1 1 2 leader\nB  1 1\nC  -",
        "Position: 1 2 3\na: 1 1 2 leader\nb: 1 1\nc: -",
        "\t1\t2\t3\n1\t1\t1\t2\tleader\n2\t1\t1\n3\t-",
        "Server,1,2,3\n1,1,1,2,leader\n2,1,1,,\n3,,,,",
        "Broker\t0\t1\t2\nBroker 1\t1\t1\t2\tleader\nBroker 2\t1\t1\nBroker 3",
        "index\t1\t2\t3\n\t1\t1\t2\tleader\n\t1\t1\n\t-",
        "1 1 2 <- leader\n>\n1 1 <- 1 behind the leader\n- ← new",
        "1: 1 1 2 leader\n2: 1 1\n3: -",
        "1. 1 1 2 leader\n2) 1 1\n- broker-3: empty",
    ] {
        let read = crate::parse_as(text, Kind::Partition).map(|drawing| drawing.to_stored_text());
        assert_eq!(read.as_deref(), Ok("drawing 1\npartition\n1 1 2  leader\n1 1\n-\n"), "{text}");
    }
}

#[test]
fn a_first_log_that_counts_up_is_not_taken_for_a_header() {
    for rows in [
        "1 2 3/1 2",
        "\t1 2 3/\t1 2",
        "1 2 3/S2: 1 2",
        "1 2 3/follower: 1 2",
        "1 2 3/leader 1 2",
        "1 2 3 leader/a: 1 2",
        "0: 1 2 3/1: 1 2",
        "broker\t0\t1\t2\t3/broker\t1\t1\t2",
        "|S1|1 2 3|follower|/|--|--|--|/|S2|1 2|leader|",
    ] {
        assert_eq!(
            drawing(&format!("partition/{rows}")).rows,
            drawing("partition/e1 e2 e3/1 2").rows,
            "{rows}"
        );
    }
}

#[test]
fn an_empty_cell_between_records_is_a_gap() {
    for row in ["1 _ 2", "1 - 2", "| 1 | | 2 |", "1,,2", "1\t\t2"] {
        assert_eq!(
            drawing(&format!("partition / {row} / 1")).rows[0].cells,
            [Some(1), None, Some(2)],
            "{row}"
        );
    }
}

#[test]
fn an_error_has_its_place() {
    for (text, place, problem) in [
        ("1 1/1", (1, 1), Problem::MissingKind),
        ("drawing 2/raft", (1, 1), Problem::UnknownFormat),
        ("raft/Ｓ１：１１２", (2, 4), Problem::AmbiguousDigits("112".into())),
        ("raft/1 1 2/11", (3, 1), Problem::AmbiguousDigits("11".into())),
        ("raft/- 1 1", (2, 1), Problem::AmbiguousDash),
        ("raft/1/1/1/leader 2", (5, 1), Problem::AmbiguousLine("leader".into())),
        ("raft/1/1/1/leader: S2", (5, 9), Problem::UnexpectedWord("s2".into())),
        ("raft/1 1 leeder", (2, 5), Problem::UnexpectedWord("leeder".into())),
        ("raft/1 -1", (2, 3), Problem::UnexpectedWord("-1".into())),
        ("raft/1 1 hw: two", (2, 5), Problem::UnexpectedWord("hw".into())),
        ("raft/high-watermak: 2", (2, 1), Problem::UnexpectedWord("high-watermak".into())),
        ("raft/|Id|Term|/|--|--|", (2, 5), Problem::UnexpectedWord("term".into())),
        ("raft/1 1/LEO=2", (3, 1), Problem::AmbiguousLine("leo".into())),
        ("raft/Broker #A: 1 1", (2, 1), Problem::MissingLog),
        ("raft/LEO=99999999999", (2, 5), Problem::Limit(Limit::Records)),
        ("raft/down", (2, 1), Problem::MissingLog),
        ("raft/1 leader/1 leader", (3, 3), Problem::SecondLeader),
        ("raft/1 out", (2, 3), Problem::NotInRaft("out".into())),
        ("raft/hw 1/hw 2", (3, 1), Problem::Repeated("hw".into())),
        ("partition/min-isr 0", (2, 1), Problem::ExpectedNumber("min-isr".into())),
        ("raft/1/1", (3, 1), Problem::Limit(Limit::Rows(Kind::Raft))),
        ("partition/1/1/1/1/1/1/1", (7, 1), Problem::Limit(Limit::Rows(Kind::Partition))),
        ("raft/1 2 3 4 5/6 7 8 9", (3, 7), Problem::Limit(Limit::Epochs)),
        ("raft/e99999999999", (2, 1), Problem::Limit(Limit::EpochNumber)),
        (&format!("raft/{}", "1 ".repeat(17)), (2, 33), Problem::Limit(Limit::Records)),
        (&"1".repeat(30_000), (1, 1), Problem::TooLong),
    ] {
        let error = Drawing::parse(&text.replace('/', "\n")).expect_err(text);
        assert_eq!(((error.line, error.column), error.problem), (place, problem), "{text}");
    }
}

#[test]
fn whatever_is_read_is_printed_so_that_it_reads_the_same() {
    let words = [
        "1", "2", "0", "10", "e11", "e112", "_", "-", "|", ":", "\n", "\n", "\n", "leader", "down", "hw",
        "空",
    ];
    let mut rng = Rng::new(1);
    let mut accepted = 0;
    for kind in [Kind::Partition, Kind::Raft].repeat(1000) {
        let text: Vec<&str> = (0..10).map(|_| words[rng.below(words.len() as u32) as usize]).collect();
        let Ok(drawing) = crate::parse_as(&text.join(" "), kind) else { continue };
        let again = Drawing::parse(&drawing.to_stored_text()).expect("its own text");
        assert_eq!((again.violation(), again), (drawing.violation(), drawing));
        accepted += 1;
    }
    assert!(accepted > 50, "{accepted}");
}

#[test]
fn a_log_end_offset_stands_for_its_records() {
    for rows in ["LEO=3 leader/LEO 1/leo: 0", "Leader: LEO=3/Follower1 LEO=1/broker 3 (LEO 0)"] {
        assert_eq!(drawing(&format!("partition/{rows}")), drawing("partition/1 1 1 leader/1/-"), "{rows}");
    }
}

#[test]
fn renumbered_columns_and_rows_are_reported() {
    for (text, expected) in [
        ("10 11 12/S1: 3/S2: 3 3 4", Some(Remark::FirstColumn { index: 10 })),
        ("3/3 3/log index 7 8", Some(Remark::FirstColumn { index: 7 })),
        ("S3: 1/S1: 1/S2: 1", Some(Remark::Renumbered { label: 3, row: 0 })),
        ("broker 1: 1/broker 4: 1", Some(Remark::Renumbered { label: 4, row: 1 })),
        ("1 2 3/S1: 3/S2: 3 3 4", None),
        ("leader of 8: 1 1/follower1: 1 1", None),
    ] {
        let (_, warnings) =
            Drawing::parse_with_warnings(&text.replace('/', "\n"), Some(Kind::Partition)).expect(text);
        let numbering = |warning| match warning {
            Warning::Numbering(remark) => Some(remark),
            _ => None,
        };
        let remarks: Vec<Remark> = warnings.into_iter().filter_map(numbering).collect();
        assert_eq!(remarks, expected.as_slice(), "{text}");
    }
}
