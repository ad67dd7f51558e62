//! Argument parsers and file helpers shared by the commands.

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use clap::{Arg, Command};
use kraftscope_core::mode::Mode;
use kraftscope_core::release::{Release, StandIn};
use kraftscope_core::scenario::{decode, stand_ins};
use kraftscope_search::zoo::{BUGS, Bug};
use serde::Serialize;
use std::ffi::OsStr;
use std::path::Path;

/// Parses one of these values by name. The names are listed in the help, in completions and in the error for an invalid
/// value.
pub(crate) fn one_of<T: Copy + Send + Sync + 'static>(
    all: impl IntoIterator<Item = T>,
    name: fn(T) -> PossibleValue,
) -> impl TypedValueParser<Value = T> {
    let all: Vec<(PossibleValue, T)> = all.into_iter().map(|one| (name(one), one)).collect();
    PossibleValuesParser::new(all.iter().map(|(name, _)| name.clone())).try_map(move |text| {
        let found = all.iter().find(|(name, _)| name.get_name() == text);
        found.map(|&(_, one)| one).ok_or("unknown value")
    })
}

/// Parses a mode, such as `kraft`.
pub(crate) fn mode() -> impl TypedValueParser<Value = Mode> {
    one_of(Mode::ALL, |mode| mode.name().into())
}

/// Parses a Kafka release, such as `4.1` or `3.8.1`, and warns if a neighbour stands in for it.
pub(crate) fn release() -> impl TypedValueParser<Value = Release> {
    ReleaseParser
}

/// Accepts every Kafka version, but lists only the simulated releases in the help and in completions.
#[derive(Clone, Copy, Debug)]
struct ReleaseParser;

impl TypedValueParser for ReleaseParser {
    type Value = Release;

    fn parse_ref(&self, command: &Command, arg: Option<&Arg>, value: &OsStr) -> Result<Release, clap::Error> {
        if let Some(stand_in) = value.to_str().and_then(StandIn::of) {
            errln!("kraftscope: warning: {stand_in}");
        }
        Release::of_version.parse_ref(command, arg, value)
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        Some(Box::new(Release::ALL.into_iter().map(|release| release.name().into())))
    }
}

/// Parses a bug name, such as `b06`.
pub(crate) fn bug() -> impl TypedValueParser<Value = &'static Bug> {
    one_of(BUGS, |bug| PossibleValue::new(bug.name).help(bug.about))
}

/// Parses `NAME=VALUE`, such as `elr=off`.
pub(crate) fn pair(text: &str) -> Result<(String, String), &'static str> {
    let (name, value) = text.split_once('=').ok_or("expected NAME=VALUE, such as elr=off")?;
    Ok((name.into(), value.into()))
}

/// Reads a scenario file, which must not be empty, and reports its stand-in releases.
///
/// # Errors
/// The error names the file and suggests a fix.
pub(crate) fn read(path: &Path) -> Result<String, String> {
    let bytes = std::fs::read(path).map_err(|error| {
        let remedy =
            if path.is_dir() { "specify a file in this directory" } else { "specify a readable file" };
        format!("{}: {error}: {remedy}", path.display())
    })?;
    let text = decode(&bytes).map_err(|error| format!("{}: {error}", path.display()))?;
    if kraftscope_core::scenario::is_empty(&text) {
        return Err(format!(
            "{}: the scenario is empty: describe a cluster ('brokers 3'), then add '----' and a script ('run 10s')",
            path.display()
        ));
    }
    warn_about_stand_ins(path, &text);
    Ok(text)
}

/// Reports the releases in a file that a neighbour stands in for.
pub(crate) fn warn_about_stand_ins(path: &Path, text: &str) {
    for stand_in in stand_ins(text) {
        errln!("{}: warning: {stand_in}", path.display());
    }
}

/// Writes a file.
///
/// # Errors
/// The error names the file.
pub(crate) fn write(path: &Path, text: &str) -> Result<(), String> {
    std::fs::write(path, text).map_err(|error| format!("{}: {error}", path.display()))
}

/// Serialises a value as single-line JSON.
///
/// # Errors
/// Fails if serialisation fails, which cannot happen for the types used here.
pub(crate) fn json(value: &impl Serialize) -> Result<String, String> {
    serde_json::to_string(value).map_err(|error| error.to_string())
}
