//! A live cluster with real clients. The page replays the cluster's run and forwards the user's actions to it.
//!
//! While the page shows the present, the playback controls drive the cluster: pausing freezes it, and every client
//! waits. Seeking back affects only the page, and the cluster keeps running. Acting in the past forks a private run.

use crate::model::activity::{Activity, Hooks, Intent, Permissions, Profile};
use crate::model::saved::SavedActivity;
use crate::model::{ActMsg, ActivityMsg, Effect, Handover, Model, Notice, StepSize, TimeMsg};
use crate::run::conditions;
use crate::run::player::Pace;
use crate::run::session::{FeedUpdate, Session};
use kraftscope_core::id::NodeId;
use kraftscope_core::world::action::Action;
use std::rc::Rc;

/// Messages for the live cluster.
#[derive(Clone, Debug, PartialEq)]
pub enum LiveMsg {
    /// The cluster sent the start of its run, and its bootstrap servers.
    Began(String, String),
    /// The run has advanced, and its clients have this status.
    Advanced(FeedUpdate, Vec<LiveClient>),
    /// The cluster rejected a command for this reason.
    Refused(String),
    /// The cluster has shut down.
    Ended,
    /// Return to the cluster's present.
    Join,
}

/// The latest status of the real client in a slot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LiveClient {
    /// The simulated client that represents the real client.
    pub seat: NodeId,
    /// The client's last request and its outcome.
    pub summary: String,
    /// Whether the outcome was an error.
    pub bad: bool,
}

/// The page's state for the live cluster, apart from its run.
#[derive(Clone, Debug, PartialEq)]
pub struct Live {
    /// The connected clients.
    pub guests: Rc<Vec<LiveClient>>,
    /// The bootstrap servers.
    pub servers: Rc<str>,
    /// Whether the cluster is still running.
    is_running: bool,
}

/// How the displayed run relates to the live cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LiveStatus {
    /// The cluster's run has not arrived yet.
    Waiting,
    /// The page shows the present, and the cluster is running.
    Running,
    /// The page shows the present, and the cluster is paused, so every client waits.
    Held,
    /// The page shows the cluster's past.
    Past,
    /// The page shows a private run.
    Detached,
    /// The cluster has shut down, and its run is now the user's own.
    Ended,
}

impl Activity for Live {
    fn permissions(&self, model: &Model) -> Permissions<'_> {
        Permissions::without_excursions(model)
    }

    fn profile(&self) -> Profile<'_> {
        Profile { is_live: true, ..Profile::default() }
    }

    fn save(&self, _: &Model) -> SavedActivity {
        // The cluster keeps the run.
        SavedActivity::default()
    }

    fn hooks(&self) -> Hooks {
        Hooks {
            on_time: |model, msg| if control_cluster(model, &msg) { Vec::new() } else { model.on_time(msg) },
            on_act,
            act,
            ..Hooks::USUAL
        }
    }
}

impl ActivityMsg for LiveMsg {
    fn apply(self, model: &mut Model) -> Vec<Effect> {
        let is_running = self != LiveMsg::Ended;
        if let (Some(live), LiveMsg::Began(..) | LiveMsg::Advanced(..) | LiveMsg::Ended) =
            (model.bottom_mut().get_mut::<Live>(), &self)
        {
            live.is_running = is_running;
        }
        let must_listen = match self {
            LiveMsg::Began(run, servers) => return begin_live(model, &run, servers),
            LiveMsg::Advanced(news, guests) => !hear(model, news, guests),
            LiveMsg::Refused(why) => return model.refuse(why),
            LiveMsg::Ended => {
                model.session.part();
                model.playback.pause();
                false
            }
            LiveMsg::Join => !model.rejoin_feed(),
        };
        Vec::from_iter(must_listen.then_some(Effect::Handover(Handover::Listen)))
    }

    fn intent(&self) -> Intent<'_> {
        Intent::Stay
    }
}

/// Makes the page wait for the run of a live cluster.
pub fn wait_for_cluster(model: &mut Model) {
    model.replace_sandbox(Live { guests: Rc::default(), servers: "".into(), is_running: true });
    model.welcome = false;
    model.playback.pause();
    model.panels.dock_open = true;
    model.panels.tab = crate::model::Tab::Clients;
}

/// The live cluster, even while another activity is shown above it.
pub fn cluster(model: &Model) -> Option<&Live> {
    model.stack().last()?.get()
}

/// How the displayed run relates to the live cluster, if the page was opened on one.
pub fn live_status(model: &Model) -> Option<LiveStatus> {
    let live = cluster(model)?;
    Some(match (model.session.is_fed(), model.session.follows()) {
        _ if live.servers.is_empty() && live.is_running => LiveStatus::Waiting,
        (false, _) if !live.is_running => LiveStatus::Ended,
        (false, _) => LiveStatus::Detached,
        (true, false) => LiveStatus::Past,
        (true, true) if model.playback.is_playing() => LiveStatus::Running,
        (true, true) => LiveStatus::Held,
    })
}

fn begin_live(model: &mut Model, run: &str, servers: String) -> Vec<Effect> {
    let mut session = match Session::load(run) {
        Ok(session) => session,
        Err(why) => return model.refuse(why),
    };
    session.listen();
    model.assets.forget();
    model.replace_session(session);
    model.dismiss_notice();
    if let Some(live) = model.bottom_mut().get_mut::<Live>() {
        live.servers = servers.as_str().into();
    }
    Vec::new()
}

/// Returns whether the page still has the whole run.
fn hear(model: &mut Model, news: FeedUpdate, guests: Vec<LiveClient>) -> bool {
    if let Some(live) = model.bottom_mut().get_mut::<Live>().filter(|live| *live.guests != guests) {
        live.guests = Rc::new(guests);
    }
    if model.session.follows() {
        if news.held {
            model.playback.pause()
        } else {
            model.playback.play()
        }
        model.player.pace = Pace::Constant(news.pace);
    }
    model.session.feed().is_none_or(|feed| feed.hear(news))
}

/// Queues a command for the cluster.
fn queue_command(model: &mut Model, what: String) {
    model.outbox.push(Effect::Handover(Handover::SendToCluster(what)));
}

/// Applies a playback message to the cluster. Returns whether the message was handled.
fn control_cluster(model: &mut Model, msg: &TimeMsg) -> bool {
    if !model.session.follows() {
        return *msg == TimeMsg::ToEnd && model.rejoin_feed();
    }
    let pace = |pace: Pace| format!("pace {}", pace.factor().min(1.0));
    let commands = match msg {
        TimeMsg::Toggle if model.playback.is_playing() => "hold".into(),
        TimeMsg::Toggle | TimeMsg::Play => "go".into(),
        TimeMsg::Pause => "hold".into(),
        TimeMsg::Forward => match model.step {
            StepSize::Action => "step".into(),
            StepSize::Message => "step message".into(),
            StepSize::Beat | StepSize::Notable => "step notable".into(),
        },
        TimeMsg::ForwardNotable => "step notable".into(),
        TimeMsg::SetPace(chosen) => pace(*chosen),
        TimeMsg::Faster => pace(model.player.pace.shifted(true)),
        TimeMsg::Slower => pace(model.player.pace.shifted(false)),
        TimeMsg::Until(condition) => {
            let known = conditions::of(model.session.genesis().mode);
            let known = known.into_iter().find(|(name, _)| name == condition);
            format!("until {}", known.map_or(condition.as_str(), |(_, condition)| condition))
        }
        TimeMsg::ToEnd => return true,
        TimeMsg::SetStep(_) => return false,
        _ => {
            // Seeking back affects only this page.
            if let Some(feed) = model.session.feed() {
                feed.follows = false;
            }
            model.playback.pause();
            return false;
        }
    };
    model.overlay = None;
    queue_command(model, commands);
    true
}

fn on_act(model: &mut Model, msg: ActMsg) -> Vec<Effect> {
    match msg {
        // Real clients have seen the past, so it cannot change.
        ActMsg::Undo | ActMsg::Remove(_) | ActMsg::Move(..) | ActMsg::Switch(_) if model.session.is_fed() => {
            model.notify(Notice::bad("live.seen", Vec::new()));
            Vec::new()
        }
        ActMsg::Line(line) if model.session.follows() => {
            send_to_cluster(model, line);
            vec![Effect::Save]
        }
        msg => model.on_act(msg),
    }
}

/// Sends actions in the present to the cluster. In the past, they fork a private run.
fn act(model: &mut Model, actions: &[Action]) {
    if model.session.follows() {
        model.close_menu();
        actions.iter().for_each(|action| send_to_cluster(model, model.session.line(action)));
    } else if model.session.is_fed() {
        model.session.part();
        model.perform(actions, |_, args| {
            Notice::good("live.alone", args).with_button("live.back", LiveMsg::Join)
        });
    } else {
        model.act_on_run(actions);
    }
}

fn send_to_cluster(model: &mut Model, line: String) {
    model.notify(Notice::good("live.said", vec![("action", line.clone())]));
    queue_command(model, line);
}

#[cfg(test)]
mod tests {
    use super::*;

    fn page() -> Model {
        let mut model = Model::sample();
        wait_for_cluster(&mut model);
        assert_eq!(live_status(&model), Some(LiveStatus::Waiting));
        model.update(LiveMsg::Began("brokers 2\n".into(), "127.0.0.1:9092".into()).into());
        let news = r#"{"event":3,"time":9000000,"pace":1,"held":false,"first":0,"lines":[]}"#;
        model.update(LiveMsg::Advanced(serde_json::from_str(news).expect("an update"), Vec::new()).into());
        model.pass(1e6, || true);
        assert_eq!((live_status(&model), model.session.event().0), (Some(LiveStatus::Running), 3));
        model
    }

    #[test]
    fn actions_in_the_present_are_sent_to_the_cluster() {
        let mut model = page();
        let commands = |effects: Vec<Effect>| -> Vec<String> {
            let words = effects.into_iter().filter_map(|effect| match effect {
                Effect::Handover(Handover::SendToCluster(what)) => Some(what),
                _ => None,
            });
            words.collect()
        };
        assert_eq!(commands(model.update(TimeMsg::Toggle.into())), ["hold"]);
        assert_eq!(commands(model.update(TimeMsg::Forward.into())), ["step notable"]);
        model.update(TimeMsg::SetStep(StepSize::Action).into());
        assert_eq!(commands(model.update(TimeMsg::Forward.into())), ["step"]);
        assert_eq!(commands(model.update(TimeMsg::SetPace(Pace::Constant(100.0)).into())), ["pace 1"]);
        assert_eq!(commands(model.update(ActMsg::Line("crash broker-1".into()).into())), ["crash broker-1"]);
        assert_eq!(model.session.event().0, 3, "only the live cluster advances the run");
        model.update(ActMsg::Undo.into());
        assert!(model.refusal().is_some());
    }

    #[test]
    fn seeking_back_is_local_and_the_run_remains_after_the_cluster_ends() {
        let mut model = page();
        model.update(TimeMsg::SetStep(StepSize::Action).into());
        assert_eq!(model.update(TimeMsg::Back.into()), [Effect::Save]);
        assert_eq!((live_status(&model), model.session.event().0), (Some(LiveStatus::Past), 2));
        model.update(LiveMsg::Join.into());
        assert_eq!(live_status(&model), Some(LiveStatus::Running));
        model.update(LiveMsg::Ended.into());
        assert_eq!(live_status(&model), Some(LiveStatus::Ended));
        model.update(TimeMsg::Forward.into());
        model.update(TimeMsg::Forward.into());
        assert!(model.session.event().0 > 3, "the run continues locally");
        model.update(LiveMsg::Refused("no such broker".into()).into());
        assert!(model.refusal().is_some());
    }
}
