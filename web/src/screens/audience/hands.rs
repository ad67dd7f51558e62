//! A show of hands: a panel in place of the question, with a bar for each option and vote.

use super::ballot::Ballot;
use super::tally::{Field, Tally, TallyMsg};
use super::{Audience, AudienceMsg};
use crate::i18n::{Lang, tr};
use crate::model::{Notice, Overlay, PageMsg, PresentMsg, TimeMsg};
use crate::screens::drill::{DrillMsg, Reply};
use crate::screens::{Command, Context, Link, Screens};
use crate::widgets::prose::runs;
use crate::widgets::{button, dialog, message, note, parent, row, tagged, text};
use kraftscope_tutorials::Inline;
use yew::prelude::*;

/// The text key and the class of each vote.
const ROUNDS: [(&str, &str); 2] = [("hands.first", "is-first"), ("hands.second", "is-second")];

impl Audience {
    pub(super) fn counted(&self) -> Option<(&Ballot, &Tally)> {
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

/// The panel.
pub(crate) fn view(audience: &Audience, lang: Lang, link: &Link) -> Html {
    let Some((ballot, tally)) = audience.counted() else { return Html::default() };
    let option = |(option, words): (usize, &Vec<Inline>)| {
        let bars =
            (0..tally.rounds.len()).map(|round| bar(tally, Field { round, option }, words, lang, link));
        let mark = if ballot.key == Some(option) {
            tagged("b", "", "hands-key", "✓ ".into())
        } else {
            Html::default()
        };
        parent("li", "", vec![parent("p", "", vec![mark, runs(words)]), parent("div", "", bars.collect())])
    };
    let legend =
        ROUNDS.iter().take(tally.rounds.len()).map(|(key, class)| text("span", class, tr(lang, key)));
    let send = |msg| link.on_click(AudienceMsg::Count(msg));
    let mut buttons = vec![button(
        "hands-continue",
        "primary",
        tr(lang, "hands.continue"),
        link.on_click(AudienceMsg::Continue),
    )];
    if tally.rounds.len() == 1 {
        buttons.push(button("hands-again", "", tr(lang, "hands.again"), send(TallyMsg::VoteAgain)));
    }
    buttons.push(button("hands-clear", "quiet", tr(lang, "hands.clear"), send(TallyMsg::Clear)));
    let is_tied = ballot.is_open && tally.highest() > 0 && tally.winner().is_none();
    let parts = [
        parent(
            "div",
            "hands-premise",
            ballot.premise.iter().map(|line| tagged("p", "", "", runs(line))).collect(),
        ),
        tagged("h3", "", "", runs(&ballot.question)),
        parent("ol", "hands-options", ballot.options.iter().enumerate().map(option).collect()),
        parent("p", "hands-legend", legend.collect()),
        row(buttons),
        if is_tied {
            message("status", "note", "hands-tie", tr(lang, "hands.tie"))
        } else {
            note(tr(lang, "hands.how"))
        },
    ];
    let panel = dialog(
        lang,
        "hands",
        tr(lang, "hands.title"),
        link.on_click(PageMsg::Close),
        parts.into_iter().collect(),
    );
    tagged("div", "hands", "", panel)
}

fn bar(tally: &Tally, field: Field, option: &[Inline], lang: Lang, link: &Link) -> Html {
    let count = tally.rounds[field.round][field.option];
    let (key, class) = ROUNDS[field.round];
    let label = format!("{}: {}", tr(lang, key), option.iter().map(Inline::text).collect::<String>());
    let value = if count == 0 { String::new() } else { count.to_string() };
    html! {
        <div class={classes!("hands-bar", class)}>
            <input id={field.id()} data-testid={field.id()} inputmode="numeric" autocomplete="off" placeholder="0" aria-label={label} {value}
                data-here={(field == tally.cursor).to_string()}
                onfocus={link.on(AudienceMsg::Count(TallyMsg::Select(field)).into())}
                oninput={link.on_input(|text| AudienceMsg::Count(TallyMsg::Text(text)))} />
            <svg aria-hidden="true"><rect width={format!("{}%", 100 * count / tally.highest().max(1))} height="100%" rx="4" /></svg>
        </div>
    }
}
