//! Prints files of the articles as one JSON object, for `cargo xtask`, which links no kraftscope crate.
//!
//! `kraftscope-articles all [URL]` prints the whole site, and `kraftscope-articles file PATH` the files that are
//! generated together with one. `kraftscope-articles welcome SIZE...` prints the keyframes of the first screen. For
//! authors, `kraftscope-articles check FILE` lists an article's beats and problems.

use kraftscope_articles::{Site, check_draft, files_for, welcome_files};
use kraftscope_tutorials::ArticleText;

fn main() -> Result<(), String> {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let files = match args.iter().map(String::as_str).collect::<Vec<_>>()[..] {
        ["all"] => Site { address: None, has_previews: true, has_sources: false }.all()?,
        ["all", address] => Site { address: Some(address), has_previews: true, has_sources: false }.all()?,
        ["file", path] => files_for(path)?,
        ["welcome", ref sizes @ ..] => welcome_files(sizes)?,
        ["check", path] => return check(path),
        _ => {
            return Err(
                "usage: kraftscope-articles all [URL] | file PATH | welcome SIZE... | check FILE".into()
            );
        }
    };
    serde_json::to_writer(std::io::BufWriter::new(std::io::stdout().lock()), &files)
        .map_err(|error| error.to_string())
}

fn check(path: &str) -> Result<(), String> {
    let source = std::fs::read_to_string(path).map_err(|error| format!("{path}: {error}"))?;
    let text = ArticleText::read(&source).map_err(|error| format!("{path}: {error}"))?;
    let report = check_draft(&text);
    println!("{}", report.outline.join("\n"));
    if report.problems.is_empty() {
        return Ok(());
    }
    eprintln!("{}", report.problems.join("\n"));
    Err(format!("{path} has the problems listed above"))
}
