//! The evidence and the wrong approaches in a stretched cluster.

use crate::dashboard::latest;
use crate::terminal::{output, start};
use kraftscope_oncall::IncidentResult;

#[test]
fn ping_finds_the_cut_link_and_a_site_is_unreachable_only_after_its_power_down() {
    let mut shift = start("13");
    assert!(output(&mut shift, "ssh broker-1 ping -c 3 broker-3").contains("100% packet loss"));
    assert!(output(&mut shift, "ssh broker-1 ping broker-5").contains("rtt avg = 16.000 ms"));
    let machines = output(&mut shift, "machine list");
    assert!(machines.contains("north") && !machines.contains("unreachable"), "{machines}");
    shift.enter("wait +13m");
    assert_eq!(output(&mut shift, "machine list").matches("unreachable").count(), 2);
    assert_eq!(latest(&mut shift, "OfflinePartitionsCount"), [2.0]);
}

#[test]
fn the_solution_puts_every_order_in_two_sites_and_survives_the_power_down() {
    let mut shift = start("13");
    let exposed = |shift: &kraftscope_oncall::Shift| -> u64 {
        shift.history().sim().view(0).sites.iter().map(|site| site.only_here).sum()
    };
    assert!(exposed(&shift) > 500);
    // The power-down comes before the goals have been met for a minute.
    shift.enter("wait +650s");
    for command in shift.solution() {
        output(&mut shift, &command);
    }
    shift.enter("wait 10m");
    assert!(shift.elapsed() > 720);
    assert_eq!((shift.outcome(), shift.damage().lost, exposed(&shift)), (Some(IncidentResult::Solved), 0, 0));
}

#[test]
fn a_higher_min_isr_rejects_new_orders_and_copies_no_old_ones() {
    let mut shift = start("13");
    output(&mut shift, "kafka-configs --alter --topic orders --add-config min.insync.replicas=3");
    assert_eq!(latest(&mut shift, "acknowledged-record-rate"), [0.0]);
    assert_eq!(latest(&mut shift, "UnderReplicatedPartitions"), [4.0]);
}
