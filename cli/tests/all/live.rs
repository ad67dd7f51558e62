//! End-to-end tests of `kraftscope live` as a test cluster: replies, exit statuses and the end of a session.

use serde_json::{Value, json};
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::process::{Child, ChildStdout, Stdio};

const CLUSTER: &str = "fast-failover\ntopic orders replicas 3 min.insync.replicas 2 first-broker 1\n";

/// A running `kraftscope live`.
struct Process {
    child: Child,
    output: Option<BufReader<ChildStdout>>,
    session: String,
}

impl Process {
    fn spawn(name: &str, scenario: &str, flags: &str) -> Process {
        let path = |ending| format!("{}/live-{name}.{ending}", env!("CARGO_TARGET_TMPDIR"));
        let file = path("txt");
        let session = path("session");
        std::fs::write(&file, scenario).expect("it can be written");
        let _ = std::fs::remove_file(&session);
        let mut command = crate::kraftscope();
        command
            .args(["live", &file, "--save", &session])
            .args(flags.split(' '))
            .env("KRAFTSCOPE_PAGE", &file);
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut child = command.spawn().expect("it starts");
        Process { output: child.stdout.take().map(BufReader::new), child, session }
    }

    /// Starts it with `--json` and returns its first line.
    fn json(name: &str, scenario: &str) -> (Process, Value) {
        let mut process = Process::spawn(name, scenario, "--json --log");
        let start = process.object();
        (process, start)
    }

    fn write(&mut self, bytes: &[u8]) {
        self.child.stdin.as_mut().expect("it is open").write_all(bytes).expect("the program reads its input");
    }

    fn line(&mut self) -> String {
        let mut line = String::new();
        self.output.as_mut().expect("it is open").read_line(&mut line).expect("the output is UTF-8");
        line
    }

    fn object(&mut self) -> Value {
        let line = self.line();
        serde_json::from_str(&line).unwrap_or_else(|_| panic!("'{line}' is not JSON"))
    }

    fn ask(&mut self, line: &str) -> Value {
        self.write(format!("{line}\n").as_bytes());
        self.object()
    }

    fn ok(&mut self, line: &str) -> Value {
        let reply = self.ask(line);
        assert_eq!(reply["ok"], true, "{line}: {reply}");
        reply
    }

    fn fails(&mut self, line: &str, kind: &str, error: &str) {
        let reply = self.ask(line);
        assert!(reply["ok"] == false && reply["kind"] == kind, "{line}: {reply}");
        assert!(reply["error"].as_str().is_some_and(|text| text.contains(error)), "{line}: {reply}");
    }

    /// Closes the input, and returns the exit status with the remaining output and the errors.
    fn finish(&mut self) -> (Option<i32>, String, String) {
        self.child.stdin = None;
        let mut output = String::new();
        let mut errors = String::new();
        if let Some(reader) = &mut self.output {
            reader.read_to_string(&mut output).expect("the output is UTF-8");
        }
        self.child
            .stderr
            .take()
            .expect("it is piped")
            .read_to_string(&mut errors)
            .expect("the output is UTF-8");
        (self.child.wait().expect("the program exits").code(), output, errors)
    }

    fn assert_replays(&self, end: &Value) {
        let mut run = crate::kraftscope();
        let output = run.args(["run", "--digest", &self.session]).output().expect("it runs");
        assert_eq!(end["digest"], String::from_utf8_lossy(&output.stdout).trim());
    }

    #[cfg(unix)]
    fn terminate(&self) {
        let kill =
            std::process::Command::new("sh").args(["-c", &format!("kill {}", self.child.id())]).status();
        assert!(kill.is_ok_and(|status| status.success()));
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

#[test]
fn a_test_can_crash_the_leader_and_query_the_new_one() {
    let (mut live, start) = Process::json("failover", CLUSTER);
    assert_eq!((&start["type"], &start["page"]), (&json!("start"), &Value::Null));
    let address = start["brokers"]["broker-2"].as_str().expect("an address");
    assert!(start["bootstrap_servers"].as_str().is_some_and(|servers| servers.contains(address)));
    TcpStream::connect(address).expect("it listens before it prints the address");
    assert_eq!(live.ok("get leader orders-0")["value"], "broker-1");
    assert_eq!(live.ok("crash leader:orders-0")["actions"], json!(["crash broker-1"]));
    live.ok("wait leader orders-0 = broker-2 and isr orders-0 lacks broker-1");
    let partition = "orders-0 replicas=[1, 2, 3] isr=[2, 3] leader=2 leader-epoch=1 partition-epoch=1";
    assert_eq!(live.ok("show partitions orders-0")["output"], json!([partition]));
    assert_eq!(live.ok("show lost")["output"], json!(["none"]));
    assert_eq!(live.ok("get hw orders-0 broker-1")["value"], Value::Null);
    live.ok("expect lost = 0");
    // Time still passes after a wait.
    let before = live.ok("")["time_us"].as_u64().expect("a time");
    assert!(live.ok("run 50ms")["time_us"].as_u64().is_some_and(|after| after >= before + 50_000));
    let end = live.ok("end # of the test");
    assert_eq!((&end["type"], &end["line"]), (&json!("end"), &json!(10)));
    assert_eq!(live.finish(), (Some(0), String::new(), String::new()));
    live.assert_replays(&end);
}

#[test]
fn a_wait_sees_single_events_and_future_topics_and_times_out_while_paused() {
    let (mut live, _) = Process::json("wait", CLUSTER);
    live.fails("wait leader payments-0 exists within 10ms", "timeout", "there is no topic 'payments'");
    live.ok("create-topic payments 1 3");
    live.ok("wait leader payments-0 exists");
    live.ok("until isr orders-0 size = 2");
    live.ok("crash broker-1");
    live.ok("wait isr orders-0 size = 2");
    live.fails("wait running broker-1 within 10ms", "timeout", "resume it with 'go'");
    live.fails("run 1s", "invalid", "resume it with 'go'");
    live.ok("go");
    live.fails("wait leader orders-0 = broker-1 within 0s", "timeout", "within 0ms: it is broker-2");
    // A producer's batches recur, but each note is true for only one event.
    let (mut busy, _) = Process::json("note", &format!("{CLUSTER}producer topics orders interval 50ms\n"));
    busy.ok("wait note ProduceAcknowledged");
    assert_eq!(live.finish().0, Some(0), "a timeout is not a failed expectation");
}

#[test]
fn every_line_gets_exactly_one_reply() {
    let (mut live, _) = Process::json("lines", CLUSTER);
    for line in ["", "  ", "# a comment", "hold\r", "step", "step notable", "pace 0.5", "go", "clients"] {
        live.ok(line);
    }
    for (line, error) in [
        ("explode", "the other commands are show, get"),
        ("crash toaster", "or client:ID"),
        ("start broker-1", "'start broker-1': "),
        ("show", "expected one of time, partitions"),
        ("show log orders-0", "usage: log PARTITION NODE"),
        ("get", "try 'hw orders-0'"),
        ("get leader nothing-0", "the topics are: orders"),
        ("wait", "is not a condition"),
        ("wait 5s", "use 'run 5s'"),
        ("wait ready within soon", "is not a duration"),
        ("hold on", "takes no arguments"),
        ("\0", "is not an action"),
        (&"x".repeat(200_000), "longer than 65536 bytes"),
    ] {
        live.fails(line, "invalid", error);
    }
    live.fails("create-topic wide 1 9", "rejected", "INVALID_REPLICATION_FACTOR");
    live.write(b"crash \xff\nget lost");
    assert_eq!(live.object()["error"], "byte 7 of the line is not valid UTF-8; encode the input as UTF-8");
    let (status, output, _) = live.finish();
    let rest: Vec<Value> = output.lines().map(|line| serde_json::from_str(line).expect("JSON")).collect();
    assert_eq!((status, rest.len()), (Some(0), 2), "{output}");
    assert_eq!(
        (&rest[0]["line"], &rest[0]["value"], &rest[1]["line"]),
        (&json!(25), &json!("0"), &Value::Null)
    );
    live.assert_replays(&rest[1]);
}

#[test]
fn a_failed_or_invalid_expectation_sets_the_exit_status() {
    let script = "----\nexpect leader orders-0 = broker-3\nrun 1h\nexpect ready\n";
    let (mut live, _) = Process::json("expect", &format!("{CLUSTER}{script}"));
    live.fails("expect isr orders-0 size = 1", "expectation", "failed: it is 3");
    live.fails("expect lots = 0", "invalid", "is not a condition");
    let end = live.ask("end");
    assert_eq!((&end["failed_expectations"], &end["pending_expectations"]), (&json!(3), &json!(1)));
    assert_eq!((&end["ok"], live.finish().0), (&json!(false), Some(1)));
    live.assert_replays(&end);

    let (status, _, errors) =
        Process::spawn("file", &format!("{CLUSTER}{script}"), "--no-page --exit-on-eof").finish();
    assert!(status == Some(1) && errors.contains("line 4: expectation"), "{errors}");
    let (mut unchecked, _) = Process::json("unchecked", "checks off\n");
    unchecked.fails("expect lost = 0", "expectation", "remove 'checks off'");
}

#[test]
fn an_expectation_that_never_ran_sets_the_exit_status() {
    let (mut live, _) = Process::json("pending", &format!("{CLUSTER}----\nrun 60s\nexpect acked >= 1000\n"));
    let end = live.ask("end");
    assert_eq!(end["error"], "1 expectation had no result when the session ended");
    assert_eq!((&end["ok"], live.finish().0), (&json!(false), Some(1)));
}

#[test]
fn the_outcome_of_a_session_names_a_lost_record() {
    let session = "topic orders replicas 3 first-broker 1\nproducer from outside\n----\nuntil ready\nrun 1s\n\
        cut broker-1 broker-2\ncut broker-1 broker-3\n\
        call producer-1 request broker-1 produce 1 30s ; orders-0 0 ; 1 key-1\nrun 100ms\ncrash broker-1\n";
    let file = crate::calls::file("live-outcome.txt", session);
    let output = crate::kraftscope().args(["run", "--outcome", &file]).output().expect("it runs");
    let outcome = String::from_utf8_lossy(&output.stdout);
    assert!(outcome.contains("accepted “producer-1 #0”") && outcome.contains("(producer-1 #0)"), "{outcome}");
}

#[test]
fn an_invalid_scenario_is_reported_as_json() {
    let (mut live, start) = Process::json("invalid", "brokers many\n");
    assert!(start["ok"] == false && start["error"].as_str().is_some_and(|error| error.contains("line 1")));
    assert_eq!(live.finish().0, Some(1));
}

#[test]
fn the_commands_also_work_without_json() {
    let mut live = Process::spawn("text", CLUSTER, "--no-page --exit-on-eof");
    live.write(
        b"crash broker-1\nwait leader orders-0 = broker-2\nget isr orders-0\nshow lost\nexpect lost = 0\n",
    );
    let (status, output, errors) = live.finish();
    assert_eq!((status, errors.as_str()), (Some(0), ""));
    assert!(output.contains("\nreached at ") && output.contains("\n2,3\nnone\n"), "{output}");
    assert!(!output.contains("page"), "{output}");
}

#[test]
fn the_page_can_be_served_with_json() {
    let mut live = Process::spawn("page", CLUSTER, "--json --page --no-browser");
    assert!(live.object()["page"].as_str().is_some_and(|url| url.starts_with("http://127.0.0.1:")));
}

#[test]
fn the_session_is_saved_when_nobody_reads_the_replies() {
    let (mut live, _) = Process::json("orphan", CLUSTER);
    live.output = None;
    live.write(b"crash broker-3\n");
    live.finish();
    assert!(std::fs::read_to_string(&live.session).is_ok_and(|text| text.contains("crash broker-3")));
}

#[cfg(unix)]
#[test]
fn a_signal_interrupts_a_wait() {
    let (mut live, _) = Process::json("signal", CLUSTER);
    live.write(b"\nwait down broker-1 within 7d\n");
    live.object();
    live.terminate();
    let (status, output, _) = live.finish();
    let end: Value = serde_json::from_str(output.lines().last().expect("a line")).expect("JSON");
    assert_eq!((status, &end["type"]), (Some(0), &json!("end")));
    live.assert_replays(&end);
}

#[cfg(unix)]
#[test]
fn without_json_the_cluster_outlives_its_input() {
    // The script's error shows that the cluster still runs some time after the input was closed.
    let mut live = Process::spawn("background", "----\nrun 300ms\nstart broker-1\n", "--no-page");
    live.child.stdin = None;
    let mut error = String::new();
    BufReader::new(live.child.stderr.as_mut().expect("it is piped"))
        .read_line(&mut error)
        .expect("the output is UTF-8");
    assert!(error.contains("line 3"), "{error}");
    live.terminate();
    assert_eq!(live.finish().0, Some(0));
    assert!(std::path::Path::new(&live.session).is_file());
}
