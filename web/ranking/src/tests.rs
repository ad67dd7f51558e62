use crate::{Analyzer, Document, Index};

const VOCABULARY: &str =
    "# A comment: not, a, list\n-: what, is, a, the, 什么, 是\nkettle: water boiler, 水壶\n";
const TEXTS: [(&str, &[&str]); 4] = [
    ("Descaling a kettle", &["Empty the kettle.", "Pour vinegar into the kettle.", "Rinse the kettle."]),
    ("Kettle", &["It heats water."]),
    ("Errors", &["LID_NOT_CLOSED appears after lid.timeout.ms."]),
    ("泡茶", &["绿茶需要八十度。"]),
];

fn index() -> (Analyzer, Index) {
    let mut analyzer = Analyzer::new(VOCABULARY, "Coffee: espresso, 咖啡\n");
    let documents = TEXTS.map(|(title, paragraphs)| Document {
        source: title,
        headings: vec![title],
        paragraphs: paragraphs.iter().map(|text| (*text, 1.0)).collect(),
        is_definition: title == "Kettle",
    });
    let index = Index::new(&documents, &mut analyzer);
    (analyzer, index)
}

#[test]
fn a_document_is_found_however_its_words_are_written() {
    let (analyzer, index) = index();
    for (query, expected) in [
        ("What is a kettle?", Some(1)),
        ("water boilers", Some(1)),
        ("什么是水壶", Some(1)),
        ("descaled kettles", Some(0)),
        ("vinegra?", Some(0)),
        ("vine", Some(0)),
        ("com.kettle.vinegar.LidNotClosedException", Some(2)),
        ("lidnotclosedexception", Some(2)),
        ("lid.timeout.ms=20", Some(2)),
        ("绿茶几度", Some(3)),
        ("what is the", None),
        ("inegar giraffe", None),
        ("?!._= é 🙂", None),
        ("", None),
    ] {
        let first = index.search(&analyzer.query(query), 1).first().map(|hit| hit.document);
        assert_eq!(first, expected, "{query}");
    }
}

#[test]
fn an_excerpt_has_the_matching_paragraph_even_if_it_is_too_long() {
    let (analyzer, index) = index();
    let excerpt = |max_columns| index.excerpt(0, &analyzer.query("vinegar"), max_columns);
    assert_eq!([5, 50, 100].map(excerpt), [vec![1], vec![0, 1], vec![0, 1, 2]]);
}

#[test]
fn a_question_about_another_subject_is_recognised() {
    let (analyzer, index) = index();
    let query = analyzer.query("espresso from a kettle");
    assert_eq!(query.uncovered.as_deref(), Some("Coffee"));
    assert!(!index.search(&query, 1)[0].is_close);
    assert_eq!(analyzer.query("kettle").uncovered, None);
}

#[test]
fn a_hit_is_the_answer_only_with_a_clear_lead_or_the_query_as_its_heading() {
    for (query, rival_weight, expected) in
        [("green tea", 0.5, false), ("green tea", 0.3, true), ("drinks", 1.0, true)]
    {
        let mut analyzer = Analyzer::default();
        let documents = [("Drinks", 1.0), ("Hot drinks", rival_weight)].map(|(title, weight)| Document {
            headings: vec![title],
            paragraphs: vec![("green tea", weight)],
            ..Document::default()
        });
        let index = Index::new(&documents, &mut analyzer);
        assert_eq!(index.search(&analyzer.query(query), 1)[0].is_answer, expected, "{query}, {rival_weight}");
    }
}

#[test]
fn among_texts_with_the_same_words_neighbours_and_weights_decide() {
    for texts in [
        [("green pot black tea", 1.0), ("green tea black pot", 1.0)],
        [("green tea", 0.5), ("green tea", 1.0)],
    ] {
        let mut analyzer = Analyzer::default();
        let documents = texts.map(|text| Document {
            headings: vec!["Drinks"],
            paragraphs: vec![text],
            ..Document::default()
        });
        let index = Index::new(&documents, &mut analyzer);
        assert_eq!(index.search(&analyzer.query("green tea"), 1)[0].document, 1, "{texts:?}");
    }
}

#[test]
fn examples_tell_documents_with_the_same_terms_apart_and_move_no_others() {
    let mut analyzer = Analyzer::new("-: how, when, to, do, i, should\n", "");
    let documents = [("first", 1.0), ("second", 0.9), ("third", 0.8)].map(|(source, weight)| Document {
        source,
        headings: vec!["Kettles"],
        paragraphs: vec![("Descale it.", weight)],
        is_definition: false,
    });
    let examples =
        [vec!["how to descale", "how do I clean it"], vec![], vec!["when to descale", "when is it due"]];
    let index = Index::new(&documents, &mut analyzer).with_examples(&examples, &mut analyzer);
    for (query, expected) in [
        ("how should I descale kettles", &[0, 1, 2][..]),
        ("when should I descale kettles", &[2, 1, 0]),
        ("when to descale", &[0, 1, 2]),
        ("giraffe spots", &[]),
        ("", &[]),
    ] {
        let found: Vec<_> = index.search(&analyzer.query(query), 3).iter().map(|hit| hit.document).collect();
        assert_eq!(found, expected, "{query}");
    }
}
