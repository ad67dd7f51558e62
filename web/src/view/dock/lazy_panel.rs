//! A container filled by a lazily loaded module (`static/later`), such as Kafka's tools or the requests of real
//! clients.

use crate::i18n::Lang;
use crate::platform::later;
use yew::prelude::*;

/// Props of [`LazyPanel`].
#[derive(Clone, Debug, PartialEq, Properties)]
pub(super) struct LazyPanelProps {
    pub(super) lang: Lang,
    /// The function that fills it.
    pub(super) work: &'static str,
}

/// The container.
#[component]
pub(super) fn LazyPanel(props: &LazyPanelProps) -> Html {
    let own = use_node_ref();
    {
        let (own, work) = (own.clone(), props.work);
        use_effect_with(props.lang, move |_| later::fill(work, &own));
    }
    html! { <div class="kt" ref={own} /> }
}
