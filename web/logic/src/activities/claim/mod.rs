//! Shows a claim's run. It opens paused at the key moment, with the later events already recorded.

use crate::address::Place;
use crate::i18n::Lang;
use crate::model::activity::{Activity, Profile};
use crate::model::coursework::claims_file;
use crate::model::navigation::Section;
use crate::model::opening::OpenError;
use crate::model::saved::{SavedActivity, SavedStage};
use crate::model::{ActivityMsg, Context, Effect, Model, Msg};
use crate::run::session::Session;
use kraftscope_tutorials::{Claim, Example, open_run, read_claims};
use std::rc::Rc;

/// The kind under which it is stored.
pub(crate) const KIND: &str = "claim";

/// Messages for claims.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClaimMsg {
    /// Show the run with this name, or the first run of the claim with this number. An empty name closes the claim.
    Open(String),
}

/// A claim and which of its runs is shown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClaimState {
    /// The claim in the page's language.
    pub claim: Rc<Claim>,
    /// The 0-based index of the displayed run.
    pub run: usize,
    /// The number of the previous claim.
    pub before: Option<u32>,
    /// The number of the next claim.
    pub after: Option<u32>,
}

impl ClaimState {
    /// Searches the claims file for the run with this name, or the first run of the claim with this number.
    fn find(name: &str, text: &str) -> Option<ClaimState> {
        let (_, all) = read_claims(text).ok()?;
        let run_of = |claim: &Claim| claim.runs.iter().position(|shown| shown.name == name);
        let by_run = all.iter().enumerate().find_map(|(i, claim)| Some((i, run_of(claim)?)));
        let by_number = || Some((all.iter().position(|claim| claim.number.to_string() == name)?, 0));
        // A truncated link still identifies the run.
        let like = |claim: &Claim| claim.runs.iter().position(|shown| shown.name.starts_with(name));
        let by_beginning = || all.iter().enumerate().find_map(|(i, claim)| Some((i, like(claim)?)));
        let (i, run) = by_run.or_else(by_number).or_else(by_beginning)?;
        let number = |i: usize| all.get(i).map(|claim| claim.number);
        let before = i.checked_sub(1).and_then(number);
        let after = number(i + 1);
        Some(ClaimState { claim: Rc::new(all.get(i)?.clone()), run, before, after })
    }

    /// The displayed run.
    pub fn shown(&self) -> Option<&Example> {
        self.claim.runs.get(self.run)
    }
}

impl Activity for ClaimState {
    fn profile(&self) -> Profile<'_> {
        Profile { sidebar: Some("toolbar.claim"), ..Profile::guided(Section::Learn) }
    }

    fn files(&self, lang: Lang) -> Vec<String> {
        vec![claims_file(lang)]
    }

    fn translate(&mut self, cx: &mut Context) {
        if let Some((shown, all)) = self.shown().zip(cx.assets.text(&claims_file(cx.lang)))
            && let Some(translated) = ClaimState::find(&shown.name, &all)
        {
            *self = translated;
        }
    }

    fn place(&self, _: &Model) -> Option<Place> {
        Some(Place::Claim(self.shown()?.name.clone()))
    }

    fn save(&self, _: &Model) -> SavedActivity {
        SavedActivity::of(KIND, &self.shown().map(|shown| &shown.name))
    }

    fn leaves_run(&self, model: &Model) -> bool {
        model.session.action_count() > 0
    }
}

impl ActivityMsg for ClaimMsg {
    fn apply(self, model: &mut Model) -> Vec<Effect> {
        let ClaimMsg::Open(name) = self;
        if name.is_empty() {
            model.leave_guided();
            return vec![Effect::Save];
        }
        model.try_open(|model| open_claim(model, &name))
    }
}

fn open_claim(model: &mut Model, name: &str) -> Result<(), OpenError> {
    let again = ClaimMsg::Open(name.to_owned());
    let all = model.context.text_of(claims_file(model.context.lang), again.clone())?;
    let open = ClaimState::find(name, &all).filter(|open| open.shown().is_some());
    let Some(open) = open else { return Err(OpenError::Unknown(name.to_owned())) };
    let run = open.shown().map(|shown| format!("claims/{}.txt", shown.name)).unwrap_or_default();
    let case = model.text_of(run, again)?;
    let history = open_run(&case).map_err(OpenError::Invalid)?;
    model.enter(open, Session::of(history));
    model.show_fitting_scene(&[]);
    model.playback.pause();
    model.dismiss_notice();
    model.follow();
    Ok(())
}

/// Opens the stored run of the claim with this name.
pub(crate) fn restore(
    model: &mut Model,
    name: String,
    stage: SavedStage,
    again: Msg,
) -> Result<(), OpenError> {
    let all = model.context.text_of(claims_file(model.context.lang), again)?;
    let open = ClaimState::find(&name, &all).ok_or(OpenError::Unknown(name))?;
    model.enter(open, stage.session().map_err(OpenError::Invalid)?);
    model.show_fitting_scene(&[]);
    model.await_stage(stage);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activities::lesson::LessonMsg;
    use crate::i18n::Lang;
    use crate::model::PageMsg;
    use kraftscope_tutorials::CLAIMS;

    fn open(model: &mut Model, name: &str) {
        model.send(ClaimMsg::Open(name.into()));
    }

    fn shown(model: &Model) -> Option<&str> {
        model.activity.claim().and_then(ClaimState::shown).map(|shown| shown.name.as_str())
    }

    #[test]
    fn every_run_of_every_claim_opens_paused() {
        for run in CLAIMS {
            let mut model = Model::sample();
            open(&mut model, run.name);
            assert_eq!(shown(&model), Some(run.name));
            assert!(!model.playback.is_playing() && model.shows_left(), "{}", run.name);
        }
    }

    #[test]
    fn a_run_opens_before_its_end_so_that_playback_can_continue() {
        let mut model = Model::sample();
        open(&mut model, "05-stale-reads");
        assert!(model.session.event() < model.session.end());
    }

    #[test]
    fn a_claim_opens_by_its_number_and_closes() {
        let mut model = Model::sample();
        open(&mut model, "5");
        assert_eq!(shown(&model), Some("05-below-the-high-watermark"));
        open(&mut model, "");
        assert_eq!(shown(&model), None);
    }

    #[test]
    fn an_unknown_claim_is_rejected() {
        let mut model = Model::sample();
        open(&mut model, "99");
        assert!(model.activity.claim().is_none() && model.refusal().is_some());
    }

    #[test]
    fn a_lesson_and_a_claim_replace_each_other() {
        let mut model = Model::sample();
        open(&mut model, "4");
        model.send(LessonMsg::Open("01".into()));
        assert!(model.activity.claim().is_none() && model.activity.lesson().is_some());
        open(&mut model, "4");
        assert!(model.activity.claim().is_some() && model.activity.lesson().is_none());
    }

    #[test]
    fn changing_the_language_keeps_the_claim_and_its_run() {
        let mut model = Model::sample();
        open(&mut model, "05-stale-reads");
        model.send(PageMsg::SetLang(Lang::Chinese));
        assert_eq!(shown(&model), Some("05-stale-reads"));
    }

    #[test]
    fn a_reload_reopens_the_claim() {
        let mut model = Model::sample();
        open(&mut model, "05-stale-reads");
        let later = crate::activities::open::reloaded(&model);
        assert_eq!(shown(&later), Some("05-stale-reads"));
        assert_eq!(later.session.history().digest(), model.session.history().digest());
    }
}
