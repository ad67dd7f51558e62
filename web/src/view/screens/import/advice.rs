//! Shows what one more failure would stop in an imported cluster.

use crate::i18n::{Lang, t, tr};
use crate::widgets::{self, note, parent, tagged, text};
use kraftscope_messages::files::{Advice, BrokerAdvice, Impact, SiteAdvice};
use yew::prelude::*;

/// The text keys for lost leaders, failing writes and a lost controller.
const CERTAIN: [&str; 3] = ["own.leaders", "own.writes", "own.controller"];
const POSSIBLE: [&str; 3] = ["own.possible.leaders", "own.possible.writes", "own.possible.controller"];

pub(super) fn view(advice: &Advice, lang: Lang) -> Html {
    let report = Report { advice, lang };
    let warning = report.has_outage().then(|| {
        let outage = report.effects(&advice.outage, CERTAIN).join(" ");
        tagged("p", "", "own-outage", format!("{} {outage}", tr(lang, "own.already")).into())
    });
    let rows = advice.brokers.iter().map(|broker| report.broker_row(broker));
    let columns = ["own.broker", "own.restart", "own.death", "own.heirs"];
    let table = (!advice.brokers.is_empty()).then(|| report.table(&columns, rows.collect()));
    let parts = [
        warning.unwrap_or_default(),
        advice.remedies.iter().map(|remedy| tagged("p", "", "own-remedy", remedy.clone().into())).collect(),
        tagged("p", "", "own-safe", report.verdict().into()),
        advice.caveats.iter().map(|caveat| tagged("p", "", "own-caveat", caveat.clone().into())).collect(),
        advice.next_step.iter().map(|step| tagged("p", "", "own-next-step", step.clone().into())).collect(),
        table.unwrap_or_default(),
        advice.sites.as_ref().map(|sites| report.sites(sites)).unwrap_or_default(),
        note(tr(lang, "own.cannot")),
    ];
    parts.into_iter().collect()
}

struct Report<'a> {
    advice: &'a Advice,
    lang: Lang,
}

impl Report<'_> {
    fn verdict(&self) -> String {
        let ids = |is_safe: bool| -> Vec<String> {
            let candidates = self.advice.brokers.iter().filter(|it| is_nothing(&it.certain[0]));
            candidates.filter(|it| it.is_restart_safe == is_safe).map(|it| it.broker.to_string()).collect()
        };
        let safe = self.listing(if self.has_outage() { "own.safe.degraded" } else { "own.safe" }, &ids(true));
        let sentences: Vec<String> =
            safe.into_iter().chain(self.listing("own.doubtful", &ids(false))).collect();
        if sentences.is_empty() {
            self.listing("own.unsafe", &self.advice.unavailable)
                .unwrap_or_else(|| tr(self.lang, "own.fragile"))
        } else {
            sentences.join(" ")
        }
    }

    fn broker_row(&self, broker: &BrokerAdvice) -> Html {
        let [restart, death] = [0, 1].map(|fault| {
            let mut effects = self.effects(&broker.certain[fault], CERTAIN);
            effects.extend(self.effects(&broker.possible[fault], POSSIBLE));
            if broker.has_unreproduced_fault {
                effects.push(tr(self.lang, "own.unreproduced"));
            } else if broker.has_unknown_facts {
                effects.push(tr(self.lang, "own.unknown"));
            }
            self.summary(&effects)
        });
        let heirs: Vec<_> =
            broker.certain[1].heirs.iter().map(|(partition, heir)| format!("{partition} → {heir}")).collect();
        let cells =
            [broker.broker.to_string(), restart, death, heirs.join(", ")].map(|cell| text("td", "", cell));
        html! { <tr data-testid="own-broker" data-safe={broker.is_restart_safe.to_string()}>{ for cells }</tr> }
    }

    fn sites(&self, SiteAdvice { controller, one_site, faults }: &SiteAdvice) -> Html {
        let row = |(sites, impact, one_site): &(Vec<String>, Impact, Vec<String>)| {
            let fault =
                self.listing(if sites.len() == 1 { "own.site.power" } else { "own.site.link" }, sites);
            let mut outcome = vec![self.summary(&self.effects(impact, CERTAIN))];
            outcome.extend(self.listing("own.site.one", one_site));
            let cells = [fault.unwrap_or_default(), outcome.join(" ")];
            tagged("tr", "", "own-site", cells.map(|cell| text("td", "", cell)).into_iter().collect())
        };
        let facts = [
            (!self.advice.caveats.is_empty()).then(|| tr(self.lang, "own.site.assumed")),
            self.listing("own.site.controller", controller.as_slice()),
            self.listing("own.site.already", one_site),
        ];
        let table = self.table(&["own.site.fault", "own.site.outcome"], faults.iter().map(row).collect());
        facts.into_iter().flatten().map(|fact| text("p", "", fact)).chain([table]).collect()
    }

    fn table(&self, columns: &[&str], rows: Vec<Html>) -> Html {
        let head = columns.iter().map(|key| text("th", "", tr(self.lang, key)));
        parent("div", "scroll plain", vec![widgets::table("", head.collect(), rows)])
    }

    fn summary(&self, effects: &[String]) -> String {
        match effects {
            [] => tr(self.lang, if self.has_outage() { "own.nothing.more" } else { "own.nothing" }),
            _ => effects.join(" "),
        }
    }

    fn effects(&self, impact: &Impact, [leaders, writes, controller]: [&str; 3]) -> Vec<String> {
        let sentences = [
            self.listing(leaders, &impact.leaders),
            self.listing(writes, &impact.writes),
            impact.controller.then(|| tr(self.lang, controller)),
        ];
        sentences.into_iter().flatten().collect()
    }

    fn listing(&self, key: &str, list: &[String]) -> Option<String> {
        (!list.is_empty()).then(|| t(self.lang, key, &[("list", list.join(", "))]))
    }

    const fn has_outage(&self) -> bool {
        !is_nothing(&self.advice.outage)
    }
}

const fn is_nothing(impact: &Impact) -> bool {
    impact.leaders.is_empty() && impact.writes.is_empty() && !impact.controller
}
