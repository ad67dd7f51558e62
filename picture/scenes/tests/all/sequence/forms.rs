//! How a sequence is shown: its size, hidden values, worksheets and text forms.

use super::{BUSY, LAPTOP, PARTITION, TWO_REPLICAS, WRITE, assert_tells, build, current, recent, run};
use crate::checks::texts;
use crate::runs::SMALL;
use kraftscope_core::id::StepId;
use kraftscope_core::mode::Mode;
use kraftscope_core::world::action::Action;
use kraftscope_scenes::sequence::{self, Horizon, MAX_ROWS, Options, Sequence, Spot};
use kraftscope_scenes::{Form, GAP, Paint, Stage, svg};
use kraftscope_words::words::Words;
use kraftscope_words::{Lang, Sign};

#[test]
fn an_election_a_write_and_a_failover_fit_a_laptop() {
    for (genesis, script, scene) in [
        (SMALL, "crash controller-1", "quorum"),
        (SMALL, WRITE, PARTITION),
        (BUSY, "crash broker-1", PARTITION),
    ] {
        let history = run(Mode::KRaft, 1, genesis, script);
        let episode = *recent(&history, scene, Horizon::Future).last().unwrap();
        for lang in Lang::ALL {
            let sequence = build(&history, &episode, lang);
            let picture = sequence.draw(LAPTOP, Options::default()).picture;
            assert!(sequence.rows.len() >= 6, "{script}");
            assert!(
                picture.width <= LAPTOP.0 && picture.height <= LAPTOP.1,
                "{script} {lang:?}: {}",
                picture.height
            );
        }
    }
}

#[test]
fn hidden_values_are_not_in_labels_and_cannot_be_clicked() {
    let sequence = current(&run(Mode::KRaft, 1, TWO_REPLICAS, WRITE), PARTITION);
    for (is_worksheet, blanks) in [(false, 10), (true, 0)] {
        let options = Options { current: Some(3), hidden_from: Some(4), is_worksheet, shown_rows: None };
        let diagram = sequence.draw(LAPTOP, options);
        let count = |wanted| texts(&diagram.picture).iter().filter(|(text, _)| *text == wanted).count();
        assert_eq!((count("?"), count("nothing new · HW ?")), (blanks, 1));
        assert!(diagram.area(Spot::Value { row: 3, index: 2 }).is_some());
        assert!(diagram.area(Spot::Value { row: 5, index: 4 }).is_none());
        assert!(!sequence.markdown(options).contains("HW 1"));
    }
}

#[test]
fn the_message_of_an_arrow_can_be_lost() {
    let mut history = run(Mode::KRaft, 1, TWO_REPLICAS, WRITE);
    let sequence = current(&history, PARTITION);
    let diagram = sequence.draw(LAPTOP, Options::default());
    let spot = Spot::Message { row: 4, index: 0 };
    assert_eq!(diagram.hit(diagram.area(spot).unwrap().middle()), Some(spot));
    let message = sequence.message(4, 0).unwrap();
    history.seek(StepId(message.at.event.0 - 1));
    history.act(history.now(), Action::Drop(message.packet.id)).unwrap();
    assert_tells(
        &current(&history, PARTITION),
        &["Produce tea", "Produce response: lost", "will retry", "already has this batch"],
    );
}

#[test]
fn repeats_are_counted_and_a_large_episode_is_folded() {
    let history = run(Mode::KRaft, 1, SMALL, "crash controller-1; crash controller-2");
    assert_tells(&current(&history, "quorum"), &["Vote: unreachable ×", "rows above repeat"]);
    let script: Vec<_> = (1..=50).map(|millis| format!("slow broker-1 {millis}ms; run 600ms")).collect();
    let sequence = current(&run(Mode::KRaft, 1, SMALL, &script.join(";")), PARTITION);
    assert_eq!(sequence.rows.len(), MAX_ROWS);
    assert_tells(&sequence, &["by 1 ms", "15 more rows are folded", "by 50 ms"]);
    let key = sequence.answer_key();
    assert_eq!((key.matches("<figure>").count(), key.matches(">36</text>").count()), (2, 1));
}

#[test]
fn a_value_stays_text_in_every_form() {
    let history = run(Mode::KRaft, 1, TWO_REPLICAS, "send producer-1 orders-0 - value <b>|*%%{$$; run 1s");
    let sequence = current(&history, PARTITION);
    assert!(svg::document(&sequence.draw(LAPTOP, Options::default()).picture).contains(">&lt;b&gt;|*"));
    assert_tells(&sequence, &[r"Produce &lt;b&gt;\|\*%%{\$\$,"]);
    assert!([sequence.worksheet(), sequence.answer_key()].iter().all(|html| html.contains(">&lt;b&gt;|*")));
    assert!(sequence::mermaid(&[sequence]).contains("Produce #60;b#62;#124;#42;#37;#37;#123;#36;#36;,"));
}

#[test]
fn a_worksheet_leaves_the_outcome_to_its_key() {
    let sequence = current(&run(Mode::KRaft, 1, BUSY, "crash broker-1"), PARTITION);
    let worksheet = sequence.worksheet();
    let key = sequence.answer_key();
    for answer in ["broker 2 leads", "elects broker 2", ">2, 3<"] {
        assert!(!worksheet.contains(answer) && key.contains(answer), "{answer}");
    }
    assert_eq!(worksheet.matches(">1, 2, 3<").count(), 1);
}

#[test]
fn the_legend_explains_only_the_symbols_that_occur() {
    let write = current(&run(Mode::KRaft, 1, TWO_REPLICAS, WRITE), PARTITION).answer_key();
    let failover = current(&run(Mode::ZooKeeper, 1, BUSY, "crash broker-1"), PARTITION).answer_key();
    for (text, is_in_write) in [(">response<", true), (">down<", false), ("to itself)", false)] {
        assert_eq!((write.contains(text), failover.contains(text)), (is_in_write, true), "{text}");
    }
}

#[test]
fn a_lesson_can_leave_out_the_high_watermark() {
    let history = run(Mode::KRaft, 1, TWO_REPLICAS, WRITE);
    let episode = *recent(&history, PARTITION, Horizon::Future).last().unwrap();
    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
    let stage = Stage { hidden: &[Sign::HighWatermark], ..Stage::new(words, episode.subject, LAPTOP) };
    let sequence = Sequence::new(&history, &stage, &episode);
    assert_tells(&sequence, &["Fetch from 1", "committed", "acknowledged"]);
    assert!(sequence.rows.len() == 5 && !sequence.markdown(Options::default()).contains("HW"));
}

#[test]
fn a_crashed_broker_stays_beside_its_peers_and_looks_down() {
    let sequence = current(&run(Mode::KRaft, 1, BUSY, "crash broker-1"), PARTITION);
    let titles: Vec<&str> = sequence.columns.iter().map(|column| column.title.as_str()).collect();
    assert_eq!(titles[..3], ["Producer 1", "Broker 1", "Broker 2"]);
    let picture = sequence.draw(LAPTOP, Options { current: Some(1), ..Options::default() }).picture;
    let has_badge = |key: &str| {
        let items = picture.items.iter().filter(|item| item.key.starts_with(key));
        let mut shapes = items.flat_map(|item| &item.shapes).filter(|shape| shape.opacity > 0.0);
        shapes.any(|shape| matches!(shape.form, Form::Arc(..)) && shape.fill == Paint::Bad)
    };
    assert_eq!(["header broker-1", "header broker-2", "pill 0"].map(has_badge), [true, false, true]);
}

#[test]
fn a_head_does_not_crown_a_leader_that_is_still_hidden() {
    let sequence = current(&run(Mode::KRaft, 1, BUSY, "crash broker-1"), PARTITION);
    let is_gold = |hidden_from| {
        let options = Options {
            current: Some(sequence.rows.len() - 1),
            hidden_from,
            is_worksheet: false,
            shown_rows: None,
        };
        let picture = sequence.draw(LAPTOP, options).picture;
        let head = picture.items.iter().find(|item| item.key == "header broker-2").unwrap();
        head.shapes.iter().any(|shape| shape.fill == Paint::Gold)
    };
    assert_eq!([None, Some(1)].map(is_gold), [true, false]);
}

#[test]
fn a_record_is_striped_until_it_is_committed() {
    let genesis = format!("{TWO_REPLICAS}; consumer topics orders");
    let sequence = current(&run(Mode::KRaft, 1, &genesis, &format!("run 9s; {WRITE}")), PARTITION);
    let picture = sequence.draw(LAPTOP, Options::default()).picture;
    let shapes = picture.items.iter().flat_map(|item| &item.shapes);
    let stripes: Vec<f64> =
        shapes.filter(|shape| shape.fill == Paint::Hatch).map(|shape| shape.opacity).collect();
    assert_eq!(stripes, [1.0, 1.0, 0.0]);
}

#[test]
fn a_cut_is_a_gap() {
    let history = run(Mode::KRaft, 1, BUSY, "cut broker-1 broker-2");
    let episode = *recent(&history, PARTITION, Horizon::Future).last().unwrap();
    for lang in Lang::ALL {
        let picture = build(&history, &episode, lang).draw(LAPTOP, Options::default()).picture;
        let fault = picture.items.iter().find(|item| item.key == "pill 0 0").unwrap();
        assert!(fault.shapes.iter().any(|shape| matches!(shape.form, Form::Icon(GAP, ..))), "{lang:?}");
    }
}
