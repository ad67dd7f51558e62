//! `kraftscope live`: serves a simulated cluster to real Kafka clients.

mod input;
mod page;
mod report;

use crate::arguments::{read, write};
use crate::open::PORT;
use crate::page::ready_page;
use crate::progress;
use kraftscope_core::scenario::MAX_TEXT_BYTES;
use kraftscope_live::{Expectations, Handle, Live, Notification, Session};
use page_server::{Server, Site, open_browser};
use report::{Format, Summary};
use std::net::{IpAddr, Ipv4Addr};
use std::path::PathBuf;
use std::sync::mpsc::{Sender, channel};
use std::sync::{Arc, Mutex};

/// The default cluster, used when no file is given.
const CLUSTER: &str = "controllers 3\nbrokers 3\n";

/// Starts a simulated cluster that real Kafka clients can connect to, and shows it in a browser
///
/// The cluster runs in real time and by default accepts only local connections. Commands that you type, such as 'crash
/// broker-1' or 'start broker-1', take effect immediately. 'hold' pauses the cluster while clients wait, 'step'
/// processes one event, 'go' resumes, and 'pace 0.01' slows it down. Type 'end' or press Ctrl-C to exit.
///
/// To inspect the cluster, use 'show partitions', 'get leader orders-0', 'clients', 'expect lost = 0' or 'wait leader
/// orders-0 = broker-2 within 5s'. Unless every 'expect' passes, on input and in the file, the exit status is 1.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// A scenario with the cluster and its script [default: three brokers]
    file: Option<PathBuf>,
    /// Logs every request with its simulated time, broker, client and response
    #[arg(long)]
    log: bool,
    /// Saves the session to this file on exit; replay it with 'kraftscope run'
    #[arg(long, value_name = "FILE")]
    save: Option<PathBuf>,
    /// The first broker's port; the other brokers use consecutive ports [default: any free ports]
    #[arg(long)]
    port: Option<u16>,
    /// Prints the page's URL without opening a browser
    #[arg(long)]
    no_browser: bool,
    /// Answers every input line with one line of JSON, for tests. Implies --no-page and --exit-on-eof
    #[arg(long)]
    json: bool,
    /// Does not serve the page
    #[arg(long, overrides_with = "page")]
    no_page: bool,
    /// Serves the page even with --json
    #[arg(long)]
    page: bool,
    /// Ends the session when standard input is closed, instead of running until Ctrl-C
    #[arg(long)]
    exit_on_eof: bool,
    /// The address that the brokers listen on. The page is always served locally
    #[arg(long, value_name = "ADDRESS", default_value_t = Ipv4Addr::LOCALHOST.into())]
    host: IpAddr,
    /// Allows brokers to listen on a non-loopback address. Anyone who can connect can read and write every record
    /// without a password
    #[arg(long)]
    anybody_can_connect: bool,
}

/// A request to end the session, with the number of the `end` line if there was one.
type End = Option<u64>;

pub(crate) fn command(options: &Options) -> Result<(), String> {
    let format = if options.json { Format::Json } else { Format::Text };
    let (end, ended) = channel();
    let live = start(options, format, end.clone()).inspect_err(|error| format.start_failed(error))?;
    // Held while a line is executed and answered, so that no reply follows the last line of the output.
    let turn = Arc::new(Mutex::new(()));
    let hand = live.hand();
    let input_turn = Arc::clone(&turn);
    let exits_on_eof = options.json || options.exit_on_eof;
    std::thread::spawn(move || {
        let line = answer_input(&hand, format, &input_turn);
        if line.is_some() || exits_on_eof {
            let _ = end.send(line);
        }
    });
    // The signal handler keeps the channel open.
    let line = ended.recv().unwrap_or_default();
    let expectations = live.hand().expectations();
    // Stopping interrupts a `wait`.
    let session = live.stop();
    let saving = save(&session, options);
    // The input thread must not continue, even after this function returns.
    std::mem::forget(turn.lock());
    let saved = if saving.is_ok() { options.save.as_deref() } else { None };
    let result = saving.and(check(expectations));
    let error = result.as_ref().err().map(String::as_str);
    format.end(&Summary { line, digest: session.digest, saved, expectations, error });
    result
}

/// Fails unless every expectation has run and passed.
fn check(expectations: Expectations) -> Result<(), String> {
    let outcomes =
        [(expectations.failed, "failed"), (expectations.pending, "had no result when the session ended")];
    let describe = |(count, outcome): (usize, &str)| match count {
        0 => None,
        1 => Some(format!("1 expectation {outcome}")),
        _ => Some(format!("{count} expectations {outcome}")),
    };
    let problems: Vec<String> = outcomes.into_iter().filter_map(describe).collect();
    if problems.is_empty() { Ok(()) } else { Err(problems.join(", and ")) }
}

/// Starts the cluster and the page, and prints their addresses. A signal then sends to `end`.
fn start(options: &Options, format: Format, end: Sender<End>) -> Result<Live, String> {
    let host = options.host;
    if !host.is_loopback() && !options.anybody_can_connect {
        return Err(format!(
            "{host} is reachable from other machines, so anyone who connects could read and write every \
                record without a password: add --anybody-can-connect to allow this"
        ));
    }
    let text = options.file.as_deref().map(read).transpose()?;
    if let Some((file, text)) = options.file.as_deref().zip(text.as_deref()) {
        crate::run::warn_about_cluster(file, text);
    }
    let log = options.log;
    let listener = Arc::new(move |news| match news {
        Notification::Request(what) if log => format.note(&what),
        Notification::Request(_) => {}
        Notification::Trouble(what) => errln!("kraftscope: {what}"),
    });
    // Sending fails only if the session has already ended.
    ctrlc::set_handler(move || end.send(None).unwrap_or_default())
        .map_err(|error| format!("cannot install the Ctrl-C handler: {error}"))?;
    progress::begin("starting the cluster");
    let live = Live::start_at(host, text.as_deref().unwrap_or(CLUSTER), options.port, listener)?;
    progress::stop();
    let wants_page = options.page || !(options.no_page || options.json);
    let url = if wants_page { serve_page(&live)? } else { None };
    format.start(&live, url.as_deref());
    match url {
        Some(url) if !options.no_browser && !open_browser(&url) => {
            errln!("kraftscope: could not open a browser: open the URL above manually");
        }
        None if wants_page => {
            format.note("The page is not built: run `cargo xtask dist` in a clone of kraftscope")
        }
        _ => {}
    }
    Ok(live)
}

/// Serves the page for this cluster and returns its URL, or `None` if the page has not been built.
fn serve_page(live: &Live) -> Result<Option<String>, String> {
    let Some(html) = ready_page() else { return Ok(None) };
    let mut site = Site::default();
    site.add("index.html", html);
    let server = Server::start(site, PORT).map_err(|error| error.to_string())?;
    let url = format!("{}?live", server.url());
    let hand = live.hand();
    let addresses = report::bootstrap_servers(live);
    std::thread::spawn(move || page::serve(&server, &hand, &addresses));
    Ok(Some(url))
}

/// Executes and answers the lines of standard input in order. Returns the number of the `end` line, or `None` if the
/// input or the output was closed first.
fn answer_input(hand: &Handle, format: Format, turn: &Mutex<()>) -> End {
    let mut stdin = std::io::stdin().lock();
    for number in 1.. {
        let line = input::read_line(&mut stdin).ok()??;
        if line.as_deref().is_ok_and(input::is_end) {
            return Some(number);
        }
        let _turn = turn.lock();
        let result = line.map_err(Into::into).and_then(|line| hand.execute(&line));
        format.reply(number, &result).ok()?;
    }
    None
}

fn save(session: &Session, options: &Options) -> Result<(), String> {
    let Some(file) = &options.save else { return Ok(()) };
    write(file, &session.text)?;
    if session.text.len() > MAX_TEXT_BYTES as usize {
        errln!(
            "kraftscope: the session exceeds the scenario size limit of {MAX_TEXT_BYTES} bytes and cannot be replayed"
        );
    }
    Ok(())
}
