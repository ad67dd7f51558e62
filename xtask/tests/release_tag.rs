//! Runs the release workflow's check of its tag, in a repository that is its own `origin`.
#![cfg(unix)]
use anyhow::Result;
use std::path::Path;
use xtask::shell;

#[test]
fn a_new_tag_is_created_and_one_that_names_another_commit_is_refused() -> Result<()> {
    if launch::find_program("git").is_none() {
        return launch::skip("the check of a release's tag", "`git` was not found")
            .map_err(anyhow::Error::msg);
    }
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("release-tag");
    let _ = std::fs::remove_dir_all(&folder);
    shell::write(&folder.join(".gitconfig"), "[user]\nname = test\nemail = test@example.org\n")?;
    // A Git hook's variables would point these commands at the project's own repository.
    let isolated = |program| {
        let mut command = shell::command(program);
        command.current_dir(&folder).env_clear().env("HOME", &folder);
        command.env("PATH", std::env::var_os("PATH").unwrap_or_default());
        command
    };
    for line in [
        "init",
        "remote add origin .",
        "commit --allow-empty -m first",
        "tag old",
        "tag old-annotated -m old",
        "commit --allow-empty -m second",
        "tag same",
        "tag same-annotated -m same",
    ] {
        shell::output(isolated("git").args(line.split(' ')))?;
    }
    for (tag, flag, is_accepted) in [
        ("new", None, false),
        ("new", Some("--create"), true),
        ("new", None, true),
        ("same", Some("--create"), true),
        ("same-annotated", Some("--create"), true),
        ("old", Some("--create"), false),
        ("old", None, false),
        ("old-annotated", Some("--create"), false),
        ("not valid", Some("--create"), false),
    ] {
        let output =
            isolated("sh").arg(shell::root().join(".github/check-tag.sh")).arg(tag).args(flag).output()?;
        assert_eq!(output.status.success(), is_accepted, "{tag} {flag:?}: {output:?}");
    }
    Ok(())
}
