//! The lessons, exercises and whiteboard examples that search finds by their titles.

use super::results::{Row, Target};
use crate::activities::lesson::titles;
use crate::address::round::{Role, RoundKind};
use crate::address::{Page, Place};
use crate::i18n::{Lang, tr};
use crate::model::Model;
use kraftscope_tutorials::drill::{Drill, LEVELS, Rule};
use kraftscope_tutorials::{incidents, labs};

/// The material whose titles need no download.
pub(super) fn built_in(lang: Lang) -> Vec<Row> {
    let mut all: Vec<Row> = titles(lang)
        .map(|(name, title)| row(lang, "lesson", title, Place::Lesson(name.to_owned(), None)))
        .collect();
    let drills = (1..=LEVELS).flat_map(|level| Rule::ALL.map(|rule| RoundKind::Drill(Drill { rule, level })));
    for round in drills.chain([RoundKind::Revision]).chain(Role::ALL.map(RoundKind::Story)) {
        all.push(row(lang, "drill", &round.title(lang), round.place()));
    }
    for example in kraftscope_whiteboard::EXAMPLES {
        let key = format!("board.example.{}", example.id);
        let target = Target::Link(Place::Page(Page::Whiteboard(example.id.to_owned())));
        let text = vec![tr(lang, &format!("{key}.what"))];
        all.push(Row { text, ..Row::new(tr(lang, "search.kind.whiteboard"), tr(lang, &key), target) });
    }
    for name in labs::NAMES {
        all.push(row(
            lang,
            "lab",
            &tr(lang, &format!("lab.title.{name}")),
            Place::Lab(name.to_owned(), None),
        ));
    }
    for name in incidents::INCIDENTS.iter() {
        let place = Place::Incident((*name).to_owned(), None);
        all.extend(incidents::title(name, lang).map(|title| row(lang, "incident", title, place)));
    }
    all
}

/// The challenges, once their file has loaded.
pub(super) fn challenges(model: &Model) -> Vec<Row> {
    let all = model.challenges().into_iter().flat_map(|group| group.challenges);
    all.map(|it| row(model.lang, "challenge", &it.title, Place::Challenge(it.name))).collect()
}

fn row(lang: Lang, kind: &str, title: &str, place: Place) -> Row {
    Row::new(tr(lang, &format!("homework.kind.{kind}")), title.to_owned(), Target::Link(place))
}
