//! Actions are stored as text, so each one must parse back to the same action.

use kraftscope_core::id::NodeId;
use kraftscope_core::world::action::{parse, show};
use kraftscope_search::preset::PRESETS;
use kraftscope_search::run::Run;
use kraftscope_search::swarm::draw;

#[test]
fn every_action_of_random_runs_round_trips_through_text() {
    let mut read = 0;
    for preset in PRESETS {
        for seed in 0..3 {
            let (genesis, plan) = draw(seed, preset);
            let mut run = Run::new(genesis, plan).expect("the seed generates a valid cluster");
            while !run.advance(5_000) {}
            let names = run.sim().world().names();
            for done in run.done() {
                let text = show(&done.action, &names);
                let again = parse(&text, &names, NodeId::controller(1));
                assert_eq!(again.as_deref(), Ok([done.action].as_slice()), "{text}");
                read += 1;
            }
        }
    }
    assert!(read > 500, "only {read} actions were generated");
}
