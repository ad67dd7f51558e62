//! Tab completion.

use super::filters::FILTERS;
use super::shell::{WRAPPERS, tool_named};
use super::{TOOLS, configs, ssh};
use crate::metrics::Metric;
use crate::shift::Shift;
use kraftscope_tutorials::normalise::fold_shell;

fn strings<T: ToString>(all: impl IntoIterator<Item = T>) -> Vec<String> {
    all.into_iter().map(|one| one.to_string()).collect()
}

impl Shift {
    /// The words that could replace the last, possibly empty, word of this line.
    pub fn complete(&self, line: &str) -> Vec<String> {
        let line = &*fold_shell(line);
        let command = line.rsplit(['|', ';', '&', '\n']).next().unwrap_or(line);
        let (before, start) = command.rsplit_once(' ').unwrap_or(("", command));
        let before: Vec<&str> = before.split_whitespace().collect();
        let is_filter = line[..line.len() - command.len()].ends_with('|');
        let mut found = match before[..] {
            [] if is_filter => strings(FILTERS),
            [] | ["help"] => strings(
                TOOLS
                    .iter()
                    .map(|tool| tool.name)
                    .chain(WRAPPERS.map(|wrapper| wrapper.0))
                    .chain(["help", "echo"]),
            ),
            _ => self.arguments(&before),
        };
        found.retain(|word| word.starts_with(start));
        found.sort_unstable();
        found.dedup();
        found
    }

    fn arguments(&self, before: &[&str]) -> Vec<String> {
        let genesis = self.history.genesis();
        let topics = || strings(&self.names.0);
        let brokers = || strings(genesis.broker_ids().map(|id| id.number()));
        let apps = || {
            strings(
                self.incident
                    .apps
                    .iter()
                    .map(|app| &app.name)
                    .chain(self.incident.jobs.iter().map(|job| &job.name)),
            )
        };
        match *before {
            [.., "--topic" | "--topic-list" | "-t"] => topics(),
            [.., "--group"] => strings(genesis.consumers.iter().filter_map(|consumer| consumer.group)),
            [.., "--broker" | "--broker-id" | "--broker-list"] => brokers(),
            [.., "--entity-type"] => strings(["topics", "brokers", "clients"]),
            [.., "--entity-name"] if before.contains(&"brokers") => brokers(),
            [.., "--entity-name"] if !before.contains(&"clients") => topics(),
            [.., "--entity-name" | "--client"] | ["app", _] => apps(),
            [.., "--add-config" | "--delete-config"] => strings(configs::keys(self)),
            [.., "--election-type"] => strings(["preferred", "unclean"]),
            [.., "--bootstrap-server"] => strings(["broker-1:9092"]),
            [.., "--reassignment-json-file" | "--topics-to-move-json-file" | "--offset-json-file"]
            | ["cat"] => strings(self.workstation.files.keys()),
            ["machine", _] | ["ssh"] => strings(genesis.broker_ids()),
            ["ssh", _] => strings(ssh::commands(self)),
            ["app", "set", _, ..] => {
                strings(super::apps::client_settings().map(|setting| format!("{}=", setting.key)))
            }
            ["logs"] => self.log_sources(),
            ["metrics"] => strings(Metric::listed().map(|definition| definition.name)),
            _ => {
                let names =
                    tool_named(before[0]).into_iter().flat_map(|tool| tool.names()).map(|(name, _)| name);
                strings(names.filter(|name| !before.contains(name)).chain(["--help"]))
            }
        }
    }
}
