//! Advice on the sites of a stretched cluster. No scenario here has a producer, so only the probe writes.

use kraftscope_tools::advice::{SiteAdvisor, SiteFault, SiteOutlook};

const BROKERS: &str = "brokers 4\nsite east broker-1 broker-2\nsite west broker-3 broker-4";

fn advisor(genesis: &str, min_isr: u32, script: &str) -> SiteAdvisor {
    let topic = format!("topic orders partitions 3 replicas 4 min.insync.replicas {min_isr} first-broker 1");
    let text = format!("{genesis}\n{BROKERS}\n{topic}\n----\nuntil ready\nrun 2s\n{script}\n");
    SiteAdvisor::new(&text).expect("a scenario").expect("sites")
}

fn cut(advisor: &SiteAdvisor) -> SiteOutlook {
    advisor.outlook(&SiteFault::Link("east".into(), "west".into())).expect("two sites")
}

fn power(advisor: &SiteAdvisor, site: &str) -> SiteOutlook {
    advisor.outlook(&SiteFault::Power(site.into())).expect("a site")
}

/// The number of partitions without a leader, without `acks=all` and in one site, and whether there is a controller.
fn counts(outlook: &SiteOutlook) -> (usize, usize, usize, bool) {
    (outlook.leaders.len(), outlook.writes.len(), outlook.one_site.len(), outlook.controller.is_some())
}

#[test]
fn with_the_controller_in_a_third_site_min_isr_decides_between_one_site_and_no_writes() {
    for servers in ["controllers 1", "mode zookeeper\nzookeepers 1"] {
        let genesis = format!("{servers}\nsite north controller-1");
        let two = advisor(&genesis, 2, "");
        let three = advisor(&genesis, 3, "");
        assert_eq!((two.faults().len(), two.partitions_in_one_site().len()), (6, 0));
        assert_eq!(counts(&power(&two, "east")), (0, 0, 3, true), "{servers}");
        assert_eq!(counts(&power(&three, "east")), (0, 3, 0, true), "{servers}");
        assert_eq!(counts(&power(&two, "north")), (0, 0, 0, false), "{servers}");
        // With ZooKeeper the controller is a broker, and the leaders across the cut cannot ask it to shrink an ISR.
        let stalled = match two.controller().expect("a controller").1.as_str() {
            "east" => 1,
            "west" => 2,
            _ => 0,
        };
        assert_eq!(counts(&cut(&two)), (0, stalled, 3 - stalled, true), "{servers}");
        assert_eq!(counts(&cut(&three)), (0, 3, 0, true), "{servers}");
    }
}

/// Before 3.7 the quorum leader stays active without a majority.
#[test]
fn without_a_majority_no_leader_can_shrink_its_isr() {
    for release in ["3.5", "4.2"] {
        let even = "controllers 2\nsite east controller-1\nsite west controller-2";
        let advisor = advisor(&format!("release {release}\n{even}"), 2, "");
        assert!(advisor.controller().is_some());
        assert_eq!(counts(&cut(&advisor)), (0, 3, 0, false), "{release}");
        let lost = power(&advisor, "east");
        assert_eq!(
            (lost.leaders.join(" "), lost.writes.join(" ")),
            ("orders-0 orders-1".into(), "orders-2".into())
        );
    }
}

#[test]
fn an_existing_fault_is_reported_as_the_current_state() {
    let genesis = "controllers 1\nsite north controller-1\nproducer topics orders interval 500ms";
    let advisor = advisor(genesis, 2, "cut site:east site:west\nrun 70s");
    assert_eq!(advisor.controller(), Some(("controller-1".into(), "north".into())));
    assert_eq!(advisor.partitions_in_one_site().len(), 3);
    assert!(!advisor.records_in_one_site().is_empty());
    assert_eq!(counts(&cut(&advisor)), (0, 0, 0, true));
    assert_eq!(power(&advisor, "west").leaders, ["orders-2"]);
}

#[test]
fn a_cluster_without_sites_gets_no_such_advice() {
    assert!(SiteAdvisor::new("brokers 3\n").expect("a scenario").is_none());
}
