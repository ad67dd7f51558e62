//! The variants of a cluster in the page: their scripts, bars and titles.

use crate::i18n::{Lang, tr};
use kraftscope_core::compare::Variant;
use kraftscope_core::mode::Mode;
use kraftscope_core::world::genesis::Genesis;

pub mod bars;
pub mod beside;
pub mod script;

/// How a variant differs from the others.
pub fn title(lang: Lang, variant: &Variant, base: &Genesis) -> String {
    variant.mode.map_or_else(|| variant.name(base).replace('=', " = "), |mode| mode_title(lang, mode))
}

/// A mode's name, which marks kafkaraft as not part of Kafka.
pub fn mode_title(lang: Lang, mode: Mode) -> String {
    match mode {
        Mode::KafkaRaft => tr(lang, "compare.kafkaraft"),
        _ => tr(lang, &format!("mode.{}", mode.name())),
    }
}
