//! `kraftscope claims`: replays the runs for each claim and checks that they support its verdict.

use crate::progress;
use kraftscope_tutorials::{Claim, ClaimRun, Inline, claims};
use kraftscope_words::Lang;

/// Replays the runs behind common claims about Kafka and checks each verdict
///
/// The claims are listed in tutorials/claims/en.md. The exit status is 1 if a run does not support its verdict.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// The number of the claim to check [default: all]
    number: Option<u32>,
    /// Prints JSON
    #[arg(long)]
    json: bool,
    /// Prints the claims in Chinese
    #[arg(long)]
    zh: bool,
}

#[derive(Debug)]
struct ClaimResult {
    number: u32,
    claim: String,
    verdict: &'static str,
    passed: bool,
    runs: Vec<RunResult>,
}

#[derive(Debug)]
struct RunResult {
    run: String,
    differs: Option<String>,
}

/// Returns whether every run had the expected result.
pub(crate) fn command(options: &Options) -> Result<bool, String> {
    let language = if options.zh { Lang::Chinese } else { Lang::English };
    let (_, mut all) = claims(language).map_err(|error| error.to_string())?;
    let last = all.len();
    all.retain(|claim| options.number.is_none_or(|number| claim.number == number));
    if all.is_empty() {
        return Err(format!("no such claim: choose a number from 1 to {last}"));
    }
    let checked: Vec<ClaimResult> = progress::track("checking claims", all.iter()).map(play).collect();
    let failed = checked.iter().filter(|claim| !claim.passed).count();
    if options.json {
        let list: Vec<serde_json::Value> = checked.iter().map(data).collect();
        outln!("{}", serde_json::to_string_pretty(&list).map_err(|error| error.to_string())?);
    } else {
        checked.iter().for_each(print);
        outln!("{} passed, {failed} failed", checked.len() - failed);
    }
    Ok(failed == 0)
}

fn play(claim: &Claim) -> ClaimResult {
    let run = |name: &String| {
        let found = ClaimRun::named(name).map_or_else(|| Err("no such run".into()), ClaimRun::check);
        RunResult { run: name.clone(), differs: found.err() }
    };
    let runs: Vec<RunResult> = claim.runs.iter().map(|shown| run(&shown.name)).collect();
    let passed = !runs.is_empty() && runs.iter().all(|run| run.differs.is_none());
    let verdict = claim.verdict.name();
    let number = claim.number;
    let claim = plain(&claim.said);
    ClaimResult { number, claim, verdict, passed, runs }
}

fn plain(runs: &[Inline]) -> String {
    runs.iter().map(Inline::text).collect()
}

fn data(claim: &ClaimResult) -> serde_json::Value {
    let run = |run: &RunResult| serde_json::json!({ "run": run.run, "passed": run.differs.is_none(), "differs": run.differs });
    serde_json::json!({
        "number": claim.number,
        "claim": claim.claim,
        "verdict": claim.verdict,
        "passed": claim.passed,
        "runs": claim.runs.iter().map(run).collect::<Vec<_>>(),
    })
}

fn print(claim: &ClaimResult) {
    let passed = if claim.passed { "passed" } else { "FAILED" };
    outln!("{:>2}  {passed}  {:<10}  {}", claim.number, claim.verdict, claim.claim);
    for run in &claim.runs {
        if let Some(differs) = &run.differs {
            outln!("    {}\n{differs}", run.run);
        }
    }
}
