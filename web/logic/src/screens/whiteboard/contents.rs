//! A drawing together with its text, and its value in a link.

use kraftscope_whiteboard::{Drawing, Example, FORMAT, Kind, Limit, ParseError, Problem, Row, Warning};
use std::ops::Range;

/// What is on the whiteboard.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Contents {
    /// The contents of the text box.
    pub text: String,
    /// What the text says or, while it has an error, what it said before. It is always within the limits.
    pub drawing: Drawing,
    pub error: Option<ParseError>,
    pub warnings: Vec<Warning>,
    /// The example and its frame, until the user changes it.
    pub example: Option<(&'static Example, usize)>,
}

impl Default for Contents {
    fn default() -> Contents {
        Contents::of(Drawing::new(Kind::Partition, vec![Row::new(&[1, 1]); 3]))
    }
}

impl Contents {
    pub(super) fn of(drawing: Drawing) -> Contents {
        Contents {
            text: drawing.to_string().trim_end().to_owned(),
            drawing,
            error: None,
            warnings: Vec::new(),
            example: None,
        }
    }

    /// Reads a drawing's text, or finds an example by its name.
    pub(super) fn of_address(address: &str) -> Option<Contents> {
        if address.contains('\n') {
            let text = address.strip_prefix(&format_line()).unwrap_or(address);
            return Some(Contents::of_text(text.trim_end()));
        }
        let example = Example::find(address).or_else(|| Example::find(address.rsplit_once('-')?.0))?;
        let named = (0..example.frames.len()).find(|&frame| frame_address(example, frame) == address);
        let frame = named.or((example.id == address).then_some(example.key_frame))?;
        Some(Contents { example: Some((example, frame)), ..Contents::of(example.drawing(frame)?) })
    }

    /// If a line has an error, the picture shows the other lines.
    fn of_text(text: &str) -> Contents {
        let contents = Contents::default().with_text(text.to_owned());
        let Some(error) = &contents.error else { return contents };
        let others = (1..).zip(text.split_inclusive('\n')).filter(|(number, _)| *number != error.line);
        contents.with_text(others.map(|(_, line)| line).collect()).with_text(text.to_owned())
    }

    pub(super) fn address(&self) -> String {
        match self.example {
            Some((example, frame)) if frame == example.key_frame => example.id.to_owned(),
            Some((example, frame)) => frame_address(example, frame),
            None => self.stored_text(),
        }
    }

    /// The text as it was typed, with its format and its kind.
    pub(super) fn stored_text(&self) -> String {
        let lacks_kind = Drawing::parse(&self.text).is_err_and(|error| error.problem == Problem::MissingKind);
        let kind = if lacks_kind { format!("{}\n", self.drawing.kind.name()) } else { String::new() };
        format!("{}{kind}{}\n", format_line(), self.text.trim_end())
    }

    pub(super) fn with_text(&self, text: String) -> Contents {
        match Drawing::parse_with_warnings(&text, Some(self.drawing.kind)) {
            Ok((drawing, warnings)) => Contents { text, drawing, error: None, warnings, example: None },
            Err(error) => Contents {
                text,
                drawing: self.drawing.clone(),
                error: Some(error),
                warnings: Vec::new(),
                example: None,
            },
        }
    }

    /// A text with an error is read again, because rows are often pasted before their kind is chosen.
    pub(super) fn to_kind(&self, kind: Kind) -> Result<Contents, Limit> {
        if kind == self.drawing.kind {
            return Ok(self.clone());
        }
        let other = Contents::of(self.drawing.to_kind(kind)?);
        Ok(match self.error {
            Some(_) => other.with_text(self.text.replacen(self.drawing.kind.name(), kind.name(), 1)),
            None => Contents { warnings: self.warnings.clone(), ..other },
        })
    }

    /// The bytes from the error to the end of its line.
    pub(super) fn error_range(&self) -> Option<Range<usize>> {
        let error = self.error.as_ref()?;
        let start: usize = self.text.split_inclusive('\n').take(error.line - 1).map(str::len).sum();
        let line = self.text[start..].lines().next()?;
        let before: usize = line.chars().take(error.column - 1).map(char::len_utf8).sum();
        Some(start + before..start + line.len())
    }
}

fn format_line() -> String {
    format!("drawing {FORMAT}\n")
}

pub fn frame_letter(frame: usize) -> char {
    char::from(b'a' + frame as u8)
}

pub fn frame_address(example: &Example, frame: usize) -> String {
    format!("{}-{}", example.id, frame_letter(frame))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_link_to_a_text_with_an_unfinished_line_has_its_picture() {
        let drawn = Contents::of(Drawing::new(Kind::Partition, vec![Row::new(&[1, 1, 1, 1]); 3]));
        let typed = drawn.with_text(format!("{}\nhalf typed ro", drawn.text));
        assert!(typed.error.is_some());
        assert_eq!(Contents::of_address(&typed.address()), Some(typed));
    }
}
