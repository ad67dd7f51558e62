//! End-to-end tests of the command line: every command and option, and the errors for invalid usage.

use kraftscope_grading::{Answer, Task};
use kraftscope_tutorials::{Beginning, Lesson};
use kraftscope_words::packed::pack;
use serde_json::Value;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::path::Path;
use std::process::{Command, Stdio};

/// A cluster that starts and then loses a broker.
const SCENARIO: &str =
    "seed 7\ncontrollers 1\nbrokers 2\ntopic orders replicas 2\n----\nuntil ready\ncrash broker-1\nrun 2s\n";

/// The arguments are separated by whitespace, except that the folder of temporary files may have some in its path.
pub(crate) fn command(line: &str) -> Command {
    let folder = env!("CARGO_TARGET_TMPDIR");
    let line = line.replace(folder, "$TMP");
    let arguments = line.split_whitespace().map(|word| word.replace("$TMP", folder));
    let mut command = crate::kraftscope();
    command.current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/..")).args(arguments);
    command
}

/// Runs a command and returns its standard output, standard error and whether it succeeded. It must not panic.
pub(crate) fn call(line: &str) -> (String, String, bool) {
    let output = command(line).output().expect("the program starts");
    let [stdout_text, wrong] =
        [output.stdout, output.stderr].map(|text| String::from_utf8(text).expect("the output is UTF-8"));
    assert!(!wrong.contains("panicked"), "{line}: {wrong}");
    assert!(matches!(output.status.code(), Some(0 | 1)), "{line}: {}", output.status);
    (stdout_text, wrong, output.status.success())
}

/// Runs a command that must succeed and returns its standard output.
fn says(line: &str) -> String {
    let (stdout_text, wrong, good) = call(line);
    assert!(good, "{line}: {wrong}");
    stdout_text
}

fn data(line: &str) -> Value {
    serde_json::from_str(&says(line)).expect("it is JSON")
}

/// Writes a temporary file and returns its path.
pub(crate) fn file(name: &str, text: &str) -> String {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    std::fs::write(&path, text).expect("it can be written");
    path.display().to_string()
}

#[test]
fn every_command_lists_its_options() {
    const OPTIONS: [(&str, &str); 17] = [
        ("open", "port no-browser"),
        ("live", "log save port no-browser json no-page page exit-on-eof host anybody-can-connect"),
        ("run", "trace json digest beats scene"),
        (
            "describe",
            "at until under-replicated-partitions under-min-isr-partitions at-min-isr-partitions \
             unavailable-partitions quorum groups group",
        ),
        ("check", "bless commands"),
        ("claims", "json zh"),
        ("grade", "csv json sheet out column add-column out-of assign"),
        ("compare", "modes releases set seeds partitions phases json markdown"),
        ("measure scale", "modes release partitions brokers seeds read json markdown svg"),
        ("measure known", "seeds json markdown svg"),
        ("measure scale", "modes release partitions brokers seeds read json markdown svg"),
        ("measure survive", "modes replicas seeds json markdown"),
        ("fuzz", "seeds from seed jobs preset bug switch first json"),
        ("zoo", "seeds jobs json"),
        (
            "explore",
            "world bug release switch promise max-states max-depth go-on out json voters max-epoch losses haste \
             crashes lossy-crashes disks records symmetry brokers controllers min-isr max-leader-epoch \
             max-partition-epoch fences elections lags acks-all slow-requests known-holes",
        ),
        ("models", "spec replicas log records max-epoch without max-states json"),
        ("bench", "json once seconds"),
    ];
    for (command, options) in OPTIONS {
        let help = says(&format!("{command} --help"));
        let known: Vec<&str> = help.split(|c: char| !c.is_alphanumeric() && c != '-').collect();
        let missing = |option: &&str| !known.contains(&format!("--{option}").as_str());
        assert_eq!(options.split_whitespace().find(missing), None, "{command}");
    }
}

#[test]
fn run_prints_a_scenario_in_four_formats() {
    let file = file("play.txt", SCENARIO);
    let digest = says(&format!("run {file} --digest"));
    assert!(digest.len() == 17 && digest.trim().chars().all(|digit| digit.is_ascii_hexdigit()));
    assert!(says(&format!("run {file}")).contains("broker-1      Crashed"));
    assert!(says(&format!("run {file} --trace")).contains("crash broker-1"));
    assert!(data(&format!("run {file} --json"))["brokers"].is_array());
    assert_eq!(says(&format!("run --json --trace {file} --digest")), digest, "the last option wins");
}

#[test]
fn the_outcome_of_a_run_names_the_fault_that_caused_a_wait() {
    let cluster =
        "topic orders replicas 3 first-broker 1\nproducer topics orders\n----\nuntil ready\nrun 3s\n";
    let paused = file("outcome.txt", &format!("{cluster}pause broker-2 5s\nsend producer-1 orders\n"));
    let outcome = says(&format!("run {paused} --outcome"));
    assert!(outcome.starts_with("Writes stopped for 5 s. Nothing was lost.\n"), "{outcome}");
    assert!(
        outcome.contains("wait for broker 2 · 5 s") && !outcome.contains("before the cluster has settled"),
        "{outcome}"
    );
    let result = data(&format!("run {paused} --outcome --json"));
    let partition = &result["partitions"][0];
    let writes = partition["writes"].as_array().unwrap();
    assert_eq!(Vec::from_iter(writes.iter().map(|it| &it["state"])), ["works", "follower", "works"]);
    assert_eq!(writes[1]["end"].as_u64().unwrap() - writes[1]["start"].as_u64().unwrap(), 5_000_000);
    assert!(partition["name"] == "orders-0" && partition["reads"].is_array());
    assert!(result["records"]["stored"] == 1 && result["final"] == true);
    let stuck = file("early.txt", &format!("{cluster}isolate producer-1\nsend producer-1 orders\n"));
    assert!(says(&format!("run {stuck} --outcome")).contains("before the cluster has settled"));
    assert!(!call(&format!("run {} --outcome", file("no-outcome.txt", cluster))).2);
}

#[test]
fn the_beats_of_a_run_are_printed_for_a_scene() {
    let file = file("beats.txt", &SCENARIO.replace("run 2s", "run 12s"));
    let all = says(&format!("run {file} --beats"));
    let mut last = 0;
    for line in all.lines() {
        let event: u64 = line.split_whitespace().nth(2).and_then(|word| word.parse().ok()).expect(line);
        assert!(event >= last && line.ends_with('.') && !line.contains('{'), "{line}");
        last = event;
    }
    let has_crash = |text: &str| text.lines().any(|line| line.contains("crash") && line.contains("roker 1"));
    assert!(has_crash(&all), "{all}");
    assert_eq!(says(&format!("run {file} --beats --scene cluster")), all);
    let quorum = says(&format!("run {file} --beats --scene quorum"));
    assert!(!quorum.is_empty() && quorum != all, "{quorum}");
    let unknown =
        command(&format!("run {file} --beats --scene")).arg("group nobody").output().expect("it starts");
    let error = String::from_utf8_lossy(&unknown.stderr);
    assert!(!unknown.status.success() && error.contains("partition orders-0"), "{error}");
    for wrong in ["--beats --json", "--scene quorum"] {
        assert!(!call(&format!("run {file} {wrong}")).2, "{wrong}");
    }
}

#[test]
fn run_prints_show_lines_and_reports_errors_by_line() {
    let asks = "brokers 1\ncontrollers 1\ntopic orders partitions 1 replicas 1\n----\nuntil ready\nshow partitions\n\n\
                run 1s\nshow broken\n";
    let output = says(&format!("run {}", file("asks.txt", asks)));
    assert!(
        output.starts_with("orders-0 replicas=[1] isr=[1] leader=1") && output.ends_with("\nnone\n"),
        "{output}"
    );
    let wrong = file("wrong.txt", &format!("{asks}\nexpect controller = none\n"));
    let (_, error, good) = call(&format!("run {wrong}"));
    assert!(!good && error.contains("line 11: "), "{error}");
}

#[test]
fn an_empty_scenario_is_an_error() {
    let empty = file("empty.txt", "# to do\n\n----\n");
    for verb in ["run --digest", "run", "check", "commands"] {
        let (stdout_text, wrong, good) = call(&format!("{verb} {empty}"));
        assert!(
            !good && (stdout_text + &wrong).contains("empty.txt: the scenario is empty"),
            "{verb}: {wrong}"
        );
    }
}

#[test]
fn a_real_cluster_is_imported_assessed_and_described() {
    let topics = "\tTopic: carts\tPartition: 0\tLeader: 2\tReplicas: 1,2,3\tIsr: 2,3\n";
    let topics = file("topics.txt", topics);
    let (scenario, output, good) = call(&format!("import {topics}"));
    assert!(good && scenario.contains("crash broker-1") && output.contains("assumed to be down"), "{output}");
    assert!(says(&format!("advise {topics}")).contains("may cause an outage: 2, 3"));
    let run = file("mine.txt", &format!("{scenario}min-isr carts 2\n"));
    assert!(says(&format!("describe {run}")).contains("Leader: 2\tReplicas: 1,2,3\tIsr: 2,3"));
    assert!(
        says(&format!("commands {run}")).contains("--entity-name carts --add-config min.insync.replicas=2")
    );
    let (_, output, good) = call(&format!("import {}", file("mail.txt", "Dear all,\n")));
    assert!(!good && output.contains("kafka-topics --describe"), "{output}");
}

#[test]
fn case_files_are_checked_and_blessed() {
    let file = file("case.txt", "component: murmur2\n\nhash 21\n----\n0\n");
    let (stdout_text, _, good) = call(&format!("check {file}"));
    assert!(!good && stdout_text.ends_with("0 passed, 1 failed\n"), "{stdout_text}");
    assert!(says(&format!("check {file} --bless")).ends_with("blessed\n1 passed, 0 failed\n"));
    assert!(says(&format!("check {file}")).ends_with("1 passed, 0 failed\n"));
    let listed = says("check --commands");
    assert!(listed.starts_with("cluster\n"));
    for verb in kraftscope_core::scenario::parts::COMPONENTS.iter().flat_map(|component| component.verbs) {
        assert!(listed.contains(verb.usage), "{} is not listed", verb.usage);
    }
}

#[test]
fn lesson_questions_are_exported_for_other_programs() {
    let lesson = "tutorials/chapters/03-leader-dies/en.md";
    let text = says(&format!("lesson --questions markdown {lesson}"));
    assert!(text.starts_with("# When the leader dies\n") && text.contains("- [ ] A. "), "{text}");
    let gift = says(&format!("lesson --questions gift {lesson} tutorials/chapters/01-partition/zh.md"));
    assert_eq!(gift.matches("$CATEGORY: ").count(), 2);
    let zip = command(&format!("lesson --questions qti {lesson}")).output().expect("the program starts");
    assert!(zip.status.success() && zip.stdout.starts_with(b"PK"));
}

#[test]
fn claims_replays_a_claim() {
    assert!(says("claims 1").ends_with("1 passed, 0 failed\n"));
    assert_eq!(data("claims --zh 1 --json")[0]["number"], 1);
}

/// The answer of a student who crashes this broker one second into the task.
fn answer(task: &Task, who: &str, broker: u32) -> String {
    let mut history = task.definition.history().expect("a cluster");
    let begins = Beginning::of(&history);
    let lines = ["run 1000017us", &format!("crash broker-{broker}"), "run 15s"].map(str::to_owned);
    Lesson::play(&mut history, &lines).expect("the script runs");
    let answer = Answer::of(task, who, Vec::new(), &begins, &history);
    format!("https://kafka.example/#answer={}\n", pack(&answer.text()))
}

#[test]
fn answers_to_a_task_are_graded_from_a_folder_and_from_standard_input() {
    let text = "task 1\ntitle Failover\nlevel 1\ngoal leader orders-0 = broker-2\ncontrollers 1\nbrokers 3\n\
                topic orders replicas 3 first-broker 1\n----\nuntil ready\n";
    let task = Task::read(text).expect("a task");
    let given = file("task.txt", text);
    let link = format!("https://kafka.example/#task={}", pack(&task.text()));
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("answers");
    std::fs::create_dir_all(folder.join("week 3")).expect("it can be made");
    std::fs::write(folder.join("anna.txt"), answer(&task, "Anna", 1)).expect("it can be written");
    std::fs::write(folder.join("week 3/ben.html"), answer(&task, "=Ben", 3)).expect("it can be written");
    std::fs::write(folder.join("week 3/.DS_Store"), [0, 1]).expect("it can be written");
    let csv = file("grades.csv", "");
    let folder = folder.display().to_string();
    let table = says(&format!("grade {link} {folder} --csv {csv}"));
    assert!(
        table.ends_with("\n1 of 2 solved\n") && table.contains("not reached: leader orders-0 = broker-2"),
        "{table}"
    );
    let csv = std::fs::read_to_string(csv).expect("it is written");
    assert!(csv.starts_with("\u{feff}Name,Solved,") && csv.contains("\r\n'=Ben,no,0,"), "{csv}");
    assert_eq!(data(&format!("grade {given} {folder} --json"))[0]["verdict"], "Solved");

    let mut child = command(&format!("grade {given} -"))
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("the program starts");
    let mut input = child.stdin.take().expect("the server is listening");
    input
        .write_all((answer(&task, "Anna", 1) + &answer(&task, "Cem", 1)).as_bytes())
        .expect("the program reads its input");
    drop(input);
    let stdout_text = String::from_utf8(child.wait_with_output().expect("the program exits").stdout)
        .expect("the output is UTF-8");
    assert!(
        stdout_text.contains("the same actions at the same moments as Anna")
            && stdout_text.ends_with("2 of 2 solved\n"),
        "{stdout_text}"
    );
}

#[test]
fn the_phases_of_a_comparison_add_up_to_its_longest_wait() {
    let line = "compare web/compare/page/both-crash.txt --modes zookeeper,kraft,kafkaraft";
    let mut all = data(&format!("{line} --phases --json"));
    for variant in all[0]["variants"].as_array_mut().expect("variants") {
        let run = variant["runs"][0].as_object_mut().expect("a run");
        let phases = run.remove("phases").expect("phases");
        let sum = |key: &str| {
            phases.as_array().into_iter().flatten().filter_map(|it| it[key].as_u64()).sum::<u64>()
        };
        assert_eq!(run["summary"]["longest_wait"], sum("end") - sum("start"));
    }
    assert_eq!(all, data(&format!("{line} --json")));
    let text = says(&format!("{line} --phases"));
    assert!(text.starts_with(&says(line)) && text.contains("new-session (broker-2)"), "{text}");
}

#[test]
fn an_outage_that_has_not_ended_has_no_duration() {
    let text = "topic orders replicas 3 first-broker 1\nproducer topics orders interval 400ms\n----\n\
        until ready\nrun 5s\ncrash broker-1\nrun 2s\n";
    let line = format!("compare {} --modes zookeeper,kraft", file("open-outage.txt", text));
    let table = says(&line);
    for label in ["longest time without a leader", "total time without a leader", "longest wait"] {
        let row = table.lines().find(|row| row.contains(label)).expect("a row");
        assert_eq!(row.matches("not ended").count(), 2, "{row}");
    }
    let figures = &data(&format!("{line} --json"))[0]["variants"][0]["figures"];
    assert!(figures["without-leader"]["by_seed"][0].is_null());
    assert!(says(&format!("{line} --phases")).contains("the longest wait has not ended after"));
}

#[test]
fn a_script_is_compared_in_variants() {
    let file = file("compare.txt", SCENARIO);
    let options = "--modes kraft,kafkaraft --set min.insync.replicas=1,2 --seeds 2 --partitions 3";
    let all = data(&format!("compare {file} {options} --json"));
    assert_eq!((all[0]["variants"].as_array().map(Vec::len), &all[0]["partitions"]), (Some(4), &3.into()));
    assert!(says(&format!("compare --releases 4.1,4.2 {file} --markdown")).contains("| 4.1 | 4.2 |"));
    assert!(says(&format!("compare {file}")).contains("controller failover"));
}

/// Source: Kafka documentation, "Replication": an ISR of f + 1 replicas tolerates f failures; Raft (extended version),
/// section 5.1: a minority may fail.
#[test]
fn an_isr_survives_all_but_one_failure_and_raft_only_a_minority() {
    let table = says("measure survive --replicas 3 --seeds 1 --markdown");
    for row in [
        "| | zookeeper | kraft | kafkaraft |",
        "| 3 replicas: crashes tolerated for writes | 1 | 1 | 1 |",
        "| 3 replicas: crashes tolerated with a leader | 2 | 2 | 1 |",
        "| 3 replicas: disks destroyed without data loss | 2 | 2 | 1 |",
    ] {
        assert!(table.lines().any(|line| line == row), "{row}\n{table}");
    }
    let of_raft = data("measure survive --modes kafkaraft --replicas 3 --seeds 1 --json");
    assert_eq!((of_raft.as_array().map(Vec::len), &of_raft[0]["disks"]), (Some(1), &1.into()));
}

#[test]
fn measured_recovery_times_are_within_the_known_ranges() {
    let svg = file("known.svg", "");
    let lines = says(&format!("measure known --seeds 1 --svg {svg}"));
    assert!(
        lines.lines().count() == 8 && lines.lines().all(|line| line.ends_with("1 of 1 in range")),
        "{lines}"
    );
    assert!(std::fs::read_to_string(&svg).is_ok_and(|svg| svg.contains("broker crash, KRaft")));
    assert_eq!(data("measure known --seeds 1 --json --markdown").as_array().map(Vec::len), Some(8));
}

#[test]
fn failover_is_measured_by_cluster_size_and_the_results_can_be_reloaded() {
    let points =
        says("measure scale --modes kraft,kafkaraft --partitions 10,20 --brokers 4 --release 4.2 --json");
    let points = file("points.json", &points);
    let svg = file("scale.svg", "");
    let table = says(&format!("measure scale --read {points} --markdown --svg {svg}"));
    let sizes: Vec<&str> = table.lines().filter_map(|line| line.split('|').nth(1)).map(str::trim).collect();
    assert_eq!(sizes, ["partitions", "---", "10", "20"]);
    assert!(std::fs::read_to_string(&svg).is_ok_and(|svg| svg.contains("kafkaraft line")));
}

#[test]
fn fuzzing_starts_at_the_given_seed() {
    let seeds = |line: &str| data(&format!("fuzz --preset model --jobs 1 --json {line}"))["seeds"].clone();
    assert_eq!(seeds("--seeds 2 --from 5"), 2);
    assert_eq!(seeds("--seeds 2 --seed 5"), 1);
    assert_eq!(seeds("--seed 5 --seeds 2"), 2);
    let (stdout_text, _, good) = call("fuzz --seed 0 --preset model --switch truncation=high-watermark");
    assert!(
        !good
            && stdout_text
                .contains("# kraftscope fuzz --seed 0 --preset model --switch truncation=high-watermark")
    );
}

#[test]
fn fuzzing_can_stop_at_the_first_violation() {
    let line = "fuzz --preset model --switch truncation=high-watermark --seeds 100 --jobs 1 --json";
    let played = |line: &str| -> Value {
        let (stdout_text, ..) = call(line);
        serde_json::from_str::<Value>(stdout_text.lines().last().unwrap()).unwrap()
    };
    let first = played(&format!("{line} --first"));
    let all = played(line);
    assert_eq!(first["violations"], 1);
    assert!(first["seeds"].as_u64() < all["seeds"].as_u64() && all["violations"].as_u64() > Some(1));
}

#[test]
fn zoo_searches_for_historical_bugs() {
    assert_eq!(data("zoo b35 --jobs 1 --seeds 10 --json")["bug"], "b35");
    assert!(says("zoo b35 --seeds 10").contains("a voter with a replaced disk votes twice"));
    assert_eq!(data("fuzz --bug b35 --preset 4.2 --seed 1 --json")["seeds_needed"], Value::Null);
}

#[test]
fn small_clusters_are_explored_exhaustively() {
    let quiet = "--losses 0 --crashes 0 --max-epoch 1 --go-on --max-states 100000 --max-depth 99";
    assert_eq!(data(&format!("explore --world quorum --voters 2 {quiet} --json"))["complete"], true);
    let out = file("found.txt", "");
    let (stdout_text, _, good) = call(&format!("explore --bug b16 --promise S7 --out {out}"));
    assert!(!good && stdout_text.starts_with("S7 "), "{stdout_text}");
    assert!(
        says(&format!("run {out}")).contains("InvariantBroken"),
        "the simulator also finds the violation"
    );
    let (_, _, good) =
        call("explore --world partition --brokers 1 --records 1 --release 4.1 --switch elr=off");
    assert!(good);
}

#[test]
fn models_counts_the_states_of_abstract_models() {
    let size = "--replicas 2 --log 2 --records 1 --max-epoch 1 --max-states 100000";
    assert_eq!(data(&format!("models --spec kip320 {size} --json"))["strong_isr"], Value::Null);
    assert!(says(&format!("models --spec kip320 {size} --without fetch-epoch")).contains("weak_isr"));
}

#[test]
fn help_version_and_completions_are_available() {
    assert!(says("--help").contains("measure") && says("-h").contains("Usage: kraftscope <COMMAND>"));
    assert!(says("--version").starts_with("kraftscope 0."));
    for shell in ["bash", "elvish", "fish", "powershell", "zsh"] {
        assert!(says(&format!("completions {shell}")).contains("digest"), "{shell}");
    }
}

/// Opens `what` with a stub page. Returns the response bodies for the printed URL and for the page itself.
fn opened(what: &str) -> (String, String) {
    opened_at(what, "the page", "")
}

/// The same with this page, and for this path instead of the page.
fn opened_at(what: &str, page: &str, path: &str) -> (String, String) {
    let mut program = command(&format!("open {what} --port 0 --no-browser"))
        .env("KRAFTSCOPE_PAGE", file(&format!("page-{}.html", page.len()), page))
        .stdout(Stdio::piped())
        .spawn()
        .expect("the program starts");
    let mut stdout_text = String::new();
    let out = program.stdout.take().expect("it is piped");
    BufReader::new(out).read_line(&mut stdout_text).expect("the program prints its address");
    let address = stdout_text.split_whitespace().nth(1).and_then(|url| url.strip_prefix("http://"));
    let (host, name) = address.and_then(|address| address.split_once('/')).expect("it is an address");
    let get = |name: &str| {
        let mut stream = TcpStream::connect(host).expect("it is served");
        let request = format!("GET /{name} HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n\r\n");
        stream.write_all(request.as_bytes()).expect("the server is listening");
        let mut answer = String::new();
        stream.read_to_string(&mut answer).expect("it answers");
        answer.split_once("\r\n\r\n").expect("a head and a body").1.to_owned()
    };
    let got = (get(name), get(path));
    program.kill().and_then(|()| program.wait()).expect("the program exits");
    got
}

#[test]
fn open_serves_the_articles_and_the_files_that_the_page_carries_for_them() {
    let page =
        "<!--articles <a>read</a> articles-->\nconst bootFiles = {\"articles/style.css\":\"h1 {}\"};\n";
    let (linked, style) = opened_at("", page, "articles/style.css");
    assert!(linked.starts_with("<a>read</a>\n") && style == "h1 {}", "{linked} {style}");
    assert!(opened_at("", page, "articles/en/claim-8.html").1.contains("<h1>Are Kafka brokers stateless?"));
}

#[test]
fn open_serves_the_page_and_redirects_to_the_run() {
    assert_eq!(opened(""), ("the page".into(), "the page".into()));
    let (run, page) = opened(&file("open.txt", SCENARIO));
    assert!(run.contains("location.replace(\"./#run=") && page == "the page", "{run}");
    let (link, _) = opened("https://example.org/#claim=5</script>");
    assert!(link.contains("location.replace(\"./#claim=5\\u003c/script>\")"), "{link}");
}

#[test]
fn a_live_cluster_runs_typed_commands_and_its_session_replays() {
    let session = file("session.txt", "");
    let mut program = command(&format!("live --no-browser --save {session}"))
        .env("KRAFTSCOPE_PAGE", file("page.html", "the page"))
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the program starts");
    let typed = b"crash broker-1\nhold\nstep\ngo\npace 7\nend\n";
    program.stdin.take().and_then(|mut stdin| stdin.write_all(typed).ok()).expect("the server is listening");
    let output = program.wait_with_output().expect("the program exits");
    let [stdout_text, wrong] =
        [output.stdout, output.stderr].map(|text| String::from_utf8_lossy(&text).into_owned());
    assert!(
        stdout_text.contains("bootstrap.servers=127.0.0.1:")
            && stdout_text.contains("\npage: http://127.0.0.1:"),
        "{stdout_text}"
    );
    assert!(wrong.contains("'pace 0.01'"), "{wrong}");
    let digest = stdout_text.lines().last().expect("a digest");
    assert_eq!(says(&format!("run {session} --digest")).trim(), digest);
    assert!(says(&format!("run {session}")).contains("broker-1      Crashed"));
}

#[test]
fn listening_beyond_loopback_requires_an_explicit_flag() {
    for host in ["0.0.0.0", "192.0.2.1", "::"] {
        let (_, why, good) = call(&format!("live --no-browser --host {host}"));
        assert!(
            !good && why.contains("without a password") && why.contains("--anybody-can-connect"),
            "{why}"
        );
    }
    let (_, why, good) = call("live --no-browser --host 0.0.0.0 --anybody-can-connect");
    assert!(!good && why.contains("0.0.0.0 cannot be advertised to clients"), "{why}");
}

#[test]
fn wildcards_are_expanded_only_where_the_shell_does_not_expand_them() {
    let (_, errors, succeeded) = call("run web/compare/leader-cras?.txt");
    assert_eq!(succeeded, cfg!(windows), "{errors}");
}

#[test]
fn a_usage_error_reports_the_location_and_the_remedy() {
    let wrong = file("wrong.txt", "brokers many\n----\n");
    // Each operating system has its own words for these errors.
    let not_found = std::fs::read("missing.txt").expect_err("there is no such file");
    let not_a_file = std::fs::read(".").expect_err("it is a directory");
    for (line, expected) in [
        ("run missing.txt", format!("missing.txt: {not_found}: specify a readable file").as_str()),
        ("run docs", &format!("docs: {not_a_file}: specify a file in this directory")),
        (&format!("run {wrong}"), "wrong.txt: line 1: 'many' is not an integer"),
        (&format!("open {wrong}"), "wrong.txt: line 1: 'many' is not an integer"),
        ("open https://example.org/kraftscope/", "copy the whole link"),
        ("run", "<FILE>"),
        ("run a.txt --jsno", "a similar argument exists: '--json'"),
        ("compare web/compare/leader-crash.txt --seeds many", "'--seeds <N>': invalid digit found in string"),
        ("compare web/compare/leader-crash.txt --seeds many", "use a whole number within range"),
        ("measure survive --replicas 3,10", "10 is not in 2..=9"),
        ("measure scale --modes raft", "[possible values: zookeeper, kraft, kafkaraft]"),
        ("measure known --svg", "a value is required for '--svg <FILE>'"),
        ("bench --seconds many", "expected a number of seconds, such as 0.5"),
        ("fuzz --preset model", "use --seeds N, or --seed N for a single seed"),
        ("fuzz --seeds 1 --switch elr", "expected NAME=VALUE, such as elr=off"),
        (
            "explore --world cluster --brokers 4 --controllers 3",
            "7 processes: --brokers and --controllers must add up to at most 5",
        ),
        ("explore --bug b33", "choose one with --world"),
        ("claims 99", "choose a number from 1 to"),
        ("grade docs/invariants.md docs", "no task found: the file must contain the task's link or text"),
        ("grade https://kafka.example/#task=x docs", "no task found: copy the whole link"),
        ("play", "unrecognized subcommand 'play'"),
        ("", "Usage: kraftscope <COMMAND>"),
    ] {
        let (stdout_text, wrong, good) = call(line);
        assert!(!good && stdout_text.is_empty() && wrong.contains(expected), "{line}: {wrong}");
    }
}

#[test]
fn a_closed_pipe_ends_the_program_quietly() {
    let file = file("long.txt", &SCENARIO.replace("2s", "60s"));
    let mut child = command(&format!("run {file} --trace"))
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the program starts");
    drop(child.stdout.take());
    let output = child.wait_with_output().expect("the program exits");
    assert_eq!(String::from_utf8_lossy(&output.stderr), "");
    assert!(!output.status.success(), "the search is incomplete");
}
