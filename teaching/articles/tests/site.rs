//! The published articles, checked as a crawler or a reader without JavaScript gets them. What needs a browser is in
//! `web/browser/src/cases/articles.rs`.

use flate2::Compression;
use flate2::write::GzEncoder;
use kraftscope_articles::{Files, Site, Topic, check_draft, compact, files_for};
use kraftscope_core::history::History;
use kraftscope_scenes::clip::{ClipSource, Items};
use kraftscope_tutorials::{ARTICLES, Article, CHAPTERS, Chapter, Inline, Lesson, count_words};
use kraftscope_words::Lang;
use kraftscope_words::packed::unpack;
use serde_json::Value;
use std::collections::BTreeSet;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

const ADDRESS: &str = "https://example.org/kafka/";
/// The only other sites that an article links to.
const SOURCES: [&str; 4] = [
    "https://cwiki.apache.org/confluence/display/KAFKA/KIP-",
    "https://kafka.apache.org/",
    "https://raft.github.io/",
    "https://github.com/Vanlightly/kafka-tlaplus",
];
static SITE: LazyLock<Files> = LazyLock::new(|| {
    Site { address: Some(ADDRESS), has_previews: true, has_sources: true }
        .all_pages(has_keyframes)
        .expect("the site is generated")
});

/// Whether this file belongs to a page whose keyframes are drawn in this run.
fn has_keyframes(path: &str) -> bool {
    static STEMS: LazyLock<Vec<String>> = LazyLock::new(|| {
        test_support::sample(Topic::all().iter().map(|topic| format!("/{}.", topic.name())), 6)
    });
    STEMS.iter().any(|stem| path.contains(stem))
}

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

fn pages() -> impl Iterator<Item = (&'static str, &'static str)> {
    SITE.iter().filter(|(name, _)| name.ends_with(".html")).map(|(name, html)| (name.as_str(), html.as_str()))
}

fn pages_with_figures() -> impl Iterator<Item = (&'static str, &'static str)> {
    pages().filter(|(name, _)| !name.ends_with("/index.html") && !name.ends_with("/glossary.html"))
}

/// Each text that follows `start`, up to the next `end`.
fn between<'a>(html: &'a str, start: &'a str, end: &'a str) -> impl Iterator<Item = &'a str> {
    html.split(start).skip(1).filter_map(move |rest| rest.split(end).next())
}

fn only<'a>(html: &'a str, start: &'a str, end: &'a str) -> &'a str {
    let found: Vec<_> = between(html, start, end).collect();
    assert_eq!(found.len(), 1, "{start}");
    found[0]
}

fn words(html: &str) -> f64 {
    let text: String = html.split('<').map(|part| part.split_once('>').map_or(part, |it| it.1)).collect();
    count_words(&[&Inline::Text(text.replace('\n', " "))])
}

/// A page's frames, with the numbers of their items added up as in `figure.js`.
fn frames_of(page: &str) -> Value {
    let mut frames: Value = serde_json::from_str(&SITE[&page.replace("html", "wide.bin")]).expect("JSON");
    let sources: Value = serde_json::from_str(&SITE[&page.replace("html", "sources.json")]).expect("JSON");
    let variants = list_mut(&mut frames["figures"]).iter_mut().flat_map(list_mut);
    for (variant, source) in variants.zip(list(&sources).iter().flat_map(list)) {
        variant["source"] = source["source"].clone();
        variant["size"] = source["size"].clone();
    }
    let variants = list_mut(&mut frames["figures"]).iter_mut().flat_map(list_mut);
    for frame in variants.flat_map(|variant| list_mut(&mut variant["frames"])) {
        let mut sum = 0;
        for number in list_mut(&mut frame[1]) {
            sum += number.as_i64().expect("a number");
            *number = sum.into();
        }
    }
    frames
}

fn list_mut(value: &mut Value) -> &mut [Value] {
    value.as_array_mut().expect("a list")
}

fn list(value: &Value) -> &[Value] {
    value.as_array().expect("a list")
}

/// The item numbers of a variant's last frame.
fn key_items(variant: &Value) -> Vec<usize> {
    serde_json::from_value(list(&variant["frames"]).last().expect("a frame")[1].clone()).expect("numbers")
}

/// A page's frames, with the runs and items that `figure.js` takes from the page.
fn complete_frames_of(page: &str) -> Value {
    let mut frames = frames_of(page);
    for (index, figure) in between(&SITE[page], "<figure", "</figure>").enumerate() {
        frames["figures"][index][0]["source"]["run"] = only(figure, "#run=", "&").into();
        let picture = between(figure, "sc-svg is-wide", "</svg>").next().expect("a picture");
        let items: Vec<_> = picture.split_once('>').expect("a tag").1.split_inclusive("</g>").collect();
        let numbers = key_items(&frames["figures"][index][0]);
        assert_eq!(numbers.len(), items.len(), "{page}: figure {} does not show its last frame", index + 1);
        for (number, item) in numbers.into_iter().zip(items) {
            frames["items"][number] = with_shared_shapes(&SITE[page], item).into();
        }
    }
    frames
}

/// An item with the shapes that it takes from its page.
fn with_shared_shapes(html: &str, item: &str) -> String {
    let Some(id) = between(item, "<use href=#", " />").next() else { return item.to_owned() };
    let start = format!("<g id={id}>");
    item.replace(&format!("<use href=#{id} />"), only(html, &start, "</g>"))
}

/// The size with gzip.
fn size(text: &str) -> usize {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
    encoder.write_all(text.as_bytes()).and_then(|()| encoder.finish()).expect("it is in memory").len()
}

fn assert_none(problems: impl Iterator<Item = String>) {
    let problems: Vec<_> = problems.collect();
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn the_statements_of_every_article_hold_in_its_runs() {
    for (article, lang) in ARTICLES.iter().flat_map(|it| Lang::WRITTEN.map(|lang| (it, lang))) {
        let text = article.text(lang).expect(article.name);
        let problems = check_draft(&text).problems;
        assert_none(problems.iter().map(|problem| format!("{} {}: {problem}", article.name, lang.tag())));
        let lesson = text.lesson;
        let english = article.read(Lang::English).expect(article.name);
        assert_eq!(lesson.cards.len(), english.cards.len(), "{}", article.name);
        for (card, english) in lesson.cards.iter().zip(&english.cards) {
            assert!(
                card.script.is_empty() || !card.after.holds.is_empty(),
                "{}: state the outcome",
                card.title
            );
            assert_eq!(card.after.holds, english.after.holds, "{}", english.title);
        }
    }
    assert_eq!(root().join("tutorials/articles").read_dir().expect("the folder").count(), ARTICLES.len() + 2);
}

#[test]
fn every_figure_has_a_picture_a_caption_an_anchor_and_at_most_three_controls() {
    for (name, html) in pages_with_figures() {
        let figures: Vec<_> = between(html, "<figure", "</figure>").collect();
        assert!(!figures.is_empty(), "{name}");
        for figure in figures {
            assert!(figure.starts_with(" id=\"figure-") && figure.contains("</text>"), "{name}");
            let captions = only(figure, "<ol class=\"captions\"", "</ol>");
            assert!(between(captions, "<li><b>", "</b>").all(|it| words(it) >= 2.0), "{name}: {captions}");
            assert!(figure.matches("<button").count() + figure.matches("<a ").count() <= 3, "{name}");
        }
        assert_eq!(html.matches("<h2").count(), html.matches("<h2 id=").count(), "{name}");
        let article = only(html, "<article>", "</article>");
        assert!(!article.contains(['{', '}']), "{name} has a placeholder");
    }
}

#[test]
fn every_figure_opens_on_its_key_beat() {
    for (name, html) in pages_with_figures() {
        let frames = complete_frames_of(name);
        assert!(list(&frames["items"]).iter().all(|item| item != ""), "{name}");
        // The lessons' own tests limit their steps.
        let is_lesson = CHAPTERS.iter().any(|chapter| name.contains(chapter.name));
        for (figure, variants) in between(html, "<figure", "</figure>").zip(list(&frames["figures"])) {
            let key_moment = list(&variants[0]["moments"]).last().expect("a step");
            assert_eq!(key_moment, only(figure, "&amp;at=", "\""), "{name}");
            for variant in list(variants) {
                let steps = list(&variant["frames"]).len() - 1;
                let mut lines = list(&variant["source"]["beats"]).iter().filter_map(Value::as_str);
                assert!(steps == 0 || lines.any(|line| line.starts_with("key ")), "{name} lacks a key beat");
                assert!(is_lesson || steps <= 6, "{name}: fold some of the {steps} steps");
            }
        }
    }
}

#[test]
fn a_figure_rests_on_its_key_beat_although_the_script_continues() {
    let section =
        only(&SITE["articles/en/unclean-leader-election.html"], "id=\"the-old-leader-returns", "</figure>");
    let label = only(section, "class=\"picture\" role=\"img\" aria-label=\"", "\"");
    assert_eq!(label, "Broker 1 truncates its log and discards offset 3.");
    assert!(section.contains(">milk</text>") && !section.contains("joins"));
}

#[test]
fn the_essay_has_six_controls_and_each_option_has_its_own_picture() {
    let frames = frames_of(&format!("articles/en/{}.html", Article::ESSAY));
    let controls: Vec<_> =
        list(&frames["figures"]).iter().map(list).filter(|variants| variants.len() > 1).collect();
    assert!(controls.len() >= 6);
    for variants in controls {
        assert_eq!(variants.iter().map(key_items).collect::<BTreeSet<_>>().len(), variants.len());
        assert!(variants.iter().all(|variant| list(&variant["frames"]).len() > 1));
    }
}

#[test]
fn a_translation_has_the_same_runs_and_steps() {
    let runs = |article: &Article, lang| {
        let text = article.text(lang).expect(article.name);
        let options = text.controls.values().flat_map(|control| &control.options);
        let lessons: Vec<&Lesson> = options.map(|option| &option.lesson).chain([&text.lesson]).collect();
        let mut lines = Vec::new();
        for lesson in lessons {
            lines.push(lesson.genesis.clone());
            for card in &lesson.cards {
                let all = [&card.genesis]
                    .into_iter()
                    .chain(&card.script)
                    .chain(&card.scene)
                    .chain(&card.beats)
                    .chain(&card.after.holds);
                lines.extend(all.filter_map(|line| line.split(" :: ").next()).map(str::to_owned));
            }
        }
        lines
    };
    for article in ARTICLES {
        let [english, chinese] = Lang::WRITTEN.map(|lang| runs(article, lang));
        assert_eq!(english, chinese, "{}", article.name);
    }
}

#[test]
fn the_essay_links_the_same_sources_in_both_languages() {
    let [english, chinese] = Lang::WRITTEN.map(|lang| {
        let html = &SITE[&format!("articles/{}/{}.html", lang.tag(), Article::ESSAY)];
        assert!(!html.contains("]("), "a link was not recognised");
        between(html, "<a href=\"https://", "\"").collect::<BTreeSet<_>>()
    });
    assert!(english.iter().any(|address| address.contains("KIP-101")));
    assert_eq!(english, chinese);
}

#[test]
fn the_title_names_kafka_and_the_introduction_has_at_most_sixty_words() {
    assert_none(pages().filter_map(|(name, html)| {
        let heading = only(html, "<h1>", "</h1>");
        let description = only(html, "\"description\" content=\"", "\"");
        assert!(heading.contains("Kafka") && html.contains(&format!("<title>{heading} |")), "{name}");
        (!(5.0..=60.0).contains(&words(description))).then(|| format!("{name}: {} words", words(description)))
    }));
}

#[test]
fn the_first_figure_comes_within_100_words_and_the_median_gap_is_at_most_120() {
    assert_none(pages_with_figures().filter_map(|(name, html)| {
        let parts: Vec<_> = only(html, "</h1>", "</article>").split("<figure").collect();
        let text = |part: &&str| words(part.rsplit("</figure>").next().expect("a part"));
        let mut gaps: Vec<f64> = parts[..parts.len() - 1].iter().map(text).collect();
        let first = gaps[0];
        gaps.sort_by(f64::total_cmp);
        let median = gaps[(gaps.len() - 1) / 2];
        (first > 100.0 || median > 120.0)
            .then(|| format!("{name}: first after {first:.0}, median {median:.0}"))
    }));
}

#[test]
fn a_page_with_all_its_frames_and_scripts_is_at_most_120_kb() {
    let read = |path: PathBuf| std::fs::read_to_string(root().join("static").join(path)).expect("an asset");
    let own = root().join("static/articles").read_dir().expect("the folder").flatten().map(|it| it.path());
    let shared = ["font", "tokens", "base", "header", "scene"].map(|name| format!("css/{name}.css").into());
    let imports = [
        "keyframes.js",
        "download/attempt.js",
        "download/notice.js",
        "download/packed.js",
        "download/retry.js",
    ];
    let assets: usize =
        own.chain(shared).chain(imports.map(PathBuf::from)).map(|path| size(&read(path))).sum();
    let frames = |name: &str| ["wide.bin", "narrow.bin"].map(|it| size(&SITE[&name.replace("html", it)]));
    let sizes = pages_with_figures()
        .map(|(name, html)| (assets + size(html) + frames(name)[0].max(frames(name)[1]), name));
    let largest = sizes.max().expect("a page");
    println!("the largest page with gzip: {largest:?}");
    assert!(largest.0 <= 120_000, "{largest:?}");
}

#[test]
fn every_step_of_every_figure_has_keyframes_of_at_most_40_kb() {
    for (name, _) in pages_with_figures().filter(|(name, _)| has_keyframes(name)) {
        for layout in ["wide", "narrow"] {
            let path = |number: &Value| name.replace("html", &format!("{number}.{layout}.bin"));
            let read = |path: &str| serde_json::from_str::<Value>(&SITE[path]).expect("JSON");
            let mut figures = Vec::new();
            for start in list(&read(&path(&1.into()))["starts"]) {
                let path = path(start);
                assert!(size(&SITE[&path]) <= 40_000, "{path}: {} bytes", size(&SITE[&path]));
                assert_eq!(*start, figures.len() + 1, "{path}");
                figures.extend(list(&read(&path)["figures"]).iter().cloned());
            }
            let frames = frames_of(name);
            assert_eq!(figures.len(), list(&frames["figures"]).len(), "{name}");
            for (keyframes, variants) in figures.iter().zip(list(&frames["figures"])) {
                let beats = list(&keyframes["variants"]).iter().map(|beats| list(beats).len());
                let steps = list(variants).iter().map(|variant| list(&variant["frames"]).len() - 1);
                assert!(beats.eq(steps), "{name}");
            }
        }
    }
}

#[test]
fn every_page_has_its_own_metadata_and_is_in_the_sitemap() {
    let mut descriptions = BTreeSet::new();
    for (name, html) in pages() {
        assert!(descriptions.insert(only(html, "\"description\" content=\"", "\"")), "{name}");
        assert_eq!(only(html, "\"canonical\" href=\"", "\""), format!("{ADDRESS}{name}"));
        assert!(SITE["sitemap.xml"].contains(&format!("<loc>{ADDRESS}{name}</loc>")), "{name}");
        let preview =
            only(html, "\"og:image\" content=\"", "\"").replace(ADDRESS, "").replace(".png", ".svg");
        assert!(
            SITE[&preview].contains("</text>") && name[12..].starts_with(&preview[18..preview.len() - 3])
        );
        assert_eq!(
            between(html, "\"alternate\" hreflang=\"", "\"").collect::<Vec<_>>(),
            ["en", "zh", "x-default"]
        );
    }
    assert_eq!(descriptions.len(), Topic::all().len() * Lang::WRITTEN.len());
}

#[test]
fn a_site_without_an_address_has_no_tags_that_need_one() {
    let name = "articles/en/glossary.html";
    let html = &files_for(name).expect("the page is generated")[name];
    for tag in ["rel=\"alternate\"", "rel=\"canonical\"", "og:url"] {
        assert!(!html.contains(tag), "{tag}");
    }
}

/// The path from the site's root that a link on this page leads to.
fn resolve(page: &str, link: &str) -> String {
    if link.is_empty() || link.starts_with(ADDRESS) {
        return link.strip_prefix(ADDRESS).unwrap_or(page).to_owned();
    }
    let mut path: Vec<&str> = page.split('/').collect();
    path.pop();
    for part in link.split('/') {
        if part == ".." { path.truncate(path.len() - 1) } else { path.push(part) }
    }
    path.join("/")
}

fn check_link_to_the_simulator(fragment: &str) {
    match fragment.split('&').next().and_then(|first| first.split_once('=')) {
        Some(("run", run)) => assert!(unpack(run).is_ok_and(|text| text.starts_with("format "))),
        Some(("lesson", name)) => assert!(Chapter::named(name).is_some(), "{name}"),
        Some(("whiteboard", example)) => assert_eq!(example, "raft-figure-8"),
        Some(other) => panic!("{other:?} may give away a solution"),
        None => assert!(
            ["home", "learn", "practice", "sandbox", "teach"].iter().any(|it| fragment.starts_with(it))
        ),
    }
}

#[test]
fn every_link_leads_somewhere_and_every_page_can_be_reached() {
    let mut reached = BTreeSet::new();
    let mut next = vec!["articles/en/index.html".to_owned()];
    while let Some(page) = next.pop() {
        if !reached.insert(page.clone()) {
            continue;
        }
        let html = &SITE[&page];
        assert!(html.contains("#lesson="), "{page} leads to no lesson");
        for link in
            between(html, " href=\"", "\"").chain(between(html, " src=\"", "\"")).collect::<BTreeSet<_>>()
        {
            if SOURCES.iter().any(|source| link.starts_with(source)) {
                continue;
            }
            let (file, fragment) = link.split_once('#').unwrap_or((link, ""));
            match resolve(&page, file).as_str() {
                "" => check_link_to_the_simulator(fragment),
                // The bundler adds these.
                "articles/style.css" | "articles/article.js" | "articles/icon.svg" => {}
                path if path.starts_with("articles/recordings/") => {
                    assert!(root().join(path.replace("articles", "tutorials")).is_file(), "{page}: {link}");
                }
                path => {
                    let target = SITE.get(path).unwrap_or_else(|| panic!("{page}: {link}"));
                    let anchors = target.matches(&format!(" id=\"{fragment}\"")).count();
                    assert!(fragment.is_empty() || anchors == 1, "{page}: {link}");
                    next.push(path.to_owned());
                }
            }
        }
    }
    assert_eq!(reached.len(), pages().count());
}

#[test]
fn terms_have_their_symbol_and_link_to_the_glossary_once() {
    for (lang, term) in [("en", "high watermark"), ("zh", "高水位")] {
        let html = &SITE[&format!("articles/{lang}/high-watermark.html")];
        assert!(html.contains(&format!("<use href=\"#symbol-bar\"></use></svg>{term}</span>")));
        assert_eq!(html.matches("glossary.html#high-watermark\"").count(), 1);
    }
}

#[test]
fn the_motion_of_a_beat_ends_in_the_frame_that_the_build_drew() {
    let frames = complete_frames_of(&format!("articles/en/{}.html", Article::ESSAY));
    for figure in list(&frames["figures"]).iter().flat_map(list) {
        let source: ClipSource = serde_json::from_value(figure["source"].clone()).expect("a source");
        let clip = source.open().expect("a run");
        let size = serde_json::from_value(figure["size"].clone()).expect("a size");
        let motion = clip.motion(&clip.stage(Lang::English, size), &clip.beats[0]);
        let mut items = Items::default();
        let (_, own) = items.frame(motion.last().expect("a frame"));
        let items = items.into_list();
        let drawn = figure["frames"][1][1].as_array().expect("the items").iter();
        let drawn = drawn.map(|number| &frames["items"][number.as_u64().expect("a number") as usize]);
        let drawn = drawn.map(|item| compact(item.as_str().expect("markup")));
        assert!(drawn.eq(own.iter().map(|number| compact(&items[*number]))));
        assert!(History::from_text(&unpack(&source.run).expect("a run")).is_ok());
    }
}

#[test]
fn a_local_server_gets_a_page_with_its_frames_and_no_canonical_link() {
    let files = files_for("articles/zh/claim-8.narrow.bin").expect("a page");
    assert!(files.contains_key("articles/zh/claim-8.narrow.bin"));
    assert!(!files["articles/zh/claim-8.html"].contains("canonical"));
    let keyframes = "articles/zh/claim-8.1.narrow.bin";
    assert!(!files.contains_key(keyframes) && files_for(keyframes).expect("a page").contains_key(keyframes));
    assert!(files_for("articles/pt/index.html").expect("no page").is_empty());
}

#[test]
fn the_election_and_the_high_watermark_have_a_sequence_as_a_diagram_and_as_a_list() {
    for (name, english, chinese) in [
        ("kraft-election", "BeginQuorumEpoch 2", "BeginQuorumEpoch 2"),
        ("high-watermark", "Produce milk", "Produce 牛奶"),
        ("questions", "Produce tea", "Produce 茶叶"),
    ] {
        for (lang, label) in [(Lang::English, english), (Lang::Chinese, chinese)] {
            let html = &SITE[&format!("articles/{}/{name}.html", lang.tag())];
            let sequence = only(html, "<section class=\"sequence\"", "</section>");
            // The name of a record is a text of its own, on that record.
            let texts = between(only(sequence, "<svg", "</svg>"), "<text", "</text>");
            let words: Vec<&str> = texts.filter_map(|text| Some(text.split_once('>')?.1)).collect();
            assert!(words.join(" ").contains(label), "{name}");
            assert!(only(sequence, "<ol", "</ol>").contains(label), "{name}");
        }
    }
}

#[test]
fn every_published_anchor_leads_to_the_section_of_its_card() {
    for row in include_str!("../src/former-anchors.txt").lines().filter(|line| !line.starts_with('#')) {
        let (page, entries) = row.split_once(' ').expect("a page");
        for lang in Lang::WRITTEN {
            let html = &SITE[&format!("articles/{}/{page}.html", lang.tag())];
            for entry in entries.split(' ') {
                let (anchor, card) = entry.split_once(':').expect("a card");
                let ids = [format!(" id=\"{anchor}\""), format!(" id=\"card-{card}\"")];
                let has_both = |heading: &str| ids.iter().all(|id| heading.contains(id.as_str()));
                assert!(between(html, "<h2", "</h2>").any(has_both), "{page}: {entry}");
                assert_eq!(html.matches(ids[0].as_str()).count(), 1, "{page}: {entry}");
            }
        }
    }
}

#[test]
fn a_figure_says_when_it_does_not_show_kafka_today() {
    for (page, card, expected) in [
        ("11-zookeeper-to-kraft", "loading", Some("Old release: Kafka 3.9")),
        ("11-zookeeper-to-kraft", "standby", None),
        ("12-why-not-raft-per-partition", "failover", Some("kafkaraft (not in Kafka)")),
    ] {
        let heading = format!("id=\"card-{card}\"");
        let section = only(&SITE[&format!("articles/en/{page}.html")], &heading, "</figure>");
        assert_eq!(between(section, "class=\"caveat\">", "</p>").next(), expected, "{card}");
    }
}

#[test]
fn compact_markup_keeps_its_text_and_the_quotes_that_html_needs() {
    let markup = r#"<rect x="1.5" rx="7"/><text text-anchor="middle" font-weight="650" class="f-ink">a=&quot;b&quot;</text>"#;
    assert_eq!(compact(markup), r#"<rect x=1.5 rx="7"/><text class="mid bold f-ink">a=&quot;b&quot;</text>"#);
}
