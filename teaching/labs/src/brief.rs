//! Everything that a student reads about a lab.

use crate::catalog::{LabText, Messages};
use crate::editor::show;
use crate::lab::Lab;
use kraftscope_core::rule::{Scalar, Type};
use kraftscope_tutorials::{html, read_prose};
use serde::Serialize;

/// A lab's texts in one language. Text from the files is escaped in the fields that hold HTML.
#[derive(Clone, Debug, Serialize)]
pub struct Brief {
    /// The name in links and commands.
    pub name: &'static str,
    /// The question that the rule answers.
    pub title: &'static str,
    /// The task, in Markdown.
    #[serde(skip)]
    pub markdown: &'static str,
    /// The task, in HTML.
    pub html: String,
    /// The names that the rule can use.
    pub inputs: Vec<Input>,
    /// A naive rule to start from.
    pub start: &'static str,
    /// Hints in HTML, the gentlest first.
    pub hints: Vec<String>,
    /// Kafka's rule.
    pub solution: &'static str,
    /// Why Kafka's rule works, and its source, in HTML.
    pub explanation: String,
    /// A summary of the rule language, in HTML.
    pub language: String,
    /// A scenario with the lab's cluster under Kafka's own rule.
    pub run: String,
    /// The scene that shows the lab's subject, as in links.
    pub scene: &'static str,
}

/// An input of a rule.
#[derive(Clone, Debug, Serialize)]
pub struct Input {
    /// Its name in the rule.
    pub name: &'static str,
    /// What it means.
    pub about: &'static str,
    /// Its value in the example.
    pub example: String,
    /// The names and meanings of its fields, or of its items' fields. Empty if an earlier input has the same fields.
    pub fields: Vec<(&'static str, &'static str)>,
}

pub(crate) fn render(markdown: &str) -> String {
    html(&read_prose(markdown))
}

/// Describes the lab with this name. `lang` is a language tag such as `en`.
pub fn brief(name: &str, lang: &str) -> Option<Brief> {
    let lab = Lab::find(name)?;
    let text = LabText::of(lab.point, lang);
    let (title, markdown) = text.introduction();
    let mut described = Vec::new();
    let mut inputs = Vec::new();
    for (&(name, of), value) in lab.point.inputs().iter().zip(lab.example()) {
        let (Type::One(scalar) | Type::List(scalar)) = of;
        let mut fields = Vec::new();
        if let Scalar::Object(all) = scalar
            && !described.contains(&scalar)
        {
            described.push(scalar);
            let field = |field| text.input(&format!("{name}.{field}"));
            fields.extend(all.iter().map(|&(name, _)| (name, field(name))));
        }
        inputs.push(Input { name, about: text.input(name), example: show(&value, of), fields });
    }
    let opening = lab.section("opening");
    Some(Brief {
        name: lab.point.name(),
        title,
        markdown,
        html: render(markdown),
        inputs,
        start: lab.value("start"),
        hints: text
            .section("hints")
            .1
            .lines()
            .filter_map(|line| line.strip_prefix("- "))
            .map(render)
            .collect(),
        solution: lab.value("solution"),
        explanation: render(text.section("solution").1),
        language: render(&Messages::of(lang).fill("language", &[])),
        run: format!("{}----{opening}", lab.cluster("1,2,3", "")),
        scene: lab.value("scene"),
    })
}
