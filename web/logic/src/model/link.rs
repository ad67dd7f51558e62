//! Creates a link to the page's current state.

use super::{Context, Effect, Model, Notice};
use crate::address::{Address, AddressError, Page, Place};
use crate::i18n::tr;
use kraftscope_core::beats::Subject;

/// Messages for links.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LinkMsg {
    /// An address could not be parsed.
    Lost(AddressError),
    /// Create a link to the open activity, or else to the run.
    Share,
}

impl Model {
    /// The displayed page, plan or activity. `None` for the user's own run.
    pub fn place(&self) -> Option<Place> {
        let plan = self.presentation.plan.as_ref().map(|plan| Page::Plan(plan.address.clone()));
        self.page.clone().or(plan).map(Place::Page).or_else(|| self.place_of_activity())
    }

    /// Like [`Model::place`], but `None` if a drawing's link would omit the user's actions.
    pub fn place_to_share(&self) -> Option<Place> {
        self.place().filter(|place| match place {
            Place::Drawn(_, continuation) => {
                continuation.is_answer() || !self.session.has_actions_after_drawing()
            }
            _ => true,
        })
    }

    pub fn place_of_activity(&self) -> Option<Place> {
        self.activity.place(self)
    }

    /// The scene's name in a link. `None` for the default scene, or if the name has characters that a link cannot contain.
    pub fn scene_name(&self) -> Option<String> {
        let name = self.subject().show(&self.session.names()).replacen(' ', ":", 1);
        let is_plain = name.chars().all(|letter| letter.is_ascii_alphanumeric() || "._-:".contains(letter));
        let is_default = self.subject() == Subject::Cluster
            && !self.is_comparing()
            && self.session.drawn_start().is_none();
        (is_plain && !is_default).then_some(name)
    }

    /// Creates a link to this target with the current display options.
    pub fn link_to(&self, place: Place) -> Vec<Effect> {
        // A card, a challenge and a claim choose their own scene, but their bare run does not.
        let is_run = matches!(place, Place::Run(_));
        let mut address = Address { lang: Some(self.lang), plain: Some(self.plain), ..place.into() };
        if (is_run || !self.is_guided()) && self.page.is_none() {
            address.scene = self.view_name();
            address.explanation = self.explanation();
        }
        vec![Effect::Link(address)]
    }

    pub fn update_link(&mut self, msg: LinkMsg) -> Vec<Effect> {
        match msg {
            LinkMsg::Lost(why) => match why {
                AddressError::Broken(broken) => self.context.not_loaded(tr(self.context.lang, broken.key())),
                AddressError::Unknown(part) => self.report_unknown(&part),
            },
            LinkMsg::Share => {
                self.overlay = None;
                let place = self.place_to_share().unwrap_or_else(|| Place::Run(self.text()));
                self.link_to(place)
            }
        }
    }
}

impl Context {
    /// Reports an unknown lesson, challenge or kind of link.
    pub fn report_unknown(&mut self, name: &str) -> Vec<Effect> {
        self.notify(Notice::bad("notice.unknown", vec![("what", name.to_owned())]));
        Vec::new()
    }
}
