//! Exports. The worker generates tables, questions and packages, and the modules in `static/later` draw pictures.

use super::{Client, Command, Context, assign, editor};
use crate::activities::lesson;
use crate::address::{Address, Place};
use crate::browser;
use crate::i18n::{t, tr};
use kraftscope_grading::Task;
use kraftscope_messages::files::{Export as Order, Table};
use kraftscope_messages::{Reply, Request, Response};
use kraftscope_scenes::sequence::{self, Options};

/// Messages for exports.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ExportMsg {
    /// Save this homework as a SCORM package.
    Scorm(String),
    /// The single-file build, if it could be fetched.
    Page(Option<String>),
}

/// The export in progress.
#[derive(Debug, Default)]
enum Progress {
    #[default]
    Idle,
    /// A lesson's text is being fetched.
    Lesson,
    /// The worker is generating the file with this name.
    File(&'static str),
    /// The worker is writing a handout.
    Handout,
    /// This task is being packaged.
    Package(Box<Task>),
}

/// The state of exports.
#[derive(Debug, Default)]
pub struct Export {
    progress: Progress,
    /// The progress or the result of the last SCORM export.
    pub scorm_status: String,
}

impl Export {
    pub(super) fn start(&mut self, format: &'static str, cx: &mut Context<'_>) {
        let session = &cx.model.session;
        let run = session.text();
        let end = session.end().0;
        let texts = cx.texts();
        let lesson = lesson::lesson_text(cx.model).as_deref().unwrap_or_default().to_owned();
        let questions = |format: &str| Order::Questions { lesson: lesson.clone(), format: format.to_owned() };
        let (progress, order) = match format {
            "lesson.copy" => {
                self.progress = Progress::Lesson;
                return;
            }
            "sequence.mermaid" | "sequence.markdown" | "print.worksheet" => {
                return export_sequence(format, cx);
            }
            "print.lesson" => {
                let chapter = match cx.model.place_of_activity() {
                    Some(Place::Lesson(name, _)) => Some(name),
                    _ => None,
                };
                (Progress::Handout, Order::Handout { lesson, chapter, texts })
            }
            "commands.sh" => (Progress::File("kraftscope-commands.sh"), Order::Commands { run, end }),
            "questions.markdown" => (Progress::File("kraftscope-questions.md"), questions("markdown")),
            "questions.gift" => (Progress::File("kraftscope-questions.gift.txt"), questions("gift")),
            "questions.qti" => (Progress::File("kraftscope-questions.zip"), questions("qti")),
            "events.csv" => (
                Progress::File("kraftscope-events.csv"),
                Order::Events { run, end, texts, table: Table::Csv, shown: shown(cx) },
            ),
            "events.json" => (
                Progress::File("kraftscope-events.json"),
                Order::Events { run, end, texts, table: Table::Json, shown: shown(cx) },
            ),
            _ => return cx.run(Command::Draw(format, String::new())),
        };
        // A handout's pictures still need the dialog's options.
        if !matches!(progress, Progress::Handout) {
            cx.model.overlay = None;
        }
        self.progress = progress;
        cx.ask(Client::Export, Request::Export(order));
    }

    pub(super) fn sync(&mut self, cx: &mut Context<'_>) {
        if matches!(self.progress, Progress::Lesson)
            && let Some(text) = editor::source(cx)
        {
            self.progress = Progress::File("lesson.md");
            self.receive(Ok(Reply::File(text.as_bytes().to_vec())), cx);
        }
        if cx.model.page.is_none() {
            self.scorm_status.clear();
        }
    }

    pub(super) fn update(&mut self, msg: ExportMsg, cx: &mut Context<'_>) {
        let lang = cx.model.lang;
        match (msg, &self.progress) {
            (ExportMsg::Scorm(_), Progress::Package(_)) => {}
            (ExportMsg::Scorm(task), _) => {
                self.progress = Progress::Package(Box::new(Task::read(&task).unwrap_or_default()));
                self.scorm_status = tr(lang, "scorm.working");
                cx.run(Command::FetchPage);
            }
            (ExportMsg::Page(Some(page)), Progress::Package(task)) => {
                let task = task.text();
                assign::remember(&task);
                let address = Address { lang: Some(lang), ..Place::Task(task.clone()).into() };
                cx.ask(
                    Client::Export,
                    Request::Export(Order::Scorm { task, fragment: format!("#{address}"), page }),
                );
            }
            (ExportMsg::Page(_), _) => {
                self.progress = Progress::Idle;
                self.scorm_status = tr(lang, "scorm.missing");
            }
        }
    }

    pub(super) fn receive(&mut self, response: Response, cx: &mut Context<'_>) {
        cx.cancel(Client::Export);
        let bytes = response.map(|reply| if let Reply::File(bytes) = reply { bytes } else { Vec::new() });
        match (std::mem::take(&mut self.progress), bytes) {
            (Progress::Package(task), Ok(bytes)) => {
                let words: Vec<_> =
                    task.title.split(|it: char| !it.is_alphanumeric()).filter(|it| !it.is_empty()).collect();
                let stem: String = if words.is_empty() {
                    "homework".into()
                } else {
                    words.join("-").chars().take(60).collect()
                };
                let name = stem + "-scorm.zip";
                self.scorm_status = t(cx.model.lang, "scorm.done", &[("file", name.clone())]);
                cx.run(Command::Download(name, bytes));
            }
            (Progress::Package(_), Err(why)) => self.scorm_status = why,
            (Progress::File(name), Ok(bytes)) => save(name, bytes, cx),
            (_, Ok(html)) => {
                cx.run(Command::Draw("print.lesson", String::from_utf8(html).unwrap_or_default()))
            }
            (_, Err(why)) => cx.model.taken(Err(why)),
        }
    }
}

fn save(name: &str, bytes: Vec<u8>, cx: &mut Context<'_>) {
    cx.model.taken(Ok(name.to_owned()));
    cx.run(Command::Download(name.to_owned(), bytes));
}

/// Exports the sequence that the page would show, and so nothing that it keeps secret.
fn export_sequence(format: &'static str, cx: &mut Context<'_>) {
    let Some(shown) = cx.model.sequence() else {
        return cx.model.context.taken(Err(tr(cx.model.context.lang, "sequence.empty")));
    };
    let (name, text) = match format {
        "sequence.mermaid" => ("kraftscope-sequence.mmd", sequence::mermaid(std::slice::from_ref(&*shown))),
        "sequence.markdown" => ("kraftscope-sequence.md", shown.markdown(Options::default())),
        _ => return cx.run(Command::Draw(format, shown.worksheet() + &shown.answer_key())),
    };
    save(name, text.into_bytes(), cx);
}

/// The rows of the event list, if the dialog asks for only those.
fn shown(cx: &mut Context<'_>) -> Option<Vec<i64>> {
    browser::choice("export-events").filter(|choice| choice == "shown")?;
    while cx.model.search_events() {}
    Some(cx.model.shown_events())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::RunMsg;
    use crate::screens::test_page::TestPage;

    #[test]
    fn every_format_saves_a_file_or_calls_a_function_that_exists() {
        let mut page = TestPage::open("lesson=04-isr");
        for format in page
            .model
            .exports()
            .into_iter()
            .flat_map(|(_, formats)| formats)
            .filter(|format| !matches!(*format, "lesson.draft" | "lesson.edit"))
        {
            page.commands.clear();
            page.send(RunMsg::ExportAs(format));
            let is_done = |command: &Command| match command {
                Command::Download(_, bytes) => !bytes.is_empty(),
                Command::Draw(work, _) => {
                    let (module, function) = work.split_once('.').expect("a function of a module");
                    let text = std::fs::read_to_string(format!(
                        "{}/../../static/later/{module}.js",
                        env!("CARGO_MANIFEST_DIR")
                    ));
                    text.is_ok_and(|text| {
                        ["const", "function"].iter().any(|word| text.contains(&format!("{word} {function}")))
                    })
                }
                _ => false,
            };
            assert!(page.commands.iter().any(is_done), "{format}");
        }
    }

    #[test]
    fn the_sequence_of_an_open_question_is_not_exported_with_its_outcome() {
        let mut page = TestPage::open("teach");
        let mut reveals = |fragment| {
            page.go(fragment);
            ["sequence.mermaid", "sequence.markdown", "print.worksheet"].map(|format| {
                page.commands.clear();
                page.send(RunMsg::ExportAs(format));
                page.commands.iter().any(|command| match command {
                    Command::Download(_, bytes) => String::from_utf8_lossy(bytes).contains("elects broker 2"),
                    Command::Draw(_, html) => html.contains("elects broker 2"),
                    _ => false,
                })
            })
        };
        assert_eq!(reveals("lesson=03-leader-dies&card=4"), [false; 3]);
        assert_eq!(reveals("lesson=03-leader-dies&card=9"), [true; 3]);
    }

    #[test]
    fn an_answer_key_is_exported_only_once_the_open_question_is_answered() {
        let mut page = TestPage::open("lesson=03-leader-dies&card=4");
        let export = |page: &mut TestPage| {
            ["print.lesson", "questions.markdown"].map(|format| {
                page.commands.clear();
                page.send(RunMsg::ExportAs(format));
                page.commands.iter().any(|it| matches!(it, Command::Download(..) | Command::Draw(..)))
            })
        };
        assert_eq!(export(&mut page), [false; 2]);
        assert_eq!(page.model.notice().map(|notice| notice.key), Some("export.unanswered"));
        page.send(lesson::LessonMsg::Answer(2));
        assert_eq!(export(&mut page), [true; 2]);
    }

    #[test]
    fn a_lesson_that_is_homework_does_not_export_its_answers() {
        let task = Place::Task("task 3\ntitle Week 1\nitem lesson 04-isr\n".into());
        let mut page = TestPage::open(&Address::from(task).to_string());
        for (lesson, count) in [("lesson=04-isr", 0), ("lesson=03-leader-dies", 3)] {
            page.go(lesson);
            let formats = page.model.exports().into_iter().flat_map(|(_, formats)| formats);
            let keys = formats.filter(|it| ["print.lesson", "questions.gift", "lesson.copy"].contains(it));
            assert_eq!(keys.count(), count, "{lesson}");
        }
    }

    #[test]
    fn a_package_needs_the_single_file_build() {
        let mut page = TestPage::open("teach");
        for (html, status) in
            [(None, "kraftscope.html"), (Some("<meta charset=\"utf-8\">".to_owned()), "Week-1-scorm.zip")]
        {
            page.send(ExportMsg::Scorm("task 3\ntitle Week 1\nitem lab vote\n".into()));
            page.send(ExportMsg::Page(html));
            assert!(
                page.screens.export.scorm_status.contains(status),
                "{}",
                page.screens.export.scorm_status
            );
        }
    }
}
