//! `ssh BROKER COMMAND`: the Linux tools that an operator runs on a broker's machine.
//!
//! Each prints the columns of the real tool that the simulator has a value for.

use super::machines::{device, state};
use super::shell::{base_name, class_command, run_command, tool_named};
use super::{LOOK, Printed, table};
use crate::logs::clock;
use crate::metrics::Metric;
use crate::shift::Shift;
use kraftscope_core::id::NodeId;
use kraftscope_core::replication::ReplicaDisk;
use kraftscope_core::time::Span;
use kraftscope_core::world::net::Link;

const COMMANDS: [&str; 8] = ["df", "du", "dmesg", "iostat", "journalctl", "smartctl", "systemctl", "top"];

/// The commands on this cluster's machines. `ping` exists only in a cluster with sites.
pub(super) fn commands(shift: &Shift) -> Vec<&'static str> {
    COMMANDS.into_iter().chain(has_sites(shift).then_some("ping")).collect()
}

fn has_sites(shift: &Shift) -> bool {
    !shift.history.genesis().sites.is_empty()
}

fn usage(shift: &Shift) -> String {
    format!(
        "Usage: ssh BROKER COMMAND. There is no interactive session. The commands are {}, and Kafka's tools.",
        commands(shift).join(", ")
    )
}

pub(super) fn ssh(shift: &mut Shift, words: &[String], is_piped: bool) -> Printed {
    let words: Vec<&str> = words.iter().map(String::as_str).filter(|word| *word != "sudo").collect();
    let [host, name, ref rest @ ..] = words[..] else {
        return if words == ["--help"] { Ok(usage(shift) + "\n") } else { Err(usage(shift)) };
    };
    let host = host.rsplit('@').next().unwrap_or(host);
    let has_flag = |flag| rest.iter().any(|word| word.starts_with('-') && word.contains(flag));
    let local = match (name, rest) {
        ("systemctl", [verb @ ("start" | "stop" | "restart" | "kill"), ..]) => vec!["machine", verb, host],
        ("dmesg", _) => vec!["machine", "dmesg", host],
        ("journalctl" | "tail" | "less", _) => {
            let count = rest.windows(2).find(|pair| pair[0] == "-n").unwrap_or_default();
            [&["logs", host], count].concat()
        }
        ("iostat", _) => return iostat(shift, shift.broker(host)?),
        ("systemctl", ["status", ..]) => return inspect(shift, host, service_status),
        ("df" | "lsblk", _) => {
            return inspect(shift, host, |shift, id| Ok(df(disk(shift, id)?, has_flag('h'))));
        }
        ("du", _) => {
            return inspect(shift, host, |shift, id| du(shift, id, rest, (has_flag('h'), has_flag('s'))));
        }
        ("smartctl", _) => return inspect(shift, host, |shift, id| smartctl(disk(shift, id)?, rest)),
        ("ping", _) if has_sites(shift) => {
            let name = rest.iter().find(|word| word.starts_with(char::is_alphabetic));
            let target = shift.broker(name.ok_or("Usage: ssh BROKER ping BROKER")?)?;
            return inspect(shift, host, |shift, id| Ok(ping(shift, id, target)));
        }
        ("top", _) => return top(shift, host),
        _ if base_name(name) == "kafka-run-class" => {
            let command = class_command(&rest.iter().map(|&word| word.to_owned()).collect::<Vec<_>>())?;
            return ssh(shift, &[vec![host.to_owned()], command].concat(), is_piped);
        }
        _ => match tool_named(name).map(|tool| tool.name) {
            Some("kafka-dump-log") => [&words[1..], &["--broker", host]].concat(),
            Some(tool) if tool.starts_with('k') => {
                shift.must_be_reachable(shift.broker(host)?)?;
                words[1..].to_vec()
            }
            _ => {
                return Err(format!(
                    "'{}' is not supported on a broker. {}",
                    words[1..].join(" "),
                    usage(shift)
                ));
            }
        },
    };
    run_command(shift, &local.into_iter().map(str::to_owned).collect::<Vec<_>>(), is_piped)
}

/// Takes a look at a machine.
fn inspect(shift: &mut Shift, host: &str, tool: impl FnOnce(&Shift, NodeId) -> Printed) -> Printed {
    let broker = shift.broker(host)?;
    shift.look();
    shift.must_be_reachable(broker)?;
    tool(shift, broker)
}

fn disk(shift: &Shift, broker: NodeId) -> Result<&ReplicaDisk, String> {
    shift.sim().world().slot(broker).map(|slot| slot.logs()).ok_or_else(|| format!("{broker} has no disks."))
}

/// A size in KiB, or with `-h` in the largest binary unit. Both are rounded up.
fn size(bytes: u64, is_human: bool) -> String {
    let unit = [('T', 40), ('G', 30), ('M', 20), ('K', 10)].into_iter().find(|(_, bits)| bytes >> bits > 0);
    match unit {
        _ if !is_human => bytes.div_ceil(1024).to_string(),
        None => bytes.to_string(),
        Some((letter, bits)) => match bytes.saturating_mul(10).div_ceil(1 << bits) {
            tenths @ ..100 => format!("{}.{}{letter}", tenths / 10, tenths % 10),
            tenths => format!("{}{letter}", tenths.div_ceil(10)),
        },
    }
}

fn df(disk: &ReplicaDisk, is_human: bool) -> String {
    let (broken, working): (Vec<_>, Vec<_>) = (0..).zip(&disk.dirs).partition(|(_, dir)| dir.broken);
    let errors = broken.iter().map(|(index, _)| format!("df: /data{}: Input/output error\n", index + 1));
    let rows = working.into_iter().map(|(index, dir)| {
        let used = disk.used(index);
        let of_size = |show: &dyn Fn(u64) -> String| dir.size.map_or_else(|| "-".to_owned(), show);
        [
            format!("/dev/{}", device(index)),
            of_size(&|total| size(total, is_human)),
            size(used, is_human),
            of_size(&|total| size(total.saturating_sub(used), is_human)),
            of_size(&|total| format!("{}%", (used * 100).div_ceil(total.max(1)))),
            format!("/data{}", index + 1),
        ]
    });
    let (total, free) = if is_human { ("Size", "Avail") } else { ("1K-blocks", "Available") };
    errors.chain([table(["Filesystem", total, "Used", free, "Use%", "Mounted on"], rows)]).collect()
}

/// Whether a path matches a pattern, each of whose parts may end in `*`.
fn matches(pattern: &str, path: &str) -> bool {
    let fits = |(part, name): (&str, &str)| {
        part.strip_suffix('*').map_or(part == name, |stem| name.starts_with(stem))
    };
    let parts = pattern.trim_end_matches('/').split('/');
    parts.clone().count() == path.split('/').count() && parts.zip(path.split('/')).all(fits)
}

fn du(shift: &Shift, broker: NodeId, words: &[&str], (is_human, is_summary): (bool, bool)) -> Printed {
    let mut patterns: Vec<&str> = words.iter().copied().filter(|word| word.starts_with('/')).collect();
    if patterns.is_empty() {
        patterns.push("/data*");
    }
    let is_named = |path: &str| patterns.iter().any(|pattern| matches(pattern, path));
    let disk = disk(shift, broker)?;
    let mut text = String::new();
    for index in 0..disk.dirs.len().max(1) as u8 {
        let root = format!("/data{}", index + 1);
        let logs = disk
            .logs_in(index)
            .map(|(id, log)| (format!("{root}/{}", shift.names.show(id)), log.disk_bytes()));
        let all = logs.chain([(root.clone(), disk.used(index))]);
        for (path, bytes) in all.filter(|(path, _)| is_named(path) || (is_named(&root) && !is_summary)) {
            text += &match disk.dirs.get(usize::from(index)) {
                Some(dir) if dir.broken => format!("du: cannot access '{path}': Input/output error\n"),
                _ => format!("{}\t{path}\n", size(bytes, is_human)),
            };
        }
    }
    if text.is_empty() {
        return Err(format!(
            "du: cannot access '{}': No such file or directory. Try du -sh /data*/*",
            patterns[0]
        ));
    }
    Ok(text)
}

/// Shows the dashboard's last sample, so it takes no time. The disks of a simulated broker share one queue.
fn iostat(shift: &Shift, broker: NodeId) -> Printed {
    shift.must_be_reachable(broker)?;
    let name = broker.to_string();
    let value = |metric| {
        shift
            .dashboard
            .latest(metric)
            .find(|sample| sample.0 == name)
            .and_then(|sample| sample.1)
            .unwrap_or(0.0)
    };
    let devices: Vec<String> = (0..disk(shift, broker)?.dirs.len().max(1) as u8).map(device).collect();
    let written = value(Metric::BytesIn) + value(Metric::ReplicationIn);
    let [read, written, busy] = [value(Metric::DiskRead) / 1024.0, written / 1024.0, value(Metric::DiskBusy)]
        .map(|number| format!("{number:.2}"));
    Ok(table(["Device", "rkB/s", "wkB/s", "%util"], [[devices.join("+"), read, written, busy]]))
}

/// A disk that is only slow passes, as a real one often does.
fn smartctl(disk: &ReplicaDisk, words: &[&str]) -> Printed {
    let only = words.iter().find_map(|word| word.strip_prefix("/dev/"));
    let all = 0..disk.dirs.len().max(1) as u8;
    let reports = all.clone().filter(|&index| only.is_none_or(|only| only == device(index))).map(|index| {
        let is_broken = disk.dirs.get(usize::from(index)).is_some_and(|dir| dir.broken);
        format!(
            "=== START OF READ SMART DATA SECTION (/dev/{}) ===\nSMART overall-health self-assessment test \
             result: {}\n",
            device(index),
            if is_broken { "FAILED!" } else { "PASSED" }
        )
    });
    Some(reports.collect::<String>()).filter(|text| !text.is_empty()).ok_or_else(|| {
        let known: Vec<String> = all.map(|index| format!("/dev/{}", device(index))).collect();
        format!("Smartctl open device failed: No such device. The disks are {}.", known.join(", "))
    })
}

/// Prints only the summary, as with `-q`. A machine answers even if Kafka is stopped on it.
fn ping(shift: &Shift, from: NodeId, to: NodeId) -> String {
    let genesis = shift.history.genesis();
    let net = shift.sim().net();
    let links = [Link { from, to }, Link { from: to, to: from }];
    let heading = format!("--- {to} ping statistics ---\n3 packets transmitted");
    if links.iter().any(|&link| net.is_cut(link)) || shift.must_be_reachable(to).is_err() {
        return format!("{heading}, 0 received, 100% packet loss\n");
    }
    let ends = [from, to].map(|node| genesis.site_name(node));
    let mut distances = genesis.sites.distances();
    let distance =
        distances.find(|&(one, other, _)| ends.contains(&Some(one)) && ends.contains(&Some(other)));
    let one_way = distance.map_or(*genesis.latency.range().start(), |(.., latency)| latency);
    let micros: u64 = links.iter().map(|&link| (one_way + net.state(link).delay).0).sum();
    format!("{heading}, 3 received, 0% packet loss\nrtt avg = {:.3} ms\n", micros as f64 / 1000.0)
}

fn service_status(shift: &Shift, broker: NodeId) -> Printed {
    let started = shift.sim().world().slot(broker).map(|slot| slot.started_at).unwrap_or_default();
    let active = match state(shift, broker) {
        "running" => {
            let seconds = shift.now.since(started).as_millis() / 1000;
            format!(
                "active (running) since Thu 2026-01-01 {} UTC; {}min {}s ago",
                clock(started),
                seconds / 60,
                seconds % 60
            )
        }
        "starting" => "activating (start)".to_owned(),
        _ => "inactive (dead)".to_owned(),
    };
    Ok(format!("● kafka.service - Apache Kafka\n     Active: {active}\n"))
}

fn top(shift: &mut Shift, host: &str) -> Printed {
    let busy = |shift: &Shift, broker| {
        shift
            .sim()
            .world()
            .machines
            .loads
            .get(&broker)
            .map_or(Span::ZERO, |load| load.requests.busy(shift.now))
    };
    let before = busy(shift, shift.broker(host)?);
    inspect(shift, host, |shift, broker| {
        let percent = 100.0 * busy(shift, broker).0.saturating_sub(before.0) as f64 / LOOK.0 as f64;
        let row = ["kafka".to_owned(), format!("{percent:.1}"), "java".to_owned()];
        Ok(format!(
            "top - {}\n{}# %CPU is the time spent on produce and fetch requests. Memory and other processes \
             are not simulated.\n",
            clock(shift.now),
            table(["USER", "%CPU", "COMMAND"], (state(shift, broker) != "stopped").then_some(row))
        ))
    })
}
