use super::{menus, panel, paper, view};
use crate::activities::open::OpenMsg;
use crate::address::Page;
use crate::i18n::Lang;
use crate::screens::drafts::{self, DraftMsg};
use crate::screens::test_page::TestPage;
use crate::screens::whiteboard::pen::PenMsg;
use crate::screens::whiteboard::questions::Question;
use crate::screens::whiteboard::testing::{ask, board, click, typed};
use crate::screens::whiteboard::tour::TourMsg;
use crate::screens::whiteboard::{BoardMsg, Errand};
use crate::screens::{Client, Command, Input};
use crate::view::screens::test_page::markup::Markup;
use crate::view::screens::whiteboard;
use kraftscope_messages::{Envelope, Reply};
use kraftscope_whiteboard::{Cell, EXAMPLES, Kind, Verdict};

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
    assert_eq!(whiteboard::marked_cells(board(&page)), [2, 3].map(|offset| Cell { row: 0, offset }));
    page.send(BoardMsg::Undo);
    assert_eq!(board(&page).contents.text, "raft\n1 1 1 1\n1\n1");
    page.send(BoardMsg::Redo);
    assert_eq!(board(&page).contents.text, "raft\n2 2 2 1\n1\n1");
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
fn every_example_has_its_answers_and_history_in_every_language() {
    for example in EXAMPLES {
        let mut page = TestPage::open(&format!("whiteboard={}", example.id));
        page.send(BoardMsg::Request(Errand::Print));
        assert!(page.commands.contains(&Command::Print) && board(&page).solver.answers.is_some());
        for lang in Lang::ALL {
            page.model.lang = lang;
            let markup = format!(
                "{:?}",
                view(board(&page), &page.model, &crate::view::screens::Link(yew::Callback::noop()))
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
    let mut tab = crate::storage::testing::Tab::default();
    assert_eq!(tab.enter(|| board(&TestPage::open("whiteboard")).address.clone()), mine);
    page.go("whiteboard=raft-figure-8");
    page.go(&Page::Whiteboard("drawing 1\npartition\n1\n1\n".into()).to_string());
    click(&mut page, 0, 1);
    let adapted = board(&page).address.clone();
    let (_, entries) = menus::menu(crate::model::BoardMenu::Examples, board(&page), Lang::English);
    page.send(entries[0].msg.clone());
    assert_eq!(board(&page).address, mine);
    page.send(BoardMsg::Undo);
    assert_eq!(drafts::Kind::Drawing.drafts(), [adapted, mine]);
}
