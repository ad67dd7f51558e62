//! Where the shell keeps its controls, so that a case can name a control without repeating the way to it.
use crate::page::Page;
use anyhow::Result;

/// Each button that opens a menu, a panel or a page, and the test ids in it. An id that ends in `-` is a prefix.
const HOLDERS: [(&str, &[&str]); 9] = [
    ("language-menu", &["language-en", "language-zh", "language-pt"]),
    (
        "more-open",
        &[
            "present",
            "depth",
            "theme-",
            "lesson-again",
            "more-tools",
            "more-share",
            "more-backup",
            "more-help",
            "more-speed",
            "more-mode",
            "more-compare",
            "more-commands",
        ],
    ),
    ("mode-menu", &["mode-kraft", "mode-zookeeper", "mode-kafkaraft", "release", "compare"]),
    ("speed-menu", &["pace", "speed-factor", "step-size", "until", "notable", "to-start"]),
    ("break-menu", &["do-undo", "do-healthy", "do-each-", "do-start-all", "do-heal-network"]),
    ("what-if-all", &["if-"]),
    ("inspect", &["tab-"]),
    ("nav-teach", &["course-task", "course-answers", "course-make"]),
    ("nav-practice", &["practice-"]),
];

impl Page {
    /// Opens what holds this control, unless the control is visible. Returns whether it opened anything.
    pub(crate) fn reveal(&self, id: &str) -> Result<bool> {
        let names = |name: &&str| *name == id || (name.ends_with('-') && id.starts_with(name));
        let Some((holder, _)) = HOLDERS.iter().find(|(_, ids)| ids.iter().any(names)) else {
            return self.reveal_action(id);
        };
        self.wait_for_paint()?;
        if self.sees(id)? {
            return Ok(false);
        }
        // A phone and a lesson have some of these menus in the page's own.
        self.click(match *holder {
            "mode-menu" if !self.sees(holder)? => "more-mode",
            "speed-menu" if !self.sees(holder)? => "more-speed",
            holder => holder,
        })?;
        Ok(true)
    }

    /// Expands the open menu of a thing if this action is behind *More actions*.
    fn reveal_action(&self, id: &str) -> Result<bool> {
        if id.starts_with("do-") {
            self.wait_for_paint()?;
            if !self.sees(id)? && self.sees("menu-more")? {
                self.click("menu-more")?;
            }
        }
        Ok(false)
    }

    /// Opens the inspector for the first thing that matches the selector.
    pub(crate) fn inspect(&self, css: &str) -> Result<()> {
        self.click_over_css(css)?;
        self.click("do-inspect")?;
        self.wait_until("document.querySelector('[data-testid=inspector]')")
    }

    /// Replaces the text of a field.
    pub(crate) fn fill(&self, id: &str, text: &str) -> Result<()> {
        let field = format!("document.querySelector('[data-testid={id}]')");
        self.wait_until(&field)?;
        let body = format!(
            "{field}.value = arguments[0]; {field}.dispatchEvent(new Event('input', {{ bubbles: true }}))"
        );
        self.run(&body, &[text.into()]).map(drop)
    }

    /// Selects all text in the focused field. The shortcut for this differs between operating systems.
    pub(crate) fn select_all(&self) -> Result<()> {
        self.run("document.activeElement.select()", &[]).map(drop)
    }

    /// Closes the open menu, if there is one.
    pub(crate) fn close_menu(&self) -> Result<()> {
        self.js("document.querySelector('[data-testid=menu-veil]')?.click()")?;
        self.wait_until("!document.querySelector('[data-testid=menu-veil]')")
    }
}
