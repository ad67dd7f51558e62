//! Creates a link to the page's current state, and follows links.

use super::{Activity, Effect, Model, Msg, Notice, PageMsg, RunMsg};
use crate::activities::challenge::ChallengeMsg;
use crate::activities::challenge::task::TaskMsg;
use crate::activities::claim::ClaimMsg;
use crate::activities::exercise::ExerciseMsg;
use crate::activities::lesson::LessonMsg;
use crate::address::{Address, AddressError, Page, Place};
use crate::i18n::tr;
use kraftscope_core::beats::Subject;

/// Messages for links.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LinkMsg {
    /// Navigate to this address.
    Go(Box<Address>),
    /// An address could not be parsed.
    Lost(AddressError),
    /// Create a link to the open activity, or else to the run.
    Share,
}

impl Place {
    /// The message that opens this target.
    pub fn open(self) -> Msg {
        match self {
            Place::Run(text) => RunMsg::Load(text).into(),
            Place::Lesson(name, None) => LessonMsg::Open(name).into(),
            Place::Lesson(name, Some(card)) => LessonMsg::OpenAt(name, card.saturating_sub(1)).into(),
            Place::Challenge(name) => ChallengeMsg::Open(name).into(),
            Place::Claim(name) => ClaimMsg::Open(name).into(),
            Place::Home => PageMsg::Home.into(),
            Place::Sandbox => PageMsg::Sandbox.into(),
            Place::Page(page) => PageMsg::Show(page).into(),
            Place::Incident(..) | Place::Lab(..) | Place::Drill(..) => ExerciseMsg::Open(self).into(),
            Place::Task(text) => TaskMsg::Open(text).into(),
            Place::Answer(text) => TaskMsg::Check(text).into(),
        }
    }
}

impl Model {
    /// The displayed page, plan or activity. `None` for the user's own run.
    pub fn place(&self) -> Option<Place> {
        let plan = self.presentation.plan.as_ref().map(|plan| Page::Plan(plan.address.clone()));
        self.page.clone().or(plan).map(Place::Page).or_else(|| self.place_of_activity())
    }

    pub fn place_of_activity(&self) -> Option<Place> {
        if let Activity::Home = self.activity {
            return Some(Place::Home);
        }
        if let Some(detour) = self.activity.detour() {
            return detour.origin.place.clone();
        }
        if let Some(state) = self.activity.what_if() {
            return Some(Place::Run(state.run.clone()));
        }
        if let Some(exercise) = self.activity.exercise() {
            return Some(exercise.address());
        }
        if let Some(lesson_state) = self.activity.lesson() {
            if let Some(text) = &lesson_state.own {
                return Some(Place::Run(text.to_string()));
            }
            return Some(Place::Lesson(lesson_state.chapter.name.to_owned(), Some(lesson_state.step + 1)));
        }
        if let Some(homework) = self.activity.challenge().and_then(|attempt| attempt.homework.as_ref()) {
            return Some(Place::Task(homework.task.text()));
        }
        if let Some(attempt) = self.activity.challenge() {
            return Some(match attempt.words.name.as_str() {
                "" => Place::Run(attempt.level.text()),
                name => Place::Challenge(name.to_owned()),
            });
        }
        Some(Place::Claim(self.activity.claim()?.shown()?.name.clone()))
    }

    /// The scene's name in a link. `None` for the default scene, or if the name has characters that a link cannot contain.
    pub fn scene_name(&self) -> Option<String> {
        let name = self.subject().show(&self.session.names()).replacen(' ', ":", 1);
        let is_plain = name.chars().all(|letter| letter.is_ascii_alphanumeric() || "._-:".contains(letter));
        let is_default = self.subject() == Subject::Cluster && self.activity.comparison().is_none();
        (is_plain && !is_default).then_some(name)
    }

    /// Creates a link to this target with the current display options.
    pub(crate) fn link_to(&self, place: Place) -> Vec<Effect> {
        // A card, a challenge and a claim choose their own scene.
        let mut address = Address { lang: Some(self.lang), plain: Some(self.plain), ..place.into() };
        if !self.activity.is_guided() && self.page.is_none() {
            address.scene = self.scene_name();
            address.explanation = self.explanation();
        }
        vec![Effect::Link(address)]
    }

    pub(super) fn update_link(&mut self, msg: LinkMsg) -> Vec<Effect> {
        match msg {
            LinkMsg::Go(address) => self.go(*address),
            LinkMsg::Lost(why) => match why {
                AddressError::Broken(broken) => self.not_loaded(tr(self.lang, broken.key())),
                AddressError::Unknown(part) => self.report_unknown(&part),
            },
            LinkMsg::Share => {
                self.overlay = None;
                let place = self.place().unwrap_or_else(|| Place::Run(self.text()));
                self.link_to(place)
            }
        }
    }

    /// Reports an unknown lesson, challenge or kind of link.
    pub(crate) fn report_unknown(&mut self, name: &str) -> Vec<Effect> {
        self.notify(Notice { bad: true, ..Notice::good("notice.unknown", vec![("what", name.to_owned())]) });
        Vec::new()
    }

    fn go(&mut self, address: Address) -> Vec<Effect> {
        let mut effects = Vec::new();
        if let Some(lang) = address.lang.filter(|lang| *lang != self.lang) {
            // Load the translations first, because only one message can be deferred.
            effects = self.translate(lang, Msg::Link(LinkMsg::Go(Box::new(address.clone()))));
            if self.lang != lang {
                return effects;
            }
        }
        self.plain = address.plain.unwrap_or(self.plain);
        self.presentation.plan = None;
        let is_run = matches!(address.place, Place::Run(_));
        effects.push(Effect::ApplyAppearance);
        if self.page.is_some() && !self.welcome && self.place_of_activity().as_ref() == Some(&address.place) {
            self.page = None;
            effects.push(Effect::Save);
        } else {
            effects.extend(self.update(address.place.open()));
        }
        if let Some((card, lesson)) = address.card.zip(self.activity.lesson())
            && lesson.own.is_some()
        {
            effects.extend(self.update_lesson(LessonMsg::Card(card.clamp(1, lesson.steps.len()) - 1)));
        }
        if is_run && !self.activity.is_guided() {
            self.restore_view(address.scene.as_deref());
        } else if let Some(scene) = address.scene {
            let _ = self.show_named_scene(&scene);
        }
        self.wanted_explanation = address.explanation;
        effects
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::Lang;
    use crate::model::Theme;

    fn page() -> Model {
        Model::opening(Lang::English, Theme::Auto)
    }

    fn go(model: &mut Model, fragment: &str) {
        model.send(match Address::read(fragment).expect("the fragment is not empty") {
            Ok(address) => LinkMsg::Go(Box::new(address)),
            Err(why) => LinkMsg::Lost(why),
        });
    }

    #[test]
    fn a_link_to_a_card_opens_it_in_its_language_and_depth() {
        let mut model = page();
        go(&mut model, "lesson=03-leader-dies&card=3&lang=zh&depth=plain");
        assert_eq!(model.place(), Some(Place::Lesson("03-leader-dies".into(), Some(3))));
        assert_eq!((model.lang, model.plain), (Lang::Chinese, true));
        go(&mut model, "lesson=03-leader-dies&card=2");
        assert_eq!(model.place(), Some(Place::Lesson("03-leader-dies".into(), Some(2))));
    }

    #[test]
    fn the_link_to_the_open_content_opens_the_same_content() {
        for open in [
            Msg::from(LessonMsg::Open("04-isr".into())),
            ChallengeMsg::Open("02-another-leader".into()).into(),
            ClaimMsg::Open("05-stale-reads".into()).into(),
        ] {
            let mut model = page();
            model.send(open);
            let [Effect::Link(address)] = &*model.update(LinkMsg::Share.into()) else { panic!("a link") };
            let mut other = page();
            go(&mut other, &address.to_string());
            assert_eq!((other.place(), model.place().is_some()), (model.place(), true));
        }
    }

    #[test]
    fn an_invalid_link_keeps_the_users_run() {
        let mut model = page();
        let own = model.session.history().digest();
        for fragment in ["quiz=4", "lesson=99-nothing", "claim=99", "challenge=nothing", "run=%%%"] {
            model.notice = None;
            go(&mut model, fragment);
            assert!(model.refusal().is_some(), "{fragment}");
            assert_eq!((model.session.history().digest(), model.place()), (own, None), "{fragment}");
        }
    }

    #[test]
    fn a_truncated_name_opens_its_only_match() {
        for (fragment, place) in [
            ("challenge=02-anoth", Place::Challenge("02-another-leader".into())),
            ("claim=05-sta", Place::Claim("05-stale-reads".into())),
            ("lesson=03-lead", Place::Lesson("03-leader-dies".into(), Some(1))),
        ] {
            let mut model = page();
            go(&mut model, fragment);
            assert_eq!(model.place(), Some(place));
        }
    }

    #[test]
    fn a_card_number_beyond_the_end_opens_the_last_card() {
        let mut model = page();
        go(&mut model, "lesson=03-leader-dies&card=99");
        let lesson_state = model.activity.lesson().expect("a lesson");
        assert!(!lesson_state.has_next());
    }
}
