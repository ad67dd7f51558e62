//! Which turning points belong to the story of a scene.

use kraftscope_core::account::{Access, Reader, Service, Turn};
use kraftscope_core::beats::Subject;
use kraftscope_core::id::NodeKind;
use kraftscope_core::mode::Mode;

pub(super) fn has_turn(subject: Subject, mode: Mode, turn: &Turn) -> bool {
    let is_elsewhere = subject.partition().zip(turn.partition()).is_some_and(|(own, other)| own != other);
    let is_of_controllers =
        matches!(turn, Turn::Controller(_) | Turn::ControllerBack(_) | Turn::Vacancy { .. });
    match (subject, turn) {
        _ if is_elsewhere => false,
        (_, Turn::Stop(stop) | Turn::Resume(stop)) => has_service(subject, stop.service),
        (_, Turn::Obstacle { service, .. }) => has_service(subject, *service),
        (_, Turn::Refusal { .. }) | (Subject::Cluster, _) => true,
        (_, Turn::Coordinator { group, .. } | Turn::Commits { group, .. }) => {
            subject == Subject::Group(*group)
        }
        (Subject::Quorum | Subject::Metadata, _) => is_of_controllers,
        (Subject::Voters(_), _) => {
            matches!(turn, Turn::Leader { .. } | Turn::StepDown { .. } | Turn::Truncation { .. })
        }
        (Subject::Partition(_), _) => !(is_of_controllers && subject.is_raft_group(mode)),
        // These scenes show only the leader's log.
        (Subject::Log(_) | Subject::Logs, _) => {
            !is_of_controllers && !matches!(turn, Turn::Isr { .. } | Turn::Truncation { .. })
        }
        (Subject::Group(own), Turn::Owner { group, .. }) => own == *group,
        (Subject::Group(own), Turn::Harm(harm)) => harm.reader == Some(Reader::Group(own)),
        (Subject::Group(_), Turn::Exit { client, .. }) => client.kind() == NodeKind::Consumer,
        (Subject::Group(_), _) => false,
    }
}

/// A caption speaks only of clients that exist. The result says what any other would have met.
pub(super) fn has_service(subject: Subject, service: Service) -> bool {
    match subject {
        _ if !service.access.has_client() => false,
        Subject::Quorum | Subject::Metadata | Subject::Voters(_) => false,
        Subject::Group(group) => service.access == Access::Reads(Some(Reader::Group(group))),
        _ => subject.partition().is_none_or(|own| own == service.partition),
    }
}
