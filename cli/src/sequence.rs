//! `kraftscope run --sequence`: a run as Mermaid, or as the JSON that `docs/sequence.md` describes.

use crate::output::Destination;
use crate::progress;
use kraftscope_core::beats::Subject;
use kraftscope_core::history::History;
use kraftscope_core::id::NodeId;
use kraftscope_scenes::Stage;
use kraftscope_scenes::sequence::{self, Line, Quantity, Row, Sequence, Transfer, Value};
use kraftscope_words::Lang;
use kraftscope_words::keys::Key;
use kraftscope_words::words::Words;
use serde_json::{Value as Json, json};
use std::ops::Range;

/// Mermaid's default `maxTextSize`, in UTF-16 code units. It draws an error instead of a longer diagram.
const MAX_MERMAID_LENGTH: usize = 50_000;

/// The options of `run` that apply only to `--sequence`.
#[derive(Debug, clap::Args)]
#[group(id = "sequence_options", args = ["episode", "out"], multiple = true, requires = "sequence")]
#[group(conflicts_with_all = ["trace", "digest", "beats", "decisions"])]
pub(crate) struct Options {
    /// Prints only this episode of the sequence. The first is 0
    #[arg(long, value_name = "N")]
    episode: Option<usize>,
    #[command(flatten)]
    destination: Destination,
}

pub(crate) fn print(
    history: &History,
    scene: Subject,
    as_json: bool,
    options: &Options,
) -> Result<(), String> {
    let subjects = sequence::subjects_for(history, scene);
    let subject = subjects[0];
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
    // Text has no size.
    let stage = Stage::new(words, subject, (0.0, 0.0));
    let episodes = sequence::episodes(history, subject);
    let numbers = select(options.episode, episodes.len())?;
    progress::begin_counted("replaying episodes", numbers.len() as u64);
    let sequences = episodes[numbers.clone()].iter().map(|episode| {
        progress::advance();
        Sequence::unfolded(history, &stage, episode)
    });
    if as_json {
        let parts = numbers.zip(sequences).map(|(episode, sequence)| {
            let lines =
                sequence.rows.iter().map(|step| row(&words, subject, episode, step).to_string() + "\n");
            lines.collect::<String>()
        });
        return options.destination.write_parts(parts);
    }
    let diagram = format!("{}\n", sequence::mermaid(&sequences.collect::<Vec<_>>()).trim_end());
    options.destination.write(&diagram)?;
    errln!("kraftscope: this is the sequence of `{}`", subject.show(words.topics));
    for other in &subjects[1..] {
        errln!("kraftscope: for the run's other effects, see --scene '{}'", other.show(words.topics));
    }
    warn_if_too_long(&diagram, numbers.len());
    Ok(())
}

/// The numbers of the episodes to print.
fn select(episode: Option<usize>, count: usize) -> Result<Range<usize>, String> {
    match episode {
        None => Ok(0..count),
        Some(number) if number < count => Ok(number..number + 1),
        Some(_) if count == 0 => Err("--episode: this scene has no episodes; choose another --scene".into()),
        Some(number) => Err(format!("--episode: there is no episode {number}; choose 0 to {}", count - 1)),
    }
}

fn warn_if_too_long(diagram: &str, episodes: usize) {
    let length = diagram.encode_utf16().count();
    if length <= MAX_MERMAID_LENGTH {
        return;
    }
    let remedy = match episodes {
        0 | 1 => "shorten the run".to_owned(),
        _ => format!("print one episode with --episode N (0 to {})", episodes - 1),
    };
    errln!(
        "kraftscope: warning: the diagram has {length} characters, but Mermaid renders at most \
         {MAX_MERMAID_LENGTH} by default: raise its maxTextSize, or {remedy}"
    );
}

fn row(words: &Words<'_>, subject: Subject, episode: usize, row: &Row) -> Json {
    let messages = row.lines.iter().flat_map(|line| line.messages().iter().map(move |it| message(line, it)));
    let mut values = json!({});
    let mut official = json!({});
    for (variable, known) in row.values.iter() {
        let owner = match variable.node {
            Some(node) => &mut values[node.to_string()],
            None => &mut official,
        };
        let place = match variable.quantity {
            Quantity::FollowerEnd(follower) => &mut owner[key(variable.quantity)][follower.to_string()],
            quantity => &mut owner[key(quantity)],
        };
        *place = value(words, known);
    }
    json!({
        "time": row.at.time.0,
        "event": row.at.event.0,
        "scene": subject.show(words.topics),
        "episode": episode,
        "caption": row.caption.sentence(),
        "messages": messages.collect::<Json>(),
        "values": values,
        "official": official,
    })
}

fn message(line: &Line, transfer: &Transfer) -> Json {
    let [from, to] = transfer.route().map(name);
    json!({
        "from": from,
        "to": to,
        "event": transfer.delivery().map(|event| event.0),
        "api": transfer.packet.api(),
        "request": transfer.packet.is_request(),
        "label": line.label(false),
    })
}

fn name(node: NodeId) -> String {
    node.to_string()
}

const fn key(quantity: Quantity) -> &'static str {
    match quantity {
        Quantity::Health => "health",
        Quantity::Role => "role",
        Quantity::Leader => "leader",
        Quantity::AdvertisedLeader => "advertisedLeader",
        Quantity::Isr => "isr",
        Quantity::LogEnd => "logEnd",
        Quantity::FollowerEnd(_) => "followerEnds",
        Quantity::HighWatermark => "highWatermark",
        Quantity::Controller => "controller",
        Quantity::Coordinator => "coordinator",
        Quantity::GroupState => "state",
        Quantity::Generation => "generation",
        Quantity::GroupEpoch => "epoch",
        Quantity::Partitions => "partitions",
    }
}

fn value(words: &Words<'_>, value: &Value) -> Json {
    match value {
        Value::Absent => Json::Null,
        Value::Number(number) => json!(number),
        Value::Node(node) => json!(node.map(name)),
        Value::Nodes(nodes) => nodes.iter().map(name).collect(),
        Value::Health(health) => json!(health.key()),
        Value::Role(role) => json!({
            "name": role.kind.key(),
            "epoch": role.epoch.0,
            "supports": role.supports.map(name),
            "active": role.is_active,
        }),
        Value::State(state) => json!(state),
        Value::Partitions(partitions) => partitions.iter().map(|id| words.partition(*id)).collect(),
    }
}
