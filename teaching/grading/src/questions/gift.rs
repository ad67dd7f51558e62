//! GIFT, the text format for questions that Moodle imports.

use super::Quiz;
use kraftscope_tutorials::{Block, html, html_line};

pub(super) fn write(quiz: &Quiz) -> String {
    // A single slash would start a subcategory.
    let category = quiz.title.replace('/', "//");
    let mut text = format!("$CATEGORY: kraftscope/{category}\n");
    for (number, question) in quiz.questions.iter().enumerate() {
        let asked = &question.asked;
        let words = html(&question.before) + &html(&[Block::Paragraph(asked.question.clone())]);
        let name = escaped(&format!("{} {}", quiz.title, number + 1));
        text.push_str(&format!("\n::{name}::[html]{} {{\n", escaped(&words)));
        for answer in &asked.answers {
            let sign = if answer.right { '=' } else { '~' };
            let option = html_line(&answer.text);
            let why = html_line(&answer.explanation);
            text.push_str(&format!("  {sign}{} #{}\n", escaped(&option), escaped(&why)));
        }
        text.push_str("}\n");
    }
    text
}

/// Escapes GIFT's special characters with a backslash.
fn escaped(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for letter in text.chars() {
        if matches!(letter, '~' | '=' | '#' | '{' | '}' | ':' | '\\') {
            out.push('\\');
        }
        out.push(letter);
    }
    out
}
