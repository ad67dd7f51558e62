//! Runs labs for `static/later/judge.mjs`. Requests are independent, so the page may end the worker at any time.

use kraftscope_labs::{Brief, NAMES, Problem, Verdict, brief, complete, judge, preview};
use serde::{Deserialize, Serialize};

/// A request from the page.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct LabRequest {
    #[serde(rename = "Lab")]
    query: Query,
}

/// Each query starts with the lab's name, and ends with the language's tag if its response has text.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
enum Query {
    /// List the labs.
    Names,
    /// Describe a lab.
    Brief(String, String),
    /// Evaluate this rule on the lab's example.
    Preview(String, String, String),
    /// Complete the identifier at the end of this text.
    Complete(String, String),
    /// Search for a counterexample to this rule.
    Judge(String, String, String),
}

/// The response to a [`LabRequest`].
#[derive(Debug, Serialize)]
#[serde(untagged)]
pub enum LabResponse {
    /// Names of labs, or completions.
    Words(Vec<String>),
    /// A lab's texts.
    Brief(Box<Brief>),
    /// The rule's value, or its error.
    Preview(Result<String, Problem>),
    /// The verdict, or the rule's error.
    Verdict(Result<Box<Verdict>, Problem>),
}

/// Handles a request.
///
/// # Errors
/// If the brief of an unknown lab is requested.
pub fn handle(request: LabRequest) -> Result<LabResponse, String> {
    Ok(match request.query {
        Query::Names => LabResponse::Words(NAMES.map(str::to_owned).to_vec()),
        Query::Brief(name, lang) => LabResponse::Brief(Box::new(
            brief(&name, &lang).ok_or_else(|| format!("there is no lab '{name}'"))?,
        )),
        Query::Preview(name, rule, lang) => LabResponse::Preview(preview(&name, &rule, &lang)),
        Query::Complete(name, text) => LabResponse::Words(complete(&name, &text)),
        Query::Judge(name, rule, lang) => LabResponse::Verdict(judge(&name, &rule, &lang).map(Box::new)),
    })
}
