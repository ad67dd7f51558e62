//! The measurements of the whole runs: one row per figure, and one column per variant.

use crate::activities::compare::Compare;
use crate::i18n::{Lang, t, tr};
use kraftscope_core::compare::{Figure, Unit};
use yew::prelude::*;

pub(super) fn table(compare: &Compare, lang: Lang) -> Html {
    html! {
        <details class="cmp-more">
            <summary data-testid="compare-measurements">{ tr(lang, "compare.measurements") }</summary>
            <div class="cmp-scroll" role="region" tabindex="0" aria-label={tr(lang, "compare.measurements")}>
                <table class="cmp-table" data-testid="compare-table">
                    <caption class="note">{ tr(lang, "compare.table") }</caption>
                    <thead>
                        <tr>
                            <th scope="col">{ tr(lang, "compare.figure") }</th>
                            { for compare.runs.iter().map(|run| html! { <th scope="col">{ compare.name(lang, run) }</th> }) }
                        </tr>
                    </thead>
                    <tbody>{ for Figure::ALL.map(|figure| row(compare, lang, figure)) }</tbody>
                </table>
            </div>
        </details>
    }
}

fn row(compare: &Compare, lang: Lang, figure: Figure) -> Html {
    let key = figure.key();
    let cells = compare.runs.iter().enumerate().map(|(index, run)| {
        let text = match figure.of(&run.findings.summary) {
            Some(value) => show(lang, value, figure.unit()),
            None if figure.is_open(&run.findings.summary) => tr(lang, "compare.not-ended"),
            None => "–".to_owned(),
        };
        html! { <td data-testid={format!("figure-{key}-{index}")}>{ text }</td> }
    });
    html! {
        <tr key={key}>
            <th scope="row" title={tr(lang, &format!("compare.figure.{key}.what"))}>{ tr(lang, &format!("compare.figure.{key}")) }</th>
            { for cells }
        </tr>
    }
}

/// A value with its unit.
pub(super) fn show(lang: Lang, value: u64, unit: Unit) -> String {
    let per_second = |text: String| t(lang, "compare.per-second", &[("n", text)]);
    match unit {
        Unit::Time => match value {
            10_000_000.. => format!("{:.1} s", value as f64 / 1e6),
            1_000_000.. => format!("{:.2} s", value as f64 / 1e6),
            0 => "0".to_owned(),
            _ => format!("{:.1} ms", value as f64 / 1e3),
        },
        Unit::Count => value.to_string(),
        Unit::Tenths => format!("{}.{}", value / 10, value % 10),
        Unit::PerSecond => per_second(amount(value)),
        Unit::Bytes => format!("{} B", amount(value)),
        Unit::BytesPerSecond => per_second(format!("{} B", amount(value))),
    }
}

fn amount(n: u64) -> String {
    match n {
        0..10_000 => n.to_string(),
        10_000..10_000_000 => format!("{} k", n / 1000),
        _ => format!("{} M", n / 1_000_000),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_figure_is_formatted_with_its_unit() {
        let texts = [
            (Unit::Time, 8_851_000),
            (Unit::Time, 18_400_000),
            (Unit::Time, 4700),
            (Unit::Tenths, 37),
            (Unit::BytesPerSecond, 123_456),
        ]
        .map(|(unit, value)| show(Lang::English, value, unit));
        assert_eq!(texts, ["8.85 s", "18.4 s", "4.7 ms", "3.7", "123 k B/s"]);
    }
}
