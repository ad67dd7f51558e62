//! Decides whether the output of one `kafka-topics --describe` lists every topic.
//!
//! The tool prints no total. So the output counts as complete if it follows a command line without a filter or, if
//! there is no command line, if it has `__consumer_offsets` among other topics.

use super::files::base_name;
use kraftscope_core::group::coordinator::OFFSETS_TOPIC;

/// The options that select no topics or partitions. Any other counts as a filter.
const NEUTRAL_OPTIONS: [&str; 4] = ["--describe", "--bootstrap-server", "--zookeeper", "--command-config"];

/// The headers since the last command line.
#[derive(Debug, Default)]
pub(super) struct Listing {
    /// Whether that command has a filter; `None` unless it is `kafka-topics`.
    is_filtered: Option<bool>,
    has_offsets_topic: bool,
    has_user_topic: bool,
}

impl Listing {
    /// The listing that follows the command with these words.
    pub(super) fn after(words: &[String]) -> Listing {
        let tool = words.iter().position(|word| base_name(word).starts_with("kafka-topics"));
        let is_filtered = tool.map(|at| {
            let arguments = &words[at + 1..];
            !arguments.iter().any(|word| word == "--describe") || arguments.iter().any(|word| filters(word))
        });
        Listing { is_filtered, ..Listing::default() }
    }

    pub(super) fn add(&mut self, topic: &str) {
        self.has_offsets_topic |= topic == OFFSETS_TOPIC;
        self.has_user_topic |= !topic.starts_with("__");
    }

    pub(super) const fn has_topics(&self) -> bool {
        self.has_offsets_topic || self.has_user_topic
    }

    pub(super) const fn is_complete(&self) -> bool {
        match self.is_filtered {
            Some(is_filtered) => !is_filtered && self.has_topics(),
            None => self.has_offsets_topic && self.has_user_topic,
        }
    }
}

/// A `;` stands for a pipe too.
fn filters(word: &str) -> bool {
    let option = word.split('=').next().unwrap_or(word);
    word == ";" || (word.starts_with('-') && !NEUTRAL_OPTIONS.contains(&option))
}
