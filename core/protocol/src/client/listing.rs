//! Lets the application look up an offset in a log without changing its position.
//!
//! Invariant: each query either completes once or times out.
//! Source: `KafkaConsumer.beginningOffsets`, `endOffsets`, `OffsetFetcher.fetchOffsetsByTimes`,
//! `OffsetFetcherUtils.handleListOffsetResponse`.

use super::consumer::Consumer;
use crate::config::Settings;
use crate::id::{CallId, Correlation, TopicPartition};
use crate::node::{CommandResult, Out};
use crate::note::Note;
use crate::time::{Span, Time};
use crate::wire::{ErrorCode, ListOffsetsRequest, ListOffsetsResponse, Message, OffsetSpec};
use core::mem;
use serde::Serialize;

/// `default.api.timeout.ms`.
const API_TIMEOUT: Span = Span::secs(60);

/// A pending offset query from the application.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Listing {
    call: CallId,
    partition: TopicPartition,
    which: OffsetSpec,
    until: Time,
    /// The earliest time for a retry.
    retry_at: Time,
    /// The in-flight request, if any.
    asked: Option<Correlation>,
}

impl Consumer {
    /// Starts an offset query for the application.
    pub(super) fn begin_listing(
        &mut self,
        call: CallId,
        (partition, which): (TopicPartition, OffsetSpec),
        now: Time,
    ) {
        let until = now + API_TIMEOUT;
        self.listings.push(Listing { call, partition, which, until, retry_at: now, asked: None });
    }

    /// Sends the pending queries to the leaders listed in the metadata.
    pub(super) fn list_offsets(&mut self, settings: &Settings, now: Time, out: &mut Out) {
        let mut listings = mem::take(&mut self.listings);
        let fetcher = self.fetcher();
        listings.retain_mut(|listing| {
            if listing.until <= now {
                out.reply(listing.call, CommandResult::Refused(ErrorCode::RequestTimedOut));
                return false;
            }
            if listing.asked.is_some() || listing.retry_at > now {
                return true;
            }
            let partition = listing.partition;
            let Some(leader) = self.network.metadata.leader(partition) else {
                self.network.metadata.request_update();
                return true;
            };
            if self.network.ready(leader, settings, now, out) {
                let request = ListOffsetsRequest {
                    fetcher,
                    partition,
                    current_leader_epoch: self.network.metadata.leader_epoch(partition),
                    offset: listing.which,
                };
                let message = Message::ListOffsetsRequest(request);
                listing.asked = Some(self.network.send(leader, message, settings, now, out));
            }
            true
        });
        self.listings = listings;
    }

    /// Handles a leader's response, retrying on any error. Returns whether the response was for one of the
    /// application's queries.
    pub(super) fn on_listed(
        &mut self,
        correlation: Correlation,
        response: &ListOffsetsResponse,
        now: Time,
        out: &mut Out,
    ) -> bool {
        let Some(at) = self.listings.iter().position(|listing| listing.asked == Some(correlation)) else {
            return false;
        };
        let partition = response.partition;
        if response.error.is_none() {
            let listing = self.listings.remove(at);
            out.note(crate::replication::listed(response));
            out.reply(listing.call, CommandResult::Done);
        } else {
            self.listings[at].asked = None;
            self.listings[at].retry_at = now + self.settings.retry_backoff;
            self.network.metadata.request_update();
            out.note(Note::OffsetNotListed { partition, error: response.error });
        }
        true
    }

    /// Schedules a retry after a disconnection or timeout.
    pub(super) fn fail_listings(&mut self, failed: &[Correlation], now: Time) {
        let retry_at = now + self.settings.retry_backoff;
        for listing in self.listings.iter_mut() {
            if listing.asked.is_some_and(|asked| failed.contains(&asked)) {
                listing.asked = None;
                listing.retry_at = retry_at;
            }
        }
    }

    /// When the next query is due to be retried or to time out.
    pub(super) fn next_listing(&self, now: Time) -> Option<Time> {
        let next = |listing: &Listing| {
            let again = listing.asked.is_none() && listing.retry_at > now;
            if again { listing.retry_at.min(listing.until) } else { listing.until }
        };
        self.listings.iter().map(next).min()
    }
}
