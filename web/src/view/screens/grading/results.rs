//! The table of answers, what the class missed, and the free-text replies to score.

use crate::i18n::{Lang, t, tr};
use crate::model::Model;
use crate::screens::grading::marks::Marks;
use crate::screens::grading::{Grading, GradingMsg};
use crate::view::screens::Link;
use crate::widgets::{self, button, count, parent, share, tagged, text};
use kraftscope_grading::{ItemMark, Mark, Question, Verdict};
use kraftscope_messages::grading::Report;
use kraftscope_tutorials::{Item, ItemKind};
use yew::prelude::*;

/// The columns are the name, solved, points and actions; the questions; the items; the remark and the origin.
const SOLVED: usize = 1;
const POINTS: usize = 2;
const FIRST_QUESTION: usize = 4;
/// The scores that a free-text reply can get, in percent of a point.
const SCORES: [(Option<u8>, &str); 4] = [(None, "–"), (Some(0), "0"), (Some(50), "½"), (Some(100), "1")];

fn question_at(marks: &Marks, column: usize) -> Option<&Question> {
    marks.task.questions.get(column.checked_sub(FIRST_QUESTION)?)
}

fn item_at(marks: &Marks, column: usize) -> Option<(usize, &Item)> {
    let index = column.checked_sub(FIRST_QUESTION + marks.task.questions.len())?;
    Some((index, marks.task.items.get(index)?))
}

fn is_choice(marks: &Marks, column: usize) -> bool {
    question_at(marks, column).is_some_and(|question| !question.choices.is_empty())
}

fn heading(marks: &Marks, report: &Report, column: usize, model: &Model) -> Html {
    let lang = model.lang;
    let item = item_at(marks, column);
    let signs = |sign: char| report.table[1..].iter().filter(|row| row[column].starts_with(sign)).count();
    let max = |index: usize| marks.all.iter().filter_map(|mark| Some(mark.items.get(index)?.max)).max();
    let below = match (column, item) {
        (SOLVED, _) => share(lang, "answers.solved", marks.solved(), marks.all.len()),
        (POINTS, _) => count(lang, "answers.max", report.max),
        (_, Some((index, _))) => max(index).map(|max| count(lang, "answers.max", max)).unwrap_or_default(),
        _ if is_choice(marks, column) && signs('✓') + signs('✗') > 0 => {
            share(lang, "answers.right", signs('✓'), signs('✓') + signs('✗'))
        }
        _ => String::new(),
    };
    let title = item.map(|(_, item)| model.coursework.catalog.title(item));
    html! {
        <th scope="col" class={item.map(|_| "hw-column")} title={title.clone().or_else(|| question_at(marks, column).map(|it| it.text.clone()))}>
            { title.unwrap_or_else(|| report.table[0][column].clone()) }{ text("small", "", below) }
        </th>
    }
}

fn show_button(run: &str, lang: Lang, link: &Link) -> Html {
    html! { if !run.is_empty() { { button("answers-show", "small", tr(lang, "answers.show"), link.on_click(GradingMsg::Look(run.to_owned()))) } } }
}

fn item_details(item: &Item, mark: &ItemMark, lang: Lang, link: &Link) -> Html {
    let key = match mark.verdict {
        Verdict::Solved => "course.done".to_owned(),
        Verdict::Missing => "answers.not-started".to_owned(),
        Verdict::Open if item.kind == ItemKind::Lab => "answers.refuted".to_owned(),
        Verdict::Open if mark.detail.is_empty() => "answers.unfinished".to_owned(),
        other => format!("grade.{other:?}").to_ascii_lowercase(),
    };
    let signs: Vec<_> =
        mark.choices.iter().map(|right| right.map_or("–", |right| if right { "✓" } else { "✗" })).collect();
    let mut parts = vec![share(lang, "homework.points", mark.points as usize, mark.max as usize)];
    parts.extend((mark.verdict != Verdict::Missing && !signs.is_empty()).then(|| signs.join(" ")));
    parts.push(t(lang, &key, &[("detail", mark.detail.clone())]));
    let rule = (!mark.rule.is_empty()).then(|| [" · ".into(), text("code", "", &mark.rule)]);
    parent(
        "dd",
        "",
        vec![
            parts.join(" · ").into(),
            rule.into_iter().flatten().collect(),
            show_button(&mark.run, lang, link),
        ],
    )
}

fn details(
    marks: &Marks,
    mark: &Mark,
    head: &[String],
    cells: &[String],
    model: &Model,
    link: &Link,
) -> Html {
    let entry = |column: usize| match item_at(marks, column)
        .and_then(|(index, item)| Some((item, mark.items.get(index)?)))
    {
        Some((item, mark)) => {
            vec![
                text("dt", "", model.coursework.catalog.title(item)),
                item_details(item, mark, model.lang, link),
            ]
        }
        None if cells[column].is_empty() => Vec::new(),
        None => vec![text("dt", "", &head[column]), text("dd", "", &cells[column])],
    };
    let list = parent("dl", "", (FIRST_QUESTION..head.len()).flat_map(entry).collect());
    html! { <tr class="told" data-testid="answers-more"><td colspan={head.len().to_string()}>{ list }</td></tr> }
}

pub(super) fn table(grading: &Grading, marks: &Marks, report: &Report, model: &Model, link: &Link) -> Html {
    let Some((head, rows)) = report.table.split_first() else { return Html::default() };
    // The origin is only in the details.
    let origin = head.len() - 1;
    let line = |(answer, (cells, mark)): (usize, (&Vec<String>, &Mark))| {
        let is_expanded = grading.layout.expanded.contains(&answer);
        let is_solved = mark.verdict == Verdict::Solved;
        if is_solved && grading.layout.hides_solved {
            return Html::default();
        }
        let expand = link.on_click(GradingMsg::Expand(answer));
        let cell = |column: usize| {
            let shown: String =
                cells[column].chars().take(if is_choice(marks, column) { 1 } else { usize::MAX }).collect();
            html! { <td class={question_at(marks, column).map(|_| "word")} title={cells[column].clone()} onclick={expand.clone()}>{ shown }</td> }
        };
        html! {
            <>
                <tr class="line" data-testid="answers-row" data-solved={is_solved.to_string()}>
                    <td onclick={expand.clone()}><button type="button" class="who" data-testid="answers-who" aria-expanded={is_expanded.to_string()}>{ &cells[if cells[0].is_empty() { origin } else { 0 }] }</button></td>
                    { for (1..origin).map(cell) }
                    <td>{ show_button(&mark.run, model.lang, link) }</td>
                </tr>
                if is_expanded { { details(marks, mark, head, cells, model, link) } }
            </>
        }
    };
    let headings =
        (0..origin).map(|column| heading(marks, report, column, model)).chain([text("td", "", "")]);
    widgets::table(
        "answers-table",
        headings.collect(),
        rows.iter().zip(&marks.all).enumerate().map(line).collect(),
    )
}

/// The questions and rules that the class got wrong. It is empty if there are none.
pub(super) fn missed(report: &Report, lang: Lang) -> Html {
    let Some((head, rows @ [_, ..])) = report.missed.split_first() else { return Html::default() };
    let cells = |tag, row: &[String]| row.iter().map(|cell| text(tag, "", cell)).collect();
    let rows = rows.iter().map(|row| parent("tr", "", cells("td", row))).collect();
    let table = widgets::table("answers-missed", cells("th", head), rows);
    let table = html! { <div class="scroll" tabindex="0">{ table }</div> };
    widgets::section("stack plain hw-missed", tr(lang, "missed"), vec![table])
}

/// A section for each question that has free-text replies.
pub(super) fn replies(marks: &Marks, lang: Lang, link: &Link) -> Vec<Html> {
    let line = |answer: usize, mark: &Mark, question: usize| {
        let reply = mark.replies.get(question).filter(|reply| !reply.text.is_empty())?;
        let who = if mark.who.is_empty() { &mark.from } else { &mark.who };
        let option = |(percent, sign): (Option<u8>, &'static str)| {
            let label = percent.is_none().then(|| tr(lang, "answers.unscored"));
            let id = format!("answers-score-{}", percent.map_or("null".to_owned(), |it| it.to_string()));
            html! {
                <label title={label.clone()}>
                    <input type="radio" name={format!("score-{answer}-{question}")} data-testid={id} aria-label={label} checked={percent == reply.percent}
                        onchange={link.on(GradingMsg::Score(answer, question, percent).into())} />{ sign }
                </label>
            }
        };
        let scores = html! { <div role="radiogroup" aria-label={format!("{}: {who}", tr(lang, "grade.points"))}>{ for SCORES.map(option) }</div> };
        Some(parent("li", "", vec![text("span", "note", who), text("span", "", &reply.text), scores]))
    };
    let section = |(question, asked): (usize, &Question)| {
        let lines: Vec<_> =
            marks.all.iter().enumerate().filter_map(|(answer, mark)| line(answer, mark, question)).collect();
        (asked.choices.is_empty() && !lines.is_empty()).then(|| {
            widgets::section("", asked.text.clone(), vec![tagged("ul", "", "", lines.into_iter().collect())])
        })
    };
    marks.task.questions.iter().enumerate().filter_map(section).collect()
}
