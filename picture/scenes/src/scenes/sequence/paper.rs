//! A sequence on paper: a worksheet with blanks, and its key. `static/later/print.js` styles and prints the HTML.

use super::plan::{LINE_HEIGHT, Plan};
use super::{Options, Sequence};
use crate::svg;
use crate::svg::html_text;
use kraftscope_words::tr;
use std::ops::Range;

/// The room for the diagram on a landscape sheet, in CSS pixels. Its text is then about 10 pt.
const SHEET: (f64, f64) = (1100.0, 640.0);

impl Sequence {
    /// Sheets on which only the first row has its values. Their title does not name the outcome.
    pub fn worksheet(&self) -> String {
        let [name, task] = ["print.name", "print.worksheet"].map(|key| html_text(&tr(self.lang, key)));
        let title = self.paper_title(&self.cause);
        self.sheets(&format!("<span class=\"name\">{name}</span><h1>{title}</h1><p>{task}</p>"), true)
    }

    /// The same sheets with every value.
    pub fn answer_key(&self) -> String {
        let key = html_text(&tr(self.lang, "print.key"));
        self.sheets(&format!("<h1>{}</h1><p>{key}</p>", self.paper_title(&self.title)), false)
    }

    fn paper_title(&self, title: &str) -> String {
        match &self.caveat {
            Some(caveat) => format!("{} <mark>{}</mark>", html_text(title), html_text(caveat)),
            None => html_text(title),
        }
    }

    fn sheets(&self, header: &str, is_worksheet: bool) -> String {
        let mut html = String::new();
        for rows in self.pages() {
            let hidden_from = is_worksheet.then_some(usize::from(rows.start == 0));
            let options = Options { hidden_from, is_worksheet, ..Options::default() };
            let figure = svg::document(&self.excerpt(rows).draw(SHEET, options).picture);
            html += &format!("<div class=\"landscape\">{header}<figure>{figure}</figure></div>");
        }
        html
    }

    /// Divides the rows evenly among as few sheets as possible.
    fn pages(&self) -> Vec<Range<usize>> {
        let total = self.rows.len();
        let fits = |rows: &Range<usize>| Plan::new(&self.excerpt(rows.clone()), SHEET).height <= SHEET.1;
        let split = |count: usize| -> Vec<Range<usize>> {
            (0..count).map(|page| page * total / count..(page + 1) * total / count).collect()
        };
        let lines: usize = self.rows.iter().map(|row| row.lines.len()).sum();
        let least = 1 + (lines as f64 * LINE_HEIGHT / SHEET.1) as usize;
        (least..total).map(split).find(|pages| pages.iter().all(fits)).unwrap_or_else(|| split(total.max(1)))
    }

    fn excerpt(&self, rows: Range<usize>) -> Sequence {
        Sequence {
            title: self.title.clone(),
            cause: self.cause.clone(),
            caveat: self.caveat.clone(),
            premise: self.premise.clone(),
            footnote: self.footnote.clone(),
            columns: self.columns.clone(),
            headings: self.headings.clone(),
            names: self.names.clone(),
            initial: self.rows[..rows.start].last().map_or(&self.initial, |row| &row.values).clone(),
            first_number: self.first_number + rows.start,
            rows: self.rows[rows].to_vec(),
            ..*self
        }
    }
}
