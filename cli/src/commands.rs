//! `kraftscope commands`: translates a run into commands for Kafka's own tools.

use crate::arguments::read;
use crate::output::Destination;
use std::path::PathBuf;

/// Prints the actions of a run as a shell script that calls Kafka's own tools
///
/// The script covers reassignments, elections, topics, settings and groups, using the flags of the simulated release.
/// It expects your cluster's address in KAFKA and, for old releases, the ZooKeeper address in ZOOKEEPER. It waits for
/// each reassignment, and stops at each manual step, such as stopping a broker, until you type `done`. Faults are listed
/// as comments. Review the script before you run it.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// A scenario file, such as one exported from the page
    file: PathBuf,
    #[command(flatten)]
    destination: Destination,
}

pub(crate) fn command(options: &Options) -> Result<(), String> {
    let text = read(&options.file)?;
    let file = options.file.display();
    let history = crate::work::simulate(&text).map_err(|error| format!("{file}: {error}"))?;
    crate::run::warn(&options.file, &history);
    for error in history.unplayed() {
        errln!("{file}: {error}; this action is omitted from the script");
    }
    options.destination.write(&format!("{}\n", kraftscope_tools::commands::commands(&history).trim_end()))
}
