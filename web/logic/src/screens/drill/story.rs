//! A story: one run, seen as one node, that stops just before each of the node's decisions.
//!
//! Left out: the checks that every request goes through, such as whether a write is valid or a duplicate.

use super::listed::ListedQuestion;
use crate::activities::exercise::excerpt;
use crate::address::round::Role;
use crate::model::Model;
use crate::model::excursion::{Bounds, Excursion};
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::decision::{Conclusion, Decision};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, StepId, TopicPartition};
use kraftscope_tutorials::Lesson;
use kraftscope_tutorials::drill::Question;
use kraftscope_words::Sign;
use std::rc::Rc;

/// Divides a story's scenario into its preparation and the part that is played.
const START: &str = "# The story starts here.";

/// A decision as a question.
#[derive(Clone, Debug)]
pub enum Stop {
    Figure(Rc<Question>),
    Listed(Rc<ListedQuestion>),
}

impl Stop {
    pub(super) fn decision(&self) -> &Decision {
        match self {
            Stop::Figure(question) => &question.decision,
            Stop::Listed(question) => &question.decision,
        }
    }
}

#[derive(Debug)]
pub struct Story {
    pub node: NodeId,
    pub stops: Vec<Stop>,
    history: History,
    subject: Subject,
    start: StepId,
}

impl Story {
    pub(super) fn run(role: Role) -> Result<Story, String> {
        let partition = Subject::Partition(TopicPartition::default());
        let (text, node, subject) = match role {
            Role::Controller => {
                (include_str!("../../../../stories/controller.txt"), NodeId::controller(3), Subject::Quorum)
            }
            Role::Leader => (include_str!("../../../../stories/leader.txt"), NodeId::broker(1), partition),
            Role::Follower => {
                (include_str!("../../../../stories/follower.txt"), NodeId::broker(3), partition)
            }
        };
        let (preparation, script) = text.split_once(START).unwrap_or((text, ""));
        let mut history = History::from_text(preparation).map_err(|error| error.to_string())?;
        let start = history.event();
        Lesson::play(&mut history, &script.trim().lines().map(str::to_owned).collect::<Vec<_>>())?;
        let mut stops: Vec<Stop> = Vec::new();
        for decision in history.decisions(start.next()..history.end().next()) {
            let is_idle = decision.conclusion == Conclusion::AllCommitted;
            if decision.node != node
                || is_idle
                || stops.iter().any(|stop| repeats(&decision, stop.decision()))
            {
                continue;
            }
            let figure = Question::at(&history, &decision).map(Rc::new).map(Stop::Figure);
            stops.extend(
                figure.or_else(|| ListedQuestion::of(&history, decision).map(Rc::new).map(Stop::Listed)),
            );
        }
        Ok(Story { node, stops, history, subject, start })
    }

    /// Puts the events that lead to the stop at this position on the stage. After the last stop, they lead to the end.
    pub(super) fn stage(&self, position: usize, model: &mut Model) {
        let before =
            |position: usize| self.stops.get(position).map(|stop| StepId(stop.decision().event.0 - 1));
        let event = position
            .checked_sub(1)
            .and_then(|last| self.revealed(last).or(before(last)))
            .unwrap_or(self.start);
        let start = Some(Position { event, time: self.history.time_of(event).unwrap_or_default() });
        let excerpt = Excursion {
            bounds: Bounds { start, end: before(position).or(Some(self.history.end())) },
            hidden: Rc::new(vec![Sign::Readers, Sign::Elr]),
            viewpoint: Some(self.node),
            ..Excursion::default()
        };
        excerpt::show_excerpt(model, self.history.clone(), self.subject, excerpt, None);
    }

    /// Lets the picture catch up with the answer at this position.
    pub(super) fn reveal(&self, position: usize, model: &mut Model) {
        if let Some(event) = self.revealed(position) {
            excerpt::extend_excerpt(model, event);
        }
    }

    /// The event that moves the high watermark which a stop asks for, unless it also answers the next stop.
    fn revealed(&self, position: usize) -> Option<StepId> {
        let decision = self.stops.get(position)?.decision();
        let is_separate =
            self.stops.get(position + 1).is_none_or(|next| next.decision().event > decision.event);
        (decision.conclusion == Conclusion::WatermarkAdopted && is_separate).then_some(decision.event)
    }
}

/// Whether a decision asks nothing new. The periodic check of a follower differs only in its times until it fails.
fn repeats(decision: &Decision, earlier: &Decision) -> bool {
    decision.conclusion == earlier.conclusion
        && decision.subject == earlier.subject
        && (decision.checks == earlier.checks || decision.conclusion == Conclusion::StaysIn)
}
