//! The kinds of stored work that a backup has. A new [`Work`] needs a row in [`KINDS`], and the text
//! `backup.kind.NAME`.

use crate::model::coursework::PROGRESS;
use crate::model::shelf::KeptWork;
use crate::screens::drafts::Drafts;
use crate::screens::grading::Decisions;
use crate::screens::incident::Logbook;
use crate::screens::lab::Notebook;
use crate::screens::records::Records;
use crate::screens::{Context, Screens, drill, homework, incident, shelf};
use crate::storage;
use crate::storage::{ReadError, Work};

const KINDS: &[Kind] = &[
    Kind::of::<Drafts>("drafts.", |_, _| {}),
    Kind::of::<drill::Progress>(drill::STORAGE_KEY, |screens, _| screens.drill = drill::Drills::default()),
    Kind::of::<Decisions>("grades.", |screens, cx| screens.grading.reload_decisions(cx)),
    Kind {
        import: homework::import,
        ..Kind::of::<homework::Attempt>("homework.", |screens, _| screens.homework.reload())
    },
    Kind::of::<Notebook>("lab.", |screens, _| screens.lab = None),
    Kind::of::<Logbook>("oncall.", |screens, cx| incident::reload(&mut screens.incident, cx)),
    // One stored value has all records, but each is a piece.
    Kind {
        import: |_, record| storage::import::<Records>(PROGRESS, record),
        ..Kind::of::<Records>("progress.", |screens, cx| screens.records.load(cx.model))
    },
    Kind::of::<KeptWork>(shelf::KEY, |_, cx| {
        shelf::load(cx.model);
        cx.model.shelf.close_attempt();
    }),
];

/// How the pieces of one [`Work`] are loaded.
pub(super) struct Kind {
    /// The storage key, or if it ends with a dot, the start of the keys.
    name: &'static str,
    /// Merges a piece, given by its name and text, into storage.
    pub import: fn(&str, &str) -> Result<(), ReadError>,
    /// Makes the screens read the stored work again.
    pub refresh: fn(&mut Screens, &mut Context<'_>),
    /// Whether merging the second text would leave the first as it is.
    pub includes: fn(&str, &str) -> bool,
    /// [`Work::lacks`], for texts.
    pub lacks: fn(&str, &str) -> bool,
}

impl Kind {
    const fn of<W: Work>(name: &'static str, refresh: fn(&mut Screens, &mut Context<'_>)) -> Kind {
        Kind { name, import: storage::import::<W>, refresh, includes: includes::<W>, lacks: lacks::<W> }
    }

    /// The kind of the piece with this name, if it is stored work.
    pub(super) fn find(piece: &str) -> Option<&'static Kind> {
        KINDS
            .iter()
            .find(|kind| piece == kind.name || (kind.name.ends_with('.') && piece.starts_with(kind.name)))
    }
}

fn includes<W: Work>(own: &str, copy: &str) -> bool {
    let (Ok(mut work), Ok(copy)) = (W::read(own), W::read(copy)) else { return false };
    let before = work.write();
    work.merge(copy);
    work.write() == before
}

fn lacks<W: Work>(merged: &str, other: &str) -> bool {
    W::read(merged).is_ok_and(|merged| W::read(other).is_ok_and(|other| merged.lacks(&other)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::{Lang, tr};

    #[test]
    fn every_kind_has_a_label() {
        for kind in KINDS {
            let key = format!("backup.kind.{}", kind.name.trim_end_matches('.'));
            assert_ne!(tr(Lang::English, &key), key);
        }
    }
}
