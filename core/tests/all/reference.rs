//! Checks `docs/scenario-language.md` against the parser, and generates the tables of `docs/settings.md` and
//! `core/protocol/SWITCHES.md`.
//!
//! `UPDATE_EXPECT=1 cargo test -p kraftscope-core --test all reference::` rewrites those tables.

use expect_test::expect_file;
use kraftscope_core::config::{IsolationLevel, Kind, Setting, Settings, Strategy, find, settings};
use kraftscope_core::mode::Mode;
use kraftscope_core::record::TopicConfig;
use kraftscope_core::release::Release;
use kraftscope_core::scenario::parts::SHOWS;
use kraftscope_core::scenario::{Scenario, check};
use kraftscope_core::switches::SWITCHES;
use kraftscope_core::transaction::TransactionState;
use kraftscope_core::wire::ServerAssignor;
use kraftscope_core::world::action::Rate;
use kraftscope_core::world::net::Latency;
use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

const LANGUAGE: &str = "../docs/scenario-language.md";
const REQUESTS: &str = "simulator/REQUESTS.md";
const SETTINGS: &str = "../docs/settings.md";
const SWITCH_LIST: &str = "protocol/SWITCHES.md";

fn path(relative: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(relative)
}

fn read(relative: &str) -> String {
    fs::read_to_string(path(relative)).unwrap()
}

/// The cells of every table row that starts with a code span.
fn rows(text: &str) -> impl Iterator<Item = Vec<&str>> {
    let rows = text.lines().filter(|line| line.starts_with("| `"));
    rows.map(|row| row.trim_matches('|').split(" | ").map(str::trim).collect())
}

fn code_spans(text: &str) -> impl Iterator<Item = &str> {
    text.split('`').skip(1).step_by(2)
}

fn is_keyword_character(character: char) -> bool {
    character.is_ascii_alphanumeric() || "-_.".contains(character)
}

/// The parser matches most keywords directly, so they are collected from its source: every string literal that is a
/// single lower-case word.
fn parser_keywords() -> BTreeSet<String> {
    // Verbs that are recognized only to suggest the right one, and words that appear only in output.
    const NOT_KEYWORDS: &str = "deserialize stop kill restart wait sleep empty \
        no-controllers no-zookeeper no-quorum groups-elect not-played not-now \
        key limit offset partition strategy timeout";
    let folders =
        ["simulator/src/scenario", "simulator/src/world/action", "simulator/src/world/action/request"];
    let files = folders.into_iter().flat_map(|folder| fs::read_dir(path(folder)).unwrap());
    let mut keywords = BTreeSet::new();
    for file in files.map(|entry| entry.unwrap().path()).filter(|path| path.is_file()) {
        let source = fs::read_to_string(file).unwrap();
        let code = source.lines().take_while(|line| *line != "#[cfg(test)]");
        let code = code.filter(|line| !line.trim_start().starts_with("//"));
        let literals = code.flat_map(|line| line.split('"').skip(1).step_by(2));
        let words = literals.filter(|word| {
            word.starts_with(|first: char| first.is_ascii_lowercase())
                && word.chars().all(is_keyword_character)
                && !NOT_KEYWORDS.split(' ').any(|other| other == *word)
        });
        keywords.extend(words.map(String::from));
    }
    keywords
}

#[test]
fn every_keyword_has_a_row() {
    let mut keywords = parser_keywords();
    assert!(["brokers", "until", "crash", "isr"].iter().all(|word| keywords.contains(*word)), "{keywords:?}");
    let mut names = Vec::new();
    names.extend(Mode::ALL.map(Mode::name));
    names.extend(Latency::ALL.map(Latency::name));
    names.extend(Rate::ALL.map(Rate::name));
    names.extend(Strategy::ALL.map(Strategy::name));
    names.extend(ServerAssignor::ALL.map(ServerAssignor::name));
    names.extend(TransactionState::ALL.map(TransactionState::name));
    names.extend(IsolationLevel::ALL.iter().map(|(name, _)| *name));
    names.extend(TopicConfig::LOG_SETTINGS.map(|config| config.names().0));
    keywords.extend(names.into_iter().map(String::from));

    let page = [LANGUAGE, REQUESTS].map(read).join("\n");
    let spans: Vec<&str> = rows(&page).flatten().flat_map(code_spans).collect();
    for word in spans.iter().flat_map(|span| span.split(|character| !is_keyword_character(character))) {
        keywords.remove(word);
    }
    let shows = SHOWS.iter().map(|verb| format!("show {}", verb.usage));
    keywords.extend(shows.filter(|usage| !spans.contains(&usage.as_str())));
    assert!(keywords.is_empty(), "{LANGUAGE} has no row for {keywords:#?}");
}

/// The values that turn a row's syntax into an example.
const PLACEHOLDERS: &[(&str, &str)] = &[
    ("A", "broker-1"),
    ("B", "broker-2"),
    ("BROKER", "broker-2"),
    ("CONSUMER", "consumer-1"),
    ("CONTROLLER", "controller-1"),
    ("GROUP", "billing"),
    ("LIST", "2,3"),
    ("MESSAGE", "123"),
    ("N", "2"),
    ("NODE", "broker-1"),
    ("OFFSET", "3"),
    ("OP", ">="),
    ("PARTITION", "orders-0"),
    ("PPM", "10000"),
    ("PRODUCER", "producer-1"),
    ("SPAN", "2s"),
    ("TIME", "12s"),
    ("TOPIC", "orders"),
];

/// The syntax with every optional part, the first of any alternatives, and a value for each placeholder.
fn filled_in(syntax: &str) -> String {
    let words = syntax.split(' ').map(|word| {
        let word = word.split("\\|").next().unwrap().trim_matches(['[', ']', '.']);
        PLACEHOLDERS.iter().find(|(name, _)| *name == word).map_or(word, |(_, value)| *value)
    });
    words.collect::<Vec<_>>().join(" ")
}

/// The example in a row's own column or after `Example:`, or else one for each syntax in its first cell.
fn examples_of(table: &str, cells: &[&str]) -> Vec<String> {
    let last = cells[cells.len() - 1];
    let in_column = table.contains("| Example |\n").then_some(last);
    match in_column.or_else(|| Some(last.split_once("Example: ")?.1)) {
        Some(example) => vec![code_spans(example).collect::<Vec<_>>().join("\n")],
        None => code_spans(cells[0]).map(filled_in).collect(),
    }
}

/// Wraps the example of a row in a scenario. The section of the page determines what kind of line it is.
fn scenario_for(section: &str, example: &str) -> String {
    const CLUSTER: &str = "topic orders partitions 3 replicas 3\nset kraftscope.record.bytes 100";
    match section {
        "File structure" | "Cluster description" => format!("{example}\n{CLUSTER}\n----\n"),
        "Conditions" => format!("{CLUSTER}\n----\nexpect {example}\n"),
        "Output" => format!("{CLUSTER}\n----\nuntil ready\n{example}\n----\nanything\n"),
        _ => format!("{CLUSTER}\n----\n{example}\n"),
    }
}

#[test]
fn every_row_has_an_example_that_parses() {
    let page = read(LANGUAGE);
    let mut failures = Vec::new();
    for section in page.split("\n## ").skip(1) {
        let title = section.lines().next().unwrap();
        for table in section.split("\n\n").filter(|block| !block.starts_with("| Placeholder |")) {
            for cells in rows(table) {
                for example in examples_of(table, &cells) {
                    assert!(!example.is_empty(), "{} has no example", cells[0]);
                    let text = scenario_for(title, &example);
                    // The arguments of `show` are parsed only when it runs.
                    let error =
                        if title == "Output" { check(&text).err() } else { Scenario::parse(&text).err() };
                    failures.extend(error.map(|error| format!("{}: {error}", cells[0])));
                }
            }
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

#[test]
fn every_complete_example_prints_its_expected_output() {
    for page in [LANGUAGE, SETTINGS, "../docs/sites-and-tiers.md"].map(read) {
        let examples: Vec<&str> =
            page.split("```scenario\n").skip(1).filter_map(|rest| rest.split("```").next()).collect();
        assert!(!examples.is_empty());
        for example in examples {
            let report = check(example).unwrap_or_else(|error| panic!("{example}\n{error}"));
            assert!(report.passed(), "{}", report.diff(example));
        }
    }
}

/// The value in the newest release, followed by the earlier values: `30000; 10000 before 2.5`.
fn by_release(value: impl Fn(Release) -> String) -> String {
    let mut text = value(Release::default());
    for pair in Release::ALL.windows(2).rev().filter(|pair| value(pair[0]) != value(pair[1])) {
        text += &format!("; {} before {}", value(pair[0]), pair[1]);
    }
    text
}

fn unit(setting: &Setting) -> &'static str {
    match setting.kind {
        Kind::Micros => "µs",
        Kind::Millis => "ms",
        Kind::Seconds => "s",
        Kind::Minutes => "min",
        Kind::Records => "bytes",
        Kind::Count => "number",
        Kind::Ratio => "ratio",
        Kind::Bool => "boolean",
        Kind::Racks => "list",
        _ => "name",
    }
}

/// Descriptions are maintained in the last column of the page and carried over when a table is regenerated.
fn description<'a>(page: &'a str, name: &str) -> &'a str {
    let row = rows(page).find(|cells| cells[0] == format!("`{name}`"));
    let row = row.unwrap_or_else(|| panic!("add a row \"| `{name}` | Its meaning. |\" to its table"));
    row[row.len() - 1]
}

fn settings_table(page: &str, group: &str) -> String {
    let mut table = String::from("| Key | Default | Unit | Meaning |\n|---|---|---|---|");
    for setting in settings().iter().filter(|setting| format!("{:?}", setting.group) == group) {
        let mut default = by_release(|release| setting.show(setting.default_of(release)));
        let mut sized = Settings::default();
        sized.set_record_bytes(1);
        if sized.default_of(setting) != setting.default_of(sized.release) {
            default += &format!("; {} with record sizes", sized.default_of(setting));
        }
        let key = setting.key;
        let unit = unit(setting);
        table += &format!("\n| `{key}` | {default} | {unit} | {} |", description(page, key));
    }
    table
}

fn topic_configs_table() -> String {
    let mut table = String::from("| Topic config | Overrides |\n|---|---|");
    let replication = [TopicConfig::MinInsyncReplicas, TopicConfig::UncleanLeaderElectionEnable];
    for (topic, broker) in replication.into_iter().chain(TopicConfig::LOG_SETTINGS).map(TopicConfig::names) {
        let broker = if find(broker).is_some() { format!("`{broker}`") } else { "-".into() };
        table += &format!("\n| `{topic}` | {broker} |");
    }
    table
}

fn switches_table(page: &str) -> String {
    let mut table = String::from("| Switch | Default | Source | Meaning |\n|---|---|---|---|");
    for (index, (name, _)) in Release::default().features().lines().into_iter().enumerate() {
        let default = by_release(|release| release.features().lines().swap_remove(index).1);
        let source = SWITCHES.iter().find(|switch| switch.name == name).map_or("-", |switch| switch.source);
        table += &format!("\n| `{name}` | {default} | {source} | {} |", description(page, name));
    }
    table
}

/// Replaces each paragraph that starts with `<!-- generated: NAME -->` and keeps all others. The file must have a
/// paragraph for each of `tables`.
fn assert_up_to_date(file: &str, tables: impl IntoIterator<Item = String>) {
    let page = read(file);
    let regenerate = |paragraph: &str| {
        let marker = paragraph.strip_prefix("<!-- generated: ").and_then(|rest| rest.split_once(" -->"));
        let Some((name, _)) = marker else { return paragraph.to_string() };
        let content = match name {
            "releases" => Release::ALL.map(|release| format!("`{release}`")).join(", "),
            "topic configs" => topic_configs_table(),
            "switches" => switches_table(&page),
            group => settings_table(&page, group),
        };
        format!("<!-- generated: {name} -->\n{content}")
    };
    let wanted = page.trim_end().split("\n\n").map(regenerate).collect::<Vec<_>>().join("\n\n") + "\n";
    for name in tables {
        assert!(wanted.contains(&format!("<!-- generated: {name} -->")), "{file} has no table {name}");
    }
    expect_file![path(file)].assert_eq(&wanted);
}

#[test]
fn the_settings_page_is_up_to_date() {
    let groups = settings().iter().map(|setting| format!("{:?}", setting.group));
    assert_up_to_date(SETTINGS, groups.chain(["releases", "topic configs"].map(String::from)));
}

#[test]
fn the_list_of_switches_is_up_to_date() {
    assert_up_to_date(SWITCH_LIST, [String::from("switches")]);
}
