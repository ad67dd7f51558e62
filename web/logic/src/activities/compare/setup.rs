//! What is compared: a script, and the variants that run it.

use super::CompareMsg;
use crate::i18n::{Lang, capital, tr};
use crate::run::session::Session;
use crate::run::variant::script;
use kraftscope_core::compare::{Dimension, Script, Variant};
use kraftscope_core::config::{ConfigError, Settings, Value, find};
use kraftscope_core::mode::Mode;
use kraftscope_core::normalise::fold;
use kraftscope_core::release::Release;
use kraftscope_core::sort::Order;

/// The table of the result has room for this many variants.
const MAX_VARIANTS: usize = 3;

/// The settings offered for comparison, each with its two initial values.
pub const SETTINGS: &[(&str, [&str; 2])] = &[
    ("min.insync.replicas", ["1", "2"]),
    ("acks", ["1", "all"]),
    ("unclean.leader.election.enable", ["false", "true"]),
    ("replica.lag.time.max.ms", ["10000", "30000"]),
    ("broker.session.timeout.ms", ["3000", "9000"]),
    ("zookeeper.session.timeout.ms", ["6000", "18000"]),
];

/// Everything that determines the runs of a comparison.
#[derive(Clone, Debug)]
pub struct Setup {
    /// The name of a built-in script, or empty.
    pub name: String,
    pub script: Script,
    pub difference: Dimension,
}

/// The two designs that Kafka has had.
pub(super) fn default_modes() -> Dimension {
    Dimension::Modes(vec![Mode::ZooKeeper, Mode::KRaft])
}

impl Setup {
    /// A built-in script. It keeps the `chosen` variants, unless it is about particular releases.
    pub(super) fn built_in(name: &str, chosen: Dimension) -> Option<Setup> {
        let script = script::of_text(script::find(name)?).ok()?;
        Some(Setup { name: name.to_owned(), script, difference: own_releases(name).unwrap_or(chosen) })
    }

    pub(super) fn of_run(session: &Session, difference: Dimension) -> Setup {
        Setup { name: String::new(), script: script::of_run(session), difference }
    }

    /// The variants to use for another script.
    pub(super) fn chosen(&self) -> Dimension {
        if own_releases(&self.name).as_ref() == Some(&self.difference) {
            default_modes()
        } else {
            self.difference.clone()
        }
    }

    /// The variants. Modes are always in the same order.
    pub(super) fn variants(&self) -> Vec<Variant> {
        let mut variants = self.difference.variants();
        variants.truncate(MAX_VARIANTS);
        variants.order_by(|variant| Mode::ALL.iter().position(|mode| Some(*mode) == variant.mode));
        variants
    }

    pub fn title(&self, lang: Lang) -> String {
        script_title(lang, &self.name)
    }

    /// Whether it is a built-in crash in both of Kafka's designs.
    pub(super) fn is_failover(&self) -> bool {
        let Dimension::Modes(modes) = &self.difference else { return false };
        self.name.ends_with("-crash") && modes.contains(&Mode::ZooKeeper) && modes.contains(&Mode::KRaft)
    }

    pub fn has_equal_sessions(&self) -> bool {
        let settings = &self.script.base.settings;
        settings.zookeeper_session_timeout == settings.broker_session_timeout
    }

    /// Gives ZooKeeper's sessions the length of KRaft's, or restores both defaults.
    pub(super) fn toggle_equal_sessions(&mut self) {
        let were_equal = self.has_equal_sessions();
        let settings = &mut self.script.base.settings;
        if were_equal {
            let defaults = Settings::of(settings.release);
            settings.zookeeper_session_timeout = defaults.zookeeper_session_timeout;
            settings.broker_session_timeout = defaults.broker_session_timeout;
        } else {
            settings.zookeeper_session_timeout = settings.broker_session_timeout;
        }
    }

    /// The first topic's `min.insync.replicas`, if it has its own.
    pub fn minimum(&self) -> Option<u32> {
        self.script.base.topics.first()?.min_insync_replicas
    }

    /// Switches that minimum between 1 and 2.
    pub(super) fn toggle_minimum(&mut self) {
        let minimum = if self.minimum() == Some(2) { 1 } else { 2 };
        if let Some(topic) = self.script.base.topics.first_mut() {
            topic.min_insync_replicas = Some(minimum);
        }
    }
}

pub fn script_title(lang: Lang, name: &str) -> String {
    capital(&tr(lang, &format!("compare.script.{}", if name.is_empty() { "own" } else { name })))
}

fn own_releases(name: &str) -> Option<Dimension> {
    Dimension::of_text(script::find(name)?).filter(|own| matches!(own, Dimension::Releases(_)))
}

/// Two values of a setting worth comparing: the run's value and another one.
pub(super) fn two_values(key: &str, settings: &Settings) -> Option<[String; 2]> {
    if let Some((_, known)) = SETTINGS.iter().find(|(other, _)| *other == key) {
        return Some(known.map(str::to_owned));
    }
    let setting = find(key)?;
    let value = settings.get(key)?;
    let other = match value {
        Value::Bool(yes) => (!yes).to_string(),
        Value::Number(number) => {
            let double = (number * 2).max(1).to_string();
            if setting.parse(&double).is_ok() { double } else { (number / 2).to_string() }
        }
        Value::Ratio(hundredths) => Value::Ratio(if hundredths == 100 { 50 } else { 100 }).to_string(),
        // The parse error lists the valid values.
        _ => match setting.parse("?") {
            Err(ConfigError::NotAChoice { choices, .. }) => {
                choices.into_iter().find(|choice| setting.parse(choice) != Ok(value))?.to_owned()
            }
            _ => "a,b,c".to_owned(),
        },
    };
    Some([value.to_string(), other])
}

/// The variants after applying `msg`, or `None` if it changes nothing.
pub(super) fn changed(difference: &Dimension, msg: CompareMsg, settings: &Settings) -> Option<Dimension> {
    let next = match (difference, msg) {
        (_, CompareMsg::Kind(kind)) => match kind.as_str() {
            "releases" => Dimension::Releases(vec![Release::V0_10, Release::V4_1]),
            "set" => {
                let (key, values) = SETTINGS.first()?;
                Dimension::Setting((*key).to_owned(), values.map(str::to_owned).to_vec())
            }
            _ => default_modes(),
        },
        (Dimension::Modes(modes), CompareMsg::Mode(mode)) => {
            let with = !modes.contains(&mode);
            let keeps = |other: &Mode| if *other == mode { with } else { modes.contains(other) };
            let chosen: Vec<Mode> = Mode::ALL.into_iter().filter(keeps).collect();
            (chosen.len() >= 2).then_some(Dimension::Modes(chosen))?
        }
        (Dimension::Releases(releases), CompareMsg::Release(place, name)) => {
            let mut releases = releases.clone();
            *releases.get_mut(place)? = Release::parse(&name)?;
            Dimension::Releases(releases)
        }
        (Dimension::Setting(..), CompareMsg::Setting(key)) => {
            let values = two_values(&key, settings)?;
            Dimension::Setting(key, values.to_vec())
        }
        (Dimension::Setting(key, values), CompareMsg::Value(place, text)) => {
            let mut values = values.clone();
            *values.get_mut(place)? = fold(text.trim()).into_owned();
            Dimension::Setting(key.clone(), values)
        }
        _ => return None,
    };
    (next != *difference).then_some(next)
}
