//! `component: quorum-node`: one replica of the metadata log, driven by messages and timers.
//!
//! Each command prints the messages the replica sent and, if it changed, its new state.

use super::quorum_transcript::{self, Options, Transcript};
use super::{Component, Part, setup};
use crate::command::{Command, Verb, at_most, number, or_none, small, span, truth};
use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::{String, ToString};
use kraftscope_protocol::config::Settings;
use kraftscope_protocol::epochs::EpochEnd;
use kraftscope_protocol::id::{DirectoryId, LeaderEpoch, NodeId, Offset, ReplicaKey, SnapshotId};
use kraftscope_protocol::node::ElectionState;
use kraftscope_protocol::record::MetadataRecord;
use kraftscope_protocol::time::Span;
use kraftscope_protocol::voters::{Voter, VoterSet};
use kraftscope_protocol::wire::{
    AddRaftVoterRequest, ApiVersionsResponse, BeginQuorumEpochRequest, EndQuorumEpochRequest, ErrorCode,
    FetchSnapshotRequest, FetchSnapshotResponse, Fetched, Message, MetadataFetchRequest,
    MetadataFetchResponse, QuorumResponse, RemoveRaftVoterRequest, VoteRequest, VoteResponse,
};
use kraftscope_simulator::world::words;
use serde::Deserialize;
use serde::de::IntoDeserializer;
use serde::de::value::{Error, StrDeserializer};

pub(super) const COMPONENT: Component = Component {
    name: "quorum-node",
    about: "one replica of the metadata log, driven by messages and timers (KafkaRaftClient)",
    verbs: &[
        setup::RELEASE,
        setup::SET,
        setup::SWITCH,
        Verb {
            usage: "start [id=N] [voters=LIST] [epoch=N] [leader=N|none] [voted=N|none] [log=RUNS]",
            about: "Starts a replica, by default replica 1 of 1,2,3, with this quorum-state file and this log.",
        },
        Verb { usage: "restart", about: "Restarts the same replica from its disk." },
        Verb {
            usage: "become-leader",
            about: "The replica starts an election and every voter grants its vote; prints only the result.",
        },
        Verb {
            usage: "jitter SPAN",
            about: "From now on, randomized timers expire this long after their earliest possible time.",
        },
        Verb {
            usage: "no-progress-backoff SPAN",
            about: "From the next start, pauses this long after a response with no new information. Simulated \
                    clusters use 100ms, the default; Kafka does not pause.",
        },
        Verb {
            usage: "watch API...",
            about: "From now on, prints only requests for these APIs; `all` prints every request.",
        },
        Verb { usage: "advance SPAN", about: "Advances the clock; timers fire in deadline order." },
        Verb {
            usage: "fire TIMER",
            about: "Advances the clock to this timer's deadline and fires only this timer.",
        },
        Verb { usage: "timers", about: "Prints each armed timer and its remaining time." },
        Verb {
            usage: "vote FROM epoch=N last-epoch=N|none last-offset=N [voter=N] [pre]",
            about: "A Vote or PreVote request arrives.",
        },
        Verb {
            usage: "fetch FROM offset=N [last-epoch=N|none] [epoch=N] [hw=N|unknown] [wait=SPAN] \
                    [directory=N]",
            about: "A Fetch request arrives; omitted fields default to those of a follower whose log matches the leader's.",
        },
        Verb {
            usage: "fetch-snapshot FROM snapshot=EPOCH@END position=N [epoch=N] [max-records=N]",
            about: "A FetchSnapshot request arrives; positions are measured in records.",
        },
        Verb {
            usage: "begin-quorum-epoch FROM epoch=N [voter=N]",
            about: "A BeginQuorumEpoch request arrives.",
        },
        Verb {
            usage: "end-quorum-epoch FROM epoch=N candidates=LIST",
            about: "An EndQuorumEpoch request arrives.",
        },
        Verb {
            usage: "add-voter FROM voter=N [directory=N] [early]",
            about: "An AddRaftVoter request arrives; `early` allows a response before the change is committed (KIP-1186).",
        },
        Verb {
            usage: "remove-voter FROM voter=N [directory=N]",
            about: "A RemoveRaftVoter request arrives.",
        },
        Verb {
            usage: "answer-api-versions FROM [lowest=N] [highest=N] [error=NAME] [request=NUMBER]",
            about: "A new voter reports the kraft.version range it supports; 0 to 1 by default.",
        },
        Verb { usage: "voters", about: "Prints the current voters and their offset in the log." },
        Verb {
            usage: "answer-vote FROM granted=yes|no [error=NAME] [epoch=N] [leader=N|none] [request=NUMBER]",
            about: "This replica responds to the last Vote request sent to it, or to the request with the given number.",
        },
        Verb {
            usage: "answer-fetch FROM [records=RUNS] [diverging=EPOCH@END] [snapshot=EPOCH@END] [hw=N|unknown] \
                    [error=NAME] [epoch=N] [leader=N|none] [request=NUMBER] [voters=INDEX:LIST...]",
            about: "A Fetch response arrives; `voters` makes its record at INDEX, from 0, a voter set.",
        },
        Verb {
            usage: "answer-fetch-snapshot FROM snapshot=EPOCH@END size=N position=N [records=N] [error=NAME] \
                    [epoch=N] [leader=N|none] [request=NUMBER] [voters=INDEX:LIST...]",
            about: "A FetchSnapshot response arrives with this many records, starting at this position; `voters` \
                    makes the record at INDEX of the whole snapshot a voter set.",
        },
        Verb {
            usage: "answer-begin-quorum-epoch FROM [error=NAME] [epoch=N] [leader=N|none] [request=NUMBER]",
            about: "A BeginQuorumEpoch response arrives.",
        },
        Verb {
            usage: "answer-end-quorum-epoch FROM [error=NAME] [epoch=N] [leader=N|none] [request=NUMBER]",
            about: "An EndQuorumEpoch response arrives.",
        },
        Verb { usage: "disconnect NODE", about: "Breaks the connection to this replica." },
        Verb { usage: "append N", about: "Appends records; prints the offset of the first, or `NotLeader`." },
        Verb {
            usage: "snapshot END [records=N] [clean]",
            about: "The state machine snapshots everything below END; `clean` deletes the log before it. Prints \
                `snapshot=EPOCH@END` or `refused`.",
        },
        Verb { usage: "resign", about: "Asks the replica to resign (KafkaRaftClient.resign)." },
        Verb { usage: "shut-down", about: "Requests a graceful shutdown." },
        Verb {
            usage: "log",
            about: "Prints the log as `EPOCHxCOUNT` runs, with its start offset and flushed offset.",
        },
        Verb { usage: "show", about: "Prints role, epoch, leader, vote, log end, high watermark." },
    ],
    new: || Box::new(QuorumNode { settings: settings(), options: Options::default(), harness: None }),
};

/// Kafka's defaults, except that records are appended immediately and the voter set is static (kraft.version 0), as in
/// most of Kafka's own tests. With `switch kraft_version_1 on`, the leader writes the voters to the log.
pub(super) fn settings() -> Settings {
    let mut settings = Settings { controller_quorum_append_linger: Span::ZERO, ..Settings::default() };
    settings.features.kraft_version_1 = false;
    settings
}

#[derive(Debug)]
struct QuorumNode {
    settings: Settings,
    options: Options,
    harness: Option<Transcript>,
}

impl Part for QuorumNode {
    fn run(&mut self, command: &Command<'_>) -> Result<String, String> {
        if setup::run(&mut self.settings, command)? || self.configure(command)? {
            return Ok(String::new());
        }
        if command.verb == "start" {
            let harness = self.harness.insert(start(self.settings, self.options.clone(), command)?);
            return Ok(harness.take_output());
        }
        let missing = || String::from("there is no replica yet: run 'start' first");
        let harness = self.harness.as_mut().ok_or_else(missing)?;
        if let Some(said) = look(harness, command) {
            return Ok(said);
        }
        act(harness, command, self.settings)?;
        Ok(harness.take_output())
    }
}

impl QuorumNode {
    /// Handles the commands that configure the harness. They also apply after the next start.
    fn configure(&mut self, command: &Command<'_>) -> Result<bool, String> {
        match command.verb {
            "jitter" => self.options.jitter = command.read(0, span)?,
            "no-progress-backoff" => self.options.no_progress_backoff = Some(command.read(0, span)?),
            "watch" if command.has("all") => self.options.watched = None,
            "watch" => {
                self.options.watched = Some(command.positional().iter().map(ToString::to_string).collect());
            }
            _ => return Ok(false),
        }
        if let Some(harness) = &mut self.harness {
            harness.set_options(self.options.clone());
        }
        Ok(true)
    }
}

fn start(settings: Settings, options: Options, command: &Command<'_>) -> Result<Transcript, String> {
    let replica = |key| command.or(key, None, or_none(quorum_transcript::replica));
    let election = ElectionState {
        leader_epoch: LeaderEpoch(command.or("epoch", 0, small)?),
        leader: replica("leader")?.map(NodeId::controller),
        voted: replica("voted")?.map(crate::harness::key),
    };
    let me = command.or("id", 1, quorum_transcript::replica)?;
    let voters = command.or("voters", alloc::vec![1, 2, 3], quorum_transcript::replicas)?;
    let log = command.maybe("log", quorum_transcript::runs)?.unwrap_or_default();
    Ok(Transcript::boot(me, &voters, settings, crate::harness::disk(election, &log), options))
}

fn look(harness: &Transcript, command: &Command<'_>) -> Option<String> {
    match command.verb {
        "timers" => Some(harness.show_timers()),
        "show" => Some(harness.show()),
        "voters" => {
            let offset = harness.quorum().voters_offset();
            let place = offset.map_or(String::from("configured"), |offset| format!("offset={offset}"));
            Some(format!("{} {place}", quorum_transcript::show_voters(harness.quorum())))
        }
        "log" => {
            let log = harness.quorum().log();
            Some(format!(
                "{} start={} flushed={}",
                quorum_transcript::show_log(harness.quorum()),
                log.start(),
                log.flushed()
            ))
        }
        _ => None,
    }
}

fn act(harness: &mut Transcript, command: &Command<'_>, settings: Settings) -> Result<(), String> {
    match command.verb {
        "restart" => {
            let disk = harness.quorum().disk.clone();
            *harness = Transcript::boot(
                harness.quorum().me().id.number(),
                &harness.initial_voters,
                settings,
                disk,
                harness.options.clone(),
            );
        }
        "become-leader" => harness.win()?,
        "advance" => harness.advance(command.read(0, span)?)?,
        "fire" => harness.fire(command.read(0, timer)?)?,
        "append" => append(harness, command.read(0, at_most(quorum_transcript::MAX_APPEND_RECORDS))?),
        "snapshot" => snapshot(harness, command)?,
        "resign" => harness.input(|quorum, now, out| {
            quorum.resign(now, out);
        }),
        "shut-down" => harness.input(|quorum, now, out| quorum.shut_down(now, out)),
        "disconnect" => {
            let node = NodeId::controller(command.read(0, quorum_transcript::replica)?);
            harness.input(|quorum, now, out| quorum.on_disconnected(now, node, out));
        }
        _ => return deliver_from_peer(harness, command),
    }
    Ok(())
}

fn snapshot(harness: &mut Transcript, command: &Command<'_>) -> Result<(), String> {
    let end = Offset(command.read(0, number)?);
    let records = command.or("records", 0, at_most(quorum_transcript::MAX_APPEND_RECORDS))? as usize;
    let mut made = None;
    harness.input(|quorum, _, out| {
        made = quorum.create_snapshot(end, alloc::vec![MetadataRecord::NoOp; records], out);
        if command.has("clean") {
            quorum.delete_before_latest_snapshot(out);
        }
    });
    let said = made
        .map_or(String::from("refused"), |id| format!("snapshot={}", quorum_transcript::show_snapshot(id)));
    harness.emit(&said);
    Ok(())
}

/// Parses `EPOCH@END`.
fn snapshot_id(text: &str) -> Result<SnapshotId, String> {
    super::epoch_cache::epoch_at(text).map(|(epoch, end)| SnapshotId { epoch, end })
}

fn fetch_snapshot(harness: &Transcript, command: &Command<'_>, from: u16) -> Result<Message, String> {
    let epoch = command.maybe("epoch", small)?.map_or(harness.quorum().epoch(), LeaderEpoch);
    Ok(Message::FetchSnapshotRequest(FetchSnapshotRequest {
        replica: crate::harness::key(from),
        current_leader_epoch: epoch,
        snapshot: command.need("snapshot", snapshot_id)?,
        position: command.need("position", words::number)?,
        max_records: command.or("max-records", u32::MAX, small)?,
    }))
}

fn append(harness: &mut Transcript, count: u64) {
    let records = alloc::vec![MetadataRecord::NoOp; count as usize];
    let mut base = None;
    harness.input(|quorum, now, out| base = quorum.append(now, &records, out));
    harness.emit(&base.map_or(String::from("NotLeader"), |base| format!("offset={base}")));
}

/// Parses a timer. Nodes are written as plain numbers here: `QuorumRequest:2`.
fn timer(text: &str) -> Result<kraftscope_protocol::node::Timer, String> {
    words::timer(&text.replace(':', ":controller-"))
}

/// Delivers a request or response from another replica.
fn deliver_from_peer(harness: &mut Transcript, command: &Command<'_>) -> Result<(), String> {
    let from = command.read(0, quorum_transcript::replica)?;
    let message = match command.verb {
        "vote" => vote(harness, command, from)?,
        "fetch" => fetch(harness, command, from)?,
        "fetch-snapshot" => fetch_snapshot(harness, command, from)?,
        "add-voter" => Message::AddRaftVoterRequest(AddRaftVoterRequest {
            voter: Voter {
                key: other_key(command, command.need("voter", quorum_transcript::replica)?)?,
                ..Voter::default()
            },
            ack_when_committed: !command.has("early"),
        }),
        "remove-voter" => {
            let voter = other_key(command, command.need("voter", quorum_transcript::replica)?)?;
            Message::RemoveRaftVoterRequest(RemoveRaftVoterRequest { voter })
        }
        "begin-quorum-epoch" => Message::BeginQuorumEpochRequest(BeginQuorumEpochRequest {
            leader: NodeId::controller(from),
            leader_epoch: LeaderEpoch(command.need("epoch", small)?),
            voter: voter(harness, command)?,
        }),
        "end-quorum-epoch" => Message::EndQuorumEpochRequest(EndQuorumEpochRequest {
            leader: NodeId::controller(from),
            leader_epoch: LeaderEpoch(command.need("epoch", small)?),
            preferred_candidates: command
                .need("candidates", quorum_transcript::replicas)?
                .into_iter()
                .map(NodeId::controller)
                .collect(),
        }),
        _ => {
            let request = command.maybe("request", number)?;
            return harness.answer(from, request, answer(harness, command)?);
        }
    };
    harness.request(from, message);
    Ok(())
}

/// A replica's key, with a different directory if the command specifies one.
fn other_key(command: &Command<'_>, id: u16) -> Result<ReplicaKey, String> {
    let first = crate::harness::key(id);
    Ok(ReplicaKey {
        directory: command.maybe("directory", small)?.map_or(first.directory, DirectoryId),
        ..first
    })
}

fn voter(harness: &Transcript, command: &Command<'_>) -> Result<ReplicaKey, String> {
    Ok(command.maybe("voter", quorum_transcript::replica)?.map_or(harness.quorum().me(), crate::harness::key))
}

fn vote(harness: &Transcript, command: &Command<'_>, from: u16) -> Result<Message, String> {
    Ok(Message::VoteRequest(VoteRequest {
        replica_epoch: LeaderEpoch(command.need("epoch", small)?),
        replica: crate::harness::key(from),
        voter: voter(harness, command)?,
        last_offset_epoch: command.need("last-epoch", or_none(small))?.map(LeaderEpoch),
        last_offset: Offset(command.need("last-offset", number)?),
        pre_vote: command.has("pre"),
    }))
}

/// Parses a number or `unknown`.
fn or_unknown(text: &str) -> Result<Option<Offset>, String> {
    if text == "unknown" { Ok(None) } else { Ok(Some(Offset(number(text)?))) }
}

fn fetch(harness: &Transcript, command: &Command<'_>, from: u16) -> Result<Message, String> {
    let usual = harness.fetch_of(from, Offset(command.need("offset", number)?));
    let last = command.maybe("last-epoch", or_none(small))?;
    Ok(Message::MetadataFetchRequest(MetadataFetchRequest {
        replica: other_key(command, from)?,
        current_leader_epoch: command.maybe("epoch", small)?.map_or(usual.current_leader_epoch, LeaderEpoch),
        last_fetched_epoch: last.map_or(usual.last_fetched_epoch, |last| last.map(LeaderEpoch)),
        max_wait: command.or("wait", usual.max_wait, span)?,
        high_watermark: command.or("hw", usual.high_watermark, or_unknown)?,
        ..usual
    }))
}

/// Parses Kafka's name for an error code.
pub(super) fn error_code(text: &str) -> Result<ErrorCode, String> {
    let name: StrDeserializer<'_, Error> = text.into_deserializer();
    ErrorCode::deserialize(name)
        .map_err(|_| format!("unknown error code '{text}': expected a name like NONE or FENCED_LEADER_EPOCH"))
}

/// Replaces the records that `voters=INDEX:LIST` names. The first of `records` has the index `first`.
fn put_voter_sets<'a>(
    command: &Command<'_>,
    first: u64,
    records: impl Iterator<Item = &'a mut MetadataRecord>,
) -> Result<(), String> {
    let mut sets = BTreeMap::new();
    for text in command.values("voters") {
        let wrong = || format!("voters={text}: expected INDEX:LIST, like 2:1,2,3");
        let (index, list) = text.split_once(':').ok_or_else(wrong)?;
        let voters: VoterSet =
            quorum_transcript::replicas(list)?.into_iter().map(crate::harness::key).collect();
        if voters.is_empty() {
            return Err(wrong());
        }
        sets.insert(number(index)?, voters);
    }
    for (index, record) in (first..).zip(records) {
        if let Some(&voters) = sets.get(&index) {
            *record = MetadataRecord::Voters { voters };
        }
    }
    Ok(())
}

fn answer(harness: &Transcript, command: &Command<'_>) -> Result<Message, String> {
    let error = command.or("error", ErrorCode::None, error_code)?;
    let epoch = command.maybe("epoch", small)?.map_or(harness.quorum().epoch(), LeaderEpoch);
    let leader = command.maybe("leader", or_none(quorum_transcript::replica))?;
    let named = |usual| leader.map_or(usual, |leader| leader.map(NodeId::controller));
    let plain = QuorumResponse { error, leader: named(harness.quorum().leader()), epoch };
    Ok(match command.verb {
        "answer-vote" => {
            let vote_granted = command.need("granted", truth)?;
            Message::VoteResponse(VoteResponse { error, leader: named(None), epoch, vote_granted })
        }
        "answer-fetch-snapshot" => {
            let count = command.or("records", 0, at_most(quorum_transcript::MAX_APPEND_RECORDS))? as usize;
            let position: i64 = command.need("position", words::number)?;
            let mut records = alloc::vec![MetadataRecord::NoOp; count];
            put_voter_sets(command, position.unsigned_abs(), records.iter_mut())?;
            Message::FetchSnapshotResponse(FetchSnapshotResponse {
                error,
                leader: plain.leader,
                epoch,
                snapshot: command.need("snapshot", snapshot_id)?,
                size: command.need("size", small)?,
                position,
                records,
            })
        }
        "answer-api-versions" => {
            let range = (command.or("lowest", 0, words::number)?, command.or("highest", 1, words::number)?);
            Message::ApiVersionsResponse(ApiVersionsResponse { error, kraft_version: range })
        }
        "answer-begin-quorum-epoch" => Message::BeginQuorumEpochResponse(plain),
        "answer-end-quorum-epoch" => Message::EndQuorumEpochResponse(plain),
        _ => {
            let diverging = command.maybe("diverging", super::epoch_cache::epoch_at)?;
            let mut records = crate::harness::entries(
                &command.maybe("records", quorum_transcript::runs)?.unwrap_or_default(),
            );
            put_voter_sets(command, 0, records.iter_mut().map(|entry| &mut entry.body))?;
            Message::MetadataFetchResponse(MetadataFetchResponse {
                error,
                leader: plain.leader,
                epoch,
                high_watermark: command.or("hw", None, or_unknown)?,
                data: match diverging {
                    Some((epoch, end)) => Fetched::Diverging(EpochEnd { epoch, end }),
                    None => Fetched::Records(records),
                },
                snapshot: command.maybe("snapshot", snapshot_id)?,
            })
        }
    })
}
