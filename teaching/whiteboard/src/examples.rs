//! Drawings from published teaching material. Their titles and questions are in the page's language files.

use crate::drawing::Drawing;

/// A figure, or a series of related ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Example {
    /// Its name in links and text keys.
    pub id: &'static str,
    /// Where the logs were published, unless they are our own.
    pub credit: Option<Credit>,
    /// The text of each drawing. If there are several, the source calls them a, b, c and so on.
    pub frames: &'static [&'static str],
    /// The index of the frame to show first.
    pub key_frame: usize,
}

/// The source of an example.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Credit {
    /// The people or the institution.
    pub authors: &'static str,
    /// The work, in its own language.
    pub title: &'static str,
    /// Its address.
    pub url: &'static str,
}

const RAFT: Credit = Credit {
    authors: "Diego Ongaro, John Ousterhout",
    title: "In Search of an Understandable Consensus Algorithm",
    url: "https://raft.github.io/raft.pdf",
};
const MIT: Credit =
    Credit { authors: "MIT", title: "6.824: Distributed Systems", url: "https://pdos.csail.mit.edu/6.824/" };
const VANLIGHTLY: Credit = Credit {
    authors: "Jack Vanlightly",
    title: "kafka-tlaplus: log divergence",
    url: "https://github.com/Vanlightly/kafka-tlaplus",
};

/// The examples, in the order in which to offer them.
pub const EXAMPLES: &[Example] = &[
    Example {
        id: "lagging-followers",
        credit: None,
        frames: &["partition\n1 1 1 1 1 leader\n1 1 1\n1 1 1 1"],
        key_frame: 0,
    },
    Example {
        id: "raft-figure-6",
        credit: Some(RAFT),
        frames: &["raft\n1 1 1 2 3 3 3 3 leader\n1 1 1 2 3\n1 1 1 2 3 3 3 3\n1 1\n1 1 1 2 3 3 3"],
        key_frame: 0,
    },
    // The paper's leader is down, as in the usual question. To lead epoch 8, it would need a no-op.
    Example {
        id: "raft-figure-7",
        credit: Some(RAFT),
        frames: &["raft\n\
            1 1 1 4 4 5 5 6 6 6 down\n\
            1 1 1 4 4 5 5 6 6\n\
            1 1 1 4\n\
            1 1 1 4 4 5 5 6 6 6 6\n\
            1 1 1 4 4 5 5 6 6 6 7 7\n\
            1 1 1 4 4 4 4\n\
            1 1 1 2 2 2 3 3 3 3 3"],
        key_frame: 0,
    },
    // Frames (d) and (e) are alternative endings of (c). In (d), the e5 is the winner's no-op, and broker 1 is still down.
    Example {
        id: "raft-figure-8",
        credit: Some(RAFT),
        frames: &[
            "raft\n1 2 leader\n1 2\n1\n1\n1",
            "raft\n1 2 down\n1 2\n1\n1\n1 3 leader",
            "raft\n1 2 4 leader\n1 2\n1 2\n1\n1 3 down",
            "raft\n1 2 4 down\n1 3 5\n1 3 5\n1 3 5\n1 3 5 leader",
            "raft\n1 2 4 leader\n1 2 4\n1 2 4\n1\n1 3",
        ],
        key_frame: 2,
    },
    Example { id: "longest-log-loses", credit: Some(MIT), frames: &["raft\n5 6 7\n5 8\n5 8"], key_frame: 0 },
    Example {
        id: "truncation-cases",
        credit: Some(VANLIGHTLY),
        frames: &[
            "partition\n1 1 1 1 leader\n1 1",
            "partition\n1 1 2 2 leader\n1 1",
            "partition\n1 1 leader\n1 1 1 1",
            "partition\n1 1 leader\n1 1 2 2",
            "partition\n1 1 3 3 leader\n1 1 2 2",
            "partition\n1 1 leader\n1 2 2",
            "partition\n1 3 leader\n2",
        ],
        key_frame: 4,
    },
];

impl Example {
    /// The example with this id.
    pub fn find(id: &str) -> Option<&'static Example> {
        EXAMPLES.iter().find(|example| example.id == id)
    }

    /// The drawing of a frame, if there is one with this index.
    pub fn drawing(&self, frame: usize) -> Option<Drawing> {
        Drawing::parse(self.frames.get(frame)?).ok()
    }
}
