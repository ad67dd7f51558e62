//! Folds arguments that were typed with a Chinese input method, and keeps paths and free text as typed.

use clap::{Arg, Command};
use kraftscope_core::normalise::{fold, split_once};
use std::any::TypeId;
use std::ffi::OsString;
use std::path::PathBuf;

/// The `String` arguments that hold only names and numbers. The others are free text, or their parser folds them.
const PLAIN_STRINGS: [&str; 8] = ["at", "lab", "node", "promises", "site", "spec", "without", "world"];

/// Folds the subcommands, the option names and the values that cannot be free text. The first argument is the program.
pub(crate) fn fold_arguments(mut root: Command, mut arguments: Vec<OsString>) -> Vec<OsString> {
    if arguments.iter().all(|argument| argument.is_ascii()) {
        return arguments;
    }
    root.build();
    let mut command = &root;
    let mut awaits_value = None;
    let mut position = 0;
    for argument in arguments.iter_mut().skip(1).take_while(|argument| *argument != "--") {
        let previous = awaits_value.take();
        let Some(typed) = argument.to_str() else { continue };
        let (name, value) = split_once(typed, "=").map_or((typed, None), |(name, value)| (name, Some(value)));
        let name = fold(name);
        let folded = if let Some(option) = find_option(command, &name) {
            match value {
                Some(value) => format!("{name}={}", fold_value(Some(option), value)),
                None => {
                    awaits_value = option.get_action().takes_values().then_some(option);
                    name.into_owned()
                }
            }
        } else if previous.is_some() {
            fold_value(previous, typed)
        } else if let Some(subcommand) = command.find_subcommand(&*fold(typed)) {
            command = subcommand;
            name.into_owned()
        } else {
            position += 1;
            fold_value(command.get_positionals().take(position).last(), typed)
        };
        *argument = folded.into();
    }
    arguments
}

fn find_option<'a>(command: &'a Command, name: &str) -> Option<&'a Arg> {
    command.get_arguments().find(|option| {
        option.get_long().is_some_and(|long| name == format!("--{long}"))
            || option.get_short().is_some_and(|short| name == format!("-{short}"))
    })
}

fn fold_value(argument: Option<&Arg>, typed: &str) -> String {
    if argument.is_none_or(is_free_text) { typed.to_owned() } else { fold(typed).into_owned() }
}

fn is_free_text(argument: &Arg) -> bool {
    let value_type = argument.get_value_parser().type_id();
    value_type == TypeId::of::<PathBuf>()
        || (value_type == TypeId::of::<String>() && !PLAIN_STRINGS.contains(&argument.get_id().as_str()))
}
