//! Whole URLs: this page's, and those to give to other people.

use crate::{browser, storage};

/// The storage key of the address that the user has given for a hosted copy.
const HOSTED_ADDRESS: &str = "hosted-address";

/// The page's URL with another fragment.
pub fn link(fragment: &str) -> String {
    format!("{}#{fragment}", (browser::current().address)())
}

/// Like [`link`], but for sharing. A page opened from disk or served from this machine uses its published URL. Returns
/// `None` if the page is on disk and its published URL is unknown.
pub fn public_link(fragment: &str) -> Option<String> {
    let hosted = is_local(&link("")).then(hosted_address).flatten();
    hosted.or_else(browser::current().public_address).map(|address| format!("{address}#{fragment}"))
}

/// Whether a link opens only on the computer that made it.
pub fn is_local(link: &str) -> bool {
    let authority = link.split(['/', '#', '?']).nth(2).unwrap_or_default();
    let host = match authority.rsplit_once(':') {
        Some((host, _)) if !authority.ends_with(']') => host,
        _ => authority,
    };
    let is_address = host.starts_with("127.") && host.split('.').all(|part| part.parse::<u8>().is_ok());
    is_address || matches!(host, "" | "localhost" | "0.0.0.0" | "[::1]") || host.ends_with(".localhost")
}

/// The best link to hand to other people: the public one, or else this page's.
pub fn shared_link(fragment: &str) -> String {
    public_link(fragment).unwrap_or_else(|| link(fragment))
}

/// The address of a hosted copy, if the user has entered one.
pub fn hosted_address() -> Option<String> {
    storage::load(HOSTED_ADDRESS)
}

/// Stores that address, or forgets it if `link` is empty. Returns `false` if other people could not open it.
pub fn set_hosted_address(link: &str) -> bool {
    if link.trim().is_empty() {
        storage::forget(HOSTED_ADDRESS);
        return true;
    }
    let address = link.trim().split('#').next().unwrap_or_default();
    let is_web = address.starts_with("https://") || address.starts_with("http://");
    let is_valid =
        is_web && !address.contains(char::is_whitespace) && !is_local(&address.to_ascii_lowercase());
    if is_valid {
        storage::save(HOSTED_ADDRESS, address);
    }
    is_valid
}
