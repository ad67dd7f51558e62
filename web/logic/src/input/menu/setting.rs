//! The settings that are changed in the picture. Their values are items of a producer's or a partition's menu.

use super::{Item, of_partition, producer, sending, task};
use crate::i18n::{t, tr};
use crate::model::Model;
use crate::model::activity::Act;
use crate::run::select::Selection;
use kraftscope_core::beats::Subject;
use kraftscope_core::world::action::show_acks;
use kraftscope_scenes::controls::Setting;

/// One value of a setting.
#[derive(Clone, Debug, PartialEq)]
pub struct Value {
    /// The test id.
    pub id: String,
    /// The setting with this value, as Kafka writes it.
    pub label: String,
    /// Its effect, in one sentence.
    pub meaning: String,
    /// The item that chooses it. The current value has none.
    pub item: Option<Item>,
}

/// The settings of the scene that the user may change now. Runs that are compared keep theirs.
pub fn changeable(model: &Model) -> Vec<Setting> {
    if model.permissions().act != Act::Freely
        || model.welcome
        || model.is_comparing()
        || model.beside.is_some()
    {
        return Vec::new();
    }
    let view = model.session.view();
    let partition =
        model.subject().partition().or_else(|| Some(Subject::Logs.partitions(&view).next()?.partition));
    let of_producers = view.producers.iter().flat_map(|it| [Setting::Acks(it.id), Setting::Sending(it.id)]);
    of_producers
        .chain(partition.map(Setting::MinIsr))
        .filter(|setting| !items(*setting, model).is_empty())
        .collect()
}

/// The values of a setting in ascending order, including the current one.
pub fn values(setting: Setting, model: &Model) -> Vec<Value> {
    let view = model.session.view();
    let (key, arg, current) = match setting {
        Setting::Sending(_) => return Vec::new(),
        Setting::Acks(node) => {
            let producer = view.producers.iter().find(|producer| producer.id == node);
            ("acks", "acks", producer.map(|producer| show_acks(producer.acks).to_owned()))
        }
        Setting::MinIsr(partition) => {
            let row = view.partitions.iter().find(|row| row.partition == partition);
            ("min.insync.replicas", "n", row.map(|row| row.min_isr.to_string()))
        }
    };
    let value = |text: String, item| Value {
        id: format!("value-{text}"),
        label: format!("{key}={text}"),
        meaning: match setting {
            Setting::Acks(_) => tr(model.lang, &format!("menu.acks.{text}")),
            _ => t(model.lang, "menu.min-isr", &[("n", text)]),
        },
        item,
    };
    let others = items(setting, model).into_iter();
    let mut values: Vec<Value> =
        others.filter_map(|item| Some(value(item.arg(arg)?.to_owned(), Some(item)))).collect();
    if let Some(current) = current.map(|text| value(text, None)) {
        values.insert(values.partition_point(|other| other.id < current.id), current);
    }
    values
}

fn items(setting: Setting, model: &Model) -> Vec<Item> {
    let view = model.session.view();
    match setting {
        Setting::Sending(node) => sending::items(node, model),
        Setting::Acks(node) => {
            let producer = view.producers.iter().find(|producer| producer.id == node);
            task::offered(producer.map(producer::acks).unwrap_or_default(), Selection::Node(node), model)
        }
        Setting::MinIsr(partition) => {
            let mut items = of_partition(partition, &view);
            items.retain(|item| item.name == "min-isr");
            task::offered(items, Selection::Partition(partition), model)
        }
    }
}
