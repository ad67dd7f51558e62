//! A QR code. It is a canvas with one pixel per module, because browsers render an SVG of this size with modules
//! missing.

use crate::platform::dom;
use kraftscope_messages::QrCode;
use yew::prelude::*;

/// The margin that scanners need, in modules.
const QUIET_ZONE: usize = 4;

/// The code, which fills its parent.
pub(crate) fn qr_code(code: &QrCode) -> Html {
    html! { <Canvas code={code.clone()} /> }
}

#[derive(Clone, Debug, PartialEq, Properties)]
struct CanvasProps {
    code: QrCode,
}

#[component]
fn Canvas(CanvasProps { code }: &CanvasProps) -> Html {
    let canvas = use_node_ref();
    let node = canvas.clone();
    use_effect_with(code.clone(), move |QrCode { size, modules }| {
        let dark = (0..modules.len()).filter(|at| modules[*at]);
        dom::plot(&node, dark.map(|at| (at % size + QUIET_ZONE, at / size + QUIET_ZONE)));
    });
    let side = (code.size + 2 * QUIET_ZONE).to_string();
    html! { <canvas width={side.clone()} height={side} aria-hidden="true" ref={canvas} /> }
}
