use super::*;

fn timeline(count: u64) -> Chart {
    let labels = ["the leader is down · 1 s", "the leader is down", "1 s"].map(String::from).to_vec();
    let segments = vec![Segment { span: Span::secs(1), paint: Paint::Heart, labels }; count as usize];
    let marks =
        (0..=count).map(|second| (Span::secs(second), format!("brokers 1 and {second} crash"))).collect();
    let header = Some(Header { title: "Writes · orders-0 · producer 2".into(), marks });
    let entries = vec![
        (Entry::Counts, "150 sent · 150 acknowledged · 149 stored · 149 read by group billing ·".into()),
        (Entry::Harm, "1 lost".into()),
        (Entry::Record, "eggs".into()),
        (Entry::Link, "Show me".into()),
    ];
    Chart {
        bars: vec![Bar { header, name: "acks=all".into(), segments, ..Bar::default() }],
        ledger: vec![LedgerLine { name: "acks=all".into(), entries }],
        is_slide: true,
        ..Chart::default()
    }
}

#[test]
fn no_text_meets_another_or_leaves_the_chart_however_many_actions_there_are() {
    for count in [1, 2, 5, 30, 900] {
        for width in [320.0, 390.0, 800.0, 1366.0] {
            let (picture, spots) = timeline(count).draw(width);
            let texts = Vec::from_iter(picture.items[0].texts());
            for (index, (text, area)) in texts.iter().enumerate() {
                let met = texts[..index].iter().find(|(_, other)| other.overlaps(area));
                assert!(
                    met.is_none() && area.x >= 0.0 && area.right() <= width,
                    "{count}, {width}: {text}, {met:?}"
                );
            }
            assert!(picture.height < 300.0 && spots.len() < 100, "{count}, {width}");
        }
    }
}

#[test]
fn an_obstacle_is_named_in_its_segment_or_else_in_the_legend() {
    for count in [1, 5] {
        let (picture, _) = timeline(count).draw(390.0);
        assert_eq!(
            picture.items[0].texts().filter(|(text, _)| text.starts_with("the leader is down")).count(),
            1
        );
    }
}
