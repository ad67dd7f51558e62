//! The output of Kafka's command-line tools at any point in a run, and the run's actions as commands for those tools.
//!
//! The page sends several requests per second during playback, so the last run is cached and continued.

use kraftscope_core::history::History;
use kraftscope_core::id::StepId;
use kraftscope_messages::files::{Tool, ToolCommand, ToolOutput};
use kraftscope_tools::commands::{Step, script, steps};
use kraftscope_tools::print::{self, Filter, Query};

/// The last run, keyed by its text without the cursor.
#[derive(Debug, Default)]
pub(crate) struct LastRun(Option<(String, History)>);

impl LastRun {
    /// Fails if the run is invalid or the tool does not apply to the cluster.
    pub(crate) fn describe(&mut self, run: &str, event: u64, tool: Tool) -> Result<ToolOutput, String> {
        let key = &run[..run.rfind("\nseek ").unwrap_or(run.len())];
        let mut history = match self.0.take().filter(|(text, _)| text == key) {
            Some((_, history)) => history,
            None => History::from_text(run).map_err(|error| error.to_string())?,
        };
        history.seek(StepId(event));
        output(&self.0.insert((key.to_owned(), history)).1, tool)
    }
}

fn command(Step { command, runnable, caveat, output, .. }: Step) -> ToolCommand {
    let name = |caveat| serde_json::to_value(caveat).ok()?.as_str().map(str::to_owned);
    ToolCommand { command, runnable, caveat: caveat.and_then(name), output }
}

fn output(history: &History, tool: Tool) -> Result<ToolOutput, String> {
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
        Tool::Done => {
            let steps = steps(history);
            return Ok(ToolOutput {
                printed: script(history, &steps),
                done: steps.into_iter().map(command).collect(),
                ..ToolOutput::default()
            });
        }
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

    fn output_at(history: &History, event: u64) -> ToolOutput {
        LastRun::default().describe(&history.to_text(), event, Tool::Topics).expect("a cluster")
    }

    #[test]
    fn tool_output_follows_the_cursor_and_times_out_if_no_server_can_answer() {
        let mut history = History::from_text(RUN).expect("a scenario");
        let up = history.event().0;
        assert!(output_at(&history, up).printed.contains("Isr: 1,2"));
        for line in ["crash broker-1", "crash controller-1"] {
            let actions = kraftscope_core::history::read(&history, line).expect("a line");
            for action in actions {
                history.act(history.now(), action).expect("the action is possible");
            }
        }
        let now = output_at(&history, history.event().0);
        assert!(now.failed && now.waited.as_deref() == Some("60 s") && now.printed.is_empty());
        assert!(now.known.contains("Isr: 1,2"), "{now:?}");
        let before = output_at(&history, up);
        assert!(before.waited.is_none(), "an earlier event can be queried: {before:?}");
    }
}
