//! Teaching plans: their list, the editor in which a lecturer adapts one, and the class that presents it.
//!
//! Every edit becomes part of the page's address. A plan is not an activity: `model/presentation.rs` holds its cues,
//! such as a range of cards or a slide, and `activities/present/plan` opens each in turn.

mod additions;
pub mod bookmark;
pub mod class;
pub mod controls;
pub mod current;
mod editing;
pub mod handout;
pub mod memory;
mod migrate;
pub mod outline;
pub mod own_question;
mod participation;
pub mod picker;
pub mod pictures;
pub mod poll;
mod presenting;
mod rehearsal_store;
mod saving;
pub mod shelf;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
#[cfg(test)]
mod tests;

pub use current::{has_headlines, step_title, takeaway};
pub(super) use memory::{import, is_imported};
pub(super) use migrate::adopt_tab;
pub(super) use outline::plain;
pub(crate) use own_question::AskedQuestion;
pub use picker::{PickerMsg, Source};
pub(super) use shelf::kept_title;
pub use shelf::plans as own_plans;

use super::drafts::{DraftMsg, Kind};
use super::view_state::ViewState;
use super::{AppMsg, Client, Command, Context, assign};
use crate::activities::demonstration::Rehearsal;
use crate::activities::present::place::CuePlace;
use crate::address::{Page, Place};
use crate::i18n::Lang;
use crate::input::keys::Press;
use crate::links;
use crate::model::coursework::glossary_file;
use crate::model::{Model, Msg, PageMsg, PresentMsg, TimeMsg};
use bookmark::Bookmark;
use class::{Class, Part};
use kraftscope_core::normalise::fold;
use kraftscope_messages::plan::OpenPlan;
use kraftscope_messages::{Reply, Request, Response};
use kraftscope_tutorials::drill::{Choice, Drill};
use kraftscope_tutorials::plan::{Addition, Edits, FIRST_CLASS, Field, Plan, PlanStep, TOPIC, is_topic};
use memory::{Fields, Memory};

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
    /// Bring back the step that was just removed.
    UndoRemove,
    /// The section with this test id has been opened or closed.
    Section(String, bool),
    /// Delete or restore the edits of a built-in plan.
    Drafts(DraftMsg),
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
        use PlanEditorMsg::*;
        matches!(self, Title(_) | Write(..) | WriteOnPicture(..) | TypeMinutes(..))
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
    pub all: Option<Result<Vec<Plan>, String>>,
    list_lang: Option<Lang>,
    /// The address and the language of `open`.
    pub key: Option<(String, Lang)>,
    pub open: Option<Result<Box<OpenPlan>, String>>,
    pub memory: ViewState<Memory>,
    /// The message to handle as soon as the plan is open.
    deferred: Option<PlanEditorMsg>,
    pub rehearsal: Rehearsal,
    rehearsal_status: rehearsal_store::Status,
    /// The address lacks the latest keystrokes.
    has_unsaved_text: bool,
    /// The length of the address in a link.
    pub fragment_len: usize,
    /// The plan that is opening has a new id, because the browser has another version of it.
    is_new_copy: bool,
    /// The address with a new topic, while the worker checks it.
    pub checking: Option<String>,
    /// The class that starts once the name is checked.
    waiting: Option<Entry>,
    class: Option<Class>,
    /// A reload has closed the speaker window, and the browser may not have let it reopen.
    awaits_notes: bool,
    /// The lecturer has done nothing since they left a rehearsal, so the browser's history can lead back into it.
    has_left_rehearsal: bool,
    /// The name of the plan that was deleted last.
    deleted: Option<String>,
    /// The last message came from the browser's history.
    is_returning: bool,
    /// The cue and the place within it that were stored last.
    stored_place: Option<(usize, CuePlace)>,
}

/// The planned minutes before the step at this index.
pub fn minutes_before(plan: &Plan, index: usize) -> u32 {
    plan.steps.iter().take(index).filter(|step| !step.skipped).map(|step| step.minutes).sum()
}

pub fn is_added(step: &PlanStep) -> bool {
    step.drill().is_some() || step.is_text() || Addition::is_addition(&step.name)
}

pub fn link_to(place: &Place) -> String {
    links::shared_link(&place.to_string())
}

impl Plans {
    pub fn opened(&self) -> Option<&OpenPlan> {
        self.open.as_ref()?.as_deref().ok()
    }

    pub fn topic_name(&self) -> &str {
        let saved = self.opened().and_then(|open| open.plan.topic.as_deref());
        self.memory.fields.topic.as_deref().or(saved).unwrap_or(TOPIC)
    }

    /// Whether a typed name has yet to be checked. After a reload, its field reports no change.
    pub fn has_unchecked_topic(&self) -> bool {
        let fields = &self.memory.fields;
        fields.topic.is_some() && fields.topic_error.is_none() && self.checking.is_none()
    }

    /// Lets F5 continue an interrupted class or presentation, because a remote's start button alternates it with Escape.
    pub fn key_message(&self, press: Press<'_>, model: &Model) -> Option<AppMsg> {
        if press.key != "F5" || press.control || press.alt {
            return None;
        }
        if let Some(Page::Plan(_)) = model.page {
            let entry = match Bookmark::of(&outline::of(self.opened()?, model.lang)) {
                _ if model.is_interrupted()
                    && self.class.as_ref().is_some_and(|class| class.began.is_none()) =>
                {
                    Entry::Title(self.memory.had_notes)
                }
                Some(_) => Entry::Bookmark,
                None => return None,
            };
            return Some(PlanEditorMsg::Present(entry).into());
        }
        (model.page.is_none() && model.is_interrupted()).then(|| PresentMsg::Toggle.into())
    }

    /// Sees every message before it is handled.
    pub(super) fn note_message(&mut self, msg: &AppMsg) {
        self.is_returning = matches!(msg, AppMsg::Model(msg) if msg.is_from_history());
        self.has_left_rehearsal &=
            !matches!(msg, AppMsg::Plan(_) | AppMsg::Model(Msg::Page(_) | Msg::Present(_)));
    }

    pub(super) fn sync(&mut self, cx: &mut Context<'_>) {
        self.skip_deleted(cx);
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
            self.request_plan(address, cx);
        }
        self.restore_rehearsal();
        let reports = cx.model.take_reports();
        self.rehearsal.on_reports(&reports, cx.model);
        let is_editing = matches!(cx.model.page, Some(Page::Plan(_)));
        if is_editing && self.memory.is_rehearsing {
            self.memory.is_rehearsing = false;
            self.has_left_rehearsal = true;
        } else if cx.model.page.is_none() && std::mem::take(&mut self.has_left_rehearsal) {
            self.memory.is_rehearsing = true;
        } else if !is_editing && self.memory.picker.range.is_some() {
            self.memory.picker.range = None;
        }
        self.store_rehearsal(is_editing || self.memory.is_rehearsing);
        // A demonstration has no controls outside its class.
        if cx.model.cue_index().is_none() && cx.model.activity.demonstration().is_some() {
            let page = cx.model.page.take();
            cx.model.leave_guided();
            cx.model.page = page;
        }
        self.handle_deferred(cx);
        self.follow_class(cx);
        self.memory.save();
    }

    fn request_plan(&mut self, address: String, cx: &mut Context<'_>) {
        if address != self.memory.draft.text() {
            // Another version of the same plan keeps its sections and unfinished fields.
            let base = |address: &str| {
                Some(memory::base_of(address))
                    .filter(|base| !base.is_empty())
                    .unwrap_or_else(|| address.to_owned())
            };
            let is_same_plan = base(&address) == base(self.memory.draft.text());
            if is_same_plan {
                self.memory.fields.removal = None;
                // Typed minutes that are a number belong to the version that is being left.
                self.memory.fields.minutes.take_if(|typed| controls::parse_minutes(&typed.text).is_some());
            } else {
                self.memory.fields = Fields::default();
                self.memory.picker.clear();
            }
        }
        self.memory.picker.is_busy = false;
        self.fragment_len = saving::fragment_len(&address);
        self.key = Some((address.clone(), cx.model.lang));
        self.open = None;
        self.checking = None;
        cx.cancel(Client::Topic);
        cx.cancel(Client::PlanStep);
        cx.ask(Client::Plan, Request::Plan { address, texts: cx.texts(), rehearse: false });
        cx.load_catalog();
        // A class fetches nothing, and its cards explain their terms.
        cx.text(&glossary_file(cx.model.lang));
    }

    #[cfg(any(test, feature = "testing"))]
    pub fn rehearsed_frames(&self) -> Vec<&kraftscope_messages::demonstration::Frame> {
        self.rehearsal.frames().collect()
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
            PlanEditorMsg::Save => self.update_url(cx),
            PlanEditorMsg::Rehearse => self.rehearse(cx),
            PlanEditorMsg::Picker(msg) => self.pick(msg, cx),
            PlanEditorMsg::Choose(choice) => self.choose(choice, cx),
            PlanEditorMsg::UndoRemove => self.undo_removal(cx),
            PlanEditorMsg::Drafts(msg) => self.update_drafts(msg, cx),
            PlanEditorMsg::Section(id, is_open) => {
                self.memory.fields.sections.retain(|other| *other != id);
                self.memory.fields.sections.extend(is_open.then_some(id));
            }
            PlanEditorMsg::TypeTopic(name) => {
                self.memory.fields.topic = Some(name);
                self.memory.fields.topic_error = None;
            }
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
        let topic = Some(fold(self.topic_name().trim()).into_owned())
            .filter(|name| !name.is_empty() && name != TOPIC);
        let is_new = topic != plan.topic;
        let is_valid = topic.as_deref().is_none_or(is_topic);
        let address = saving::text_of(open, &Edits { topic, ..Edits::of(plan) });
        self.memory.fields.topic_error = (!is_valid).then(|| "plan.topic.invalid".to_owned());
        self.memory.fields.topic.take_if(|_| !is_new);
        self.checking = None;
        cx.cancel(Client::Topic);
        if is_new && is_valid {
            self.checking = Some(address.clone());
            cx.ask(Client::Topic, Request::Plan { address, texts: cx.texts(), rehearse: true });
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
                if !open.plan.homework.is_empty() {
                    assign::remember(&outline::built_in_task(&open).text());
                }
                self.open = Some(Ok(open));
                match self.checking.take() {
                    Some(_) => {
                        self.memory.fields.topic = None;
                        self.save_edits(cx);
                    }
                    None => {
                        let address = self.latest_address();
                        self.memory.draft.open(Kind::Plan, address);
                        cx.focus(crate::browser::HEADING);
                    }
                }
            }
            (Client::Plans, Err(why)) => self.all = Some(Err(why)),
            (Client::Plan, Err(why)) => self.open = Some(Err(why)),
            (Client::Topic, _) => {
                self.checking = None;
                self.memory.fields.topic_error = Some("plan.topic.taken".to_owned());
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
