//! An incident's file: Markdown with fenced blocks. tutorials/README.md describes the format.

use crate::damage::Harm;
use crate::metrics::Metric;
use kraftscope_core::id::NodeId;
use kraftscope_core::normalise::fold;
use kraftscope_core::rng::Rng;
use kraftscope_core::time::Span;
use kraftscope_core::world::words;
use kraftscope_tutorials::LessonError;
use kraftscope_tutorials::markdown::{self, Element, Fence, Syntax};
use kraftscope_tutorials::normalise::fold_shell;

/// The longest shift, in minutes.
const MAX_MINUTES: u64 = 60;
const BLOCKS: [&str; 9] =
    ["incident", "alert", "changes", "genesis", "scenario", "healthy", "moment", "solution", "mistake"];

const SYNTAX: Syntax = Syntax { levels: 1..=2, indented_fences: true };

/// A line of a block, with its number in the file.
pub(crate) type Line = (u32, String);

/// An incident, with the choices of one seed filled in.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Incident {
    /// The title, which does not give away the cause.
    pub title: String,
    /// The difficulty, from 1 to 3.
    pub level: u32,
    /// The seed that chose the broker, partition or client.
    pub seed: u64,
    /// The time that the player has.
    pub limit: Span,
    /// What the player knows about the service, in Markdown.
    pub brief: String,
    /// The text of the alert.
    pub alert: String,
    /// Recent deployments and other changes, as the `changes` command prints them.
    pub(crate) changes: Vec<Line>,
    pub(crate) genesis: Vec<Line>,
    pub(crate) scenario: Vec<Line>,
    pub(crate) apps: Vec<App>,
    /// The applications whose client metrics are not on the dashboard.
    pub(crate) unmonitored: Vec<String>,
    pub(crate) goals: Vec<Goal>,
    pub(crate) budgets: Vec<Budget>,
    pub(crate) outages: Vec<Outage>,
    pub(crate) jobs: Vec<Job>,
    /// Script lines that run at a time after the alert.
    pub(crate) later: Vec<(Span, String)>,
    /// The debrief: prose, each piece with the moment that it describes.
    pub(crate) story: Vec<Passage>,
    pub(crate) solution: Vec<Line>,
    pub(crate) mistake: Vec<Line>,
    /// What the mistake makes worse: a kind of damage, or a metric.
    pub(crate) harms: String,
}

/// An application: one or more clients that are started and configured together.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct App {
    pub(crate) name: String,
    pub(crate) nodes: Vec<NodeId>,
}

/// A health goal: every series of a metric, or the named one, is within a bound.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Goal {
    pub(crate) metric: Metric,
    pub(crate) series: Option<String>,
    pub(crate) at_least: bool,
    pub(crate) bound: f64,
}

/// The damage that a solution may do to one topic.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Budget {
    pub(crate) harm: Harm,
    pub(crate) topic: String,
    pub(crate) records: u64,
}

/// A machine that cannot be reached between two times after the alert.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Outage {
    pub(crate) broker: NodeId,
    pub(crate) from: Span,
    pub(crate) until: Span,
    pub(crate) reason: String,
}

/// An automation that runs its steps in a loop until it is stopped.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Job {
    pub(crate) name: String,
    pub(crate) every: Span,
    /// Whether a solution has to leave it running.
    pub(crate) is_needed: bool,
    /// Each step's script lines, separated by `,`, and the line that it logs.
    pub(crate) steps: Vec<(String, String)>,
}

/// A piece of the debrief.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Passage {
    pub(crate) heading: Option<String>,
    /// The name of a `mark` in the scenario, and the subject of the scene that shows it.
    pub(crate) moment: Option<(String, String)>,
    /// The processes, partitions and sites that the scene marks at that moment.
    pub(crate) causes: Vec<String>,
    pub(crate) prose: String,
}

impl Incident {
    /// Whether this text is an incident, and not a lesson or a challenge.
    pub fn is_incident(source: &str) -> bool {
        settings(source).next().is_some()
    }

    /// Parses an incident. The seed picks one alternative of each `choose` line.
    ///
    /// # Errors
    /// Names the line and what is expected there.
    pub fn read(source: &str, seed: u64) -> Result<Incident, LessonError> {
        let source = fill(source, &choices(source, seed)?);
        let mut incident = Incident { seed, level: 1, limit: Span::secs(20 * 60), ..Incident::default() };
        for section in markdown::sections(&source, SYNTAX) {
            match section.level {
                1 => section.title.clone_into(&mut incident.title),
                2 => incident
                    .story
                    .push(Passage { heading: Some(section.title.to_owned()), ..Passage::default() }),
                _ => {}
            }
            for element in &section.elements {
                match element {
                    Element::Text(line) => incident.add_prose(line.text),
                    Element::Fence(fence) => incident.read_block(fence)?,
                }
            }
        }
        let needed = [
            ("a '# Title'", incident.title.is_empty()),
            ("an 'alert' block", incident.alert.is_empty()),
            ("a 'scenario' block", incident.scenario.is_empty()),
            ("a 'healthy' block", incident.goals.is_empty()),
        ];
        match needed.into_iter().find(|(_, is_missing)| *is_missing) {
            Some((what, _)) => Err(LessonError { line: 1, message: format!("an incident needs {what}") }),
            None => Ok(incident),
        }
    }

    /// The metric that fired the alert: the first one that its text names, or else that of the first goal.
    pub(crate) fn alert_metric(&self) -> Option<Metric> {
        let words = self.alert.split_whitespace().map(|word| word.trim_matches(['.', ',', ':']));
        let mut named = words.filter_map(|word| Metric::parse(word).ok());
        named.next().or_else(|| self.goals.first().map(|goal| goal.metric))
    }

    fn add_prose(&mut self, line: &str) {
        let prose = self.story.last_mut().map_or(&mut self.brief, |passage| &mut passage.prose);
        prose.extend([line, "\n"]);
    }

    fn read_block(&mut self, fence: &Fence<'_>) -> Result<(), LessonError> {
        let kind = fence.info;
        if !BLOCKS.contains(&kind) {
            let message = format!("'{kind}' is not a block; expected one of {}", BLOCKS.join(", "));
            return Err(LessonError { line: fence.line, message });
        }
        for line in fence.entries() {
            self.read_line(kind, (line.number, line.text.trim_start()))
                .map_err(|message| LessonError { line: line.number, message })?;
        }
        if fence.end.is_none() {
            let message = format!("the '{kind}' block is not closed; end it with ```");
            return Err(LessonError { line: fence.line, message });
        }
        Ok(())
    }

    fn read_line(&mut self, kind: &str, (number, line): (u32, &str)) -> Result<(), String> {
        let numbered = (number, line.to_owned());
        match kind {
            "alert" => self.alert.extend([line, "\n"]),
            "changes" => self.changes.push(numbered),
            "genesis" => self.genesis.push(numbered),
            "scenario" => self.scenario.push(numbered),
            "solution" => self.solution.push((number, fold_shell(line))),
            "mistake" => self.mistake.push((number, fold_shell(line))),
            "healthy" => self.goals.push(goal(&words::fold_line(line))?),
            "moment" if let Some(names) = line.strip_prefix("cause:") => {
                let passage = self.story.last_mut().filter(|passage| passage.moment.is_some());
                let passage = passage.ok_or("'cause:' needs a mark and a scene on the line before it")?;
                passage.causes.extend(names.split_whitespace().map(str::to_owned));
            }
            "moment" => {
                let (mark, subject) = line
                    .split_once(' ')
                    .ok_or("expected a mark and a scene, such as 'broke log orders-0'")?;
                self.story.push(Passage {
                    moment: Some((mark.to_owned(), subject.to_owned())),
                    ..Passage::default()
                });
            }
            _ => self.read_setting(line)?,
        }
        Ok(())
    }

    /// Parses a line of the `incident` block.
    fn read_setting(&mut self, line: &str) -> Result<(), String> {
        let (head, text) = line.split_once(" :: ").unwrap_or((line, ""));
        // The other settings contain names, or script lines that are folded when they run.
        let folded = words::fold_line(head);
        let is_plain =
            matches!(folded.split(' ').next(), Some("level" | "minutes" | "budget" | "unreachable"));
        let head = if is_plain { &folded } else { head };
        match head.split_whitespace().collect::<Vec<_>>()[..] {
            ["choose", ..] => {}
            ["level", level @ ("1" | "2" | "3")] => self.level = words::number(level)?,
            ["minutes", count] => match words::number(count)? {
                minutes @ 1..=MAX_MINUTES => self.limit = Span::secs(minutes * 60),
                _ => return Err(format!("minutes {count}: expected a number from 1 to {MAX_MINUTES}")),
            },
            ["app", name, ref nodes @ ..] if !nodes.is_empty() => {
                let nodes = nodes.iter().map(|node| NodeId::parse(&fold(node))).collect::<Result<_, _>>()?;
                self.apps.push(App { name: name.to_owned(), nodes });
            }
            ["budget", harm, topic, records] => {
                let harm = Harm::parse(harm)?;
                let records = words::number(records)?;
                self.budgets.push(Budget { harm, topic: topic.to_owned(), records });
            }
            ["unreachable", broker, ref start @ .., "until", until] if matches!(start, [] | ["from", _]) => {
                let from = start.last().map_or(Ok(Span::ZERO), |from| words::span(from))?;
                let broker = NodeId::parse(broker)?;
                let until = words::span(until)?;
                self.outages.push(Outage { broker, from, until, reason: text.to_owned() });
            }
            ["unmonitored", ref names @ ..] => {
                for &name in names {
                    if self.apps.iter().all(|app| app.name != name) {
                        return Err(format!("'{name}' needs an 'app {name} CLIENT' line before it"));
                    }
                    self.unmonitored.push(name.to_owned());
                }
            }
            ["job", name, "every", every, ref flag @ ..] if matches!(flag, [] | ["needed"]) => {
                let every = words::span(&fold(every))?.max(Span::secs(10));
                let is_needed = !flag.is_empty();
                self.jobs.push(Job { name: name.to_owned(), every, is_needed, steps: Vec::new() });
            }
            ["step", ref script @ ..] => {
                let job =
                    self.jobs.last_mut().ok_or("a 'step' needs a 'job NAME every SPAN' line before it")?;
                job.steps.push((script.join(" "), text.to_owned()));
            }
            ["at", time, ref script @ ..] => self.later.push((words::span(&fold(time))?, script.join(" "))),
            ["harms", what] => what.clone_into(&mut self.harms),
            _ => {
                return Err(format!(
                    "'{line}' is not a setting of an incident; examples: 'level 2', 'minutes 20', 'choose B 1 2 3', \
                     'app shop producer-1', 'budget lost orders 0', 'harms lost'"
                ));
            }
        }
        Ok(())
    }
}

fn goal(line: &str) -> Result<Goal, String> {
    let wrong =
        || format!("'{line}' is not a health goal; example: 'kafka_consumergroup_lag billing <= 500'");
    let parts: Vec<&str> = line.split_whitespace().collect();
    let [metric, ref series @ .., compare @ ("<=" | ">="), bound] = parts[..] else { return Err(wrong()) };
    let metric = Metric::parse(metric)?;
    let series = series.first().map(|&name| name.to_owned());
    Ok(Goal { metric, series, at_least: compare == ">=", bound: bound.parse().map_err(|_| wrong())? })
}

/// The first `incident` block, from its opening fence. It is found even if the block before it is not closed, so that
/// such a file is still recognised as an incident.
fn settings(source: &str) -> impl Iterator<Item = (u32, &str)> {
    let lines = markdown::lines(source).map(|line| (line.number, line.text.trim_start()));
    lines.skip_while(|(_, line)| *line != "```incident").take_while(|(_, line)| *line != "```")
}

/// The value of each variable of the `choose` lines, such as `choose B,P 1,0 2,1`.
fn choices(source: &str, seed: u64) -> Result<Vec<(String, String)>, LessonError> {
    let mut chosen = Vec::new();
    let mut dice = Rng::stream(seed, 1);
    for (line, text) in settings(source) {
        let ["choose", names, ref rows @ ..] = text.split_whitespace().collect::<Vec<_>>()[..] else {
            continue;
        };
        if rows.is_empty() || rows.iter().any(|row| row.split(',').count() != names.split(',').count()) {
            let message = "each alternative needs one value per name, as in 'choose B,P 1,0 2,1'".to_owned();
            return Err(LessonError { line, message });
        }
        let row = rows[dice.below(rows.len() as u32) as usize];
        chosen.extend(names.split(',').map(str::to_owned).zip(row.split(',').map(str::to_owned)));
    }
    Ok(chosen)
}

/// Replaces each `{NAME}` with its value.
pub(crate) fn fill(text: &str, variables: &[(String, String)]) -> String {
    variables.iter().fold(text.to_owned(), |text, (name, value)| text.replace(&format!("{{{name}}}"), value))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{INCIDENTS, builtin};
    use kraftscope_words::Lang;

    #[test]
    fn a_bom_crlf_and_trailing_spaces_are_ignored() {
        for name in INCIDENTS {
            let clean = builtin(name, Lang::English).expect("a built-in incident");
            let variant = format!("\u{feff}{}", clean.replace('\n', " \r\n"));
            assert!(Incident::is_incident(&variant));
            assert_eq!(Incident::read(&variant, 1), Ok(Incident::read(clean, 1).expect("a valid incident")));
        }
    }
}
