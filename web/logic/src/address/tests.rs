//! Tests of the format of links.

use super::*;

fn read(fragment: &str) -> Result<Address, AddressError> {
    Address::read(fragment).expect("the fragment is not empty")
}

#[test]
fn a_homework_item_converts_to_a_place_and_back() {
    for item in ItemKind::ALL.map(|kind| Item { kind, name: "vote-2".into() }) {
        assert_eq!(Place::from(item.clone()).to_string(), format!("{}=vote-2", item.kind.name()));
        assert_eq!(Place::from(item.clone()).item(), Some(item));
    }
    assert_eq!([Place::Page(Page::Labs).item(), Place::Claim("1".into()).item()], [None, None]);
}

#[test]
fn a_link_can_move_the_cursor_of_its_run() {
    let run = |cursor: &str| Place::Run(seal(format!("format 3\nbrokers 3\n----\nseek {cursor}\n")));
    assert_eq!(read(&format!("{}&at=1500000-2", run("9s"))).map(|it| it.place), Ok(run("1500ms+2")));
    assert!(read(&format!("{}&at=soon&lang=en", run("9s"))).is_err());
}

#[test]
fn every_place_round_trips_through_a_link() {
    let places = [
        Place::Run("seed 7\nbrokers 3\n".into()),
        Place::Lesson("03-leader-dies".into(), None),
        Place::Lesson("03-leader-dies".into(), Some(3)),
        Place::Challenge("04-isr".into()),
        Place::Claim("05-stale-reads".into()),
        Place::Home,
        Place::Sandbox,
        Place::Incident("09-flapping".into(), None),
        Place::Incident("09-flapping".into(), Some(7)),
        Place::Lab("high-watermark".into(), None),
        Place::Lab("high-watermark".into(), Some("min(isr.map(r => r.logEnd))".into())),
        Place::Task("task 1\n".into()),
        Place::Answer("answer 1\n".into()),
    ];
    let pages = [
        Page::LEARN,
        Page::Learn("failures".into()),
        Page::Claims,
        Page::Challenges,
        Page::Labs,
        Page::Incidents,
        Page::Teach,
        Page::Assign,
        Page::Exam,
        Page::Grading,
    ];
    let plans =
        ["replication", "plan 1\nfrom replication\ntopic grades\n"].map(|plan| Page::Plan(plan.into()));
    for place in places.into_iter().chain(pages.into_iter().chain(plans).map(Place::Page)) {
        for (lang, plain) in [(None, None), (Some(Lang::Chinese), Some(true)), (None, Some(false))] {
            let address = Address {
                card: None,
                explanation: Explanation {
                    why: Some("isr orders-0 broker-3".into()),
                    see_as: Some("broker-1".into()),
                },
                place: place.clone(),
                scene: lang.map(|_| "partition:orders-0".to_owned()),
                lang,
                plain,
            };
            let fragment = address.to_string();
            assert!(
                fragment.bytes().all(|b| b.is_ascii_alphanumeric() || b"-_=&".contains(&b)),
                "{fragment}"
            );
            assert_eq!(read(&fragment), Ok(address));
        }
    }
}

#[test]
fn a_link_to_a_card_is_human_readable() {
    let place = Place::Lesson("03-leader-dies".into(), Some(3));
    let address = Address { lang: Some(Lang::English), plain: Some(true), ..place.into() };
    assert_eq!(address.to_string(), "lesson=03-leader-dies&card=crash&lang=en&depth=plain");
}

#[test]
fn an_empty_address_has_no_target_and_is_not_an_error() {
    assert_eq!(Address::read(""), None);
}

#[test]
fn an_unknown_part_is_reported() {
    for (fragment, part) in [
        ("timeline", "timeline"),
        ("lesson=03&card=three", "card=three"),
        ("claims&lang=xx", "lang=xx"),
        ("claims&depth=deep", "depth=deep"),
    ] {
        assert_eq!(read(fragment), Err(AddressError::Unknown(part.into())));
    }
    let Err(AddressError::Unknown(long)) = read(&"x".repeat(900)) else { panic!("the address is invalid") };
    assert_eq!(long.chars().count(), MAX_QUOTED_CHARS + 1);
}

#[test]
fn a_link_mangled_by_mail_or_chat_is_still_read() {
    let text = "seed 7\nbrokers 3\ntopic orders partitions 3 replicas 3\n".repeat(9);
    let run = Address { lang: Some(Lang::Chinese), plain: Some(true), ..Place::Run(text).into() };
    let card = Address { place: Place::Lesson("03-leader-dies".into(), Some(3)), ..run.clone() };
    for address in [run, card] {
        let link = address.to_string();
        let (half, rest) = link.split_at(20);
        let encoded = link.replace('=', "%3D").replace('&', "%26");
        for changed in [
            format!("{link}."),
            format!("{link})."),
            format!("{link}%3E"),
            format!("{link}\u{201d}\u{200b}"),
            format!("{half}%0D%0A{rest}"),
            format!("{half} {rest}"),
            link.replace('&', "&amp;"),
            encoded.replace('%', "%25"),
            encoded,
        ] {
            assert_eq!(read(&changed), Ok(address.clone()), "{changed}");
        }
    }
}

#[test]
fn a_truncated_link_opens_its_own_target_or_nothing() {
    let card = "lesson=03-leader-dies&card=crash&lang=zh&depth=plain";
    for end in "lesson=03".len()..card.len() {
        let place = read(&card[..end]).expect("a lesson").place;
        assert!(matches!(place, Place::Lesson(name, _) if name.starts_with("03")), "{}", &card[..end]);
    }
    for end in 1..="lesson=0".len() {
        assert_eq!(read(&card[..end]), Err(AddressError::Unknown(card[..end].into())));
    }
    let run = Place::Run("seed 7\nbrokers 3\ntopic orders partitions 3 replicas 3\n".repeat(9)).to_string();
    for end in "run=".len()..run.len() {
        assert!(matches!(read(&run[..end]), Err(AddressError::Broken(_))), "{}", &run[..end]);
    }
}

#[test]
fn a_corrupt_run_link_reports_the_reason() {
    assert_eq!(read("run=%%%&lang=en"), Err(AddressError::Broken(Broken::Letters)));
}

#[test]
fn a_number_leads_to_the_card_that_had_it_before_cards_had_names() {
    for (link, number, name) in [
        ("lesson=12-why-not-raft-per-partition", 8, "figure-8"),
        ("lesson=12", 3, "two-down-raft"),
        ("passage=10-zookeeper", 2, "leader-choice"),
        ("passage=questions", 7, "after-append"),
        (Place::Run("# A\n## B\n## C {#own}\n".into()).to_string().as_str(), 2, "own"),
    ] {
        let named = read(&format!("{link}&card={name}")).expect("a card");
        assert_eq!(read(&format!("{link}&card={number}")), Ok(named));
    }
}
