//! Whole clusters for tests, either driven by scenario lines or monitored event by event.

use kraftscope_core::check::INVARIANTS;
use kraftscope_core::history::{History, play_line};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::kraft::Quorum;
use kraftscope_core::node::{Command, Loss};
use kraftscope_core::note::Note;
use kraftscope_core::process::Process;
use kraftscope_core::rng::Rng;
use kraftscope_core::scenario::{Line, Scenario};
use kraftscope_core::sim::{Sim, Step};
use kraftscope_core::time::{Span, Time};
use kraftscope_core::view::Health;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::genesis::Genesis;
use std::ops::RangeInclusive;

/// The genesis that these lines describe.
pub fn genesis(lines: &str) -> Genesis {
    Scenario::parse(&format!("{lines}\n----\n")).expect("a scenario").genesis
}

/// A cluster after its first ten seconds.
pub fn settled(genesis: Genesis) -> History {
    let mut history = History::new(genesis).expect("a valid genesis");
    history.seek_time(Time(10_000_000), 100_000);
    history
}

/// Runs the lines of a script.
#[track_caller]
pub fn play(history: &mut History, lines: &[&str]) {
    for text in lines {
        let line = Line::parse(text, &history.names()).expect(text);
        play_line(history, &line).unwrap_or_else(|error| panic!("{text}: {error} at {}", history.now()));
    }
}

/// The quorum state of a metadata voter or observer.
pub fn quorum(sim: &Sim, node: NodeId) -> Option<&Quorum> {
    sim.world().process(node).and_then(Process::quorum)
}

/// A cluster that is inspected after every event.
pub struct Watched {
    pub sim: Sim,
    /// All notes emitted so far.
    pub notes: Vec<Note>,
    /// The invariants that were violated, and when.
    pub broken: Vec<String>,
    step: Step,
}

impl Watched {
    pub fn new(genesis: Genesis) -> Watched {
        let sim = Sim::new(genesis).expect("a valid genesis");
        Watched { sim, notes: Vec::new(), broken: Vec::new(), step: Step::default() }
    }

    fn look(&mut self) {
        for note in &self.step.notes {
            if let Note::InvariantBroken { invariant, partition, node, offset } = note {
                let id = INVARIANTS[usize::from(*invariant)].id;
                let event = self.step.event;
                self.broken.push(format!("{id} {partition:?} {node:?} {offset:?} at event {event}"));
            }
        }
        self.notes.append(&mut self.step.notes);
    }

    /// Applies the action now if possible, and returns whether it was applied.
    pub fn maybe_act(&mut self, action: Action) -> bool {
        let done = self.sim.apply_into(action, &mut self.step).is_ok();
        if done {
            self.look();
        }
        done
    }

    #[track_caller]
    pub fn act(&mut self, action: Action) {
        assert!(self.maybe_act(action), "{action:?} is not possible at {}", self.sim.now());
    }

    /// Runs until `holds` is true or `max` has elapsed. Returns whether the condition holds.
    pub fn until(&mut self, max: Span, mut holds: impl FnMut(&Sim) -> bool) -> bool {
        let end = self.sim.now() + max;
        while !holds(&self.sim) {
            if self.sim.now() >= end {
                return false;
            }
            assert!(self.sim.step_into(&mut self.step), "there is always a next event");
            self.look();
        }
        true
    }

    pub fn run(&mut self, span: Span) {
        self.until(span, |_| false);
    }

    /// Runs for `span`, attempting an action after each pause.
    pub fn run_with(
        &mut self,
        span: Span,
        pauses: RangeInclusive<Span>,
        rng: &mut Rng,
        deed: impl Fn(&Sim, &mut Rng) -> Option<Action>,
    ) {
        let end = self.sim.now() + span;
        while self.sim.now() < end {
            self.run(rng.within(&pauses));
            if let Some(action) = deed(&self.sim, rng) {
                self.maybe_act(action);
            }
        }
    }

    /// Heals all faults. If the cluster does not converge in time, returns the reason.
    pub fn heal(&mut self, calm: &Calm) -> Option<String> {
        self.act(Action::HealAll);
        let healed = self.sim.now();
        let mut restart = calm.restart;
        let mut quiet = false;
        while self.sim.now().since(healed) < calm.within {
            // A broker that could not register for a minute has shut itself down.
            self.raise();
            self.run(Span::millis(500));
            let passed = self.sim.now().since(healed);
            if !quiet && passed > Span::secs(30) {
                quiet = true;
                self.silence();
            }
            if quiet && (calm.apart)(&self.sim).is_none() {
                return None;
            }
            if restart.is_some_and(|after| passed > after) {
                restart = None;
                for broker in self.sim.world().genesis.broker_ids().collect::<Vec<NodeId>>() {
                    self.act(Action::Crash(broker, Loss::Nothing));
                }
            }
        }
        (calm.apart)(&self.sim)
    }

    /// Starts stopped nodes and resumes paused ones.
    fn raise(&mut self) {
        let slots: Vec<_> = self.sim.world().slots.iter().map(|slot| (slot.id, slot.health)).collect();
        for (id, health) in slots {
            match health {
                Health::Down => self.act(Action::Start(id)),
                Health::Paused => self.act(Action::Resume(id)),
                Health::Up => {}
            }
        }
    }

    /// Stops the producers' workloads.
    fn silence(&mut self) {
        let producers: Vec<_> = self.sim.world().of_kind(NodeKind::Producer).map(|slot| slot.id).collect();
        for producer in producers {
            self.act(Action::Call(producer, Command::SetRate { interval: Span::ZERO }));
        }
    }
}

/// How a cluster must recover once the faults stop.
pub struct Calm {
    /// The time limit for converging.
    pub within: Span,
    /// If the cluster has not converged by this time, all brokers are restarted once.
    pub restart: Option<Span>,
    /// Returns the reason if the cluster has not converged.
    pub apart: fn(&Sim) -> Option<String>,
}

const RATES: [&str; 10] = [
    "loss 5000",
    "response-loss 20000",
    "duplicate 5000",
    "delay 10000",
    "crash 10000",
    "lossy-crash 10000",
    "pause 10000",
    "cut 5000",
    "slow 5000",
    "fence 5000",
];

/// The genesis lines for the faults that this seed enables. Each fault heals after a few seconds.
pub fn rates(seed: u64) -> String {
    let drawn = seed.wrapping_mul(0x9E37_79B9_7F4A_7C15) >> 40;
    let on = (0..RATES.len()).filter(|bit| (drawn >> bit) & 1 == 1);
    on.map(|bit| format!("rate {}\n", RATES[bit])).collect::<String>() + "rate recover 150000\n"
}
