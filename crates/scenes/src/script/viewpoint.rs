//! The script of a beat from one node's point of view.

use super::{Badge, Callout, Message, Phase, Script};
use crate::belief::Belief;
use crate::picture::Paint;
use crate::place::Place;
use crate::{Snapshot, Stage};
use kraftscope_core::beats::Beat;
use kraftscope_core::view::Health;
use kraftscope_core::wire::Api;
use kraftscope_words::capital;

impl Script {
    /// What the node does, and the messages that it sends, without their effect on the receiver.
    pub(super) fn seen_by(
        belief: &Belief,
        stage: &Stage<'_>,
        beat: &Beat,
        before: &Snapshot,
        after: &Snapshot,
    ) -> Script {
        let (own, arrivals) = beat.parts.iter().cloned().partition(|part| belief.does(part));
        let write = |parts| Script::whole(stage, &Beat { parts, ..beat.clone() }, before, after);
        let mut script = write(own);
        let elsewhere = write(arrivals);
        let is_own = |place: Place| place.node() == Some(belief.node);
        for message in elsewhere.messages {
            let Message { trip, phase, .. } = message;
            // It has received the request that it answers.
            if is_own(trip.from) || (is_own(trip.to) && phase == Phase::Request) {
                script.messages.push(message);
                let words =
                    elsewhere.callouts.iter().filter(|it| it.subject == trip.from && it.phase == phase);
                script.callouts.extend(words.cloned());
                script.cast.extend(trip.to.node());
                script.partitions.extend(trip.from.partition().or(trip.to.partition()));
            }
        }
        for ballot in &script.decisive_ballots {
            let vote = Message::new(ballot.voter, belief.node, Phase::Incoming, Paint::Ok, Api::Vote.name());
            script.messages.push(vote.responding().with(Badge::Yes));
        }
        // A process that is down has no logs in the picture, whether or not its disk has lost records.
        if belief.health == Health::Down {
            script.warnings.clear();
            script.callouts.retain(|callout| callout.subject.partition().is_none());
        }
        // A voter sees neither the candidate's tally nor its log.
        script.ballots.clear();
        script.log_refusals.clear();
        if script.callouts.is_empty() && script.messages.is_empty() {
            let text = stage.count("belief.unseen", capital(&stage.words.node(belief.node)));
            let text = stage.viewer.rename(&stage.words, &text);
            script.callouts.push(Callout::new(Place::Scene, text, Paint::Heart).outlined());
        }
        script
    }
}
