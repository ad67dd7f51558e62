//! `component: leader-state`: the metadata quorum leader's view of the other replicas.

use super::quorum_transcript::{self, Options, Transcript};
use super::{Component, Part, setup};
use crate::command::{Command, Verb, at_most, number, small, span};
use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use kraftscope_protocol::config::Settings;
use kraftscope_protocol::id::{LeaderEpoch, Offset};
use kraftscope_protocol::node::{ElectionState, Timer};
use kraftscope_protocol::record::MetadataRecord;
use kraftscope_protocol::time::Span;
use kraftscope_protocol::voters::Voter;
use kraftscope_protocol::wire::{AddRaftVoterRequest, ApiVersionsResponse, ErrorCode, Message};
use kraftscope_simulator::world::words::show_span;

pub(super) const COMPONENT: Component = Component {
    name: "leader-state",
    about: "a leader's view of the metadata quorum: high watermark, check quorum (LeaderState)",
    verbs: &[
        setup::RELEASE,
        setup::SET,
        setup::SWITCH,
        Verb {
            usage: "leader id=N voters=LIST epoch-start=OFFSET [epoch=N]",
            about: "Replica `id` has just been elected with a log of length `epoch-start`, and appends its \
                LeaderChange record.",
        },
        Verb {
            usage: "local-end OFFSET",
            about: "The leader appends records up to this end offset; prints the high watermark.",
        },
        Verb {
            usage: "fetch REPLICA offset=N",
            about: "A replica whose log matches the leader's up to this offset fetches; prints the high watermark.",
        },
        Verb {
            usage: "add-voter REPLICA",
            about: "Makes a caught-up replica a voter (`switch kraft_version_1 on`) by appending a VotersRecord. \
                Prints the response if the request is rejected, otherwise the high watermark.",
        },
        Verb { usage: "advance SPAN", about: "Advances the clock." },
        Verb {
            usage: "check-quorum",
            about: "Prints the time left on the check-quorum timer, `never` or `expired`, and which replicas \
                fetched in the current window.",
        },
        Verb {
            usage: "successors",
            about: "Resigns and prints the other voters in the order EndQuorumEpoch lists them.",
        },
        Verb {
            usage: "show",
            about: "Prints the epoch start offset, the high watermark and each log end offset.",
        },
    ],
    new: || Box::new(LeaderStatePart { settings: super::quorum_node::settings(), harness: None }),
};

#[derive(Debug)]
struct LeaderStatePart {
    settings: Settings,
    harness: Option<Transcript>,
}

impl Part for LeaderStatePart {
    fn run(&mut self, command: &Command<'_>) -> Result<String, String> {
        if setup::run(&mut self.settings, command)? {
            return Ok(String::new());
        }
        if command.verb == "leader" {
            self.harness = Some(leader(self.settings, command)?);
            return Ok(String::new());
        }
        let missing = || String::from("there is no leader yet: run 'leader …' first");
        let harness = self.harness.as_mut().ok_or_else(missing)?;
        let said = match command.verb {
            "local-end" => local_end(harness, command.read(0, number)?)?,
            "fetch" => {
                let replica = command.read(0, quorum_transcript::replica)?;
                let offset = Offset(command.need("offset", number)?);
                let mut request = harness.fetch_of(replica, offset);
                request.max_wait = Span::ZERO;
                harness.request(replica, Message::MetadataFetchRequest(request));
                hw(harness)
            }
            "add-voter" => add_voter(harness, command.read(0, quorum_transcript::replica)?)?,
            "advance" => {
                harness.advance(command.read(0, span)?)?;
                String::new()
            }
            "check-quorum" => check_quorum(harness),
            "successors" => successors(harness)?,
            _ => show(harness)?,
        };
        harness.take_output();
        Ok(said)
    }
}

fn leader(settings: Settings, command: &Command<'_>) -> Result<Transcript, String> {
    let me = command.need("id", quorum_transcript::replica)?;
    let voters = command.need("voters", quorum_transcript::replicas)?;
    if !voters.contains(&me) {
        return Err(format!("replica {me} is not a voter, so it cannot be elected"));
    }
    let start = command.need("epoch-start", at_most(quorum_transcript::MAX_APPEND_RECORDS))?;
    let epoch = command.or("epoch", 5, small)?;
    let before = epoch
        .checked_sub(2)
        .ok_or("epoch must be at least 2, so that the log can contain an earlier epoch")?;
    // A single voter elects itself at startup, in the epoch after the stored one.
    let election = ElectionState { leader_epoch: LeaderEpoch(before + 1), leader: None, voted: None };
    let mut harness = Transcript::boot(
        me,
        &voters,
        settings,
        crate::harness::disk(election, &[(before + 1, start)]),
        Options::default(),
    );
    harness.win()?;
    Ok(harness)
}

fn hw(harness: &Transcript) -> String {
    format!("hw={}", quorum_transcript::or_unknown(harness.quorum().high_watermark()))
}

fn local_end(harness: &mut Transcript, end: u64) -> Result<String, String> {
    let now = harness.quorum().log().end().0;
    let Some(more) = end.checked_sub(now) else {
        return Ok(format!("illegal state: the leader's log ends at {now} already"));
    };
    let more = at_most(quorum_transcript::MAX_APPEND_RECORDS)(&format!("{more}"))? as usize;
    let records = alloc::vec![MetadataRecord::NoOp; more];
    if more > 0 {
        harness.input(|quorum, now, out| {
            quorum.append(now, &records, out);
        });
    }
    Ok(hw(harness))
}

fn add_voter(harness: &mut Transcript, replica: u16) -> Result<String, String> {
    harness.take_output();
    let voter = Voter { key: crate::harness::key(replica), ..Voter::default() };
    let request = AddRaftVoterRequest { voter, ack_when_committed: true };
    harness.request(replica, Message::AddRaftVoterRequest(request));
    let versions = ApiVersionsResponse { error: ErrorCode::None, kraft_version: (0, 1) };
    if harness.quorum().connections().awaits(voter.key.id) {
        harness.answer(replica, None, Message::ApiVersionsResponse(versions))?;
    }
    let told = harness.take_output();
    let refused = told.lines().find_map(|line| line.split("AddRaftVoter ").nth(1));
    Ok(refused.map_or_else(|| hw(harness), String::from))
}

fn check_quorum(harness: &Transcript) -> String {
    let Some(state) = harness.quorum().role().as_leader() else { return String::from("expired") };
    match harness.remaining(Timer::CheckQuorum) {
        Some(left) => format!("{} fetched={}", show_span(left), state.fetched_voters()),
        None => String::from("never"),
    }
}

fn successors(harness: &mut Transcript) -> Result<String, String> {
    harness.input(|quorum, now, out| {
        quorum.resign(now, out);
    });
    match harness.quorum().role() {
        kraftscope_protocol::kraft::Role::Resigned { preferred_successors, .. } => {
            Ok(format!("{preferred_successors}"))
        }
        other => Err(format!("the replica is {} and did not resign", other.name())),
    }
}

fn show(harness: &Transcript) -> Result<String, String> {
    let state = harness.quorum().role().as_leader().ok_or("the replica is no longer the leader")?;
    let ends: Vec<String> = state
        .replicas()
        .iter()
        .map(|replica| format!("{}@{}", replica.key.id.number(), quorum_transcript::or_unknown(replica.end)))
        .collect();
    Ok(format!("epoch-start={} {} ends=[{}]", state.epoch_start, hw(harness), ends.join(", ")))
}
