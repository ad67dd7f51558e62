use super::Reading;
use crate::{Inline, Lesson, Moment, TRACKS};
use kraftscope_words::Lang;

const KNOB: &str = "name: Records\nfind: Send two.\ngauge: Acknowledged :: acked\n\
    send producer-1 orders-0 - $\nuntil acked = $\n\
    position: 1 :: one :: {acked} sent. :: acked = 1\ngoal: 2 :: two :: {acked} sent. :: acked = 2";

/// A lesson whose knob starts at line 10.
fn text(knob: &str) -> String {
    format!(
        "# A\n```genesis\nbrokers 3\ntopic orders\nproducer topics orders\n----\nuntil ready\n```\n\
         ## B\n```knob\n{knob}\n```\n## C\n- D\n"
    )
}

#[test]
fn each_position_has_its_own_run_and_the_next_card_has_none_of_them() {
    let lesson = Lesson::read(&text(KNOB)).unwrap();
    let knob = lesson.cards[0].knob.as_ref().unwrap();
    let result = knob.result(&lesson, 0, 1).unwrap();
    assert_eq!(
        (result.text, result.readings),
        (vec![Inline::Text("2 sent.".into())], vec![Reading { text: "2".into(), bar: 0.0..2.0 }])
    );
    let mut acknowledged = Vec::new();
    let figure = |history: &_| Moment::of(history, Default::default()).tell("{acked}").unwrap();
    lesson.for_each_card_run(|_, run| acknowledged.push(figure(&run.history))).unwrap();
    assert_eq!(acknowledged, ["1", "0"]);
    assert!(format!("{:?}", lesson.card_texts().unwrap()[0].after).contains("Acknowledged 2"));
}

#[test]
fn a_span_is_the_first_period_of_its_condition_even_if_that_ends_after_the_run() {
    let knob = "name: Pause\nfind: Get it fenced.\nspan: Frozen :: $\nspan: Fenced :: fenced broker-3\n\
        run 2s\nask\npause broker-3 $\nrun 10s\n\
        position: 2s :: short :: No. :: unfenced broker-3\ngoal: 12s :: long :: Yes. :: fenced broker-3";
    let lesson = Lesson::read(&text(knob)).unwrap();
    let knob = lesson.cards[0].knob.as_ref().unwrap();
    let [short, long] = [0, 1].map(|position| knob.result(&lesson, 0, position).unwrap().readings);
    assert_eq!([&short[0].bar, &short[1].bar, &long[0].bar], [&(0.0..2.0), &(0.0..0.0), &(0.0..12.0)]);
    let fenced = &long[1].bar;
    assert!((7.0..=9.1).contains(&fenced.start) && (12.0..15.0).contains(&fenced.end), "{fenced:?}");
}

#[test]
fn a_false_result_is_reported_with_its_position() {
    let lesson = Lesson::read(&text(&KNOB.replace(":: acked = 2", ":: acked = 3"))).unwrap();
    assert_eq!(
        lesson.review(None, &[]),
        ["card 1 'B', the knob at 'two': 'acked = 3' does not hold at the end of the run"]
    );
}

#[test]
fn every_error_names_its_line_and_its_remedy() {
    for (old, new, expected) in [
        ("name: Records", "", "line 10: a knob needs a 'name:'"),
        ("Acknowledged :: acked", "acked", "line 13: expected 'gauge: label"),
        ("find: Send two.", "span: Sent :: 1s", "line 13: a knob has room for gauges or for spans"),
        ("gauge: Acknowledged :: acked", "span: Sent :: sent", "line 10: in this knob, at 'one': "),
        ("- $", "- $ :: Sent.", "line 10: end the knob's last script line"),
        ("one :: ", "", "line 16: expected 'position: VALUE"),
        ("goal:", "position:", "line 10: write 'goal:'"),
        ("$", "1", "line 10: write '$'"),
        ("position: 1 :: one :: {acked} sent. :: acked = 1", "", "line 10: a knob needs 2 to 9"),
        ("send producer-1", "sned producer-1", "line 10: in this knob, at 'one': "),
        ("until acked = $", "run $0h", "line 1: this lesson takes too long"),
        (
            ":: acked\n",
            ":: leader orders-0\n",
            "line 10: in this knob, at 'one': 'leader orders-0' is not a number",
        ),
    ] {
        let text = text(&KNOB.replace(old, new));
        let error =
            Lesson::read(&text).and_then(|_| Lesson::rehearse(&text, 20_000)).unwrap_err().to_string();
        assert!(error.starts_with(expected), "{error}");
    }
}

#[test]
fn six_core_lessons_have_a_knob_whose_gauges_move() {
    let mut count = 0;
    for chapter in TRACKS[0].chapters() {
        let lesson = chapter.lesson(Lang::English).unwrap();
        for (card, knob) in
            lesson.cards.iter().enumerate().filter_map(|(index, it)| Some((index, it.knob.as_ref()?)))
        {
            let [start, goal] =
                [knob.start, knob.goal].map(|it| knob.result(&lesson, card, it).unwrap().readings);
            assert_ne!(start, goal, "{}", chapter.name);
            count += 1;
        }
    }
    assert!(count >= 6, "{count}");
}
