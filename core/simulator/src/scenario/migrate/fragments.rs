//! Rewrites the `pass` lines of early `kraftscope live` sessions as `request` lines.
//!
//! Those sessions record a request as fragments, of which the last names the API:
//! `call producer-1 pass broker-2 records orders-0 17 3 key-1 - ; produce all 30s`. A client's group and member carry
//! over to its next request, and every other fragment applies to one request.
//!
//! Each fragment was an event, so later moments at the same instant now count fewer events.

use crate::scenario::moment::{Moment, ScriptPosition};
use crate::scenario::uncomment;
use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::mem::take;

/// The word for an empty text or list, or a missing value.
const NONE: &str = "-";

/// The text with a `request` line for each request that it has in fragments. A line that cannot be read is kept, so that
/// the parser reports it.
pub(super) fn rewrite(text: &str) -> String {
    let mut session = Session::default();
    text.lines().map(|line| session.rewrite(line).unwrap_or_else(|| line.into()) + "\n").collect()
}

#[derive(Default)]
struct Session {
    /// The fragments of each client's next request.
    clients: BTreeMap<String, Fragments>,
    /// The moments of the fragments that are no longer events, in order.
    removed: Vec<Moment>,
}

impl Session {
    fn rewrite(&mut self, line: &str) -> Option<String> {
        let escaped = uncomment(line).replace('%', "%25");
        let words: Vec<&str> = escaped.split_whitespace().collect();
        let moment = match words[..] {
            ["seek", at] => return Some(format!("seek {}", self.shifted(parse_moment(at)?))),
            [first, ..] => first.strip_prefix('@').and_then(parse_moment),
            [] => None,
        };
        let Some(call) = words.windows(3).position(|words| matches!(words, ["call", _, "pass"])) else {
            let (_, action) = line.trim_start().split_once(' ')?;
            return Some(format!("@{} {action}", self.shifted(moment?)));
        };
        let ["call", client, "pass", broker, fragments @ ..] = &words[call..] else { return None };
        let mut prefix: String = words[..call].iter().map(|word| format!("{word} ")).collect();
        if let Some(moment) = moment {
            prefix = format!("@{} ", self.shifted(moment));
        }
        let pending = self.clients.entry(client.to_string()).or_default();
        let mut lines = Vec::new();
        for (index, fragment) in (0..).zip(fragments.split(|word| *word == ";")) {
            if let ["client", name] = fragment {
                lines.push(format!("{prefix}call {client} client-id {}", name.replace("%25", "%")));
            } else if pending.add(fragment) {
                self.removed.extend(moment.map(|at| Moment { nth: at.nth.saturating_add(index), ..at }));
            } else {
                lines.push(format!("{prefix}call {client} request {broker} {}", pending.finish(fragment)?));
            }
        }
        Some(if lines.is_empty() { "#".into() } else { lines.join("\n") })
    }

    /// The same moment without the removed events.
    fn shifted(&self, at: Moment) -> Moment {
        let same_instant = self.removed.iter().rev().take_while(|removed| removed.time == at.time);
        let earlier = same_instant.filter(|removed| removed.nth < at.nth).count() as u64;
        Moment { nth: at.nth.saturating_sub(earlier), ..at }
    }
}

/// `None` for an event number of format 1.
fn parse_moment(word: &str) -> Option<Moment> {
    match ScriptPosition::moment(word) {
        Ok(ScriptPosition::Moment(moment)) if word.parse::<u64>().is_err() => Some(moment),
        _ => None,
    }
}

/// The parts of a request, already in the syntax of a `request` line.
#[derive(Default)]
struct Fragments {
    batches: Vec<Batch>,
    positions: String,
    /// The group and the member.
    member: Option<(String, String)>,
    instance: String,
    assignments: Vec<(String, Vec<String>)>,
    offsets: Vec<(String, String)>,
    topics: Vec<String>,
    owned: Vec<String>,
    /// The transactional id and the producer.
    transaction: Option<(String, String)>,
    added_partitions: Vec<String>,
    is_version_2: bool,
}

struct Batch {
    partition: String,
    header: String,
    records: String,
}

impl Fragments {
    /// Stores a fragment, unless it ends a request.
    fn add(&mut self, fragment: &[&str]) -> bool {
        match *fragment {
            ["records", partition, first, count, key, producer] => {
                self.batch(partition, first, producer).records += &format!(" ; {count} {key}");
            }
            ["position", partition, offset, limit, ref epoch @ ..] => {
                self.positions += &format!(" ; {partition} {offset} {limit}{}", epoch_option(epoch));
            }
            ["member", group, member] => self.member = Some((group.into(), member.into())),
            ["instance", id] => self.instance = format!(" instance={id}"),
            ["assign", member, partition] => {
                match self.assignments.iter_mut().find(|(known, _)| known == member) {
                    Some((_, partitions)) => partitions.push(partition.into()),
                    None => self.assignments.push((member.into(), [partition.into()].into())),
                }
            }
            ["offset", partition, offset] => self.offsets.push((partition.into(), offset.into())),
            ["subscribe", topic] => self.topics.push(topic.into()),
            ["owns", partition] => self.owned.push(partition.into()),
            ["transaction", "of", id, producer] => self.transaction = Some((id.into(), producer.into())),
            ["transaction", "partition", partition] => self.added_partitions.push(partition.into()),
            ["transaction", "version-2"] => self.is_version_2 = true,
            _ => return false,
        }
        true
    }

    /// The batch for this partition. `producer` is `ID/EPOCH/SEQUENCE`, or `-`.
    fn batch(&mut self, partition: &str, first: &str, producer: &str) -> &mut Batch {
        let index = self.batches.iter().position(|batch| batch.partition == partition).unwrap_or_else(|| {
            let header = match producer.rsplit_once('/') {
                Some((producer, sequence)) => format!("{first} producer={producer} sequence={sequence}"),
                None => first.into(),
            };
            self.batches.push(Batch { partition: partition.into(), header, records: String::new() });
            self.batches.len() - 1
        });
        &mut self.batches[index]
    }

    /// The request that this fragment ends.
    fn finish(&mut self, last: &[&str]) -> Option<String> {
        Some(match *last {
            ["metadata" | "init-producer-id" | "list-offsets" | "find-coordinator", ..] => last.join(" "),
            ["produce", acks, timeout] => format!("produce {acks} {timeout}{}", self.produce()),
            ["fetch", ..] => last.join(" ") + &take(&mut self.positions),
            ["epoch-end", partition, epoch, ref current @ ..] => {
                format!("offset-for-leader-epoch ; {partition} {epoch}{}", epoch_option(current))
            }
            ["transaction", "find", id] => format!("find-txn-coordinator {id}"),
            ["transaction", ref last @ ..] => self.finish_transactional(last)?,
            _ => self.finish_of_member(last)?,
        })
    }

    fn produce(&mut self) -> String {
        let (mut text, flags) = match self.transaction.take() {
            Some((id, _)) => {
                (format!(" transactional.id={id}"), format!(" transactional{}", self.same_epoch()))
            }
            None => Default::default(),
        };
        for Batch { partition, header, records } in take(&mut self.batches) {
            text += &format!(" ; {partition} {header}{flags}{records}");
        }
        text
    }

    fn finish_of_member(&mut self, last: &[&str]) -> Option<String> {
        let (group, member) = self.member();
        if let ["offset-fetch", epoch @ ..] = last {
            let partitions = take(&mut self.offsets).into_iter().map(|(partition, _)| partition).collect();
            let member = epoch.first().map(|epoch| format!(" member={member} epoch={epoch}"));
            return Some(format!("offset-fetch {group} {}{}", list(partitions), member.unwrap_or_default()));
        }
        let instance = take(&mut self.instance);
        Some(match *last {
            ["join", session, rebalance, strategies] => {
                let topics = list(take(&mut self.topics));
                let owned = list(take(&mut self.owned));
                let entry = |strategy| format!(" ; {strategy} {topics} owned={owned}");
                let entries: String = strategies.split(',').map(entry).collect();
                format!("join-group {group} {member} {session} {rebalance}{instance}{entries}")
            }
            ["sync", generation] => {
                let entry = |(member, partitions)| format!(" ; {member} {}", list(partitions));
                let entries: String = take(&mut self.assignments).into_iter().map(entry).collect();
                format!("sync-group {group} {member} {generation}{instance}{entries}")
            }
            ["heartbeat", generation] => format!("heartbeat {group} {member} {generation}{instance}"),
            ["leave"] => format!("leave-group {group} {member}{instance}"),
            ["commit", generation] => {
                format!("offset-commit {group} {member} {generation}{instance}{}", self.commits())
            }
            ["consumer-heartbeat", epoch, ref fields @ ..] => {
                let epoch = match epoch {
                    "leave" => "-1",
                    "away" => "-2",
                    number => number,
                };
                format!("consumer-heartbeat {group} {member} {epoch}{instance}{}", self.heartbeat(fields)?)
            }
            _ => return None,
        })
    }

    /// The options for fields such as `rebalance 45s assignor range topics owned`.
    fn heartbeat(&mut self, fields: &[&str]) -> Option<String> {
        let topics = list(take(&mut self.topics));
        let owned = list(take(&mut self.owned));
        let mut options = String::new();
        let mut fields = fields.iter().copied();
        while let Some(name) = fields.next() {
            let value = match name {
                "topics" => &topics,
                "owned" => &owned,
                _ => fields.next()?,
            };
            options += &format!(" {name}={value}");
        }
        Some(options)
    }

    fn finish_transactional(&mut self, last: &[&str]) -> Option<String> {
        let (id, producer) = self.transaction.take()?;
        Some(match *last {
            ["init", timeout] if producer == NONE => format!("init-transactions {id} {timeout}"),
            ["init", timeout] => format!("init-transactions {id} {timeout} producer={producer}"),
            ["add"] => {
                format!("add-partitions-to-txn {id} {producer} {}", list(take(&mut self.added_partitions)))
            }
            ["add-offsets", group] => format!("add-offsets-to-txn {id} {producer} {group}"),
            ["commit-offsets", generation] => {
                let (group, member) = self.member();
                let options = take(&mut self.instance) + self.same_epoch();
                let commits = self.commits();
                format!("txn-offset-commit {id} {producer} {group} {member} {generation}{options}{commits}")
            }
            ["end", outcome] => format!("{outcome}-txn {id} {producer}{}", self.same_epoch()),
            _ => return None,
        })
    }

    fn member(&self) -> (String, String) {
        self.member.clone().unwrap_or((NONE.into(), NONE.into()))
    }

    fn commits(&mut self) -> String {
        let entry = |(partition, offset)| format!(" ; {partition} {offset}");
        take(&mut self.offsets).into_iter().map(entry).collect()
    }

    fn same_epoch(&mut self) -> &'static str {
        if take(&mut self.is_version_2) { "" } else { " same-epoch" }
    }
}

fn epoch_option(epoch: &[&str]) -> String {
    epoch.first().map(|epoch| format!(" epoch={epoch}")).unwrap_or_default()
}

fn list(items: Vec<String>) -> String {
    if items.is_empty() { NONE.into() } else { items.join(",") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fragments_become_one_request_and_later_moments_of_that_instant_move_up() {
        let old = "@2s call producer-1 pass broker-1 records orders-0 0 2 5% 7/0/4\n\
            @2s+1 call producer-1 pass broker-1 records orders-0 2 1 - 7/0/4 ; produce all 30s ; metadata\n\
            @2s+4 crash broker-1\n@3s+1 start broker-1\n";
        let new = "#\n\
            @2s call producer-1 request broker-1 produce all 30s ; orders-0 0 producer=7/0 sequence=4 ; 2 5%25 ; 1 -\n\
            @2s call producer-1 request broker-1 metadata\n\
            @2s+2 crash broker-1\n@3s+1 start broker-1\n";
        assert_eq!(rewrite(old), new);
    }

    #[test]
    fn a_member_carries_over_to_the_next_request_but_its_instance_does_not() {
        let old = "call producer-1 pass broker-1 member billing m ; instance i ; heartbeat 1 ; leave\n";
        let new = "call producer-1 request broker-1 heartbeat billing m 1 instance=i\n\
            call producer-1 request broker-1 leave-group billing m\n";
        assert_eq!(rewrite(old), new);
    }

    #[test]
    fn a_line_with_an_unknown_fragment_is_left_to_the_parser() {
        let old = "call producer-1 pass broker-1 dance\n";
        assert_eq!(rewrite(old), old);
    }
}
