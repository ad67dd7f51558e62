//! Packages homework for a course system as SCORM 1.2: a manifest and one page, which reports the score itself
//! (`static/later/scorm/lms.js`).
//!
//! The page commits each result immediately, and typed text after a pause of one second. Where it can, it first reads
//! the server's values again (`static/later/scorm/session.js`). It sets:
//!
//! - `cmi.core.score.raw`: The percentage of the points; `min` is 0 and `max` is 100. It never goes down within an
//!   attempt.
//! - `cmi.core.lesson_status`: `incomplete`, then `completed` once every item and question is done, and any written
//!   answers are handed in. There is no pass mark. A first visit that is not graded sets `browsed`.
//! - `cmi.core.lesson_location`: The progress, such as `2/5`.
//! - `cmi.core.session_time`: The time since the page was opened.
//! - `cmi.core.exit`: Always `suspend`, so that the next visit resumes.
//! - `cmi.suspend_data`: The student's work, compressed.
//!
//! If the work is too long, the browser keeps all of it, and the course system gets an abridged copy with the same
//! score (`web/logic/src/screens/homework/abridge.rs`). If the stored work is damaged or belongs to another task, the student
//! is warned and starts over; the reported score stays.
//!
//! A preview, a review, a visit without credit and a frame without a course system report no score or work. Neither a
//! preview nor leaving while the page loads completes the attempt.
//!
//! The manifest is valid against `imscp_rootv1p1p2.xsd` and `adlcp_rootv1p2.xsd`, which the package does not include.
//!
//! Source: the SCORM 1.2 Content Aggregation Model. Left out: the schema files and LOM metadata, and a mastery score,
//! with which a course system would mark unfinished homework as failed.

use crate::zip_writer::zip;
use kraftscope_scenes::svg::html_text;

/// The page's name in the package.
const PAGE: &str = "index.html";
/// The schema's limit on the length of a title.
const MAX_TITLE_CHARS: usize = 200;

/// Builds the zip file. `page` is the single-file build with the task in it.
pub fn package(title: &str, page: String) -> Vec<u8> {
    zip(&[("imsmanifest.xml".to_owned(), manifest(title)), (PAGE.to_owned(), page)])
}

fn manifest(title: &str) -> String {
    let title = if title.trim().is_empty() { "kraftscope" } else { title.trim() };
    // XML forbids these two characters as well as the controls that `html_text` drops.
    let allowed = title.chars().filter(|letter| !matches!(letter, '\u{fffe}' | '\u{ffff}'));
    let title = html_text(&allowed.take(MAX_TITLE_CHARS).collect::<String>());
    format!(
        r#"<?xml version="1.0" encoding="UTF-8"?>
<manifest identifier="kraftscope-homework" version="1.0"
    xmlns="http://www.imsproject.org/xsd/imscp_rootv1p1p2"
    xmlns:adlcp="http://www.adlnet.org/xsd/adlcp_rootv1p2">
  <metadata>
    <schema>ADL SCORM</schema>
    <schemaversion>1.2</schemaversion>
  </metadata>
  <organizations default="course">
    <organization identifier="course">
      <title>{title}</title>
      <item identifier="homework" identifierref="page" isvisible="true">
        <title>{title}</title>
      </item>
    </organization>
  </organizations>
  <resources>
    <resource identifier="page" type="webcontent" adlcp:scormtype="sco" href="{PAGE}">
      <file href="{PAGE}"/>
    </resource>
  </resources>
</manifest>
"#
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_manifest_is_the_first_file_and_names_the_page() {
        let bytes = package("Replication", "<p>page</p>".into());
        let text = String::from_utf8_lossy(&bytes);
        assert_eq!(&bytes[30..50], b"imsmanifest.xml<?xml");
        assert!(
            text.contains(r#"scormtype="sco" href="index.html""#) && text.contains("index.html<p>page</p>")
        );
    }

    #[test]
    fn a_title_is_escaped_shortened_and_never_empty() {
        assert!(manifest("<a> & \u{7}\u{ffff}副本").contains("<title>&lt;a&gt; &amp; 副本</title>"));
        assert!(manifest(&"副".repeat(300)).contains(&format!("<title>{}</title>", "副".repeat(200))));
        assert!(manifest(" ").contains("<title>kraftscope</title>"));
    }
}
