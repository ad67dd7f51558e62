//! Cuts the functions of the central rules from the protocol's source, for the Why card.
use crate::shell;
use anyhow::{Context, Result};

/// The file's name among the page's texts. `web/logic/src/model/why/source.rs` reads it.
pub(super) const FILE: &str = "rules.txt";

const PROTOCOL: &str = "core/protocol/src";

/// Each function's file and name, and the names of the `Procedure`s whose decisions it makes.
const FUNCTIONS: [(&str, &str, &str); 15] = [
    ("kraft/vote.rs", "decide_vote", "vote pre-vote"),
    ("kraft/leader.rs", "decide_commit", "commit"),
    ("kraft/follow.rs", "decide_truncation", "quorum-truncation"),
    ("metadata/leader_choice.rs", "choose_leader", "leader"),
    ("metadata/fencing.rs", "decide_fencing", "fencing"),
    ("metadata/heartbeat.rs", "next", "heartbeat"),
    ("replication/watermark.rs", "decide_high_watermark", "high-watermark"),
    ("replication/membership.rs", "belongs_in_isr", "isr-expansion isr-shrink"),
    ("replication/acknowledgement.rs", "decide_acknowledgement", "acknowledgement"),
    ("replication/truncation.rs", "decide_truncation", "truncation"),
    ("raft/vote.rs", "decide_vote", "raft-vote"),
    ("raft/vote.rs", "decide_pre_vote", "raft-pre-vote"),
    ("raft/lead.rs", "decide_commit", "raft-commit"),
    ("zk_controller/election.rs", "offline_partition_leader", "zk-leader"),
    ("zookeeper/sessions.rs", "take_expired", "session"),
];

/// The contents of [`FILE`].
pub(super) fn functions() -> Result<String> {
    let mut all = String::new();
    for (file, name, procedures) in FUNCTIONS {
        let path = format!("{PROTOCOL}/{file}");
        let text = function(&shell::read(&shell::root().join(&path))?, name)
            .with_context(|| format!("{path} has no function `{name}`: update {}", file!()))?;
        all += &format!("\n@ {path} {procedures}\n{text}");
    }
    Ok(all)
}

/// A function of a formatted file, with its doc comment but without attributes, visibility and indentation.
fn function(source: &str, name: &str) -> Option<String> {
    let lines: Vec<&str> = source.lines().collect();
    let start = lines
        .iter()
        .position(|line| ["(", "<"].iter().any(|next| line.contains(&format!("fn {name}{next}"))))?;
    let signature = lines[start];
    let indent = &signature[..signature.len() - signature.trim_start().len()];
    let end = start + lines[start..].iter().position(|line| line.strip_prefix(indent) == Some("}"))?;
    let above = lines[..start].iter().rev().map(|line| line.trim_start());
    let mut kept: Vec<&str> =
        above.filter(|line| !line.starts_with("#[")).take_while(|line| line.starts_with("///")).collect();
    kept.reverse();
    kept.push(&signature[signature.find("fn ")?..]);
    kept.extend(lines[start + 1..=end].iter().map(|line| line.strip_prefix(indent).unwrap_or(line)));
    Some(kept.join("\n"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_method_is_cut_out_with_its_doc_comment() {
        let source = "impl A {\n    fn go_on() {}\n\n    /// Goes.\n    #[inline]\n    pub(super) fn go(&self) {\n        \
                      if a {\n        }\n    }\n}\n";
        assert_eq!(function(source, "go").unwrap(), "/// Goes.\nfn go(&self) {\n    if a {\n    }\n}");
        assert_eq!(function(source, "stop"), None);
    }

    #[test]
    fn every_function_and_procedure_exists() {
        functions().unwrap();
        let table = shell::read(&shell::root().join(PROTOCOL).join("decision/rules.rs")).unwrap();
        for name in FUNCTIONS.iter().flat_map(|(.., procedures)| procedures.split(' ')) {
            assert!(table.contains(&format!("\"{name}\" (RuleKind::")), "{name}");
        }
    }
}
