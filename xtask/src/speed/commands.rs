//! Times `live`, `import` and `grade` in several builds of the command, to see what optimising a crate for size costs.
//!
//! The parsers, the grader and the Kafka server are optimised for size, which compiles faster. Optimise one for speed if
//! it makes a command more than a fifth slower. To compare the two builds:
//!
//! ```sh
//! cargo build --release --package kraftscope-cli
//! cargo build --release --package kraftscope-cli --target-dir target/fast \
//!   --config profile.release.opt-level=3 --config profile.release.package.kraftscope-cli.opt-level=3
//! cargo xtask speed --commands target/fast/release/kraftscope target/release/kraftscope
//! ```
use anyhow::{Context, Result, ensure};
use launch::Prerequisite;
use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Instant;
use xtask::shell;

/// Each ratio is the median of this many turns.
const TURNS: usize = 5;
/// The records that kcat writes and reads back.
const RECORDS: usize = 100_000;

/// Runs a build on the files in a folder.
type Workload = fn(&str, &Path) -> Result<()>;

const WORKLOADS: [(&str, Workload); 7] = [
    ("import", import),
    ("grade", grade),
    ("live", |program, folder| live(program, folder, "none")),
    ("live, gzip", |program, folder| live(program, folder, "gzip")),
    ("live, snappy", |program, folder| live(program, folder, "snappy")),
    ("live, lz4", |program, folder| live(program, folder, "lz4")),
    ("live, zstd", |program, folder| live(program, folder, "zstd")),
];

/// Prints the first build's time for each workload, and the time of each other build as a multiple of it.
pub(super) fn run(programs: &[String]) -> Result<()> {
    ensure!(programs.len() > 1, "--commands needs the paths of at least two builds of `kraftscope`");
    Prerequisite::KCAT.check().map_err(anyhow::Error::msg)?;
    let folder = shell::target_dir()?.join("speed");
    write_inputs(&folder)?;
    for (name, workload) in WORKLOADS {
        let seconds = |program: &String| {
            let started = Instant::now();
            workload(program, &folder).map(|()| started.elapsed().as_secs_f64())
        };
        let turn = |_| programs.iter().map(seconds).collect::<Result<Vec<f64>>>();
        let turns = (0..TURNS).map(turn).collect::<Result<Vec<_>>>()?;
        print!("{name:<14}{} s", super::spread(turns.iter().map(|turn| turn[0])));
        for build in 1..programs.len() {
            print!("   {}", super::spread(turns.iter().map(|turn| turn[build] / turn[0])));
        }
        println!();
    }
    Ok(())
}

fn write_inputs(folder: &Path) -> Result<()> {
    let mut topics = String::new();
    for topic in 0..20 {
        topics += &format!("Topic: t{topic}\tPartitionCount: 50\tReplicationFactor: 3\tConfigs: \n");
        for partition in 0..50 {
            let [leader, second, third] = [0, 1, 2].map(|replica| (partition + replica) % 12 + 1);
            let replicas = format!("{leader},{second},{third}");
            topics += &format!("\tTopic: t{topic}\tPartition: {partition}\tLeader: {leader}");
            topics += &format!("\tReplicas: {replicas}\tIsr: {replicas}\n");
        }
    }
    shell::write(&folder.join("topics.txt"), topics)?;
    shell::write(&folder.join("cluster.txt"), "brokers 3\ntopic orders partitions 1 replicas 3\n")?;
    let records: String = (0..RECORDS).map(|number| format!("{:>99}\n", number * number)).collect();
    shell::write(&folder.join("records.txt"), records)
}

/// Imports 12 brokers and 1,000 partitions.
fn import(program: &str, folder: &Path) -> Result<()> {
    shell::output(shell::command(program).arg("import").arg(folder.join("topics.txt"))).map(drop)
}

/// Grades an answer to every challenge and lesson.
fn grade(program: &str, _: &Path) -> Result<()> {
    let files = ["teaching/grading/tests/answers/task.txt", "teaching/grading/tests/answers/at-once.txt"];
    shell::output(shell::command(program).arg("grade").args(files)).map(drop)
}

/// Starts a cluster, and writes and reads records with this compression.
fn live(program: &str, folder: &Path, codec: &str) -> Result<()> {
    let mut command = shell::command(program);
    command.args(["live", "--no-page", "--exit-on-eof"]).arg(folder.join("cluster.txt"));
    let mut cluster = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null()).spawn()?;
    let mut lines = BufReader::new(cluster.stdout.take().context("no output")?).lines().map_while(Result::ok);
    let servers = lines.find_map(|line| Some(line.strip_prefix("bootstrap.servers=")?.to_owned()));
    let servers = servers.context("`kraftscope live` printed no address")?;
    let kcat = |args: &[&str]| {
        shell::output(
            Command::new("kcat")
                .args(["-b", &servers, "-t", "orders", "-p", "0"])
                .args(args)
                .current_dir(folder),
        )
    };
    kcat(&["-P", "-z", codec, "-l", "records.txt"])?;
    let read = kcat(&["-C", "-o", "0", "-e", "-c", &RECORDS.to_string()])?.lines().count();
    cluster.kill()?;
    cluster.wait()?;
    ensure!(read == RECORDS, "kcat read {read} of {RECORDS} records");
    Ok(())
}
