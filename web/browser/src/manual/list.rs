//! Parses the list of the manual's pictures. The comment at the top of `docs/pictures/list.txt` describes the steps.
use crate::page::parse_size;
use anyhow::{Context, Result, bail};

/// A picture, and how to reach what it shows.
#[derive(Debug)]
pub(super) struct Picture<'a> {
    /// The file's name without its extension.
    pub(super) name: &'a str,
    /// The window's width in CSS pixels.
    pub(super) width: u32,
    /// The window's height in CSS pixels.
    pub(super) height: u32,
    /// The fragment of the page's URL, with its `#`.
    pub(super) link: &'a str,
    pub(super) steps: Vec<Step<'a>>,
}

/// An indented line of the list.
#[derive(Debug)]
pub(super) enum Step<'a> {
    Load(&'a str),
    Act(&'a str),
    Scene(&'a str),
    Choose(&'a str),
    Click(&'a str),
    Type { id: &'a str, text: &'a str },
    Scroll(&'a str),
    Press(&'a str),
    Forward(&'a str),
    Expect(&'a str),
    Record(&'a str),
}

impl Picture<'_> {
    pub(super) fn is_animated(&self) -> bool {
        self.steps.iter().any(|step| matches!(step, Step::Record(_)))
    }
}

/// Parses the whole list. An error names its line.
pub(super) fn parse(text: &str) -> Result<Vec<Picture<'_>>> {
    let mut pictures = Vec::new();
    for (index, line) in text.lines().enumerate() {
        add_line(&mut pictures, line).with_context(|| format!("list.txt:{}", index + 1))?;
    }
    Ok(pictures)
}

fn add_line<'a>(pictures: &mut Vec<Picture<'a>>, line: &'a str) -> Result<()> {
    let content = line.trim();
    if content.is_empty() || content.starts_with('#') {
        return Ok(());
    }
    if line.starts_with(' ') {
        let picture = pictures.last_mut().context("a step needs a picture above it")?;
        picture.steps.push(parse_step(content)?);
    } else {
        pictures.push(parse_heading(content).context("expected NAME WIDTHxHEIGHT LINK")?);
    }
    Ok(())
}

fn parse_heading(line: &str) -> Option<Picture<'_>> {
    let (name, rest) = line.split_once(' ')?;
    let (size, link) = rest.split_once(' ')?;
    let (width, height) = parse_size(size)?;
    Some(Picture { name, width, height, link, steps: Vec::new() })
}

fn parse_step(line: &str) -> Result<Step<'_>> {
    let (verb, argument) = line.split_once(' ').context("a step needs an argument")?;
    Ok(match verb {
        "load" => Step::Load(argument),
        "act" => Step::Act(argument),
        "scene" => Step::Scene(argument),
        "choose" => Step::Choose(argument),
        "click" => Step::Click(argument),
        "type" => {
            let (id, text) = argument.split_once(' ').context("expected `type ID TEXT`")?;
            Step::Type { id, text }
        }
        "scroll" => Step::Scroll(argument),
        "press" => Step::Press(argument),
        "forward" => Step::Forward(argument),
        "expect" => Step::Expect(argument),
        "record" => Step::Record(argument),
        _ => bail!("unknown step `{verb}`"),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::manual::FOLDER;
    use std::collections::BTreeSet;
    use std::path::{Path, PathBuf};
    use xtask::shell;

    /// `kraftscope measure` draws these, with the commands that the manual gives beside them.
    const CHARTS: [&str; 2] = ["docs/known.svg", "docs/scale.svg"];

    fn existing(path: PathBuf) -> PathBuf {
        path.canonicalize().unwrap_or_else(|_| panic!("{} is missing", path.display()))
    }

    fn listed_files() -> BTreeSet<PathBuf> {
        let folder = shell::root().join(FOLDER);
        let text = shell::read(&folder.join("list.txt")).unwrap();
        let pictures = parse(&text).unwrap();
        pictures.iter().map(|picture| existing(folder.join(format!("{}.webp", picture.name)))).collect()
    }

    fn images_of(page: &Path) -> Vec<PathBuf> {
        let text = shell::read(page).unwrap();
        let targets = text.split("![").skip(1).filter_map(|image| image.split_once("](")?.1.split_once(')'));
        targets.map(|(target, _)| existing(page.with_file_name(target))).collect()
    }

    #[test]
    fn the_manual_shows_exactly_the_listed_pictures() {
        let root = shell::root();
        let mut pages = shell::files_below(&root.join("docs"));
        pages.retain(|path| path.extension().is_some_and(|extension| extension == "md"));
        pages.extend(["README.md", "README.zh.md"].map(|name| root.join(name)));
        let shown: BTreeSet<PathBuf> = pages.iter().flat_map(|page| images_of(page)).collect();
        let mut expected = listed_files();
        expected.extend(CHARTS.map(|chart| existing(root.join(chart))));
        assert_eq!(shown, expected);
    }

    #[test]
    fn the_folder_has_no_other_pictures() {
        let mut files = shell::files_below(&shell::root().join(FOLDER));
        files.retain(|path| !path.ends_with("list.txt"));
        assert_eq!(files.into_iter().map(existing).collect::<BTreeSet<_>>(), listed_files());
    }

    #[test]
    fn an_error_names_its_line() {
        let error = |text| format!("{:#}", parse(text).unwrap_err());
        assert_eq!(error("# Note\nlab 800x600 #labs\n  jump up"), "list.txt:3: unknown step `jump`");
        assert_eq!(error("lab #labs"), "list.txt:1: expected NAME WIDTHxHEIGHT LINK");
        assert_eq!(error("  press f"), "list.txt:1: a step needs a picture above it");
    }
}
