//! The commands that output can be piped into.

use super::Printed;
use serde_json::Value;

pub(super) const FILTERS: [&str; 6] = ["grep", "head", "tail", "jq", "wc", "sort"];

/// Applies one command of a pipeline to its input.
pub(super) fn filter(words: &[String], text: &str) -> Printed {
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    let mut lines: Vec<&str> = text.lines().collect();
    match words[..] {
        ["grep" | "egrep", ref flags @ .., pattern] if flags.iter().all(|it| is_flags(it, "ivcEFe")) => {
            let has = |flag| flags.iter().any(|it| it.contains(flag));
            let fold = |text: &str| if has('i') { text.to_lowercase() } else { text.to_owned() };
            let choices: Vec<String> = pattern.replace("\\|", "|").split('|').map(fold).collect();
            if choices.iter().any(|choice| choice.contains(['*', '[', '^', '$', '\\'])) && !has('F') {
                return Err("grep matches plain text here. Separate alternatives with |.".to_owned());
            }
            lines.retain(|line| choices.iter().any(|choice| fold(line).contains(choice)) != has('v'));
            if has('c') {
                return Ok(format!("{}\n", lines.len()));
            }
        }
        [end @ ("head" | "tail"), ref count @ ..] => {
            let count =
                count.last().map_or(Ok(10), |count| count.trim_start_matches(['-', 'n']).parse::<usize>());
            let count = count.map_err(|_| format!("Usage: {end} -n LINES"))?.min(lines.len());
            lines.drain(if end == "head" { count..lines.len() } else { 0..lines.len() - count });
        }
        ["sort"] => lines.sort_unstable(),
        ["wc", "-l"] => return Ok(format!("{}\n", lines.len())),
        ["jq", ref rest @ ..] => return jq(rest, &lines),
        _ => {
            return Err(format!(
                "'{}' is not supported after '|'. Use grep [-i] [-v] [-c] TEXT, head -n N, tail -n N, sort, wc -l or jq PATH.",
                words.join(" ")
            ));
        }
    }
    Ok(lines.into_iter().map(|line| format!("{line}\n")).collect())
}

fn is_flags(word: &str, known: &str) -> bool {
    word.strip_prefix('-').is_some_and(|letters| letters.chars().all(|letter| known.contains(letter)))
}

/// Selects a path such as `.brokers[].logDirs[0].error` from the lines that are JSON.
fn jq(words: &[&str], lines: &[&str]) -> Printed {
    let (flags, paths): (Vec<&str>, Vec<&str>) = words.iter().partition(|word| is_flags(word, "cr"));
    let path = paths.concat().replace([' ', '|'], "");
    if !path.chars().all(|c| c.is_ascii_alphanumeric() || "._[]".contains(c)) {
        return Err(
            "jq supports only paths here, such as: jq -c '.brokers[].logDirs[].partitions[]'".to_owned()
        );
    }
    let mut values: Vec<Value> = lines.iter().filter_map(|line| serde_json::from_str(line).ok()).collect();
    for step in path.split(['.', '[']).filter(|step| !step.is_empty()) {
        let select = |value: Value| match step.strip_suffix(']').map(str::parse::<usize>) {
            Some(Ok(index)) => vec![value[index].clone()],
            Some(Err(_)) => value.as_array().cloned().unwrap_or_default(),
            None => vec![value[step].clone()],
        };
        values = values.into_iter().flat_map(select).collect();
    }
    let has = |flag| flags.iter().any(|it| it.contains(flag));
    let show = |value: &Value| match value.as_str().filter(|_| has('r')) {
        Some(text) => format!("{text}\n"),
        None if has('c') => format!("{value}\n"),
        None => format!("{value:#}\n"),
    };
    Ok(values.iter().map(show).collect())
}
