//! Which turning points the captions of beats state by themselves.

use crate::caption::distinct;
use kraftscope_core::account::Turn;
use kraftscope_core::beats::{Beat, Part};
use kraftscope_core::id::{NodeId, NodeList, TopicPartition};
use kraftscope_core::note::Note;

/// The most members that get a sentence each for their new partitions.
const MAX_OWNERS: usize = 3;

/// Whether the sentence `beat.<key>` states this turning point of its beat.
pub(super) fn is_stated(key: &str, beat: &Beat, turn: &Turn) -> bool {
    let family = key.split('.').next().unwrap_or_default();
    // Most sentences are about the beat's first fact.
    let first = beat.main().next();
    let is_first_at = |node: NodeId| first.is_some_and(|part| part.node == Some(node));
    let is_first_in = |partition: TopicPartition| first.and_then(Part::partition) == Some(partition);
    let is_actor = |node: NodeId| beat.main().any(|part| part.node == Some(node));
    match (turn, family) {
        (Turn::Leader { .. }, "leader") if key.ends_with(".several") => true,
        (Turn::Leader { partition, leader }, "leader") => {
            is_first_in(*partition) && first.is_some_and(|part| elects(part, *leader))
        }
        (Turn::Leader { partition, leader }, "elected") => is_first_in(*partition) && is_actor(*leader),
        (Turn::Leaderless { partition }, "leaderless") => is_first_in(*partition),
        (Turn::StepDown { partition, leader, .. }, "resign") => is_first_in(*partition) && is_actor(*leader),
        (Turn::StepDown { partition, leader, .. }, "ballot") => {
            key == "ballot.steps-down"
                && is_first_in(*partition)
                && beat.deposed_ballots().any(|part| part.node == Some(*leader))
        }
        (Turn::Isr { left, joined, .. }, "fence") => {
            key != "fence" && joined.is_empty() && are_fenced(beat, *left)
        }
        (Turn::Isr { partition, .. }, "isr") => {
            key.ends_with(".several") || (key != "isr" && is_first_in(*partition))
        }
        (Turn::TransactionTimeout { .. }, "") => {
            matches!(first.and_then(Part::note), Some(Note::TransactionTimedOut { .. }))
        }
        (Turn::Controller(node), "activate") => is_actor(*node),
        (Turn::Owner { group, owner, .. }, "assign") => {
            let is_of_group =
                |note| matches!(note, Note::PartitionAssigned { group: own, .. } if own == *group);
            // One sentence about several members does not say who gets what. For many, that would take too long.
            let members = distinct(beat.main().map(|part| part.node)).len();
            is_actor(*owner)
                && !(2..=MAX_OWNERS).contains(&members)
                && first.and_then(Part::note).is_some_and(is_of_group)
        }
        (Turn::Truncation { partition, broker, .. }, "truncate") => {
            is_first_in(*partition)
                && (is_first_at(*broker) || key.ends_with("several") || key.ends_with("alike"))
        }
        (Turn::Exit { client, .. }, "producer-fenced") => is_first_at(*client),
        _ => false,
    }
}

fn elects(part: &Part, broker: NodeId) -> bool {
    match part.note() {
        Some(Note::LeaderElected { leader, .. }) => leader == broker,
        _ => part.node == Some(broker),
    }
}

fn are_fenced(beat: &Beat, brokers: NodeList) -> bool {
    let is_fenced = |node| {
        beat.main()
            .any(|part| matches!(part.note(), Some(Note::BrokerFenced { broker, .. }) if broker == node))
    };
    brokers.iter().all(is_fenced)
}
