//! What is printed: each version, and then the key to each.

use crate::address::round::rule_title;
use crate::i18n::words::Words;
use crate::i18n::{Lang, t, tr};
use crate::screens::exam::Exam;
use crate::screens::exam::paper::{Paper, Settings, check_code};
use crate::view::screens::drill::figure::Figure;
use crate::widgets::{self, count, note, parent, tagged, text};
use kraftscope_core::mode::Mode;
use kraftscope_tutorials::drill::{Question, Rule, wording};
use yew::prelude::*;

/// The name of the key's sheets. A version's sheet is named after its letter.
pub(super) const KEY: &str = "key";

/// Each version's letter and questions.
pub(super) fn versions(paper: &Paper) -> impl Iterator<Item = (char, &[Question])> {
    ('A'..='Z').zip(paper.questions.chunks(paper.settings.questions))
}

pub(super) fn view(exam: &Exam, paper: &Paper, lang: Lang) -> Html {
    let title = exam.form.title(lang);
    let heading = |label: String| parent("h3", "", vec![text("span", "", &title), text("span", "", label)]);
    let mut sheets = Vec::new();
    let mut keys = Vec::new();
    for (letter, questions) in versions(paper) {
        let version = count(lang, "exam.version", letter);
        let (label, caution) = if paper.settings.is_reprint {
            (version.clone(), tr(lang, "exam.reprint.what"))
        } else {
            let code = check_code(questions);
            (format!("{version} · {}", count(lang, "exam.code", &code)), count(lang, "exam.code.what", &code))
        };
        // The letter in each label identifies a loose page.
        let labelled = || (1_u32..).map(|number| format!("{letter}{number}")).zip(questions);
        if exam.page.shown.is_empty() || exam.page.shown.starts_with(letter) {
            let blanks =
                ["grade.name", "exam.student-id", "grade.points"].map(|key| text("p", "", tr(lang, key)));
            let mut parts =
                vec![heading(label), parent("div", "exam-blanks", blanks.into()), note(tr(lang, "exam.how"))];
            parts.extend(labelled().map(|(label, it)| question(&label, it, lang)));
            let style = format!("page:exam-{letter}");
            sheets.push(html! {
                <section class="exam-sheet" data-testid="exam-version" {style}>{ for parts }</section>
            });
        }
        if exam.page.shown.is_empty() || exam.page.shown == KEY {
            let head =
                ["task.set.asked", "exam.answer", "exam.reason"].map(|key| text("th", "", tr(lang, key)));
            let rows = labelled().map(|(label, it)| solution(&label, it, lang));
            let parts = [
                heading(format!("{} · {version}", tr(lang, "exam.key"))),
                note(describe(&paper.settings, lang)),
                text("b", "", caution),
                widgets::table("", head.into(), rows.collect()),
            ];
            keys.push(tagged("section", "exam-sheet plain", "exam-key", parts.into_iter().collect()));
        }
    }
    sheets.append(&mut keys);
    parent("div", "exam-sheets", sheets)
}

fn question(label: &str, question: &Question, lang: Lang) -> Html {
    let words = Words { lang, mode: Mode::KRaft, topics: &question.topics };
    let prompt = wording::prompt(&words, &question.situation);
    // At level 1, this figure marks the high watermark, which would show how to answer the questions about it.
    let level = if question.situation.rule() == Rule::Acknowledgement {
        question.level.max(2)
    } else {
        question.level
    };
    let parts = vec![
        text("h4", "", format!("{label}. {}", prompt.title)),
        text("p", "", prompt.context),
        parent("p", "", vec![text("b", "", prompt.question), " ".into(), prompt.hint.into()]),
        html! { <Figure {lang} situation={question.situation.clone()} {level} /> },
    ];
    parent("div", "exam-question", parts)
}

fn solution(label: &str, question: &Question, lang: Lang) -> Html {
    let words = Words { lang, mode: Mode::KRaft, topics: &question.topics };
    let cells = vec![
        text("td", "", label),
        text("td", "exam-answer", wording::choice(&words, &question.situation, question.key)),
        text("td", "", wording::reason(&words, question)),
    ];
    parent("tr", "", cells)
}

/// Everything that is needed to create the same exam again.
fn describe(settings: &Settings, lang: Lang) -> String {
    let rules: Vec<_> = settings.rules.iter().map(|rule| rule_title(lang, *rule)).collect();
    let values = [
        ("release", env!("CARGO_PKG_VERSION").to_owned()),
        ("seed", settings.seed.to_string()),
        ("level", settings.level.to_string()),
        ("n", settings.questions.to_string()),
        ("rules", rules.join(" · ")),
    ];
    t(lang, "exam.settings", &values)
}
