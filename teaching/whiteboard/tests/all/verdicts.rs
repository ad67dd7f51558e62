//! The difference between "cannot happen" and "no history found", and what a drawing assumes.

use crate::{drawing, verdict};
use kraftscope_whiteboard::{Hint, Kind, Limit, Rule, Verdict, solve};

#[test]
fn an_impossible_drawing_names_its_rule_and_cells() {
    for (text, rule, cells) in [
        ("partition / 1 2 / 1 1 2", Rule::EpochStart { rows: [0, 1], epoch: 2 }, vec![(0, 1), (1, 2)]),
        ("partition / 1 leader out / 1", Rule::LeaderOutsideIsr { row: 0 }, vec![]),
        ("partition / 1 / 1 / hw 2", Rule::WatermarkBeyondLog { end: 1 }, vec![(0, 1)]),
        ("partition / 1 1 / 1 / hw 2", Rule::IsrLacksCommitted { row: 1, offset: 1 }, vec![(0, 1), (1, 1)]),
        ("raft / - / 0 / -", Rule::EpochZero { row: 1 }, vec![(1, 0)]),
        (
            "raft / 1 leader / 1 1 / 1 1",
            Rule::LeaderBehind { row: 0, refusers: vec![1, 2] },
            vec![(1, 1), (2, 1)],
        ),
        ("raft / 1 / 2 / 3", Rule::NoMajority { epoch: 3, refusals: 2 }, vec![(2, 0), (0, 0), (1, 0)]),
        ("raft / 1 1 / 1 / 1 / hw 2", Rule::CommittedOnMinority { offset: 1 }, vec![(0, 1)]),
        (
            "raft / 1 3 / 1 / 2 / hw 1",
            Rule::OldEpochCommitted { offset: 0, rival: 2 },
            vec![(0, 0), (1, 0), (2, 0)],
        ),
    ] {
        let Verdict::Impossible(violation) = verdict(text) else { panic!("{text}") };
        assert_eq!(violation.rule, rule);
        assert_eq!(
            violation.cells.iter().map(|cell| (cell.row, cell.offset)).collect::<Vec<_>>(),
            cells,
            "{text}"
        );
    }
}

#[test]
fn a_state_of_the_textbook_that_lacks_a_no_op_is_not_called_impossible() {
    for (text, epoch) in [
        ("raft / 1 2 / 1 2 / 1 2 / 1 / 1 3", 4),
        ("raft / 1 2 / 1 2 / 1 2 / 1 / 1 3 leader", 4),
        ("raft / 1 1 / 1 1 / 1 2 leader", 3),
        ("raft / 1 leader / 1 1 / 1", 2),
        ("raft / - leader / - / -", 1),
    ] {
        assert_eq!(verdict(text), Verdict::NotFound(Some(Hint::AddNoOp { row: 0, epoch })));
    }
}

#[test]
fn a_watermark_that_is_not_reached_gets_a_suggestion() {
    assert_eq!(
        verdict("partition / 1 1 1 / - out / hw 2"),
        Verdict::NotFound(Some(Hint::HighWatermark { value: 3 }))
    );
}

#[test]
fn a_search_can_be_stopped_and_an_oversized_one_never_starts() {
    for mut drawing in [drawing("partition / 1 / 1"), drawing("raft / 1 / 1 / 1")] {
        assert_eq!(solve(&drawing, &|| true), Ok(Verdict::NotFound(Some(Hint::Stopped))));
        drawing.rows[0].cells = vec![Some(1); 17];
        assert_eq!(solve(&drawing, &|| panic!("it started")), Err(Limit::Records));
    }
}

#[test]
fn what_is_not_stated_gets_the_value_that_a_teacher_would_assume() {
    for (stated, full) in [
        ("partition / 1 1 1 / 1 1 2 / 1 out", "partition / 1 1 1 / 1 1 2 leader / 1 out / hw 2 / min-isr 1"),
        ("partition / 1 1 / 1 out / min-isr 2", "partition / 1 1 leader / 1 out / hw 1 / min-isr 2"),
        ("raft / 1 1 1 leader down / 1 1 / 1", "raft / 1 1 1 down / 1 1 / 1 / hw 2"),
    ] {
        assert_eq!(drawing(stated).completed(), drawing(full));
    }
}

#[test]
fn the_other_kind_keeps_the_logs_and_decides_the_watermark_itself() {
    assert_eq!(
        drawing("partition / 0 1 leader / 0 out / hw 2").to_kind(Kind::Raft),
        Ok(drawing("raft / 1 2 leader / 1 / -"))
    );
    assert_eq!(
        drawing("raft / 1 / 1 / - down").to_kind(Kind::Partition),
        Ok(drawing("partition / 1 / 1 / - down"))
    );
    assert_eq!(drawing("raft/1/1/1/1/1/1").to_kind(Kind::Partition), Err(Limit::Rows(Kind::Partition)));
}

#[test]
fn an_assumed_leader_is_not_carried_over_to_raft() {
    assert_eq!(
        drawing("partition / 5 6 7 / 5 8 / 5 8").to_kind(Kind::Raft),
        Ok(drawing("raft / 5 6 7 / 5 8 / 5 8"))
    );
}
