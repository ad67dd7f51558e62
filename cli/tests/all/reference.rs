//! Generates `cli/HELP.md` from the `--help` output of every command, and checks that the manual lists each command.
//!
//! `UPDATE_EXPECT=1 cargo test -p kraftscope-cli --test all reference::` rewrites the page.

use expect_test::expect_file;

const INTRODUCTION: &str = "\
# Help of the `kraftscope` command

<!-- Generated: UPDATE_EXPECT=1 cargo test -p kraftscope-cli --test all reference:: -->

This page contains the `--help` output of every command. Its commands and flags are [stable](../docs/stability.md).
For an overview, see [Command line](../docs/command-line.md).

";

fn help(path: &[&str]) -> String {
    let mut command = crate::kraftscope();
    let output = command.args(path).arg("--help").output().expect("the program starts");
    assert!(output.status.success(), "{path:?} has no help");
    // On Windows the usage line includes the file extension.
    String::from_utf8(output.stdout).expect("help is UTF-8").replace("kraftscope.exe", "kraftscope")
}

/// The names listed under `Commands:`, except `help`.
fn subcommands(help: &str) -> impl Iterator<Item = &str> {
    let list = help.lines().skip_while(|line| *line != "Commands:").skip(1);
    let entries = list.take_while(|line| !line.is_empty()).filter(|line| !line.starts_with("   "));
    entries.filter_map(|line| line.split_whitespace().next()).filter(|name| *name != "help")
}

/// Replaces the default of `--jobs`, which depends on the machine, and removes trailing spaces.
fn portable(help: &str) -> String {
    let mut text = String::new();
    let mut in_jobs = false;
    for line in help.lines().map(str::trim_end) {
        if line.trim_start().starts_with('-') {
            in_jobs = line.contains("--jobs ");
        }
        text += &match line.split_once("[default: ") {
            Some((before, _)) if in_jobs => format!("{before}[default: the number of processors]\n"),
            _ => format!("{line}\n"),
        };
    }
    text
}

/// The section of one command, followed by the sections of its subcommands.
fn section(path: &[&str]) -> String {
    let help = help(path);
    let mut text = match path {
        [] => String::new(),
        _ => format!("\n{} {}\n\n", "#".repeat(path.len() + 1), path.join(" ")),
    };
    text += &format!("```text\n{}```\n", portable(&help));
    for name in subcommands(&help) {
        text += &section(&[path, &[name]].concat());
    }
    text
}

#[test]
fn the_copy_of_the_help_is_up_to_date() {
    let sections = section(&[]);
    assert!(sections.contains("\n### measure known\n"), "the list of subcommands was not recognized");
    let page = expect_file![concat!(env!("CARGO_MANIFEST_DIR"), "/HELP.md")];
    page.assert_eq(&format!("{INTRODUCTION}{sections}"));
}

#[test]
fn the_manual_has_a_row_for_every_command() {
    let page = std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/command-line.md"));
    let page = page.expect("docs/command-line.md exists");
    let usage = help(&[]);
    let missing: Vec<&str> =
        subcommands(&usage).filter(|name| !page.contains(&format!("\n| `{name}` |"))).collect();
    assert!(missing.is_empty(), "docs/command-line.md has no row for {missing:?}");
}
