use super::progress::{Progress, ReadError};
use super::round::CardId;
use super::*;
use crate::activities::lesson::LessonMsg;
use crate::address::round::Role;
use crate::i18n::Lang;
use crate::model::{ActMsg, PageMsg, TimeMsg, ViewpointMsg, WhyMsg};
use crate::screens::Requests;
use crate::screens::test_page::TestPage;
use crate::storage;
use kraftscope_core::decision::Conclusion;
use kraftscope_core::id::StepId;
use kraftscope_tutorials::drill::Rule;
use kraftscope_tutorials::{CHAPTERS, Chapter};

fn active_round(page: &TestPage) -> &ActiveRound {
    page.screens.drill.active_round.as_ref().expect("a round")
}

fn reply(page: &TestPage, is_right: bool) -> Reply {
    match &active_round(page).content {
        Content::Figure(question) => {
            let mut choices = question.situation.choices().into_iter();
            Reply::Choice(choices.find(|it| (*it == question.key) == is_right).expect("a choice"))
        }
        Content::Listed(question) => Reply::Option(question.key ^ usize::from(!is_right)),
        Content::Card(card) => {
            Reply::Option(card.predict.answers.iter().position(|it| it.right == is_right).expect("an option"))
        }
        other => panic!("not a question: {other:?}"),
    }
}

fn answer(page: &mut TestPage, is_right: bool) {
    page.send(DrillMsg::Answer(reply(page, is_right)));
}

fn address(page: &TestPage) -> String {
    page.model.place().expect("a place").to_string()
}

fn missed(page: &TestPage) -> Vec<String> {
    page.screens.drill.store.progress.missed_cards().map(|id| id.to_string()).collect()
}

#[test]
fn a_round_has_ten_questions_and_only_first_answers_count() {
    let mut page = TestPage::open("drill=high-watermark-1&seed=7");
    for position in 0..10 {
        page.send(DrillMsg::Next);
        assert_eq!(active_round(&page).round.position, position);
        answer(&mut page, position != 2);
        answer(&mut page, true);
    }
    page.send(DrillMsg::Next);
    assert!(matches!(active_round(&page).content, Content::Summary));
    assert_eq!(active_round(&page).round.score(), 9);
    assert!(matches!(active_round(&TestPage::open(&address(&page))).content, Content::Summary));
    page.go("drill=high-watermark-1");
    assert_ne!(active_round(&page).round.seed, 7);
    assert_eq!(active_round(&page).round.answers, []);
}

#[test]
fn a_round_stays_at_its_answer_after_a_reload_or_another_activity() {
    let mut page = TestPage::open("drill=vote-2");
    answer(&mut page, true);
    page.send(DrillMsg::Next);
    answer(&mut page, false);
    let round = active_round(&page).round.clone();
    assert_eq!(address(&page), format!("drill=vote-2&seed={}", round.seed));
    assert_eq!(active_round(&TestPage::open(&address(&page))).round, round);
    page.go("drill=isr-1");
    page.go("sandbox");
    page.go("drill=vote-2");
    assert_eq!(active_round(&page).round, round);
}

#[test]
fn an_answer_to_another_releases_question_keeps_its_point_and_is_not_judged_again() {
    let round = "round acknowledgement-3 9 0 acknowledgement-3:0=fail=right acknowledgement-3:1";
    storage::testing::plant(STORAGE_KEY, &format!("drills 1\nrule acknowledgement 1 0\n{round}\n"));
    let mut page = TestPage::open("drill=acknowledgement-3");
    assert_eq!((active_round(&page).round.position, active_round(&page).round.score()), (1, 1));
    answer(&mut page, true);
    assert_eq!((active_round(&page).round.score(), page.screens.drill.store.error), (2, None));
}

#[test]
fn an_unknown_drill_opens_the_list_with_a_notice() {
    for name in ["vote-0", "vote-4", "nothing"] {
        let page = TestPage::open(&format!("drill={name}"));
        assert_eq!(page.model.page, Some(Page::Drills));
        assert!(page.model.refusal().expect("a notice").contains(name));
    }
}

#[test]
fn an_assignment_continues_after_its_answers_and_reports_each_new_one_once() {
    let mut page = TestPage::open("drill=vote-1");
    let drill = Drill { rule: Rule::Vote, level: 1 };
    let mut drills = Drills::default();
    let mut requests = Requests::default();
    let cx = &mut Context::new(&mut page.model, &mut requests);
    drills.sync(
        |_| Some(Assignment { drill, seed: u64::MAX, count: 3, answers: vec![(Choice::No, true)] }),
        cx,
    );
    let msg = DrillMsg::Answer(Reply::Choice(Choice::Yes));
    let first = drills.update(msg, cx).expect("an answer");
    assert_eq!((first.index, first.choice), (1, Choice::Yes));
    assert_eq!(first.question.run, Question::generate(drill, u64::MAX, 1).expect("a question").run);
    assert!(drills.update(msg, cx).is_none());
}

#[test]
fn revision_favours_a_missed_rule_and_raises_the_level_of_a_known_one() {
    let levels = |progress: &Progress, seed, rule| -> Vec<u8> {
        let level = |source| match source {
            Source::Drill(drill, _) if drill.rule == rule => Some(drill.level),
            _ => None,
        };
        revision::sources(progress, seed).into_iter().filter_map(level).collect()
    };
    let mut progress = Progress::default();
    for rule in Rule::ALL {
        assert!(matches!(levels(&progress, 0, rule)[..], [1] | [1, 1]));
    }
    progress.record_rule(Drill { rule: Rule::Isr, level: 1 }, false);
    for _ in 0..20 {
        progress.record_rule(Drill { rule: Rule::Vote, level: 1 }, true);
    }
    for seed in 0..6 {
        assert!(levels(&progress, seed, Rule::Isr).len() >= 4);
        assert_eq!(levels(&progress, seed, Rule::Vote), [2]);
    }
}

#[test]
fn a_missed_lesson_question_returns_with_its_picture_until_it_is_answered_right() {
    let mut page = TestPage::open("lesson=02-election&card=2");
    let picture = (page.model.session.history().digest(), page.model.subject(), page.model.hidden());
    page.send(LessonMsg::Answer(0));
    page.go("drill=revision");
    answer(&mut page, true);
    page.send(DrillMsg::Next);
    page.send(TimeMsg::ToEnd);
    assert_eq!((page.model.session.history().digest(), page.model.subject(), page.model.hidden()), picture);
    answer(&mut page, false);
    assert!(page.model.playback.is_playing());
    assert_eq!(missed(&page), ["02-election:vote"]);
    page.go("drill=02-election");
    answer(&mut page, true);
    page.go("lesson=02-election");
    page.go("practice");
    assert!(missed(&page).is_empty());
}

#[test]
fn revision_finds_the_mistakes_in_stored_lesson_progress() {
    let mut page = TestPage::open("sandbox");
    page.model.merge_records("02-election v2 2 2,0,-");
    page.go("practice");
    assert_eq!(missed(&page), ["02-election:vote"]);
}

#[test]
fn the_last_question_of_every_lesson_is_staged_as_on_its_card() {
    let mut page = TestPage::open("drill=02-election");
    for chapter in CHAPTERS {
        let lesson = chapter.lesson(Lang::English).expect("a lesson");
        let &(card, _) = lesson.correct_options().last().expect("a question");
        let path = format!("{}/../../tutorials/{}", env!("CARGO_MANIFEST_DIR"), chapter.file(Lang::English));
        let text = std::fs::read_to_string(path).expect("a file");
        lessons::CardQuestion::stage(CardId { chapter, card }, &text, &mut page.model).expect("a question");
        assert_eq!(page.model.session.history().digest(), lesson.opening(card).expect("a run").digest());
        assert_eq!(page.model.beside.is_some(), lesson.compared(card).is_some(), "{}", chapter.name);
    }
}

#[test]
fn a_question_that_no_longer_exists_can_be_skipped() {
    storage::testing::plant(STORAGE_KEY, "drills 1\ncard 04-isr:99 wrong\n");
    let mut page = TestPage::open("drill=04-isr");
    assert!(matches!(active_round(&page).content, Content::Failed(_)));
    page.send(DrillMsg::Skip);
    assert!(matches!(active_round(&page).content, Content::Summary));
    assert!(missed(&page).is_empty());
}

#[test]
fn format_1_is_read_whole_and_saved_with_the_names_of_its_cards() {
    let text = "drills 1\nrule vote 4 2\ncard 04-isr:1 wrong\nstory play-leader 7 9\n\
                round revision 7 1 leader-2:0=broker-2=right 04-isr:1=option-2=wrong isr-1:0\n";
    let progress = Progress::parse(text).expect("progress");
    let named = text.replace("drills 1", "drills 2").replace("04-isr:1", "04-isr:high-watermark");
    assert_eq!(progress.to_string(), named);
    assert_eq!(Progress::parse(&named).as_ref(), Ok(&progress));
    assert_eq!(progress.skill(Rule::Vote).level(), 2);
    assert_eq!(progress.missed_cards().next().map(|id| id.chapter), Chapter::named("04-isr"));
}

#[test]
fn unreadable_progress_is_kept_until_the_student_discards_it() {
    for (text, error) in [
        ("drills 3\nanything", ReadError::Newer),
        ("drills 1\nrule vote 200 0", ReadError::Damaged),
        ("drills 1\nround vote-1 7 5 vote-1:0", ReadError::Damaged),
        ("{", ReadError::Damaged),
    ] {
        storage::testing::plant(STORAGE_KEY, text);
        let mut page = TestPage::open("drill=vote-1");
        answer(&mut page, true);
        assert_eq!(page.screens.drill.store.error, Some(error));
        assert_eq!(storage::testing::stored(STORAGE_KEY).as_deref(), Some(text));
        page.send(DrillMsg::Overwrite);
        assert!(
            storage::testing::stored(STORAGE_KEY).expect("progress").starts_with("drills 2\nrule vote 1 0\n")
        );
    }
}

#[test]
fn two_tabs_keep_each_others_results() {
    let mut tabs = ["drill=vote-1", "drill=isr-1"].map(TestPage::open);
    tabs.iter_mut().for_each(|tab| answer(tab, true));
    assert!(
        storage::testing::stored(STORAGE_KEY).expect("progress").contains("rule vote 1 0\nrule isr 1 0\n")
    );
}

/// Plays a story frame by frame with the right answers, and returns what the node decided at each stop.
fn play(role: Role) -> Vec<Conclusion> {
    let mut page = TestPage::open(&RoundKind::Story(role).place().to_string());
    let stops = active_round(&page).story.as_ref().expect("a story").stops.clone();
    let watch = |page: &mut TestPage| {
        while page.model.playback.is_playing() {
            page.model.pass(100.0, || true);
            if let Some(caption) = page.model.caption() {
                let sentence = caption.sentence();
                assert!(!sentence.is_empty() && caption.why.is_empty(), "{caption:?}");
                assert!(!sentence.starts_with("Controller 3 gets"), "the count is the student's: {sentence}");
            }
        }
        page.feed(crate::screens::Input::Frame(0.0));
    };
    page.send(TimeMsg::Play);
    for stop in &stops {
        watch(&mut page);
        assert_eq!(page.model.session.event().next(), stop.decision().event);
        assert_eq!(page.model.shown_viewpoint(), Some(stop.decision().node));
        answer(&mut page, true);
        page.send(DrillMsg::Next);
    }
    watch(&mut page);
    assert!(matches!(active_round(&page).content, Content::Summary));
    assert_eq!(page.screens.drill.store.progress.best_in(role), Some((stops.len(), stops.len())));
    stops.iter().map(|stop| stop.decision().conclusion).collect()
}

#[test]
fn a_controller_plays_through_a_split_vote() {
    use Conclusion::*;
    let expected = [
        ElectionStarted,
        VoteGranted,
        PreVoteWon,
        VoteRefused,
        ElectionOpen,
        ElectionAbandoned,
        ElectionWon,
        Committed,
    ];
    assert_eq!(play(Role::Controller), expected);
}

#[test]
fn a_leader_plays_while_a_follower_falls_behind_and_returns() {
    use Conclusion::*;
    let expected = [
        WatermarkHeld,
        AcknowledgementWaits,
        WatermarkHeld,
        StaysIn,
        StaysIn,
        Leaves,
        WatermarkAdvanced,
        Acknowledged,
        Joins,
    ];
    assert_eq!(play(Role::Leader), expected);
}

#[test]
fn a_follower_plays_through_a_failover() {
    use Conclusion::*;
    assert_eq!(play(Role::Follower), [WatermarkAdopted, Truncated, WatermarkAdopted, WatermarkAdopted]);
}

#[test]
fn a_story_shows_the_fetches_that_its_node_takes_part_in() {
    for (role, stop, sees_broker_2) in [(Role::Leader, 2, true), (Role::Follower, 0, false)] {
        let mut page = TestPage::open(&RoundKind::Story(role).place().to_string());
        story::Story::run(role).expect("a story").stage(stop, &mut page.model);
        let mut captions = String::new();
        while !page.model.is_at_end() {
            page.send(TimeMsg::Forward);
            page.model.complete_step();
            captions.extend(page.model.caption().map(|caption| caption.sentence()));
        }
        assert!(captions.contains("fetches"), "{captions}");
        assert_eq!(captions.contains("Broker 2 fetches"), sees_broker_2, "{captions}");
    }
}

#[test]
fn a_storys_picture_shows_the_new_high_watermark_once_it_is_answered() {
    let mut page = TestPage::open("drill=play-follower");
    page.send(TimeMsg::ToEnd);
    let watermark = |model: &Model| model.session.view().partitions[0].copies[2].log.hw.map(|hw| hw.0);
    assert_eq!(watermark(&page.model), Some(1));
    page.send(DrillMsg::Answer(Reply::Option(2)));
    assert_eq!(watermark(&page.model), Some(2));
}

#[test]
fn no_control_shows_a_decision_before_its_answer() {
    let mut page = TestPage::open("drill=play-controller");
    page.send(TimeMsg::ToEnd);
    let shown = |model: &Model| (model.session.event(), model.shown_viewpoint(), model.subject());
    let before = shown(&page.model);
    for msg in [TimeMsg::Forward, TimeMsg::ForwardNotable, TimeMsg::Seek(StepId(9999)), TimeMsg::ToEnd] {
        page.send(msg);
    }
    page.send(PageMsg::Close);
    page.send(ViewpointMsg::Set(None));
    page.send(WhyMsg::Toggle);
    page.send(ActMsg::Line("run 1s".into()));
    assert_eq!(shown(&page.model), before);
    assert!(page.model.why_contents().is_none());
}

#[test]
fn a_drill_of_the_open_homework_is_graded_only_if_it_is_opened_from_the_list() {
    use crate::screens::homework::HomeworkMsg;
    let task = kraftscope_grading::Task::read("task 4\nitem drill vote-2\n").expect("a task");
    let is_graded = |page: &TestPage| page.screens.drill.active_round.as_ref().expect("a round").is_homework;
    let reload = |page: &mut TestPage| {
        page.send(crate::activities::restore::RestoreMsg::Place(page.model.save_place().into()));
    };
    let mut page = TestPage::open(&Place::Task(task.text()).to_string());
    for _ in 0..2 {
        page.go("drill=vote-2");
        assert!(!is_graded(&page) && page.model.homework_item().is_none());
        reload(&mut page);
        assert!(!is_graded(&page));
        page.send(HomeworkMsg::Open(task.items[0].clone()));
        assert!(is_graded(&page));
        reload(&mut page);
        assert!(is_graded(&page));
    }
}

#[test]
fn a_reload_keeps_the_verdict_and_the_open_rule_of_a_single_question() {
    let mut page = TestPage::open("drill=vote-2-q3&seed=7");
    answer(&mut page, false);
    page.send(DrillMsg::Toggle(Section::Rule));
    let later = TestPage::open(&address(&page));
    assert_eq!(active_round(&later).round, active_round(&page).round);
    assert_eq!(active_round(&later).unfolded, [Section::Rule]);
}

#[test]
fn a_reload_stays_at_the_verdict_of_a_homeworks_question() {
    let open = || {
        let mut page = TestPage::open(&Place::Task("task 4\nitem drill vote-1\n".into()).to_string());
        page.send(crate::activities::challenge::task::TaskMsg::Item("drill vote-1".into()));
        page
    };
    let mut page = open();
    answer(&mut page, true);
    assert_eq!(active_round(&open()).round.position, 0);
    page.send(DrillMsg::Next);
    assert_eq!(active_round(&open()).round.position, 1);
}

#[test]
fn a_reload_stays_at_the_unanswered_question_of_a_story() {
    let mut page = TestPage::open("drill=play-leader");
    page.send(TimeMsg::ToEnd);
    let later = TestPage::open(&address(&page));
    assert!(matches!(active_round(&later).content, Content::Figure(_) | Content::Listed(_)));
    assert_eq!(later.model.session.event(), page.model.session.event());
}

#[test]
fn newer_rounds_never_push_out_the_unfinished_round_of_a_drill() {
    let [vote, isr] = [Rule::Vote, Rule::Isr].map(|rule| Drill { rule, level: 1 });
    let mut progress = Progress::default();
    progress.keep_round(&Round::of_drill(vote, 0, QUESTIONS));
    (0..100).for_each(|seed| progress.keep_round(&Round::of_drill(isr, seed, QUESTIONS)));
    assert!(progress.unfinished(RoundKind::Drill(vote)).is_some());
    assert_eq!(progress.past_rounds().len(), progress::MAX_ROUNDS);
}

#[test]
fn a_round_from_a_link_does_not_take_the_place_of_a_further_one() {
    let own = "round vote-1 7 1 vote-1:0=no=wrong vote-1:1=no=right vote-1:2";
    let linked = ["0 vote-1:0=yes=right vote-1:1 vote-1:2", "0 vote-1:0=yes=right"];
    for round in linked {
        let progress =
            Progress::parse(&format!("drills 2\n{own}\nround vote-1 999 {round}\n")).expect("progress");
        let unfinished = progress.unfinished(RoundKind::parse("vote-1").expect("a drill"));
        assert_eq!(unfinished.map(|round| round.seed), Some(7));
    }
}

#[test]
fn a_merge_continues_the_further_round_with_the_first_answers() {
    use storage::Work;
    let progress =
        |round: &str| Progress::parse(&format!("drills 2\nround vote-1 {round}\n")).expect("progress");
    let own = progress("7 0 vote-1:0=no=wrong vote-1:1 vote-1:2");
    let merged = |copy: &Progress| {
        let mut merged = own.clone();
        merged.merge(copy.clone());
        let round = merged.unfinished(RoundKind::parse("vote-1").expect("a drill")).expect("a round");
        (round.seed, round.answers.len(), round.score(), merged.lacks(copy))
    };
    let further = "1 vote-1:0=yes=right vote-1:1=no=right vote-1:2";
    assert_eq!(merged(&progress(&format!("7 {further}"))), (7, 2, 1, true));
    assert_eq!(merged(&progress(&format!("8 {further}"))), (8, 2, 2, false));
    assert_eq!(merged(&progress("8 0 vote-1:0=yes=right vote-1:1 vote-1:2")), (7, 1, 0, false));
}
