//! `kraftscope import`: turns a description of a real cluster into a scenario.

use crate::progress;
use kraftscope_core::scenario::{Scenario, decode};
use kraftscope_tools::read::MAX_INPUT_BYTES;
use kraftscope_tools::remark::{Kind, Remark};
use kraftscope_tools::{Imported, SitePlan};
use std::io::Read;
use std::path::{Path, PathBuf};

/// Builds a scenario from tool output, configuration and deployment files
///
/// Prints the scenario, and lists assumptions and omissions on standard error. Accepts the output of kafka-topics,
/// kafka-metadata-quorum, kafka-consumer-groups, kafka-configs, kafka-reassign-partitions and kcat -L, as well as
/// server.properties, Compose files with their .env files, Kubernetes and Strimzi manifests, and Helm values. Multiple
/// files are combined into one cluster; '-' reads standard input. Secrets are not copied, and nothing leaves this
/// machine.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Files that describe the cluster
    #[arg(required = true)]
    files: Vec<PathBuf>,
    #[command(flatten)]
    sites: SiteOptions,
}

/// The options that import a stretched cluster.
#[derive(Debug, clap::Args)]
pub(crate) struct SiteOptions {
    /// Import each broker.rack as a site
    #[arg(long)]
    sites: bool,
    /// Put these servers in this site, as in north=controller-3; can be repeated, and implies --sites
    #[arg(long, value_name = "NAME=SERVER,...")]
    site: Vec<String>,
}

impl SiteOptions {
    fn plan(&self) -> Result<Option<SitePlan>, String> {
        let mut plan = SitePlan::default();
        self.site.iter().try_for_each(|text| plan.add(text)).map_err(|why| format!("--site: {why}"))?;
        Ok((self.sites || !self.site.is_empty()).then_some(plan))
    }
}

pub(crate) fn command(options: &Options) -> Result<(), String> {
    let imported = import(&files(&options.files)?, options.sites.plan()?.as_ref())?;
    outln!("{}", imported.text.trim_end());
    let mut last = None;
    for remark in &imported.remarks {
        if last != Some(remark.kind) {
            errln!("\n{}", heading(remark));
            last = Some(remark.kind);
        }
        errln!("- {remark}");
    }
    Ok(())
}

/// Returns the scenario if the input already is one; otherwise imports the files.
pub(crate) fn cluster(paths: &[PathBuf], sites: &SiteOptions) -> Result<String, String> {
    let sites = sites.plan()?;
    let files = files(paths)?;
    if let [(name, bytes)] = files.as_slice()
        && bytes.len() <= MAX_INPUT_BYTES
        && let Ok(text) = decode(bytes)
        && !kraftscope_core::scenario::is_empty(&text)
        && Scenario::parse(&text).is_ok()
    {
        crate::arguments::warn_about_stand_ins(Path::new(name), &text);
        return match sites {
            Some(_) => {
                Err("--sites and --site apply only to an import; in a scenario, write 'site' lines".into())
            }
            None => Ok(text),
        };
    }
    let imported = import(&files, sites.as_ref())?;
    // The advice depends on these guesses, differences and cuts, and on any problem in the input. Those that the
    // scenario records are part of the advice itself.
    let caveats = [
        "assumed_sites",
        "assumed_readers",
        "chart_version",
        "computed_topics",
        "conflict",
        "missing_files",
        "inferred_min_isr",
        "elr_off",
        "other_leader",
        "other_isr",
        "placed_by_rack",
        "placed_without_racks",
        "rackless",
        "unresolved_racks",
        "zookeeper_quorum",
        "too_many",
    ];
    for remark in
        imported.remarks.iter().filter(|remark| remark.kind == Kind::Wrong || caveats.contains(&remark.key))
    {
        errln!("{remark}");
    }
    Ok(imported.text)
}

fn import(files: &[(String, Vec<u8>)], sites: Option<&SitePlan>) -> Result<Imported, String> {
    progress::begin("importing the cluster and simulating its state");
    let given = files.iter().map(|(name, bytes)| (name.as_str(), bytes.as_slice()));
    kraftscope_tools::import_with_sites(given, sites).map_err(|why| why.to_string())
}

/// Reads at most one byte more than an import accepts, which is enough for it to refuse the input.
fn files(paths: &[PathBuf]) -> Result<Vec<(String, Vec<u8>)>, String> {
    let mut remaining = MAX_INPUT_BYTES + 1;
    paths
        .iter()
        .map(|path| read(path, remaining as u64).inspect(|(_, bytes)| remaining -= bytes.len()))
        .collect()
}

fn read(file: &Path, max_bytes: u64) -> Result<(String, Vec<u8>), String> {
    let name = file.display().to_string();
    let mut bytes = Vec::new();
    let read = if name == "-" {
        progress::wait_for_input(|| std::io::stdin().take(max_bytes).read_to_end(&mut bytes))
    } else {
        std::fs::File::open(file).and_then(|file| file.take(max_bytes).read_to_end(&mut bytes))
    };
    read.map(|_| (name.clone(), bytes)).map_err(|error| format!("{name}: {error}"))
}

const fn heading(remark: &Remark) -> &'static str {
    match remark.kind {
        Kind::Wrong => "Problems in the input:",
        Kind::Differs => "Differences from your cluster:",
        Kind::Assumed => "Assumptions:",
        Kind::Left => "Not imported:",
    }
}
