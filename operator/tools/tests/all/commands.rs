//! The script for a real cluster, run by real shells against stand-in tools that record their arguments.
#![cfg(unix)]

use kraftscope_core::history::History;
use kraftscope_core::id::Text;
use kraftscope_core::node::Command;
use kraftscope_core::rng::Rng;
use kraftscope_core::time::Span;
use kraftscope_core::world::action::Action;
use kraftscope_tools::commands::{Caveat, commands, steps};
use kraftscope_tools::print::outcome;
use serde_json::json;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicU32, Ordering};
use std::{fs, process};

const TOOLS: &str = "topics configs leader-election preferred-replica-election reassign-partitions consumer-groups \
    delete-records cluster";

/// Logs its name and arguments, each terminated by NUL, with a JSON file's contents in place of its name. It reports a
/// reassignment as `OUTCOME`, or as complete, after `PENDING` polls. Source: `ReassignPartitionsCommand`.
const STAND_IN: &str = r#"#!/bin/sh
printf '%s\0' "${0##*/}" >> calls
file=
for argument; do
    if [ -n "$file" ]; then argument=$(cat "$argument"); plan=$argument; fi
    printf '%s\0' "$argument" >> calls
    case $argument in --*-json-file) file=1 ;; *) file= ;; esac
done
printf '\1' >> calls
state=${OUTCOME:-is completed.}
isr=2,3
case " $* " in *" --verify "* | *" --describe "*)
    echo >> polls
    if [ "$(wc -l < polls)" -le "${PENDING:-0}" ]; then state='is still in progress.'; isr=2; fi
esac
case " $* " in
    *" --execute "*) echo "${STARTED:-Successfully started reassignment of partitions.}" ;;
    *" --describe "*) printf '\tTopic: carts\tPartition: 0\tLeader: 2\tReplicas: 2,3\tIsr: %s\n' "$isr" ;;
    *" --verify "*) echo "$plan" | grep -o '"topic"' | sed "s/.*/Reassignment of partition carts-0 $state/" ;;
esac
[ "${0##*/}" != "$FAILING" ]
"#;

/// The stand-ins are written before any test starts a process: Linux does not execute a file that is open for writing.
fn tools() -> &'static Path {
    static FOLDER: OnceLock<std::path::PathBuf> = OnceLock::new();
    FOLDER.get_or_init(|| {
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("stand-in-tools");
        let _ = fs::remove_dir_all(&folder);
        fs::create_dir_all(&folder).expect("a folder");
        let kafka = TOOLS.split_whitespace().map(|tool| (format!("kafka-{tool}.sh"), STAND_IN));
        for (name, text) in kafka.chain([("sleep".to_owned(), "#!/bin/sh\n")]) {
            let path = folder.join(name);
            fs::write(&path, text).expect("a file");
            fs::set_permissions(&path, fs::Permissions::from_mode(0o755)).expect("an executable");
        }
        folder
    })
}

/// Runs the script in an empty directory, and returns the tool invocations and whether it succeeded. The variable
/// `ANSWER` is what the user types at each manual step.
fn execute(shell: &str, script: &str, variables: &[(&str, &str)]) -> (Vec<Vec<String>>, bool) {
    static RUNS: AtomicU32 = AtomicU32::new(0);
    let folder = tools().join(RUNS.fetch_add(1, Ordering::Relaxed).to_string());
    fs::create_dir(&folder).expect("a folder");
    fs::write(folder.join("script"), script).expect("a file");
    let path = format!("{}:{}", tools().display(), std::env::var("PATH").expect("PATH"));
    let mut process = process::Command::new(shell);
    process.arg("script").current_dir(&folder).env_clear().env("PATH", path).envs(variables.iter().copied());
    let answer = variables.iter().find(|(name, _)| *name == "ANSWER");
    let answers = answer.map(|(_, answer)| format!("{answer}\n").repeat(20)).unwrap_or_default();
    fs::write(folder.join("answers"), answers).expect("a file");
    process.stdin(fs::File::open(folder.join("answers")).expect("a file")).env("TMPDIR", tools());
    let output = process.output().expect("the shell starts");
    for file in fs::read_dir(&folder).expect("a folder") {
        let name = file.expect("a file").file_name().into_string().expect("a name");
        let known = ["script", "answers", "calls", "polls"];
        assert!(known.contains(&name.as_str()), "the script created {name}:\n{script}");
    }
    let printed = fs::read_to_string(folder.join("calls")).unwrap_or_default();
    let calls = printed.split_terminator('\u{1}');
    let calls = calls.map(|call| call.split_terminator('\0').map(str::to_owned).collect()).collect();
    (calls, output.status.success() && (output.stderr.is_empty() || script.contains("manual_step")))
}

/// The calls that the script of this run makes, which must be the same in `sh` and `bash`.
fn arguments(history: &History) -> Vec<Vec<String>> {
    let script = commands(history);
    let [sh, bash] = ["sh", "bash"]
        .map(|shell| execute(shell, &script, &[("KAFKA", "K"), ("ZOOKEEPER", "Z"), ("ANSWER", "done")]));
    assert!(sh.1 && sh == bash, "{sh:?}\n{bash:?}\n{script}");
    sh.0
}

fn calls(history: &History) -> Vec<String> {
    arguments(history).iter().map(|call| call.join(" ")).collect()
}

/// A run of these actions, separated by ` / `, with a second after each unless it ends in `&`.
fn run(genesis: &str, actions: &str) -> History {
    let line = |action: &str| {
        action.strip_suffix('&').map_or(format!("{action}\nrun 1s\n"), |now| format!("{now}\n"))
    };
    let actions: String = actions.split(" / ").map(line).collect();
    let controllers =
        if genesis.contains("zookeeper") || genesis.contains("controllers") { "" } else { "controllers 1" };
    let topic = "topic carts partitions 2 replicas 2 first-broker 1";
    History::from_text(&format!("{genesis}\n{controllers}\nbrokers 3\n{topic}\n----\nuntil ready\n{actions}"))
        .expect("a scenario")
}

fn caveats(history: &History) -> Vec<Caveat> {
    steps(history).into_iter().filter_map(|step| step.caveat).collect()
}

fn ask(history: &mut History, command: Command) {
    history.act(history.now(), Action::Ask(command)).expect("a valid query");
    history.seek_time(history.now() + Span::millis(100), u64::MAX);
}

fn plan(partition: u16, replicas: &[u16]) -> String {
    let entry = json!({ "topic": "carts", "partition": partition, "replicas": replicas });
    json!({ "version": 1, "partitions": [entry] }).to_string()
}

const CONFIGS: &str =
    "kafka-configs.sh --bootstrap-server K --alter --entity-type topics --entity-name carts";
const REASSIGN: &str = "kafka-reassign-partitions.sh --bootstrap-server K --reassignment-json-file";

/// Source: `LogConfig`, `UnifiedLog.deleteRetentionSizeBreachedSegments`: 0 bytes deletes everything, -1 nothing.
#[test]
fn settings_have_the_values_that_kafka_reads() {
    for (action, change) in [
        ("config carts retention.bytes -1", "--add-config retention.bytes=-1"),
        ("config carts retention.ms -1", "--add-config retention.ms=-1"),
        ("config carts retention.ms 60000", "--add-config retention.ms=60000"),
        ("config carts cleanup.policy compact,delete", "--add-config cleanup.policy=[compact,delete]"),
        ("config carts min.cleanable.dirty.ratio 0.25", "--add-config min.cleanable.dirty.ratio=0.25"),
        ("config carts segment.bytes -", "--delete-config segment.bytes"),
        ("min-isr carts 2", "--add-config min.insync.replicas=2"),
        ("unclean carts on", "--add-config unclean.leader.election.enable=true"),
    ] {
        assert_eq!(calls(&run("", action)), [format!("{CONFIGS} {change}")]);
    }
    let described = kraftscope_tools::print::topics(run("", "config carts retention.bytes -1").sim(), &[]);
    assert!(described.expect("topics").contains("retention.bytes=-1"));
}

#[test]
fn size_settings_become_commands_when_records_have_sizes() {
    let history = run("set kraftscope.record.bytes 100\n", "config carts retention.bytes 2199023255552");
    assert_eq!(caveats(&history), []);
    assert!(format!("{:?}", calls(&history)).contains("retention.bytes=2199023255552"));
}

#[test]
fn a_value_that_means_something_else_in_kafka_is_never_executed() {
    for (action, caveat) in [
        ("config carts retention.bytes 10", Caveat::RecordCount),
        ("config carts segment.bytes 4", Caveat::RecordCount),
        ("config carts segment.bytes 0", Caveat::RecordCount),
        ("config carts segment.ms 2147483647", Caveat::Inexact),
        ("config carts delete.retention.ms 2147483647", Caveat::Inexact),
        ("config carts min.compaction.lag.ms 2147483647", Caveat::Inexact),
        ("config carts min.cleanable.dirty.ratio 0.001", Caveat::Inexact),
        ("delete-records carts-0 3", Caveat::Offset),
        ("reset-offsets audit carts-0 3", Caveat::Offset),
        ("reset-offsets audit carts-0 latest", Caveat::Offset),
    ] {
        let history = run("", action);
        assert_eq!((calls(&history), caveats(&history)), (vec![], vec![caveat]), "{action}");
    }
}

const GROUPS: &str = "producer topics carts\nconsumer topics carts group readers";

#[test]
fn the_beginning_and_the_end_of_a_log_mean_the_same_everywhere() {
    let actions = "run 8s / send producer-1 carts-0 - 5 / reset-offsets a;b$(id) carts-0 0 / delete-group a;b$(id) / \
        delete-records carts-0 -1";
    assert_eq!(
        calls(&run(GROUPS, actions)),
        [
            "kafka-consumer-groups.sh --bootstrap-server K --group a;b$(id) --topic carts:0 --reset-offsets --to-offset 0 --execute",
            "kafka-consumer-groups.sh --bootstrap-server K --delete --group a;b$(id)",
            r#"kafka-delete-records.sh --bootstrap-server K --offset-json-file {"version":1,"partitions":[{"topic":"carts","partition":0,"offset":-1}]}"#,
        ]
    );
}

/// Source: `TopicCommand.doGetTopics`, `TopicFilter`.
#[test]
fn a_name_is_escaped_only_where_kafka_reads_a_pattern() {
    let actions =
        "create-topic eu.sales 1 1 / add-partitions eu.sales 2 / min-isr eu.sales 1 / delete-topic eu.sales";
    assert_eq!(
        calls(&run("", actions)),
        [
            "kafka-topics.sh --bootstrap-server K --create --topic eu.sales --partitions 1 --replication-factor 1",
            r"kafka-topics.sh --bootstrap-server K --alter --topic eu\.sales --partitions 2",
            &format!("{} --add-config min.insync.replicas=1", CONFIGS.replace("carts", "eu.sales")),
            r"kafka-topics.sh --bootstrap-server K --delete --topic eu\.sales",
        ]
    );
}

/// Each piece is harmless if it is executed, but leaves a file or changes an argument.
#[rustfmt::skip]
const PIECES: [&str; 36] = [
    "a", "Z", "7", ".", "_", "-", "--", "é", "订单", "'", "\"", "\\", "$KAFKA", "$(>x)", "`>x`", ";>x;", "&", "|", ">x", "*", "?",
    "[a]", "{a,b}", "~", "!", "#", "=", ",", ":", " ", "\t", "\n>x\n", "\nEND\n>x\n", "\r", "\u{1b}[2K", "\u{202e}",
];

fn random_name(dice: &mut Rng) -> String {
    let alphabet = [7, 30, PIECES.len() as u32][dice.below(3) as usize];
    (0..=dice.below(4)).map(|_| PIECES[dice.below(alphabet) as usize]).collect()
}

fn option(name: &str, value: &str) -> Vec<String> {
    if value.starts_with('-') { vec![format!("{name}={value}")] } else { vec![name.into(), value.into()] }
}

fn call(before: &str, option: &[String], after: &str) -> Vec<String> {
    let words = |text: &str| text.split_whitespace().map(str::to_owned).collect::<Vec<_>>();
    [words(before), option.to_vec(), words(after)].concat()
}

fn assert_printable(history: &History) {
    let script = commands(history);
    assert!(!script.contains(|c: char| c != '\n' && c.is_control() || c == '\u{202e}'), "{script:?}");
}

#[test]
fn a_random_topic_name_arrives_unchanged_or_gets_no_command() {
    let mut history = run("", "run 1s");
    let mut expected = Vec::new();
    let mut dice = Rng::stream(30, 0);
    for name in (0..120).map(|_| random_name(&mut dice)) {
        let text = Text::new(&name).expect("a short name");
        ask(
            &mut history,
            Command::CreateTopic { name: text, partitions: 1, replication_factor: 1, first_broker: None },
        );
        let Some(topic) = history.sim().world().truth().and_then(|image| image.topic_named(&name)) else {
            continue;
        };
        let partition = kraftscope_core::id::TopicPartition { topic, partition: 0 };
        ask(&mut history, Command::ElectLeader { partition, unclean: false });
        ask(&mut history, Command::DeleteTopic(topic));
        if name.chars().all(|c| c.is_ascii_alphanumeric() || "._-".contains(c)) && name != "." && name != ".."
        {
            let plain = option("--topic", &name);
            let pattern = option("--topic", &name.replace('.', "\\."));
            expected.extend([
                call(
                    "kafka-topics.sh --bootstrap-server K --create",
                    &plain,
                    "--partitions 1 --replication-factor 1",
                ),
                call(
                    "kafka-leader-election.sh --bootstrap-server K --election-type preferred",
                    &plain,
                    "--partition 0",
                ),
                call("kafka-topics.sh --bootstrap-server K --delete", &pattern, ""),
            ]);
        }
    }
    assert!(expected.len() > 90 && caveats(&history).len() > 50, "both kinds of names are tried");
    assert_eq!(arguments(&history), expected);
    assert_printable(&history);
}

#[test]
fn a_random_group_name_arrives_unchanged_or_gets_no_command() {
    let mut history = run(GROUPS, "run 8s / send producer-1 carts-0 - 5");
    let partition = history.names().partition("carts-0").expect("a partition");
    let mut expected = Vec::new();
    let mut dice = Rng::stream(30, 1);
    for name in (0..200).map(|_| random_name(&mut dice)) {
        let group = Text::new(&name).expect("a short name");
        ask(&mut history, Command::ResetOffsets { group, partition, offset: Default::default() });
        ask(&mut history, Command::DeleteGroup(group));
        // The second deletion fails, which puts the name into a commented-out command and into the tool's output.
        ask(&mut history, Command::DeleteGroup(group));
        if !name.contains(|c: char| c.is_control() || c == '\u{202e}') {
            let tool = "kafka-consumer-groups.sh --bootstrap-server K";
            let group = option("--group", &name);
            expected.push(call(tool, &group, "--topic carts:0 --reset-offsets --to-offset 0 --execute"));
            expected.push(call(&format!("{tool} --delete"), &group, ""));
        }
    }
    assert!(expected.len() > 200 && caveats(&history).contains(&Caveat::InvalidName));
    assert_eq!(arguments(&history), expected);
    assert_printable(&history);
}

/// Source: the options of each tool in 0.10.2.2, 1.1.1, 2.0.1, 2.3.1, 2.4.1, 2.5.1 and 2.6.3.
#[test]
fn flags_match_the_release() {
    let topics = "topics";
    let configs = "configs";
    let election = "leader-election";
    let reassign = "reassign-partitions";
    for (release, on_zookeeper) in [
        ("0.10.2", [topics, configs, "preferred-replica-election", reassign].as_slice()),
        ("2.3", &[topics, configs, "preferred-replica-election", reassign]),
        ("2.4", &[configs, reassign]),
        ("2.5", &[reassign]),
        ("2.6", &[]),
    ] {
        let actions = "create-topic mails 1 1 / min-isr carts 2 / elect carts-0 / reassign carts-0 2,3";
        let calls = arguments(&run(&format!("release {release}\nmode zookeeper"), actions));
        let elects = if on_zookeeper.contains(&topics) { "preferred-replica-election" } else { election };
        let [topics, configs, elects, reassign] = [topics, configs, elects, reassign].map(|tool| {
            let address = if on_zookeeper.contains(&tool) { "--zookeeper Z" } else { "--bootstrap-server K" };
            format!("kafka-{tool}.sh {address}")
        });
        // Before 2.6, `--verify` would remove the cluster's replication throttles.
        let polls = if release == "2.6" { &reassign } else { "kafka-topics.sh --zookeeper Z" };
        let expected = [&topics, &configs, &elects, &reassign, polls];
        assert_eq!(calls.iter().map(|call| call[..3].join(" ")).collect::<Vec<_>>(), expected, "{release}");
        assert_eq!(calls[4].contains(&"--preserve-throttles".into()), release == "2.6");
    }
    for (release, action) in [
        ("0.10.2", "delete-records carts-0 -1"),
        ("0.10.2", "delete-group audit"),
        ("0.10.2", "reset-offsets audit carts-0 0"),
        ("2.3", "elect carts-0 unclean"),
        ("2.5", "cancel-reassignment carts-0"),
        ("2.6", "unregister broker-3"),
        ("3.7", "remove-voter controller-1"),
    ] {
        let history = run(&format!("release {release}\nmode kraft"), action);
        assert_eq!((calls(&history), caveats(&history)), (vec![], vec![Caveat::NotInRelease]), "{action}");
        assert!(commands(&history).contains(action), "{action} is listed");
    }
}

#[test]
fn the_script_stops_at_a_failure_and_without_an_address() {
    let script = commands(&run("release 2.4\nmode zookeeper", "create-topic mails 1 1 / min-isr carts 2"));
    for only in ["KAFKA", "ZOOKEEPER"] {
        assert_eq!(execute("sh", &script, &[(only, "A")]), (vec![], false));
    }
    let (calls, success) =
        execute("sh", &script, &[("KAFKA", "K"), ("ZOOKEEPER", "Z"), ("FAILING", "kafka-topics.sh")]);
    assert_eq!((calls.len(), success), (1, false));
}

/// The number of calls that the script makes with these variables, and whether it succeeds.
fn progress(script: &str, variables: &[(&str, &str)]) -> (usize, bool) {
    let (calls, success) =
        execute("sh", script, &[&[("KAFKA", "K"), ("ZOOKEEPER", "Z")], variables].concat());
    (calls.len(), success)
}

#[test]
fn the_next_step_waits_until_a_reassignment_is_complete() {
    let actions = "reassign carts-0 2,3 / run 5s / min-isr carts 2";
    let script = commands(&run("", actions));
    assert_eq!(progress(&script, &[("PENDING", "3")]), (1 + 4 + 1, true));
    assert_eq!(progress(&script, &[("PENDING", "1"), ("OUTCOME", "failed")]), (1 + 2, false));
    let old = commands(&run("release 2.3\nmode zookeeper", actions));
    assert_eq!(progress(&old, &[("PENDING", "3")]), (1 + 4 + 1, true));
    assert_eq!(progress(&old, &[("STARTED", "There is an existing assignment running.")]), (1, false));
    assert_eq!(progress(&old, &[("FAILING", "kafka-topics.sh"), ("PENDING", "1")]), (1 + 1, false));
}

#[test]
fn the_script_passes_a_manual_step_only_if_the_user_confirms_it() {
    for manual in ["shutdown broker-3 / run 15s", "delete-records carts-0 0"] {
        let script = commands(&run("", &format!("min-isr carts 1 / {manual} / unregister broker-3")));
        assert_eq!(progress(&script, &[]), (1, false), "{script}");
        assert_eq!(progress(&script, &[("ANSWER", "y")]), (1, false));
        assert_eq!(progress(&script, &[("ANSWER", "done")]), (2, true));
    }
}

#[test]
fn consecutive_moves_share_a_file_unless_they_name_a_partition_twice() {
    let history = run("", "reassign carts-0 3,1& / reassign carts-1 1,2 / reassign carts-0 1,3");
    let both = r#"{"partitions":[{"partition":0,"replicas":[3,1],"topic":"carts"},{"partition":1,"replicas":[1,2],"topic":"carts"}],"version":1}"#;
    let expected = [both, &plan(0, &[1, 3])].map(|plan| {
        ["--execute", "--verify --preserve-throttles"].map(|flags| format!("{REASSIGN} {plan} {flags}"))
    });
    assert_eq!(calls(&history), expected.concat());
}

/// Source: `ReassignPartitionsCommand.executeAssignment`, `cancelAssignment`.
#[test]
fn a_move_can_be_added_to_a_running_one_and_cancelled() {
    let actions = "slow broker-3 3s& / reassign carts-0 1,3 / min-isr carts 1& / reassign carts-1 1,2& / cancel-reassignment carts-0";
    let calls = calls(&run("", actions));
    // Waiting for the first move would leave nothing to cancel.
    assert!(calls[1].starts_with("kafka-configs.sh"), "{calls:?}");
    assert_eq!(calls[2], format!("{REASSIGN} {} --execute --additional", plan(1, &[1, 2])));
    let restored = ["--cancel", "--verify"]
        .map(|flag| format!("{REASSIGN} {} {flag} --preserve-throttles", plan(0, &[1, 2])));
    assert_eq!(calls[4..], restored);
}

/// Source: `ReassignPartitionsCommand.verifyBrokerIds`. The controller accepts the same plan.
#[test]
fn the_tool_rejects_a_plan_that_names_a_stopped_broker() {
    let history = run(
        "",
        "run 1s / shutdown broker-1 / run 4s / reassign carts-0 1,2,3& / reassign carts-1 3,2 / start broker-1 / run 15s",
    );
    let found: Vec<_> = steps(&history).into_iter().map(|step| (step.caveat, step.output)).collect();
    assert_eq!(found[1], (Some(Caveat::StoppedBroker), "Error: Unknown broker id 1".into()));
    assert_eq!(found[2], (None, "Successfully started partition reassignment for carts-1".into()));
    assert_eq!(outcome(&history, &history.interventions()[1], &history.names()), Some(found[1].1.clone()));
}

#[test]
fn chosen_brokers_are_kept() {
    assert!(calls(&run("", "create-topic one on 3,2"))[0].ends_with("--topic one --replica-assignment 3:2"));
    for mode in ["", "release 3.9\nmode zookeeper"] {
        let history = run(mode, "add-partitions carts 3 on 3,1 / create-topic mails 4 2 broker-2");
        let assigned = |topic: &str| {
            let partitions = history
                .sim()
                .view(0)
                .partitions
                .into_iter()
                .filter(|partition| partition.topic.as_str() == topic);
            let lists = partitions.map(|partition| {
                partition.replicas.iter().map(|id| id.number().to_string()).collect::<Vec<_>>()
            });
            format!("--replica-assignment {}", lists.map(|list| list.join(":")).collect::<Vec<_>>().join(","))
        };
        let expected = [
            format!("--alter --topic carts --partitions 3 {}", assigned("carts")),
            format!("--create --topic mails {}", assigned("mails")),
        ];
        assert_eq!(
            calls(&history),
            expected.map(|rest| format!("kafka-topics.sh --bootstrap-server K {rest}"))
        );
    }
}

#[test]
fn an_action_without_a_command_is_listed() {
    let actions = "pause broker-2 / resume broker-2 / shutdown broker-3 / unregister broker-3 / start broker-3 / \
        create-topic __consumer_offsets 1 1 / remove-voter controller-2";
    let history = run("controllers 3 combined", actions);
    assert_eq!(calls(&history), ["kafka-cluster.sh unregister --bootstrap-server K --id 3"]);
    let script = commands(&history);
    for line in [
        "# pause broker-2\n",
        "# resume broker-2\n",
        "manual_step '# on broker 3: kafka-server-stop.sh'\n",
        "manual_step '# on broker 3: kafka-server-start.sh server.properties'\n",
        "create-topic __consumer_offsets 1 1\n",
        " remove-controller ",
    ] {
        assert_eq!(script.matches(line).count(), 1, "{line} in {script}");
    }
}

#[test]
fn a_topic_keeps_its_name_when_no_server_remembers_it() {
    let actions = "create-topic mails 1 1 / delete-topic mails / crash broker-1& / crash broker-2& / crash broker-3& / crash controller-1";
    assert_eq!(calls(&run("", actions))[1], "kafka-topics.sh --bootstrap-server K --delete --topic mails");
}

/// Source: what the tools of 4.2 print when there is nothing to do, and when the preferred leader is down.
#[test]
fn a_request_that_failed_in_the_simulation_is_commented_out_with_its_output() {
    let actions =
        "elect carts-0 / crash broker-1& / until leader carts-0 = broker-2 / elect carts-0 / min-isr carts 2";
    let history = run("", actions);
    assert_eq!(
        steps(&history).into_iter().map(|step| step.output).collect::<Vec<_>>(),
        [
            "Valid replica already elected for partitions carts-0",
            "",
            "Error completing leader election (PREFERRED) for partition: carts-0: \
             org.apache.kafka.common.errors.PreferredLeaderNotAvailableException: The preferred leader was not available.",
            "Completed updating config for topic carts.",
        ]
    );
    assert_eq!((calls(&history).len(), caveats(&history)), (2, vec![Caveat::SimulationOnly, Caveat::Failed]));
    let history = run(GROUPS, "run 8s / delete-group readers");
    assert_eq!((calls(&history), caveats(&history)), (vec![], vec![Caveat::Failed]));
}

#[test]
fn the_setup_of_an_imported_cluster_is_not_repeated_on_it() {
    let history = run(
        "",
        "config carts retention.ms 1000 / shutdown broker-3 / baseline / config carts retention.ms 2000",
    );
    let history = History::from_text(&history.to_text()).expect("a saved run");
    let [only] = &calls(&history)[..] else { panic!("{}", commands(&history)) };
    assert!(only.ends_with("retention.ms=2000") && steps(&history).len() == 1, "{}", commands(&history));
}

#[test]
fn an_imported_cluster_has_no_commands_until_the_user_acts() {
    let described = "Topic: carts\tPartitionCount: 2\tReplicationFactor: 2\tConfigs:\n\
        \tTopic: carts\tPartition: 0\tLeader: 3\tReplicas: 1,3\tIsr: 1,3\n\
        \tTopic: carts\tPartition: 1\tLeader: 2\tReplicas: 2,1\tIsr: 2,1\n";
    let text = kraftscope_tools::import([("topics.txt", described.as_bytes())]).expect("a cluster").text;
    assert!(text.contains("\nreassign "), "{text}");
    assert_eq!(steps(&History::from_text(&text).expect("a run")), []);
    let acted = History::from_text(&(text + "elect carts-0\nrun 2s\n")).expect("a run");
    assert!(matches!(&calls(&acted)[..], [only] if only.starts_with("kafka-leader-election.sh")));
}
