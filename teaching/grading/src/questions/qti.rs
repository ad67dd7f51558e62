//! IMS QTI 1.2 in a zip file, as Canvas imports it ("QTI .zip file"): a manifest, and one file per lesson.

use super::{Question, Quiz};
use crate::zip_writer::zip;
use kraftscope_core::digest::Digest;
use kraftscope_scenes::svg::html_text;
use kraftscope_tutorials::{Block, html, html_line};
use std::hash::{Hash, Hasher};

pub(super) fn write(quizzes: &[Quiz]) -> Vec<u8> {
    let names: Vec<String> = quizzes.iter().map(name).collect();
    let mut files = vec![("imsmanifest.xml".to_owned(), manifest(&names))];
    files.extend(
        quizzes.iter().zip(&names).map(|(quiz, name)| (format!("{name}.xml"), assessment(quiz, name))),
    );
    zip(&files)
}

/// A stable identifier for the quiz, so that a second import replaces the first.
fn name(quiz: &Quiz) -> String {
    let mut digest = Digest::default();
    quiz.title.hash(&mut digest);
    format!("kraftscope-{:016x}", digest.finish())
}

fn manifest(names: &[String]) -> String {
    let resource = |name: &String| {
        format!(
            "    <resource identifier=\"{name}\" type=\"imsqti_xmlv1p2\">\n      <file href=\"{name}.xml\"/>\n    </resource>\n"
        )
    };
    let resources: String = names.iter().map(resource).collect();
    format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n\
         <manifest identifier=\"kraftscope\" xmlns=\"http://www.imsglobal.org/xsd/imsccv1p1/imscp_v1p1\">\n  \
           <metadata>\n    <schema>IMS Content</schema>\n    <schemaversion>1.1.3</schemaversion>\n  </metadata>\n  \
           <organizations/>\n  <resources>\n{resources}  </resources>\n</manifest>\n"
    )
}

fn assessment(quiz: &Quiz, name: &str) -> String {
    let items: String = quiz
        .questions
        .iter()
        .enumerate()
        .map(|(number, question)| item(question, &format!("{name}-{}", number + 1), number + 1))
        .collect();
    format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n\
         <questestinterop xmlns=\"http://www.imsglobal.org/xsd/ims_qtiasiv1p2\">\n\
         <assessment ident=\"{name}\" title=\"{}\">\n<section ident=\"root_section\">\n{items}</section>\n</assessment>\n\
         </questestinterop>\n",
        html_text(&quiz.title)
    )
}

fn item(question: &Question, name: &str, number: usize) -> String {
    let words = html(&question.before) + &html(&[Block::Paragraph(question.asked.question.clone())]);
    let field = |label: &str, entry: &str| {
        format!(
            "<qtimetadatafield><fieldlabel>{label}</fieldlabel><fieldentry>{entry}</fieldentry></qtimetadatafield>"
        )
    };
    let (mut labels, mut told, mut scored, mut feedback) = <(String, String, String, String)>::default();
    for (number, answer) in question.asked.answers.iter().enumerate() {
        let id = number + 1;
        let chosen =
            format!("<conditionvar><varequal respident=\"response1\">{id}</varequal></conditionvar>");
        labels.push_str(&format!(
            "<response_label ident=\"{id}\">{}</response_label>\n",
            material(&html_line(&answer.text))
        ));
        told.push_str(&format!(
            "<respcondition continue=\"Yes\">{chosen}<displayfeedback feedbacktype=\"Response\" linkrefid=\"{id}_fb\"/></respcondition>\n"
        ));
        feedback.push_str(&format!(
            "<itemfeedback ident=\"{id}_fb\"><flow_mat>{}</flow_mat></itemfeedback>\n",
            material(&html_line(&answer.explanation))
        ));
        if answer.right {
            scored = format!(
                "<respcondition continue=\"No\">{chosen}<setvar action=\"Set\" varname=\"SCORE\">100</setvar></respcondition>\n"
            );
        }
    }
    format!(
        "<item ident=\"{name}\" title=\"{number}\">\n<itemmetadata><qtimetadata>{}{}</qtimetadata></itemmetadata>\n\
         <presentation>\n{}\n<response_lid ident=\"response1\" rcardinality=\"Single\"><render_choice>\n{labels}\
         </render_choice></response_lid>\n</presentation>\n<resprocessing>\n\
         <outcomes><decvar maxvalue=\"100\" minvalue=\"0\" varname=\"SCORE\" vartype=\"Decimal\"/></outcomes>\n\
         {told}{scored}</resprocessing>\n{feedback}</item>\n",
        field("question_type", "multiple_choice_question"),
        field("points_possible", "1"),
        material(&words),
    )
}

/// Embeds HTML in XML by escaping its tags.
fn material(html: &str) -> String {
    format!("<material><mattext texttype=\"text/html\">{}</mattext></material>", html_text(html))
}
