//! Runs the same seeds as `kraftscope fuzz --seeds N`, and stops at the first invariant violation.
//!
//! `cargo run -p kraftscope-search --example fuzz -- 200`

use kraftscope_search::preset::PRESETS;
use kraftscope_search::run::Run;
use kraftscope_search::swarm::Swarm;

fn main() -> Result<(), String> {
    let seeds = std::env::args().nth(1).and_then(|seeds| seeds.parse::<u64>().ok());
    let seeds = seeds.ok_or("expected the number of seeds as the first argument")?;
    for (seed, preset) in (0..seeds).zip(PRESETS.iter().cycle()) {
        let run = Run::play(Swarm::from(preset).draw(seed)).map_err(|error| error.to_string())?;
        if let Some(violation) = run.violation() {
            return Err(format!("seed {seed} of {} violates {}", preset.name, violation.rule));
        }
    }
    Ok(())
}
