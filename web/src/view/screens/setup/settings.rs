//! A searchable list of every setting that the core supports, with its Kafka key, default and unit.

use super::form::field;
use crate::i18n::{Lang, t, tr};
use crate::screens::setup::SetupMsg;
use crate::screens::setup::draft::Draft;
use crate::screens::setup::field::Field;
use crate::view::screens::Link;
use kraftscope_core::config::{Kind, RECORD_BYTES, Setting, Value};
use yew::prelude::*;

/// The searchable list.
pub(super) fn settings(lang: Lang, draft: &Draft, send: &Link) -> Html {
    let oninput = send.on_input(SetupMsg::Search);
    html! {
        <details class="group" open={!draft.search.is_empty()} data-testid="settings">
            <summary><h2>{ tr(lang, "left.settings") }</h2></summary>
            <input class="field wide-field" type="search" data-testid="settings-search" value={draft.search.clone()} {oninput}
                placeholder={tr(lang, "left.settings.search")} aria-label={tr(lang, "left.settings.search")} />
            <div class="settings">
                { for draft.found().map(|setting| line(lang, draft, setting, send)) }
            </div>
        </details>
    }
}

const fn unit(kind: Kind, has_sizes: bool) -> &'static str {
    match kind {
        Kind::Millis => "unit.ms",
        Kind::Seconds => "unit.s",
        Kind::Minutes => "unit.min",
        Kind::Micros => "unit.us",
        Kind::Records if has_sizes => "unit.bytes",
        Kind::Records => "unit.records",
        Kind::Count
        | Kind::Bool
        | Kind::Acks
        | Kind::OffsetReset
        | Kind::ReplicaSelector
        | Kind::Racks
        | Kind::GroupProtocol
        | Kind::Strategy
        | Kind::ReadMode
        | Kind::IsolationLevel
        | Kind::CleanupPolicy
        | Kind::TimestampType
        | Kind::Ratio => "unit.none",
    }
}

fn line(lang: Lang, draft: &Draft, setting: &'static Setting, send: &Link) -> Html {
    let settings = &draft.shape().settings;
    let value = settings.get(setting.key).unwrap_or(Value::Number(0));
    let default = settings.default_of(setting);
    let changed = value != default;
    let note = t(
        lang,
        "left.settings.default",
        &[
            ("default", setting.show(default)),
            (
                "unit",
                tr(lang, unit(setting.kind, settings.has_record_sizes() || setting.key == RECORD_BYTES)),
            ),
            ("source", setting.source.to_owned()),
        ],
    );
    html! {
        <div class="setting" key={setting.key} data-changed={changed.to_string()} title={note.clone()}>
            { field(lang, draft, Field::Setting(setting.key), setting.key, &setting.show(value), send) }
            <span class="note">{ note }</span>
        </div>
    }
}
