//! The ways in which notes, blogs and exams draw logs.

use crate::{answers, drawing};
use kraftscope_whiteboard::{Advice, Drawing, EXAMPLES, Kind, Remark, Warning};

fn check(text: &str, expected: &str, warnings: &[Warning]) {
    let expected = drawing(expected);
    let read = Drawing::parse_with_warnings(&text.replace('/', "\n"), Some(expected.kind));
    assert_eq!(read, Ok((expected, warnings.to_vec())), "{text}");
}

fn ignored(part: &str) -> [Warning; 1] {
    [Warning::Ignored(vec![part.into()])]
}

#[test]
fn a_pair_is_one_record() {
    for text in [
        "A: [0:e4][1:e4]/B: [0:e4][1:e5] leader",
        "0(e4) 1(e4)/0 (e4) 1 (e5) (leader)",
        "0:e4 1:e4/B:0:e4 1:e5 leader",
        "A [(0, e4), (1, e4)]/B [(e4, 0), (e5, 1)] leader",
        "m0@e4 m1@e4/leader: m0(epoch=4) m2(epoch=5)",
        "A: {index: 1, term: 4} {index: 2, term: 4}/leader: [idx 1, term 4][idx 2, term 5]",
    ] {
        check(text, "partition/4 4/4 5 leader", &[]);
    }
    for (text, record) in [
        ("(1,4)/(1,4) (2,4)", "(2,4)"),
        ("[4: get x]/[4: get x][4: set x=1]", "4: set x=1"),
        ("A: 4:1/B: 4:1 4:2", "4:2"),
        ("A: [4,x←3]/B: [4,x←3][4,y=1]", "[4,y=1]"),
    ] {
        check(text, "partition/4/4 4", &[Warning::Pair { record: record.into(), epoch: 4 }]);
    }
}

#[test]
fn a_note_counts_or_is_reported() {
    for note in ["<- out of the ISR", "(not in ISR)", "← 不在ISR中", "--> follower, out of sync"] {
        check(&format!("LEO=2 <- leader/LEO=1 {note}"), "partition/1 1 leader/1 out", &[]);
    }
    for (row, part) in [
        ("1 <- behind the leader", "behind the leader"),
        ("1 # crashed", "# crashed"),
        ("1 (2 behind)", "2 behind"),
        ("S2 (old leader): 1", "old leader"),
        ("1 HW=0", "HW=0"),
        ("1 <- LEO=7", "LEO=7"),
        ("1*", "*"),
        ("[1] catching up", "catching up"),
    ] {
        check(&format!("1 1/{row}"), "partition/1 1/1", &ignored(part));
    }
    check("LEO=2/LEO=1 (slow)", "partition/1 1/1", &ignored("slow"));
    check("1 1/1/(both run)", "partition/1 1/1", &ignored("(both run)"));
    // With the longest log, it is assumed to lead.
    check("1 1 follower/1", "partition/1 1/1", &ignored("follower"));
    check("#1: 2/1 1/1", "partition/1 1/1", &ignored("#1: 2"));
    check("1 1/1/HW = min(2, 1) = 1", "partition/1 1/1/hw 1", &ignored("min(2, 1)"));
    check("1 1/nextIndex: 3 3", "partition/1 1/3 3", &[Warning::Label { name: "nextIndex".into(), row: 1 }]);
}

#[test]
fn a_raft_leader_gets_the_no_op_of_its_stated_term() {
    for row in [
        "leader of term 4: 1 2",
        "leader for term 4  1 2",
        "S1 (leader, term=4): 1 2",
        "1 2 <- leader in term 4",
    ] {
        let text = format!("raft/{row}/1 2 3/1 2");
        check(&text, "raft/1 2 4 leader/1 2 3/1 2", &[Warning::AddedNoOp { row: 0, epoch: 4 }]);
    }
    assert_eq!(answers("raft/leader of term 4: 1 2/1 2 3/1 2").continuation.repairs[0].cuts, [2]);
    check("leader of term 2: 1 2/follower: 1", "raft/1 2 leader/1/-", &[Warning::AddedRow]);
    check("leader of epoch 4: 1 2/1", "partition/1 2 leader/1", &ignored("of epoch 4"));
}

#[test]
fn numbers_that_count_up_are_never_read_without_a_warning() {
    let assumed = [Warning::AssumedEpoch { epoch: 1 }];
    check(
        "leader: [0][1][2]/follower: [0]",
        "partition/0 1 2 leader/0",
        &[Warning::MayBeOffsets { count: 3 }],
    );
    check("[0][1][2] LEO=3/[0]", "partition/LEO=3/LEO=1", &assumed);
    check("0 1 2 3 4 5 6 7 8/0 1", "partition/LEO=9/LEO=2", &assumed);
    let shifted = [Warning::Numbering(Remark::FirstColumn { index: 100 }), assumed[0].clone()];
    check("100 101 102 LEO=103/100/hw 101", "partition/1 1 1/1/hw 1", &shifted);
}

#[test]
fn a_log_end_offset_can_stand_anywhere_in_its_row() {
    for text in [
        "LEO,Role,Broker/3,leader,1/2,follower,2/hw 1",
        "Leader LEO: 3/Follower 1 LEO: 2/HW: 1",
        "Leader副本：LEO＝3，HW＝1/Follower副本1：LEO＝2",
        "- Leader (LEO=3, HW=1): 1 1 1/- Follower: 1 1 LEO 2",
        "|Id|Role|LEO|HW|/|--|--|--|--|/|1|leader|3|1|/|2|follower|2||",
    ] {
        check(text, "partition/1 1 1 leader/1 1/hw 1", &[]);
    }
    check("LEO=1000/LEO=998/hw 997", "partition/LEO=10/LEO=8/hw 7", &[Warning::Shortened { count: 990 }]);
}

#[test]
fn an_offset_can_have_thousands_separators() {
    for text in ["LEO=1,005/LEO=1,003/hw 1,002", "A: LEO 1_005/B: LEO：1，003/HW = 1002"] {
        check(text, "partition/LEO=5/LEO=3/hw 2", &[Warning::Shortened { count: 1000 }]);
    }
}

#[test]
fn a_label_can_begin_with_the_replicas_membership() {
    let assumed = [Warning::AssumedEpoch { epoch: 1 }];
    check(
        "Leader: m0 m1 m2/ISR follower: m0 m1/OSR follower: m0",
        "partition/1 1 1 leader/1 1/1 out",
        &assumed,
    );
    check("ISR leader: 1 1 2/ISR broker 2: e1", "partition/1 1 2 leader/1", &[]);
}

#[test]
fn named_records_have_one_epoch() {
    for text in [
        "leader: m0 m1/follower: m0",
        "m0 m1 leader/m0",
        "Leader [eggs, milk]/B [eggs]",
        "主副本：消息1、消息2/从副本：消息1",
    ] {
        check(text, "partition/1 1 leader/1", &[Warning::AssumedEpoch { epoch: 1 }]);
    }
}

#[test]
fn number_signs_and_semicolons_hide_no_record() {
    for text in
        ["Broker #1: 1 1 2/Broker #2 1 1 #2 is slow", "B1;1;1;2/B2;1;1;", "S1: 1,1,2; S2: 1,1", "1 1 2; 1 1"]
    {
        check(text, "partition/1 1 2/1 1", &[]);
    }
}

#[test]
fn a_text_without_a_single_meaning_is_refused_with_an_example() {
    for (text, place, advice) in [
        ("1 1; 1/1 1", (1, 4), Advice::OneRowPerLine),
        ("a b c/a", (2, 1), Advice::OneRowPerLine),
        ("|Index|S1|S2|S3|/|--|--|--|--|", (1, 8), Advice::OneRowPerLine),
        ("A: m0 m1/B: 1 1", (2, 4), Advice::OneNotation),
        ("A: 0:e1 2:e1/-", (1, 9), Advice::WritePairs),
        ("0 e1 1 e1/-", (1, 1), Advice::WritePairs),
        ("A: m1 m2/B: m1 m3", (2, 7), Advice::AddEpochs),
        ("1 1 LEO=3/1", (1, 5), Advice::MatchLogEnd),
        ("LEO=100/LEO=50", (1, 5), Advice::CloserLogEnds),
        ("raft/leader of term 2: 1 3/1 3/1", (2, 8), Advice::MatchTerm),
        ("raft/leader of term 3: 1 2/1 2 3/1", (2, 8), Advice::MatchTerm),
        ("1/1/ISR: 1,2", (3, 1), Advice::MarkRows),
        ("1/1/ISR follower: 2,3", (3, 1), Advice::MarkRows),
        ("m0/m0/ISR: leader, f1, f2", (3, 1), Advice::MarkRows),
        ("Leader: offset 40/Follower: offset 37", (2, 11), Advice::WriteLogEnd),
        ("Leader: 1,005/Follower: 1,003", (1, 9), Advice::NoSeparator),
        ("|id|LEO|/|--|--|/|1|1,005|/|2|1,003|", (3, 4), Advice::NoSeparator),
        ("LEO=1 005/LEO=1 003", (1, 5), Advice::NoSeparator),
        ("A: offset 1,500/B: offset 1,498", (1, 11), Advice::NoSeparator),
    ] {
        let error = crate::parse_as(&text.replace('/', "\n"), Kind::Partition).expect_err(text);
        assert_eq!(((error.line, error.column), error.advice), (place, Some(advice)), "{text}");
    }
}

#[test]
fn a_first_row_that_may_number_the_columns_is_reported() {
    for text in ["1 2 3/1 1 2/1", "\t1\t2\t3/1 1 2/1", "1 2 3/[e1 e1 e2]/[e1]", "1,2,3/x: 1 1 2/y: 1"] {
        check(text, "partition/1 2 3/1 1 2/1", &[Warning::MayBeHeader]);
    }
    check("e1 2 3/1 1 2/1", "partition/1 2 3/1 1 2/1", &[]);
    check("drawing 1/0 1/1 1 leader/1", "raft/0 1/1 1 leader/1", &[Warning::MayBeHeader]);
    for text in ["index 1 2 3/1 1 2/1", "1 2 3/a. 1 1 2/b. 1"] {
        check(text, "partition/1 1 2/1", &[]);
    }
}

#[test]
fn first_records_that_may_number_the_rows_are_reported() {
    for text in [
        "1\t1 2/2\t1/3\t-",
        "1,1,2/2,1,/3,,",
        "|1|1|2|/|2|1|/|3|",
        "(1) (1) (2)/(2) (1)/(3)",
        "index 1 2/1 e1 e2/2 e1/3 -",
    ] {
        check(text, "partition/1 1 2/2 1/3", &[Warning::MayBeLabels]);
    }
    check("S1: 1 1/S2: 2 2", "partition/1 1/2 2", &[]);
    check("1 1/2 2", "partition/1 1/2 2", &[Warning::MayBeLabels]);
    check("5,1,1/2,1", "partition/5 1 1/2 1", &[Warning::MayBeLabels]);
    check("1 2/1\t1 1/2\t1", "partition/1 2/1 1 1/2 1", &[Warning::MayBeHeader, Warning::MayBeLabels]);
    check("1:\t1 2/2:\t1/3:\t-", "partition/1 2/1/-", &[]);
}

#[test]
fn plain_logs_are_not_reported_as_numbering() {
    let texts = [
        "partition/1 2 3 leader/1 1 2/1",
        "partition/1 2 3/1 2 3 3/1",
        "partition/1 2/1 2/1",
        "partition/1 1/3 3",
        "raft/1/2/3",
    ];
    for text in texts.iter().chain(EXAMPLES.iter().flat_map(|example| example.frames)) {
        check(text, text, &[]);
        check(&drawing(text).to_stored_text(), text, &[]);
    }
}
