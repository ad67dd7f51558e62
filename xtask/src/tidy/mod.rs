//! `cargo xtask tidy`: checks project rules that the compiler and Clippy cannot.
//!
//! Every finding gives the location, the problem and the fix.
mod forbidden;
mod layers;
mod manifests;
mod methods;
pub(crate) mod outline;
mod shape;
pub(crate) mod source;
mod statements;
mod texts;

use crate::shell;
use anyhow::{Result, bail};
use source::Source;
use std::path::Path;

/// A rule violation, printed as `file:line: problem: fix`.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Finding {
    file: String,
    line: usize,
    what: String,
}

impl std::fmt::Display for Finding {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}:{}: {}", self.file, self.line, self.what)
    }
}

/// Collects findings.
#[derive(Debug, Default)]
pub(crate) struct Findings(Vec<Finding>);

impl Findings {
    fn add(&mut self, file: &str, line: usize, what: impl Into<String>) {
        self.0.push(Finding { file: file.into(), line, what: what.into() });
    }
}

/// Prints the advice and the violations, and fails if there is a violation.
pub(crate) fn run() -> Result<()> {
    let mut advice = Findings::default();
    let findings = check(&shell::root(), &mut advice)?;
    for finding in &advice.0 {
        println!("advice: {finding}");
    }
    for finding in &findings {
        println!("{finding}");
    }
    if !findings.is_empty() {
        bail!("tidy: {} rule violations", findings.len());
    }
    println!("tidy: no rule violations");
    Ok(())
}

/// All violations in the project at `root`, sorted by location.
fn check(root: &Path, advice: &mut Findings) -> Result<Vec<Finding>> {
    let mut findings = Findings::default();
    let mut rust = Vec::new();
    let mut files = Vec::new();
    for path in shell::files_below(root) {
        let inside = path.strip_prefix(root)?.to_string_lossy().replace('\\', "/");
        let kind = path.extension().and_then(|extension| extension.to_str());
        let kind = ["rs", "css", "js", "html", "md", "toml"].into_iter().find(|known| kind == Some(known));
        if let Some(kind) = kind
            && !inside.starts_with("dist/")
            && !inside.starts_with("shots/")
        {
            files.push((kind, inside));
        }
    }
    let sources =
        launch::parallel::map(&files, |(_, file)| Source::new(file.clone(), shell::read(&root.join(file))?));
    for ((kind, _), source) in files.into_iter().zip(sources) {
        let source = source?;
        texts::no_marks(&source, &mut findings);
        match kind {
            "rs" => {
                shape::check(&source, advice);
                forbidden::check(&source, &mut findings);
                statements::check(&source, &mut findings);
                rust.push(source);
            }
            "css" => texts::colours_are_variables(&source, &mut findings),
            "md" => texts::links_resolve(&source, root, &mut findings),
            _ => {}
        }
    }
    manifests::check(root, &mut findings)?;
    layers::check(&rust, &mut findings);
    texts::languages_agree(root, &mut findings)?;
    texts::notes_are_tested(root, &mut findings)?;
    texts::style_sheets_are_linked(root, &mut findings)?;
    findings.0.sort();
    Ok(findings.0)
}

/// Test helper: runs one rule on an in-memory file and returns the formatted findings.
#[cfg(test)]
fn found(rule: fn(&Source, &mut Findings), path: &str, text: &str) -> Vec<String> {
    let mut findings = Findings::default();
    rule(&Source::new(path.into(), text.into()).unwrap(), &mut findings);
    findings.0.iter().map(|finding| format!("{}: {}", finding.line, finding.what)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_project_keeps_its_own_rules() {
        let findings: Vec<String> = check(&shell::root(), &mut Findings::default())
            .unwrap()
            .iter()
            .map(ToString::to_string)
            .collect();
        assert!(findings.is_empty(), "{}", findings.join("\n"));
    }
}
