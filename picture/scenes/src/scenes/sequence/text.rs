//! A sequence as text: a numbered list, a Markdown table and Mermaid.

use super::model::counted;
use super::{Line, Options, Quantity, Row, Sequence};
use kraftscope_core::id::NodeId;
use kraftscope_words::caption::distinct;
use kraftscope_words::{capital, t, tr};

/// One row in words, for a list or a table. Its texts are not escaped.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// See [`Row::time`].
    pub time: String,
    /// One for each of [`Row::lines`]: `Producer 1 → Broker 1: Produce tea, acks=all`.
    pub lines: Vec<String>,
    /// One for each of [`Sequence::headings`]. A hidden value is `?`, or empty on a worksheet.
    pub values: Vec<String>,
    /// The indexes of the values that this row changes; empty while they are hidden.
    pub changed: Vec<usize>,
}

impl Sequence {
    /// The rows in words.
    pub fn entries(&self, options: Options) -> Vec<Entry> {
        let entry = |(index, row): (usize, &Row)| {
            let is_hidden = options.hides(index);
            let values = row.cells.iter().map(|cell| if is_hidden { options.blank() } else { &cell.text });
            Entry {
                time: row.time.clone(),
                lines: row.lines.iter().map(|line| self.describe(line, is_hidden)).collect(),
                values: values.map(str::to_owned).collect(),
                changed: (0..row.cells.len()).filter(|&at| !is_hidden && row.cells[at].is_changed).collect(),
            }
        };
        self.rows.iter().enumerate().map(entry).collect()
    }

    /// The headings of a table of [entries](Sequence::entries): the number, the time, the lines and each value.
    pub fn table_headings(&self) -> Vec<String> {
        let own =
            ["#".to_owned(), tr(self.lang, "sequence.table.time"), tr(self.lang, "sequence.table.step")];
        own.into_iter().chain(self.headings.iter().map(|heading| heading.full_title())).collect()
    }

    /// One value of an entry in words: `Broker 1 knows: LEO = 1`, or `Broker 1 believes that broker 2 leads`.
    pub fn describe_value(&self, entry: &Entry, index: usize) -> String {
        let heading = &self.headings[index];
        let value = &entry.values[index];
        let is_none = *value == tr(self.lang, "sequence.value.none");
        let key = match heading.variable.quantity {
            Quantity::Leader if is_none => "no-leader",
            Quantity::Leader => "leader",
            Quantity::Controller if is_none => "no-controller",
            Quantity::Controller => "controller",
            Quantity::Isr if is_none => "no-isr",
            Quantity::Isr => "isr",
            Quantity::Role => "role",
            Quantity::Partitions => "owned",
            _ => return format!("{} = {value}", heading.full_title()),
        };
        let says = |key: &str, n: String| {
            t(self.lang, &format!("sequence.says.{key}"), &[("node", capital(&heading.title)), ("n", n)])
        };
        let statement = says(key, value.clone());
        match heading.variable.node {
            _ if matches!(heading.variable.quantity, Quantity::Role | Quantity::Partitions) => statement,
            Some(_) => says("belief", statement),
            None => says("official", statement),
        }
    }

    /// A table in GitHub's Markdown, with the changes in bold.
    pub fn markdown(&self, options: Options) -> String {
        let table_row = |cells: Vec<String>| format!("| {} |\n", cells.join(" | "));
        let headings = self.table_headings();
        let mut table = table_row(headings.iter().map(|heading| escape_markdown(heading)).collect());
        table += &table_row(vec!["---".to_owned(); headings.len()]);
        for (index, entry) in self.entries(options).into_iter().enumerate() {
            let mut cells =
                vec![(index + 1).to_string(), entry.time, escape_markdown(&entry.lines.join("; "))];
            for (column, value) in entry.values.iter().enumerate() {
                let value = escape_markdown(value);
                cells.push(if entry.changed.contains(&column) { format!("**{value}**") } else { value });
            }
            table += &table_row(cells);
        }
        let title = if options.hidden_from.is_some() { &self.cause } else { &self.title };
        let mut text = format!("### {}\n\n", escape_markdown(title));
        if !self.premise.is_empty() {
            text += &format!("{}\n\n", escape_markdown(&self.premise));
        }
        format!("{text}{table}\n{}\n", escape_markdown(&self.footnote))
    }

    fn describe(&self, line: &Line, is_masked: bool) -> String {
        let label = line.label(is_masked);
        let names = |end: usize| {
            let nodes = distinct(line.messages().iter().map(|message| message.route()[end]));
            nodes.iter().map(|node| self.name(*node)).collect::<Vec<_>>().join(&tr(self.lang, "word.comma"))
        };
        let actors = match line {
            Line::Arrow(_) => format!("{} → {}", names(0), names(1)),
            Line::Mark(mark) => match mark.node.map(|node| self.name(node)) {
                Some(name) if !label.starts_with(name) => name.to_owned(),
                _ => return label,
            },
        };
        t(self.lang, "scene.named", &[("node", actors), ("label", label)])
    }
}

/// One Mermaid diagram of these episodes. Every node has its own column, and changed values are notes.
pub fn mermaid(sequences: &[Sequence]) -> String {
    let mut nodes = Vec::new();
    let mut statements = vec!["sequenceDiagram".to_owned()];
    for (node, name) in sequences.iter().rev().flat_map(|sequence| &sequence.names) {
        if !nodes.contains(node) {
            nodes.push(*node);
            statements.push(format!("participant {} as {}", identifier(*node), escape_mermaid(name)));
        }
    }
    let (Some(first), Some(last)) = (nodes.first(), nodes.last()) else { return statements.concat() + "\n" };
    let everyone = format!("{},{}", identifier(*first), identifier(*last));
    let note = |node: Option<NodeId>, text: &str| {
        let place = node.filter(|node| nodes.contains(node)).map_or_else(|| everyone.clone(), identifier);
        (!text.is_empty()).then(|| format!("Note over {place}: {}", escape_mermaid(text)))
    };
    for sequence in sequences {
        let later = sequence.episode.title_time().map_or_else(String::new, |time| format!("… {time}: "));
        statements
            .extend(note(None, &format!("{} · {later}{}", sequence.episode.start.time, sequence.title)));
        statements.extend(note(None, &sequence.premise));
        for (row, entry) in sequence.rows.iter().zip(sequence.entries(Options::default())) {
            for line in &row.lines {
                match line {
                    Line::Mark(mark) => statements.extend(note(mark.node, &mark.label)),
                    Line::Arrow(arrow) => statements.extend(arrow.routes().into_iter().map(|route| {
                        let [from, to] = route.map(identifier);
                        let shaft = if arrow.is_request() { "-" } else { "--" };
                        let head = if arrow.messages[0].delivery().is_some() { ">>" } else { "x" };
                        let label = escape_mermaid(&counted(&arrow.text, arrow.count_on(route)));
                        format!("{from}{shaft}{head}{to}: {label}")
                    })),
                }
            }
            for &index in &entry.changed {
                statements.extend(note(
                    sequence.headings[index].variable.node,
                    &sequence.describe_value(&entry, index),
                ));
            }
        }
        statements.extend(note(None, &sequence.footnote));
    }
    statements.join("\n    ") + "\n"
}

/// A hyphen would start an arrow.
fn identifier(node: NodeId) -> String {
    node.to_string().replace('-', "")
}

/// Writes everything that Mermaid could read as syntax, markup, a formula or a directive as an entity code.
fn escape_mermaid(text: &str) -> String {
    let mut escaped = String::new();
    for (index, character) in text.char_indices() {
        // A colon can end the prefix `wrap:`, or start the value of a style.
        let is_plain_colon =
            text[index..].starts_with(": ") && !text[..index].to_ascii_lowercase().ends_with("wrap");
        match character {
            _ if character.is_whitespace() || character.is_control() => escaped.push(' '),
            _ if is_plain_colon || !character.is_ascii_punctuation() || ",.-+=?()/_".contains(character) => {
                escaped.push(character)
            }
            _ => escaped += &format!("#{};", u32::from(character)),
        }
    }
    escaped
}

fn escape_markdown(text: &str) -> String {
    let mut escaped = String::new();
    for character in text.chars() {
        match character {
            '<' => escaped += "&lt;",
            '>' => escaped += "&gt;",
            '&' => escaped += "&amp;",
            '\\' | '|' | '*' | '_' | '`' | '[' | ']' | '~' | '$' => escaped.extend(['\\', character]),
            // GitHub would turn an address into a link.
            '/' if escaped.ends_with(':') => escaped += "\\/",
            '.' if escaped.ends_with("www") => escaped += "\\.",
            _ if character.is_control() => escaped.push(' '),
            _ => escaped.push(character),
        }
    }
    escaped
}
