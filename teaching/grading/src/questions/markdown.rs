//! A printable quiz: the questions with checkboxes, followed by the answers and explanations.

use super::Quiz;
use kraftscope_tutorials::{Block, Inline};

pub(super) fn write(quiz: &Quiz) -> String {
    let mut text = format!("# {}\n", quiz.title);
    let mut answers = String::from("\n---\n");
    for (number, question) in quiz.questions.iter().enumerate() {
        let number = number + 1;
        text.push_str(&format!("\n## {number}\n\n"));
        question.before.iter().for_each(|block| text.push_str(&(blocks(block) + "\n")));
        text.push_str(&format!("**{}**\n\n", line(&question.asked.question).replace("**", "")));
        answers.push_str(&format!("\n{number}.\n"));
        for (letter, answer) in ('A'..='Z').zip(&question.asked.answers) {
            text.push_str(&format!("- [ ] {letter}. {}\n", line(&answer.text)));
            let sign = if answer.right { "**✓**" } else { "✗" };
            answers.push_str(&format!("    - {sign} {letter}. {}\n", line(&answer.explanation)));
        }
    }
    text + &answers
}

fn blocks(block: &Block) -> String {
    match block {
        Block::Paragraph(runs) => line(runs) + "\n",
        Block::List(items) => items.iter().map(|item| format!("- {}\n", line(item))).collect(),
    }
}

fn line(runs: &[Inline]) -> String {
    let run = |run: &Inline| match run {
        Inline::Text(text) => text.clone(),
        Inline::Strong(text) => format!("**{text}**"),
        Inline::Emphasis(text) => format!("*{text}*"),
        Inline::Code(text) => format!("`{text}`"),
    };
    runs.iter().map(run).collect()
}
