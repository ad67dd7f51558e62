//! What the page's web worker does: searches, exports, imports, grading, incidents, labs and teaching plans.
//!
//! [`Worker::accept`] turns a posted request into a [`Job`], which yields its responses. Nothing here uses a browser, so
//! the page's tests run the same code natively.

mod bug_search;
mod catalog;
mod demonstration;
mod draft;
mod export;
mod grading;
mod import;
mod labs;
mod oncall;
mod plan;
mod report;
mod tools;
mod whiteboard;

pub use catalog::catalog_files;

use kraftscope_messages::{Envelope, QrCode, Reply, Request, Response, Texts};
use qrcodegen::QrCodeEcc;

/// The milliseconds of work between two reports of a long job.
const SLICE_MS: f64 = 150.0;

/// The state that makes consecutive requests faster. Requests are self-contained, so the page may end a worker at any
/// time.
#[derive(Debug, Default)]
pub struct Worker {
    shifts: oncall::LastShift,
    runs: tools::LastRun,
}

/// The work on one request.
#[derive(Debug)]
pub struct Job {
    id: u32,
    /// `None` after the final response.
    work: Option<Work>,
}

#[derive(Debug)]
enum Work {
    Done(Response),
    Grading(Box<grading::Grading>),
    BugSearch(Box<bug_search::BugSearch>),
    Solve(String),
}

impl Worker {
    /// Starts on a posted request. One that cannot be decoded gets an error.
    pub fn accept(&mut self, bytes: &[u8]) -> Job {
        let (id, work) = match Envelope::decode(bytes) {
            Ok(Envelope { id, body }) => (id, self.begin(body)),
            Err(Envelope { id, body }) => (id, Err(body)),
        };
        Job { id, work: Some(work.unwrap_or_else(|why| Work::Done(Err(why)))) }
    }

    fn begin(&mut self, request: Request) -> Result<Work, String> {
        Ok(Work::Done(Ok(match request {
            Request::Catalog(lang) => Reply::Catalog(catalog::entries(lang)?),
            Request::Passages(lang) => Reply::Passages(catalog::passages(lang)?),
            Request::Questions(lesson, lang) => Reply::Questions(catalog::questions(&lesson, lang)?),
            Request::Brief(name, lang) => Reply::Brief(Box::new(labs::brief(&name, lang)?)),
            Request::Preview(rule) => Reply::Preview(labs::preview(&rule)),
            Request::CompleteRule(rule) => {
                Reply::Completions(kraftscope_labs::complete(&rule.lab, &rule.text))
            }
            Request::Judge(rule) => Reply::Verdict(labs::judge(&rule).map(Box::new)),
            Request::Override { run, event, rule_override } => {
                let found =
                    kraftscope_labs::consequence(&run, kraftscope_core::id::StepId(event), rule_override)?;
                Reply::Consequence(found.map(|consequence| consequence.run))
            }
            Request::Play(attempt) => oncall::describe(self.shifts.play(attempt)?),
            Request::CompleteCommand(attempt, line) => {
                Reply::Completions(self.shifts.play(attempt)?.complete(&line))
            }
            Request::Branch(attempt, seconds) => {
                Reply::Commands(self.shifts.play(attempt)?.commands_until(seconds))
            }
            Request::Publish { task, corrects, base } => {
                Reply::Published(Box::new(grading::publish(&task, corrects.as_deref(), &base)?))
            }
            Request::Grade { tasks, files } => match grading::Grading::begin(&tasks, &files)? {
                Ok(grading) => return Ok(Work::Grading(Box::new(grading))),
                Err(nothing) => Reply::Graded(nothing),
            },
            Request::Report(query) => Reply::Report(Box::new(report::report(*query)?)),
            Request::Plans(lang) => Reply::Plans(catalog::plans(lang)?),
            Request::Plan { address, texts, rehearse } => {
                Reply::Plan(Box::new(plan::open(&address, learn(&texts)?, rehearse)?))
            }
            Request::RehearsedStep(rehearsed) => {
                let (step, material) = plan::rehearsed_step(&rehearsed)?;
                Reply::PlanStep(Box::new(step), Box::new(material))
            }
            Request::PlanStep { addition, topic, texts } => {
                let (step, material) = plan::new_step(addition, topic.as_deref(), learn(&texts)?)?;
                Reply::PlanStep(Box::new(step), Box::new(material))
            }
            Request::Draft(run, texts) => Reply::Draft(draft::lesson(&run, learn(&texts)?)?),
            Request::Solve(drawing) => return Ok(Work::Solve(drawing)),
            Request::DrawingAnswers(solution) => whiteboard::answers(&solution)?,
            Request::DraftDrawing { drawing, title, texts } => {
                Reply::Draft(draft::drawing::lesson(&drawing, &title, learn(&texts)?)?)
            }
            Request::Drawings(lesson) => Reply::Draft(draft::drawing::with_histories(&lesson)?),
            Request::Codes(links) => Reply::Codes(links.iter().map(|link| qr_code(link)).collect()),
            Request::Classify(files) => Reply::Classified(import::classify(&files)),
            Request::Import(files, lang) => Reply::Imported(import::import(&files, false, lang)?),
            Request::ImportSites(files, lang) => Reply::Imported(import::import(&files, true, lang)?),
            Request::Advise(run, lang) => Reply::Advice(Box::new(import::advise(&run, lang)?)),
            Request::Describe { run, event, tool } => {
                Reply::Described(Box::new(self.runs.describe(&run, event, tool)?))
            }
            Request::Export(export) => Reply::File(export::make(export)?),
            Request::BugSearch(query) => {
                return Ok(Work::BugSearch(Box::new(bug_search::BugSearch::new(query)?)));
            }
        })))
    }
}

impl Job {
    /// Works for a moment and returns the next response, or `None` after the final one. `clock` returns milliseconds.
    pub fn advance(&mut self, clock: &dyn Fn() -> f64) -> Option<Envelope<Response>> {
        let mut work = self.work.take()?;
        let reply = match &mut work {
            Work::Grading(grading) => grading.advance(clock),
            Work::BugSearch(search) => Reply::BugSearch(search.advance(clock)),
            Work::Solve(drawing) => {
                return Some(Envelope { id: self.id, body: whiteboard::solve(drawing, clock) });
            }
            Work::Done(body) => {
                return Some(Envelope { id: self.id, body: std::mem::replace(body, Ok(Reply::Ready)) });
            }
        };
        self.work = (!reply.is_final()).then_some(work);
        Some(Envelope { id: self.id, body: Ok(reply) })
    }
}

fn qr_code(link: &str) -> Option<QrCode> {
    let code = qrcodegen::QrCode::encode_text(link, QrCodeEcc::Low).ok()?;
    let places = (0..code.size()).flat_map(|y| (0..code.size()).map(move |x| (x, y)));
    Some(QrCode { size: code.size() as usize, modules: places.map(|(x, y)| code.get_module(x, y)).collect() })
}

/// Loads the page's translations, and returns their language.
fn learn(Texts { lang, json }: &Texts) -> Result<kraftscope_words::Lang, String> {
    if !kraftscope_words::is_known(*lang) {
        kraftscope_words::learn(*lang, json)?;
    }
    Ok(*lang)
}

#[cfg(test)]
mod tests {
    use super::*;
    use kraftscope_messages::NO_REQUEST;

    fn responses(bytes: &[u8]) -> Vec<Envelope<Response>> {
        let mut job = Worker::default().accept(bytes);
        std::iter::from_fn(|| job.advance(&|| 0.0)).collect()
    }

    #[test]
    fn a_request_that_cannot_be_parsed_gets_one_error() {
        let whole = Envelope { id: 9, body: Request::Codes(vec!["https://kafka.example/".into()]) }.encode();
        assert!(matches!(&responses(&whole)[..], [Envelope { id: 9, body: Ok(Reply::Codes(_)) }]));
        let cut = &whole[..whole.len() - 1];
        let padded = [&whole[..], &[0]].concat();
        for (bytes, id) in
            [(cut, 9), (&padded, 9), (&[9, 99], 9), (&[], NO_REQUEST), (br#"{"Lab":"Names"}"#, 123)]
        {
            assert!(
                matches!(&responses(bytes)[..], [error] if error.id == id && error.body.is_err()),
                "{bytes:?}"
            );
        }
    }
}
