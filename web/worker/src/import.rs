//! Recognises files, converts a real cluster's description to a run, and simulates what stops if one more broker fails.

use kraftscope_core::normalise::fold;
use kraftscope_messages::files::{Advice, BrokerAdvice, Contents, File, Impact, Imported, SiteAdvice};
use kraftscope_tools::SitePlan;
use kraftscope_tools::advice::{self, Advisor, SiteAdvisor, SiteFault};
use kraftscope_words::Lang;
use regex_lite::Regex;

/// Lines that identify the output of Kafka's tools, a deployment, or a broker's properties.
const DESCRIPTION: &str = concat!(
    r"(?m)^\s*(Topic: ?\S|LeaderId:|NodeId\s|GROUP\s+(TOPIC|CONSUMER-ID|COORDINATOR)|TOPIC\s+PARTITION\s+CURRENT)",
    r#"|\bPartitionCount:|\bIsr: |^Metadata for .*\(from broker|[Cc]onfigs for (topic|broker)|"partitions"\s*:"#,
    r"|^(services|apiVersion|replicaCount|extraConfig):|^\s+replicaCount:|\bKAFKA_(CFG_)?(PROCESS_ROLES|ZOOKEEPER_CONNECT)\b",
    r"|^(process\.roles|broker\.id|node\.id|zookeeper\.connect|num\.partitions|default\.replication\.factor",
    r"|min\.insync\.replicas)\s*[=:]",
);
/// Only the start of a file is searched for those lines.
const MAX_SEARCHED_BYTES: usize = 200_000;

pub(crate) fn classify(files: &[File]) -> Contents {
    if crate::grading::has_answers(files) {
        return Contents::Answers;
    }
    let description = Regex::new(DESCRIPTION).expect("the pattern is valid");
    // Without its NUL bytes, UTF-16 reads like ASCII.
    let text = |file: &File| -> String {
        let start = String::from_utf8_lossy(&file.bytes[..file.bytes.len().min(MAX_SEARCHED_BYTES)]);
        fold(&start).chars().filter(|c| c.is_ascii() && *c != '\0').collect()
    };
    if files.iter().any(|file| description.is_match(&text(file))) {
        Contents::Cluster
    } else {
        Contents::Other
    }
}

pub(crate) fn import(files: &[File], with_sites: bool, lang: Lang) -> Result<Imported, String> {
    let files = files.iter().map(|file| (file.name.as_str(), file.bytes.as_slice()));
    let plan = with_sites.then(SitePlan::default);
    let found =
        kraftscope_tools::import_with_sites(files, plan.as_ref()).map_err(|why| why.say(lang.tag()))?;
    let remarks =
        found.remarks.iter().map(|remark| (remark.kind.key().to_owned(), remark.say(lang.tag()))).collect();
    Ok(Imported { text: found.text, remarks })
}

pub(crate) fn advise(run: &str, lang: Lang) -> Result<Advice, String> {
    let advisor = Advisor::new(run)?;
    let impact =
        |advice::Impact { leaders, writes, controller, heirs }| Impact { leaders, writes, controller, heirs };
    let assessments = advisor.brokers().into_iter().map(|broker| advisor.assess(broker));
    let assessments = assessments.collect::<Result<Vec<_>, _>>()?;
    let next_step = advisor.next_step(&assessments).map(|remark| remark.say(lang.tag()));
    let broker_advice = |found: advice::Assessment| BrokerAdvice {
        broker: found.certain.broker,
        is_restart_safe: found.is_restart_safe(),
        has_unknown_facts: found.has_unknown_facts,
        has_unreproduced_fault: found.has_unreproduced_fault,
        certain: [found.certain.restart, found.certain.death].map(impact),
        possible: [found.possible.restart, found.possible.death].map(impact),
    };
    let sites = SiteAdvisor::new(run)?.as_ref().map(advise_on_sites).transpose()?;
    Ok(Advice {
        brokers: assessments.into_iter().map(broker_advice).collect(),
        next_step,
        caveats: advisor.caveats().iter().map(|caveat| caveat.say(lang.tag())).collect(),
        unavailable: advisor.unavailable(),
        outage: impact(advisor.existing_outage()),
        remedies: advisor.remedies().iter().map(|remedy| remedy.say(lang.tag())).collect(),
        sites,
    })
}

fn advise_on_sites(advisor: &SiteAdvisor) -> Result<SiteAdvice, String> {
    let mut faults = Vec::new();
    for fault in advisor.faults() {
        let advice::SiteOutlook { leaders, writes, one_site, controller, .. } = advisor.outlook(&fault)?;
        let sites = match fault {
            SiteFault::Power(site) => vec![site],
            SiteFault::Link(one, other) => vec![one, other],
        };
        faults.push((
            sites,
            Impact { leaders, writes, controller: controller.is_none(), heirs: Vec::new() },
            one_site,
        ));
    }
    let controller = advisor.controller().map(|(_, site)| site);
    Ok(SiteAdvice { controller, one_site: advisor.partitions_in_one_site(), faults })
}
