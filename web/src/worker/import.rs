//! Imports a user's cluster in the worker: converts files to a run, and simulates what stops if one more broker fails.
//! Requests come from `static/later/own.mjs` as JSON.

use crate::worker::grading::bytes;
use kraftscope_tools::advice::{Advisor, Outlook};
use kraftscope_tools::import;
use serde::{Deserialize, Serialize};

/// An import request.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub enum ImportRequest {
    /// Convert files to a run.
    Import {
        /// The files, each as a name and contents with one character per byte.
        pieces: Vec<(String, String)>,
        /// The page's language.
        lang: String,
    },
    /// Simulate what stops if one more broker fails at the end of this run.
    Advise(String),
}

/// A response to an import request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub enum ImportResponse {
    /// The imported run, with remarks about it.
    Imported {
        /// The scenario.
        text: String,
        /// Each remark's severity and text, most serious first.
        remarks: Vec<(&'static str, String)>,
    },
    /// What stops if one more broker goes down.
    Advice {
        /// The outlook for each running broker.
        brokers: Vec<Outlook>,
        /// The servers that are already unavailable.
        unavailable: Vec<String>,
    },
    /// The request failed, for this reason.
    Refused(String),
}

/// Handles a request.
pub fn answer(request: &ImportRequest) -> ImportResponse {
    match request {
        ImportRequest::Import { pieces, lang } => {
            let files: Vec<_> =
                pieces.iter().map(|(name, letters)| (name.as_str(), bytes(letters))).collect();
            match import(files.iter().map(|(name, bytes)| (*name, bytes.as_slice()))) {
                Ok(found) => ImportResponse::Imported {
                    remarks: found.remarks.iter().map(|it| (it.kind.key(), it.say(lang))).collect(),
                    text: found.text,
                },
                Err(why) => ImportResponse::Refused(why.say(lang)),
            }
        }
        ImportRequest::Advise(text) => advise(text).unwrap_or_else(ImportResponse::Refused),
    }
}

fn advise(text: &str) -> Result<ImportResponse, String> {
    let advisor = Advisor::new(text)?;
    Ok(ImportResponse::Advice { brokers: advisor.outlooks()?, unavailable: advisor.unavailable() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_description_becomes_a_run_and_advice() {
        let line = "\tTopic: carts\tPartition: 0\tLeader: 2\tReplicas: 1,2\tIsr: 2\n";
        let request = serde_json::json!({ "Import": { "pieces": [["pasted", line]], "lang": "zh" } });
        let request = serde_json::from_value(request).expect("a valid request");
        let ImportResponse::Imported { text, remarks } = answer(&request) else {
            panic!("expected an imported cluster")
        };
        assert!(
            text.contains("crash broker-1")
                && remarks.iter().any(|(kind, said)| *kind == "assumed" && said.contains("视为已停止"))
        );
        let ImportResponse::Advice { brokers: found, unavailable } = answer(&ImportRequest::Advise(text))
        else {
            panic!("expected advice")
        };
        assert_eq!(unavailable, ["broker-1"]);
        assert_eq!(
            found.iter().map(|one| (one.broker, one.restart.is_nothing())).collect::<Vec<_>>(),
            [(2, false)]
        );
    }
}
