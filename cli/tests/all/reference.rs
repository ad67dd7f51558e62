//! Generates `docs/command-line.md` from the `--help` output of every command.
//!
//! `UPDATE_EXPECT=1 cargo test -p kraftscope-cli --test all reference::` rewrites the page.

use expect_test::expect_file;

const INTRODUCTION: &str = "\
# Command line

<!-- Generated: UPDATE_EXPECT=1 cargo test -p kraftscope-cli --test all reference:: -->

This page contains the `--help` output of every command. The exit status is 0 on success and 1 on an error or a failed
check; only [`lab`](#lab) also uses 2. Scenario files are described in [Scenario language](scenario-language.md).

A command that works for more than 3 seconds reports its progress on standard error, even if that is redirected:
`[6 s] grading answers: 75 of 2000 done`. Reports slow down to one a minute in a long run. Set `KRAFTSCOPE_PROGRESS` to
another number of seconds, or to `off`.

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
fn the_command_line_page_is_up_to_date() {
    let sections = section(&[]);
    assert!(sections.contains("\n### measure known\n"), "the list of subcommands was not recognized");
    let page = expect_file![concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/command-line.md")];
    page.assert_eq(&format!("{INTRODUCTION}{sections}"));
}
