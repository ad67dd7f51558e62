//! The invariants, each with its statement, source and status at the cursor. Violated invariants come first.
//!
//! Invariants that do not apply to the current mode are collapsed, but can be expanded to see what the other modes
//! guarantee.

use crate::i18n::keys::Key;
use crate::i18n::{Lang, t, tr};
use crate::model::TimeMsg;
use crate::view::props::Dispatcher;
use crate::widgets::grouped;
use crate::widgets::memo::keyed;
use kraftscope_core::check::{INVARIANTS, InvariantId, Precondition, State, VoidReason};
use kraftscope_core::id::StepId;
use kraftscope_core::mode::Mode;
use std::rc::Rc;
use yew::prelude::*;

/// Props of [`Checks`].
#[derive(Clone, Debug, PartialEq, Properties)]
#[allow(missing_docs, reason = "the names are self-explanatory")]
pub(super) struct ChecksProps {
    pub lang: Lang,
    pub mode: Mode,
    /// In table order; empty when checking is off.
    pub states: Rc<Vec<State>>,
    /// Whether the checks of this run are deferred.
    pub is_deferred: bool,
    pub send: Dispatcher,
}

/// The table of invariants.
#[component]
pub(super) fn Checks(props: &ChecksProps) -> Html {
    let lang = props.lang;
    let mode = props.mode;
    let unfolded = use_state(|| false);
    if props.states.is_empty() {
        let key = if props.is_deferred { "busy.check" } else { "dock.checks.off" };
        return html! { <p class="ev-empty" data-testid="checks-off">{ tr(lang, key) }</p> };
    }
    let head = ["state", "id", "name", "statement", "needs", "source"].map(|column| {
        let title = tr(lang, &format!("dock.checks.{column}"));
        html! { <th key={column} scope="col" class={column}>{ title }</th> }
    });
    let (own, others): (Vec<usize>, Vec<usize>) =
        order(&props.states).into_iter().partition(|&row| is_shown(row, &props.states[row], mode));
    let row = |own: bool| {
        let states = Rc::clone(&props.states);
        let send = props.send.clone();
        move |row: usize| {
            let send = send.clone();
            keyed(row, check, CheckProps { lang, row: row as u32, own, state: states[row], send })
        }
    };
    let fold = {
        let unfolded = unfolded.clone();
        Callback::from(move |_: MouseEvent| unfolded.set(!*unfolded))
    };
    let key = if *unfolded { "dock.checks.fold" } else { "dock.checks.unfold" };
    let more = t(lang, key, &[("n", others.len().to_string())]);
    html! {
        <div class="ck" tabindex="0" role="region" aria-label={tr(lang, "dock.checks")} data-testid="checks">
            <table>
                <thead><tr>{ for head }</tr></thead>
                <tbody>{ for own.into_iter().map(row(true)) }</tbody>
                if *unfolded { <tbody class="ck-others">{ for others.into_iter().map(row(false)) }</tbody> }
            </table>
            <button class="button quiet ck-more" data-testid="checks-more" aria-expanded={unfolded.to_string()} onclick={fold}>{ more }</button>
        </div>
    }
}

/// The rows of the invariants that apply to this mode.
pub(super) fn of_mode(mode: Mode) -> impl Iterator<Item = usize> {
    let rules = InvariantId::ALL.iter().enumerate();
    rules.filter(move |(_, rule)| rule.concerns(mode)).map(|(row, _)| row)
}

/// Shows the invariants that apply to the mode, and any that are violated.
fn is_shown(row: usize, state: &State, mode: Mode) -> bool {
    let concerns = InvariantId::ALL.get(row).is_some_and(|rule| rule.concerns(mode));
    concerns || matches!(state, State::Broken { .. })
}

/// Violated invariants first, then those that do not apply, then the rest, each group in table order.
fn order(states: &[State]) -> Vec<usize> {
    let rows = 0..states.len().min(INVARIANTS.len());
    let (mut broken, rest): (Vec<usize>, Vec<usize>) =
        rows.partition(|&row| matches!(states[row], State::Broken { .. }));
    broken.extend(rest);
    broken
}

#[derive(Clone, Debug, PartialEq)]
struct CheckProps {
    lang: Lang,
    row: u32,
    /// Whether the invariant applies to the mode.
    own: bool,
    state: State,
    send: Dispatcher,
}

/// One invariant, re-rendered only when its state changes.
fn check(props: &CheckProps) -> Html {
    let CheckProps { lang, row, own, state, send } = props;
    let rule = &INVARIANTS[*row as usize];
    let (kind, sign) = match state {
        _ if !own => ("void", "–"),
        State::Holds { .. } => ("holds", "✓"),
        State::Broken { .. } => ("broken", "✗"),
        State::NotApplicable { .. } => ("void", "–"),
    };
    let stands = match own {
        true => standing(*lang, state, rule.needs, send),
        false => html! { tr(*lang, "dock.checks.void.mode") },
    };
    html! {
        <tr data-testid={format!("check-{}", rule.id)} data-state={kind}>
            <td class="state"><span class="ck-sign" aria-hidden="true">{ sign }</span>{ stands }</td>
            <td class="id">{ rule.id }</td>
            <th class="name" scope="row">{ tr(*lang, &format!("check.{}.name", rule.id)) }</th>
            <td class="statement">{ tr(*lang, &format!("check.{}.statement", rule.id)) }</td>
            { needs(*lang, *own, state, rule.needs) }
            <td class="source">{ rule.source }</td>
        </tr>
    }
}

/// The invariant's precondition, and whether it holds given the current settings and the run so far.
fn needs(lang: Lang, own: bool, state: &State, needs: Precondition) -> Html {
    let holds = own && !matches!(state, State::NotApplicable { .. });
    let sign = if holds { "✓" } else { "–" };
    let title = tr(lang, &format!("dock.checks.needs.{}", needs.key()));
    html! {
        <td class="needs" data-holds={holds.to_string()} {title}>
            <span class="ck-sign" aria-hidden="true">{ sign }</span>{ tr(lang, &format!("dock.checks.given.{}", needs.key())) }
        </td>
    }
}

/// An invariant's status as text, with a link to the event that determined it.
fn standing(lang: Lang, state: &State, needs: Precondition, send: &Dispatcher) -> Html {
    match *state {
        State::Holds { checked: 0 } => html! { tr(lang, "dock.checks.unseen") },
        State::Holds { checked } => html! { t(lang, "dock.checks.holds", &[("n", grouped(checked))]) },
        State::Broken { event, partition, node, offset } => {
            let model = send.store().model();
            let place = model.words(|words| {
                let parts = [
                    partition.map(|partition| words.partition(partition)),
                    node.map(|node| words.node(node)),
                    offset.map(|offset| t(lang, "dock.checks.offset", &[("n", offset.to_string())])),
                ];
                parts.into_iter().flatten().collect::<Vec<_>>().join(", ")
            });
            html! { <>{ tr(lang, "dock.checks.broken") }{ " " }{ link(lang, event, send) }{ " " }{ place }</> }
        }
        State::NotApplicable { why } => {
            let title = tr(lang, &format!("dock.checks.needs.{}", needs.key()));
            let (key, event) = match why {
                VoidReason::UncleanElection { event, .. } => ("dock.checks.void.unclean", Some(event)),
                VoidReason::LeaderLostRecords { event, .. } => ("dock.checks.void.lost", Some(event)),
                VoidReason::ForgottenProposal { event, .. } => ("dock.checks.void.forgotten", Some(event)),
                VoidReason::MinIsrUnheardOf { event, .. } => ("dock.checks.void.unheard", Some(event)),
                VoidReason::DroppedReplicaEligible { event, .. } => ("dock.checks.void.dropped", Some(event)),
                VoidReason::TooManyLosses { event } => ("dock.checks.void.losses", Some(event)),
                VoidReason::MinIsrNotEnforced => ("dock.checks.void.min-isr", None),
                VoidReason::Disordered { event } => ("dock.checks.void.disordered", Some(event)),
                VoidReason::NoIdempotence => ("dock.checks.void.idempotence", None),
                VoidReason::NoAcksAll => ("dock.checks.void.acks", None),
                VoidReason::ElrOff => ("dock.checks.void.elr", None),
                VoidReason::MemberForgot { event, .. } => ("dock.checks.void.groups", Some(event)),
                VoidReason::TopicDeleted { event } => ("dock.checks.void.deleted", Some(event)),
                VoidReason::NoIsr => ("dock.checks.void.no-isr", None),
                VoidReason::NoGroups => ("dock.checks.void.no-groups", None),
                VoidReason::ReadsUnconfirmed => ("dock.checks.void.reads", None),
            };
            html! {
                <span {title}>{ tr(lang, key) }{ for event.map(|event| html! { <>{ " " }{ link(lang, event, send) }</> }) }</span>
            }
        }
    }
}

fn link(lang: Lang, event: StepId, send: &Dispatcher) -> Html {
    html! {
        <button class="ck-link" data-testid="check-seek" onclick={send.on_click(TimeMsg::Seek(event))}>
            { t(lang, "dock.checks.event", &[("n", event.0.to_string())]) }
        </button>
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::has;

    #[test]
    fn every_invariant_has_a_name_and_a_statement_in_every_language() {
        let keys = INVARIANTS
            .iter()
            .flat_map(|rule| [format!("check.{}.name", rule.id), format!("check.{}.statement", rule.id)])
            .chain(INVARIANTS.iter().flat_map(|rule| {
                ["given", "needs"].map(|kind| format!("dock.checks.{kind}.{}", rule.needs.key()))
            }));
        let missing: Vec<String> = keys.filter(|key| !Lang::ALL.iter().all(|lang| has(*lang, key))).collect();
        assert_eq!(missing, Vec::<String>::new());
    }

    #[test]
    fn the_english_statement_matches_the_cores() {
        let other: Vec<&str> = INVARIANTS
            .iter()
            .filter(|rule| tr(Lang::English, &format!("check.{}.statement", rule.id)) != rule.statement)
            .map(|rule| rule.id)
            .collect();
        assert_eq!(other, Vec::<&str>::new());
    }

    #[test]
    fn a_violated_invariant_is_shown_even_if_it_does_not_apply_to_the_mode() {
        let broken = State::Broken { event: StepId(7), partition: None, node: None, offset: None };
        let row = InvariantId::Z1 as usize;
        assert!(
            is_shown(row, &broken, Mode::KRaft) && !is_shown(row, &State::Holds { checked: 1 }, Mode::KRaft)
        );
    }

    #[test]
    fn violated_invariants_come_first() {
        let holds = State::Holds { checked: 1 };
        let broken = State::Broken { event: StepId(7), partition: None, node: None, offset: None };
        assert_eq!(order(&[holds, holds, broken, holds]), [2, 0, 1, 3]);
    }

    #[test]
    fn thousands_are_separated() {
        assert_eq!([7, 1234, 1_234_567].map(grouped), ["7", "1\u{202f}234", "1\u{202f}234\u{202f}567"]);
    }
}
