//! The script of a beat from one node's point of view.

use super::{Callout, Message, Phase, Script, Token};
use crate::belief::Belief;
use crate::picture::Paint;
use crate::picture::icons::RECORD;
use crate::picture::place::Place;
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
        for mut message in elsewhere.messages {
            let Message { trip, phase, .. } = message;
            // It has received the request that it answers.
            if is_own(trip.from) || (is_own(trip.to) && phase == Phase::Request) {
                // What the receiver does with it is unknown.
                message.label.take_if(|label| label.subject != trip.from);
                if message.load().is_some() {
                    message.token = Token::Icon(RECORD);
                }
                script.messages.push(message);
                script.cast.extend(trip.to.node());
                script.partitions.extend(trip.from.partition().or(trip.to.partition()));
            }
        }
        for ballot in &script.decisive_ballots {
            let vote = Message::new(ballot.voter, belief.node, Phase::Incoming, Paint::Ok, Api::Vote.name());
            script.messages.push(vote.responding().with(Token::Yes));
        }
        // A process that is down has no logs in the picture, whether or not its disk has lost records.
        if belief.health == Health::Down {
            script.warnings.clear();
            script.callouts.retain(|callout| callout.subject.partition().is_none());
        }
        script.show_vote_requests(stage);
        if script.callouts.is_empty() && script.messages.is_empty() {
            let text = stage.count("belief.unseen", capital(&stage.words.node(belief.node)));
            let text = stage.viewer.rename(&stage.words, &text);
            script.callouts.push(Callout::new(Place::Scene, text, Paint::Heart).outlined());
        }
        script
    }

    /// A voter sees the request that it answers, but not the candidate's tally or log.
    fn show_vote_requests(&mut self, stage: &Stage<'_>) {
        self.log_refusals.clear();
        for ballot in std::mem::take(&mut self.ballots) {
            let is_answer = |message: &&mut Message| {
                message.trip.to.node() == Some(ballot.candidate)
                    && matches!(message.token, Token::Yes | Token::No)
            };
            let Some(answer) = self.messages.iter_mut().find(is_answer) else { continue };
            if let Some(label) = &mut answer.label {
                label.phase = Phase::Answer;
            }
            answer.phase = Phase::Answer;
            let mut request =
                Message::new(answer.trip.to, answer.trip.from, Phase::Question, Paint::Blue, answer.api);
            let text = stage.text(if ballot.is_pre_vote { "ask.pre-vote" } else { "belief.asks-vote" });
            request.label = Some(Callout {
                phase: Phase::Question,
                ..Callout::new(request.trip.from, text, Paint::Blue).outlined()
            });
            self.messages.push(request.with(Token::Question));
        }
    }
}
