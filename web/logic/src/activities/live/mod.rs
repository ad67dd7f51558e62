//! A live cluster with real clients. The page replays the cluster's run and forwards the user's actions to it.
//!
//! While the page shows the present, the playback controls drive the cluster: pausing freezes it, and every client
//! waits. Seeking back affects only the page, and the cluster keeps running. Acting in the past forks a private run.

use crate::model::activity::{Activity, Intent, OpenActivity, Permissions, Profile};
use crate::model::saved::SavedActivity;
use crate::model::{ActMsg, ActivityMsg, Context, Effect, Handover, Model, Notice, StepSize, TimeMsg};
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

impl Live {
    /// Notes what a message says about the cluster and its clients.
    fn take_status(&mut self, msg: &LiveMsg) {
        if matches!(msg, LiveMsg::Began(..) | LiveMsg::Advanced(..) | LiveMsg::Ended) {
            self.is_running = *msg != LiveMsg::Ended;
        }
        if let LiveMsg::Advanced(_, guests) = msg
            && *self.guests != *guests
        {
            self.guests = Rc::new(guests.clone());
        }
    }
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

    fn on_time(&mut self, cx: &mut Context, msg: TimeMsg) {
        if !control_cluster(cx, &msg) {
            cx.request_effects(|model| model.on_time(msg));
        }
    }

    fn on_act(&mut self, cx: &mut Context, msg: ActMsg) {
        match msg {
            // Real clients have seen the past, so it cannot change.
            ActMsg::Undo | ActMsg::Remove(_) | ActMsg::Move(..) | ActMsg::Switch(_)
                if cx.session.is_fed() =>
            {
                cx.notify(Notice::bad("live.seen", Vec::new()));
            }
            ActMsg::Line(line) if cx.session.follows() => {
                send_to_cluster(cx, line);
                cx.emit(Effect::Save);
            }
            msg => cx.request_effects(|model| model.on_act(msg)),
        }
    }

    /// Sends actions in the present to the cluster. In the past, they fork a private run.
    fn act(&mut self, cx: &mut Context, actions: Vec<Action>) {
        if cx.session.follows() {
            cx.close_menu();
            actions.iter().for_each(|action| send_to_cluster(cx, cx.session.line(action)));
        } else if cx.session.is_fed() {
            cx.session.part();
            cx.request(move |model| {
                model.perform(&actions, |_, args| {
                    Notice::good("live.alone", args).with_button("live.back", LiveMsg::Join)
                });
            });
        } else {
            cx.request(move |model| model.act_on_run(&actions));
        }
    }
}

impl ActivityMsg for LiveMsg {
    fn apply(self, model: &mut Model) -> Vec<Effect> {
        if let OpenActivity::Live(live) = model.bottom_mut() {
            live.take_status(&self);
        }
        let must_listen = match self {
            LiveMsg::Began(run, servers) => return begin_live(model, &run, &servers),
            LiveMsg::Advanced(news, _) => !hear(model, news),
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
    *model.bottom_mut() = Live { guests: Rc::default(), servers: "".into(), is_running: true }.into();
    model.welcome = false;
    model.playback.pause();
    model.panels.dock_open = true;
    model.panels.tab = crate::model::Tab::Clients;
}

/// The live cluster, even while another activity is shown above it.
pub fn cluster(model: &Model) -> Option<&Live> {
    model.stack().last()?.live()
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

fn begin_live(model: &mut Model, run: &str, servers: &str) -> Vec<Effect> {
    let mut session = match Session::load(run) {
        Ok(session) => session,
        Err(why) => return model.refuse(why),
    };
    session.listen();
    model.assets.forget();
    model.replace_session(session);
    model.dismiss_notice();
    if let OpenActivity::Live(live) = model.bottom_mut() {
        live.servers = servers.into();
    }
    Vec::new()
}

/// Returns whether the page still has the whole run.
fn hear(cx: &mut Context, news: FeedUpdate) -> bool {
    if cx.session.follows() {
        if news.held {
            cx.playback.pause()
        } else {
            cx.playback.play()
        }
        cx.player.pace = Pace::Constant(news.pace);
    }
    cx.session.feed().is_none_or(|feed| feed.hear(news))
}

/// Queues a command for the cluster.
fn queue_command(cx: &mut Context, what: String) {
    cx.outbox.push(Effect::Handover(Handover::SendToCluster(what)));
}

/// Applies a playback message to the cluster. Returns whether the message was handled.
fn control_cluster(cx: &mut Context, msg: &TimeMsg) -> bool {
    if !cx.session.follows() {
        return *msg == TimeMsg::ToEnd && cx.rejoin_feed();
    }
    let pace = |pace: Pace| format!("pace {}", pace.factor().min(1.0));
    let commands = match msg {
        TimeMsg::Toggle if cx.playback.is_playing() => "hold".into(),
        TimeMsg::Toggle | TimeMsg::Play => "go".into(),
        TimeMsg::Pause => "hold".into(),
        TimeMsg::Forward => match cx.step {
            StepSize::Action => "step".into(),
            StepSize::Message => "step message".into(),
            StepSize::Beat | StepSize::Notable => "step notable".into(),
        },
        TimeMsg::ForwardNotable => "step notable".into(),
        TimeMsg::SetPace(chosen) => pace(*chosen),
        TimeMsg::Faster => pace(cx.player.pace.shifted(true, true)),
        TimeMsg::Slower => pace(cx.player.pace.shifted(false, true)),
        TimeMsg::Until(condition) => {
            let known = conditions::of(cx.session.genesis().mode);
            let known = known.into_iter().find(|(name, _)| name == condition);
            format!("until {}", known.map_or(condition.as_str(), |(_, condition)| condition))
        }
        TimeMsg::ToEnd => return true,
        TimeMsg::SetStep(_) => return false,
        _ => {
            // Seeking back affects only this page.
            if let Some(feed) = cx.session.feed() {
                feed.follows = false;
            }
            cx.playback.pause();
            return false;
        }
    };
    cx.overlay = None;
    queue_command(cx, commands);
    true
}

fn send_to_cluster(cx: &mut Context, line: String) {
    cx.notify(Notice::good("live.said", vec![("action", line.clone())]));
    queue_command(cx, line);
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
