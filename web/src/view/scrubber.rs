//! The scrubber: the run's time as a slider, with marks for faults and their consequences, and the menu of its branches.

use super::overlay::branch_button;
use super::props::Dispatcher;
use crate::i18n::{Lang, tr};
use crate::model::{Model, TimeMsg};
use crate::platform::{dom, focus};
use crate::run::sending::is_send;
use crate::run::session::is_external;
use kraftscope_core::time::Time;
use kraftscope_core::world::action::Action;
use std::cell::Cell;
use yew::prelude::*;

/// Only this many of the latest actions are marked.
const MAX_FAULTS: usize = 40;
/// The share of the width, in percent, that one character of a label takes on a laptop.
const PERCENT_PER_CHAR: f64 = 0.65;

/// A point on the scrubber.
#[derive(Clone, Debug, PartialEq)]
struct Flag {
    time: Time,
    label: String,
    /// Otherwise it marks a consequence.
    is_action: bool,
    is_fault: bool,
}

/// The time at the right edge. It grows in steps, so that the marks hold still during playback.
fn extent(end: Time) -> Time {
    Time(
        std::iter::successors(Some(15_000_000_u64), |micros| micros.checked_mul(2))
            .find(|micros| *micros > end.0)
            .unwrap_or(u64::MAX),
    )
}

/// The latest time of the run. A wait ends after its last event.
fn reached(model: &Model) -> Time {
    model.session.end_time().max(model.player.time())
}

fn flags(model: &Model) -> Vec<Flag> {
    let mut flags = Vec::new();
    for together in model.session.shown_interventions().chunk_by(|one, next| one.time == next.time).rev() {
        let time = together[0].time;
        let done: Vec<Action> =
            together.iter().map(|done| done.action).filter(|it| !is_external(it)).collect();
        if done.is_empty() {
            continue;
        }
        let is_fault = done.iter().any(Action::is_fault);
        // The name of a send would take the room of the fault that follows it.
        let labels = if done.iter().copied().all(is_send) {
            vec![String::new()]
        } else {
            model.words(|words| model.session.labels(words, time, &done))
        };
        for label in labels.into_iter().rev().take(MAX_FAULTS - flags.len()) {
            flags.push(Flag { time, label, is_action: true, is_fault });
        }
        if flags.len() >= MAX_FAULTS {
            break;
        }
    }
    flags.reverse();
    let first = flags.first().map(|flag| flag.time);
    for (mark, kind) in model.session.marks().milestones().iter().filter(|(mark, _)| {
        first.is_some_and(|first| first <= mark.time) && mark.event > model.session.first_event()
    }) {
        let flag = Flag {
            time: mark.time,
            label: tr(model.lang, &format!("scrubber.{kind}")),
            is_action: false,
            is_fault: false,
        };
        flags.insert(flags.partition_point(|other| other.time <= flag.time), flag);
    }
    flags
}

/// The scrubber of the displayed run.
pub(super) fn scrubber(model: &Model, send: &Dispatcher) -> Html {
    let extent = extent(reached(model));
    // Almost any action cuts off a future that was simulated ahead. *Timeline* lists that branch too.
    let branch_count = if model.session.has_actions_elsewhere() { model.session.branch_count() } else { 1 };
    html! { <Scrubber lang={model.lang} {extent} flags={flags(model)} {branch_count} send={send.clone()} /> }
}

#[derive(Clone, Debug, PartialEq, Properties)]
struct ScrubberProps {
    lang: Lang,
    extent: Time,
    flags: Vec<Flag>,
    branch_count: usize,
    send: Dispatcher,
}

/// The thumb moves every frame, outside the virtual DOM.
#[component]
fn Scrubber(ScrubberProps { lang, extent, flags, branch_count, send }: &ScrubberProps) -> Html {
    let node = use_node_ref();
    let extent = *extent;
    let percent = move |time: Time| time.0 as f64 / extent.0 as f64 * 100.0;
    let input = node.clone();
    let frame = use_node_ref();
    let track = frame.clone();
    let frames = send.store().frames.clone();
    use_effect_with(extent, move |_| {
        // A new extent changes the share that has been played, even at the same time.
        let is_rescaled = Cell::new(true);
        let guard = frames.subscribe(move |tick| {
            if dom::set_value(&input, &(tick.time.0 / 1000).to_string()) | is_rescaled.take() {
                dom::set_attribute(&input, "aria-valuetext", &tick.time.to_string());
                dom::set_style(&track, "--played", &format!("{:.1}%", percent(tick.time)));
            }
        });
        move || drop(guard)
    });
    let own = send.clone();
    let oninput = move |event: InputEvent| {
        let time = Time(dom::typed(&event).parse::<u64>().unwrap_or_default() * 1000);
        let end = reached(&own.store().model());
        own.now(TimeMsg::Pause);
        own.now(TimeMsg::SeekTime(time.min(end)));
    };
    let own = send.clone();
    // A screen reader would speak the time of every frame.
    let onfocus = move |event: FocusEvent| {
        if focus::is_visible(&event) {
            own.now(TimeMsg::Pause);
        }
    };
    let mut free_from = 0.0;
    let flag = |Flag { time, label, is_action, is_fault }: &Flag| {
        let left = percent(*time);
        let width = crate::widgets::columns(label) as f64 * PERCENT_PER_CHAR + 1.0;
        let has_space = left >= free_from && left + width <= 100.0;
        if has_space {
            free_from = left + width;
        }
        html! { <span class="scrubber-flag" data-testid="scrubber-flag" data-action={is_action.to_string()} data-fault={is_fault.to_string()} style={format!("left:{left:.2}%")}>{ if has_space { label.as_str() } else { "" } }</span> }
    };
    html! {
        <div class="scrubber" ref={frame}>
            <input type="range" data-testid="scrubber" ref={node} aria-label={tr(*lang, "transport.label")}
                min="0" max={(extent.0 / 1000).to_string()} {oninput} {onfocus} />
            <div class="scrubber-flags" aria-hidden="true">{ flags.iter().map(flag).collect::<Html>() }</div>
            if *branch_count > 1 { { branch_button(*lang, "branch-menu", *branch_count, send) } }
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activities::open::OpenMsg;
    use crate::model::ActMsg;

    #[test]
    fn a_fault_of_a_site_has_one_mark_and_a_notice_that_name_the_site() {
        let mut model = Model::sample();
        model.send(OpenMsg::Text(
            "release 4.2\n\
            seed 1\n\
            controllers 3\n\
            brokers 4\n\
            site east broker-1 broker-2 controller-1 producer-1\n\
            site west broker-3 broker-4 controller-2 producer-2\n\
            site north controller-3\n\
            distance east west 6ms\n\
            distance east north 15ms\n\
            distance west north 15ms\n\
            topic orders partitions 1 replicas 4 min.insync.replicas 2 first-broker 1\n\
            topic audit partitions 1 replicas 4 min.insync.replicas 2 first-broker 3\n\
            producer topics orders\n\
            producer topics audit acks 1\n\
            ----\n\
            until ready\n"
                .into(),
        ));
        for (line, label) in [
            ("cut site:east site:west", "The link fails between sites east and west"),
            ("crash site:east", "Site east loses power"),
            ("start site:east", "Site east starts again"),
        ] {
            model.send(ActMsg::Line("run 1s".into()));
            model.send(ActMsg::Line(line.into()));
            assert_eq!(model.notice().expect("a notice").args[0].1, format!("{label}."));
            assert_eq!(flags(&model).iter().rfind(|flag| flag.is_action).expect("a mark").label, label);
        }
        assert_eq!(flags(&model).iter().filter(|flag| flag.is_action).count(), 3);
    }

    #[test]
    fn the_faults_of_one_instant_share_a_mark_and_a_repair_is_no_fault() {
        let mut model = Model::sample();
        for line in ["acks producer-1 1", "crash broker-2", "crash broker-3", "run 1s", "start broker-2"] {
            model.send(ActMsg::Line(line.into()));
        }
        let marked: Vec<Flag> = flags(&model).into_iter().filter(|flag| flag.is_action).collect();
        assert_eq!(marked[0].label, "Brokers 2 and 3 crash");
        assert_eq!(marked.iter().map(|flag| flag.is_fault).collect::<Vec<_>>(), [true, false]);
    }

    #[test]
    fn a_crash_is_marked_with_its_consequences_and_undo_removes_them() {
        let mut model = Model::sample();
        assert_eq!(flags(&model), []);
        for line in ["crash broker-1", "run 20s"] {
            model.send(ActMsg::Line(line.into()));
        }
        let marked = flags(&model);
        let labels: Vec<_> =
            marked.iter().filter(|flag| !flag.is_action).map(|flag| flag.label.as_str()).collect();
        assert!(
            marked[0].is_fault && labels.contains(&"fenced") && labels.contains(&"new leader"),
            "{marked:?}"
        );
        model.send(ActMsg::Undo);
        assert_eq!(flags(&model), []);
    }
}
