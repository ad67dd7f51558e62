//! Imports real clusters into the simulator, and prints simulated clusters in the format of Kafka's own tools.
//!
//! Start with [`import`] and its result, [`Imported`]. It takes the output of `kafka-topics` and related tools,
//! configuration files or deployment files, and returns a scenario that ends in the state they describe. Secrets never
//! appear in the scenario, and anything that could not be imported is reported.
//!
//! ```
//! let describe = "Topic: orders Partition: 0 Leader: 1 Replicas: 1,2,3 Isr: 1,2,3";
//! let imported = kraftscope_tools::import([("topics.txt", describe.as_bytes())]).unwrap();
//! assert!(imported.text.contains("topic orders"));
//! for remark in &imported.remarks {
//!     println!("{remark}");
//! }
//! ```
//!
//! The modules serve the command and the page, and can change in any release.
//!
//! | module | purpose |
//! |---|---|
//! | `read` | parses each kind of input |
//! | `known` | the cluster description extracted from the input |
//! | `replay` | turns that description into a scenario |
//! | `state` | runs the scenario and compares its final state with the description |
//! | [`remark`] | warnings and errors for the user |
//! | `advice` | predicts which brokers are safe to take down, and what the loss of a site or link does |
//! | `commands` | turns the actions of a run into commands for Kafka's tools |
//! | `print` | prints a simulated cluster as Kafka's tools would |

#![warn(missing_docs)]

pub mod advice;
mod assumption;
pub mod commands;
mod crashes;
mod draft;
mod elr;
mod evidence;
pub mod known;
mod lag;
mod newer_settings;
mod placement;
pub mod print;
pub mod read;
mod recorder;
pub mod remark;
pub mod replay;
mod sites;
pub mod state;
mod tiering;

use known::ClusterDescription;
use remark::{Kind, Remark};
pub use sites::SitePlan;

/// The result of an import.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Imported {
    /// The scenario text, which ends in the described state.
    pub text: String,
    /// Warnings and notes for the user, most severe first.
    pub remarks: Vec<Remark>,
}

/// Builds a scenario from files, each given as a name and its contents.
///
/// # Errors
/// If the files are too large, do not describe a cluster, or describe one that cannot start. The remark explains what
/// to provide instead.
pub fn import<'a>(files: impl IntoIterator<Item = (&'a str, &'a [u8])>) -> Result<Imported, Remark> {
    import_with_sites(files, None)
}

/// Like [`import`]. With a plan, the result is a stretched cluster in which every server has a site.
///
/// # Errors
/// Same as [`import`], or if a broker has neither a rack nor a site in the plan.
pub fn import_with_sites<'a>(
    files: impl IntoIterator<Item = (&'a str, &'a [u8])>,
    sites: Option<&SitePlan>,
) -> Result<Imported, Remark> {
    let mut known = ClusterDescription::default();
    let clues = read::read_within_limits(files, &mut known)?;
    if known.has_cluster() {
        return state::best_match(known, &clues, sites);
    }
    // Identifying the kind of file is more helpful than complaining about one of its lines.
    let rank = |remark: &Remark| (remark.key == "bad_setting", remark.key == "tool_failed", remark.clone());
    let is_reason = |remark: &Remark| {
        (remark.kind == Kind::Wrong && remark.key != "more")
            || remark.key.ends_with("_config")
            || ["missing_files", "disabled_chart"].contains(&remark.key)
    };
    let reason = remark::grouped(known.remarks).into_iter().filter(is_reason).min_by_key(rank);
    Err(reason.unwrap_or_else(if known.has_client { remark::only_a_client } else { remark::nothing }))
}
