//! The gradebook's column and maximum, and what the instructor should check before saving it.

use crate::i18n::{Lang, t, tr};
use crate::screens::grading::marks::Marks;
use crate::screens::grading::{Grading, GradingMsg};
use crate::view::screens::Link;
use crate::widgets::{self, message, parent, row, share, tagged, text};
use kraftscope_grading::Target;
use kraftscope_messages::grading::{GradebookState, Report};
use yew::prelude::*;

/// The number of notes whose list of students is filled at once. The others wait until they are used.
const MAX_FILLED_LISTS: usize = 20;

pub(super) fn view(grading: &Grading, marks: &Marks, report: &Report, lang: Lang, link: &Link) -> Html {
    let Some((book, sheet)) = grading.inputs.gradebook.as_ref().zip(report.sheet.as_ref()) else {
        return Html::default();
    };
    let parts = match sheet {
        Err(why) => vec![message("alert", "error", "gradebook-error", format!("{}: {why}", book.file.name))],
        Ok(sheet) => vec![
            controls(sheet, marks, report.max, &book.out_of, lang, link),
            sheet
                .destination
                .iter()
                .map(|it| message("status", "", "gradebook-target", it.clone()))
                .collect(),
            sheet
                .question
                .iter()
                .map(|it| message("alert", "warning", "gradebook-question", it.clone()))
                .collect(),
            lowering(sheet, book.may_lower, lang, link),
            notes(grading, marks, sheet, lang, link),
        ],
    };
    html! { <div class="group hw-gradebook" data-testid="gradebook" aria-busy={grading.is_stale.to_string()}>{ for parts }</div> }
}

fn controls(
    sheet: &GradebookState,
    marks: &Marks,
    points: u32,
    typed: &str,
    lang: Lang,
    link: &Link,
) -> Html {
    let title = if marks.task.title.is_empty() { tr(lang, "homework") } else { marks.task.title.clone() };
    let mut targets =
        Vec::from_iter(sheet.target.is_none().then(|| (None, tr(lang, "gradebook.choose-column"))));
    targets.extend(
        sheet.columns.iter().map(|(index, heading, _)| (Some(Target::Column(*index)), heading.clone())),
    );
    targets.push((Some(Target::New(title)), tr(lang, "gradebook.new")));
    let value = |target: &Option<Target>| match target {
        Some(Target::Column(index)) => index.to_string(),
        Some(Target::New(_)) => "new".to_owned(),
        None => String::new(),
    };
    let options = targets.iter().map(|(target, label)| (value(target), label.clone())).collect();
    let onchange = link.on_change(move |chosen| {
        GradingMsg::Column(targets.iter().find(|(it, _)| value(it) == chosen).and_then(|it| it.0.clone()))
    });
    let column = widgets::select(
        "gradebook-column",
        tr(lang, "gradebook.column"),
        options,
        &value(&sheet.target),
        onchange,
    );
    let is_fixed = sheet.target.is_none()
        || sheet
            .columns
            .iter()
            .any(|(index, _, has_max)| *has_max && sheet.target == Some(Target::Column(*index)));
    let grade = sheet.out_of.map(|grade| grade.to_string());
    let scale = html! {
        <input class="field" inputmode="decimal" required=true data-testid="gradebook-max" disabled={is_fixed}
            value={if is_fixed { grade.clone().unwrap_or_default() } else { typed.to_owned() }}
            oninput={link.on_input(GradingMsg::OutOf)} />
    };
    let count = grade.clone().map(|grade| {
        let scaled = t(lang, "gradebook.scaled", &[("points", points.to_string()), ("grade", grade)]);
        format!("{} · {scaled}", share(lang, "gradebook.count", sheet.graded, sheet.students.len()))
    });
    row(vec![
        parent("label", "inline", vec![tr(lang, "gradebook.column").into(), column]),
        parent("label", "inline", vec![tr(lang, "gradebook.max").into(), scale]),
        html! { <button type="button" class="button primary" data-testid="gradebook-save" disabled={grade.is_none()} onclick={link.on_click(GradingMsg::Save(true))}>{ tr(lang, "gradebook.save") }</button> },
        tagged("span", "note", "gradebook-count", count.unwrap_or_default().into()),
    ])
}

/// The permission to lower grades, which is offered once it would make a difference.
fn lowering(sheet: &GradebookState, may_lower: bool, lang: Lang, link: &Link) -> Html {
    html! {
        if sheet.keeps_grades || may_lower {
            <label class="inline">
                <input type="checkbox" data-testid="gradebook-lower" checked={may_lower} onchange={link.on(GradingMsg::ToggleLowering.into())} />
                { tr(lang, "gradebook.lower") }
            </label>
        }
    }
}

fn notes(grading: &Grading, marks: &Marks, sheet: &GradebookState, lang: Lang, link: &Link) -> Html {
    let note = |(place, (words, answer)): (usize, &(String, Option<usize>))| {
        let choice = answer.filter(|answer| *answer < marks.all.len()).map(|answer| {
            let is_filled = place < MAX_FILLED_LISTS || grading.layout.offered.contains(&answer);
            let choice = StudentChoice { answer, assigned: marks.assigned(answer), label: words, is_filled };
            let select = choice.view(sheet, lang, link);
            let offer = GradingMsg::OfferStudents(answer);
            let onpointerover = (!is_filled).then(|| link.on(offer.clone().into()));
            let onfocusin = (!is_filled).then(|| link.on(offer.into()));
            html! { <span class="hw-students" {onpointerover} {onfocusin}>{ select }</span> }
        });
        tagged(
            "li",
            "warning",
            "gradebook-note",
            [text("span", "", words)].into_iter().chain(choice).collect(),
        )
    };
    html! { if !sheet.notes.is_empty() { <ul tabindex="0" aria-label={tr(lang, "grade.remark")}>{ for sheet.notes.iter().enumerate().map(note) }</ul> } }
}

/// The lists that assign an answer: one for each student that the instructor has chosen, and one to add a student.
struct StudentChoice<'a> {
    answer: usize,
    assigned: Vec<String>,
    label: &'a str,
    /// Whether the lists offer every student yet.
    is_filled: bool,
}

impl StudentChoice<'_> {
    fn view(&self, sheet: &GradebookState, lang: Lang, link: &Link) -> Html {
        let answer = self.answer;
        let current = match sheet.recipients.get(answer) {
            Some(found) if self.assigned.is_empty() => found,
            _ => &self.assigned,
        };
        let list = |place: usize| {
            let chosen = self.assigned.get(place);
            let prompt = match chosen {
                Some(_) => "gradebook.unassign",
                None if current.is_empty() => "gradebook.assign",
                None => "gradebook.add-member",
            };
            let students = sheet.students.iter().filter(|name| self.is_filled || Some(*name) == chosen);
            let mut options = vec![(String::new(), tr(lang, prompt))];
            options.extend(students.map(|name| (name.clone(), name.clone())));
            let replaced = if chosen.is_some() { place..place + 1 } else { current.len()..current.len() };
            let current = current.clone();
            let onchange = link.on_change(move |name| {
                GradingMsg::Assign(
                    answer,
                    [&current[..replaced.start], &[name], &current[replaced.end..]].concat(),
                )
            });
            let id = format!("gradebook-assign-{answer}-{place}");
            let select = widgets::select(
                &id,
                self.label.to_owned(),
                options,
                chosen.map_or("", String::as_str),
                onchange,
            );
            // Without a key, the list that was just used would become the last one and keep its selection.
            html! { <span key={id}>{ select }</span> }
        };
        (0..=self.assigned.len()).map(list).collect()
    }
}
