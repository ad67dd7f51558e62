//! The network between nodes: latency, and links that are cut, slow or lossy.
//!
//! By default, messages in each direction are delivered in order, as on a TCP connection; the stricter mode allows
//! reordering. The network does not interpret messages, except to distinguish requests from responses (F12).
//!
//! A hop takes about 1 ms. A cut link holds its messages until it heals or their connection breaks
//! (`sim/cut_links.rs`).

use core::fmt;
use core::ops::RangeInclusive;
use kraftscope_protocol::id::NodeId;
use kraftscope_protocol::short::ShortMap;
use kraftscope_protocol::time::Span;
use serde::Serialize;

/// A one-way link between two nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Link {
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
}

impl Link {
    /// The link in the opposite direction.
    pub(crate) const fn reversed(self) -> Link {
        Link { from: self.to, to: self.from }
    }
}

impl fmt::Display for Link {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} -> {}", self.from, self.to)
    }
}

/// Named one-way latencies.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Latency {
    /// Exactly 1 ms, for benchmarks and handwritten cases.
    Fixed,
    /// One rack: 0.1–0.3 ms.
    Rack,
    /// One data centre: 0.5–1.5 ms.
    #[default]
    Datacenter,
    /// Availability zones of a region: 1–3 ms.
    Zones,
    /// Regions of a continent: 15–35 ms.
    Regions,
    /// Two continents: 70–110 ms.
    Continents,
}

impl Latency {
    /// All presets, shortest first.
    pub const ALL: [Latency; 6] = [
        Latency::Fixed,
        Latency::Rack,
        Latency::Datacenter,
        Latency::Zones,
        Latency::Regions,
        Latency::Continents,
    ];

    /// Its name in scenario files.
    pub const fn name(self) -> &'static str {
        match self {
            Latency::Fixed => "fixed",
            Latency::Rack => "rack",
            Latency::Datacenter => "datacenter",
            Latency::Zones => "zones",
            Latency::Regions => "regions",
            Latency::Continents => "continents",
        }
    }

    /// The preset with this name.
    pub fn parse(name: &str) -> Option<Latency> {
        Latency::ALL.into_iter().find(|latency| latency.name() == name)
    }

    /// The range from which each hop's latency is drawn.
    pub const fn range(self) -> RangeInclusive<Span> {
        let (low, high) = match self {
            Latency::Fixed => (1000, 1000),
            Latency::Rack => (100, 300),
            Latency::Datacenter => (500, 1500),
            Latency::Zones => (1000, 3000),
            Latency::Regions => (15_000, 35_000),
            Latency::Continents => (70_000, 110_000),
        };
        Span(low)..=Span(high)
    }
}

/// The faults on a one-way link.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct LinkState {
    /// Whether the link is cut.
    pub cut: bool,
    /// Additional delay.
    pub delay: Span,
    /// The loss rate, in parts per million.
    pub loss: u32,
}

/// The network conditions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Net {
    /// The latency of each hop.
    pub latency: Latency,
    /// Whether messages on a link may be reordered.
    pub reorder: bool,
    /// Links that have faults.
    pub links: ShortMap<Link, LinkState>,
    /// Slow nodes and their extra delay.
    pub slow: ShortMap<NodeId, Span>,
}

impl Net {
    /// The faults on this link. There are none by default.
    pub fn state(&self, link: Link) -> LinkState {
        if self.links.is_empty() {
            LinkState::default()
        } else {
            self.links.get(&link).copied().unwrap_or_default()
        }
    }

    /// Changes a link's faults. A link with no faults is removed from the map.
    pub fn change(&mut self, link: Link, change: impl FnOnce(&mut LinkState)) {
        let mut state = self.state(link);
        change(&mut state);
        if state == LinkState::default() {
            self.links.remove(&link);
        } else {
            self.links.insert(link, state);
        }
    }

    /// Whether this link is cut.
    pub fn is_cut(&self, link: Link) -> bool {
        self.state(link).cut
    }
}
