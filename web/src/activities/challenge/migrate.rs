//! Migrates a challenge's bookmark from before it had the attempt's progress.

/// The progress, and the name or text of the challenge. An old bookmark has only the latter.
pub(super) fn split_bookmark(bookmark: &str) -> (&str, &str) {
    let has_hints = |progress: &str| progress.split(',').next().is_some_and(|it| it.parse::<u32>().is_ok());
    bookmark.split_once(' ').filter(|(progress, _)| has_hints(progress)).unwrap_or(("", bookmark))
}
