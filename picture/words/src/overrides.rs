//! Texts about an answer that replaces Kafka's: the question, the harm that it does, or why it does none.

use crate::caption::{Caption, Phrase, link};
use crate::consequence::Harm;
use crate::words::Words;
use crate::{Lang, capital, tr};
use kraftscope_core::beats::{Beat, Kind};
use kraftscope_core::history::History;
use kraftscope_core::id::StepId;
use kraftscope_core::rule::{Answer, Case, Override};

/// What the node does, as a clause: "broker 1 sets the high watermark to 4".
pub fn deed(words: &Words<'_>, rule_override: Override) -> String {
    words.tell(
        &format!("override.deed.{}.{}", rule_override.case.name(), answer_name(rule_override.answer)),
        &args(words, rule_override),
    )
}

/// The label of the button that tries it: "Override: say yes".
pub fn question(words: &Words<'_>, rule_override: Override) -> String {
    let rule = rule_override.case.point().name();
    words.tell(
        &format!("override.ask.{rule}.{}", answer_name(rule_override.answer)),
        &args(words, rule_override),
    )
}

/// Adapts the usual caption of a beat that follows an override. It gives Kafka's reasons and guarantees, which may no longer
/// hold.
pub fn caption(words: &Words<'_>, history: &History, beat: &Beat, mut usual: Caption) -> Caption {
    let Some((set_up, rule_override)) = history.rule_override() else { return usual };
    if beat.to.event <= set_up || beat.is_lapse() {
        return usual;
    }
    if beat.kind != Kind::Violation {
        usual.why.clear();
    }
    let mut own =
        beat.parts.iter().filter(|part| part.node == Some(rule_override.node) && part.kind.is_some());
    let is_imposed = |event: StepId| {
        history.decisions(event..event.next()).any(|decision| decision.rule_override == Some(rule_override))
    };
    if own.any(|part| is_imposed(part.at.event)) {
        let text = words.tell("override.decides", &[("deed", deed(words, rule_override))]);
        let named: Vec<_> =
            [Some(rule_override.node), rule_override.case.peer(), rule_override.answer.broker()]
                .into_iter()
                .flatten()
                .collect();
        usual.phrases = link(words, vec![Phrase { text, strong: false, node: None }], &named);
    }
    usual
}

/// A sentence that states the harm, and one that says what happens with Kafka's answer.
pub fn harm(words: &Words<'_>, harm: Harm) -> Caption {
    let args = [
        ("node", words.node(harm.node)),
        ("offset", harm.offset.to_string()),
        ("span", words.span(harm.span)),
    ];
    let key = format!("override.harm.{}", harm.kind.name());
    let contrast =
        if harm.kind.is_stall() { format!("{key}.kafka") } else { "override.harm.kafka".to_owned() };
    let phrase = Phrase { text: capital(&words.tell(&key, &args)), strong: false, node: None };
    Caption { phrases: link(words, vec![phrase], &[harm.node]), why: words.tell(&contrast, &args) }
}

/// Why Kafka answers `kafkas`, although the override's answer has done no harm.
pub fn reason(lang: Lang, rule_override: Override, kafkas: Answer) -> String {
    let error = match (rule_override.answer, kafkas) {
        (Answer::Offset(given), Answer::Offset(right)) if given > right => "higher",
        (Answer::Offset(_), _) => "lower",
        (Answer::Broker(_), Answer::Nobody) => "anybody",
        (Answer::Yes, Answer::Fail) => "yes-to-failed",
        (answer, _) => answer_name(answer),
    };
    tr(lang, &format!("override.reason.{}.{error}", rule_override.case.name()))
}

const fn answer_name(answer: Answer) -> &'static str {
    match answer {
        Answer::Yes => "yes",
        Answer::Fail => "fail",
        Answer::Offset(_) => "offset",
        Answer::Broker(_) => "broker",
        Answer::Nobody => "nobody",
        _ => "no",
    }
}

fn args(words: &Words<'_>, rule_override: Override) -> Vec<(&'static str, String)> {
    let Override { node, case, answer, .. } = rule_override;
    let offset = if let Case::Acknowledgement(_, first) = case { Some(first) } else { answer.offset() };
    let mut args = vec![("node", words.node(node))];
    args.extend(case.peer().or(answer.broker()).map(|other| ("other", words.node(other))));
    args.extend(offset.map(|offset| ("offset", offset.to_string())));
    args
}
