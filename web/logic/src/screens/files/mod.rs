//! Opens files that were chosen, dropped or pasted. A single text goes to the model, answers go to grading, saved work
//! is loaded, and a cluster's description is imported.

use super::backup::{self, BackupMsg};
use super::grading::GradingMsg;
use super::import::ImportMsg;
use super::plan::{PickerMsg, Source};
use super::{Client, Command, Context};
use crate::activities::open::{Open, OpenMsg};
use crate::address::{Page, Place};
use crate::browser::ReadError;
use crate::i18n::t;
use crate::model::{Msg, Notice, Overlay, RunMsg};
use kraftscope_core::normalise::fold;
use kraftscope_core::scenario::{Scenario, decode};
use kraftscope_grading::{MAX_ARCHIVE_BYTES, MAX_FILE_BYTES};
use kraftscope_messages::files::{Contents, File};
use kraftscope_messages::{Reply, Request, Response};
use kraftscope_tutorials::plan::Edits;
use kraftscope_tutorials::{Challenge, Lesson};

/// A drag is over after this many milliseconds without an event. Browsers fire one at least twice a second.
const DRAG_TIMEOUT_MS: u32 = 700;

/// Messages for files.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FilesMsg {
    /// Files are being dragged over the page.
    Dragging,
    /// The drag event with this number was a while ago.
    Dragged(u32),
    /// Files were read, or could not be.
    Read(Result<Vec<File>, ReadError>),
}

/// The files on their way into the page.
#[derive(Debug, Default)]
pub struct Files {
    /// The number of events in the current drag.
    pub drag_events: u32,
    /// The files that the worker is recognising.
    waiting: Vec<File>,
}

/// The text of a single file. Some programs pad files with NUL bytes.
pub(super) fn text_of(files: &[File]) -> Option<String> {
    let [file] = files else { return None };
    let text = decode(&file.bytes).ok()?.replace('\0', "");
    (!text.trim().is_empty() && !file.bytes.starts_with(b"PK")).then_some(text)
}

/// Reports files that were not opened. The grading page keeps a size error in view, because its table is then incomplete.
pub(super) fn refuse(error: ReadError, cx: &mut Context<'_>) {
    let megabytes = |bytes: u64| bytes.div_ceil(1_000_000).to_string();
    let (key, args) = match error {
        ReadError::Failed(why) => return cx.send(RunMsg::Refused(why)),
        ReadError::FileTooLarge(name) => {
            ("files.too-large", [("name", name), ("max", megabytes(MAX_FILE_BYTES as u64))])
        }
        ReadError::TotalTooLarge(bytes) => (
            "files.total-too-large",
            [("size", megabytes(bytes)), ("max", megabytes(MAX_ARCHIVE_BYTES as u64))],
        ),
    };
    if cx.model.page == Some(Page::Grading) && cx.model.overlay.is_none() {
        cx.forward(GradingMsg::Refused(t(cx.model.lang, key, &args)));
    } else {
        cx.model.notify(Notice::bad(key, args.into()));
    }
}

/// Accepts files for a screen that reads no archives.
pub fn within_limit(files: Vec<File>) -> Result<Vec<File>, ReadError> {
    match files.iter().find(|file| file.bytes.len() > MAX_FILE_BYTES) {
        Some(file) => Err(ReadError::FileTooLarge(file.name.clone())),
        None => Ok(files),
    }
}

fn open_answers(files: Vec<File>, cx: &mut Context<'_>) {
    cx.send(Place::Answer(String::new()).open());
    cx.forward(GradingMsg::Add(files));
}

impl Files {
    pub(super) fn update(&mut self, msg: FilesMsg, cx: &mut Context<'_>) {
        match msg {
            FilesMsg::Dragging => {
                self.drag_events += 1;
                cx.run(Command::After(DRAG_TIMEOUT_MS, FilesMsg::Dragged(self.drag_events).into()));
            }
            FilesMsg::Dragged(number) if number == self.drag_events => self.drag_events = 0,
            FilesMsg::Dragged(_) => {}
            FilesMsg::Read(read) => {
                self.drag_events = 0;
                match read {
                    Ok(files) => self.open(files, cx),
                    Err(error) => refuse(error, cx),
                }
            }
        }
    }

    fn open(&mut self, files: Vec<File>, cx: &mut Context<'_>) {
        let is_run = |text: &String| {
            Lesson::is_lesson(text)
                || Challenge::is_challenge(text)
                || (fold(text).contains("----") && Scenario::parse(text).is_ok())
        };
        if cx.model.overlay == Some(Overlay::Import) {
            cx.forward(ImportMsg::Read(files));
        } else if cx.model.overlay == Some(Overlay::Backup) {
            match within_limit(files) {
                Ok(files) => cx.forward(BackupMsg::Read(files)),
                Err(error) => refuse(error, cx),
            }
        } else if let [file] = &files[..]
            && file.is_partial()
        {
            refuse(ReadError::FileTooLarge(file.name.clone()), cx);
        } else if cx.model.page == Some(Page::Grading) {
            cx.forward(GradingMsg::Add(files));
        } else if files.iter().map(|file| file.bytes.len()).sum::<usize>() > MAX_FILE_BYTES {
            // Only answers may be this large, so they are not copied to a worker to be recognised.
            open_answers(files, cx);
        } else if text_of(&files).is_some_and(|text| backup::is_backup(&text)) {
            cx.forward(BackupMsg::Read(files));
        } else if let Some(text) = text_of(&files).filter(|text| Edits::is_edits(text)) {
            cx.send(OpenMsg::Text(text));
        } else if matches!(cx.model.page, Some(Page::Plan(_)))
            && text_of(&files).is_some_and(|text| is_run(&text) && !Challenge::is_challenge(&text))
        {
            cx.forward(PickerMsg::Add(Source::Files(files)));
        } else if let Some(text) = text_of(&files).filter(is_run) {
            // The usual files open without loading the worker.
            cx.send(OpenMsg::Text(text));
        } else {
            cx.ask(Client::Classify, Request::Classify(files.clone()));
            self.waiting = files;
        }
    }

    pub(super) fn receive(&mut self, response: Response, cx: &mut Context<'_>) {
        let files = std::mem::take(&mut self.waiting);
        match response {
            Ok(Reply::Classified(Contents::Cluster)) => {
                cx.send(RunMsg::ImportCluster);
                cx.forward(ImportMsg::Read(files));
            }
            Ok(Reply::Classified(Contents::Answers)) => open_answers(files, cx),
            _ => {
                cx.send(text_of(&files).map_or(Msg::from(RunMsg::Foreign), |text| OpenMsg::Text(text).into()))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::ActMsg;
    use crate::screens::test_page::TestPage;

    fn drop_file(bytes: &[u8]) -> TestPage {
        let mut page = TestPage::open("sandbox");
        page.send(FilesMsg::Read(Ok(vec![File { name: "a.txt".into(), bytes: bytes.into() }])));
        page
    }

    #[test]
    fn the_start_of_a_file_that_is_too_large_is_not_opened() {
        let page = drop_file(&vec![b' '; MAX_FILE_BYTES + 1]);
        assert_eq!(page.model.notice().map(|it| it.key), Some("files.too-large"));
    }

    #[test]
    fn a_run_file_that_was_cut_off_gets_a_remark_and_a_written_scenario_does_not() {
        let mut page = TestPage::open("sandbox");
        page.send(ActMsg::Line("crash broker-1".into()));
        let whole = page.model.text();
        let notice = |text: &str| drop_file(text.as_bytes()).model.notice().map(|it| it.key);
        for last_line in ["\nend ", "\nseek ", "\n@"] {
            let end = whole.rfind(last_line).expect(last_line);
            assert_eq!(notice(&whole[..=end]), Some("notice.no-checksum"), "{last_line}");
        }
        assert_eq!(notice(&whole[..whole.len() - 4]), Some("notice.no-checksum"));
        for text in [&whole, &whole.replace('\n', "\r\n"), "format 5\nbrokers 3\n----\nrun 1s\n"] {
            assert_eq!(notice(text), Some("notice.loaded"), "{text}");
        }
    }

    #[test]
    fn each_kind_of_file_reaches_its_screen() {
        for run in ["brokers 5\n", "brokers 5\n----\nrun 1s\n"] {
            assert_eq!(drop_file(run.as_bytes()).model.session.genesis().brokers, 5);
        }
        let topics = "Topic: a\tPartitionCount: 1\tReplicationFactor: 2\tConfigs:\n\tTopic: a\tPartition: 0\tLeader: 1\tReplicas: 1,2\tIsr: 1,2\n";
        let page = drop_file(topics.as_bytes());
        assert_eq!(
            (&page.model.overlay, page.model.session.genesis().topics[0].name.as_str()),
            (&Some(Overlay::Import), "a")
        );
        assert_eq!(
            drop_file(b"\x89PNG\r\n\x1a\n\xff\0").model.notice().map(|it| it.key),
            Some("files.foreign")
        );
    }
}
