//! The rounds of questions that a link can name. A round is an exercise, and its screen has its state.

use crate::address::Place;
use crate::i18n::{Lang, t, tr};
use kraftscope_tutorials::Chapter;
use kraftscope_tutorials::drill::{Drill, Rule};
use std::fmt;

/// The lessons that teach a rule, each with the drill that practises it. The core course has only level 1.
const LESSON_DRILLS: [(&str, Rule, u8); 14] = [
    ("02-election", Rule::Vote, 1),
    ("03-leader-dies", Rule::Leader, 1),
    ("04-isr", Rule::HighWatermark, 1),
    ("05-acknowledged-and-lost", Rule::Truncation, 1),
    ("06-epochs-all-the-way-down", Rule::Truncation, 2),
    ("07-last-replica-standing", Rule::Leader, 2),
    ("08-unclean-election", Rule::Leader, 1),
    ("09-zombie-leader", Rule::Truncation, 1),
    ("12-why-not-raft-per-partition", Rule::HighWatermark, 2),
    ("13-zombie-controllers", Rule::Vote, 2),
    ("15-acks", Rule::Acknowledgement, 1),
    ("31-rolling-restart", Rule::Leader, 1),
    ("33-min-isr-across-sites", Rule::Acknowledgement, 3),
    ("34-broken-link", Rule::Isr, 2),
];

/// The node that the student plays in a story.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// A controller, through an election with a split vote.
    Controller,
    /// A leader, while a follower falls behind and returns.
    Leader,
    /// A follower, through a failover.
    Follower,
}

impl Role {
    /// All roles, in the order of the list.
    pub const ALL: [Role; 3] = [Role::Controller, Role::Leader, Role::Follower];

    /// The story's name in links and keys.
    pub const fn name(self) -> &'static str {
        match self {
            Role::Controller => "play-controller",
            Role::Leader => "play-leader",
            Role::Follower => "play-follower",
        }
    }

    /// The role in the story with this name.
    pub fn parse(name: &str) -> Option<Role> {
        Role::ALL.into_iter().find(|role| role.name() == name)
    }
}

/// What a round asks about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RoundKind {
    /// One rule at one level.
    Drill(Drill),
    /// Only the question with this index in a drill, as a class sees it. The third one is named `vote-2-q3`.
    Single(Drill, u32),
    /// The rules and lesson questions that the student needs most.
    Revision,
    /// The questions of this lesson that the student missed.
    Missed(&'static Chapter),
    /// The decisions of one node in one run.
    Story(Role),
}

impl RoundKind {
    /// Reads the name in a link.
    pub fn parse(name: &str) -> Option<RoundKind> {
        if name == "revision" {
            return Some(RoundKind::Revision);
        }
        if let Some((drill, number)) = name.rsplit_once("-q")
            && let Ok(drill) = drill.parse()
        {
            return Some(RoundKind::Single(drill, number.parse::<u16>().ok()?.checked_sub(1)?.into()));
        }
        let story = Role::parse(name).map(RoundKind::Story);
        story.or(Chapter::named(name).map(RoundKind::Missed)).or(name.parse().ok().map(RoundKind::Drill))
    }

    /// The drill that practises this lesson, if it teaches one of the rules.
    pub fn drill_of(chapter: &Chapter) -> Option<RoundKind> {
        let &(_, rule, level) = LESSON_DRILLS.iter().find(|(name, ..)| *name == chapter.name)?;
        Some(RoundKind::Drill(Drill { rule, level }))
    }

    /// The link that continues an unfinished round of this kind, or else starts one.
    pub fn place(self) -> Place {
        Place::Drill(self.to_string(), None)
    }

    /// The title in lists and summaries.
    pub fn title(self, lang: Lang) -> String {
        match self {
            RoundKind::Drill(Drill { rule, level }) => t(
                lang,
                "round.drill",
                &[("rule", rule_title(lang, rule)), ("level", tr(lang, &format!("drill.level.{level}")))],
            ),
            RoundKind::Single(drill, _) => RoundKind::Drill(drill).title(lang),
            RoundKind::Revision => tr(lang, "round.revision"),
            RoundKind::Missed(chapter) => chapter.title(lang).to_owned(),
            RoundKind::Story(role) => tr(lang, &format!("story.{}", role.name())),
        }
    }
}

impl fmt::Display for RoundKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            RoundKind::Drill(drill) => drill.fmt(f),
            RoundKind::Single(drill, index) => write!(f, "{drill}-q{}", index + 1),
            RoundKind::Revision => f.write_str("revision"),
            RoundKind::Missed(chapter) => f.write_str(chapter.name),
            RoundKind::Story(role) => f.write_str(role.name()),
        }
    }
}

/// A rule's short title.
pub fn rule_title(lang: Lang, rule: Rule) -> String {
    tr(lang, &format!("drill.rule.{}", rule.name()))
}
