//! What the logic asks of the browser. The page calls [`install`] when it starts. Until then, and in native code, the
//! answers are those of a browser that has nothing, and storage is in memory.

use std::cell::Cell;

/// The id of a screen's heading, which gets the focus when the screen opens.
pub const HEADING: &str = "heading";

/// One of the browser's two storage areas.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Area {
    /// Session storage.
    Tab,
    /// Local storage.
    Shared,
}

/// The browser's facts, and its storage. Only [`crate::storage`] uses the latter.
#[derive(Clone, Copy, Debug)]
pub struct Browser {
    /// Whether the page may use this area. If not, its values are kept in memory.
    pub has_area: fn(Area) -> bool,
    /// The value with this name.
    pub get: fn(Area, &str) -> Option<String>,
    /// Stores or removes a value. Returns whether the browser accepted that.
    pub set: fn(Area, &str, Option<&str>) -> bool,
    /// The names of all values.
    pub names: fn(Area) -> Vec<String>,
    /// Whether the page must neither read nor write what other pages have stored.
    pub is_private: fn() -> bool,
    /// Asks the browser not to evict the site's storage.
    pub request_persistence: fn(),
    /// A random number below the limit.
    pub random: fn(u32) -> u32,
    /// Milliseconds since 1970.
    pub date: fn() -> f64,
    /// Milliseconds since the page was opened.
    pub clock: fn() -> f64,
    /// The page's URL, without its query and fragment.
    pub address: fn() -> String,
    /// The URL to give to other people, unless the page is on disk and its published URL is unknown.
    pub public_address: fn() -> Option<String>,
    /// Whether the page runs in a course system.
    pub is_in_course: fn() -> bool,
    /// Whether the user points with a finger.
    pub is_touched: fn() -> bool,
    /// The value of the `<select>` with this id.
    pub choice: fn(&str) -> Option<String>,
}

/// Why files were not opened.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ReadError {
    /// The file with this name exceeds [`kraftscope_grading::MAX_FILE_BYTES`].
    FileTooLarge(String),
    /// The files have this many bytes together, which exceeds [`kraftscope_grading::MAX_ARCHIVE_BYTES`].
    TotalTooLarge(u64),
    /// The browser's message.
    Failed(String),
}

const NONE: Browser = Browser {
    has_area: |_| false,
    get: |_, _| None,
    set: |_, _, _| false,
    names: |_| Vec::new(),
    is_private: || false,
    request_persistence: || (),
    random: |_| 0,
    date: || 0.0,
    clock: || 0.0,
    address: String::new,
    public_address: || None,
    is_in_course: || false,
    is_touched: || false,
    choice: |_| None,
};

thread_local! {
    static BROWSER: Cell<&'static Browser> = const { Cell::new(&NONE) };
}

#[cfg(any(test, feature = "testing"))]
thread_local! {
    /// The source of [`random`] in a native test. Without one, every number is 0.
    pub static TEST_RNG: std::cell::RefCell<Option<kraftscope_core::rng::Rng>> = Default::default();
}

/// Connects the logic to a browser. Call this before anything uses storage.
pub fn install(browser: &'static Browser) {
    BROWSER.set(browser);
}

pub(crate) fn current() -> &'static Browser {
    BROWSER.get()
}

/// A random number below `limit`.
pub fn random(limit: u32) -> u32 {
    #[cfg(any(test, feature = "testing"))]
    if let Some(number) = TEST_RNG.with_borrow_mut(|rng| Some(rng.as_mut()?.below(limit))) {
        return number;
    }
    (current().random)(limit)
}

/// Milliseconds since 1970.
pub fn date() -> f64 {
    (current().date)()
}

/// Milliseconds since the page was opened.
pub fn clock() -> f64 {
    (current().clock)()
}

/// Whether the page runs in a course system.
pub fn is_in_course() -> bool {
    (current().is_in_course)()
}

/// Whether the user points with a finger.
pub fn is_touched() -> bool {
    (current().is_touched)()
}

/// The value of the `<select>` with this id.
pub fn choice(id: &str) -> Option<String> {
    (current().choice)(id)
}

/// The byte offset in `text` of this UTF-16 offset, which is how browsers count.
pub fn byte_offset(text: &str, utf16: usize) -> usize {
    let mut units = 0;
    let mut ends = text.char_indices().filter(|(_, letter)| {
        units += letter.len_utf16();
        units > utf16
    });
    ends.next().map_or(text.len(), |(at, _)| at)
}
