//! Arguments as people type them: with a Chinese input method, or with the release number of their own cluster.

use crate::calls::{call, file};

#[test]
fn options_are_folded_and_paths_are_not() {
    let path = file("场景（１）.txt", "topic t\n----\nuntil ready\nrun 5s\n");
    for (typed, plain) in [
        ("describe ——at ４。５s", "describe --at 4.5s"),
        ("ｒｕｎ －－digest", "run --digest"),
        (
            "compare --releases＝４。１，4.2 --set acks＝１ --seeds １",
            "compare --releases=4.1,4.2 --set acks=1 --seeds 1",
        ),
    ] {
        let (printed, errors, succeeded) = call(&format!("{typed} {path}"));
        assert!(succeeded, "{typed}: {errors}");
        assert_eq!(printed, call(&format!("{plain} {path}")).0);
    }
}

#[test]
fn a_stand_in_is_reported_once() {
    let old = file("stand-in.txt", "release 3.8.1\ntopic t\n----\nuntil ready\n");
    let patched = file("patch-release.txt", "release 3.9.1\ntopic t\n----\nuntil ready\n");
    for line in [
        format!("run {old}"),
        format!("check {old}"),
        format!("compare --seeds 1 --releases 3.8.1,4.0.0 {patched}"),
    ] {
        let (_, errors, succeeded) = call(&line);
        assert!(succeeded && errors.contains("Kafka 3.8.1 is simulated as 3.7"), "{line}: {errors}");
        assert_eq!(errors.matches("is simulated as").count(), 1, "{line}: {errors}");
    }
    assert!(call("explore --release 2.9").1.contains("'2.9' is not a release"));
}
