//! `kraftscope lab`: judges a rule that replaces one of Kafka's.

use crate::progress;
use kraftscope_labs::{Brief, NAMES, Problem, Verdict, brief, judge};
use kraftscope_words::Lang;
use std::process::ExitCode;

const MALFORMED_STATUS: u8 = 2;

/// Replaces one rule of Kafka with yours and searches for a run that breaks it
///
/// Without --rule, describes the lab. The exit status is 0 if no counterexample is found, 1 if the rule is refuted, and 2
/// if the rule is malformed or the lab does not exist. A counterexample is printed as a scenario for `kraftscope open`.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// The name of the lab; omit it to list the labs
    lab: Option<String>,
    /// The rule, such as 'min(isr.map(r => r.logEnd))'
    #[arg(long, value_name = "EXPRESSION", requires = "lab", allow_hyphen_values = true)]
    rule: Option<String>,
    /// Prints the verdict as JSON
    #[arg(long, requires = "rule")]
    json: bool,
}

pub(crate) fn command(options: &Options) -> ExitCode {
    let lang = Lang::English.tag();
    let Some(name) = &options.lab else {
        NAMES
            .iter()
            .filter_map(|name| brief(name, lang))
            .for_each(|lab| outln!("{}: {}", lab.name, lab.title));
        return ExitCode::SUCCESS;
    };
    let Some(lab) = brief(name, lang) else {
        errln!("kraftscope: there is no lab '{name}'; choose one of {}", NAMES.join(", "));
        return MALFORMED_STATUS.into();
    };
    let Some(rule) = &options.rule else {
        describe(&lab);
        return ExitCode::SUCCESS;
    };
    progress::begin("searching for a counterexample");
    match judge(name, rule, lang) {
        Ok(verdict) => {
            if options.json {
                outln!("{}", serde_json::to_string(&verdict).expect("a verdict has only text and numbers"));
            } else {
                print(&lab, &verdict);
            }
            u8::from(!verdict.passed).into()
        }
        Err(problem) => {
            point_at(rule, &problem);
            MALFORMED_STATUS.into()
        }
    }
}

fn describe(lab: &Brief) {
    outln!("{}\n\n{}\n\nInputs:", lab.title, lab.markdown);
    for input in &lab.inputs {
        outln!("  {} = {}\n    {}", input.name, input.example, input.about);
        input.fields.iter().for_each(|(name, about)| outln!("    .{name}: {about}"));
    }
    outln!("\nStart with:\n  kraftscope lab {} --rule '{}'", lab.name, lab.start);
}

/// Prints the explanation as comments, so that the output is a scenario.
fn print(lab: &Brief, verdict: &Verdict) {
    let Some(found) = &verdict.counterexample else {
        return outln!("{}\nKafka's rule: {}", verdict.summary, lab.solution);
    };
    outln!("# Refuted. {}", verdict.summary);
    if let Some(call) = &found.call {
        outln!("# {} (event {}):", call.heading, call.event);
        call.inputs.iter().for_each(|(name, value)| outln!("#   {name} = {value}"));
        outln!("#   Your rule returned: {}", call.answer);
    }
    found.mistake.iter().for_each(|(title, _)| outln!("# {title}."));
    outln!(
        "# To see what happens, save this as FILE and run: kraftscope run --beats --scene '{}' FILE",
        found.scene.replace(':', " ")
    );
    outln!("{}", found.run.trim_end());
}

fn point_at(rule: &str, problem: &Problem) {
    let line: String = rule.chars().map(|letter| if letter.is_control() { ' ' } else { letter }).collect();
    let marks = "^".repeat((problem.to - problem.from).max(1));
    let indent = " ".repeat(problem.from);
    let column = problem.from + 1;
    errln!("kraftscope: character {column} of the rule: {}\n  {line}\n  {indent}{marks}", problem.message);
}
