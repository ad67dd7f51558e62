//! Serialises the output of parallel jobs, so that each job's output appears in one piece.
//!
//! The job that started first is streamed live. The output of the others is buffered until it is their turn.
use std::io::Write;
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The terminal, shared by all jobs.
#[derive(Debug)]
pub(crate) struct Screen<W>(Mutex<State<W>>);

#[derive(Debug)]
struct State<W> {
    out: W,
    /// In start order. Jobs before `turn` have finished and been printed.
    parts: Vec<JobOutput>,
    turn: usize,
}

/// A job's output that has not been printed yet.
#[derive(Debug, Default)]
struct JobOutput {
    text: Vec<u8>,
    is_over: bool,
}

impl<W: Write> Screen<W> {
    pub(crate) fn new(out: W) -> Self {
        Self(Mutex::new(State { out, parts: Vec::new(), turn: 0 }))
    }

    /// Starts a job's output with a heading and returns its index.
    pub(crate) fn begin(&self, title: &str) -> usize {
        let mut state = self.lock();
        state.parts.push(JobOutput::default());
        let part = state.parts.len() - 1;
        state.print(part, format!("\n== {title}\n").as_bytes());
        part
    }

    pub(crate) fn print(&self, part: usize, text: &[u8]) {
        self.lock().print(part, text);
    }

    /// Marks a job as finished.
    pub(crate) fn end(&self, part: usize) {
        let mut state = self.lock();
        state.parts[part].is_over = true;
        while state.parts.get(state.turn).is_some_and(|part| part.is_over) {
            state.turn += 1;
            let turn = state.turn;
            state.show(turn);
        }
    }

    /// Marks a job as finished and prints its output immediately, even out of turn.
    pub(crate) fn show_now(&self, part: usize) {
        self.lock().show(part);
        self.end(part);
    }

    fn lock(&self) -> MutexGuard<'_, State<W>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl<W: Write> State<W> {
    fn print(&mut self, part: usize, text: &[u8]) {
        self.parts[part].text.extend_from_slice(text);
        if part == self.turn {
            self.show(part);
        }
    }

    fn show(&mut self, part: usize) {
        let Some(part) = self.parts.get_mut(part) else { return };
        // Ignore write errors: the exit code still matters if the pipe is closed.
        let _ = self.out.write_all(&std::mem::take(&mut part.text)).and_then(|()| self.out.flush());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(screen: &Screen<Vec<u8>>) -> String {
        String::from_utf8(std::mem::take(&mut screen.lock().out)).unwrap()
    }

    #[test]
    fn output_of_the_first_job_is_streamed_and_the_next_follows_when_it_ends() {
        let screen = Screen::new(Vec::new());
        let a = screen.begin("a");
        let b = screen.begin("b");
        let c = screen.begin("c");
        screen.print(b, b"b1\n");
        screen.print(a, b"a1\n");
        assert_eq!(shown(&screen), "\n== a\na1\n");
        screen.end(b);
        assert_eq!(shown(&screen), "");
        screen.print(c, b"c1\n");
        screen.end(a);
        assert_eq!(shown(&screen), "\n== b\nb1\n\n== c\nc1\n");
        screen.print(c, b"c2\n");
        assert_eq!(shown(&screen), "c2\n");
    }

    #[test]
    fn a_failed_job_is_shown_early_without_hiding_other_output() {
        let screen = Screen::new(Vec::new());
        let a = screen.begin("a");
        let b = screen.begin("b");
        let c = screen.begin("c");
        screen.print(b, b"wrong\n");
        screen.print(c, b"c1\n");
        shown(&screen);
        screen.show_now(b);
        assert_eq!(shown(&screen), "\n== b\nwrong\n");
        screen.end(a);
        assert_eq!(shown(&screen), "\n== c\nc1\n");
    }
}
