//! A show of hands: a panel in place of the question, with a bar for each option and vote.

use super::Audience;
use super::ballot::Ballot;
use super::tally::{Field, Tally, TallyMsg};
use crate::model::{Notice, Overlay, PageMsg, PresentMsg, TimeMsg};
use crate::screens::drill::{DrillMsg, Reply};
use crate::screens::{Command, Context, Screens};

impl Audience {
    pub fn counted(&self) -> Option<(&Ballot, &Tally)> {
        Some((self.ballot.as_ref()?, &self.room.tallies.last()?.1))
    }
}

pub(super) fn open(screens: &mut Screens, cx: &mut Context<'_>) {
    cx.send(PresentMsg::Light);
    let Some(ballot) = Ballot::on_screen(screens, cx.model) else {
        return cx.model.notify(Notice::good("hands.no-question", Vec::new()));
    };
    let tallies = &mut screens.audience.room.tallies;
    let known = tallies.iter().position(|(id, _)| *id == ballot.id);
    let mut tally = known.map_or_else(|| Tally::new(ballot.options.len()), |index| tallies.remove(index).1);
    tally.move_to(Field { option: 0, ..tally.cursor });
    cx.send(PageMsg::Open(Overlay::Hands));
    cx.run(Command::Focus(tally.cursor.id()));
    let has_counts = tally.highest() > 0;
    tallies.push((ballot.id.clone(), tally));
    screens.audience.ballot = Some(ballot);
    if has_counts {
        adopt_winner(screens, cx);
    }
}

pub(super) fn count(screens: &mut Screens, msg: TallyMsg, cx: &mut Context<'_>) {
    let Some((_, tally)) = screens.audience.room.tallies.last_mut() else { return };
    let winner = tally.winner();
    let has_focus = matches!(msg, TallyMsg::Select(_));
    tally.update(msg);
    if !has_focus {
        cx.run(Command::Focus(tally.cursor.id()));
    }
    if tally.winner() != winner {
        adopt_winner(screens, cx);
    }
}

/// Makes the most popular option the class's answer.
fn adopt_winner(screens: &mut Screens, cx: &mut Context<'_>) {
    let Some((ballot, tally)) = screens.audience.counted().filter(|(ballot, _)| ballot.is_open) else {
        return;
    };
    if !ballot.answers.is_empty() {
        cx.model.presentation.lecture.vote = tally.winner().map(|option| ballot.answers[option]);
    } else if ballot.choices.is_empty() {
        screens.plan.maybe_set_own_vote(tally.winner(), cx.model);
    } else if cx.model.shows_slide() {
        screens.plan.set_vote(tally.winner().map(|option| ballot.choices[option]));
    }
}

pub(super) fn finish(screens: &Screens, cx: &mut Context<'_>) {
    cx.send(PageMsg::Close);
    let Some((ballot, tally)) = screens.audience.counted().filter(|(ballot, _)| ballot.is_open) else {
        return;
    };
    // Without a winner, the question stays open for the lecturer to decide.
    let Some(winner) = tally.winner() else { return };
    match ballot.choices.get(winner) {
        Some(choice) if !cx.model.shows_slide() => cx.forward(DrillMsg::Answer(Reply::Choice(*choice))),
        _ => cx.send(PresentMsg::Advance(TimeMsg::Forward)),
    }
}
