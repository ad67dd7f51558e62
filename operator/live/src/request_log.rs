//! A log of client requests and responses for observers.

use crate::cluster::State;
use kraftscope_core::id::NodeId;
use kraftscope_core::time::{Span, Time};
use std::collections::{BTreeMap, VecDeque};

/// The number of recent responses to keep.
const MAX_RESPONSES: usize = 500;

/// A request received from a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClientRequest {
    /// The simulated client that represents the program.
    pub seat: NodeId,
    /// The program's `client.id`.
    pub client: String,
    /// The broker that received the request.
    pub broker: NodeId,
    /// The API name and version, such as `Produce v7`.
    pub what: String,
    /// The simulated time at which the request arrived.
    pub at: Time,
}

/// A completed request and its outcome.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CompletedRequest {
    /// The request.
    pub asked: ClientRequest,
    /// A summary of the response, or `None` if the connection was closed.
    pub answer: Option<String>,
    /// The latency in simulated time.
    pub took: Span,
}

#[derive(Debug, Default)]
pub(crate) struct RequestLog {
    waiting: BTreeMap<u64, ClientRequest>,
    next: u64,
    answers: VecDeque<CompletedRequest>,
    /// The total number of completed requests.
    count: u64,
}

impl RequestLog {
    /// Records a new request and returns its id.
    pub(crate) fn ask(&mut self, asked: ClientRequest) -> u64 {
        self.next += 1;
        self.waiting.insert(self.next, asked);
        self.next
    }

    /// Marks a request as completed, with or without a response.
    pub(crate) fn answer(&mut self, number: u64, answer: Option<String>, now: Time) {
        let Some(asked) = self.waiting.remove(&number) else { return };
        if self.answers.len() == MAX_RESPONSES {
            self.answers.pop_front();
        }
        let took = now.since(asked.at);
        self.answers.push_back(CompletedRequest { asked, answer, took });
        self.count += 1;
    }

    /// The pending requests, oldest first.
    pub(crate) fn waiting(&self) -> impl Iterator<Item = &ClientRequest> {
        self.waiting.values()
    }

    /// Returns the total number of completed requests, and the retained entries that follow the first `known`.
    pub(crate) fn since(&self, known: u64) -> (u64, impl Iterator<Item = &CompletedRequest>) {
        let new = self.count.saturating_sub(known).min(self.answers.len() as u64) as usize;
        (self.count, self.answers.iter().skip(self.answers.len() - new))
    }
}

impl State {
    /// Records a client's request to a broker and returns its id.
    pub(crate) fn asked(&mut self, seat: NodeId, client: &str, broker: NodeId, what: String) -> u64 {
        let at = self.time();
        self.request_log.ask(ClientRequest { seat, client: client.into(), broker, what, at })
    }

    /// Marks a request as completed, with or without a response.
    pub(crate) fn answered(&mut self, number: u64, answer: Option<String>) {
        let now = self.time();
        self.request_log.answer(number, answer, now);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_observer_receives_each_response_once() {
        let mut request_log = RequestLog::default();
        let asked = |what: &str| ClientRequest {
            seat: NodeId::producer(1),
            client: "app".into(),
            broker: NodeId::broker(2),
            what: what.into(),
            at: Time(5),
        };
        let first = request_log.ask(asked("Metadata v4"));
        let second = request_log.ask(asked("Produce v7"));
        request_log.answer(first, Some("1 topic".into()), Time(9));
        assert_eq!(
            request_log.waiting().map(|waiter| waiter.what.as_str()).collect::<Vec<_>>(),
            ["Produce v7"]
        );
        let (known, told) = request_log.since(0);
        assert_eq!((known, told.map(|reply| reply.took).collect::<Vec<_>>()), (1, vec![Span(4)]));
        request_log.answer(second, None, Time(9));
        request_log.answer(second, None, Time(9));
        let (_, told) = request_log.since(known);
        assert_eq!(told.map(|reply| reply.answer.clone()).collect::<Vec<_>>(), [None]);
    }
}
