//! Bad conditions for a page: blocked requests, a missing connection, and no JavaScript.
use super::Page;
use anyhow::Result;
use serde_json::json;

impl Page {
    /// Blocks further requests to URLs that match these patterns.
    pub(crate) fn block(&self, patterns: &[&str]) -> Result<()> {
        self.session.devtools("Network.enable", json!({}))?;
        self.session
            .devtools("Network.setCacheDisabled", json!({ "cacheDisabled": !patterns.is_empty() }))?;
        self.session.devtools("Network.setBypassServiceWorker", json!({ "bypass": !patterns.is_empty() }))?;
        self.session.devtools("Network.setBlockedURLs", json!({ "urls": patterns })).map(drop)
    }

    /// Runs `check` while the browser is offline.
    pub(crate) fn without_network(&self, check: impl FnOnce(&Self) -> Result<()>) -> Result<()> {
        self.set_offline(true)?;
        let checked = check(self);
        self.set_offline(false).and(checked)
    }

    fn set_offline(&self, is_offline: bool) -> Result<()> {
        let conditions =
            json!({ "offline": is_offline, "latency": 0, "downloadThroughput": 0, "uploadThroughput": 0 });
        self.session.devtools("Network.enable", json!({}))?;
        self.session.devtools("Network.emulateNetworkConditions", conditions).map(drop)
    }

    /// Limits the storage of this URL's origin to so many bytes, or removes the limit.
    pub(crate) fn set_quota(&self, url: &str, bytes: Option<u32>) -> Result<()> {
        let mut quota = json!({ "origin": url.trim_end_matches('/') });
        if let Some(bytes) = bytes {
            quota["quotaSize"] = json!(bytes);
        }
        self.session.devtools("Storage.overrideQuotaForOrigin", quota).map(drop)
    }

    /// Runs a script in every further document, before its own scripts.
    pub(crate) fn run_in_every_document(&self, source: &str) -> Result<()> {
        let source = format!("{{ {source} }}");
        self.session.devtools("Page.addScriptToEvaluateOnNewDocument", json!({ "source": source })).map(drop)
    }

    /// Hides the first tab behind a new one, and returns to it.
    pub(crate) fn switch_tabs(&self) -> Result<()> {
        self.session.open_tab()?;
        self.close_other_tabs()
    }

    /// Runs `check` while pages cannot run their own scripts.
    pub(crate) fn without_scripts(&self, check: impl FnOnce(&Self) -> Result<()>) -> Result<()> {
        let disable =
            |value| self.session.devtools("Emulation.setScriptExecutionDisabled", json!({ "value": value }));
        disable(true)?;
        let checked = check(self);
        disable(false).and(checked)
    }
}
