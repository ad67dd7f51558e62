//! Every message that a scene draws can be clicked, and leads to the packet that the run really sent.

use crate::runs::{self, SMALL};
use kraftscope_core::beats::{self, Beat, Kind, Subject};
use kraftscope_core::history::History;
use kraftscope_core::mode::Mode;
use kraftscope_core::wire::{Api, Fetched, Message};
use kraftscope_scenes::arrow::{Arrow, ArrowId};
use kraftscope_scenes::packet::Packet;
use kraftscope_scenes::{Form, Hit, Layer, Snapshot, Stage};
use kraftscope_tutorials::CHAPTERS;
use kraftscope_words::words::Words;
use kraftscope_words::{Lang, message};

/// The arrows that have a button in a beat's last frame. Checks that a click on any message's line opens a message.
fn arrows(history: &mut History, subject: Subject, beat: &Beat) -> Vec<Arrow> {
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
    let stage = Stage::new(words, subject, (1366.0, 520.0));
    history.seek(beat.from.event);
    let before = Snapshot::of(history.sim(), subject);
    let picture = stage.sample(history, beat, [1.0].into_iter()).remove(0);
    let ends = (!beat.is_lapse()).then(|| (before, Snapshot::of(history.sim(), subject)));
    for item in picture.painted().iter().filter(|item| item.layer == Layer::Trail && !item.title.is_empty()) {
        let Form::Curve(line) = item.shapes[0].form else { continue };
        let hit = picture
            .targets
            .iter()
            .rfind(|target| target.area.contains(line.at(0.4)))
            .map(|target| target.hit);
        assert!(matches!(hit, Some(Hit::Flight(_))), "{} in {beat:?}", item.title);
    }
    for label in picture.painted().iter().filter(|item| item.layer == Layer::Label) {
        let Form::Box(area, _) = label.shapes[0].form else { continue };
        if let Some(Hit::Flight(id)) =
            picture.targets.iter().rfind(|target| target.area == area).map(|target| target.hit)
        {
            let arrow = stage
                .arrow(ArrowId::of(id).expect("an id"), beat, ends.as_ref(), beat.to.time)
                .expect("an arrow");
            assert!(label.owner.is_none() || [arrow.from, arrow.to].contains(&label.owner), "{arrow:?}");
        }
    }
    let buttons = picture.targets.iter().filter(|target| !target.label.is_empty());
    let ids =
        buttons.filter_map(|target| if let Hit::Flight(id) = target.hit { ArrowId::of(id) } else { None });
    ids.map(|id| stage.arrow(id, beat, ends.as_ref(), beat.to.time).expect("an arrow")).collect()
}

/// Why an arrow may have no packet: a request waits for a connection or a controller, or a write has `acks=0`.
fn may_be_unsent(arrow: &Arrow, beat: &Beat) -> bool {
    match Api::from_name(arrow.api) {
        Some(Api::Vote | Api::AlterPartition) => arrow.is_request,
        Some(Api::Produce) => !arrow.is_request && beat.kind == Kind::Reject,
        _ => false,
    }
}

fn is_drawn_as(packet: &Packet, arrow: &Arrow, beat: &Beat) -> bool {
    // A leader that has not asked for a new ISR learns it like any other metadata.
    let is_update = beat.kind == Kind::Isr && ["Fetch", "LeaderAndIsr"].contains(&packet.api());
    let is_same_kind =
        packet.api() == arrow.api && (packet.is_request() == arrow.is_request || beat.is_lapse());
    arrow.from.is_none_or(|from| from == packet.flight.from)
        && arrow.to.is_none_or(|to| to == packet.flight.to)
        && (is_same_kind || is_update)
}

#[test]
fn every_drawn_message_resolves_to_its_packet_in_runs_with_random_faults() {
    let mut wrong = Vec::new();
    let mut resolved = 0;
    let mut unsent = 0;
    let seeds = test_support::fixed_sample(1..=4, 1);
    for (mode, seed) in Mode::ALL.into_iter().flat_map(|mode| seeds.iter().map(move |seed| (mode, *seed))) {
        let (mut history, stretch) = runs::with_faults(mode, seed);
        for subject in Subject::all(&history.sim().view(0), 1) {
            for beat in beats::between(&history, subject, stretch, false) {
                for arrow in arrows(&mut history, subject, &beat) {
                    match arrow.packet(&history) {
                        Some(packet) if is_drawn_as(&packet, &arrow, &beat) => resolved += 1,
                        None if may_be_unsent(&arrow, &beat) => unsent += 1,
                        found => wrong.push(format!("{mode} {seed} {:?}: {arrow:?} is {found:?}", beat.kind)),
                    }
                }
            }
        }
    }
    println!("{resolved} arrows have a packet, and {unsent} were not sent");
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert!(resolved > 250 * seeds.len() && unsent * 50 < resolved);
}

#[test]
fn every_message_in_a_lesson_resolves_to_its_packet() {
    let mut wrong = Vec::new();
    for chapter in test_support::sample(CHAPTERS, 6) {
        let lesson = chapter.lesson(Lang::English).unwrap();
        for (number, card) in lesson.cards.iter().enumerate().filter(|(_, card)| !card.script.is_empty()) {
            let mut history = lesson.history(number).unwrap();
            let stretch = runs::play(&mut history, &card.script.join(";"));
            let (subject, _) = lesson.scene(number, &history.names()).unwrap();
            for beat in beats::between(&history, subject, stretch, false) {
                for arrow in arrows(&mut history, subject, &beat) {
                    let found = arrow.packet(&history);
                    if !found.as_ref().map_or(may_be_unsent(&arrow, &beat), |candidate| {
                        is_drawn_as(candidate, &arrow, &beat)
                    }) {
                        wrong.push(format!(
                            "{} {number} {:?}: {arrow:?} is {found:?}",
                            chapter.name, beat.kind
                        ));
                    }
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn a_fetch_has_the_offset_on_its_label_and_leads_to_its_response_and_back() {
    let mut history = runs::cluster(Mode::KRaft, 1, SMALL);
    let beats = runs::story(&mut history, "partition orders-0", "send producer-1 orders-0 - 1; run 1s");
    for (kind, offset, records) in [(Kind::Replicate, 0, 1), (Kind::Commit, 1, 0)] {
        let beat = beats.iter().find(|beat| beat.kind == kind).unwrap();
        let arrow =
            arrows(&mut history, beat.subject, beat).into_iter().find(|arrow| arrow.is_request).unwrap();
        let request = arrow.packet(&history).unwrap();
        let Some(Message::FetchRequest(body)) = request.message() else { panic!("{request:?}") };
        assert_eq!(body.partitions[0].fetch_offset.0, offset);
        let response = request.counterpart(&history).unwrap();
        let Some(Message::FetchResponse(body)) = response.message() else { panic!("{response:?}") };
        assert!(matches!(&body.partitions[0].data, Fetched::Records(found) if found.len() == records));
        assert_eq!(response.counterpart(&history).unwrap().id, request.id);
    }
}

#[test]
fn every_kind_of_message_in_a_run_is_explained_and_every_response_has_its_request() {
    for mode in Mode::ALL {
        let (mut history, _) = runs::with_faults(mode, 1);
        let words = Words { lang: Lang::English, mode, topics: &history.names() };
        let mut seen = Vec::new();
        history.seek(Default::default());
        while history.event() < history.end() && history.step().is_some() {
            for (_, id, _) in
                history.sim().queue().packets().filter(|packet| packet.2.cause == history.event())
            {
                let packet = Packet::pending(history.sim(), id).unwrap();
                let kind = (packet.api(), packet.is_request(), packet.flight.to.kind());
                if seen.contains(&kind) {
                    continue;
                }
                let Some(body) = packet.message() else { continue };
                seen.push(kind);
                let sections = message::sections(&words, body);
                assert!(!format!("{sections:?}").contains("touch."), "{sections:?}");
                assert!(!message::purpose(&words, packet.api()).starts_with("api."), "{kind:?}");
                // A ZooKeeper server can close a connection unasked.
                if !packet.is_request() && packet.api() != Api::ZkClose.name() {
                    let request = packet.counterpart(&history).unwrap_or_else(|| panic!("{}", packet.api()));
                    assert_eq!(
                        request.counterpart(&history).map(|counterpart| counterpart.id),
                        Some(id),
                        "{kind:?}"
                    );
                }
            }
        }
        assert!(seen.len() > 15, "{seen:?}");
    }
}
