//! `kraftscope advise`: is it safe to restart the next broker, and what does the loss of a site do?

use crate::import::{SiteOptions, cluster};
use crate::progress;
use crate::work::{parallel_for, processors};
use kraftscope_tools::advice::{Advisor, Assessment, Impact, SiteAdvisor, SiteFault, SiteOutlook};
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};

/// Reports the impact of restarting or crashing each broker
///
/// FILE is a scenario, or any input that `kraftscope import` accepts. Both faults are simulated for every running
/// broker; on a combined node they also affect its controller. For a large cluster, progress is printed to standard
/// error. The simulation does not model disks, data volume or load: a real broker must first catch up after it
/// restarts.
///
/// For an import, a restart is called safe only if the input shows every topic's replicas, ISRs and minimum, and the
/// state of the quorum. That is usually the output of `kafka-topics --describe` and `kafka-metadata-quorum describe
/// --status`. If a fact is missing, the last line names the command that shows it.
///
/// For a cluster with sites, it also simulates a power failure in each site and the loss of each link between two sites,
/// and reports where acknowledged writes exist in one site only.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Files that describe the cluster; `-` reads standard input
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    #[command(flatten)]
    sites: SiteOptions,
}

/// Progress is shown from the start for clusters with at least this many brokers or partitions.
const LARGE_BROKERS: usize = 10;
const LARGE_PARTITIONS: usize = 100;

pub(crate) fn command(options: &Options) -> Result<(), String> {
    let text = cluster(&options.files, &options.sites)?;
    progress::begin("simulating the cluster");
    let advisor = Advisor::new(&text)?;
    let found = assessments(&advisor)?;
    let outage = advisor.existing_outage();
    // Without an outage, the brokers are still starting.
    if found.is_empty() && outage.is_nothing() {
        return Err(
            "no broker is running at the end of the scenario: add 'until ready', or start a broker".into()
        );
    }
    let no_impact = if outage.is_nothing() { "no impact" } else { "no further impact" };
    if !outage.is_nothing() {
        outln!("The cluster already has an outage: {}", effects(&outage).join("; "));
        advisor.remedies().iter().for_each(|remedy| outln!("{remedy}"));
        if !found.is_empty() {
            outln!("");
        }
    }
    for assessment in &found {
        report_broker(assessment, no_impact);
    }
    let caveats = advisor.caveats();
    for caveat in &caveats {
        outln!("\n{caveat}");
    }
    report_verdict(&advisor, &found);
    progress::begin("simulating the sites");
    match SiteAdvisor::new(&text)? {
        Some(sites) if caveats.is_empty() => report_sites(&sites, &format!("{no_impact} on partitions"))?,
        Some(sites) => {
            outln!(
                "\nThe results for sites hold only for the simulated placement and the assumptions above."
            );
            report_sites(&sites, &format!("{no_impact} on partitions, under these assumptions"))?;
        }
        None => {}
    }
    if let Some(next_step) = advisor.next_step(&found) {
        outln!("\n{next_step}");
    }
    Ok(())
}

fn report_broker(assessment: &Assessment, no_impact: &str) {
    let Assessment { certain, possible, has_unknown_facts, has_unreproduced_fault, .. } = assessment;
    let summary = |certain: &Impact, possible: &Impact| {
        let mut parts = effects(certain);
        parts.extend(effects(possible).iter().map(|effect| format!("possibly {effect}")));
        if *has_unreproduced_fault {
            parts.push("unknown impact, because a reported fault is not simulated".into());
        } else if *has_unknown_facts {
            parts.push("unknown impact, because the input is incomplete".into());
        }
        if parts.is_empty() { no_impact.into() } else { parts.join("; ") }
    };
    outln!("broker {}", certain.broker);
    outln!("  graceful restart: {}", summary(&certain.restart, &possible.restart));
    outln!("  crash:            {}", summary(&certain.death, &possible.death));
    let successors: Vec<String> =
        certain.death.heirs.iter().map(|(partition, heir)| format!("{partition} → {heir}")).collect();
    if !successors.is_empty() {
        outln!("                    new leaders after the session timeout: {}", successors.join(", "));
    }
}

fn report_verdict(advisor: &Advisor, found: &[Assessment]) {
    let (safe, doubtful): (Vec<&Assessment>, Vec<&Assessment>) =
        found.iter().filter(|one| one.certain.restart.is_nothing()).partition(|one| one.is_restart_safe());
    let ids = |brokers: &[&Assessment]| {
        brokers.iter().map(|one| one.certain.broker.to_string()).collect::<Vec<_>>().join(", ")
    };
    if !doubtful.is_empty() {
        outln!("\nRestarting any of these brokers may cause an outage: {}", ids(&doubtful));
    }
    let none = "No broker can be restarted now without an outage";
    match (safe.as_slice(), advisor.unavailable().as_slice()) {
        ([], _) if !doubtful.is_empty() => {}
        ([], []) => outln!("\n{none}, although all servers are running."),
        ([], unavailable) => outln!("\n{none}. Unavailable now: {}.", unavailable.join(", ")),
        (safe, _) if !advisor.existing_outage().is_nothing() => outln!(
            "\nFix the outage first. If a restart cannot wait, restarting one of these brokers causes no further outage: {}",
            ids(safe)
        ),
        (safe, _) => outln!("\nSafe to restart now, one at a time: {}", ids(safe)),
    }
}

fn report_sites(advisor: &SiteAdvisor, no_impact: &str) -> Result<(), String> {
    let faults = advisor.faults();
    let found = Mutex::new(BTreeMap::new());
    parallel_for("simulating site faults", processors(), faults.len() as u64, |index| {
        let outlook = advisor.outlook(&faults[index as usize]);
        found.lock().unwrap_or_else(PoisonError::into_inner).insert(index, outlook);
    });
    match advisor.controller() {
        Some((node, site)) => {
            outln!(
                "\nThe active controller is {node} in site {site}. The effect of a cut link depends on this."
            );
        }
        None => outln!("\nThere is no active controller."),
    }
    for (site, records) in advisor.records_in_one_site() {
        outln!("Acknowledged records that exist only in site {site}: {records}");
    }
    let exposed = advisor.partitions_in_one_site();
    if !exposed.is_empty() {
        outln!("Even without a fault, acks=all writes reach only one site on {}", exposed.join(", "));
    }
    for (fault, outlook) in
        faults.iter().zip(found.into_inner().unwrap_or_else(PoisonError::into_inner).into_values())
    {
        match fault {
            SiteFault::Power(site) => outln!("site {site} loses power"),
            SiteFault::Link(one, other) => outln!("the link between {one} and {other} fails"),
        }
        site_summary(&outlook?, no_impact).iter().for_each(|line| outln!("  {line}"));
    }
    Ok(())
}

fn site_summary(outlook: &SiteOutlook, no_impact: &str) -> Vec<String> {
    let lists = [
        ("no reads or writes on", &outlook.leaders),
        ("acks=all times out or is rejected on", &outlook.writes),
        ("acks=all writes reach only one site on", &outlook.one_site),
    ];
    let affected = lists.into_iter().filter(|(_, partitions)| !partitions.is_empty());
    let mut lines: Vec<String> =
        affected.map(|(what, names)| format!("{what} {}", names.join(", "))).collect();
    if lines.is_empty() {
        lines.push(no_impact.into());
    }
    lines.push(match &outlook.controller {
        Some((node, site)) => format!("active controller: {node} in site {site}"),
        None => "no active controller: no leader elections or metadata changes".into(),
    });
    lines
}

/// Simulates the faults in parallel and returns the results in broker order.
fn assessments(advisor: &Advisor) -> Result<Vec<Assessment>, String> {
    let brokers = advisor.brokers();
    let partitions = advisor.partition_count();
    let is_large = brokers.len() >= LARGE_BROKERS || partitions >= LARGE_PARTITIONS;
    if is_large {
        progress::announce(&format!(
            "Simulating a restart and a crash of each broker ({partitions} partitions)"
        ));
    }
    let found = Mutex::new(BTreeMap::new());
    parallel_for("simulating broker faults", processors(), brokers.len() as u64, |index| {
        let assessment = advisor.assess(brokers[index as usize]);
        let mut found = found.lock().unwrap_or_else(PoisonError::into_inner);
        found.insert(index, assessment);
        if is_large {
            progress::announce(&format!("{} of {} brokers done", found.len(), brokers.len()));
        }
    });
    found.into_inner().unwrap_or_else(PoisonError::into_inner).into_values().collect()
}

fn effects(loses: &Impact) -> Vec<String> {
    let mut parts = Vec::new();
    if !loses.leaders.is_empty() {
        parts.push(format!("no reads or writes on {}", loses.leaders.join(", ")));
    }
    if !loses.writes.is_empty() {
        // Without a controller, a failed follower stays in the ISR and the leader keeps waiting for it.
        let fails = if loses.controller { "times out or is rejected" } else { "is rejected" };
        parts.push(format!("acks=all {fails} on {}", loses.writes.join(", ")));
    }
    if loses.controller {
        parts.push("no active controller: no leader elections or metadata changes".into());
    }
    parts
}
