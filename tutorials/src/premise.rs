//! The premise of a question: the part of a card's script that has already happened when the card opens.
//!
//! The line `ask` ends it. [`Card::script`] has the lines of both parts, so playing whole scripts gives the same run.
//! The line `given:` of a `predict` block states the premise for a room that does not see the card's paragraph.

use crate::challenge::{is_waiting, verb};
use crate::normalise::entry;
use crate::{Block, Card, Inline, Lesson};
use kraftscope_core::history::History;

/// The line of a `scenario` block at which the question is asked.
pub(crate) const ASK: &str = "ask";
/// The key of the line that states the premise.
const GIVEN: &str = "given";

/// Each fault, and the words with which a text states it.
const FAULTS: [(&str, &[&str]); 6] = [
    ("crash", &["crash", "dies", "loses power", "宕机", "崩溃", "断电"]),
    ("pause", &["freeze", "frozen", "pause", "冻结", "暂停", "卡住"]),
    ("shutdown", &["shut", "关闭"]),
    ("cut", &["cut", "切断", "断开"]),
    ("isolate", &["cut", "isolate", "切断", "隔离"]),
    ("slow", &["delay", "slow", "延迟", "变慢"]),
];
/// The words of a sentence that only announces a fault.
const ANNOUNCEMENTS: [&str; 8] = ["will ", "about to", "if ", "将", "如果", "就要", "接下来", "马上"];

/// The text of a `given:` line.
pub(crate) fn given(line: &str) -> Option<&str> {
    entry(line).filter(|(key, _)| key == GIVEN).map(|(_, text)| text)
}

impl Card {
    /// The script lines that have run when the card opens.
    pub fn premise(&self) -> &[String] {
        self.script.get(..self.premise_lines).unwrap_or_default()
    }

    /// The script lines that the student watches.
    pub fn played_lines(&self) -> &[String] {
        &self.script[self.premise().len()..]
    }

    /// A fault that the text before the question states, but that happens only after the answer.
    fn late_fault(&self) -> Option<&String> {
        self.predict.as_ref()?;
        let text: String = self.before.text.iter().flat_map(Block::runs).map(Inline::text).collect();
        let text = text.to_lowercase();
        let mut actions = self.played_lines().iter().take_while(|line| !is_waiting(line));
        actions.find(|line| text.split(['.', '。']).any(|sentence| states_fault(sentence, line)))
    }
}

/// Whether the sentence has a word for the line's fault, and the number of its first node.
fn states_fault(sentence: &str, line: &str) -> bool {
    let has_any = |words: &[&str]| words.iter().any(|word| sentence.contains(word));
    let node = line.split_whitespace().find_map(|word| Some(word.rsplit_once('-')?.1));
    FAULTS.iter().any(|(fault, words)| verb(line) == Some(*fault) && has_any(words))
        && sentence.split(|letter: char| !letter.is_ascii_digit()).any(|number| Some(number) == node)
        && !has_any(&ANNOUNCEMENTS)
}

impl Lesson {
    /// The run as the student finds it on this card: [`Lesson::history`], and then the premise. A knob has its own run.
    pub fn opening(&self, card: usize) -> Result<History, String> {
        match self.cards.get(card).and_then(|step| step.knob.as_ref()) {
            Some(knob) => Ok(knob.run(self, card, knob.start)?.0),
            None => self.after_premise(card, self.history(card)?),
        }
    }

    pub(crate) fn after_premise(&self, card: usize, mut history: History) -> Result<History, String> {
        Lesson::play(&mut history, self.cards.get(card).map(Card::premise).unwrap_or_default())?;
        Ok(history)
    }

    /// The questions that seem to be asked before their premise is on the stage. This is a guess from keywords.
    pub fn premise_warnings(&self) -> Vec<String> {
        let warning = |(index, step): (usize, &Card)| {
            Some(format!(
                "card {} '{}': the text states '{}', but the picture shows it only after the answer: add the \
                 line '{ASK}' below it, or move the statement into the question",
                index + 1,
                step.title,
                step.late_fault()?
            ))
        };
        self.cards.iter().enumerate().filter_map(warning).collect()
    }
}

#[cfg(test)]
mod tests {
    use crate::{Lesson, LessonError, Moment};

    fn lesson(text: &str, script: &str) -> Result<Lesson, LessonError> {
        Lesson::read(&format!(
            "# A\n```genesis\nbrokers 3\n----\nuntil ready\n```\n## B\n{text}\n```predict\n? C\n- [x] D :: E\n```\n\
             ```scenario\n{script}\n```\n"
        ))
    }

    #[test]
    fn a_premise_has_happened_when_its_card_opens_and_does_not_change_the_run() {
        let [plain, split] = ["crash broker-3\nrun 1s", "crash broker-3\nask\nrun 1s"]
            .map(|script| lesson("We crash broker 3.", script).unwrap());
        let opening = split.opening(0).unwrap();
        assert!(Moment::of(&opening, opening.now()).holds("down broker-3"));
        let run = split.card_run(0).unwrap();
        assert_eq!(run.start, opening.event());
        assert_eq!(run.history.digest(), plain.card_run(0).unwrap().history.digest());
        assert_eq!([plain, split].map(|lesson| lesson.premise_warnings().len()), [1, 0]);
    }

    #[test]
    fn a_fault_that_is_only_announced_gets_no_warning() {
        for text in ["Broker 3 is about to crash.", "Broker 2 has crashed. Broker 3 leads."] {
            assert_eq!(lesson(text, "crash broker-3").unwrap().premise_warnings(), [""; 0]);
        }
    }

    #[test]
    fn a_second_or_final_ask_is_reported_at_its_line() {
        for script in ["run 1s\nask", "ask\nask\nrun 1s"] {
            assert_eq!(lesson("", script).unwrap_err().line, 15, "{script}");
        }
    }
}
