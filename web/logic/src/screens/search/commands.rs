//! The commands that search finds.

use super::results::{Row, Target};
use crate::activities::challenge::task::TaskMsg;
use crate::activities::compare::CompareMsg;
use crate::activities::drawn::{DrawnMsg, may_edit_moment};
use crate::address::{Page, Place};
use crate::i18n::words::Words;
use crate::i18n::{Lang, t, tr};
use crate::input::menu;
use crate::model::{
    ActMsg, Model, Msg, Overlay, PageMsg, PresentMsg, RunMsg, SequenceMsg, Tab, Theme, TimeMsg,
};
use crate::run::conditions;
use crate::run::select::Selection;
use crate::run::session::Session;
use kraftscope_core::mode::Mode;
use std::collections::BTreeSet;

/// All currently available commands.
pub(super) fn all(model: &Model) -> Vec<Row> {
    let lang = model.lang;
    let labelled = |key: &str, msg: Msg| Row::command(tr(lang, key), msg);
    let page =
        |key: &str, page: Page| Row::new(String::new(), tr(lang, key), Target::Link(Place::Page(page)));
    let mut all = vec![
        labelled("keys.play", TimeMsg::Toggle.into()),
        labelled("keys.forward", TimeMsg::Forward.into()),
        labelled("keys.back", TimeMsg::Back.into()),
        labelled("keys.notable", TimeMsg::ForwardNotable.into()),
        labelled("transport.to-start", TimeMsg::ToStart.into()),
        labelled("keys.undo", ActMsg::Undo.into()),
        labelled("keys.present", PresentMsg::Toggle.into()),
        labelled("keys.help", PageMsg::Open(Overlay::Help).into()),
        page("course.title", Page::LEARN),
        page("round.drills", Page::Drills),
        page("course.challenges", Page::Challenges),
        page("labs.open", Page::Labs),
        page("oncall.open", Page::Incidents),
        page("plan.list", Page::Teach),
        page("board.open", Page::Whiteboard(String::new())),
        labelled("make.title", PageMsg::Open(Overlay::Make).into()),
        labelled("task.set", TaskMsg::Set.into()),
        labelled("answers", TaskMsg::Check(String::new()).into()),
        labelled("header.depth.title", PageMsg::ToggleDepth.into()),
        page("claims.title", Page::Claims),
        labelled("compare.open", CompareMsg::Toggle.into()),
        labelled("header.share", RunMsg::Share.into()),
        labelled("share.export", RunMsg::Export.into()),
        labelled("share.import", RunMsg::Import.into()),
        labelled("backup.title", PageMsg::Open(Overlay::Backup).into()),
        labelled("own", RunMsg::ImportCluster.into()),
        labelled("left.luck", RunMsg::Reseed.into()),
        labelled("left.fresh", RunMsg::Fresh.into()),
        labelled("toolbar.setup", PageMsg::ToggleLeft.into()),
    ];
    all.extend(may_edit_moment(model).then(|| labelled("board.moment", DrawnMsg::EditMoment.into())));
    all.extend(model.offers_sequence().then(|| labelled("sequence.show", SequenceMsg::Show(true).into())));
    if model.has_previous() && !model.is_guided() {
        all.push(labelled("notice.previous.back", RunMsg::Swap.into()));
    }
    all.extend(model.earlier_runs().into_iter().map(|kept| {
        let name = Session::name_of(&kept.run, lang).unwrap_or_default();
        Row::command(format!("{}: {name}", tr(lang, "more.runs")), RunMsg::Reopen(kept.run.clone()))
    }));
    all.extend(model.exports().into_iter().flat_map(|(kind, forms)| {
        let what = tr(lang, &format!("export.{kind}"));
        let taken = move |form| {
            Row::command(format!("{what}: {}", tr(lang, &format!("export.{form}"))), RunMsg::ExportAs(form))
        };
        forms.into_iter().map(taken)
    }));
    all.extend(Mode::ALL.map(|mode| {
        let name = tr(lang, &format!("mode.{}", mode.name()));
        Row::command(t(lang, "search.mode", &[("mode", name)]), RunMsg::Mode(mode))
    }));
    all.extend(
        Tab::ALL
            .into_iter()
            .filter(|tab| *tab != Tab::Clients)
            .map(|tab| labelled(&format!("dock.{}", tab.name()), PageMsg::ShowTab(tab).into())),
    );
    all.extend(Lang::ALL.map(|other| Row::command(other.own_name().to_owned(), PageMsg::SetLang(other))));
    all.extend(Theme::ALL.map(|theme| {
        let name = tr(lang, &format!("header.theme.{}", theme.name()));
        Row::command(format!("{}: {name}", tr(lang, "header.theme")), PageMsg::SetTheme(theme))
    }));
    all.extend(conditions::of(model.session.genesis().mode).into_iter().map(|(name, _)| {
        let what = tr(lang, &format!("until.{}", name.replace(' ', "-")));
        Row::command(t(lang, "search.until", &[("what", what)]), TimeMsg::Until(name.to_owned()))
    }));
    // An exercise takes no actions, and their labels would show the state of its cluster.
    if !model.is_recording() {
        model.words(|words| all.extend(actions(model, words)));
    }
    all
}

/// The actions for every process and partition.
fn actions(model: &Model, words: &Words<'_>) -> Vec<Row> {
    let view = model.session.view();
    let nodes = view.brokers.iter().map(|broker| broker.id);
    let nodes = nodes.chain(view.controllers.iter().map(|controller| controller.id));
    let nodes = nodes.chain(view.zookeepers.iter().map(|member| member.id));
    let nodes = nodes.chain(view.producers.iter().map(|producer| producer.id));
    let nodes = nodes.chain(view.consumers.iter().map(|consumer| consumer.id));
    let partitions = view.partitions.iter().map(|found| Selection::Partition(found.partition));
    let mut all: Vec<Row> = Vec::new();
    let record = model.selected.filter(|selected| matches!(selected, Selection::Record { .. }));
    let targets = record.into_iter().chain(nodes.map(Selection::Node)).chain(partitions);
    let items = targets.map(|target| menu::items(target, &view, words)).chain([
        menu::network_commands(model),
        menu::of_world(&view),
        Vec::from_iter(menu::split_vote(model)),
    ]);
    let mut titles = BTreeSet::new();
    for item in items.flatten() {
        let title = item.label(words.lang);
        if titles.insert(title.clone()) {
            all.push(Row::command(title, item.msg()));
        }
    }
    all
}
