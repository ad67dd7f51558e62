//! The controls that add a step to a plan.

use crate::activities::demonstration::Rehearsal;
use crate::activities::lesson;
use crate::activities::open::Open;
use crate::address::round::RoundKind;
use crate::address::{Page, Place};
use crate::i18n::{Lang, t, tr};
use crate::screens::plan::PlanEditorMsg;
use crate::screens::plan::picker::{Picker, PickerMsg, Source};
use crate::view::screens::Link;
use crate::view::screens::files::{Accept, chooser};
use crate::widgets::{self, button, message, row, section};
use kraftscope_tutorials::drill::{Drill, LEVELS, Rule};
use yew::prelude::*;

pub(super) fn view(picker: &Picker, rehearsal: &Rehearsal, lang: Lang, link: &Link) -> Html {
    let label = |name: &str| tr(lang, &format!("plan.add.{name}"));
    let field = |name: &str, value: &str, make: fn(String) -> PickerMsg| {
        html! {
            <input class="field" data-testid={format!("plan-new-{name}")} aria-label={label(name)} placeholder={label(name)}
                value={value.to_owned()} oninput={link.on_input(make)} />
        }
    };
    let add = |name: &str, source| {
        button(&format!("plan-add-{name}"), "", label(name), link.on_click(PickerMsg::Add(source)))
    };
    let lessons = lesson::titles(lang).map(|(name, title)| (name.to_owned(), title.to_owned())).collect();
    let lessons = widgets::select(
        "plan-lesson",
        tr(lang, "homework.kind.lesson"),
        lessons,
        picker.lesson_name(),
        link.on_change(PickerMsg::Lesson),
    );
    let file = chooser("plan-add-file", "plan-file", label("file"), Accept::One, link, |files| {
        PickerMsg::Add(Source::Files(files)).into()
    });
    let whiteboard = Place::Page(Page::Whiteboard(String::new()));
    let draw = button("plan-add-drawing", "", label("drawing"), link.on_click(whiteboard.open()));
    let error = picker.error.clone().map(|why| t(lang, "plan.add.failed", &[("why", why)]));
    let parts = vec![
        row(vec![
            button("plan-add-text", "", label("text"), link.on_click(PlanEditorMsg::AddText)),
            button("plan-rehearse", "", tr(lang, "plan.rehearse"), link.on_click(PlanEditorMsg::Rehearse)),
            add("shown", Source::Shown),
        ]),
        range_fields(picker, rehearsal, lang, link),
        row(vec![lessons, field("cards", &picker.cards, PickerMsg::Cards), add("lesson", Source::Lesson)]),
        drills(picker, lang, link),
        row(vec![field("title", &picker.title, PickerMsg::Title), add("sandbox", Source::Sandbox), file]),
        row(vec![field("address", &picker.link, PickerMsg::Link), add("link", Source::Link), draw]),
        message("alert", "error", "plan-add-wrong", error.unwrap_or_default()),
        if picker.is_busy {
            message("status", "note", "plan-adding", label("busy"))
        } else {
            Html::default()
        },
    ];
    section("plan-picker", tr(lang, "plan.add"), parts)
}

/// Where the rehearsal starts and ends.
fn range_fields(picker: &Picker, rehearsal: &Rehearsal, lang: Lang, link: &Link) -> Html {
    if rehearsal.frames().len() < 2 {
        return Html::default();
    }
    let (first, last) = picker.range_in(rehearsal);
    let field = |name: &str, chosen: usize, other: usize| {
        let label = tr(lang, &format!("plan.add.{name}"));
        let options = rehearsal
            .frames()
            .enumerate()
            .map(|(index, frame)| (index.to_string(), format!("{}. {}", index + 1, frame.sentence())));
        let choose = link.on_change(move |index| PickerMsg::Range(index.parse().unwrap_or(chosen), other));
        widgets::labelled(
            label.clone(),
            widgets::select(&format!("plan-{name}"), label, options.collect(), &chosen.to_string(), choose),
        )
    };
    widgets::parent("div", "stack plan-range", vec![field("first", first, last), field("last", last, first)])
}

fn drills(picker: &Picker, lang: Lang, link: &Link) -> Html {
    let selected = picker.drill.unwrap_or(Drill { rule: Rule::HighWatermark, level: 1 });
    let drills = Rule::ALL.into_iter().flat_map(|rule| (1..=LEVELS).map(move |level| Drill { rule, level }));
    let options = drills.map(|drill| (drill.to_string(), RoundKind::Drill(drill).title(lang))).collect();
    row(vec![
        widgets::select(
            "plan-drill",
            tr(lang, "homework.kind.drill"),
            options,
            &selected.to_string(),
            link.on_change(PickerMsg::Drill),
        ),
        button(
            "plan-add-drill",
            "",
            tr(lang, "plan.drill.add"),
            link.on_click(PlanEditorMsg::AddDrill(selected)),
        ),
    ])
}
