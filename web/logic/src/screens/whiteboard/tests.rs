use super::edit::RowEdit;
use super::questions::Question;
use super::*;
use crate::address::Place;
use crate::model::{ActMsg, LinkMsg, PageMsg, PresentMsg, TimeMsg};
use crate::screens::test_page::TestPage;
use crate::screens::whiteboard::testing::{ask, board, link, typed};
use crate::screens::{Client, Input};
use kraftscope_messages::{Envelope, Reply, Request};
use kraftscope_whiteboard::{Hint, Verdict};

fn staged(page: &TestPage) -> Drawing {
    Drawing::of_run(page.model.session.history().sim(), Default::default()).expect("a small partition")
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
fn an_edit_of_the_picture_does_not_overwrite_a_text_with_an_error() {
    let text = "partition\n1 1 2 2 3 3\n1 1 2 2\n1 1 2 leeder";
    let mut page = typed(text);
    page.send(BoardMsg::Edit(Edit::Row(0, RowEdit::Remove)));
    assert_eq!(board(&page).contents.text, text);
    assert!(page.model.refusal().expect("a notice").contains("Line 4 of the text"));
    page.send(BoardMsg::Type(text.replace("leeder", "leader")));
    assert_eq!(page.model.refusal(), None);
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
fn numbered_boxes_become_one_epoch_on_request() {
    let mut page = typed("leader: [0][1][2]\nfollower: [0]");
    page.send(BoardMsg::Edit(Edit::SingleEpoch));
    assert_eq!(board(&page).contents.text, "partition\n1 1 1  leader\n1");
}
