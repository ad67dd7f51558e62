//! The rule language, as the editor sees it.

use kraftscope_core::history::History;
use kraftscope_core::rng::Rng;
use kraftscope_labs::{NAMES, brief, complete, preview};

/// The value, or the marked text and the message.
fn value(rule: &str) -> String {
    preview("high-watermark", rule, "en").unwrap_or_else(|problem| {
        let marked =
            String::from_utf16_lossy(&rule.encode_utf16().collect::<Vec<_>>()[problem.from..problem.to]);
        format!("«{marked}» {}", problem.message)
    })
}

/// Each expected value is what Node.js prints for the expression on the lab's example.
#[test]
fn expressions_mean_what_they_mean_in_javascript() {
    for line in include_str!("../rules/javascript.txt").lines() {
        let (expected, rule) = line.split_once(' ').expect("a value and an expression");
        assert_eq!(value(rule), expected, "{rule}");
    }
}

/// Each of these gives another value, or a syntax error, in Node.js. Stored rules may depend on them.
#[test]
fn the_documented_differences_from_javascript_hold() {
    for (rule, expected) in [
        ("isr.find(r => r.id > 5) !== null ? 1 : 0", "0"),
        ("(1 < 2 && 5) == true ? 1 : 0", "1"),
        ("010", "10"),
        ("1--1", "2"),
        ("null ?? 1 || 2", "1"),
    ] {
        assert_eq!(value(rule), expected, "{rule}");
    }
}

#[test]
fn errors_give_the_location_and_the_remedy() {
    let deep = "(".repeat(30) + "1";
    let long = "1+".repeat(251);
    let slow = "sum(replicas.map(a => ".repeat(7) + "1" + &"))".repeat(7);
    for (rule, expected) in [
        ("", "«» The rule ends too early"),
        ("min(isr.map(r => r.logEnd)", "«» ')' is missing"),
        ("min(isr.logEnd)", "«logEnd» 'logEnd' belongs to the items of this list. Use .map(x => x.logEnd)"),
        ("min(isr)", "«isr» 'isr' is not a list of numbers"),
        ("leader.logend", "«logend» This value has no 'logend'. It has: id, logEnd."),
        ("hw", "«hw» 'hw' is not defined. You can use: leader, replicas, isr, highWatermark"),
        ("leader.id = 1 ? 2 : 3", "«=» Write '==' instead of '='."),
        ("min（１，ｈｗ）", "«ｈｗ» 'ｈｗ' is not defined"),
        ("（１）＋isr【２】。logEnd", "«isr【２】» 'isr【２】' is null here"),
        ("😀 + 1", "«😀» Rules cannot contain"),
        ("return 1", "«return» A rule is one expression, without 'return'. Remove it."),
        (
            "min(isr.map(({id}) => id))",
            "«{» A rule is one expression, without '{'. Remove it. Write a function as",
        ),
        ("1 // note", "«//» A rule is one expression, without '//'. Remove it."),
        ("7 / 2 | 0", "«|» Write 'floor(a)' instead"),
        ("1 > 2 | 2 > 1", "«|» Write '||' instead"),
        ("2 ** 3", "«**» Write 'a*a' instead"),
        ("7 >> 1", "«>>» Write 'floor(a/2)' instead"),
        ("Math.min.apply(null, [1])", "«min.apply» Write 'min(...list)' instead of 'min.apply'."),
        ("isr.reduce((sum, r) => sum + r.id)", "«sum» 'sum' is not a number"),
        ("isr.reduce((a, r) => r, 0).id", "«(a, r) => r» '(a, r) => r' mixes"),
        (
            "isr.filter(r => r.id > 5) ? 1 : 2",
            "«isr.filter(r => r.id > 5)» 'isr.filter(r => r.id > 5)' is a list",
        ),
        ("isr.includes(1) ? 1 : 2", "«includes(1» 'includes(1' mixes"),
        ("isr.length > 1", "«isr.length > 1» This rule must return an offset"),
        ("isr[2].logEnd", "«isr[2]» 'isr[2]' is null here"),
        ("0 / 0", "«0 / 0» '0 / 0' has no numeric value"),
        ("1 2", "«2» Unexpected '2'"),
        (&deep, "«(» A rule can be nested at most 24"),
        (&long, "«1+» A rule can have at most 500"),
    ] {
        assert!(value(rule).starts_with(expected), "{rule}: {}", value(rule));
    }
    assert!(value(&slow).contains("more than 2,000 steps"), "{}", value(&slow));
    assert_eq!(preview("vote", "me.id = 1", "zh").expect_err("an error").message, "请把“=”写成“==”。");
}

#[test]
fn a_rule_can_be_typed_with_a_chinese_input_method() {
    assert_eq!(value("２ 》＝ １ ？ max（……【１，７】。map（x ＝》 x ＋ １）） ： ０；"), "8");
    assert_eq!(complete("high-watermark", "min（leader。l"), ["logEnd"]);
}

#[test]
fn names_are_completed_from_the_scope_and_the_type() {
    let names = |before| complete("high-watermark", before).join(" ");
    assert_eq!(names("min(i"), "isr");
    assert_eq!(names("isr.fin"), "find findLast findIndex");
    assert_eq!(names("min(isr.map(copy => c"), "copy ceil");
    assert_eq!(names("min(isr.map(r => r."), "id logEnd");
    assert_eq!(names("Math.m"), "min max");
    assert_eq!(names("nothing + l"), "");
}

#[test]
fn a_rule_is_part_of_the_runs_text_and_replays_exactly() {
    let cluster = "topic orders replicas 3\nproducer topics orders interval 50ms\n";
    let run =
        |rule: &str| History::from_text(&format!("{cluster}{rule}\n----\nrun 3s\ncrash broker-1\nrun 12s\n"));
    let history = run("rule high-watermark  sum(isr.map(r => r.logEnd)) / 3").expect("a run");
    assert!(history.to_text().contains("\nrule high-watermark sum(isr.map(r => r.logEnd)) / 3\n"));
    assert_eq!(History::from_text(&history.to_text()).expect("a run").digest(), history.digest());
    assert_ne!(history.event(), run("").expect("a run").event());
    for (lines, message) in [
        ("rule vote me.idd > 1", "line 3: rule vote, character 4: This value has no 'idd'"),
        ("rule votes true", "line 3: 'votes' is not a rule; expected one of high-watermark,"),
        ("rule vote true\nrule isr true", "line 4: a run can have only one 'rule' line"),
        ("mode zookeeper\nrule vote true", "rule vote has no effect in mode zookeeper"),
    ] {
        let error = run(lines).expect_err("an error").to_string();
        assert!(error.starts_with(message), "{error}");
    }
}

/// Splices valid rules with each other and with odd tokens. Every result is a value or an error within the text.
#[test]
fn the_parser_and_the_evaluator_survive_fuzzing() {
    let odd = [
        "",
        " ",
        "(",
        ")",
        "[",
        "]",
        "?.",
        "...",
        "=>",
        ",",
        "-",
        "!",
        "null",
        "[]",
        "é",
        "😀",
        ";",
        "1e9",
        ".",
        "??",
        "99999999999999999999",
        "Infinity",
        "-Infinity",
        "9007199254740993",
        ".5",
        "0.00000000000000000000001",
    ];
    let samples =
        include_str!("../rules/javascript.txt").lines().filter_map(|line| Some(line.split_once(' ')?.1));
    let corpus: Vec<&str> =
        samples.chain(NAMES.map(|name| brief(name, "en").expect("a lab").solution)).collect();
    let mut rng = Rng::new(1);
    let mut values = 0;
    let mut below = |limit: usize| rng.below(limit as u32) as usize;
    let rounds = test_support::sample_unless_ci(0..30_000, 5_000).len();
    for _ in 0..rounds {
        let mut rule: Vec<char> = corpus[below(corpus.len())].chars().collect();
        for _ in 0..=below(2) {
            let from = below(rule.len() + 1);
            let other = corpus[below(corpus.len())];
            let piece = [odd[below(odd.len())], &other[below(other.len())..], other][below(3)];
            let to = (from + below(4)).min(rule.len());
            rule.splice(from..to, piece.chars());
        }
        let rule: String = rule.into_iter().collect();
        values += usize::from(!value(&rule).starts_with('«'));
        complete(NAMES[below(NAMES.len())], &rule);
    }
    assert!(values > rounds / 100, "only {values} rules were valid");
}
