//! `component: assignor`: assigns partitions to the members of a group.

use super::{Component, Part};
use crate::command::{Command, Verb, at_most, list, one_of, small};
use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use kraftscope_protocol::group::assignors::{
    Assignment, Member, NamedPartition, Topics, cooperative_sticky, range, round_robin, sticky, uniform,
};
use kraftscope_protocol::id::Text;
use kraftscope_protocol::sort::Order;
use kraftscope_simulator::world::words;

pub(super) const COMPONENT: Component = Component {
    name: "assignor",
    about: "partition assignment among the members of a group",
    verbs: &[
        Verb { usage: "topic NAME partitions=N", about: "Creates a topic." },
        Verb {
            usage: "member ID topics=LIST [instance=ID] [owned=LIST] [generation=N]",
            about: "Adds a member or changes its subscription; owned partitions are written as `t1-0,t1-1`.",
        },
        Verb { usage: "leave ID", about: "Removes a member." },
        Verb {
            usage: "assign STRATEGY [adopt]",
            about: "Prints each member's assignment under range, round-robin, sticky, cooperative-sticky or \
                uniform; with `adopt`, the members own it in the next generation.",
        },
    ],
    new: || Box::new(AssignorPart::default()),
};

type Assignor = fn(&[Member], &Topics) -> Assignment;

const ASSIGNORS: &[(&str, Assignor)] = &[
    ("range", range),
    ("round-robin", round_robin),
    ("sticky", sticky),
    ("cooperative-sticky", cooperative_sticky),
    ("uniform", uniform),
];

/// Maximum number of topics, of partitions per topic, and of members.
const MAX_GROUP_ITEMS: u64 = 200;

#[derive(Debug, Default)]
struct AssignorPart {
    topics: Topics,
    members: Vec<Member>,
}

impl Part for AssignorPart {
    fn run(&mut self, command: &Command<'_>) -> Result<String, String> {
        match command.verb {
            "topic" => {
                let count = command.need("partitions", at_most(MAX_GROUP_ITEMS))? as u16;
                self.topics.insert(command.read(0, words::short)?, count);
            }
            "member" => self.member(command)?,
            "leave" => {
                let id = command.read(0, words::short)?;
                self.members.retain(|member| member.id != id);
            }
            _ => return self.assign(command),
        }
        if self.topics.len() as u64 > MAX_GROUP_ITEMS || self.members.len() as u64 > MAX_GROUP_ITEMS {
            return Err(format!("too many topics or members: the maximum is {MAX_GROUP_ITEMS}"));
        }
        Ok(String::new())
    }
}

impl AssignorPart {
    fn member(&mut self, command: &Command<'_>) -> Result<(), String> {
        let member = Member {
            id: command.read(0, words::short)?,
            instance: command.maybe("instance", words::short)?,
            topics: command.need("topics", list(words::short))?,
            owned: command.or("owned", Vec::new(), list(partition))?,
            generation: command.or("generation", 0, small)?,
        };
        match self.members.iter_mut().find(|known| known.id == member.id) {
            Some(known) => *known = member,
            None => self.members.push(member),
        }
        Ok(())
    }

    fn assign(&mut self, command: &Command<'_>) -> Result<String, String> {
        let name = command.at(0).unwrap_or_default();
        let assignment = one_of(ASSIGNORS)(name)?(&self.members, &self.topics);
        let show = |(id, partitions): &(Text, Vec<NamedPartition>)| {
            let mut sorted = partitions.clone();
            sorted.order();
            let shown: Vec<String> =
                sorted.iter().map(|(topic, partition)| format!("{topic}-{partition}")).collect();
            format!("{id}: {}", if shown.is_empty() { String::from("nothing") } else { shown.join(" ") })
        };
        let lines: Vec<String> = assignment.iter().map(show).collect();
        if command.has("adopt") {
            for (member, (_, partitions)) in self.members.iter_mut().zip(assignment) {
                member.owned = partitions;
                member.generation = member.generation.saturating_add(1);
            }
        }
        Ok(lines.join("\n"))
    }
}

fn partition(text: &str) -> Result<NamedPartition, String> {
    let wrong = || format!("invalid partition '{text}': expected a name like t1-0");
    let (topic, number) = text.rsplit_once('-').ok_or_else(wrong)?;
    Ok((words::short(topic)?, number.parse().map_err(|_| wrong())?))
}
