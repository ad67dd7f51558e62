//! Extracts the executable parts of a lesson as scenario texts. The lines keep their distances from the lesson file, so
//! that errors point to the right line.

use crate::blocks::blocks;
use crate::card_names::heading;
use crate::format::FileFormat;
use crate::lesson::{Lesson, read_scene_line};
use crate::markdown::{Element, Fence, Line, Section};
use crate::normalise::{entry, split_label};
use crate::parse::{self, LessonError};
use crate::premise::ASK;
use crate::review::check_node;
use crate::{act, answer_story, drawing, ending, knob, spot};
use kraftscope_core::beats::Subject;
use kraftscope_core::config::Semantics;
use kraftscope_core::history::{History, ScriptRunner, ScriptTiming};
use kraftscope_core::scenario::{Condition, Scenario, ScenarioError};
use kraftscope_core::world::words::{Names, fold_line};

/// The separator between a scenario's setup and its script.
pub(crate) const SEPARATOR: &str = "----";

/// The cost of an event grows by its base cost for each multiple of this many replicas.
const REPLICAS_PER_COST_UNIT: u64 = 150;

/// The longest cluster description that is searched line by line for the cause of an error. Each step parses the
/// description again, so longer ones are bisected.
const MAX_SCANNED_LINES: usize = 200;

/// The script for one cluster.
#[derive(Debug, Default)]
struct Script {
    /// The scenario, with claims as `expect` lines.
    text: String,
    /// The number of the lesson's lines before `text`.
    offset: u32,
    /// The number of lines at the start of `text` that lead to a drawing, and are not in the lesson.
    generated: u32,
    /// The number of the lesson's line that ends `text`.
    last_line: u32,
    /// Whether the separator has been written.
    has_separator: bool,
    /// The goal conditions, with their line numbers.
    goals: Vec<(u32, String)>,
    /// The lines of the `scene` blocks, with their line numbers.
    scenes: Vec<(u32, String)>,
    /// The places that options stand for, with their line numbers.
    spots: Vec<(u32, String)>,
}

impl Script {
    /// Appends `text` as the line with this number, after blank lines in place of those that are not executable.
    fn put(&mut self, number: u32, text: &str) {
        self.text.extend((self.last_line + 1..number).map(|_| '\n'));
        self.text.extend([text, "\n"]);
        self.last_line = number;
    }

    /// Ends the setup, unless it has ended, by writing the separator in place of a fence.
    fn end_setup(&mut self, number: u32) {
        if !std::mem::replace(&mut self.has_separator, true) {
            self.put(number, SEPARATOR);
        }
    }

    /// Starts with the history of a drawing.
    fn start_from(&mut self, fence: &Fence<'_>) -> Result<(), LessonError> {
        self.text = drawing::scenario(fence)?;
        self.generated = self.text.lines().count() as u32;
        self.offset = fence.line;
        self.last_line = fence.line;
        self.has_separator = true;
        Ok(())
    }

    /// Adds the executable lines of a block.
    fn add(&mut self, fence: &Fence<'_>) {
        // A recap may show an earlier cluster than this one.
        if fence.kind() == "scene" && fence.entries().any(|line| parse::recapped_card(line).is_some()) {
            return;
        }
        if is_script(fence) {
            self.end_setup(fence.line);
        }
        for Line { number, text, .. } in fence.entries() {
            let folded = fold_line(text.trim());
            match (fence.kind(), entry(text).as_ref().map(|(key, rest)| (key.as_str(), *rest))) {
                ("genesis", _) => {
                    self.has_separator |= folded == SEPARATOR;
                    self.put(number, &folded);
                }
                ("scenario", _) if folded != ASK => self.put(number, &folded),
                ("scene", _) => self.scenes.push((number, folded.into_owned())),
                ("predict", _) => {
                    self.spots.extend(spot::in_line(text).map(|spots| (number, spots.to_owned())))
                }
                (act::KEYWORD, Some(("right" | "wrong", rest))) => {
                    self.spots
                        .extend(act::split_target(rest).map(|[_, places, _]| (number, places.to_owned())));
                }
                ("holds", _) => self.put(number, &format!("expect {}", text.trim())),
                ("goal", Some(("solution", action))) => self.put(number, action.trim()),
                ("goal", Some(("reached" | "wrong", goal))) => {
                    let condition = split_label(goal).map_or(goal, |(_, condition)| condition);
                    self.goals.push((number, condition.trim().to_owned()));
                }
                _ => {}
            }
        }
        if let ("genesis", Some(end)) = (fence.kind(), fence.end) {
            self.end_setup(end);
        }
    }

    /// Runs `read` on the text. An error about the cluster as a whole has no line number, so it is attributed to the
    /// line at which the cluster's description starts to fail with that error.
    fn read<T>(&self, read: impl Fn(&str) -> Result<T, ScenarioError>) -> Result<T, LessonError> {
        read(&self.text).map_err(|error| {
            if error.line > 1 {
                return self.locate(error);
            }
            let cluster: Vec<&str> = self.text.lines().take_while(|line| *line != SEPARATOR).collect();
            let fails = |count: &usize| {
                let text = format!("{}\n{SEPARATOR}\n", cluster[..*count].join("\n"));
                read(&text).is_err_and(|other| other.message == error.message)
            };
            let counts: Vec<usize> =
                (1..=cluster.len()).filter(|count| !cluster[count - 1].is_empty()).collect();
            let first = if counts.len() <= MAX_SCANNED_LINES {
                counts.len() - counts.iter().rev().take_while(|count| fails(count)).count()
            } else {
                counts.partition_point(|count| !fails(count))
            };
            let line = counts.get(first).map_or(1, |&count| self.offset + count as u32);
            LessonError { line, message: error.message }
        })
    }

    /// Converts a line number in `text` to a line number in the lesson.
    fn locate(&self, error: ScenarioError) -> LessonError {
        LessonError {
            line: if error.line == 0 { 1 } else { self.offset + error.line.saturating_sub(self.generated) },
            message: error.message,
        }
    }

    /// Checks the `at` lines against the completed run.
    fn check_spots(&self, history: &History) -> Result<(), LessonError> {
        let names = history.names();
        for (line, text) in &self.spots {
            let wrong = |message| LessonError { line: *line, message };
            let spots = crate::spot::parse_list(text, &names).map_err(wrong)?;
            if let Some(problem) = spots.iter().find_map(|spot| check_node(spot.node()?, history)) {
                return Err(wrong(problem));
            }
        }
        Ok(())
    }

    /// Checks the `scene` blocks against the completed run.
    fn check_scenes(&self, history: &History) -> Result<(), LessonError> {
        let names = history.names();
        let view = history.sim().view(0);
        for (line, text) in &self.scenes {
            let wrong = |message| LessonError { line: *line, message };
            let mut scene = (Subject::Cluster, Vec::new());
            read_scene_line(text, &names, &mut scene).map_err(wrong)?;
            // A script may have deleted the topic since.
            let was_declared = scene.0.partition().is_some_and(|partition| {
                let topic = history.genesis().topics.get(partition.topic.0 as usize);
                topic.is_some_and(|topic| u64::from(partition.partition) < u64::from(topic.partitions))
            });
            if !was_declared && !scene.0.exists(&view) {
                return Err(wrong(format!("this cluster has no scene '{text}': check the name")));
            }
        }
        Ok(())
    }
}

/// Whether the block continues the run, so that a later `genesis` block starts a new cluster.
fn is_script(fence: &Fence<'_>) -> bool {
    matches!(fence.kind(), "scenario" | "holds" | "goal")
}

/// The scripts in a lesson file, one for each new cluster.
fn scripts(sections: &[Section<'_>]) -> Result<Vec<Script>, LessonError> {
    let mut all = Vec::new();
    let mut script = Script::default();
    let mut has_started = false;
    // The index of each section's script.
    let mut clusters = Vec::new();
    for section in sections {
        for element in &section.elements {
            let Element::Fence(fence) = element else { continue };
            let is_genesis = fence.kind() == "genesis" || drawing::is_drawing(fence);
            if is_genesis && has_started {
                all.push(script);
                script = Script { offset: fence.line - 1, last_line: fence.line - 1, ..Script::default() };
            }
            has_started |= is_genesis || is_script(fence);
            if drawing::is_drawing(fence) {
                script.start_from(fence)?;
            } else {
                script.add(fence);
            }
        }
        clusters.push(all.len());
    }
    all.push(script);
    if let Some(summary) = sections.last() {
        let cluster = recapped_section(sections).map_or(all.len() - 1, |section| clusters[section]);
        all[cluster].spots.extend(pins(summary));
    }
    Ok(all)
}

/// The earlier section whose run the summary shows.
fn recapped_section(sections: &[Section<'_>]) -> Option<usize> {
    let name = blocks(sections.last()?, "scene").flat_map(Fence::entries).find_map(parse::recapped_card)?;
    sections.iter().position(|section| heading::split(section.title).1.contains(&name))
}

/// The places of a summary's pins, with their line numbers.
fn pins<'a>(summary: &'a Section<'a>) -> impl Iterator<Item = (u32, String)> {
    blocks(summary, ending::KEYWORD).flat_map(Fence::entries).filter_map(|line| {
        let (key, places) = entry(line.text)?;
        (key == "pin").then(|| (line.number, places.to_owned()))
    })
}

/// Checks the syntax of everything executable: genesis blocks, script lines and conditions.
pub(crate) fn check(sections: &[Section<'_>], semantics: Semantics) -> Result<(), LessonError> {
    for script in scripts(sections)? {
        let scenario = script.read(|text| Scenario::parse_as(text, semantics))?;
        let names = Names(scenario.genesis.topics.iter().map(|topic| topic.name).collect());
        for (line, condition) in script.goals {
            Condition::parse(&condition, &names).map_err(|message| LessonError { line, message })?;
        }
    }
    Ok(())
}

impl Lesson {
    /// Runs a whole lesson file once, to check that a custom lesson neither hangs nor makes false claims. The run is
    /// limited to `limit` events, or fewer on a large cluster. The error includes the line number. A lesson without
    /// a `format` or `timing` block also passes if it needs the timing of an older release.
    pub fn rehearse(source: &str, limit: u64) -> Result<(), LessonError> {
        let exact = Lesson::rehearse_with(source, limit, ScriptTiming::Exact);
        if exact.is_ok() || Lesson::format_of(source) != FileFormat::Undeclared {
            return exact;
        }
        let mut older =
            crate::migrate::older(source).iter().map(|&old| Lesson::rehearse_with(source, limit, old));
        older.find(Result::is_ok).unwrap_or(exact)
    }

    pub(crate) fn rehearse_with(source: &str, limit: u64, timing: ScriptTiming) -> Result<(), LessonError> {
        let mut budget = Budget { limit, left: limit };
        let sections = parse::sections(source)?;
        let timing = timing.at_most(parse::format_of(&sections).semantics());
        for script in scripts(&sections)? {
            let begun = script.read(|text| ScriptRunner::begin_with(text, timing))?;
            let history = budget.run(begun, &|error| script.locate(error))?;
            script.check_scenes(&history)?;
            script.check_spots(&history)?;
        }
        rehearse_side_runs(source, &sections, timing, &mut budget)
    }
}

/// Rehearses the runs of stories and knobs.
fn rehearse_side_runs(
    source: &str,
    sections: &[Section<'_>],
    timing: ScriptTiming,
    budget: &mut Budget,
) -> Result<(), LessonError> {
    let has = |kind| sections.iter().any(|section| blocks(section, kind).next().is_some());
    if !has(answer_story::KEYWORD) && !has(knob::KEYWORD) {
        return Ok(());
    }
    let lesson = Lesson::read(source)?;
    for (card, section) in sections.iter().skip(1).enumerate() {
        for (fence, story) in blocks(section, answer_story::KEYWORD).zip(&lesson.cards[card].stories) {
            let wrong =
                |message| LessonError { line: fence.line, message: format!("in this story: {message}") };
            let begun = ScriptRunner::begin_with(&story.scenario(&lesson, card), timing);
            budget.run(begun.map_err(|error| wrong(error.message))?, &|error| wrong(error.message))?;
        }
        for (fence, knob) in blocks(section, knob::KEYWORD).zip(&lesson.cards[card].knob) {
            for (index, position) in knob.positions.iter().enumerate() {
                let wrong = |message| LessonError {
                    line: fence.line,
                    message: format!("in this knob, at '{}': {message}", position.label),
                };
                let begun = ScriptRunner::begin_with(&knob.scenario(&lesson, card, index).join("\n"), timing);
                budget.run(begun.map_err(|error| wrong(error.message))?, &|error| wrong(error.message))?;
                knob.result(&lesson, card, index).map_err(wrong)?;
            }
        }
    }
    Ok(())
}

/// The events that a rehearsal may use.
struct Budget {
    limit: u64,
    left: u64,
}

impl Budget {
    /// Runs a script to its end. `locate` finds the line of an error.
    fn run(
        &mut self,
        (mut history, mut runner): (History, ScriptRunner),
        locate: &dyn Fn(ScenarioError) -> LessonError,
    ) -> Result<History, LessonError> {
        // An event costs more when there are more replicas to query and check.
        let topics = history.genesis().topics.iter();
        let replicas: u64 = topics.map(|topic| u64::from(topic.partitions) * u64::from(topic.replicas)).sum();
        let weight = 1 + replicas / REPLICAS_PER_COST_UNIT;
        if !runner.go_on(&mut history, self.left / weight).map_err(locate)? {
            let message = format!(
                "this lesson takes too long to run (the limit is {} events, fewer on a large cluster): shorten the \
                 waits in its scripts",
                self.limit
            );
            return Err(LessonError { line: 1, message });
        }
        self.left = self.left.saturating_sub(history.end().0 * weight);
        Ok(history)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::CHAPTERS;
    use kraftscope_words::Lang;

    /// The error reported for a lesson with these lines in a card.
    fn wrong(card: &str) -> String {
        let text = format!(
            "# A\n\nB\n\n```genesis\nbrokers 3\ntopic orders replicas 3 first-broker 1\n----\nuntil ready\n```\n\n## C\n\n{card}\n"
        );
        let read = Lesson::read(&text).and_then(|_| Lesson::rehearse(&text, 20_000));
        read.err().map(|error| error.to_string()).unwrap_or_default()
    }

    #[test]
    fn an_error_does_not_repeat_a_long_line() {
        let long = "x".repeat(40_000);
        let of_scenario = Scenario::parse(&long).expect_err("not a scenario").to_string();
        for error in
            [of_scenario, wrong(&format!("```{long}\n```")), wrong(&format!("```scenario\n{long}\n```"))]
        {
            assert!(error.len() < 800 && error.starts_with("line ") && !error.ends_with('x'), "{error}");
        }
    }

    #[test]
    fn every_error_is_reported_at_its_line() {
        let all = [
            ("```scenario\nrun 1s\nfly away\n```", "line 16: "),
            ("```holds\nleader orders-0 = broker-1\nleader nobody = 3\n```", "line 16: "),
            (
                "```goal\ntext: do it\nreached: it :: leader nobody-0\nsolution: crash broker-1\n```",
                "line 16: ",
            ),
            (
                "```goal\ntext: do it\nreached: leader orders-0 = broker-2\nsolution: crush broker-1\n```",
                "line 17: ",
            ),
            ("```genesis\nbrokers 3\nbrokers many\n```", "line 16: "),
            ("```predict\n? What\n- [ ] a :: b\n- [ ] c :: d\n```", "line 14: exactly one answer"),
            ("```scene\nhide hw\npartition grades-0\n```", "line 16: "),
            ("```scene\npartition orders-0\nhide everything\n```", "line 16: "),
            ("```scene\npartition orders-7\n```", "line 15: "),
            ("```scene\nsequence quorum\n```", "line 15: 'sequence' needs a line of its own"),
            ("```scene\nlabel keys\n```", "line 15: 'label keys' names no label"),
            ("```scene\nchart\n```", "line 15: 'chart' names no chart"),
            ("```optional\n```", "line 14: the first card, the last card and a task"),
            ("```scene\ngroup nobody\n```", "line 15: "),
            ("```genesis\nbrokers 3\ntopic a replicas 5\ntopic b\n```", "line 16: "),
            // Valid syntax, but fails when run.
            ("```holds\nleader orders-0 = broker-2\n```", "line 15: "),
            ("```scenario\ncrash broker-1\nstart broker-2\n```", "line 16: "),
            (
                "```scenario\nrun 10h\n```",
                "line 1: this lesson takes too long to run (the limit is 20000 events",
            ),
        ];
        for (card, expected) in all {
            assert!(wrong(card).starts_with(expected), "{card}\n{}", wrong(card));
        }
        assert_eq!(wrong("```scenario\nrun 1s\n```"), "");
        assert_eq!(wrong("```scenario \nrun 1s \n``` "), "", "trailing spaces are ignored");
    }

    #[test]
    fn the_scripts_of_many_clusters_are_no_larger_than_the_lesson() {
        let text = format!("# A\n{}", "## B\n```genesis\nbrokers 3\n```\n".repeat(1000));
        let scripts =
            scripts(&parse::sections(&text).expect("the lesson is below the limit")).expect("no drawings");
        assert_eq!(scripts.len(), 1000);
        assert!(scripts.iter().map(|script| script.text.len()).sum::<usize>() < text.len());
    }

    #[test]
    fn an_error_in_a_long_cluster_description_is_reported_at_its_line() {
        let comments = "# comment\n".repeat(MAX_SCANNED_LINES);
        let error = wrong(&format!("```genesis\nbrokers 3\ntopic a replicas 5\n{comments}```"));
        assert!(error.starts_with("line 16: "), "{error}");
    }

    #[test]
    fn a_renamed_topic_is_reported_at_the_first_line_that_uses_the_old_name() {
        let chapter = crate::Chapter::named("03-leader-dies").expect("a chapter");
        let text = chapter.source(Lang::English).replacen("topic orders", "topic grades", 1);
        let error = Lesson::read(&text).expect_err("the clients use the old name");
        let line = text.lines().nth(error.line as usize - 1).expect("a line");
        assert!(line.starts_with("producer topics orders"), "{error}");
    }

    #[test]
    fn every_built_in_lesson_passes_the_checks_for_custom_lessons() {
        for chapter in CHAPTERS {
            for language in Lang::WRITTEN {
                let played = Lesson::rehearse_with(chapter.source(language), 100_000, ScriptTiming::Exact);
                assert_eq!(played, Ok(()), "{} {}", chapter.name, language.tag());
            }
        }
    }
}
