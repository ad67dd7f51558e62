//! The scene picker in the corner of the stage.

use super::props::Dispatcher;
use crate::address::Page;
use crate::i18n::words::Words;
use crate::i18n::{Lang, tr};
use crate::model::{Model, PageMsg, sequence};
use kraftscope_core::beats::Subject;
use yew::prelude::*;

/// The maximum number of partitions listed. The others are reachable from the Cluster scene.
const MAX_PARTITIONS: usize = 12;

/// The value of the option that leads to the whiteboard.
const WHITEBOARD: &str = "whiteboard";

/// Props of [`picker`].
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct PickerProps {
    lang: Lang,
    /// For each scene: its name in scenario text, its title, and whether it is shown.
    scenes: Vec<(String, String, bool)>,
    shows_sequence: bool,
    send: Dispatcher,
}

impl PickerProps {
    /// The scenes of this run.
    pub(crate) fn of(model: &Model, send: &Dispatcher) -> PickerProps {
        let mut all = Subject::choices(&model.session.view(), MAX_PARTITIONS);
        let shown = model.subject();
        if !all.contains(&shown) {
            all.push(shown);
        }
        let scenes = model.words(|words| {
            all.into_iter().map(|it| (it.show(words.topics), title(words, it), it == shown)).collect()
        });
        PickerProps { lang: model.lang, scenes, shows_sequence: model.shows_sequence(), send: send.clone() }
    }
}

pub(super) fn title(words: &Words<'_>, subject: Subject) -> String {
    let (key, name) = match subject {
        Subject::Cluster => ("cluster", String::new()),
        Subject::Quorum => ("quorum", String::new()),
        Subject::Metadata => ("metadata", String::new()),
        Subject::Logs => ("logs", String::new()),
        Subject::Partition(partition) => ("partition", words.partition(partition)),
        Subject::Voters(partition) => ("voters", words.partition(partition)),
        Subject::Log(partition) => ("log", words.partition(partition)),
        Subject::Group(group) => ("group", group.to_string()),
    };
    words.tell(&format!("picker.{key}"), &[("name", name)])
}

fn choose(name: String, shows_sequence: bool) -> PageMsg {
    if name == WHITEBOARD {
        return PageMsg::Show(Page::Whiteboard(String::new()));
    }
    PageMsg::Scene(if shows_sequence { format!("{} {name}", sequence::KEYWORD) } else { name })
}

/// The list.
pub(crate) fn picker(PickerProps { lang, scenes, shows_sequence, send }: &PickerProps) -> Html {
    let shows_sequence = *shows_sequence;
    html! {
        <select class="field scene-picker" data-testid="scene-picker" aria-label={tr(*lang, "picker.label")} title={tr(*lang, "picker.title")}
            onchange={send.on_change(move |name| choose(name, shows_sequence))}>
            // A new key makes a new element: an option that the user has picked ignores later changes of its attribute.
            { for scenes.iter().map(|(name, title, shown)| html! {
                <option key={format!("{name} {shown}")} value={name.clone()} selected={*shown}>{ title }</option>
            }) }
            <option value={WHITEBOARD} selected=false>{ tr(*lang, "board.open") }</option>
        </select>
    }
}
