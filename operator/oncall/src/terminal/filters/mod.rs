//! The commands that output can be piped into.

mod awk;
pub(super) mod grep;

use super::Printed;
use serde_json::Value;

pub(super) const FILTERS: [&str; 10] =
    ["grep", "head", "tail", "jq", "wc", "sort", "uniq", "cut", "awk", "less"];

/// The short options of a filter, such as `-in`, `-A1` or `-d ' '`, and its other arguments.
struct Flags<'a> {
    options: Vec<(char, &'a str)>,
    operands: Vec<&'a str>,
}

impl<'a> Flags<'a> {
    /// `switches` are the letters without a value, and `valued` those with one.
    fn parse(name: &str, words: &[&'a str], switches: &str, valued: &str) -> Result<Flags<'a>, String> {
        let mut flags = Flags { options: Vec::new(), operands: Vec::new() };
        let mut words = words.iter().copied();
        while let Some(word) = words.next() {
            let Some(letters) = word.strip_prefix('-').filter(|letters| !letters.is_empty()) else {
                flags.operands.push(word);
                continue;
            };
            if letters == "-" {
                flags.operands.extend(words.by_ref());
                break;
            }
            for (at, letter) in letters.char_indices() {
                if valued.contains(letter) {
                    let value =
                        Some(&letters[at + 1..]).filter(|rest| !rest.is_empty()).or_else(|| words.next());
                    flags
                        .options
                        .push((letter, value.ok_or_else(|| format!("{name}: -{letter} needs a value."))?));
                    break;
                }
                if !switches.contains(letter) {
                    let known: Vec<String> =
                        switches.chars().chain(valued.chars()).map(|c| format!("-{c}")).collect();
                    return Err(format!("{name}: '{word}' is not supported here. Use {}.", known.join(", ")));
                }
                flags.options.push((letter, ""));
            }
        }
        Ok(flags)
    }

    fn values(&self, letter: char) -> impl Iterator<Item = &'a str> {
        self.options.iter().filter(move |option| option.0 == letter).map(|option| option.1)
    }

    fn has(&self, letter: char) -> bool {
        self.values(letter).next().is_some()
    }

    fn number(&self, letter: char) -> Result<Option<usize>, String> {
        let parse =
            |text: &str| text.parse().map_err(|_| format!("-{letter} needs a whole number, not '{text}'."));
        self.values(letter).last().map(parse).transpose()
    }
}

/// Applies one command of a pipeline to its input.
pub(super) fn filter(words: &[String], text: &str) -> Printed {
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    let mut lines: Vec<&str> = text.lines().collect();
    match words[..] {
        [name @ ("grep" | "egrep"), ref rest @ ..] => return grep::grep(name, rest, &lines),
        [end @ ("head" | "tail"), ref count @ ..] => {
            let text = count.last().map_or("10", |count| count.trim_start_matches(['-', 'n']));
            let count = text.parse::<usize>().map_err(|_| format!("Usage: {end} -n LINES"))?;
            lines.drain(match end {
                "head" => count.min(lines.len())..lines.len(),
                _ if text.starts_with('+') => 0..count.saturating_sub(1).min(lines.len()),
                _ => 0..lines.len().saturating_sub(count),
            });
        }
        ["sort", ref rest @ ..] => sort(rest, &mut lines)?,
        ["uniq"] => lines.dedup(),
        ["uniq", "-c"] => {
            return Ok(lines
                .chunk_by(|a, b| a == b)
                .map(|run| format!("{:7} {}\n", run.len(), run[0]))
                .collect());
        }
        ["wc", "-l"] => return Ok(format!("{}\n", lines.len())),
        ["jq", ref rest @ ..] => return jq(rest, &lines),
        ["cut", ref rest @ ..] => return cut(rest, &lines),
        ["awk", ref rest @ ..] => return awk::awk(rest, &lines),
        // The terminal scrolls, so a pager has nothing to do.
        ["less" | "more", ..] | ["cat"] => {}
        _ => {
            return Err(format!(
                "'{}' is not supported after '|'. Use grep PATTERN, head -n N, tail -n N, sort, uniq [-c], wc -l, cut, \
                 awk, less or jq PATH.",
                words.join(" ")
            ));
        }
    }
    Ok(lines.into_iter().map(|line| format!("{line}\n")).collect())
}

/// The number at the start of a text, or 0.
fn leading_number(text: &str) -> f64 {
    let text = text.trim_start();
    let is_end =
        |&(at, sign): &(usize, char)| !(sign.is_ascii_digit() || sign == '.' || (at, sign) == (0, '-'));
    text[..text.char_indices().find(is_end).map_or(text.len(), |(at, _)| at)].parse().unwrap_or(0.0)
}

fn sort(words: &[&str], lines: &mut Vec<&str>) -> Result<(), String> {
    let flags = Flags::parse("sort", words, "nrhu", "kt")?;
    // In a key such as `6,6nr`, only the first field and the letters count.
    let key = flags.values('k').last().unwrap_or("1");
    let field = leading_number(key) as usize;
    if field == 0 || !flags.operands.is_empty() {
        return Err("Usage: sort [-n] [-h] [-r] [-u] [-t SEPARATOR] [-k FIELD]".into());
    }
    let skipped = field - 1;
    let has = |letter| flags.has(letter) || key.contains(letter);
    let sort_key = |line: &str| {
        let text = match flags.values('t').last() {
            Some(separator) => line.split(separator).skip(skipped).collect::<Vec<_>>().join(separator),
            None if skipped == 0 => line.to_owned(),
            None => line.split_whitespace().skip(skipped).collect::<Vec<_>>().join(" "),
        };
        let unit =
            text.trim_start_matches(|sign: char| sign.is_ascii_digit() || " .".contains(sign)).chars().next();
        let magnitude = match unit {
            Some(unit) if has('h') => "KMGT".find(unit.to_ascii_uppercase()),
            _ => None,
        };
        if has('n') || has('h') {
            (magnitude, (leading_number(&text) * 1e3) as i64, String::new())
        } else {
            (None, 0, text)
        }
    };
    lines.sort_by_cached_key(|line| (sort_key(line), *line));
    if has('u') {
        lines.dedup_by_key(|line| sort_key(line));
    }
    if has('r') {
        lines.reverse();
    }
    Ok(())
}

fn cut(words: &[&str], lines: &[&str]) -> Printed {
    const USAGE: &str = "Usage: cut [-d DELIMITER] -f LIST, or cut -c LIST, with a list such as 1,3-5";
    let flags = Flags::parse("cut", words, "", "dfc")?;
    let range = |item: &str| {
        let (from, to) = item.split_once('-').unwrap_or((item, item));
        let bound = |text: &str, open| {
            if text.is_empty() { Some(open) } else { text.parse().ok().filter(|&parsed| parsed > 0) }
        };
        Some(bound(from, 1)?..=bound(to, usize::MAX)?)
    };
    if !flags.operands.is_empty() {
        return Err(USAGE.into());
    }
    let list = flags.values('f').chain(flags.values('c')).next();
    let ranges: Vec<_> = list.and_then(|list| list.split(',').map(range).collect()).ok_or(USAGE)?;
    let delimiter = flags.values('d').last().unwrap_or("\t");
    if delimiter.chars().count() != 1 {
        return Err("cut: the delimiter must be a single character".to_owned());
    }
    let select = |parts: Vec<&str>, glue: &str| {
        let kept = (1..).zip(parts).filter(|(at, _)| ranges.iter().any(|range| range.contains(at)));
        kept.map(|(_, part)| part).collect::<Vec<_>>().join(glue) + "\n"
    };
    let line = |line: &&str| match flags.has('f') {
        true if line.contains(delimiter) => select(line.split(delimiter).collect(), delimiter),
        true => format!("{line}\n"),
        false => select(line.split_inclusive(|_| true).collect(), ""),
    };
    Ok(lines.iter().map(line).collect())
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
    let has = |flag| flags.iter().any(|candidate| candidate.contains(flag));
    let show = |value: &Value| match value.as_str() {
        Some(text) if has('r') => format!("{text}\n"),
        _ if has('c') => format!("{value}\n"),
        _ => format!("{value:#}\n"),
    };
    Ok(values.iter().map(show).collect())
}
