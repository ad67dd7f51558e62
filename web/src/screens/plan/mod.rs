//! Teaching plans: their list, the editor in which a lecturer adapts one, and the class that presents it.
//!
//! Every edit becomes part of the page's address. A plan is not an activity: `model/presentation.rs` holds its cues,
//! such as a range of cards or a slide, and `activities/present/plan` opens each in turn.

mod additions;
mod class;
mod editor;
mod handout;
mod list;
mod memory;
mod outline;
mod own_question;
mod participation;
mod picker;
mod pictures;
mod poll;
mod rehearsing;
mod saving;
mod shelf;
mod slides;
mod step;
#[cfg(test)]
mod tests;

pub(super) use editor::address_warning;
pub(crate) use editor::view;
pub(crate) use list::list;
pub(super) use memory::{edited_plans, import};
pub(super) use outline::plain;
pub(crate) use own_question::AskedQuestion;
pub use picker::{PickerMsg, Source};
pub(crate) use rehearsing::{rehearsal_bar, rehearsal_button};
pub(super) use shelf::kept_title;
pub(crate) use slides::{has_headlines, notes, slide, step_title, takeaway};

use super::{AppMsg, Client, Command, Context, assign};
use crate::activities::demonstration::{DemonstrationState, Rehearsal};
use crate::activities::present::place::{self, CuePlace};
use crate::activities::present::plan::PlanMsg;
use crate::address::{Page, Place};
use crate::i18n::Lang;
use crate::input::keys::Press;
use crate::model::{Model, Msg, PageMsg, PresentMsg, TimeMsg};
use crate::platform::{self, files};
use class::{Bookmark, Class, Part};
use kraftscope_core::normalise::fold;
use kraftscope_messages::plan::OpenPlan;
use kraftscope_messages::{Reply, Request, Response};
use kraftscope_tutorials::drill::{Choice, Drill};
use kraftscope_tutorials::plan::{Addition, Edits, FIRST_CLASS, Field, Plan, PlanStep, TOPIC, is_topic};

/// The pause in typing after which the text is saved, in milliseconds.
const SAVE_DELAY_MS: u32 = 700;

/// Messages for the editor. Steps are identified by their index.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PlanEditorMsg {
    /// Skip a step, or include it again.
    Toggle(usize),
    /// A step's duration so far.
    TypeMinutes(usize, String),
    /// Set a step's duration.
    Minutes(usize, String),
    /// Swap two neighbouring steps.
    Swap(usize, usize),
    /// Choose or add a new step.
    Picker(PickerMsg),
    /// Remove a step that the lecturer has added.
    Remove(usize),
    /// Go to the plan that was last open, and add the drawing with this text.
    AddDrawing(String),
    /// Go to the sandbox, and start a new rehearsal.
    Rehearse,
    /// Go to the plan that was last open, and add the rehearsal.
    AddShown,
    /// Add a text step.
    AddText,
    /// The plan's title so far.
    Title(String),
    /// The text of a step's field so far.
    Write(usize, Field, String),
    /// The same for the step's picture with this index.
    WriteOnPicture(usize, usize, Field, String),
    /// Delete the step's picture with this index, or restore it.
    TogglePicture(usize, usize),
    /// Save what has been typed.
    Save,
    /// Leave out the summary, or include it again.
    ToggleSummary,
    /// Leave out the homework, or include it again.
    ToggleHomework,
    /// Save the plan as a file.
    Download,
    /// Print the handout.
    Print,
    /// Open the plan for a first class, and start it.
    PresentFirst,
    /// Add this drill before the homework.
    AddDrill(Drill),
    /// Enter the room's answer to a drill's question, and show Kafka's.
    Choose(Choice),
    /// The topic's name so far.
    TypeTopic(String),
    /// Check that name, and use it.
    RenameTopic,
    /// Copy the plan's link, or with `true` the link to its homework.
    Copy(bool),
    /// Discard all edits, or delete the lecturer's own plan.
    Reset,
    /// Start the class.
    Present(Entry),
}

impl PlanEditorMsg {
    const fn is_keystroke(&self) -> bool {
        matches!(self, PlanEditorMsg::Title(_) | PlanEditorMsg::Write(..) | PlanEditorMsg::WriteOnPicture(..))
    }
}

/// Where a class starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Entry {
    /// At the title, with or without the speaker window.
    Title(bool),
    /// At this step, with the clock at its planned start.
    Step(usize),
    /// Where the last class in this tab stopped.
    Bookmark,
}

/// The state of plans.
#[derive(Debug, Default)]
pub struct Plans {
    /// The built-in plans, and the language that they were requested in.
    all: Option<Result<Vec<Plan>, String>>,
    list_lang: Option<Lang>,
    /// The address and the language of `open`.
    key: Option<(String, Lang)>,
    open: Option<Result<Box<OpenPlan>, String>>,
    topic: String,
    picker: picker::Picker,
    /// The message to handle as soon as the plan is open.
    deferred: Option<PlanEditorMsg>,
    rehearsal: Rehearsal,
    /// The lecturer has left the editor to rehearse.
    is_rehearsing: bool,
    /// The address lacks the latest keystrokes.
    has_unsaved_text: bool,
    /// The index of the step whose duration is being typed, and the text so far.
    typed_minutes: Option<(usize, String)>,
    /// The length of the address in a link.
    fragment_len: usize,
    /// The plan that is opening has a new id, because the browser has another version of it.
    is_new_copy: bool,
    /// The name of the text step or the rehearsal that was just added, whose fields are open.
    new_step: String,
    /// The address with a new topic, while the worker checks it.
    checking: Option<String>,
    /// The key of what is wrong with the topic's name.
    topic_error: Option<&'static str>,
    /// The class that starts once the name is checked.
    waiting: Option<Entry>,
    class: Option<Class>,
    /// Whether the last class used the speaker window, which then reopens.
    had_notes: bool,
    /// The cue and the place within it that were stored last.
    stored_place: Option<(usize, CuePlace)>,
}

/// The planned minutes before the step at this index.
fn minutes_before(plan: &Plan, index: usize) -> u32 {
    plan.steps.iter().take(index).filter(|step| !step.skipped).map(|step| step.minutes).sum()
}

fn is_added(step: &PlanStep) -> bool {
    step.drill().is_some() || step.is_text() || Addition::is_addition(&step.name)
}

fn link_to(place: &Place) -> String {
    files::shared_link(&place.to_string())
}

impl Plans {
    fn opened(&self) -> Option<&OpenPlan> {
        self.open.as_ref()?.as_deref().ok()
    }

    /// The address of the plan that was last open, if it was edited.
    pub(super) fn edited(&self) -> Option<&str> {
        let (address, _) = self.key.as_ref()?;
        (*address != self.opened()?.plan.name).then_some(address.as_str())
    }

    /// Lets F5 continue an interrupted class or presentation, because a remote's start button alternates it with Escape.
    pub(crate) fn key_message(&self, press: Press<'_>, model: &Model) -> Option<AppMsg> {
        if press.key != "F5" || press.control || press.alt {
            return None;
        }
        if let Some(Page::Plan(_)) = model.page {
            let entry = match Bookmark::load(&outline::of(self.opened()?, model.lang)) {
                _ if model.is_interrupted()
                    && self.class.as_ref().is_some_and(|class| class.began.is_none()) =>
                {
                    Entry::Title(self.had_notes)
                }
                Some(_) => Entry::Bookmark,
                None => return None,
            };
            return Some(PlanEditorMsg::Present(entry).into());
        }
        (model.page.is_none() && model.is_interrupted()).then(|| PresentMsg::Toggle.into())
    }

    pub(super) fn sync(&mut self, cx: &mut Context<'_>) {
        let lang = cx.model.lang;
        let needs_list = cx.model.page == Some(Page::Teach) || matches!(self.open, Some(Err(_)));
        if needs_list && self.list_lang.replace(lang) != Some(lang) {
            cx.ask(Client::Plans, Request::Plans(lang));
        }
        if cx.model.page.is_none() && matches!(self.all, Some(Err(_))) {
            self.list_lang = None;
        }
        // Another screen's typing would cancel the delayed save.
        if cx.model.overlay.is_some() || !matches!(cx.model.page, Some(Page::Plan(_))) {
            self.save_typed_text(cx);
        }
        if let Some(Page::Plan(address)) = &cx.model.page
            && self.key.as_ref().is_none_or(|(open, open_lang)| (open, *open_lang) != (address, lang))
        {
            let mut address = address.clone();
            if self.has_unsaved_text {
                self.save_edits(cx);
                if let Some(Page::Plan(saved)) = &cx.model.page {
                    address.clone_from(saved);
                }
            }
            let address = self.resolve(address, cx);
            self.fragment_len = saving::fragment_len(&address);
            self.new_step.clear();
            self.typed_minutes = None;
            self.key = Some((address.clone(), lang));
            self.open = None;
            self.checking = None;
            cx.cancel(Client::Topic);
            cx.cancel(Client::PlanStep);
            self.picker.clear();
            cx.ask(Client::Plan, Request::Plan { address, texts: cx.texts(), rehearse: false });
            cx.load_catalog();
        }
        let reports = cx.model.take_reports();
        self.rehearsal.on_reports(&reports, cx.model);
        if matches!(cx.model.page, Some(Page::Plan(_))) {
            self.is_rehearsing = false;
        } else {
            self.picker.range = None;
        }
        // A demonstration has no controls outside its class.
        if cx.model.cue_index().is_none() && cx.model.activity.get::<DemonstrationState>().is_some() {
            let page = cx.model.page.take();
            cx.model.leave_guided();
            cx.model.page = page;
        }
        self.handle_deferred(cx);
        if let Some((class, cue)) = self.class.as_mut().zip(cx.model.cue_index()) {
            class.reach(cue);
            self.had_notes = cx.model.presentation.lecture.notes;
        }
        self.store_place(cx);
    }

    #[cfg(test)]
    pub(super) fn rehearsed_frames(&self) -> Vec<&kraftscope_messages::demonstration::Frame> {
        self.rehearsal.frames().collect()
    }

    fn store_place(&mut self, cx: &Context<'_>) {
        let Some(current) = cx.model.cue_index().zip(place::cue_place(cx.model)) else { return };
        if self.stored_place.as_ref() != Some(&current)
            && let Some(step) = self.step_name(current.0)
        {
            memory::save_place(step, &current.1, cx.model);
            self.stored_place = Some(current);
        }
    }

    /// Returns to the class from what the lecturer has opened during it. Returns whether the message has done that.
    pub(super) fn maybe_return(&self, msg: &Msg, cx: &mut Context<'_>) -> bool {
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
        if let Some((_, place)) = self.stored_place.clone().filter(|(stored, _)| *stored == cue) {
            place::go_to_cue_place(model, place);
        }
        true
    }

    fn step_name(&self, cue: usize) -> Option<&str> {
        let class = self.class.as_ref()?;
        let (step, _) = class.parts.get(cue)?;
        Some(&class.open.plan.steps[*step].name)
    }

    /// Keeps the speaker's clock running, and the stored beat current.
    pub(super) fn tick(&mut self, cx: &mut Context<'_>) {
        self.store_place(cx);
        if cx.model.presentation.lecture.notes
            && let Some(class) = self.class.as_mut()
            && class.tick()
        {
            cx.run(Command::Render);
        }
    }

    pub(super) fn update(&mut self, msg: PlanEditorMsg, cx: &mut Context<'_>) {
        if !msg.is_keystroke() {
            self.save_typed_text(cx);
        }
        match msg {
            PlanEditorMsg::AddDrawing(drawing) => self.open_and_add(Source::Drawing(drawing), cx),
            PlanEditorMsg::AddShown => self.open_and_add(Source::Shown, cx),
            PlanEditorMsg::PresentFirst => {
                self.deferred = Some(PlanEditorMsg::Present(Entry::Title(false)));
                cx.send(PageMsg::Show(Page::Plan(memory::address(FIRST_CLASS))));
            }
            PlanEditorMsg::Save => Plans::update_url(cx),
            PlanEditorMsg::Rehearse => self.rehearse(cx),
            PlanEditorMsg::Picker(msg) => self.pick(msg, cx),
            PlanEditorMsg::Choose(choice) => self.choose(choice, cx),
            PlanEditorMsg::TypeMinutes(index, text) => self.typed_minutes = Some((index, text)),
            PlanEditorMsg::TypeTopic(name) => self.topic = name,
            PlanEditorMsg::RenameTopic => self.check_topic(cx),
            PlanEditorMsg::Copy(is_homework) => self.copy_link(is_homework, cx),
            PlanEditorMsg::Download => self.download(cx),
            PlanEditorMsg::Print if let Some(open) = self.opened() => {
                self.set_homework();
                cx.run(Command::Draw("print.lesson", handout::write(open, cx.model.lang)));
            }
            PlanEditorMsg::Reset => self.discard(cx),
            PlanEditorMsg::Present(entry) => self.present(entry, cx),
            msg => self.edit(msg, cx),
        }
    }

    fn edit(&mut self, msg: PlanEditorMsg, cx: &mut Context<'_>) {
        let Some(Ok(open)) = &mut self.open else { return };
        let is_keystroke = msg.is_keystroke();
        let annotations = &mut open.annotations;
        annotations.adapts_homework |= matches!(msg, PlanEditorMsg::Toggle(_) | PlanEditorMsg::AddDrill(_));
        let steps = &mut open.plan.steps;
        let mut edit =
            |index: usize, edit: &dyn Fn(&mut PlanStep)| steps.get_mut(index).into_iter().for_each(edit);
        match msg {
            PlanEditorMsg::Toggle(index) => edit(index, &|step| step.skipped = !step.skipped),
            PlanEditorMsg::Minutes(index, text) => {
                self.typed_minutes = None;
                edit(index, &|step| step::set_minutes(step, &text));
            }
            PlanEditorMsg::Swap(from, to) if from.max(to) < steps.len() => {
                cx.focus(&format!("plan-{}-{}", if to < from { "up" } else { "down" }, steps[from].name));
                steps.swap(from, to);
            }
            PlanEditorMsg::Remove(index) if steps.get(index).is_some_and(is_added) => {
                annotations.remove(&steps.remove(index).name)
            }
            PlanEditorMsg::AddText => {
                let step = additions::text_step(steps);
                cx.focus(&step::element_id(Field::Heading.keyword(), &step));
                self.new_step.clone_from(&step.name);
                steps.insert(steps.len() - 1, step);
            }
            PlanEditorMsg::Title(title) => annotations.title = title,
            PlanEditorMsg::Write(index, field, text) if index < steps.len() => {
                annotations.edit_at(&steps[index].name, None, field, text)
            }
            PlanEditorMsg::WriteOnPicture(index, picture, field, text) if index < steps.len() => {
                annotations.edit_at(&steps[index].name, Some(picture), field, text)
            }
            PlanEditorMsg::TogglePicture(index, picture) if let Some(step) = steps.get(index) => {
                let is_kept = annotations.get_at(&step.name, Some(picture), Field::Deleted).is_empty();
                let mark = if is_kept { "yes" } else { "" };
                annotations.set_at(&step.name, Some(picture), Field::Deleted, mark.to_owned());
            }
            PlanEditorMsg::ToggleSummary => annotations.omits_summary = !annotations.omits_summary,
            PlanEditorMsg::ToggleHomework => annotations.omits_homework = !annotations.omits_homework,
            PlanEditorMsg::AddDrill(drill) => {
                match steps.iter_mut().find(|step| step.drill() == Some(drill)) {
                    Some(step) => step.skipped = false,
                    None => steps.insert(steps.len() - 1, PlanStep::of_drill(drill, poll::DEFAULT_MINUTES)),
                }
                poll::describe_drills(&mut open.plan, cx.model.lang);
            }
            _ => return,
        }
        if is_keystroke {
            self.has_unsaved_text = true;
            return cx.run(Command::Debounce(SAVE_DELAY_MS, PlanEditorMsg::Save.into()));
        }
        self.save_edits(cx);
    }

    fn choose(&mut self, choice: Choice, cx: &mut Context<'_>) {
        let Some((class, cue)) = self.class.as_mut().zip(cx.model.cue_index()) else { return };
        if let (Some(poll), Some((_, Part::Drill { is_revealed: false, .. }))) =
            (&mut class.poll, class.parts.get(cue))
        {
            poll.chosen = Some(choice);
            cx.send(PresentMsg::Advance(TimeMsg::Forward));
        }
    }

    fn check_topic(&mut self, cx: &mut Context<'_>) {
        let Some(open @ OpenPlan { plan, .. }) = self.opened() else { return };
        let topic =
            Some(fold(self.topic.trim()).into_owned()).filter(|name| !name.is_empty() && name != TOPIC);
        let is_new = topic != plan.topic;
        let is_valid = topic.as_deref().is_none_or(is_topic);
        let address = saving::text_of(open, &Edits { topic, ..Edits::of(plan) });
        self.topic_error = (!is_valid).then_some("plan.topic.invalid");
        self.checking = None;
        cx.cancel(Client::Topic);
        if is_new && is_valid {
            self.checking = Some(address.clone());
            cx.ask(Client::Topic, Request::Plan { address, texts: cx.texts(), rehearse: true });
        }
    }

    fn present(&mut self, entry: Entry, cx: &mut Context<'_>) {
        if self.checking.is_some() || self.picker.is_busy {
            self.waiting = Some(entry);
            return;
        }
        if self.topic_error.is_some() {
            return cx.focus("plan-topic");
        }
        let (Some(open), Some((address, _))) = (self.opened(), self.key.clone()) else { return };
        if open.annotations.id.is_none() {
            memory::save_address(&open.plan.name, &address);
        }
        self.set_homework();
        let open = OpenPlan { plan: outline::of(open, cx.model.lang), ..open.clone() };
        let start = match entry {
            Entry::Title(_) => None,
            Entry::Step(index) => Bookmark::at_step(&open.plan, index),
            Entry::Bookmark => Bookmark::load(&open.plan),
        };
        let seed = start.as_ref().map_or_else(|| platform::random(1000), |start| start.seed);
        let (class, first) = Class::begin(open, start.as_ref(), seed, cx.model.lang);
        cx.send(PlanMsg::Start(address, class.cues(), first));
        self.class = Some(class);
        self.stored_place = None;
        if entry == Entry::Bookmark
            && let Some(place) = self.step_name(first).and_then(|step| memory::place(step, cx.model))
        {
            place::go_to_cue_place(cx.model, place);
        }
        self.request_codes(cx);
        let opens_notes = match entry {
            Entry::Title(notes) => notes,
            _ => self.had_notes,
        };
        if opens_notes {
            cx.send(PresentMsg::Notes);
        }
    }

    pub(super) fn request_codes(&self, cx: &mut Context<'_>) {
        if let Some(class) = &self.class {
            cx.ask(Client::Codes, Request::Codes(class.links()));
        }
    }

    pub(super) fn receive(&mut self, client: Client, response: Response, cx: &mut Context<'_>) {
        match (client, response) {
            (_, Ok(Reply::Plans(all))) => self.all = Some(Ok(all)),
            (_, Ok(Reply::Codes(codes))) => {
                if let Some(class) = &mut self.class {
                    class.codes = codes;
                }
            }
            (_, Ok(Reply::Plan(mut open))) => {
                poll::describe_drills(&mut open.plan, cx.model.lang);
                // The lecturer may have typed during the check of a topic.
                if let Some(edited) = self.opened() {
                    open.annotations.clone_from(&edited.annotations);
                }
                self.adopt(&open, cx);
                self.topic = open.plan.topic.clone().unwrap_or_else(|| TOPIC.to_owned());
                self.topic_error = None;
                if !open.plan.homework.is_empty() {
                    assign::remember(&outline::built_in_task(&open).text());
                }
                self.open = Some(Ok(open));
                match self.checking.take() {
                    Some(_) => self.save_edits(cx),
                    None => cx.focus(crate::widgets::HEADING),
                }
            }
            (Client::Plans, Err(why)) => self.all = Some(Err(why)),
            (Client::Plan, Err(why)) => self.open = Some(Err(why)),
            (Client::Topic, _) => {
                self.checking = None;
                self.topic_error = Some("plan.topic.taken");
            }
            // Without codes, the slides still show the links.
            _ => {}
        }
        if self.checking.is_none()
            && let Some(entry) = self.waiting.take()
        {
            self.present(entry, cx);
        }
    }
}
