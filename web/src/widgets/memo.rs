//! Memoised pieces of the page, re-rendered only when their props change.
//!
//! A piece is a function of plain props, and one component hosts them all. Write a separate component only if it
//! keeps state between renders.

use std::any::Any;
use std::rc::Rc;
use yew::prelude::*;
use yew::virtual_dom::{Key, VComp};

/// Renders `draw(props)`, reusing the previous result while both are unchanged.
pub(crate) fn memo<P: PartialEq + 'static>(draw: fn(&P) -> Html, props: P) -> Html {
    hold(None, Rc::new(Drawing { draw, props }))
}

/// Like [`memo`], for an item in a keyed list.
pub(crate) fn keyed<P: PartialEq + 'static>(key: impl Into<Key>, draw: fn(&P) -> Html, props: P) -> Html {
    hold(Some(key.into()), Rc::new(Drawing { draw, props }))
}

struct Drawing<P> {
    draw: fn(&P) -> Html,
    props: P,
}

/// A render function and its props, with the props type erased.
trait Piece {
    fn draw(&self) -> Html;
    fn is(&self, other: &dyn Piece) -> bool;
    fn as_any(&self) -> &dyn Any;
}

impl<P: PartialEq + 'static> Piece for Drawing<P> {
    fn draw(&self) -> Html {
        (self.draw)(&self.props)
    }

    fn is(&self, other: &dyn Piece) -> bool {
        let same =
            |other: &Drawing<P>| std::ptr::fn_addr_eq(self.draw, other.draw) && self.props == other.props;
        other.as_any().downcast_ref().is_some_and(same)
    }

    fn as_any(&self) -> &dyn Any {
        self
    }
}

#[derive(Clone, Properties)]
struct HolderProps {
    piece: Rc<dyn Piece>,
}

impl PartialEq for HolderProps {
    fn eq(&self, other: &HolderProps) -> bool {
        self.piece.is(&*other.piece)
    }
}

/// Ends every piece with an empty text node. When a piece renders nothing, Yew positions its preceding sibling relative
/// to the following one, which may be gone (`DomSlot::insert` panics).
#[component]
fn Holder(props: &HolderProps) -> Html {
    html! { <>{ props.piece.draw() }{ "" }</> }
}

fn hold(key: Option<Key>, piece: Rc<dyn Piece>) -> Html {
    VComp::new::<Holder>(Rc::new(HolderProps { piece }), key).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn number(props: &u32) -> Html {
        html! { <b>{ *props }</b> }
    }

    fn word(props: &&'static str) -> Html {
        html! { <i>{ *props }</i> }
    }

    #[test]
    fn memoised_pieces_are_equal_only_with_equal_props() {
        let props = |piece: Rc<dyn Piece>| HolderProps { piece };
        let one = props(Rc::new(Drawing { draw: number, props: 1 }));
        assert!(one == props(Rc::new(Drawing { draw: number, props: 1 })));
        assert!(one != props(Rc::new(Drawing { draw: number, props: 2 })));
        assert!(one != props(Rc::new(Drawing { draw: word, props: "1" })));
    }
}
