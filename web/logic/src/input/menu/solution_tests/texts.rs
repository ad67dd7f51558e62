//! How texts refer to controls: by their label, or a part of it, in curly quotes.

use crate::i18n::Lang;
use std::collections::BTreeMap;

/// The verbs that introduce a control.
const VERBS: [&str; 9] = ["open ", "choose ", "click ", "press ", "select ", "use ", "打开", "选择", "点击"];

/// The controls that a task names: whatever it quotes, and a capitalised word after one of the verbs.
pub(super) fn controls(text: &str) -> Vec<&str> {
    let quoted = text.split('“').skip(1).filter_map(|rest| rest.split('”').next());
    let names = objects(text).into_iter().filter(|rest| rest.starts_with(char::is_uppercase));
    quoted.chain(names.filter_map(|rest| rest.split(|c: char| !c.is_alphabetic()).next())).collect()
}

/// The rest of the text after each verb.
fn objects(text: &str) -> Vec<&str> {
    let lower = text.to_ascii_lowercase();
    let verbs = VERBS.iter().flat_map(|verb| lower.match_indices(verb));
    let whole = verbs.filter(|(start, _)| !lower[..*start].ends_with(|c: char| c.is_ascii_alphabetic()));
    whole.map(|(start, verb)| &text[start + verb.len()..]).collect()
}

#[test]
fn a_control_is_recognised_with_and_without_quotes() {
    assert_eq!(controls("Open Commands, because Kafka waits. Choose “Crash”."), ["Crash", "Commands"]);
}

#[test]
fn every_control_that_the_interface_quotes_has_that_label() {
    let mut unknown = Vec::new();
    for lang in Lang::WRITTEN {
        let path = format!("{}/../../picture/words/i18n/{}.json", env!("CARGO_MANIFEST_DIR"), lang.tag());
        let file = std::fs::read_to_string(path).expect("a file");
        let texts: BTreeMap<String, String> = serde_json::from_str(&file).expect("texts");
        // That text describes the import dialog of a course system.
        for (key, text) in texts.iter().filter(|(key, _)| *key != "export.questions.what") {
            for name in objects(text).iter().filter_map(|rest| rest.strip_prefix('“')?.split('”').next())
            {
                if !name.contains('{') && !texts.values().any(|label| label.starts_with(name)) {
                    unknown.push(format!("{key}: {name}"));
                }
            }
        }
    }
    assert!(unknown.is_empty(), "{unknown:#?}");
}
