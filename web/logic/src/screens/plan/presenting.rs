//! Starts a class, keeps its bookmark current, and picks it up again after a reload.

use super::bookmark::{self, Bookmark};
use super::class::Class;
use super::{Entry, Plans, outline};
use crate::activities::present::place;
use crate::activities::present::plan::PlanMsg;
use crate::address::{Page, Place};
use crate::browser;
use crate::model::{Effect, Model, Msg, PageMsg, PresentMsg};
use crate::screens::drafts::Kind;
use crate::screens::{AppMsg, Client, Command, Context};
use kraftscope_messages::Request;
use kraftscope_messages::plan::OpenPlan;
use kraftscope_tutorials::plan::Edits;

impl Plans {
    pub(super) fn present(&mut self, entry: Entry, cx: &mut Context<'_>) {
        if self.has_unchecked_topic() {
            self.check_topic(cx);
        }
        if self.checking.is_some() || self.memory.picker.is_busy {
            self.waiting = Some(entry);
            return;
        }
        if self.memory.fields.topic_error.is_some() {
            return cx.focus("plan-topic");
        }
        let (Some(open), Some((address, _))) = (self.taught(cx.model), self.key.clone()) else { return };
        if open.annotations.id.is_none() && Edits::is_edits(&address) {
            self.memory.draft.keep(Kind::Plan);
        }
        self.set_homework();
        let start = match entry {
            Entry::Title(_) => None,
            Entry::Step(index) => Bookmark::at_step(&open.plan, index),
            Entry::Bookmark => Bookmark::of(&open.plan),
        };
        self.memory.seed = start.as_ref().map_or_else(|| browser::random(1000), |start| start.seed);
        let (mut class, first) = Class::begin(open, start.as_ref(), self.memory.seed, cx.model.lang);
        cx.send(PlanMsg::Start(address, class.cues(), first));
        if cx.model.cue_index().is_some()
            && let Some(start) = start
        {
            class.resume(first, &start);
        }
        self.class = Some(class);
        self.stored_place = None;
        if entry == Entry::Bookmark {
            self.go_to_stored_place(first, cx.model);
        }
        self.request_codes(cx);
        self.awaits_notes = false;
        let opens_notes = match entry {
            Entry::Title(notes) => notes,
            _ => self.memory.had_notes,
        };
        if opens_notes {
            cx.send(PresentMsg::Notes);
        }
    }

    /// The open plan with its outline.
    fn taught(&self, model: &Model) -> Option<OpenPlan> {
        let open = self.opened()?;
        Some(OpenPlan { plan: outline::of(open, model.lang), ..open.clone() })
    }

    fn go_to_stored_place(&self, cue: usize, model: &mut Model) {
        if let Some(place) = self.step_name(cue).and_then(|step| bookmark::place(step, model)) {
            place::go_to_cue_place(model, place);
        }
    }

    pub(in crate::screens) fn request_codes(&self, cx: &mut Context<'_>) {
        if let Some(class) = &self.class {
            cx.ask(Client::Codes, Request::Codes(class.links()));
        }
    }

    /// Whether the model presents a plan whose slides have yet to be rebuilt.
    pub(in crate::screens) fn is_resuming(&self, model: &Model) -> bool {
        model.awaits_plan() || (self.class.is_none() && model.cue_index().is_some())
    }

    pub(super) fn follow_class(&mut self, cx: &mut Context<'_>) {
        let Some(cue) = cx.model.cue_index() else { return };
        if self.is_resuming(cx.model) {
            self.resume(cue, cx);
        }
        let Some(class) = &mut self.class else { return };
        class.reach(cue);
        class.store_bookmark();
        let has_begun = class.began.is_some();
        let has_notes = cx.model.presentation.lecture.notes || self.awaits_notes;
        if (self.memory.has_begun, self.memory.had_notes) != (has_begun, has_notes) {
            self.memory.has_begun = has_begun;
            self.memory.had_notes = has_notes;
        }
        self.store_place(cx);
    }

    /// Rebuilds the class around the cue that the model has restored. The worker has to read its plan first.
    fn resume(&mut self, cue: usize, cx: &mut Context<'_>) {
        let Some(Place::Page(Page::Plan(address))) = cx.model.place() else { return };
        if self.key.as_ref().is_none_or(|(open, _)| *open != address) {
            return self.request_plan(address, cx);
        }
        if matches!(self.open, Some(Err(_))) {
            return cx.send(PresentMsg::Toggle);
        }
        let Some(open) = self.taught(cx.model) else { return };
        let start = if self.memory.has_begun { Bookmark::of(&open.plan) } else { None };
        let (mut class, _) = Class::begin(open, start.as_ref(), self.memory.seed, cx.model.lang);
        if let Some(start) = start {
            class.resume(cue, &start);
        }
        if let Some(plan) = &mut cx.model.presentation.plan {
            plan.cues = class.cues();
        }
        cx.run(Command::Render);
        self.class = Some(class);
        self.request_codes(cx);
        self.awaits_notes = self.memory.had_notes;
        if cx.model.presentation.lecture.notes {
            cx.run(Command::Effect(Effect::OpenNotes));
        }
    }

    /// Opens the speaker window at the first press after a reload. Most browsers block it without one.
    pub(in crate::screens) fn reopen_notes(&mut self, msg: &AppMsg, cx: &mut Context<'_>) {
        let AppMsg::Model(Msg::Present(msg)) = msg else { return };
        let is_press = matches!(msg, PresentMsg::Advance(_) | PresentMsg::Back(_));
        if (is_press || matches!(msg, PresentMsg::Notes | PresentMsg::NotesClosed | PresentMsg::Toggle))
            && std::mem::take(&mut self.awaits_notes)
            && is_press
            && !cx.model.presentation.lecture.notes
        {
            cx.send(PresentMsg::Notes);
        }
    }

    fn store_place(&mut self, cx: &Context<'_>) {
        let Some(current) = cx.model.cue_index().zip(place::cue_place(cx.model)) else { return };
        if self.stored_place.as_ref() != Some(&current)
            && let Some(step) = self.step_name(current.0)
        {
            bookmark::save_place(step, &current.1, cx.model);
            self.stored_place = Some(current);
        }
    }

    /// Returns to the class from what the lecturer has opened during it. Returns whether the message has done that.
    pub(in crate::screens) fn maybe_return(&self, msg: &Msg, cx: &mut Context<'_>) -> bool {
        let model = &mut *cx.model;
        let Some(cue) = model.cue_index() else { return false };
        let returns = match msg {
            Msg::Page(PageMsg::Return) => true,
            // A remote leaves an answer that has played.
            Msg::Present(PresentMsg::Advance(_) | PresentMsg::Back(_)) => {
                model.cue().is_none() && model.playback.end().is_none()
            }
            _ => false,
        };
        if !returns || model.presentation.lecture.black || !place::has_left_cue(model) {
            return false;
        }
        model.show_cue(cue, false);
        if self.stored_place.as_ref().is_none_or(|(stored, _)| *stored == cue) {
            self.go_to_stored_place(cue, model);
        }
        true
    }

    fn step_name(&self, cue: usize) -> Option<&str> {
        let class = self.class.as_ref()?;
        let (step, _) = class.parts.get(cue)?;
        Some(&class.open.plan.steps[*step].name)
    }

    /// Keeps the speaker's clock running, and the stored beat current.
    pub(in crate::screens) fn tick(&mut self, cx: &mut Context<'_>) {
        self.store_place(cx);
        if cx.model.presentation.lecture.notes
            && let Some(class) = self.class.as_mut()
            && class.tick()
        {
            cx.run(Command::Render);
        }
    }
}
