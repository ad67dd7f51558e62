//! A challenge's target state, as far as its goals specify it: one row per partition that they mention and one column
//! per broker.

use crate::i18n::{Lang, t, tr};
use crate::widgets::emblem;
use crate::widgets::icon::icon;
use kraftscope_core::id::NodeId;
use kraftscope_core::view::Health;
use kraftscope_scenes::emblem::Emblem;
use yew::prelude::*;

/// What the goals require of one replica.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Cell {
    leads: bool,
    /// Whether it must be in the ISR or out of it.
    listed: Option<bool>,
    /// How many records it must have.
    records: Option<u64>,
}

impl Cell {
    fn is_specified(self) -> bool {
        self != Cell::default()
    }
}

/// The clauses of all goals, each split into words.
struct Clauses<'a>(Vec<Vec<&'a str>>);

impl<'a> Clauses<'a> {
    fn of(goals: &'a [String]) -> Self {
        let parts = goals.iter().flat_map(|goal| goal.split(" and "));
        Self(parts.map(|clause| clause.split_whitespace().collect()).collect())
    }

    fn has(&self, wanted: &[&str]) -> bool {
        self.0.iter().any(|clause| clause.as_slice() == wanted)
    }

    /// The partitions for which there is something to draw.
    fn rows(&self, brokers: &[u16]) -> Vec<&'a str> {
        let mut rows = self.partitions();
        rows.retain(|partition| {
            self.has(&["leader", partition, "=", "none"])
                || brokers.iter().any(|broker| self.cell(partition, *broker).is_specified())
        });
        rows
    }

    /// The partitions whose replicas the goals mention.
    fn partitions(&self) -> Vec<&'a str> {
        let mut rows: Vec<&str> = Vec::new();
        for clause in &self.0 {
            if let ["leader" | "isr" | "leo", partition, ..] = clause.as_slice()
                && !rows.contains(partition)
            {
                rows.push(partition);
            }
        }
        rows
    }

    fn cell(&self, partition: &str, broker: u16) -> Cell {
        let name = format!("broker-{broker}");
        let listed = self.0.iter().find_map(|clause| match clause.as_slice() {
            ["isr", of, "=", list] if *of == partition => {
                Some(list.split(',').any(|id| id == broker.to_string()))
            }
            ["isr", of, "has", who] if *of == partition && *who == name => Some(true),
            ["isr", of, "lacks", who] if *of == partition && *who == name => Some(false),
            _ => None,
        });
        let records = self.0.iter().find_map(|clause| match clause.as_slice() {
            ["leo", of, who, "=" | ">=", count] if *of == partition && *who == name => count.parse().ok(),
            _ => None,
        });
        Cell { leads: self.has(&["leader", partition, "=", &name]), listed, records }
    }
}

/// The picture, if there is anything to draw. `placement` is the current replica placement.
pub(super) fn picture(lang: Lang, goals: &[String], brokers: &[u16], placement: &[(String, u16)]) -> Html {
    let clauses = Clauses::of(goals);
    let rows = clauses.rows(brokers);
    if rows.is_empty() {
        return Html::default();
    }
    let head = |number: &u16| {
        let is_down = clauses.has(&["down", &format!("broker-{number}")]);
        let figure =
            Emblem::of(NodeId::broker(*number)).with_health(if is_down { Health::Down } else { Health::Up });
        html! { <th scope="col">{ emblem::small(figure) }{ t(lang, "stage.broker", &[("n", number.to_string())]) }</th> }
    };
    let row = |partition: &&str| {
        let nobody = clauses.has(&["leader", partition, "=", "none"]);
        let has = |number: u16| placement.iter().any(|(name, broker)| name == partition && *broker == number);
        let cells = brokers.iter().map(|number| {
            let wanted = clauses.cell(partition, *number);
            if wanted.is_specified() || has(*number) {
                cell(lang, wanted)
            } else {
                html! { <td /> }
            }
        });
        html! {
            <tr>
                <th scope="row">
                    { *partition }
                    if nobody { <em>{ tr(lang, "challenge.nobody") }</em> }
                </th>
                { for cells }
            </tr>
        }
    };
    html! {
        <table class="challenge-picture" aria-hidden="true">
            <tr><td />{ for brokers.iter().map(head) }</tr>
            { for rows.iter().map(row) }
        </table>
    }
}

fn cell(lang: Lang, cell: Cell) -> Html {
    let standing = cell.listed.map(|listed| if listed { "in" } else { "out" });
    html! {
        <td class="is-replica" data-standing={standing}>
            if cell.leads { { icon("crown") } }
            if let Some(n) = cell.records { { t(lang, "challenge.records", &[("n", n.to_string())]) } }
        </td>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn goals_show_the_leader_the_isr_and_the_record_counts() {
        let goals = [
            "leader orders-0 = broker-2 and isr orders-0 = 2,3".to_owned(),
            "leo orders-0 broker-3 = 4".to_owned(),
        ];
        let clauses = Clauses::of(&goals);
        assert_eq!(clauses.partitions(), ["orders-0"]);
        assert_eq!(clauses.cell("orders-0", 1), Cell { listed: Some(false), ..Cell::default() });
        assert_eq!(clauses.cell("orders-0", 2), Cell { leads: true, listed: Some(true), records: None });
        assert_eq!(clauses.cell("orders-0", 3), Cell { leads: false, listed: Some(true), records: Some(4) });
    }

    #[test]
    fn goals_about_no_particular_replica_have_no_picture() {
        for goal in ["acked = 5", "leader orders-0 exists", "isr orders-0 size <= 2"] {
            assert!(Clauses::of(&[goal.to_owned()]).rows(&[1, 2, 3]).is_empty(), "{goal}");
        }
    }
}
