//! Starts a browser through chromedriver once, and closes it again.
//!
//! It writes its two WebDriver requests by hand, because this crate has no dependencies.
use super::{chromium_flags, driver_port};
use std::io::{self, BufRead, BufReader, ErrorKind, Write};
use std::net::TcpStream;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::time::{Duration, Instant};

/// The limit for each step. It only ends a hang, so it is far longer than a busy machine needs.
pub(super) const TIMEOUT: Duration = Duration::from_secs(180);
/// How long to wait for the rest of the output after a failure. A browser that is still running keeps the pipe open.
const LOG_TIMEOUT: Duration = Duration::from_secs(5);

/// Why the browser did not start.
#[derive(Debug)]
pub(super) struct Failure {
    pub(super) reason: String,
    /// What the driver and the browser printed once the driver was ready.
    pub(super) log: Vec<String>,
    /// Whether the driver stopped responding.
    pub(super) is_timeout: bool,
}

impl From<io::Error> for Failure {
    fn from(error: io::Error) -> Self {
        let is_timeout = matches!(error.kind(), ErrorKind::TimedOut | ErrorKind::WouldBlock);
        let reason = if is_timeout { "the driver does not respond".into() } else { error.to_string() };
        Self { reason, log: Vec::new(), is_timeout }
    }
}

pub(super) fn run(driver: Command, binary: Option<&Path>, timeout: Duration) -> Result<(), Failure> {
    // The cases' profiles are in the target directory too, which a snap may be unable to write to.
    let profile = std::env::current_exe()?.with_file_name(format!("kraftscope-trial-{}", std::process::id()));
    let (mut process, output) = spawn(driver)?;
    let result = read_port(&output, timeout)
        .and_then(|port| open_and_close(port, &capabilities(binary, &profile), timeout));
    let _ = process.kill();
    let _ = process.wait();
    let _ = std::fs::remove_dir_all(profile);
    result.map_err(|error| {
        let deadline = Instant::now() + LOG_TIMEOUT;
        let log = std::iter::from_fn(|| next_line(&output, deadline).ok()).collect();
        Failure { log, ..error.into() }
    })
}

/// Starts the driver. The channel gets the lines that it and the browser print.
fn spawn(mut driver: Command) -> io::Result<(Child, Receiver<String>)> {
    let (reader, writer) = io::pipe()?;
    driver.arg("--enable-chrome-logs").stdin(Stdio::null()).stdout(writer.try_clone()?).stderr(writer);
    let process = driver.spawn()?;
    let (sender, receiver) = mpsc::channel();
    std::thread::spawn(move || {
        let lines = BufReader::new(reader).split(b'\n').map_while(Result::ok);
        let lines = lines.map(|line| String::from_utf8_lossy(&line).trim().to_owned());
        lines.filter(|line| !line.is_empty()).try_for_each(|line| sender.send(line))
    });
    Ok((process, receiver))
}

fn next_line(output: &Receiver<String>, deadline: Instant) -> Result<String, RecvTimeoutError> {
    output.recv_timeout(deadline.checked_duration_since(Instant::now()).ok_or(RecvTimeoutError::Timeout)?)
}

fn read_port(output: &Receiver<String>, timeout: Duration) -> io::Result<u16> {
    let deadline = Instant::now() + timeout;
    let mut line = "it printed nothing".to_owned();
    loop {
        line = next_line(output, deadline).map_err(|error| match error {
            RecvTimeoutError::Timeout => ErrorKind::TimedOut.into(),
            RecvTimeoutError::Disconnected => io::Error::other(format!("the driver exited: {line}")),
        })?;
        if let Some(port) = driver_port(&line) {
            return port.parse().map_err(io::Error::other);
        }
    }
}

fn capabilities(binary: Option<&Path>, profile: &Path) -> String {
    let mut flags: Vec<String> = chromium_flags().into_iter().map(quote).collect();
    flags.push(quote(&format!("--user-data-dir={}", profile.display())));
    let mut options = format!(r#""args":[{}]"#, flags.join(","));
    if let Some(binary) = binary {
        options += &format!(r#","binary":{}"#, quote(&binary.to_string_lossy()));
    }
    format!(r#"{{"capabilities":{{"alwaysMatch":{{"goog:chromeOptions":{{{options}}}}}}}}}"#)
}

fn open_and_close(port: u16, capabilities: &str, timeout: Duration) -> io::Result<()> {
    let response = request(port, "POST /session", capabilities, timeout)?;
    let Some(session) = string_field(&response, "sessionId") else {
        let message = string_field(&response, "message");
        return Err(io::Error::other(message.unwrap_or_else(|| "the driver returned no session".into())));
    };
    request(port, &format!("DELETE /session/{session}"), "", timeout).map(drop)
}

/// Sends an HTTP request, and returns the body of the response.
fn request(port: u16, endpoint: &str, body: &str, timeout: Duration) -> io::Result<String> {
    let mut stream = TcpStream::connect(("127.0.0.1", port))?;
    stream.set_read_timeout(Some(timeout))?;
    let head = format!("{endpoint} HTTP/1.1\r\nHost: 127.0.0.1:{port}\r\nContent-Length: {}", body.len());
    stream.write_all(format!("{head}\r\n\r\n{body}").as_bytes())?;
    read_body(BufReader::new(stream))
}

fn read_body(mut message: impl BufRead) -> io::Result<String> {
    let mut length = 0;
    for line in message.by_ref().lines() {
        let line = line?.to_lowercase();
        if line.is_empty() {
            break;
        }
        if let Some(value) = line.strip_prefix("content-length:") {
            length = value.trim().parse().map_err(io::Error::other)?;
        }
    }
    io::read_to_string(message.take(length))
}

/// A flag or a path as a JSON string.
fn quote(text: &str) -> String {
    format!("\"{}\"", text.replace('\\', r"\\").replace('"', "\\\""))
}

/// A string in the driver's compact JSON, on one line.
fn string_field(json: &str, name: &str) -> Option<String> {
    let mut characters = json.split_once(&format!("\"{name}\":\""))?.1.chars();
    let mut value = String::new();
    loop {
        match characters.next()? {
            '"' => return Some(value),
            '\\' => value.push(characters.next().filter(|escaped| *escaped != 'n').unwrap_or(' ')),
            character => value.push(character),
        }
    }
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use super::*;
    use std::net::TcpListener;

    fn shell(script: &str) -> Command {
        let mut command = Command::new("sh");
        command.args(["-c", script]);
        command
    }

    /// A driver that gives these responses, and the requests that it gets.
    fn driver(responses: &'static [&str]) -> (Command, Receiver<String>) {
        let listener = TcpListener::bind(("127.0.0.1", 0)).unwrap();
        let port = listener.local_addr().unwrap().port();
        let (sender, requests) = mpsc::channel();
        std::thread::spawn(move || {
            for response in responses {
                let mut stream = BufReader::new(listener.accept().unwrap().0);
                let mut request = String::new();
                stream.read_line(&mut request).unwrap();
                sender.send(request + &read_body(&mut stream).unwrap()).unwrap();
                let length = response.len();
                write!(stream.get_mut(), "HTTP/1.1 200 OK\r\nContent-Length:{length}\r\n\r\n{response}")
                    .unwrap();
            }
        });
        (shell(&format!("echo started successfully on port {port}.")), requests)
    }

    #[test]
    fn the_browser_is_started_through_the_driver_and_closed() {
        let (command, requests) = driver(&[r#"{"value":{"sessionId":"7"}}"#, "{}"]);
        run(command, Some(Path::new(r"C:\浏览器")), TIMEOUT).unwrap();
        let requests = Vec::from_iter(requests.try_iter());
        assert!(requests[0].contains(r#""binary":"C:\\浏览器""#), "{requests:?}");
        assert_eq!(requests[1], "DELETE /session/7 HTTP/1.1\r\n");
    }

    #[test]
    fn a_refusal_is_reported_with_the_drivers_message() {
        let (command, requests) = driver(&[r#"{"value":{"message":"no \"chrome\"\nhere"}}"#]);
        assert_eq!(run(command, None, TIMEOUT).unwrap_err().reason, "no \"chrome\" here");
        assert!(!requests.recv().unwrap().contains("\"binary\""));
    }

    #[test]
    fn a_driver_that_exits_or_hangs_is_a_failure() {
        let exited = run(shell("echo no port >&2"), None, TIMEOUT).unwrap_err();
        assert_eq!((exited.reason.as_str(), exited.is_timeout), ("the driver exited: no port", false));
        assert!(run(shell("exec sleep 600"), None, Duration::from_millis(10)).unwrap_err().is_timeout);
    }
}
