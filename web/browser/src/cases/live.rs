//! The page attached to a live cluster with real clients.
use super::{Case, Page};
use crate::process::ChildProcess;
use anyhow::{Context, Result, ensure};
use std::io::{Read, Write};
use std::net::TcpStream;
use std::process::Command;
use std::time::Duration;

pub(super) const CASES: &[Case] = &[
    Case {
        name: "a connected client appears on the stage, and waits while the cluster is paused",
        run: holds,
    },
    Case {
        name: "rewinding affects only one tab, and acting in the past starts a separate run",
        run: looks_back,
    },
];

const CLUSTER: &str = "brokers 3\ntopic orders partitions 1 replicas 3 first-broker 1\n";

/// Starts a cluster and opens its page. The cluster stops when the result is dropped.
fn open(page: &mut Page) -> Result<ChildProcess> {
    let program =
        std::env::var_os("KRAFTSCOPE_CLI").context("`cargo xtask test` says where `kraftscope` is")?;
    let folder = crate::process::TempDir::new()?;
    let file = folder.path().join("cluster.txt");
    std::fs::write(&file, CLUSTER)?;
    let mut live = Command::new(program);
    live.args(["live", "--no-browser"]).arg(&file).env("KRAFTSCOPE_PAGE", page.single_file());
    let (running, url) = ChildProcess::start_and_read_address(&mut live, |line| line.strip_prefix("page: "))?;
    page.open_url(&url)?;
    stands(page, "runs")?;
    page.wait_long_until("kraftscope.view().partitions.length > 0")?;
    Ok(running)
}

fn stands(page: &Page, how: &str) -> Result<()> {
    page.wait_long_until(&format!(
        "document.querySelector('[data-testid=live]')?.dataset.standing === '{how}'"
    ))
}

/// A client that requests metadata from broker 1.
struct Client(TcpStream);

impl Client {
    fn connect(page: &Page) -> Result<Client> {
        let servers = page.js_text("document.querySelector('[data-testid=live]').innerText")?;
        let first = servers.split([' ', ',']).find(|word| word.starts_with("127.0.0.1:"));
        let stream = TcpStream::connect(first.with_context(|| servers.clone())?)?;
        stream.set_read_timeout(Some(Duration::from_millis(400)))?;
        Ok(Client(stream))
    }

    fn ask(&mut self) -> Result<()> {
        // A Metadata v4 request for no topics, with client ID `shop`.
        let request = [&[0, 0, 0, 19, 0, 3, 0, 4, 0, 0, 0, 7, 0, 4][..], b"shop", &[0, 0, 0, 0, 0]].concat();
        Ok(self.0.write_all(&request)?)
    }

    /// Whether a response arrives within a short timeout.
    fn hears(&mut self) -> bool {
        let mut length = [0; 4];
        self.0.read_exact(&mut length).is_ok()
            && self.0.read_exact(&mut vec![0; u32::from_be_bytes(length) as usize]).is_ok()
    }

    fn hears_at_last(&mut self) -> Result<()> {
        ensure!((0..50).any(|_| self.hears()), "no answer comes");
        Ok(())
    }
}

fn holds(page: &mut Page) -> Result<()> {
    let _running = open(page)?;
    let mut client = Client::connect(page)?;
    client.ask()?;
    client.hears_at_last()?;
    page.wait_until("document.querySelector('.sc-svg')?.textContent.includes('shop')")?;
    if !page.sees("panel-clients")? {
        page.click("tab-clients")?;
    }
    page.wait_until(
        "document.querySelector('[data-testid=live-rows]')?.textContent.includes('Metadata v4')",
    )?;
    page.wait_until("document.querySelector('[data-testid=live-servers]').textContent.startsWith('bootstrap.servers=127')")?;

    page.click("play")?;
    stands(page, "held")?;
    client.ask()?;
    ensure!(!client.hears(), "it is answered although the cluster stands still");
    page.wait_until("document.querySelector('.live-table .is-waiting')")?;
    let event = page.js_number("kraftscope.at().event")?;
    page.click("forward")?;
    page.wait_until(&format!("kraftscope.at().event > {event}"))?;
    page.select("speed-factor", "0.1")?;
    page.click("play")?;
    stands(page, "runs")?;
    client.hears_at_last()?;
    page.reveal("speed-factor")?;
    page.wait_until("document.querySelector('[data-testid=speed-factor]')?.value === '0.1'")?;
    page.close_menu()?;

    page.select("speed-factor", "1")?;
    page.run("kraftscope.act('crash broker-1')", &[])?;
    page.wait_until("kraftscope.view().brokers[0].health === 'Down'")?;
    ensure!(!client.hears(), "a dead broker says nothing");
    page.run("kraftscope.act('crash broker-9')", &[])?;
    page.wait_until("document.querySelector('[data-testid=notice]')?.dataset.bad === 'true'")?;
    // Disconnect the page before the cluster stops.
    page.open("")
}

fn looks_back(page: &mut Page) -> Result<()> {
    let _running = open(page)?;
    page.click("back")?;
    stands(page, "past")?;
    let event = page.js_number("kraftscope.at().event")?;
    page.click("live-now")?;
    stands(page, "runs")?;
    page.wait_until(&format!("kraftscope.at().event > {event} + 10"))?;
    page.press(&["Control+z"])?;
    page.wait_until("document.querySelector('[data-testid=notice]')?.dataset.bad === 'true'")?;

    page.run("kraftscope.seek(arguments[0])", &[event.into()])?;
    stands(page, "past")?;
    page.run("kraftscope.act('crash broker-2')", &[])?;
    stands(page, "parted")?;
    ensure!(page.js("kraftscope.view().brokers[1].health")? == "Down", "it happened here");
    page.click("live-now")?;
    stands(page, "runs")?;
    page.wait_long_until("kraftscope.view().brokers[1]?.health === 'Up'")?;
    page.open("")
}
