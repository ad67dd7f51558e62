//! Texts about an answer that replaces Kafka's: the question, the harm that it does, or why it does none.

use crate::caption::{Caption, Phrase, link};
use crate::consequence::Harm;
use crate::words::Words;
use crate::{Lang, capital, tr};
use kraftscope_core::beats::{Beat, Kind};
use kraftscope_core::history::History;
use kraftscope_core::id::StepId;
use kraftscope_core::rule::{Answer, Case, WhatIf};

/// What the node does, as a clause: "broker 1 sets the high watermark to 4".
pub fn deed(words: &Words<'_>, what_if: WhatIf) -> String {
    words.tell(
        &format!("what-if.deed.{}.{}", what_if.case.name(), answer_name(what_if.answer)),
        &args(words, what_if),
    )
}

/// The label of the button that tries it: "Override: say yes".
pub fn question(words: &Words<'_>, what_if: WhatIf) -> String {
    let rule = what_if.case.point().name();
    words.tell(&format!("what-if.ask.{rule}.{}", answer_name(what_if.answer)), &args(words, what_if))
}

/// Adapts the usual caption of a beat that follows an override. It gives Kafka's reasons and guarantees, which may no longer
/// hold.
pub fn caption(words: &Words<'_>, history: &History, beat: &Beat, mut usual: Caption) -> Caption {
    let Some((set_up, what_if)) = history.what_if() else { return usual };
    if beat.to.event <= set_up || beat.is_lapse() {
        return usual;
    }
    if beat.kind != Kind::Violation {
        usual.why.clear();
    }
    let mut own = beat.parts.iter().filter(|part| part.node == Some(what_if.node) && part.kind.is_some());
    let is_imposed = |event: StepId| {
        history.decisions(event..event.next()).any(|decision| decision.what_if == Some(what_if))
    };
    if own.any(|part| is_imposed(part.at.event)) {
        let text = words.tell("what-if.decides", &[("deed", deed(words, what_if))]);
        let named: Vec<_> = [Some(what_if.node), what_if.case.peer(), what_if.answer.broker()]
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
    let key = format!("what-if.harm.{}", harm.kind.name());
    let contrast =
        if harm.kind.is_stall() { format!("{key}.kafka") } else { "what-if.harm.kafka".to_owned() };
    let phrase = Phrase { text: capital(&words.tell(&key, &args)), strong: false, node: None };
    Caption { phrases: link(words, vec![phrase], &[harm.node]), why: words.tell(&contrast, &args) }
}

/// Why Kafka answers `kafkas`, although the override's answer has done no harm.
pub fn reason(lang: Lang, what_if: WhatIf, kafkas: Answer) -> String {
    let error = match (what_if.answer, kafkas) {
        (Answer::Offset(given), Answer::Offset(right)) if given > right => "higher",
        (Answer::Offset(_), _) => "lower",
        (Answer::Broker(_), Answer::Nobody) => "anybody",
        (Answer::Yes, Answer::Fail) => "yes-to-failed",
        (answer, _) => answer_name(answer),
    };
    tr(lang, &format!("what-if.reason.{}.{error}", what_if.case.name()))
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

fn args(words: &Words<'_>, what_if: WhatIf) -> Vec<(&'static str, String)> {
    let WhatIf { node, case, answer, .. } = what_if;
    let offset = if let Case::Acknowledgement(_, first) = case { Some(first) } else { answer.offset() };
    let mut args = vec![("node", words.node(node))];
    args.extend(case.peer().or(answer.broker()).map(|other| ("other", words.node(other))));
    args.extend(offset.map(|offset| ("offset", offset.to_string())));
    args
}
