//! The tab for Kafka's command-line tools: their output at the cursor, and the run's actions as commands.

use super::view_state::View;
use super::{Client, Context};
use crate::model::Tab;
use kraftscope_core::id::StepId;
use kraftscope_messages::files::{Tool, ToolOutput};
use kraftscope_messages::{Reply, Request, Response};
use serde::{Deserialize, Serialize};

/// The minimum interval between requests, in milliseconds.
const MIN_INTERVAL_MS: f64 = 250.0;

/// The message that shows this tool's output.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ChooseTool(pub Tool);

/// The tab's state.
#[derive(Debug, Default)]
pub struct Tools {
    pub tool: Tool,
    /// The stored choice has been read.
    is_loaded: bool,
    /// The subject of the last request, and its time.
    asked: Option<(Tool, StepId, String)>,
    checked_at: f64,
    is_waiting: bool,
    /// The last output and its tool. The inner `None` means that the tool does not apply to the cluster.
    pub output: Option<(Tool, Option<Box<ToolOutput>>)>,
}

#[derive(Default, PartialEq, Serialize, Deserialize)]
struct StoredChoice {
    tool: Tool,
}

impl View for StoredChoice {
    const KEY: &str = "view.tools";
}

impl Tools {
    pub(super) fn sync(&mut self) {
        if !std::mem::replace(&mut self.is_loaded, true) {
            self.tool = StoredChoice::load().tool;
        }
    }

    pub(super) fn choose(&mut self, tool: Tool) {
        StoredChoice { tool }.store();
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
