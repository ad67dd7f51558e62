//! Lists the names of the built-in cards, so that the page can resolve a link or stored work without fetching the lesson.
//!
//! Each line has a folder's name and then the names of each card, with tabs in between.

#[path = "src/card_names/heading.rs"]
mod heading;

use std::error::Error;
use std::path::Path;
use std::{env, fs};

fn main() -> Result<(), Box<dyn Error>> {
    let mut lines = Vec::new();
    for parent in ["chapters", "articles", "classes"] {
        println!("cargo::rerun-if-changed={parent}");
        for folder in fs::read_dir(parent)? {
            let folder = folder?;
            let file = folder.path().join("en.md");
            if file.is_file() {
                let text = fs::read_to_string(file)?;
                let headings = text.lines().filter_map(|line| line.strip_prefix("## "));
                let cards: Vec<String> = headings.map(|line| heading::split(line).1.join(" ")).collect();
                lines.push(format!("{}\t{}\n", folder.file_name().to_string_lossy(), cards.join("\t")));
            }
        }
    }
    lines.sort();
    fs::write(Path::new(&env::var("OUT_DIR")?).join("card-names.txt"), lines.concat())?;
    Ok(())
}
