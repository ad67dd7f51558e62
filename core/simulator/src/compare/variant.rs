//! Variants of a cluster with a different mode, release or setting.
//!
//! Features that a mode does not support (spare controllers, groups without a coordinator) are dropped from the
//! genesis. A release that does not support the mode is replaced by the nearest one that does.

use crate::world::genesis::Genesis;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;
use kraftscope_protocol::config::Settings;
use kraftscope_protocol::mode::{Mode, ReplicationPlane};
use kraftscope_protocol::normalise::fold;
use kraftscope_protocol::release::Release;
use serde::Serialize;

/// The dimension to compare. It is written as one line, which a file may contain as a `#` comment.
///
/// `compare modes zookeeper kraft`, `compare releases 0.10.2 4.1`, `compare set min.insync.replicas 1 2`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Dimension {
    /// Modes.
    Modes(Vec<Mode>),
    /// Releases.
    Releases(Vec<Release>),
    /// Values of a setting.
    Setting(String, Vec<String>),
}

/// The prefix of the line.
const HEADER: &str = "compare ";

impl Dimension {
    /// The comparison requested in the leading comments of a text, if any.
    pub fn of_text(text: &str) -> Option<Dimension> {
        let comments = text.lines().map_while(|line| line.trim().strip_prefix(['#', '＃']));
        comments.into_iter().find_map(|line| Dimension::parse(line.trim()))
    }

    /// Parses the output of [`Dimension`]'s `Display` implementation.
    pub fn parse(line: &str) -> Option<Dimension> {
        let line = fold(line);
        let mut words = line.strip_prefix(HEADER)?.split_whitespace();
        match words.next()? {
            "modes" => words.map(Mode::parse).collect::<Option<Vec<Mode>>>().map(Dimension::Modes),
            "releases" => words
                .map(|version| Release::of_version(version).ok())
                .collect::<Option<Vec<Release>>>()
                .map(Dimension::Releases),
            "set" => {
                let key = words.next()?.to_string();
                Some(Dimension::Setting(key, words.map(ToString::to_string).collect()))
            }
            _ => None,
        }
    }

    /// The variants, in the order listed.
    pub fn variants(&self) -> Vec<Variant> {
        match self {
            Dimension::Modes(modes) => Variant::all(modes, &[], &[]),
            Dimension::Releases(releases) => Variant::all(&[], releases, &[]),
            Dimension::Setting(key, values) => Variant::all(&[], &[], &[(key.clone(), values.clone())]),
        }
    }
}

impl fmt::Display for Dimension {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(HEADER)?;
        match self {
            Dimension::Modes(modes) => {
                f.write_str("modes")?;
                modes.iter().try_for_each(|mode| write!(f, " {mode}"))
            }
            Dimension::Releases(releases) => {
                f.write_str("releases")?;
                releases.iter().try_for_each(|release| write!(f, " {release}"))
            }
            Dimension::Setting(key, values) => {
                write!(f, "set {key}")?;
                values.iter().try_for_each(|value| write!(f, " {value}"))
            }
        }
    }
}

/// The differences between a run and the scenario that it is based on.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Variant {
    /// The mode to use instead.
    pub mode: Option<Mode>,
    /// The release to use instead. All settings take its defaults before the scenario's overrides are applied.
    pub release: Option<Release>,
    /// Setting overrides, such as `min.insync.replicas` = `1`.
    pub settings: Vec<(String, String)>,
    /// The most partitions that a topic keeps. Only a lesson sets it.
    pub max_partitions: Option<u16>,
}

impl Variant {
    /// The variant's name, such as `zookeeper`, `0.10.2` or `min.insync.replicas=1`. A variant with no differences is
    /// named after the mode.
    pub fn name(&self, base: &Genesis) -> String {
        let mode = self.mode.map(|mode| mode.to_string());
        let played = self.release_of(base);
        let release = (self.release.is_some() || played != base.settings.release).then(|| played.to_string());
        let settings = self.settings.iter().map(|(key, value)| format!("{key}={value}"));
        let partitions = self.max_partitions.map(|count| format!("partitions={count}"));
        let parts: Vec<String> = mode.into_iter().chain(release).chain(settings).chain(partitions).collect();
        if parts.is_empty() { base.mode.to_string() } else { parts.join(" ") }
    }

    /// The release to simulate: the requested release, or else the one nearest to the scenario's that supports the
    /// mode.
    fn release_of(&self, base: &Genesis) -> Release {
        let known = Release::of_mode(self.mode.unwrap_or(base.mode));
        let release = self.release.unwrap_or(base.settings.release);
        match (self.release, self.mode, known.first(), known.last()) {
            (None, Some(_), Some(first), Some(last)) if !known.contains(&release) => {
                release.clamp(*first, *last)
            }
            _ => release,
        }
    }

    /// The cluster in this variant.
    ///
    /// # Errors
    /// Fails if the variant is invalid for this cluster.
    pub fn of(&self, base: &Genesis) -> Result<Genesis, String> {
        let mut genesis = base.clone();
        let release = self.release_of(base);
        if release != base.settings.release {
            let changed: Vec<(&'static str, String)> = base.settings.changed();
            genesis.settings =
                Settings { rule: base.settings.rule, ..Settings::defaults(release, base.settings.semantics) };
            for (key, value) in changed {
                genesis.settings.set(key, &value).map_err(|error| error.to_string())?;
            }
        }
        if let Some(mode) = self.mode {
            genesis = genesis.in_mode(mode);
            if mode.replication() == ReplicationPlane::Raft {
                genesis.consumers.iter_mut().for_each(|consumer| consumer.group = None);
            }
        }
        for (key, value) in &self.settings {
            set(&mut genesis, key, value)?;
        }
        genesis.validate().map_err(|error| error.0)?;
        for topic in &mut genesis.topics {
            topic.partitions = topic.partitions.min(self.max_partitions.unwrap_or(u16::MAX));
        }
        Ok(genesis)
    }

    /// Every combination of the modes, releases and setting values.
    pub fn all(modes: &[Mode], releases: &[Release], settings: &[(String, Vec<String>)]) -> Vec<Variant> {
        let mut variants = alloc::vec![Variant::default()];
        let spread = |variants: Vec<Variant>, alternatives: Vec<Variant>| -> Vec<Variant> {
            if alternatives.is_empty() {
                return variants;
            }
            let join = |one: &Variant, alternative: &Variant| Variant {
                max_partitions: None,
                mode: alternative.mode.or(one.mode),
                release: alternative.release.or(one.release),
                settings: one.settings.iter().chain(&alternative.settings).cloned().collect(),
            };
            variants
                .iter()
                .flat_map(|one| alternatives.iter().map(move |alternative| join(one, alternative)))
                .collect()
        };
        let by_mode = modes.iter().map(|&mode| Variant { mode: Some(mode), ..Variant::default() });
        variants = spread(variants, by_mode.collect());
        let by_release =
            releases.iter().map(|&release| Variant { release: Some(release), ..Variant::default() });
        variants = spread(variants, by_release.collect());
        for (key, values) in settings {
            let one = |value: &String| Variant {
                settings: alloc::vec![(key.clone(), value.clone())],
                ..Variant::default()
            };
            variants = spread(variants, values.iter().map(one).collect());
        }
        variants
    }
}

/// Applies a cluster setting and clears any topic-level overrides of it.
fn set(genesis: &mut Genesis, key: &str, value: &str) -> Result<(), String> {
    match key {
        "min.insync.replicas" => genesis.topics.iter_mut().for_each(|topic| topic.min_insync_replicas = None),
        "unclean.leader.election.enable" => {
            genesis.topics.iter_mut().for_each(|topic| topic.unclean_leader_election_enable = None);
        }
        _ => {}
    }
    genesis.settings.set(key, value).map_err(|error| error.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_variant_changes_only_the_settings_that_it_names() {
        let base = Genesis::default();
        let variant = Variant { mode: Some(Mode::ZooKeeper), ..Variant::default() };
        let other = variant.of(&base).expect("a cluster");
        assert_eq!((other.zookeepers, other.controllers, other.seed), (3, 0, base.seed));
        assert_eq!(variant.name(&base), "zookeeper 3.9", "the last release that supports the mode");
        let setting = alloc::vec![(String::from("min.insync.replicas"), String::from("1"))];
        let one = Variant { settings: setting, ..Variant::default() }.of(&base).expect("a cluster");
        assert_eq!(one.settings.min_insync_replicas, 1);
        assert!(one.topics.iter().all(|topic| topic.min_insync_replicas.is_none()));
    }

    #[test]
    fn a_dimension_round_trips_through_text() {
        let lines = [
            "compare modes zookeeper kraft kafkaraft",
            "compare releases 0.10.2 4.1",
            "compare set min.insync.replicas 1 2",
        ];
        for line in lines {
            assert_eq!(Dimension::parse(line).map(|differ| differ.to_string()).as_deref(), Some(line));
        }
        assert_eq!(
            Dimension::of_text("# A script.\n# compare releases 1.1 4.0\nseed 1"),
            Dimension::parse("compare releases 1.1 4.0")
        );
        assert_eq!(Dimension::of_text("seed 1\n# compare modes kraft"), None);
        assert_eq!(Dimension::parse("compare modes paxos"), None);
    }

    #[test]
    fn variants_cover_every_combination_of_the_dimensions() {
        let values = [(String::from("acks"), ["1", "all"].map(String::from).to_vec())];
        let all = Variant::all(&[Mode::ZooKeeper, Mode::KRaft], &[], &values);
        let names: Vec<String> = all.iter().map(|variant| variant.name(&Genesis::default())).collect();
        assert_eq!(
            names,
            ["zookeeper 3.9 acks=1", "zookeeper 3.9 acks=all", "kraft acks=1", "kraft acks=all"]
        );
        assert_eq!(Variant::all(&[], &[], &[]), [Variant::default()]);
    }
}
