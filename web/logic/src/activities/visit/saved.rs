//! A visit as it is stored: its destination in the result beneath it.

use crate::model::Model;
use crate::run::report::{Destination, Sight};
use kraftscope_core::account::Track;
use kraftscope_core::beats::Subject;
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::world::words::Names;
use kraftscope_messages::demonstration::Moment;
use serde::{Deserialize, Serialize};

/// The kind under which it is stored.
pub(crate) const KIND: &str = "visit";

/// A stored [`Destination`].
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct SavedVisit {
    pub(crate) run: usize,
    at: Moment,
    label: String,
    sight: SavedSight,
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum SavedSight {
    Action,
    /// The name of a scene.
    State(Option<String>),
    /// A record's name, producer, serial number and partition.
    Record(String, NodeId, u32, TopicPartition),
}

impl SavedVisit {
    pub(super) fn of(destination: &Destination, names: &Names) -> SavedVisit {
        let Destination { run, at, label, sight } = destination.clone();
        let sight = match sight {
            Sight::Action => SavedSight::Action,
            Sight::State(subject) => SavedSight::State(subject.map(|subject| subject.show(names))),
            Sight::Record(name, track) => {
                SavedSight::Record(name, track.producer, track.value, track.partition)
            }
        };
        SavedVisit { run, at: at.into(), label, sight }
    }
}

/// Opens a stored visit from the result on the screen.
pub(crate) fn restore(model: &mut Model, saved: SavedVisit) {
    let SavedVisit { run, at, label, sight } = saved;
    let sight = match sight {
        SavedSight::Action => Sight::Action,
        SavedSight::State(name) => {
            Sight::State(name.and_then(|name| Subject::parse(&name, &model.session.names()).ok()))
        }
        SavedSight::Record(name, producer, value, partition) => {
            Sight::Record(name, Track { producer, value, partition })
        }
    };
    super::start(model, Destination { run, at: at.position(), label, sight });
}
