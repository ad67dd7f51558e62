//! Checks that `core/TOUR.md` names functions that exist.

use std::fs;
use std::path::Path;

/// Each lowercase identifier in backticks that follows a link to a Rust file in the same line, with the link's target.
fn named_functions(text: &str) -> Vec<(&str, &str)> {
    let is_function = |code: &&str| code.chars().all(|c| c.is_ascii_lowercase() || c == '_');
    text.lines()
        .flat_map(|line| line.split("](").skip(1))
        .filter_map(|link| link.split_once(')'))
        .filter(|(file, _)| file.ends_with(".rs"))
        .flat_map(|(file, rest)| {
            rest.split('`').skip(1).step_by(2).filter(is_function).map(move |name| (file, name))
        })
        .collect()
}

#[test]
fn a_function_belongs_to_the_last_link_in_its_line() {
    let text = "[a](a.rs): `on_x` takes an `Input`; [b](b.rs): `y`, [c](c.md) `z`\n`w`";
    assert_eq!(named_functions(text), [("a.rs", "on_x"), ("b.rs", "y")]);
}

#[test]
fn each_function_of_the_tour_is_in_the_linked_file() {
    let core = Path::new(env!("CARGO_MANIFEST_DIR"));
    let tour = fs::read_to_string(core.join("TOUR.md")).unwrap();
    let functions = named_functions(&tour);
    assert!(functions.contains(&("protocol/src/kraft/vote.rs", "decide_vote")));
    for (file, name) in functions {
        let source = fs::read_to_string(core.join(file)).unwrap();
        let is_defined = source.contains(&format!("fn {name}(")) || source.contains(&format!("fn {name}<"));
        assert!(is_defined, "{file} has no function `{name}`: update core/TOUR.md");
    }
}
