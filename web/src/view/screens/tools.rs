//! The tab that shows a tool's output and the run's commands.

use super::Link;
use crate::i18n::{Lang, t, tr};
use crate::model::PageMsg;
use crate::screens::tools::{ChooseTool, Tools};
use crate::widgets::{self, button, note, parent, tagged, text};
use kraftscope_messages::files::{Tool, ToolCommand, ToolOutput};
use yew::prelude::*;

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

fn pre(id: &str, words: &str) -> Html {
    tagged("pre", "mono", id, words.into())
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
