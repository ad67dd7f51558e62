//! Drives WebKit, Safari's engine, through WebKitGTK's MiniBrowser. It needs a display, so it runs on a virtual one.
use crate::engine::Engine;
use crate::process::{ChildProcess, TempDir};
use crate::webdriver::{Http, Session, TIMEOUT};
use anyhow::{Context, Result, ensure};
use launch::Prerequisite;
use serde_json::json;
use std::net::{TcpListener, TcpStream};
use std::process::Command;
use std::time::{Duration, Instant};

const DRIVER: &str = "WebKitWebDriver";
const SCREEN: &str = "Xvfb";

pub(crate) const ENGINE: Engine = Engine { name: "WebKit", prerequisite: Prerequisite::WEBKIT, start };

fn start() -> Result<Session> {
    let home = TempDir::new()?;
    let mut screen = Command::new(SCREEN);
    // Xvfb prints the display number it has chosen.
    screen.args(["-displayfd", "1", "-screen", "0", "1600x1200x24", "-nolisten", "tcp"]);
    let (screen, number) = ChildProcess::start_and_read_address(&mut screen, |line| Some(line))?;
    // The driver cannot pick a free port itself.
    let port = TcpListener::bind(("127.0.0.1", 0))?.local_addr()?.port();
    let mut driver = Command::new(DRIVER);
    driver.arg(format!("--port={port}")).env("DISPLAY", format!(":{number}")).env("GDK_BACKEND", "x11");
    // Without a GPU, rendering through main memory is five times as fast.
    driver.env("WEBKIT_DISABLE_DMABUF_RENDERER", "1");
    for name in ["HOME", "XDG_RUNTIME_DIR", "XDG_CACHE_HOME", "XDG_CONFIG_HOME", "XDG_DATA_HOME"] {
        driver.env(name, home.path());
    }
    let mut driver = ChildProcess::quiet(&mut driver)?;
    let until = Instant::now() + TIMEOUT;
    while TcpStream::connect(("127.0.0.1", port)).is_err() {
        ensure!(!driver.has_ended() && Instant::now() < until, "{DRIVER} did not open its port");
        std::thread::sleep(Duration::from_millis(25));
    }
    let timeouts = json!({ "script": TIMEOUT.as_millis() as u64, "pageLoad": TIMEOUT.as_millis() as u64 });
    let http = Http::open(&format!("http://127.0.0.1:{port}"), &json!({ "timeouts": timeouts }))
        .context("WebKit's MiniBrowser")?;
    Ok(Session::new(http, vec![driver, screen], home))
}
