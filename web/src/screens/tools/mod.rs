//! The tab for Kafka's command-line tools: their output at the cursor, and the run's actions as commands.

use super::{Client, Context, Link, json};
use crate::i18n::{Lang, t, tr};
use crate::model::{PageMsg, Tab};
use crate::widgets::{self, button, note, parent, tagged, text};
use kraftscope_core::id::StepId;
use kraftscope_messages::files::{Tool, ToolCommand, ToolOutput};
use kraftscope_messages::{Reply, Request, Response};
use serde::{Deserialize, Serialize};
use yew::prelude::*;

const VIEW: &str = "view.tools";
/// The minimum interval between requests, in milliseconds.
const MIN_INTERVAL_MS: f64 = 250.0;

/// Each tool's name and command line.
const TOOLS: [(Tool, &str, &str); 9] = [
    (Tool::Topics, "topics", "kafka-topics --describe"),
    (Tool::UnderReplicated, "under-replicated", "kafka-topics --describe --under-replicated-partitions"),
    (Tool::UnderMinIsr, "under-min-isr", "kafka-topics --describe --under-min-isr-partitions"),
    (Tool::AtMinIsr, "at-min-isr", "kafka-topics --describe --at-min-isr-partitions"),
    (Tool::Unavailable, "unavailable", "kafka-topics --describe --unavailable-partitions"),
    (Tool::Status, "status", "kafka-metadata-quorum describe --status"),
    (Tool::Replication, "replication", "kafka-metadata-quorum describe --replication"),
    (Tool::Groups, "groups", "kafka-consumer-groups --describe --all-groups"),
    (Tool::Done, "done", ""),
];

/// The message that shows this tool's output.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ChooseTool(pub Tool);

/// The tab's state.
#[derive(Debug, Default)]
pub struct Tools {
    tool: Tool,
    /// The stored choice has been read.
    is_loaded: bool,
    /// The subject of the last request, and its time.
    asked: Option<(Tool, StepId, String)>,
    checked_at: f64,
    is_waiting: bool,
    /// The last output and its tool. The inner `None` means that the tool does not apply to the cluster.
    output: Option<(Tool, Option<Box<ToolOutput>>)>,
}

#[derive(Default, PartialEq, Serialize, Deserialize)]
struct StoredChoice {
    tool: Tool,
}

impl Tools {
    pub(super) fn sync(&mut self) {
        if !std::mem::replace(&mut self.is_loaded, true) {
            self.tool = json::load_view::<StoredChoice>(VIEW).tool;
        }
    }

    pub(super) fn choose(&mut self, tool: Tool) {
        json::save_view(VIEW, &StoredChoice { tool });
        self.tool = tool;
        self.checked_at = f64::MIN;
    }

    pub(super) fn tick(&mut self, wall: f64, cx: &mut Context<'_>) {
        if !(cx.model.shows_dock() && cx.model.panels.tab == Tab::Tools) {
            *self = Tools { tool: self.tool, is_loaded: self.is_loaded, ..Tools::default() };
            return cx.cancel(Client::Tools);
        }
        if self.is_waiting || wall - self.checked_at < MIN_INTERVAL_MS {
            return;
        }
        let tool = self.tool;
        let event = cx.model.session.event();
        let run = cx.model.session.text();
        let subject = Some((tool, event, run.clone()));
        self.checked_at = wall;
        self.is_waiting = self.asked != subject;
        if self.is_waiting {
            self.asked = subject;
            cx.ask(Client::Tools, Request::Describe { run, event: event.0, tool });
        }
    }

    pub(super) fn receive(&mut self, response: Response) {
        let output = if let Ok(Reply::Described(output)) = response { Some(output) } else { None };
        self.is_waiting = false;
        self.output = self.asked.as_ref().map(|(tool, ..)| (*tool, output));
    }
}

/// A button that copies this text, if there is any.
pub(super) fn copy_button(id: &str, lang: Lang, copied: String, link: &Link) -> Html {
    let onclick = if copied.is_empty() { Callback::noop() } else { link.on_click(PageMsg::Copy(copied)) };
    button(id, "", tr(lang, "tools.copy"), onclick)
}

/// A tab with a row of controls above a region that scrolls.
pub(super) fn panel(controls: Vec<Html>, label: String, content: Html) -> Html {
    html! {
        <div class="kt">
            { parent("div", "kt-ask", controls) }
            <div class="kt-said" data-testid="tools-said" tabindex="0" role="region" aria-label={label}>{ content }</div>
        </div>
    }
}

/// The tab.
pub(crate) fn view(tools: &Tools, lang: Lang, link: &Link) -> Html {
    let label = |command: &str| if command.is_empty() { tr(lang, "tools.done") } else { command.to_owned() };
    let options = TOOLS.iter().map(|(_, name, command)| ((*name).to_owned(), label(command))).collect();
    let named =
        |name: String| ChooseTool(TOOLS.iter().find(|it| it.1 == name).map_or(Tool::Topics, |it| it.0));
    let choice = widgets::select(
        "tools-tool",
        tr(lang, "tools.tool"),
        options,
        TOOLS[tools.tool as usize].1,
        link.on_change(named),
    );
    let (content, copied) = match &tools.output {
        None => Default::default(),
        Some((_, None)) => (note(tr(lang, "tools.none")), String::new()),
        // Only the commands are copied: the prose around them has unquoted names, and the text goes into a shell.
        // Only the whole script stops at a failure or a manual step.
        Some((Tool::Done, Some(output))) => (commands(&output.done, lang, link), output.printed.clone()),
        Some((_, Some(output))) => {
            (printed(output, lang), [&*output.aside, &output.printed, &output.known].concat())
        }
    };
    panel(
        vec![choice, copy_button("tools-copy", lang, copied, link), note(tr(lang, "tools.what"))],
        tr(lang, "dock.tools"),
        content,
    )
}

fn pre(id: &str, words: &str) -> Html {
    tagged("pre", "mono", id, words.into())
}

fn commands(done: &[ToolCommand], lang: Lang, link: &Link) -> Html {
    let command = |ToolCommand { command, runnable, caveat, output }: &ToolCommand| {
        let parts = [
            caveat.as_ref().map(|caveat| {
                tagged("p", "note", "tools-caveat", tr(lang, &format!("tools.caveat.{caveat}")).into())
            }),
            Some(pre("", command)),
            runnable.then(|| copy_button("tools-deed-copy", lang, command.clone(), link)),
            (!output.is_empty()).then(|| {
                parent("p", "note", vec![(tr(lang, "tools.said") + " ").into(), text("span", "mono", output)])
            }),
        ];
        tagged("li", "", "tools-deed", parts.into_iter().flatten().collect())
    };
    let list = if done.is_empty() {
        note(tr(lang, "tools.nothing"))
    } else {
        parent("ol", "", done.iter().map(command).collect())
    };
    [list, tagged("p", "note", "tools-cannot", tr(lang, "tools.cannot").into())].into_iter().collect()
}

fn printed(output: &ToolOutput, lang: Lang) -> Html {
    let or = |first: &str, second: &str| pre("tools-text", if first.is_empty() { second } else { first });
    let Some(time) = output.waited.clone() else {
        return or(&[&*output.aside, &output.printed].concat(), &tr(lang, "tools.empty"));
    };
    let trouble = t(lang, if output.failed { "tools.gives-up" } else { "tools.waits" }, &[("time", time)]);
    let known = (!output.known.is_empty())
        .then(|| [note(tr(lang, "tools.known")), pre("tools-known", &output.known)]);
    let first = [
        tagged("p", "kt-trouble", "tools-trouble", trouble.into()),
        or(output.aside.trim(), &output.printed),
    ];
    first.into_iter().chain(known.into_iter().flatten()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::{ActMsg, PageMsg, TimeMsg};
    use crate::screens::Input;
    use crate::screens::test_page::TestPage;

    #[test]
    fn a_reload_keeps_the_chosen_tool() {
        TestPage::open("sandbox").send(ChooseTool(Tool::Groups));
        assert_eq!(TestPage::open("sandbox").screens.tools.tool, Tool::Groups);
    }

    #[test]
    fn the_output_follows_the_cursor_and_the_chosen_tool() {
        let mut page = TestPage::open("sandbox");
        page.send(PageMsg::ShowTab(Tab::Tools));
        page.send(ChooseTool(Tool::UnderReplicated));
        let printed = |page: &mut TestPage, wall| {
            page.feed(Input::Frame(wall));
            page.screens.tools.output.clone().and_then(|(_, output)| output).expect("an output").printed
        };
        assert_eq!(printed(&mut page, 1000.0), "");
        page.send(ActMsg::Line("crash broker-1".into()));
        page.send(TimeMsg::Until("fenced broker-1".into()));
        page.send(ActMsg::Line("run 1s".into()));
        assert!(printed(&mut page, 2000.0).contains("Topic: orders"));
    }
}
