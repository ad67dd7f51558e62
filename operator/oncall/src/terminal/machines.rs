//! Stopping, starting and replacing brokers' machines.

use super::args::Args;
use super::{Printed, Tool, short, table};
use crate::logs::clock;
use crate::shift::Shift;
use kraftscope_core::id::NodeId;
use kraftscope_core::node::{Command, Loss};
use kraftscope_core::time::Span;
use kraftscope_core::world::action::{Action, Change};
use kraftscope_core::world::limits::Limit;

/// How long a graceful stop may take before the process is killed.
const STOP_TIMEOUT_SECONDS: u32 = 30;
/// How long it takes to get a new machine or disk.
const PROVISIONING: Span = Span::secs(90);

pub(super) const MACHINE: Tool = Tool {
    name: "machine",
    about: "Shows, restarts and replaces the brokers' machines.",
    options: &[
        ("list", "The state, zone and disks of every machine."),
        ("status BROKER", "The same for one machine."),
        ("dmesg BROKER", "The kernel's errors."),
        ("stop BROKER", "Stops Kafka with a controlled shutdown."),
        ("start BROKER", "Starts Kafka."),
        ("restart BROKER", "Stops Kafka gracefully and starts it again."),
        ("kill BROKER", "Kills Kafka with SIGKILL."),
        (
            "replace BROKER",
            "Replaces the machine with a new one that has empty disks. Takes about two minutes.",
        ),
        (
            "replace-disk BROKER DIR",
            "Replaces the disk under one log directory, such as /data2, and restarts Kafka.",
        ),
        ("grow-disk BROKER", "Enlarges the disks by a quarter. You can do this only once."),
    ],
    run: machine,
};

fn machine(shift: &mut Shift, args: &Args) -> Printed {
    let (verb, broker, dir) = match args.word_list()[..] {
        [] | ["list" | "status"] => return Ok(list(shift, None)),
        [verb, name] => (verb, shift.broker(name)?, None),
        ["replace-disk", name, dir] => ("replace-disk", shift.broker(name)?, Some(dir)),
        _ => return Err(args.usage("Expected a subcommand and a broker.")),
    };
    if verb != "status" {
        shift.must_be_reachable(broker)?;
    }
    match verb {
        "status" => return Ok(list(shift, Some(broker))),
        "dmesg" => return Ok(kernel_errors(shift, broker)),
        "start" if is_running(shift, broker) => {
            return Err(format!("Kafka is already {} on {broker}.", state(shift, broker)));
        }
        "stop" | "kill" if !is_running(shift, broker) => {
            return Err(format!("Kafka is not running on {broker}."));
        }
        "start" => shift.change([Action::Start(broker)])?,
        "stop" => shift.stop(&[broker])?,
        "kill" => shift.change([Action::Crash(broker, Loss::Nothing)])?,
        "restart" => shift.stop(&[broker]).and_then(|()| shift.start_stopped(&[broker]))?,
        "replace" => replace(shift, broker, None)?,
        "replace-disk" => replace(shift, broker, Some(log_dir(shift, broker, dir)?))?,
        "grow-disk" => return grow(shift, broker),
        _ => return Err(args.usage(&format!("'{verb}' is not a subcommand."))),
    }
    Ok(format!("{}: Kafka is {} on {broker}.\n", clock(shift.now), state(shift, broker)))
}

pub(super) fn is_running(shift: &Shift, node: NodeId) -> bool {
    shift.sim().world().process(node).is_some() || shift.sim().is_starting(node)
}

pub(super) fn state(shift: &Shift, node: NodeId) -> &'static str {
    match (shift.sim().is_starting(node), is_running(shift, node)) {
        (true, _) => "starting",
        (false, true) => "running",
        (false, false) => "stopped",
    }
}

fn outage(shift: &Shift, broker: NodeId) -> Option<String> {
    let alert = shift.alerted?;
    let mut outages = shift.incident.outages.iter().filter(|outage| outage.broker == broker);
    let found = outages.find(|outage| (alert + outage.from..alert + outage.until).contains(&shift.now))?;
    Some(found.reason.replace("{until}", &clock(alert + found.until)))
}

/// The name of the disk under the log directory with this index, such as `sdb`.
pub(super) fn device(dir: u8) -> String {
    format!("sd{}", char::from(b'b' + dir))
}

impl Shift {
    pub(super) fn must_be_reachable(&self, broker: NodeId) -> Result<(), String> {
        outage(self, broker).map_or(Ok(()), |reason| Err(format!("{broker} is unreachable: {reason}")))
    }

    /// Stops processes gracefully, and kills those that take too long or are still starting.
    pub(super) fn stop(&mut self, nodes: &[NodeId]) -> Result<(), String> {
        let alive = |shift: &Shift| -> Vec<NodeId> {
            nodes.iter().copied().filter(|&node| shift.sim().world().process(node).is_some()).collect()
        };
        self.change(alive(self).into_iter().map(|node| Action::Call(node, Command::ShutDown)))?;
        for _ in 0..STOP_TIMEOUT_SECONDS {
            if !alive(self).is_empty() {
                self.pass(Span::secs(1));
            }
        }
        let left: Vec<NodeId> = nodes.iter().copied().filter(|&node| is_running(self, node)).collect();
        self.change(left.into_iter().map(|node| Action::Crash(node, Loss::Nothing)))
    }

    /// Starts those of these processes that are not running or starting.
    pub(super) fn start_stopped(&mut self, nodes: &[NodeId]) -> Result<(), String> {
        let stopped: Vec<NodeId> = nodes.iter().copied().filter(|&node| !is_running(self, node)).collect();
        self.change(stopped.into_iter().map(Action::Start))
    }
}

/// The index of the directory named `/data2` or `2`.
fn log_dir(shift: &Shift, broker: NodeId, name: Option<&str>) -> Result<u8, String> {
    let count = shift.sim().world().slot(broker).map_or(1, |slot| slot.logs().dirs.len().max(1)) as u8;
    let number = name.map_or((count == 1).then_some(1), |name| name.trim_start_matches("/data").parse().ok());
    let known = || (1..=count).map(|number| format!("/data{number}")).collect::<Vec<_>>().join(", ");
    let number = number.filter(|number| (1..=count).contains(number));
    number
        .map(|number| number - 1)
        .ok_or_else(|| format!("Name one of the log directories of {broker}: {}.", known()))
}

/// Replaces one disk or the whole machine. New hardware has the limits that the cluster was built with.
fn replace(shift: &mut Shift, broker: NodeId, dir: Option<u8>) -> Result<(), String> {
    shift.stop(&[broker])?;
    shift.change([match dir {
        Some(dir @ 1..) => Action::ReplaceDir(broker, dir),
        _ => Action::ReplaceDisk(broker),
    }])?;
    let limits: Vec<_> = shift.history.genesis().nodes.limits_of(broker).collect();
    let differs = |&(limit, value): &(Limit, u64)| {
        let is_replaced = dir.is_none() || limit == Limit::DiskSpeed;
        is_replaced && shift.sim().world().machines.configs.limit(broker, limit) != Some(value)
    };
    let reset: Vec<_> = limits.into_iter().filter(differs).collect();
    shift.change(
        reset.into_iter().map(|(limit, value)| Action::Configure(Change::Limit(broker, limit, value))),
    )?;
    shift.pass(PROVISIONING);
    shift.start_stopped(&[broker])
}

fn kernel_errors(shift: &mut Shift, broker: NodeId) -> String {
    shift.look();
    let dirs = shift.sim().world().slot(broker).into_iter().flat_map(|slot| (0..).zip(&slot.logs().dirs));
    let error = |(index, _)| {
        let device = device(index);
        let number = index + 1;
        format!(
            "I/O error, dev {device}, op WRITE\nXFS ({device}): Shutting down filesystem on /data{number}\n"
        )
    };
    let errors: String = dirs.filter(|(_, dir)| dir.broken).map(error).collect();
    if errors.is_empty() { "No kernel errors since boot.\n".to_owned() } else { errors }
}

fn grow(shift: &mut Shift, broker: NodeId) -> Printed {
    let size = shift
        .sim()
        .world()
        .machines
        .configs
        .limit(broker, Limit::DiskSize)
        .ok_or("These disks have no size limit.")?;
    if !shift.workstation.grown.insert(broker) {
        return Err(format!(
            "The disks of {broker} have been resized recently. The next resize is possible in six hours."
        ));
    }
    let size = size + size / 4;
    shift.change([Action::Configure(Change::Limit(broker, Limit::DiskSize, size))])?;
    Ok(format!("The disks of {broker} now hold {}B.\n", short(size as f64)))
}

fn list(shift: &mut Shift, only: Option<NodeId>) -> String {
    shift.look();
    let world = shift.sim().world();
    let genesis = shift.history.genesis();
    let rows = genesis.broker_ids().filter(|&id| only.is_none_or(|only| only == id)).filter_map(|id| {
        let disk = world.slot(id)?.logs();
        let dirs = (0..).zip(&disk.dirs).map(|(index, dir)| {
            let used = short(disk.used(index) as f64);
            let size = dir.size.map_or_else(|| "?".to_owned(), |size| short(size as f64));
            format!(
                "/data{} {}",
                index + 1,
                if dir.broken { "I/O error".to_owned() } else { format!("{used}B of {size}B") }
            )
        });
        let rack = genesis
            .site_name(id)
            .or(genesis.rack_name(id))
            .map_or_else(|| "-".to_owned(), |name| name.to_string());
        Some(match outage(shift, id) {
            Some(reason) => [id.to_string(), rack, "unreachable".to_owned(), reason],
            None => [id.to_string(), rack, state(shift, id).to_owned(), dirs.collect::<Vec<_>>().join(", ")],
        })
    });
    table(["MACHINE", "ZONE", "KAFKA", "DISKS"], rows)
}
