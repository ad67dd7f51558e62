//! Finds the members of the group that submitted an answer, from the sheet's *Group* column.
//!
//! Without a *Group* column, or if two groups have the same folder name, only the student whose name was typed gets
//! the grade. Students that the teacher assigns replace those that were found.
//!
//! Source: Moodle, `mod/assign/classes/downloader.php`, which names a group's folder `NAME_ID_assignsubmission_TYPE`.
//! Left out: Canvas's and Blackboard's group submissions.

use super::Gradebook;
use super::roster::Roster;
use crate::headings::{Role, normalize};
use crate::{Mark, moodle};
use std::collections::{BTreeSet, HashMap};

/// The groups of a sheet, by [`folder_name`].
#[derive(Debug)]
pub(super) struct Groups<'a>(HashMap<String, Group<'a>>);

/// Everything that has one folder name. Several cells or ids mean that different groups share the name.
#[derive(Debug, Default)]
struct Group<'a> {
    members: BTreeSet<usize>,
    /// The column and the normalized text of the members' cells.
    cells: BTreeSet<(usize, String)>,
    /// The ids of the folders.
    ids: BTreeSet<&'a str>,
}

impl<'a> Groups<'a> {
    pub(super) fn new(book: &Gradebook, marks: &'a [Mark]) -> Groups<'a> {
        let mut groups: HashMap<String, Group<'a>> = HashMap::new();
        let is_worksheet = book.is_worksheet();
        for column in (0..book.roles.len()).filter(|column| book.roles[*column] == Some(Role::Group)) {
            for (student, cell) in book.values(column).enumerate() {
                // Only the worksheet limits a student to one group.
                for name in cell.split(|sign| sign == ',' && !is_worksheet).chain([cell]) {
                    let group = groups.entry(folder_name(name)).or_default();
                    group.members.insert(student);
                    group.cells.insert((column, normalize(name)));
                }
            }
        }
        groups.remove("");
        let roster = Roster::new(&book.students);
        for (folder, id) in marks.iter().filter_map(|mark| moodle::participant(&mark.from)) {
            // A group may be named after a student. Other sheets also list groups when the work is individual.
            if !is_worksheet && roster.has(folder) {
                groups.remove(&folder_name(folder));
            } else if let Some(group) = groups.get_mut(&folder_name(folder)) {
                group.ids.insert(id);
            }
        }
        groups.retain(|_, group| group.cells.len() == 1 && group.ids.len() == 1);
        Groups(groups)
    }

    /// The students in the group whose folder has this answer; empty unless there is exactly one such group.
    pub(super) fn members(&self, mark: &Mark) -> BTreeSet<usize> {
        let group = moodle::participant(&mark.from).and_then(|(folder, _)| self.0.get(&folder_name(folder)));
        group.map(|group| group.members.clone()).unwrap_or_default()
    }
}

/// A group's name without the characters that Moodle changes in a file name, where `&` leaves `amp;`.
fn folder_name(name: &str) -> String {
    let name = name.replace('_', " ").replace("amp;", "");
    normalize(&name.replace(['&', '<', '>', '"', '`', '|', '\'', ':', '\\', '/'], ""))
}
