//! The output of Kafka's command-line tools at any point in a run, and the run's actions as commands for those tools.
//!
//! The page sends several requests per second during playback, so the last run is cached and continued.

use kraftscope_core::history::History;
use kraftscope_core::id::StepId;
use kraftscope_tools::commands::{Step, steps};
use kraftscope_tools::print::{self, Filter, Query};
use serde::{Deserialize, Serialize};
use std::cell::RefCell;

/// A Kafka tool and its options.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Tool {
    /// `kafka-topics --describe`.
    Topics,
    /// `kafka-topics --describe --under-replicated-partitions`.
    UnderReplicated,
    /// `kafka-topics --describe --under-min-isr-partitions`.
    UnderMinIsr,
    /// `kafka-topics --describe --at-min-isr-partitions`.
    AtMinIsr,
    /// `kafka-topics --describe --unavailable-partitions`.
    Unavailable,
    /// `kafka-metadata-quorum describe --status`.
    Status,
    /// `kafka-metadata-quorum describe --replication`.
    Replication,
    /// `kafka-consumer-groups --describe --all-groups`.
    Groups,
    /// The run's actions as commands.
    Done,
}

/// The result of running a tool.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
struct ToolOutput {
    /// The tool's output. Empty if it gave up.
    printed: String,
    /// The tool's diagnostic output.
    aside: String,
    /// How long the tool waited for a server that could answer, such as `60 s`.
    waited: Option<String>,
    /// Whether the tool gave up.
    failed: bool,
    /// The brokers' own view, while no server can answer.
    known: String,
    /// The run's actions.
    done: Vec<Step>,
}

thread_local! {
    /// The last run, keyed by its text without the cursor.
    static LAST: RefCell<Option<(String, History)>> = const { RefCell::new(None) };
}

/// The tool's result at this event of the run, as JSON.
///
/// # Errors
/// Returns a message if the run is invalid or the tool does not apply to the cluster.
pub(super) fn ask(run: &str, event: u64, tool: Tool) -> Result<Vec<u8>, String> {
    let cursor = run.rfind("\nseek ").unwrap_or(run.len());
    LAST.with_borrow_mut(|last| {
        let kept = last.take().filter(|(text, _)| *text == run[..cursor]).map(|(_, history)| history);
        let mut history = match kept {
            Some(history) => history,
            None => History::from_text(run).map_err(|error| error.to_string())?,
        };
        history.seek(StepId(event));
        let output = tell(&history, tool);
        *last = Some((run[..cursor].to_owned(), history));
        serde_json::to_vec(&output?).map_err(|error| error.to_string())
    })
}

fn tell(history: &History, tool: Tool) -> Result<ToolOutput, String> {
    let only = |filter| Query::Topics(vec![filter]);
    let question = match tool {
        Tool::Topics => Query::Topics(Vec::new()),
        Tool::UnderReplicated => only(Filter::UnderReplicated),
        Tool::UnderMinIsr => only(Filter::UnderMinIsr),
        Tool::AtMinIsr => only(Filter::AtMinIsr),
        Tool::Unavailable => only(Filter::Unavailable),
        Tool::Status => Query::Status,
        Tool::Replication => Query::Replication,
        Tool::Groups => Query::Groups(None),
        Tool::Done => return Ok(ToolOutput { done: steps(history), ..ToolOutput::default() }),
    };
    let answer = print::ask(history.sim(), &question).map_err(|untold| untold.to_string())?;
    let waited = (answer.waited.0 > 0).then(|| answer.waited.to_string());
    let known = match &waited {
        Some(_) => {
            print::known(history.sim(), &question).map_or_else(|_| String::new(), |known| known.printed)
        }
        None => String::new(),
    };
    Ok(ToolOutput {
        printed: answer.printed,
        aside: answer.aside,
        waited,
        failed: answer.failed,
        known,
        done: Vec::new(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const RUN: &str = "controllers 1\nbrokers 2\ntopic carts partitions 1 replicas 2 first-broker 1\n----\nuntil ready\nrun 2s\n";

    fn output_at(history: &History, event: u64) -> serde_json::Value {
        let bytes = ask(&history.to_text(), event, Tool::Topics).expect("a cluster");
        serde_json::from_slice(&bytes).expect("JSON")
    }

    #[test]
    fn tool_output_follows_the_cursor_and_times_out_if_no_server_can_answer() {
        let mut history = History::from_text(RUN).expect("a scenario");
        let up = history.event().0;
        assert!(output_at(&history, up)["printed"].as_str().is_some_and(|text| text.contains("Isr: 1,2")));
        for line in ["crash broker-1", "crash controller-1"] {
            let actions = kraftscope_core::history::read(&history, line).expect("a line");
            for action in actions {
                history.act(history.now(), action).expect("the action is possible");
            }
        }
        let now = output_at(&history, history.event().0);
        assert!(now["failed"] == true && now["waited"] == "60 s" && now["printed"] == "");
        assert!(now["known"].as_str().is_some_and(|text| text.contains("Isr: 1,2")), "{now}");
        let before = output_at(&history, up);
        assert!(before["waited"].is_null(), "an earlier event can be queried: {before}");
    }
}
