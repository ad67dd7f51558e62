//! Joins the keyframes of a page's figures into few files, because web spaces limit the number of files.

use kraftscope_words::packed::pack;

/// Figures share a file up to this size as [`pack`] measures it, which is about 36 kB with gzip.
const MAX_PACKED_LENGTH: usize = 48_000;

/// The files for these figures' JSON, each with the number of its first figure, from 1. Each also lists those numbers.
pub(crate) fn files(figures: &[&str]) -> impl Iterator<Item = (usize, String)> {
    let mut groups: Vec<(usize, Vec<&str>)> = Vec::new();
    let mut room = 0;
    for (number, &figure) in (1..).zip(figures) {
        let length = pack(figure).len();
        match groups.last_mut() {
            Some((_, group)) if length <= room => group.push(figure),
            _ => {
                groups.push((number, vec![figure]));
                room = MAX_PACKED_LENGTH;
            }
        }
        room = room.saturating_sub(length);
    }
    let starts = serde_json::Value::from_iter(groups.iter().map(|(number, _)| *number));
    let file = move |group: Vec<&str>| format!(r#"{{"starts":{starts},"figures":[{}]}}"#, group.join(","));
    groups.into_iter().map(move |(number, group)| (number, file(group)))
}
