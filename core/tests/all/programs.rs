//! Small programs that were written against earlier releases, and must keep working.
#![allow(unused_imports, reason = "the globs overlap on purpose")]

use kraftscope_core::directories::{Directories, DiskNumber};
use kraftscope_core::id::{DirectoryId, NodeId, NodeList};

#[test]
fn the_facade_and_the_protocol_can_both_be_imported_with_globs() {
    use kraftscope_core::*;
    use kraftscope_protocol::*;

    let mut run = history::History::from_text("release 3.9\n----\n").unwrap();
    run.step();
    assert_eq!(run.genesis().settings.release, release::Release::V3_9);
    assert_eq!(config::Settings::default().release, release::Release::default());
    assert_eq!(id::NodeId::broker(1).to_string(), "broker-1");
}

#[test]
fn the_facade_and_the_simulator_can_both_be_imported_with_globs() {
    use kraftscope_core::world::*;
    use kraftscope_core::*;
    use kraftscope_simulator::world::*;
    use kraftscope_simulator::*;

    let run = history::History::new(genesis::Genesis::default()).unwrap();
    let cluster: &sim::Sim = run.sim();
    assert_eq!(cluster.now(), time::Time::ZERO);
}

#[test]
fn a_disk_number_is_32_times_the_directory_plus_the_replacements() {
    let mut id = DirectoryId::first_of(NodeId::broker(1));
    for replacements in 0..12 {
        for dir in 0..8 {
            let disk = DiskNumber::from(id).with_dir(dir);
            let json = serde_json::to_string(&disk).unwrap();
            assert_eq!(json, (32 * dir + replacements).to_string());
            assert_eq!(serde_json::from_str::<DiskNumber>(&json).unwrap(), disk);

            let list = Directories::of(&NodeList::brokers(&[1]), |_| disk);
            let json = serde_json::to_value(list).unwrap();
            assert_eq!(json[0].as_u64().unwrap() / 32, u64::from(dir));
            assert_eq!(serde_json::from_value::<Directories>(json).unwrap(), list);
        }
        id = id.of_replacement();
    }
}

/// Release `51a97000` wrote 28 times the directory, and 224 for a first directory that the broker had reported.
#[test]
fn disk_numbers_in_steps_of_28_are_still_read() {
    let broker = NodeId::broker(1);
    let second_disk = DiskNumber::from(DirectoryId::first_of(broker).of_replacement());
    for dir in 0..6 {
        let disk: DiskNumber = serde_json::from_value((28 * dir + 1).into()).unwrap();
        assert_eq!(disk, second_disk.with_dir(dir));
    }
    let mut json = serde_json::to_value(Directories::FIRST).unwrap();
    json[0] = 224.into();
    let reported: Directories = serde_json::from_value(json).unwrap();
    assert!(reported.get(&NodeList::brokers(&[1]), broker).unwrap().is_first());
    assert_ne!(reported, Directories::FIRST);
    let again: Directories = serde_json::from_value(serde_json::to_value(reported).unwrap()).unwrap();
    assert_eq!(again, reported);
}
