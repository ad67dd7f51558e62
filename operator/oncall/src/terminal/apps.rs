//! Stopping, scaling and reconfiguring the applications that use the cluster.

use super::args::Args;
use super::machines::{is_running, state};
use super::{Printed, Tool, table};
use crate::damage::group_of;
use crate::incident::App;
use crate::metrics::name_of;
use crate::shift::Shift;
use kraftscope_core::config::{Acks, Group, Scope, Setting, settings};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::node::Command;
use kraftscope_core::process::Process;
use kraftscope_core::world::action::{Action, Change, parse_acks, show_acks};
use kraftscope_core::world::limits::parse_setting;

pub(super) const APP: Tool = Tool {
    name: "app",
    about: "Shows, restarts and reconfigures the applications and automated jobs.",
    options: &[
        ("list", "Every application, with its topics, group and instances."),
        ("status APP", "Its instances and its client settings."),
        ("stop APP", "Stops all instances, or pauses a job."),
        ("start APP", "Starts the instances that were running, or resumes a job."),
        ("restart APP", "Stops and starts it."),
        ("scale APP COUNT", "Runs this many instances."),
        ("set APP KEY=VALUE...", "Changes client settings, such as max.poll.records=100, and restarts it."),
    ],
    run: app,
};

/// The settings that an application can change.
pub(super) fn client_settings() -> impl Iterator<Item = &'static Setting> {
    settings()
        .iter()
        .filter(|setting| setting.scope == Scope::Client && !setting.key.starts_with("kraftscope."))
}

fn app(shift: &mut Shift, args: &Args) -> Printed {
    let words = args.word_list();
    let (verb, name, rest) = match words[..] {
        [] | ["list" | "status"] => return Ok(list(shift)),
        [verb, name, ref rest @ ..] => (verb, name, rest),
        _ => return Err(args.usage("Expected a subcommand and an application.")),
    };
    if let Some(job) = shift.job_named(name) {
        return control_job(shift, job, verb);
    }
    let app = shift.app(name)?;
    let running: Vec<NodeId> = app.nodes.iter().copied().filter(|&node| is_running(shift, node)).collect();
    let usual =
        shift.workstation.instances.get(name).map_or(&app.nodes[..], |&count| &app.nodes[..count]).to_vec();
    match (verb, rest) {
        ("status" | "describe" | "config", []) => return Ok(status(shift, &app)),
        ("stop" | "start" | "restart", []) => {
            shift.set_stopped(name, verb == "stop");
            if verb != "start" {
                shift.stop(&running)?;
            }
            if verb != "stop" {
                shift.start_stopped(&usual)?;
            }
        }
        ("scale", [count]) => {
            let count = count.parse::<usize>().ok().filter(|&count| count <= app.nodes.len());
            let count =
                count.ok_or_else(|| format!("{name} can run from 0 to {} instances.", app.nodes.len()))?;
            shift.workstation.instances.insert(app.name.clone(), count.max(1));
            shift.set_stopped(name, count == 0);
            shift.stop(&app.nodes[count..]).and_then(|()| shift.start_stopped(&app.nodes[..count]))?;
        }
        ("set", [_, ..]) => {
            configure(shift, &app, rest)?;
            shift.stop(&running).and_then(|()| shift.start_stopped(&running))?;
        }
        _ => {
            return Err(args.usage(&format!("'{}' is not a subcommand with its arguments.", words.join(" "))));
        }
    }
    let count = app.nodes.iter().filter(|&&node| is_running(shift, node)).count();
    Ok(format!("{name}: instances running or starting: {count}\n"))
}

impl Shift {
    pub(super) fn app(&self, name: &str) -> Result<App, String> {
        self.incident.apps.iter().find(|app| app.name == name).cloned().ok_or_else(|| {
            let known: Vec<&str> = self.incident.apps.iter().map(|app| app.name.as_str()).collect();
            format!("There is no application '{name}'. The applications are {}.", known.join(", "))
        })
    }
}

/// Applies `KEY=VALUE` pairs to every instance, if the result is a valid configuration.
fn configure(shift: &mut Shift, app: &App, pairs: &[&str]) -> Result<(), String> {
    let first = app.nodes[0];
    let mut actions = Vec::new();
    let mut result = shift.sim().settings_of(first);
    for pair in pairs.iter().flat_map(|pairs| pairs.split(',')) {
        let (key, value) = pair.split_once('=').ok_or_else(|| format!("'{pair}': expected KEY=VALUE"))?;
        if key == "acks" && first.kind() == NodeKind::Producer {
            let acks: Acks = parse_acks(value)?;
            let running = app.nodes.iter().filter(|&&node| shift.sim().world().process(node).is_some());
            actions.extend(running.map(|&node| Action::Call(node, Command::SetAcks(acks))));
            continue;
        }
        if client_settings().all(|setting| setting.key != key) {
            return Err(format!(
                "'{key}' is not a client setting that is simulated. 'app status {}' lists them.",
                app.name
            ));
        }
        result.set(key, value).map_err(|error| error.to_string())?;
        let (key, value) = parse_setting(first.kind(), key, value)?;
        actions.extend(app.nodes.iter().map(|&node| Action::Configure(Change::Setting(node, key, value))));
    }
    if result.heartbeat_interval >= result.session_timeout {
        return Err(
            "IllegalArgumentException: Heartbeat must be set lower than the session timeout".to_owned()
        );
    }
    result.validate().map_err(|error| format!("ConfigException: {error}"))?;
    shift.change(actions)
}

fn control_job(shift: &mut Shift, job: usize, verb: &str) -> Printed {
    let name = shift.incident.jobs[job].name.clone();
    match verb {
        "stop" => shift.jobs[job].1 = None,
        "start" | "restart" => shift.jobs[job].1 = Some(shift.now),
        "status" => shift.look(),
        _ => {
            return Err(format!(
                "{name} is a job. It supports status, stop and start; 'logs {name}' shows what it does."
            ));
        }
    }
    shift.set_stopped(&name, shift.jobs[job].1.is_none());
    shift.workstation.actions += u32::from(verb != "status");
    Ok(format!("{name} is {}.\n", if shift.jobs[job].1.is_some() { "running" } else { "paused" }))
}

fn list(shift: &mut Shift) -> String {
    shift.look();
    let genesis = shift.history.genesis();
    let apps = shift.incident.apps.iter().map(|app| {
        let first = app.nodes[0];
        let index = usize::from(app.nodes[0].number()).saturating_sub(1);
        let (kind, topics) = match first.kind() {
            NodeKind::Producer => ("producer", genesis.producers.get(index).map(|spec| &spec.topics)),
            _ => ("consumer", genesis.consumers.get(index).map(|spec| &spec.topics)),
        };
        let topics: Vec<&str> = topics.into_iter().flatten().map(|topic| topic.as_str()).collect();
        let group = group_of(shift.sim(), first).map_or_else(|| "-".to_owned(), |group| group.to_string());
        let running = app.nodes.iter().filter(|&&node| is_running(shift, node)).count();
        [
            app.name.clone(),
            kind.to_owned(),
            topics.join(","),
            group,
            format!("{running} (at most {})", app.nodes.len()),
        ]
    });
    let jobs = shift.incident.jobs.iter().zip(&shift.jobs).map(|(job, (_, due))| {
        [job.name.as_str(), "job", "-", "-", if due.is_some() { "running" } else { "paused" }]
            .map(str::to_owned)
    });
    table(["APP (CLIENT-ID)", "KIND", "TOPICS", "GROUP", "INSTANCES"], apps.chain(jobs))
}

fn status(shift: &mut Shift, app: &App) -> String {
    shift.look();
    let rows =
        app.nodes.iter().map(|&node| [name_of(&shift.incident.apps, node), state(shift, node).to_owned()]);
    let mut own = shift.sim().settings_of(app.nodes[0]);
    let slot = shift.sim().world().slot(app.nodes[0]);
    let mut extra = String::new();
    match slot.and_then(|slot| slot.process.as_ref().or(slot.disk.client.as_deref())) {
        Some(Process::Producer(producer)) => {
            extra.extend(
                producer
                    .spec
                    .transactional
                    .map(|transactional| format!("  transactional.id = {}\n", transactional.id)),
            );
            let _ = own.set("acks", show_acks(producer.acks));
        }
        Some(Process::Consumer(consumer)) if consumer.reads_committed() => {
            drop(own.set("isolation.level", "read_committed"))
        }
        _ => {}
    }
    let is_producer = app.nodes[0].kind() == NodeKind::Producer;
    let relevant = client_settings().filter(|setting| (setting.group == Group::Producer) == is_producer);
    let has_group = is_producer || group_of(shift.sim(), app.nodes[0]).is_some();
    if !has_group {
        extra += "  group.id = null (the application assigns its partitions and seeks to their beginning)\n";
    }
    let relevant = relevant.filter(|definition| {
        has_group || (definition.group == Group::Consumer && definition.key != "auto.offset.reset")
    });
    let lines = relevant
        .filter_map(|setting| Some(format!("  {} = {}\n", setting.key, setting.show(own.get(setting.key)?))));
    format!("{}\nConfig values:\n{}{extra}", table(["INSTANCE", "STATE"], rows), lines.collect::<String>())
}
