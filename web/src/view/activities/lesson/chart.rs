//! The chart that a card shows instead of its cluster.

use crate::activities::compare::scale::{PARTITION_COUNTS, failovers};
use crate::i18n::words::Words;
use crate::i18n::{Lang, tr};
use crate::model::Model;
use crate::platform::frame::Frames;
use crate::run::variant::bars::GrowingChart;
use crate::run::variant::mode_title;
use crate::view::chart::ChartView;
use crate::widgets::grouped;
use crate::widgets::slider::{Slider, slider};
use kraftscope_core::mode::Mode;
use kraftscope_core::time::Time;
use kraftscope_core::world::words::Names;
use kraftscope_scenes::chart::Chart;
use kraftscope_tutorials::CardChart;
use yew::prelude::*;

/// The rows of the table of designs, by their names in the language files.
const DESIGN_ROWS: [&str; 5] = ["notices", "chooses", "copies", "flush", "state"];

/// The stage of the open card, if it shows a chart.
pub(crate) fn stage(model: &Model) -> Option<Html> {
    let state = model.activity.lesson()?;
    let kind = state.lesson.chart(state.index)?;
    let is_shown = !model.shows_sequence() && !model.panels.has_tools;
    is_shown
        .then(|| html! { <ChartStage {kind} lang={model.lang} is_projected={model.presentation.is_on} /> })
}

#[derive(Clone, Copy, Debug, PartialEq, Properties)]
struct ChartStageProps {
    kind: CardChart,
    lang: Lang,
    is_projected: bool,
}

#[component]
fn ChartStage(props: &ChartStageProps) -> Html {
    let ChartStageProps { kind, lang, is_projected } = *props;
    // A remote cannot move the slider, so a presentation starts where the designs differ most.
    let stop = use_state_eq(|| if is_projected { PARTITION_COUNTS.len() - 1 } else { 0 });
    let chart = match kind {
        CardChart::Failover => failovers(lang, PARTITION_COUNTS[*stop]),
        CardChart::Designs => designs(lang),
    };
    let chart = GrowingChart { chart, periods: Vec::new() };
    html! {
        <section class="stage card-chart" data-testid="stage" aria-label={tr(lang, "stage.label")}>
            if kind == CardChart::Failover { { size_slider(lang, &stop) } }
            <ChartView {chart} time={Time::ZERO} frames={Frames::default()} {is_projected}
                on={Callback::noop()} clickable={Some(Vec::new())} />
        </section>
    }
}

/// It stops only at recorded sizes, so no figure is interpolated.
fn size_slider(lang: Lang, stop: &UseStateHandle<usize>) -> Html {
    let contents = Slider {
        id: "partition-slider",
        name: tr(lang, "compare.scale.partitions").into(),
        labels: PARTITION_COUNTS.map(grouped).into(),
        position: **stop,
        remark: None,
        description: String::new(),
    };
    let setter = stop.setter();
    slider(contents, &Callback::from(move |position| setter.set(position)))
}

fn designs(lang: Lang) -> Chart {
    let topics = Names::default();
    let row = |label: String, cell: &dyn Fn(Mode) -> String| {
        vec![label, cell(Mode::ZooKeeper), cell(Mode::KRaft), cell(Mode::KafkaRaft)]
    };
    let mut table = vec![row(String::new(), &|mode| mode_title(lang, mode))];
    for name in DESIGN_ROWS {
        let cell = |mode| Words { lang, mode, topics: &topics }.tell(&format!("compare.design.{name}"), &[]);
        table.push(row(tr(lang, &format!("compare.row.{name}")), &cell));
    }
    Chart { table, is_slide: true, ..Chart::default() }
}
