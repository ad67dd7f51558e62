//! Changes the steps and the texts of the open plan.

use super::memory::{Removal, TypedMinutes};
use super::{PlanEditorMsg, Plans, additions, controls, is_added, outline, poll};
use crate::screens::{Command, Context};
use kraftscope_tutorials::plan::{Field, PlanStep};

/// The pause in typing after which the text is saved, in milliseconds.
const SAVE_DELAY_MS: u32 = 700;

impl Plans {
    pub(super) fn edit(&mut self, msg: PlanEditorMsg, cx: &mut Context<'_>) {
        let (Some(Ok(open)), Some((address, _))) = (&mut self.open, &self.key) else { return };
        let is_keystroke = msg.is_keystroke();
        let fields = &mut self.memory.fields;
        let removal = match msg {
            PlanEditorMsg::Remove(index) if let Some(step) = open.plan.steps.get(index) => {
                Some(Removal { title: outline::heading(open, step, cx.model.lang), address: address.clone() })
            }
            _ => None,
        };
        let annotations = &mut open.annotations;
        annotations.adapts_homework |= matches!(msg, PlanEditorMsg::Toggle(_) | PlanEditorMsg::AddDrill(_));
        let steps = &mut open.plan.steps;
        match msg {
            // The last step is always taught.
            PlanEditorMsg::Toggle(index) if index + 1 < steps.len() => {
                steps[index].skipped = !steps[index].skipped
            }
            PlanEditorMsg::TypeMinutes(index, text) | PlanEditorMsg::Minutes(index, text)
                if index < steps.len() =>
            {
                let step = &mut steps[index];
                let typed = fields.minutes.take().filter(|typed| typed.step == step.name);
                let before = typed.map_or(step.minutes, |typed| typed.before);
                step.minutes = controls::parse_minutes(&text).unwrap_or(before);
                fields.minutes = is_keystroke.then(|| TypedMinutes { step: step.name.clone(), text, before });
            }
            PlanEditorMsg::Swap(from, to) if from.max(to) < steps.len() => {
                cx.focus(&format!("plan-{}-{}", if to < from { "up" } else { "down" }, steps[from].name));
                steps.swap(from, to);
            }
            PlanEditorMsg::Remove(index) if steps.get(index).is_some_and(is_added) => {
                annotations.remove(&steps.remove(index).name);
                cx.focus(controls::UNDO_BUTTON);
            }
            PlanEditorMsg::AddText => {
                let step = additions::text_step(steps);
                cx.focus(&controls::element_id(Field::Heading.keyword(), &step));
                fields.sections.push(controls::element_id("step", &step));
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
            fields.removal = None;
            return cx.run(Command::Debounce(SAVE_DELAY_MS, PlanEditorMsg::Save.into()));
        }
        self.save_edits(cx);
        self.memory.fields.removal = removal;
    }
}
