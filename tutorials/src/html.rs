//! Renders prose as HTML for printing and for learning management systems. All text is escaped.

use crate::prose::{Block, Inline, without_links};
use kraftscope_scenes::svg::html_text;

/// Renders paragraphs and lists.
pub fn html(blocks: &[Block]) -> String {
    let block = |block: &Block| match block {
        Block::Paragraph(runs) => format!("<p>{}</p>", html_line(runs)),
        Block::List(items) => {
            let items: String = items.iter().map(|item| format!("<li>{}</li>", html_line(item))).collect();
            format!("<ul>{items}</ul>")
        }
    };
    blocks.iter().map(block).collect()
}

/// Renders one line with its inline styles.
pub fn html_line(runs: &[Inline]) -> String {
    let run = |run: &Inline| {
        let text = html_text(run.text());
        match run {
            Inline::Text(_) => without_links(&text),
            Inline::Strong(_) => format!("<strong>{text}</strong>"),
            Inline::Emphasis(_) => format!("<em>{text}</em>"),
            Inline::Code(_) => format!("<code>{text}</code>"),
        }
    };
    runs.iter().map(run).collect()
}
