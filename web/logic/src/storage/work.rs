//! The one way to save work that tabs share.
//!
//! A screen never hands over its own copy, which may be old. It passes a change, and [`update`] applies that to the
//! value that is stored now. A change that cannot be stored waits in memory. If another tab writes in the meantime, the
//! waiting changes are applied again to what that tab wrote.
//!
//! Left out: a lock. Browsers have no synchronous one, so two tabs that write within milliseconds can still collide.

use super::area::{self, Area};
use crate::browser;
use kraftscope_core::short::ShortMap;
use serde_json::Value;
use std::cell::RefCell;

/// A kind of work, such as a lab's notebook. Its default is what a new user has.
pub trait Work: Default + 'static {
    /// Parses the stored text.
    fn read(text: &str) -> Result<Self, ReadError>;

    /// The text to store.
    fn write(&self) -> String;

    /// Adds a copy of unknown age, as from a backup. It must keep the first answers and best results of `self`.
    fn merge(&mut self, copy: Self);

    /// Whether `self`, the result of a merge, has left out some work of `other`, which was one of its two sides. The
    /// user is then told. The default suits only a merge that keeps everything.
    fn lacks(&self, _other: &Self) -> bool {
        false
    }
}

/// Why a stored text cannot be used. No change overwrites such a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReadError {
    /// It does not parse.
    Damaged,
    /// A later release wrote it.
    Newer,
}

/// Returns the text after a change, unless the change has no effect.
type Change = Box<dyn Fn(Option<&str>) -> Option<String>>;
type Check = fn(&str) -> Option<ReadError>;

/// The changes to one value that are not stored yet.
pub(super) struct Unsaved {
    changes: Vec<Change>,
    /// The stored text to which they were last applied.
    base: Option<String>,
    /// The result.
    text: Option<String>,
    check: Check,
}

thread_local! {
    pub(super) static UNSAVED: RefCell<ShortMap<String, Unsaved>> = RefCell::default();
}

/// The latest work, with this tab's unsaved changes. A text that cannot be read counts as no work.
pub fn read<W: Work>(name: &str) -> W {
    parse(text(name).as_deref())
}

/// The work that a new tab would find.
pub fn read_stored<W: Work>(name: &str) -> W {
    if area::is_private() { W::default() } else { parse(Area::Shared.get(name).as_deref()) }
}

/// Changes the latest work, stores it before returning, and returns it.
///
/// `change` may run again later on newer work, so it must not use storage or random numbers itself.
pub fn update<W: Work>(name: &str, change: impl Fn(&mut W) + 'static) -> W {
    let change = move |text: Option<&str>| {
        let mut work: W = parse(text);
        let before = work.write();
        change(&mut work);
        Some(work.write()).filter(|after| *after != before)
    };
    enqueue(name, Box::new(change), |text| W::read(text).err());
    flush();
    read(name)
}

/// Replaces work that the user has chosen to discard. If that has to wait, it spares what another tab saves meanwhile.
pub fn discard<W: Work + Clone>(name: &str, replacement: W) -> W {
    UNSAVED.with_borrow_mut(|all| all.remove(name));
    let discarded = read::<W>(name).write();
    update(name, move |work: &mut W| {
        if work.write() == discarded {
            work.clone_from(&replacement);
        }
    })
}

/// Merges a copy that the user has chosen to load. It replaces a stored text only if that is damaged.
///
/// Nothing changes if the copy cannot be read, or if a later release wrote the stored text.
pub fn import<W: Work>(name: &str, copy: &str) -> Result<(), ReadError> {
    W::read(copy)?;
    if read_error::<W>(name) == Some(ReadError::Newer) {
        return Err(ReadError::Newer);
    }
    discard_unreadable::<W>(name);
    let copy = copy.to_owned();
    update(name, move |work: &mut W| work.merge(parse(Some(&copy))));
    Ok(())
}

/// Tries again to store all unsaved changes.
pub fn flush() {
    UNSAVED.with_borrow_mut(|all| all.retain(|name, unsaved| !unsaved.store(name)));
}

/// The names of the work that a reload would set back.
pub fn unsaved_names() -> Vec<String> {
    UNSAVED.with_borrow(|all| all.keys().cloned().collect())
}

/// Why the stored text cannot be read, if it cannot.
pub fn read_error<W: Work>(name: &str) -> Option<ReadError> {
    W::read(&Area::Shared.get(name)?).err()
}

/// Whether changes to this work are unsaved because its stored text cannot be read.
pub fn is_blocked(name: &str) -> bool {
    UNSAVED.with_borrow(|all| all.get(name).is_some_and(Unsaved::is_blocked))
}

/// Removes a stored text that cannot be read, so that changes are saved again.
pub fn discard_unreadable<W: Work>(name: &str) {
    if read_error::<W>(name).is_some() {
        Area::Shared.set(name, None);
        flush();
    }
}

/// Parses a JSON object whose `format` is at most `newest`. Any other text has nothing to rescue, and reads as `null`.
pub fn json_entry(text: &str, newest: u64) -> Result<Value, ReadError> {
    let entry: Value = serde_json::from_str(text).unwrap_or_default();
    match entry["format"].as_u64() {
        Some(format) if format > newest => Err(ReadError::Newer),
        Some(_) => Ok(entry),
        None => Ok(Value::Null),
    }
}

pub(super) fn text(name: &str) -> Option<String> {
    UNSAVED.with_borrow_mut(|all| {
        let Some(unsaved) = all.get_mut(name) else { return Area::Shared.get(name) };
        unsaved.rebase(name);
        unsaved.text.clone()
    })
}

fn parse<W: Work>(text: Option<&str>) -> W {
    text.and_then(|text| W::read(text).ok()).unwrap_or_default()
}

fn enqueue(name: &str, change: Change, check: Check) {
    UNSAVED.with_borrow_mut(|all| {
        let empty = Unsaved { changes: Vec::new(), base: None, text: None, check };
        let unsaved = all.entry(name.to_owned()).or_insert(empty);
        unsaved.rebase(name);
        if let Some(text) = change(unsaved.text.as_deref()) {
            unsaved.text = Some(text);
            unsaved.changes.push(change);
        }
    });
}

impl Unsaved {
    fn rebase(&mut self, name: &str) {
        let stored = Area::Shared.get(name);
        if stored != self.base {
            self.text =
                self.changes.iter().fold(stored.clone(), |text, change| change(text.as_deref()).or(text));
            self.base = stored;
        }
    }

    fn is_blocked(&self) -> bool {
        self.base.as_deref().and_then(self.check).is_some()
    }

    /// Returns whether the stored text now has all changes.
    fn store(&mut self, name: &str) -> bool {
        self.rebase(name);
        if self.text == self.base {
            return true;
        }
        if !area::is_private() {
            (browser::current().request_persistence)();
        }
        !self.is_blocked() && Area::Shared.set(name, self.text.as_deref())
    }
}
