//! The folder that makes the first screen move while the module downloads: `static/welcome.js` and its keyframes.
//!
//! Only a site for a static host has it. The single file and a local server load too quickly to need it.
use crate::articles::Generator;
use crate::shell;
use anyhow::Result;
use std::collections::BTreeMap;

/// The name of the folder, before its hash.
pub(crate) const FOLDER: &str = "welcome";
/// The player and its import.
pub(super) const SCRIPTS: [&str; 2] = ["welcome.js", "keyframes.js"];

/// The files of the folder.
pub(crate) fn files(generator: &Generator) -> Result<BTreeMap<String, String>> {
    let read = |name: &str| shell::read(&shell::root().join("static").join(name));
    let mut files = generator.welcome(&sizes(&read("opening.html")?))?;
    for name in SCRIPTS {
        files.insert(name.into(), read(name)?);
    }
    Ok(files)
}

/// The sizes for which the placeholder has a picture.
fn sizes(pictures: &str) -> Vec<String> {
    let classes = pictures.split("class=\"sc-svg still-").skip(1);
    classes.filter_map(|rest| rest.split('"').next()).map(str::to_owned).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_sizes_are_those_of_the_placeholder() {
        let pictures = r#"<svg class="sc-svg still-900x390"></svg><svg class="sc-svg still-320x330"></svg>"#;
        assert_eq!(sizes(pictures), ["900x390", "320x330"]);
    }
}
