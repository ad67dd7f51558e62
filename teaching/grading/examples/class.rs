//! Writes `task.txt` and `answers/` for the benchmark of grading: `class FOLDER STUDENTS`.
//!
//! The homework has two challenges and three drills, and each student has their own times and seeds. The formats are
//! old ones, so that an earlier release can read them too.

use kraftscope_core::history::seal;
use kraftscope_grading::Task;
use kraftscope_tutorials::drill::MIN_HOMEWORK_SEED;
use std::error::Error;
use std::path::Path;

const FAILOVER: &str = "item challenge 02-another-leader\n";
const LAGGARD: &str = "item challenge 07-out-of-sync\n";
const DRILLS: [&str; 3] = ["item drill high-watermark-1\n", "item drill isr-2\n", "item drill vote-2\n"];

fn main() -> Result<(), Box<dyn Error>> {
    let [_, folder, students] = &Vec::from_iter(std::env::args())[..] else {
        return Err("usage: class FOLDER STUDENTS".into());
    };
    let folder = Path::new(folder);
    std::fs::create_dir_all(folder.join("answers"))?;
    let task = seal(format!("task 4\ntitle Homework\nenter name\n{FAILOVER}{LAGGARD}{}", DRILLS.concat()));
    let id = Task::read(&task).map_err(|error| error.to_string())?.id();
    std::fs::write(folder.join("task.txt"), task)?;
    for student in 0..students.parse()? {
        std::fs::write(folder.join(format!("answers/{student}.txt")), answer(&id, student))?;
    }
    Ok(())
}

fn answer(task: &str, student: u64) -> String {
    let micros = 8_000_001 + student * 19_997 % 6_000_000;
    let mut text = format!("answer 5\ntask {task} Homework\nwho Student {student}\n");
    text += &format!("{FAILOVER}@{micros}us crash broker-1\nseek 26s\n");
    text += &format!("{LAGGARD}@{micros}us cut broker-3 -> broker-1\nseek 62s\n");
    for (item, drill) in DRILLS.into_iter().zip(0..) {
        let seed = MIN_HOMEWORK_SEED + student * 1009 + drill;
        text += &format!("{item}seed {seed}\n{}", "decided yes\n".repeat(10));
    }
    seal(text)
}
