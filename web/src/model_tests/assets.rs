//! Fetching the texts that a message needs.

use crate::activities::claim::ClaimMsg;
use crate::activities::lesson::LessonMsg;
use crate::i18n::Lang;
use crate::model::assets::*;
use crate::model::coursework;
use crate::model::{Effect, Model, Msg};

const CLAIMS: &str = "claims/en.md";

fn notice(model: &Model) -> Option<&'static str> {
    model.notice().map(|notice| notice.key)
}

#[test]
fn a_missing_lesson_is_fetched_once_and_opens_when_it_arrives() {
    let mut model = Model::sample();
    let open = || Msg::from(LessonMsg::Open("01".into()));
    let file = "chapters/01-partition/en.md".to_owned();
    let words = coursework::glossary_file(Lang::English);
    assert_eq!(model.update(open()), [Effect::Fetch(file.clone()), Effect::Fetch(words.clone())]);
    assert_eq!(model.update(open()), []);
    assert_eq!((notice(&model), model.activity.lesson().is_some()), (Some("notice.fetching"), false));
    let text = include_str!("../../../tutorials/chapters/01-partition/en.md").to_owned();
    model.update(TextMsg::Loaded(file, text).into());
    model.update(TextMsg::Loaded(words, "# Glossary\n".into()).into());
    assert_eq!((notice(&model), model.activity.lesson().is_some()), (None, true));
}

#[test]
fn a_failed_fetch_can_be_retried() {
    let mut model = Model::sample();
    let open = Msg::from(ClaimMsg::Open("5".into()));
    assert_eq!(model.update(open.clone()), [Effect::Fetch(CLAIMS.into())]);
    model.update(TextMsg::Lost(CLAIMS.into()).into());
    let (_, back) = model.notice().cloned().and_then(|notice| notice.back).expect("a button to go back");
    assert_eq!((model.refusal().is_some(), &*back), (true, &open));
    assert_eq!(model.update(*back), [Effect::Fetch(CLAIMS.into())]);
    assert!(model.assets.is_waiting());
}

#[test]
fn only_the_latest_deferred_message_is_retried() {
    let mut model = Model::sample();
    model.update(LessonMsg::Open("01".into()).into());
    model.send(ClaimMsg::Open("05-stale-reads".into()));
    let late = include_str!("../../../tutorials/chapters/01-partition/en.md").to_owned();
    model.update(TextMsg::Loaded("chapters/01-partition/en.md".into(), late).into());
    assert!(model.activity.lesson().is_none() && model.activity.claim().is_some());
}
