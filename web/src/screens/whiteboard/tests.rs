use super::edit::RowEdit;
use super::questions::Question;
use super::*;
use crate::activities::open::OpenMsg;
use crate::address::Place;
use crate::i18n::Lang;
use crate::model::{ActMsg, LinkMsg, PageMsg, PresentMsg, TimeMsg};
use crate::screens::test_page::TestPage;
use crate::screens::{Client, Input};
use kraftscope_messages::{Envelope, Reply, Request};
use kraftscope_whiteboard::{Cell, EXAMPLES, Hint, Verdict};

fn board(page: &TestPage) -> &Whiteboard {
    &page.screens.whiteboard
}

fn typed(text: &str) -> TestPage {
    let mut page = TestPage::open("whiteboard");
    page.send(BoardMsg::Type(text.into()));
    page
}

fn click(page: &mut TestPage, row: usize, offset: usize) {
    page.send(BoardMsg::Pen(PenMsg::Click(Cell { row, offset })));
}

fn link(page: &TestPage) -> String {
    page.model.place().expect("a place").to_string()
}

fn staged(page: &TestPage) -> Drawing {
    Drawing::of_run(page.model.session.history().sim(), Default::default()).expect("a small partition")
}

fn ask(page: &mut TestPage, question: Question) -> questions::Answer {
    if !board(page).tour.open.contains(&question) {
        page.send(BoardMsg::Tour(TourMsg::Toggle(question)));
    }
    page.model.words(|words| board(page).answer(question, words)).expect("an answer")
}

#[test]
fn three_clicks_draw_logs_that_an_isr_and_a_majority_commit_differently() {
    let mut page = TestPage::open("whiteboard");
    click(&mut page, 0, 4);
    click(&mut page, 1, 3);
    click(&mut page, 2, 2);
    assert_eq!((panel::status(board(&page)), &board(&page).solver.answers), ("possible", &None));
    assert!(ask(&mut page, Question::Committed).sentences[1].contains("min(5, 4, 3) = 3"));
    page.send(BoardMsg::Kind(Kind::Raft));
    let sentences = ask(&mut page, Question::Committed).sentences;
    assert!(sentences[0].starts_with("Offsets 0–3 are safe") && sentences[1].contains("are a majority"));
    page.send(BoardMsg::Kind(Kind::Partition));
    assert_eq!(board(&page).contents.text, "partition\n1 1 1 1 1\n1 1 1 1\n1 1 1");
}

#[test]
fn an_impossible_stroke_is_kept_marked_and_undone_as_one() {
    let mut page = typed("raft\n1 1 1 1\n1\n1");
    page.send(BoardMsg::Pen(PenMsg::Choose(Some(2))));
    page.send(BoardMsg::Pen(PenMsg::Press(Some(Cell { row: 0, offset: 0 }))));
    page.send(BoardMsg::Pen(PenMsg::Drag(Cell { row: 0, offset: 2 })));
    assert_eq!(view::marked_cells(board(&page)), [2, 3].map(|offset| Cell { row: 0, offset }));
    page.send(BoardMsg::Undo);
    assert_eq!(board(&page).contents.text, "raft\n1 1 1 1\n1\n1");
    page.send(BoardMsg::Redo);
    assert_eq!(board(&page).contents.text, "raft\n2 2 2 1\n1\n1");
}

#[test]
fn the_leader_moves_with_its_row_and_a_limit_is_reported() {
    let mut page = typed("1\n-\n1 1 leader");
    page.send(BoardMsg::Edit(Edit::Row(2, RowEdit::MoveUp)));
    page.send(BoardMsg::Edit(Edit::Row(0, RowEdit::Remove)));
    page.send(BoardMsg::Edit(Edit::Row(0, RowEdit::Remove)));
    assert_eq!(board(&page).contents.text, "partition\n1 1  leader\n-");
    assert!(page.model.refusal().expect("a notice").contains("2 to 5"));
}

#[test]
fn a_link_and_a_reload_keep_even_a_text_with_an_error() {
    let text = "raft\n# 期末\n节点 1: 112\n1\n1";
    let page = typed(text);
    assert_eq!(&text[board(&page).contents.error_range().expect("an error")], "112");
    assert_eq!(board(&TestPage::open("whiteboard")).contents.text, text);
    let mut other = TestPage::open("whiteboard=raft-figure-8-e");
    assert_eq!(board(&other).contents.example.map(|(_, frame)| frame), Some(4));
    other.go(&link(&page));
    other.go("whiteboard=raft-figure-8-z");
    assert_eq!((board(&other).contents.text.as_str(), other.model.refusal().is_some()), (text, true));
}

#[test]
fn rows_that_only_raft_can_have_are_read_again_after_the_switch_and_saved_with_their_kind() {
    let mut page = typed(&"1\n".repeat(7));
    assert_eq!(panel::status(board(&page)), "unreadable");
    page.send(BoardMsg::Kind(Kind::Raft));
    page.send(BoardMsg::Download);
    page.go("whiteboard=lagging-followers");
    page.send(OpenMsg::Text(page.download().1));
    assert_eq!((panel::status(board(&page)), board(&page).state().rows.len()), ("possible", 7));
}

#[test]
fn the_verdict_explains_a_stale_leader() {
    let page = typed("raft\n1 2\n1 2\n1 leader");
    assert!(format!("{:?}", panel::finding(board(&page), &page.model)).contains("Broker 3 is cut off"));
}

#[test]
fn the_verdict_on_an_earlier_drawing_is_never_shown() {
    let mut page = TestPage::open("whiteboard");
    let mut feed = |input| {
        let commands = page.screens.update(&mut page.model, input);
        let request = commands
            .iter()
            .find_map(|it| if let Command::Ask(_, request) = it { Some(request.id) } else { None });
        (request, panel::status(board(&page)))
    };
    let (first, _) = feed(Input::Message(BoardMsg::Type("1\n1".into()).into()));
    assert_eq!(feed(Input::Message(BoardMsg::Type("1 1\n1".into()).into())), (None, "pending"));
    let body = Ok(Reply::Solved(Box::new(Verdict::NotFound(None))));
    let (second, status) =
        feed(Input::Response(Client::Solve, Envelope { id: first.expect("a request"), body }));
    assert_eq!(status, "pending");
    let failure = Envelope { id: second.expect("the next request"), body: Err("no memory".into()) };
    assert_eq!(feed(Input::Response(Client::Solve, failure)), (None, "failed"));
    page.send(BoardMsg::Retry);
    assert_eq!(panel::status(board(&page)), "possible");
}

#[test]
fn a_search_that_runs_out_of_time_does_not_call_the_drawing_impossible() {
    let body = Request::Solve("raft\n1 2\n1 3\n1".into());
    let mut job = kraftscope_worker::Worker::default().accept(&Envelope { id: 1, body }.encode());
    let now = std::cell::Cell::new(0.0);
    let reply = job.advance(&|| now.replace(3000.0)).expect("a response").body;
    assert_eq!(reply, Ok(Reply::Solved(Box::new(Verdict::NotFound(Some(Hint::Stopped))))));
}

#[test]
fn a_run_starts_at_the_drawing_can_be_edited_again_and_keeps_the_sandbox() {
    let mut page = TestPage::open("sandbox");
    page.send(ActMsg::Line("crash broker-3".into()));
    let own = page.model.text();
    page.go("whiteboard=lagging-followers&play=start");
    assert_eq!((staged(&page), page.model.playback.is_playing()), (board(&page).state(), false));
    page.send(ActMsg::Line("crash broker-2".into()));
    let reloaded = crate::activities::open::reloaded(&page.model);
    assert_eq!(reloaded.place(), page.model.place());
    page.model = reloaded;
    page.send(DrawnMsg::EditMoment);
    assert_eq!(board(&page).contents.text, "partition\n1 1 1 1 1  leader\n1 1 1      down\n1 1 1 1");
    page.go("sandbox");
    assert_eq!(page.model.text(), own);
}

#[test]
fn figure_8_loses_a_record_that_a_majority_has_and_returns_to_its_open_answer() {
    let mut page = TestPage::open("whiteboard=raft-figure-8");
    let answer = ask(&mut page, Question::Committed);
    assert!(
        answer.sentences.concat().contains("A majority has the e2 at offset 1, but broker 5"),
        "{answer:?}"
    );
    page.send(BoardMsg::Request(Errand::Run(answer.continuation.expect("a run"))));
    assert_eq!(staged(&page).rows[1].log(), [1, 2]);
    page.send(TimeMsg::ToEnd);
    assert_eq!(staged(&page).rows[1].log()[..2], [1, 3]);
    page.send(PageMsg::Return);
    assert_eq!(link(&page), "whiteboard=raft-figure-8");
    assert_eq!(board(&page).tour.open, [Question::Committed]);
}

#[test]
fn the_remote_reveals_each_answer_and_then_steps_through_the_history() {
    let mut page = TestPage::open("whiteboard=longest-log-loses");
    page.send(PresentMsg::Toggle);
    let mut stops = Vec::new();
    for _ in 0..7 {
        page.send(PresentMsg::Advance(TimeMsg::Forward));
        stops.push((board(&page).tour.open.len(), board(&page).tour.step));
    }
    assert_eq!(stops, [(1, None), (1, None), (2, None), (2, None), (3, None), (3, Some(0)), (3, Some(1))]);
    page.send(BoardMsg::Request(Errand::Run(Continuation::Candidate(0))));
    page.send(TimeMsg::ToEnd);
    page.send(PresentMsg::Advance(TimeMsg::Forward));
    assert!(page.model.shows_whiteboard() && page.model.presentation.is_on);
}

#[test]
fn every_example_has_its_answers_and_history_in_every_language() {
    for example in EXAMPLES {
        let mut page = TestPage::open(&format!("whiteboard={}", example.id));
        page.send(BoardMsg::Request(Errand::Print));
        assert!(page.commands.contains(&Command::Print) && board(&page).solver.answers.is_some());
        for lang in Lang::ALL {
            page.model.lang = lang;
            let markup = format!(
                "{:?}",
                view(board(&page), &page.model, &crate::screens::Link(yew::Callback::noop()))
            );
            assert!(
                markup.contains(&menus::example_title(example, lang))
                    && !markup.to_lowercase().contains("board."),
                "{}",
                example.id
            );
        }
    }
}

#[test]
fn an_answer_gives_the_reason_that_fits_its_drawing() {
    for (rows, question, expected) in [
        ("raft/1 2 leader/1 3 3/1 3 3", Question::Committed, "most recent log. Offsets 0–2 are safe"),
        ("raft/4 5 5/4 6 6 6 leader/-", Question::Committed, "the leader of epoch 4 or a later one"),
        ("raft/1 1 leader/1 1/1", Question::Committed, "Offsets 0–1 are committed: a majority"),
        ("partition/1 1 leader down/1 1/hw 1", Question::Committed, "while the leader is down"),
        ("partition/1 1 1/1 1 leader/1", Question::Committed, "min(2, 2, 1) = 1. Only records"),
        ("partition/1 1 1/1/1 1", Question::Election, "it picks broker 2"),
        (
            "raft/1 2 4 leader/1 2/1 2/1/1 3 down",
            Question::Election,
            "if it restarts, it can win with votes from 2, 3, 4, 5",
        ),
        ("raft/1 2 4 down/1 3 5/1 3 5/1 3 5/1 3 5 leader", Question::Committed, "only because the e5"),
        ("partition/1 1 1/- out/hw 2", Question::Election, "depends on the history"),
        ("raft/1/1/1", Question::Followers, "No cut; copies the winner’s no-op"),
    ] {
        let answer = ask(&mut typed(&rows.replace('/', "\n")), question);
        let words: Vec<_> =
            answer.sentences.into_iter().chain(answer.lines.into_iter().map(|it| it.text)).collect();
        assert!(words.join(" ").contains(expected), "{rows}: {words:?}");
    }
}

#[test]
fn a_loss_that_needs_a_restart_offers_no_other_run() {
    let answer = ask(&mut typed("1 1 1 leader\n1 1 1\n1 1 down"), Question::Committed);
    assert!(answer.sentences.concat().contains("have to restart"), "{answer:?}");
    assert_eq!(answer.continuation, None);
}

#[test]
fn opening_an_answer_does_not_repeat_the_search() {
    let mut page = TestPage::open("whiteboard");
    let open = BoardMsg::Tour(TourMsg::Toggle(Question::Committed));
    let commands = page.screens.update(&mut page.model, Input::Message(open.into()));
    let request = commands.iter().find_map(|command| match command {
        Command::Ask(Client::Solve, request) => Some(&request.body),
        _ => None,
    });
    assert!(matches!(request, Some(Request::DrawingAnswers(_))));
}

#[test]
fn an_error_in_the_text_leaves_the_picture_as_it_was() {
    for text in ["raft\n5 6 7\n5 8\n5 8", "partition\n1 1 down\n1 1\nmin-isr 3"] {
        let mut page = typed(text);
        let solved = board(&page).solver.solution().expect(text).state.clone();
        page.send(BoardMsg::Type(format!("{text} oops")));
        assert_eq!((panel::status(board(&page)), board(&page).state()), ("unreadable", solved));
    }
}

#[test]
fn the_verdict_reports_renumbered_rows() {
    let page = typed("S3: 1\nS1: 1\nS2: 1");
    assert!(format!("{:?}", panel::finding(board(&page), &page.model)).contains("labelled 3 is broker 1"));
}

#[test]
fn an_impossible_drawing_is_printed_with_every_question() {
    let page = typed("2 1\n2");
    let markup = format!("{:?}", paper::view(board(&page), &page.model));
    for question in [Question::Committed, Question::Crash, Question::Followers, Question::Election] {
        assert!(markup.contains(&question.title(Kind::Partition, Lang::English)), "{question:?}");
    }
}

#[test]
fn actions_after_a_drawing_are_shared_and_kept_as_the_previous_run() {
    const BOARD: &str = "whiteboard=lagging-followers";
    for continuation in [Some(Continuation::Start), Some(Continuation::Crash), None] {
        let mut page = TestPage::open(&format!("{BOARD}&play=start"));
        assert!(matches!(page.model.place_to_share(), Some(Place::Drawn(..))));
        page.send(ActMsg::Line("crash broker-2".into()));
        let [Effect::Link(address)] = &*page.model.update(LinkMsg::Share.into()) else { panic!("a link") };
        assert_eq!(address.place, Place::Run(page.model.text()));

        page.go(BOARD);
        match continuation {
            Some(continuation) => page.send(BoardMsg::Request(Errand::Run(continuation))),
            None => page.go("sandbox"),
        }
        let (_, restore) =
            page.model.take_notice_if(|_| true).and_then(|notice| notice.back).expect("a way back");
        page.go(&format!("{BOARD}&play=next"));
        page.send(*restore);
        assert!(staged(&page).rows[1].down && !page.model.is_guided(), "{continuation:?}");
    }
}

#[test]
fn who_can_win_is_answered_without_a_history() {
    let mut page = typed("raft\n1 1\n1 1\n1 2");
    assert_eq!(
        (panel::status(board(&page)), board(&page).questions()),
        ("unknown", vec![Question::Election])
    );
    let lines = ask(&mut page, Question::Election).lines;
    assert_eq!(lines.iter().map(|line| line.wins).collect::<Vec<_>>(), [Some(true); 3]);
}

#[test]
fn the_key_has_every_warning_remedy_and_cause() {
    for (rows, expected) in [
        ("1 1/1 <- slow", "Ignored: “slow”"),
        ("1 1/Bob: 1 1", "“Bob” is read as the name of broker 2"),
        ("(0,1) (1,1)/(0,1)", "“(1,1)” is read as one record of epoch 1"),
        ("0 1 2/0", "3 different epochs"),
        ("m0 m1/m0", "are drawn as e1"),
        ("LEO=1000/LEO=998", "add 990"),
        ("raft/leader of term 4: 1 2/1", "its no-op, an e4"),
        ("raft/1 leader/1", "broker 3 is added"),
        ("1 1; 1/1", "its own line"),
        ("1 1/m0", "unlike the first record"),
        ("0:e1 2:e1/-", "not the next offset"),
        ("m1 m2/m1 m3", "needs another epoch"),
        ("1 LEO=2/1", "“LEO=2” is not the offset"),
        ("LEO=99/LEO=9", "closer"),
        ("leader of term 2: 1 3/1", "contradicts the logs"),
        ("ISR: 1,2", "mark each row"),
        ("raft/1 1/1 1/1 leader", "This assumes"),
        ("raft/1 1/1 1/1 2", "a later winner"),
        ("0 0 0/0 0 1 leader", "away from broker 1"),
        ("0 0 0/0 0 1 leader", "Broker 1 keeps offset 2"),
        ("raft/1 1/1 2 leader/1", "before it hears from broker 1"),
        ("raft/1 3 leader/-/-", "Broker 1 steps down"),
    ] {
        let mut page = typed("partition\n-\n-");
        page.send(BoardMsg::Type(rows.replace('/', "\n")));
        assert!(format!("{:?}", paper::key(board(&page), &page.model)).contains(expected), "{rows}");
    }
}

#[test]
fn numbered_boxes_become_one_epoch_on_request() {
    let mut page = typed("leader: [0][1][2]\nfollower: [0]");
    page.send(BoardMsg::Edit(Edit::SingleEpoch));
    assert_eq!(board(&page).contents.text, "partition\n1 1 1  leader\n1");
}

#[test]
fn the_whiteboard_looks_the_same_after_a_reload() {
    let mut page = TestPage::open("whiteboard=raft-figure-8");
    for msg in [
        BoardMsg::Tour(TourMsg::Toggle(Question::Committed)),
        BoardMsg::Type("partition\n1 1 1  leader\n1 1\n\n".into()),
        BoardMsg::Pen(PenMsg::Choose(Some(3))),
        BoardMsg::Pen(PenMsg::Click(Cell { row: 0, offset: 3 })),
        BoardMsg::Undo,
        BoardMsg::Request(Errand::History),
        BoardMsg::Tour(TourMsg::End),
        BoardMsg::Request(Errand::Print),
        BoardMsg::Type("partition\n1 1 1  leader\n1 1 oops".into()),
        BoardMsg::Drafts(DraftMsg::Delete),
    ] {
        page.send(msg);
        page.assert_restarts(|page, link| view(board(page), &page.model, link));
    }
}

#[test]
fn a_drawing_outlives_its_tab_and_no_link_example_or_undo_replaces_it() {
    let mut page = typed("raft\n1 2\n1\n1");
    let mine = board(&page).address.clone();
    let mut tab = crate::platform::storage::testing::Tab::default();
    assert_eq!(tab.enter(|| board(&TestPage::open("whiteboard")).address.clone()), mine);
    page.go("whiteboard=raft-figure-8");
    page.go(&Page::Whiteboard("drawing 1\npartition\n1\n1\n".into()).to_string());
    click(&mut page, 0, 1);
    let adapted = board(&page).address.clone();
    let (_, entries) = menu(crate::model::BoardMenu::Examples, board(&page), Lang::English);
    page.send(entries[0].msg.clone());
    assert_eq!(board(&page).address, mine);
    page.send(BoardMsg::Undo);
    assert_eq!(drafts::Kind::Drawing.drafts(), [adapted, mine]);
}
