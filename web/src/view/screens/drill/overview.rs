//! The drills on the Practice page, and how sure the student is of each rule.

use crate::address::round::{Role, RoundKind, rule_title};
use crate::i18n::{Lang, tr};
use crate::screens::drill::progress::{MAX_POINTS, MAX_ROUNDS, Progress, ReadError, Skill};
use crate::screens::drill::{DrillMsg, Drills};
use crate::view::screens::{Link, practice};
use crate::widgets::{button, count, message, note, parent, row, section, share, text};
use kraftscope_tutorials::drill::{Drill, LEVELS, Rule};
use yew::prelude::*;

const DOTS: u8 = 5;

/// The link that starts or continues a revision.
pub(crate) fn start_link(drills: &Drills, lang: Lang, link: &Link) -> Html {
    let progress = &drills.store.progress;
    let is_any_due = Rule::ALL.into_iter().any(|rule| progress.skill(rule).due > 0);
    let (title, detail) = match progress.unfinished(RoundKind::Revision) {
        Some(round) => {
            ("round.continue", share(lang, "homework.done", round.answers.len(), round.sources.len()))
        }
        None if is_any_due || progress.missed_cards().next().is_some() => {
            ("round.start", tr(lang, "round.start.missed"))
        }
        None => ("round.start", tr(lang, "round.start.mixed")),
    };
    let content = [text("b", "", tr(lang, title)), text("span", "", detail)];
    link.to(RoundKind::Revision.place(), "revision", "learn-next", false, content.into_iter().collect())
}

/// How many rules the student has mastered, in words.
pub(crate) fn mastery(drills: &Drills, lang: Lang) -> String {
    let mastered =
        Rule::ALL.into_iter().filter(|rule| drills.store.progress.skill(*rule).points == MAX_POINTS);
    share(lang, "round.mastered", mastered.count(), Rule::ALL.len())
}

/// All drills and stories.
pub(crate) fn overview(drills: &Drills, lang: Lang, link: &Link) -> Html {
    let progress = &drills.store.progress;
    let rule_card = |rule: Rule| {
        let level_link = |level: u8| {
            let kind = RoundKind::Drill(Drill { rule, level });
            let look = if level == progress.skill(rule).level() {
                "round-level is-suggested"
            } else {
                "round-level"
            };
            let label = [
                text("span", "hidden-words", rule_title(lang, rule) + " "),
                tr(lang, &format!("drill.level.{level}")).into(),
            ];
            link.to(kind.place(), &format!("drill-{kind}"), look, false, label.into_iter().collect())
        };
        let levels = row((1..=LEVELS).map(level_link).collect());
        parent(
            "li",
            "round-rule",
            vec![text("b", "", rule_title(lang, rule)), dots(rule, progress.skill(rule), lang), levels],
        )
    };
    let story_card = |role: Role| {
        let kind = RoundKind::Story(role);
        let (detail, result) = match progress.best_in(role) {
            Some((right, of)) => {
                (share(lang, "round.score", right, of), if right == of { "solved" } else { "begun" })
            }
            None if progress.unfinished(kind).is_some() => (tr(lang, "labs.begun"), "begun"),
            None => (tr(lang, "labs.new"), ""),
        };
        practice::card(kind.place(), &format!("drill-{kind}"), kind.title(lang), detail, result, link)
    };
    let rule_cards = parent("ul", "tiles", Rule::ALL.into_iter().map(rule_card).collect());
    let story_cards = parent("ol", "tiles", Role::ALL.into_iter().map(story_card).collect());
    let limit =
        (progress.past_rounds().len() >= MAX_ROUNDS).then(|| note(count(lang, "round.kept", MAX_ROUNDS)));
    let parts = [
        storage_warning(drills, lang, link),
        section("stack", tr(lang, "round.rules"), vec![note(tr(lang, "round.rules.what")), rule_cards]),
        section("stack", tr(lang, "story.title"), vec![story_cards]),
        limit.unwrap_or_default(),
    ];
    parts.into_iter().collect()
}

/// The rules in short, beside a question.
pub(super) fn rules(progress: &Progress, lang: Lang) -> Html {
    let line = |rule: Rule| {
        parent("li", "", vec![rule_title(lang, rule).into(), dots(rule, progress.skill(rule), lang)])
    };
    section(
        "round-rules",
        tr(lang, "round.rules"),
        vec![parent("ul", "", Rule::ALL.into_iter().map(line).collect())],
    )
}

/// A point fills half a dot.
fn dots(rule: Rule, skill: Skill, lang: Lang) -> Html {
    let dot = |index: u8| {
        let look = match skill.points.saturating_sub(index * MAX_POINTS / DOTS) {
            0 => "",
            1 => "is-half",
            _ => "is-full",
        };
        text("i", look, "")
    };
    let label = share(lang, "round.confidence", skill.points.into(), MAX_POINTS.into());
    html! {
        <span class="round-dots" role="img" title={label.clone()} aria-label={label} data-testid={format!("confidence-{}", rule.name())}>{ for (0..DOTS).map(dot) }</span>
    }
}

/// Says why results are not being saved, if the stored ones cannot be read.
pub(super) fn storage_warning(drills: &Drills, lang: Lang, link: &Link) -> Html {
    let key = match drills.store.error {
        None => return Html::default(),
        Some(ReadError::Damaged) => "round.stored.damaged",
        Some(ReadError::Newer) => "round.stored.newer",
    };
    let overwrite = button(
        "drills-overwrite",
        "small",
        tr(lang, "round.stored.overwrite"),
        link.on_click(DrillMsg::Overwrite),
    );
    parent(
        "div",
        "backup-reminder",
        vec![message("status", "warning", "drills-unreadable", tr(lang, key)), overwrite],
    )
}
