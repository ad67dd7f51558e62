//! The code that runs in the web worker. It searches for a counterexample, shrinks it and reports its progress. It also
//! generates exports, grades answers ([`grading`]), plays incidents ([`oncall`]) and judges rules ([`labs`]).
//!
//! It works in slices and yields to the event loop between them, so that its messages are delivered.

pub mod export;
pub mod grading;
pub mod homework;
pub mod import;
pub mod labs;
pub mod oncall;
pub mod plan;
pub mod report;
pub mod search;

use gloo_timers::callback::Timeout;
use js_sys::Date;
use kraftscope_core::check::VoidReason;
use kraftscope_search::fault::Fault;
use kraftscope_search::hunt::{Found, Hunt, HuntSpec, HuntState};
use kraftscope_search::shrink::Shrink;
use kraftscope_search::violation::Excuse;
use search::{Finding, SearchProgress, SearchQuery, SearchReport, ShrinkProgress};
use serde::Serialize;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

/// The milliseconds of work between yields, and so between messages to the page.
const SLICE_MS: f64 = 150.0;
/// The number of events between checks of the clock.
const SLICE_EVENTS: u64 = 5_000;

/// Starts listening for requests.
pub fn start() {
    let Ok(scope) = js_sys::global().dyn_into::<DedicatedWorkerGlobalScope>() else { return };
    let mut desk = oncall::Desk::default();
    let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
        let text = event.data().as_string().unwrap_or_default();
        if let Ok(request) = serde_json::from_str(&text) {
            return tell(&desk.handle(request));
        }
        if let Ok(request) = serde_json::from_str(&text) {
            return tell(&labs::handle(request));
        }
        if let Ok(request) = serde_json::from_str(&text) {
            return post_file(export::make(request));
        }
        if let Ok(request) = serde_json::from_str(&text) {
            return grading::handle(request, tell);
        }
        if let Ok(request) = serde_json::from_str(&text) {
            return tell(&import::answer(&request));
        }
        if let Ok(request) = serde_json::from_str(&text) {
            return tell(&plan::handle(request));
        }
        let hunt =
            serde_json::from_str::<SearchQuery>(&text).map_err(|error| error.to_string()).and_then(hunt);
        match hunt {
            Ok(hunt) => search(hunt, Date::now()),
            Err(why) => tell(&SearchReport::Refused(why)),
        }
    });
    scope.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
    on_message.forget();
    tell(&SearchReport::Ready);
}

fn hunt(query: SearchQuery) -> Result<Hunt, String> {
    let faults: Result<Vec<Fault>, String> = query.faults.iter().map(|name| Fault::parse(name)).collect();
    Hunt::new(HuntSpec {
        mode: query.mode,
        acks: query.acks,
        min_isr: query.min_isr,
        unclean: query.unclean,
        release: query.release,
        switches: query.switch.into_iter().collect(),
        faults: faults?,
        seed: query.seed,
    })
}

/// Runs one slice of the search and schedules the next.
fn search(mut hunt: Hunt, began: f64) {
    let slice = Date::now();
    while Date::now() - slice < SLICE_MS {
        if let HuntState::Found(found) = hunt.advance(SLICE_EVENTS) {
            let shrink = Shrink::new(&found);
            return shorten(shrink, *found, hunt.progress().seeds);
        }
    }
    let progress = hunt.progress();
    let seconds = ((Date::now() - began) / 1000.0).max(0.001);
    tell(&SearchReport::Searching(SearchProgress {
        seeds: progress.seeds,
        events: progress.events,
        rate: progress.events as f64 / seconds,
    }));
    Timeout::new(0, move || search(hunt, began)).forget();
}

/// Runs one slice of shrinking and schedules the next.
fn shorten(mut shrink: Shrink, found: Found, seeds: u64) {
    let slice = Date::now();
    while Date::now() - slice < SLICE_MS {
        if shrink.advance(SLICE_EVENTS) {
            return tell(&SearchReport::Found(finding(&shrink, &found, seeds)));
        }
    }
    let so_far = shrink.finding();
    tell(&SearchReport::Shrinking(ShrinkProgress {
        rule: so_far.violation.rule.to_owned(),
        left: so_far.steps,
        tried: so_far.tried as u32,
    }));
    Timeout::new(0, move || shorten(shrink, found, seeds)).forget();
}

fn finding(shrink: &Shrink, found: &Found, seeds: u64) -> Finding {
    let finding = shrink.finding();
    Finding {
        rule: finding.violation.rule.to_owned(),
        text: finding.scenario_text.clone(),
        event: finding.violation.event.0,
        steps: finding.steps,
        seed: found.seed,
        seeds,
        excuse: finding.violation.excuse.map(|excuse| reason(excuse).to_owned()),
    }
}

const fn reason(excuse: Excuse) -> &'static str {
    match excuse {
        Excuse::AcksOne
        | Excuse::Void(
            VoidReason::NoAcksAll
            | VoidReason::NoIdempotence
            | VoidReason::Disordered { .. }
            | VoidReason::ElrOff
            | VoidReason::NoIsr
            | VoidReason::NoGroups
            | VoidReason::ReadsUnconfirmed
            | VoidReason::MinIsrNotEnforced,
        ) => "acks",
        Excuse::Void(VoidReason::DroppedReplicaEligible { .. }) => "dropped",
        Excuse::Void(VoidReason::TooManyLosses { .. } | VoidReason::MemberForgot { .. }) => "losses",
        Excuse::Void(VoidReason::TopicDeleted { .. }) => "deleted",
        Excuse::Void(VoidReason::UncleanElection { .. }) => "unclean",
        Excuse::Void(VoidReason::LeaderLostRecords { .. }) => "lost",
        Excuse::Void(VoidReason::ForgottenProposal { .. }) => "forgotten",
        Excuse::Void(VoidReason::MinIsrUnheardOf { .. }) => "unheard",
    }
}

/// Posts a file's bytes, or an error message, to the page.
fn post_file(made: Result<Vec<u8>, String>) {
    let Ok(scope) = js_sys::global().dyn_into::<DedicatedWorkerGlobalScope>() else { return };
    let made = made.map_or_else(JsValue::from, |bytes| js_sys::Uint8Array::from(bytes.as_slice()).into());
    let _ = scope.post_message(&made);
}

fn tell(what: &impl Serialize) {
    let Ok(scope) = js_sys::global().dyn_into::<DedicatedWorkerGlobalScope>() else { return };
    let text = serde_json::to_string(what).unwrap_or_default();
    let _ = scope.post_message(&JsValue::from(text));
}
