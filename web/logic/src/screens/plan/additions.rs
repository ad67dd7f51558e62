//! Puts the steps that the worker has checked into the open plan.

use super::controls::element_id;
use super::picker::Picked;
use super::{PickerMsg, PlanEditorMsg, Plans, Source, memory};
use crate::activities::compare::CompareMsg;
use crate::address::Page;
use crate::i18n::tr;
use crate::model::PageMsg;
use crate::run::player::Pace;
use crate::screens::{Client, Context};
use kraftscope_messages::{Reply, Request, Response};
use kraftscope_tutorials::plan::{Addition, FIRST_CLASS, PlanStep};

/// The duration of a text step that the lecturer has just added.
const TEXT_MINUTES: u32 = 2;

/// A text step whose name none of these has.
pub(super) fn text_step(steps: &[PlanStep]) -> PlanStep {
    let mut candidates = (1..).map(|number| PlanStep::of_text(number, TEXT_MINUTES));
    candidates.find(|new| steps.iter().all(|step| step.name != new.name)).unwrap_or_default()
}

impl Plans {
    pub(super) fn pick(&mut self, msg: PickerMsg, cx: &mut Context<'_>) {
        match self.memory.picker.update(msg, cx.model, &self.rehearsal) {
            Some(Picked::Rehearsal(shown)) => cx.ask(Client::PlanStep, Request::RehearsedStep(shown)),
            Some(Picked::Plan(text)) => {
                self.memory.picker.clear();
                cx.send(PageMsg::Show(Page::Plan(text)));
            }
            Some(Picked::Addition(addition)) => self.check_step(addition, cx),
            Some(Picked::Drawing { drawing, title }) => {
                cx.ask(Client::PlanStep, Request::DraftDrawing { drawing, title, texts: cx.texts() });
            }
            None => {}
        }
    }

    fn check_step(&self, addition: Addition, cx: &mut Context<'_>) {
        let topic = self.opened().and_then(|open| open.plan.topic.clone());
        cx.ask(Client::PlanStep, Request::PlanStep { addition, topic, texts: cx.texts() });
    }

    /// The address of the plan that was last open.
    pub fn latest_address(&self) -> String {
        match (&self.key, self.opened()) {
            (Some((address, _)), Some(_)) => address.clone(),
            _ if self.memory.draft.text().is_empty() => memory::address(FIRST_CLASS),
            _ => self.memory.draft.text().to_owned(),
        }
    }

    pub(super) fn open_and_add(&mut self, source: Source, cx: &mut Context<'_>) {
        self.deferred = Some(PlanEditorMsg::Picker(PickerMsg::Add(source)));
        cx.send(PageMsg::Show(Page::Plan(self.latest_address())));
    }

    pub(super) fn handle_deferred(&mut self, cx: &mut Context<'_>) {
        if !matches!(cx.model.page, Some(Page::Plan(_))) {
            self.deferred = None;
        } else if self.opened().is_some()
            && let Some(msg) = self.deferred.take()
        {
            self.update(msg, cx);
        }
    }

    pub(super) fn rehearse(&mut self, cx: &mut Context<'_>) {
        cx.send(PageMsg::Sandbox);
        cx.send(CompareMsg::Close);
        cx.model.playback.pause();
        // A rehearsal records beats.
        if let Pace::Continuous(speed) = cx.model.player.pace {
            cx.model.player.pace = Pace::Beats(speed);
        }
        self.rehearsal.restart();
        self.memory.is_rehearsing = true;
    }

    pub(in crate::screens) fn receive_step(&mut self, response: Response, cx: &mut Context<'_>) {
        if let Ok(Reply::Draft(lesson)) = response {
            return self.check_step(Addition::Custom(lesson), cx);
        }
        self.memory.picker.is_busy = false;
        match response.and_then(|reply| self.add_step(reply, cx)) {
            Ok(()) => self.memory.picker.clear(),
            Err(why) => self.memory.picker.error = Some(why),
        }
        if let Some(entry) = self.waiting.take()
            && self.memory.picker.error.is_none()
        {
            self.present(entry, cx);
        }
    }

    fn add_step(&mut self, reply: Reply, cx: &mut Context<'_>) -> Result<(), String> {
        let (Reply::PlanStep(step, material), Some(Ok(open)), Some(Page::Plan(_))) =
            (reply, &mut self.open, &cx.model.page)
        else {
            return Err(tr(cx.model.lang, "plan.add.left"));
        };
        let plan = &mut open.plan;
        if plan.steps.iter().any(|known| known.name == step.name) {
            return Err(tr(cx.model.lang, "plan.add.duplicate"));
        }
        // A lecturer who comes from the whiteboard has yet to see the end of the list.
        let mut focused = self.memory.picker.is_from_whiteboard.then(|| element_id("up", &step));
        if step.name.starts_with("shown:") {
            self.rehearsal.clear();
            self.memory.fields.sections.push(element_id("step", &step));
            focused = Some(element_id("heading", &step));
        }
        plan.steps.insert(plan.steps.len() - 1, *step);
        open.annotations.adapts_homework = true;
        open.material.push(*material);
        self.save_edits(cx);
        if let Some(focused) = focused {
            cx.focus(&focused);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::super::Entry;
    use super::*;
    use crate::activities::compare;
    use crate::address::Place;
    use crate::model::{ActMsg, PresentMsg, TimeMsg};
    use crate::screens::test_page::TestPage;
    use kraftscope_messages::files::File;

    const RUN: &str = "brokers 5\n----\nuntil ready\ncrash controller\n";

    fn file(text: &str) -> PickerMsg {
        PickerMsg::Add(Source::Files(vec![File { name: "a.txt".into(), bytes: text.into() }]))
    }

    fn address(page: &TestPage) -> String {
        page.model.place().expect("an address").to_string()
    }

    #[test]
    fn steps_from_every_source_are_in_the_link_and_the_remote_presents_them() {
        let mut editor = TestPage::open("sandbox");
        editor.send(ActMsg::Line("crash broker-1".into()));
        let edited_by_hand = editor.model.session.text().replace("crash broker-1", "crash broker-2");
        editor.go("plan=replication");
        for msg in [
            PickerMsg::Lesson("15-acks".into()),
            PickerMsg::Cards("2-3".into()),
            PickerMsg::Add(Source::Lesson),
            PickerMsg::Add(Source::Sandbox),
            file(&edited_by_hand),
            PickerMsg::Link(format!("https://kafka.example/#{}&scene=quorum", Place::Run(RUN.into()))),
            PickerMsg::Add(Source::Link),
            file("# Mine\n```genesis\nbrokers 2\n```\n## A\nText.\n"),
        ] {
            editor.send(msg);
            assert_eq!(editor.screens.plan.memory.picker.error, None);
        }
        let mut page = TestPage::open(&address(&editor));
        assert_eq!(
            page.screens.plan.opened().map(|open| &open.plan),
            editor.screens.plan.opened().map(|open| &open.plan)
        );
        page.send(PlanEditorMsg::Present(Entry::Step(10)));
        let mut seen = Vec::new();
        for _ in 0..300 {
            let model = &page.model;
            let run = model.session.text();
            let crashed = run.lines().find_map(|line| line.split_once(" crash ")).unwrap_or_default().1;
            seen.push(match model.activity.lesson() {
                Some(lesson) => format!("{}:{}", lesson.chapter.name, lesson.index + 1),
                None => model.scene_name().unwrap_or_else(|| crashed.to_owned()),
            });
            page.send(PresentMsg::Advance(TimeMsg::Forward));
            page.model.complete_step();
        }
        seen.dedup();
        assert_eq!(seen, ["15-acks:2", "15-acks:3", "broker-1", "broker-2", "quorum", "own:1"]);
        (0..6).for_each(|_| editor.send(PlanEditorMsg::Remove(10)));
        assert_eq!(editor.screens.plan.opened().map(|open| open.plan.minutes()), Some(45));
    }

    #[test]
    fn a_comparison_from_the_sandbox_a_link_or_a_file_keeps_its_variants() {
        let mut editor = TestPage::open("sandbox");
        editor.send(CompareMsg::Toggle);
        editor.go("plan=replication");
        let first = editor.screens.plan.opened().expect("a plan").plan.steps.len() - 1;
        let linked = compare::text_of_step("compare-follower-slow-all").expect("built in");
        for msg in [
            PickerMsg::Add(Source::Sandbox),
            PickerMsg::Link(format!("https://kafka.example/#{}", Place::Run(linked))),
            PickerMsg::Add(Source::Link),
            file(&format!("# compare releases 3.9 4.1\n{RUN}run 3s\n")),
        ] {
            editor.send(msg);
            assert_eq!(editor.screens.plan.memory.picker.error, None);
        }
        let mut page = TestPage::open(&address(&editor));
        page.send(PlanEditorMsg::Present(Entry::Step(first)));
        for variants in [2, 3, 2] {
            assert_eq!(compare::slide(&page.model).map(|(chart, _)| chart.bars.len()), Some(variants));
            page.send(TimeMsg::ToEnd);
            page.send(CompareMsg::Scale);
            page.send(PresentMsg::Advance(TimeMsg::Forward));
        }
        assert!(page.model.shows_slide());
    }

    #[test]
    fn a_step_that_cannot_be_added_leaves_the_plan_unchanged() {
        let mut page = TestPage::open("plan=replication");
        page.send(file(RUN));
        let before = address(&page);
        for (messages, reason) in [
            (vec![file(RUN)], "already in the list"),
            (vec![file("brokers 3\n----\ndance\n")], "line 3"),
            (vec![file("")], "one text file"),
            (vec![PickerMsg::Link("#teach".into()), PickerMsg::Add(Source::Link)], "whole link"),
            (vec![PickerMsg::Cards("5-2".into()), PickerMsg::Add(Source::Lesson)], "3 or 2-5"),
            (vec![PickerMsg::Cards("40".into()), PickerMsg::Add(Source::Lesson)], "choose cards from 1"),
        ] {
            messages.into_iter().for_each(|msg| page.send(msg));
            let error = page.screens.plan.memory.picker.error.clone().unwrap_or_default();
            assert!(error.contains(reason), "{error}");
            assert_eq!(address(&page), before);
        }
    }
}
