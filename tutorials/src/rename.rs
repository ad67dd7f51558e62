//! Renames a topic throughout a lesson or a scenario.

/// The fenced blocks of a lesson that contain scenario text.
const CODE_BLOCKS: [&str; 5] = ["genesis", "scene", "focus", "holds", "scenario"];

/// The topics that a text declares.
pub fn declared_topics(text: &str) -> Vec<&str> {
    let mut all = Vec::new();
    for mut words in text.lines().map(str::split_whitespace) {
        all.extend(words.next().filter(|word| *word == "topic").and(words.next()));
    }
    all
}

/// The topics that a text's clients use, followed by the others that it declares.
pub fn topics(text: &str) -> Vec<&str> {
    let clients =
        text.lines().filter(|line| matches!(line.split_whitespace().next(), Some("producer" | "consumer")));
    let lists =
        clients.filter_map(|line| line.split_whitespace().skip_while(|word| *word != "topics").nth(1));
    let mut all = Vec::new();
    for topic in lists.flat_map(|list| list.split(',')).chain(declared_topics(text)) {
        if !topic.is_empty() && !all.contains(&topic) {
            all.push(topic);
        }
    }
    all
}

/// Renames a topic and its partitions in scenario text. A group with the same name keeps it.
pub fn rename_in_scenario(text: &str, from: &str, to: &str) -> String {
    replace(text, from, to, true)
}

/// Renames a topic in a lesson's scenario text, `code` and {figures}, and its partitions everywhere. An ordinary word in
/// prose ("two orders") stays as it is.
pub fn rename_in_lesson(text: &str, from: &str, to: &str) -> String {
    let mut out = String::new();
    let mut block = "";
    for line in text.split_inclusive('\n') {
        if let Some(kind) = line.strip_prefix("```") {
            block = kind.trim();
            out += line;
            continue;
        }
        // A goal's condition and solution are scenario text; its other lines are prose.
        let code_start = match line.split_once(": ") {
            _ if CODE_BLOCKS.contains(&block) => 0,
            Some(("solution" | "wrong" | "also", _)) if block == "goal" => 0,
            Some(("reached" | "avoid", _)) if block == "goal" => line.find(" :: ").unwrap_or(0),
            Some(("harm" | "setting", _)) if block == "story" => line.find(" :: ").unwrap_or(0),
            Some(("name" | "find", _)) if block == "knob" => line.len(),
            Some(("gauge" | "span" | "position" | "start" | "default" | "goal", _)) if block == "knob" => {
                line.rfind(" :: ").unwrap_or(0)
            }
            _ if matches!(block, "story" | "knob") && !line.contains(" :: ") => 0,
            _ if matches!(block, "story" | "knob") => {
                let (script, caption) = line.split_at(line.find(" :: ").unwrap_or(0));
                out += &replace(script, from, to, true);
                out += &replace(caption, from, to, false);
                continue;
            }
            _ => line.len(),
        };
        let mut is_code = false;
        for part in line[..code_start].split_inclusive(['`', '{', '}']) {
            out += &replace(part, from, to, is_code);
            is_code = part.ends_with('{') || (part.ends_with('`') && !is_code);
        }
        out += &replace(&line[code_start..], from, to, true);
    }
    out
}

/// Replaces the name in every partition, and with `is_code` also where it stands alone.
fn replace(text: &str, from: &str, to: &str, is_code: bool) -> String {
    if from.is_empty() {
        return text.to_owned();
    }
    let is_word = |letter: char| letter.is_ascii_alphanumeric() || letter == '_';
    let mut out = String::new();
    let mut copied = 0;
    for (start, _) in text.match_indices(from) {
        let before = &text[..start];
        let after = &text[start + from.len()..];
        let number = after.strip_prefix('-').filter(|rest| rest.starts_with(|c: char| c.is_ascii_digit()));
        let rest = number.map_or(after, |rest| rest.trim_start_matches(|c: char| c.is_ascii_digit()));
        let continues = rest.starts_with(|next| is_word(next) || next == '-')
            || (is_code && rest.strip_prefix('.').is_some_and(|rest| rest.starts_with(is_word)));
        let is_whole = !continues && !before.ends_with(|c| is_word(c) || c == '.' || c == '-');
        let is_group = before.ends_with(' ') && before.split_whitespace().next_back() == Some("group");
        if is_whole && !is_group && (is_code || number.is_some()) {
            out.extend([&text[copied..start], to]);
            copied = start + from.len();
        }
    }
    out + &text[copied..]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_topic_and_its_partitions_are_renamed() {
        let lesson = "Two orders go to orders-0 of `orders`, up to {hw orders-0}.\n```genesis\ntopic orders\n\
            topic orders.eu\nconsumer topics orders,orders-old group orders\n```\n";
        let renamed = "Two orders go to carts-0 of `carts`, up to {hw carts-0}.\n```genesis\ntopic carts\n\
            topic orders.eu\nconsumer topics carts,orders-old group orders\n```\n";
        assert_eq!(rename_in_lesson(lesson, "orders", "carts"), renamed);
        assert_eq!(topics(lesson), ["orders", "orders-old", "orders.eu"]);
    }
}
