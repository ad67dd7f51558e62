//! The anchors of a card's section, which survive a new title or position.

use kraftscope_tutorials::card_names::CardNames;

const FORMER: &str = include_str!("former-anchors.txt");

/// The anchors of the card with this index: the one for new links, and those that old links may have.
pub(crate) fn of_card(page: &str, card: usize) -> (String, Vec<String>) {
    let names = CardNames::of(page);
    let row = FORMER.lines().find_map(|line| line.strip_prefix(page)?.strip_prefix(' ')).unwrap_or_default();
    let entries = row.split(' ').filter_map(|entry| entry.split_once(':'));
    let former =
        entries.filter(|(_, name)| names.find(name) == Some(card)).map(|(anchor, _)| anchor.to_owned());
    let replaced = names.replaced(card).iter().copied().map(of_name);
    (of_name(&names.label(card)), former.chain(replaced).collect())
}

/// The prefix keeps a name such as `figure-8` apart from the page's other anchors.
fn of_name(name: &str) -> String {
    format!("card-{name}")
}
