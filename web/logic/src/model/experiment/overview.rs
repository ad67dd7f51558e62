//! The result of an experiment in a large cluster. It counts the present states, because a replay would stall the page.

use crate::i18n::outcome::{state_label, state_reason};
use crate::i18n::words::Words;
use crate::run::report::{Report, paragraph};
use crate::run::session::Session;
use kraftscope_core::account::{self, State, Status};
use kraftscope_core::beats::Subject;
use kraftscope_core::sort::Order;
use std::cmp::Reverse;

pub(super) fn report(words: &Words<'_>, session: &Session) -> Report {
    let sim = session.history().sim();
    let view = session.view();
    let rows = Vec::from_iter(Subject::Cluster.partitions(&view));
    let mut obstacles: Vec<(Status, usize)> = Vec::new();
    for status in rows.iter().map(|row| account::partition_status(sim, row.partition)) {
        match obstacles.iter_mut().find(|(other, _)| *other == status) {
            Some((_, count)) => *count += 1,
            None if status.state == State::Works => {}
            None => obstacles.push((status, 1)),
        }
    }
    obstacles.order_by(|(status, count)| Reverse((status.state.flow(), *count)));
    let stopped: usize =
        obstacles.iter().filter(|(status, _)| status.is_stopped()).map(|(_, count)| count).sum();
    let counts = [
        // Without a replay, only the checker can tell a lost record from a deleted one.
        ("outcome.harm.lost", sim.checker().map_or(0, |_| account::lost_count(sim) as usize)),
        ("prompt.overview.stopped", stopped),
        ("prompt.overview.writable", usize::from(stopped == 0)),
        ("outcome.no-controller", usize::from(account::working_controller(sim).is_none())),
        (
            "prompt.overview.degraded",
            rows.iter().filter(|row| (1..row.replicas.len()).contains(&row.isr.len())).count(),
        ),
    ];
    let tell = |key: &str, count: usize| {
        words.tell(key, &[("n", count.to_string()), ("total", rows.len().to_string())])
    };
    let remark = |(status, count): &(Status, usize)| {
        tell("prompt.overview.state", *count) + &state_label(words, status.state, status.remedy)
    };
    let found = counts.into_iter().filter(|(_, count)| *count > 0);
    Report {
        verdict: paragraph(words.lang, found.map(|(key, count)| tell(key, count))),
        reason: obstacles
            .first()
            .map(|(it, _)| state_reason(words, it.state, it.remedy, None))
            .unwrap_or_default(),
        runs: Vec::new(),
        remarks: obstacles.iter().map(remark).collect(),
    }
}
