//! The text of sites, racks and tiers: what it means in each mode, and the errors for its mistakes.

use kraftscope_core::history::History;
use kraftscope_core::id::NodeId;
use kraftscope_core::mode::Mode;
use kraftscope_core::scenario::{Scenario, print_genesis};
use kraftscope_core::world::genesis::Genesis;

const SITES: &str = "brokers 4\nsite eu-west-1a b1 b2 c1 p1\nsite eu-west-1b b3 b4 c2\nsite paris c3\n\
    distance eu-west-1b eu-west-1a 6ms\ntopic orders replicas 4 min.insync.replicas 2 first-broker 1\n\
    producer topics orders interval 400ms\n";

fn genesis(text: &str) -> Genesis {
    Scenario::parse(&format!("{text}----\n")).unwrap().genesis
}

#[test]
fn one_script_loses_a_site_in_every_mode_and_is_saved_whole() {
    for mode in Mode::ALL {
        let script = "until ready\ncrash site:eu-west-1b unflushed\nrun 60s\ncrash site:paris\n\
            expect down broker-4 and running broker-1\nstart site:eu-west-1b\nrun 30s\nexpect in-one-site = 0";
        let history = History::from_text(&format!("mode {mode}\n{SITES}----\n{script}\n")).unwrap();
        assert_eq!(*history.genesis(), genesis(SITES).in_mode(mode));
        assert_eq!(History::from_text(&history.to_text()).unwrap().digest(), history.digest(), "{mode}");
    }
}

/// Source: `broker.rack` is set per broker, and nothing checks it against the broker's real place.
#[test]
fn a_rack_defaults_to_the_site_but_can_differ() {
    let cluster = genesis(&format!("{SITES}set broker.rack -,eu-west-1b\n"));
    let racks = [1, 2, 3].map(|number| cluster.rack_name(NodeId::broker(number)).unwrap().to_string());
    assert_eq!(racks, ["eu-west-1a", "eu-west-1b", "eu-west-1b"]);
    assert_eq!(cluster.site_name(NodeId::broker(2)).unwrap().as_str(), "eu-west-1a");
    assert_eq!(genesis(&print_genesis(&cluster)), cluster);
}

#[test]
fn a_cut_between_two_sites_leaves_the_other_links() {
    let history =
        History::from_text(&format!("{SITES}----\nuntil ready\ncut site:eu-west-1a -> rack:eu-west-1b\n"));
    let links = history.unwrap().sim().view(0).links;
    // Three servers reach three servers, and the producer reaches two brokers.
    assert_eq!(links.len(), 11);
    assert!(links.iter().all(|link| link.cut && ![link.from, link.to].contains(&NodeId::controller(3))));
}

#[test]
fn sites_follow_a_change_in_the_number_of_nodes() {
    let mut cluster = Genesis { brokers: 6, controllers: 1, ..genesis(SITES) };
    cluster.fit_sites();
    assert_eq!(cluster.validate(), Ok(()));
    let sites = [5, 6].map(|number| cluster.site_name(NodeId::broker(number)).unwrap().to_string());
    assert_eq!((sites, cluster.sites.names().count()), (["eu-west-1a", "eu-west-1b"].map(String::from), 2));
}

#[test]
fn a_mistake_names_its_remedy() {
    let tiered = "set remote.log.storage.system.enable true\ntopic old remote.storage.enable true";
    for (lines, script, remedy) in [
        ("site paris b1", "", "broker-1 is in site eu-west-1a already"),
        ("site lyon b9", "", "there is no broker-9"),
        ("brokers 5", "", "broker-5 is in no site; add it to a line such as 'site eu-west-1a broker-5'"),
        ("site lyon", "", "expected a name and nodes"),
        ("site a,b p1", "", "letters, digits"),
        ("distance paris lyon 5ms", "", "the sites are: eu-west-1a, eu-west-1b, paris"),
        ("distance paris paris 5ms", "", "two different sites"),
        ("controllers 3 combined", "", "are one process"),
        ("", "isolate site:lyon", "there is no site 'lyon'"),
        ("", "cut broker-1 site:lyon", "there is no site 'lyon'"),
        ("", "distance paris eu-west-1a 5ms", "use 'link-delay"),
        ("", "object-store down", "add 'set remote.log.storage.system.enable true'"),
        ("topic old remote.storage.enable true", "", "needs 'set remote.log.storage.system.enable true'"),
        (&format!("{tiered} cleanup.policy compact"), "", "a compacted topic cannot be tiered"),
        (&format!("{tiered} retention.ms 5 local.retention.ms 6"), "", "must not exceed total retention"),
        (tiered, "object-store sideways", "up, down, hang or 'slow 2s'"),
    ] {
        let error = History::from_text(&format!("{SITES}{lines}\n----\n{script}\n")).err();
        let error = error.map(|error| error.to_string()).unwrap_or_default();
        assert!(error.contains(remedy), "{lines}{script}: {error}");
    }
}

/// Source: `RemoteLogMetadataCache`, which indexes a segment by its epochs only in `COPY_SEGMENT_FINISHED`.
#[test]
fn a_segment_is_readable_only_after_its_upload() {
    let text = "set remote.log.storage.system.enable true\nset remote.log.manager.task.interval.ms 1000\n\
        topic orders partitions 1 segment.bytes 2 remote.storage.enable true\nproducer topics orders interval 400ms\n\
        ----\nuntil ready\nuntil note";
    for (note, is_readable) in [("SegmentUploadStarted", false), ("SegmentUploaded", true)] {
        let history = History::from_text(&format!("{text} {note}\n")).unwrap();
        let partition = history.sim().view(0).partitions[0].partition;
        let world = history.sim().world();
        assert_eq!(world.remote.as_ref().unwrap().segments(partition)[0].is_readable(), is_readable);
    }
}
