use super::results::{MAX_QUERY_CHARS, Results};
use super::{SearchMsg, answers, commands, library};
use crate::activities::lesson::passage::{OpenPassage, Start};
use crate::activities::lesson::{LessonMsg, LessonState};
use crate::activities::open::Open;
use crate::address::{Page, Place};
use crate::i18n::{Lang, tr};
use crate::model::{Model, Overlay, PageMsg, Theme};
use crate::screens::Input;
use crate::screens::test_page::TestPage;
use std::collections::BTreeSet;
use std::rc::Rc;

/// Types into the open box, without completing any request or timer.
fn ask(page: &mut TestPage, text: &str) -> Rc<Results> {
    page.screens.update(&mut page.model, Input::Message(SearchMsg::Type(text.to_owned()).into()));
    let search = &page.screens.search;
    search
        .dialog
        .as_ref()
        .or(search.page.as_ref())
        .and_then(|open| open.results.clone())
        .expect("an open box")
}

fn links(results: &Results) -> Vec<String> {
    results.rows.iter().filter_map(|row| row.place().map(ToString::to_string)).collect()
}

fn row_with_picture(page: &TestPage) -> Option<usize> {
    let open = page.screens.search.page.as_ref()?;
    let picture = page.screens.search.pictures.get(open.expanded_run()?, Lang::English)?;
    if picture.contains("<text") { open.expanded } else { None }
}

fn remarks(results: &Results) -> Vec<&'static str> {
    results.remarks.iter().map(|(id, _)| *id).collect()
}

#[test]
fn a_question_in_either_language_finds_its_passage_among_the_first_three() {
    let mut missed = Vec::new();
    for lang in Lang::WRITTEN {
        let mut page = TestPage::open(&format!("search=&lang={}", lang.tag()));
        for (passage, questions) in kraftscope_ranking::lists(include_str!("expected.txt")) {
            for question in questions {
                let found = links(&ask(&mut page, question));
                if !found.iter().take(3).any(|link| link == passage) {
                    missed.push(format!("{lang:?}, {question}: {found:?}"));
                }
            }
        }
    }
    assert!(missed.is_empty(), "{missed:#?}");
}

#[test]
fn every_line_of_the_questions_names_a_result() {
    let page = TestPage::open("search");
    let loader = &page.screens.search.loader;
    let passages = &loader.library.as_ref().expect("the texts").passages;
    let mut keys: Vec<String> = passages.iter().map(|passage| passage.key.clone()).collect();
    keys.extend(loader.material.iter().filter_map(|row| row.place().map(ToString::to_string)));
    let file = page.model.assets.text(library::QUESTIONS).expect("the file");
    let mut seen = BTreeSet::new();
    for line in file.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let (key, _) = line.split_once(": ").expect(line);
        assert!(keys.contains(&library::current_key(key)) && seen.insert(key), "unknown or repeated: {line}");
    }
    assert!(passages.iter().flat_map(|passage| &passage.paragraphs).all(|(text, _)| !text.contains('{')));
}

#[test]
fn the_short_answers_and_no_other_passages_have_examples() {
    let page = TestPage::open("search");
    let passages = &page.screens.search.loader.library.as_ref().expect("the texts").passages;
    let answers = passages.iter().filter(|passage| answers::is_short_answer(passage));
    let file = page.model.assets.text(library::EXAMPLES).expect("the file");
    let listed: BTreeSet<_> = kraftscope_ranking::lists(&file).map(|(key, _)| key).collect();
    assert_eq!(listed, answers.map(|answer| answer.key.as_str()).collect());
}

#[test]
fn every_short_answer_has_the_same_run_in_both_languages_and_comes_first_for_its_question() {
    let mut missed = Vec::new();
    let [english, chinese] = Lang::WRITTEN.map(|lang| {
        let mut page = TestPage::open(&format!("search=&lang={}", lang.tag()));
        let mut all = page.screens.search.loader.library.as_ref().expect("the texts").passages.clone();
        all.retain(answers::is_short_answer);
        let file = page.model.assets.text(&answers::file(lang)).expect("the file");
        for heading in file.lines().filter_map(|line| line.strip_prefix("### ")) {
            let answer = all.iter().find(|answer| heading.starts_with(&answer.title));
            let answer = answer.unwrap_or_else(|| panic!("no name, or no link to a card: {heading}"));
            let results = ask(&mut page, &answer.title);
            if results.answer != Some(0) || results.rows[0].text.concat() != answer.paragraphs[0].0 {
                missed.push(format!("{heading}: {}", results.rows[0].title));
            }
        }
        all.into_iter().map(|answer| (answer.key, answer.run)).collect::<Vec<_>>()
    });
    assert!(missed.is_empty(), "{missed:#?}");
    assert!(!english.is_empty());
    assert_eq!(english, chinese);
}

#[test]
fn the_text_of_the_first_result_has_the_answer() {
    let page = &mut TestPage::open("search");
    let mut missed = Vec::new();
    for (words, questions) in kraftscope_ranking::lists(include_str!("answered.txt")) {
        for question in questions {
            let text = ask(page, question).rows[0].text.concat();
            if !text.contains(words) {
                missed.push(format!("{question}: {text}"));
            }
        }
    }
    assert!(missed.is_empty(), "{missed:#?}");
}

#[test]
fn an_answer_says_when_its_commands_need_an_address() {
    let page = &mut TestPage::open("search");
    for (question, expected) in [
        ("How do I purge a topic?", true),
        ("How do I find the active controller?", false),
        ("How do I find out which version is running?", false),
        ("What is the purgatory?", false),
    ] {
        assert_eq!(ask(page, question).rows[0].source.contains("--bootstrap-server"), expected, "{question}");
    }
}

#[test]
fn prepared_passages_answer_the_first_question_without_a_request() {
    let page = &mut TestPage::open("sandbox");
    page.send(SearchMsg::Prepare);
    assert!(page.screens.search.loader.library.is_none(), "indexing would stall the run");
    page.go("learn");
    assert!(page.screens.search.loader.library.is_some());
    assert_eq!(ask(page, "purgatory").answer, Some(0));
}

#[test]
fn a_command_comes_first_whether_or_not_the_texts_have_loaded() {
    let mut loaded = TestPage::open("sandbox");
    loaded.send(PageMsg::Open(Overlay::Search));
    let mut loading = TestPage::open("sandbox");
    assert!(loading.model.assets.text(library::QUESTIONS).is_none());
    loading.screens.update(&mut loading.model, Input::Message(PageMsg::Open(Overlay::Search).into()));
    let mut wrong = Vec::new();
    for page in [&mut loaded, &mut loading] {
        for (words, title) in [
            ("crash BROKER 2", "Crash broker 2"),
            ("kill broker 2", "Crash broker 2"),
            ("stop broker 2", "Crash broker 2"),
            ("pause broker-3", "Run: pause broker-3"),
            ("heal", "Heal the network"),
            ("network partition", "Split the network"),
            ("follow", "producer 1: send one record"),
            ("diagram", "Show the sequence"),
            ("messages over time", "Show the sequence"),
            ("drill watermark inter", "High watermark"),
            ("figure 7", "Raft’s figure 7"),
        ] {
            let first = ask(page, words).rows.first().map(|row| row.title.clone()).unwrap_or_default();
            if !first.starts_with(title) {
                wrong.push(format!("{words}: {first}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
    for subject in ["leader election", "producer", "Kafka connection lost"] {
        assert_eq!(ask(&mut loaded, subject).answer, Some(0), "{subject}");
    }
}

#[test]
fn commands_have_labels_and_the_import_has_the_name_of_kafkas_option_in_every_language() {
    for lang in Lang::ALL {
        let all = commands::all(&Model::opening(lang, Theme::Auto));
        for row in &all {
            assert!(
                !row.title.starts_with("do.")
                    && !row.title.contains("until.")
                    && !row.title.starts_with("left.")
            );
        }
        let pattern = super::label::Pattern::of("describe");
        let found: Vec<_> =
            all.into_iter().filter(|row| pattern.fit(&row.label).is_some()).map(|row| row.title).collect();
        assert_eq!(found, [tr(lang, "own")]);
    }
}

#[test]
fn results_say_what_they_are_and_what_is_missing() {
    let page = &mut TestPage::open("search");
    for (words, kind) in [
        ("what is a tombstone", "Glossary"),
        ("are brokers stateless", "False claim"),
        ("term high watermark", "Glossary"),
        ("claim zookeeper elects", "Half-true claim"),
        ("lesson isr", "Lesson"),
        ("exam", "Drill"),
        ("what is purgatory", "Short answer"),
        ("lab vote", "Lab"),
        ("incident checkout", "Incident"),
        ("challenge leader", "Challenge"),
    ] {
        assert_eq!(ask(page, words).rows[0].kind, kind, "{words}");
    }
    assert!(links(&ask(page, "how is the new leader chosen?")).contains(&"drill=leader-1".to_owned()));
    for (words, remark) in [
        ("Set up TLS", "search-uncovered"),
        ("LEADER_NOT_AVAILABLE in docker", "search-uncovered"),
        ("Connect", "search-uncovered"),
        ("giraffe", "search-empty"),
        ("?!", "search-empty"),
    ] {
        let results = ask(page, words);
        assert_eq!((remarks(&results), results.answer), (vec![remark], None), "{words}");
    }
    let incidental = ask(page, "LEADER_NOT_AVAILABLE in docker");
    assert!(incidental.rows[0].run.is_some(), "its passages are still listed");
    let long = ask(page, &format!("tombstone{} rack", "，".repeat(MAX_QUERY_CHARS)));
    assert_eq!(remarks(&long), ["search-cut"]);
    assert_eq!(links(&long), links(&ask(page, "tombstone")));
}

#[test]
fn an_answer_has_a_picture_and_enter_opens_it_only_once_it_is_selected() {
    let mut page = TestPage::open("learn");
    for words in ["are brokers stateless", "after append"] {
        page.send(SearchMsg::Type(words.into()));
        assert_eq!(row_with_picture(&page), Some(0), "{words}");
    }
    page.send(SearchMsg::Enter);
    assert_eq!(page.model.page, Some(Page::search("after append")));
    page.send(SearchMsg::Move(1));
    page.send(SearchMsg::Enter);
    assert_eq!(page.model.place(), Some(Place::Passage("questions".into(), 7)));
}

#[test]
fn without_a_clear_winner_no_passage_is_expanded_until_it_is_selected() {
    let mut page = TestPage::open("search");
    page.send(SearchMsg::Type("new leader".into()));
    let results = ask(&mut page, "new leader");
    assert!(results.remarks.is_empty() && results.rows[..3].iter().all(|row| row.run.is_some()));
    assert_eq!(row_with_picture(&page), None);
    page.send(SearchMsg::Move(1));
    assert_eq!(row_with_picture(&page), Some(0));
}

#[test]
fn the_picture_follows_the_selection_from_passage_to_passage() {
    let mut page = TestPage::open("search=how is the new leader chosen?");
    // The fourth row is an exercise.
    for expected in [0, 1, 2, 2] {
        page.send(SearchMsg::Move(1));
        assert_eq!(row_with_picture(&page), Some(expected));
    }
    page.send(SearchMsg::Type("after append".into()));
    assert_eq!(row_with_picture(&page), Some(0));
}

#[test]
fn the_link_of_a_command_offers_it_without_running_it() {
    let page = &mut TestPage::open("sandbox");
    for words in ["kill broker 2", "pause broker-3", "heal", "follow", "dark"] {
        page.send(PageMsg::Open(Overlay::Search));
        let command = ask(page, words).rows[0].clone();
        page.send(PageMsg::Close);
        let run = page.model.text();
        page.go(&command.address().to_string());
        let offered = page.screens.search.page.as_ref().expect("the box on Learn").rows();
        assert!(command.place().is_none() && offered.contains(&command), "{words}: {offered:#?}");
        assert_eq!(page.model.text(), run, "{words}");
    }
}

#[test]
fn the_commands_of_an_open_box_follow_the_language() {
    let page = &mut TestPage::open("search=describe");
    page.send(PageMsg::SetLang(Lang::Chinese));
    assert!(ask(page, "describe").rows.iter().any(|row| row.title == tr(Lang::Chinese, "own")));
}

#[test]
fn a_passage_rests_at_its_answer_in_any_language_and_after_a_reload() {
    let mut page = TestPage::open("passage=03-leader-dies&card=successor");
    let shown =
        |model: &Model| (model.place(), model.session.event(), model.caption(), model.playback.is_playing());
    let english = shown(&page.model);
    assert!(english.2.is_some() && !english.3);
    assert!(page.model.activity.lesson().is_some_and(LessonState::is_done));
    assert_eq!(shown(&crate::activities::open::reloaded(&page.model)), english);
    page.send(PageMsg::SetLang(Lang::Chinese));
    assert!(page.model.caption().is_some_and(|caption| !caption.sentence().is_ascii()));
    page.send(OpenPassage { name: "03-leader-dies".into(), card: 4, start: Start::Sandbox });
    assert_eq!((page.model.place(), page.model.session.event()), (None, english.1));
    assert!(page.model.coursework.records.is_empty());
}

#[test]
fn a_link_to_a_task_or_to_no_card_is_refused() {
    for link in ["passage=nothing", "passage=questions&card=99", "passage=04-isr&card=task"] {
        let page = TestPage::open(link);
        assert!(page.model.refusal().is_some() && page.model.place().is_none(), "{link}");
    }
}

#[test]
fn a_lesson_of_the_open_homework_gives_no_answer_away() {
    let page = &mut TestPage::open("search");
    let quotes_lesson =
        |results: &Results| results.rows.iter().any(|row| format!("{:?}", row.run).contains("04-isr"));
    assert!(quotes_lesson(&ask(page, "high watermark")));
    page.send(Place::Task("task 3\nitem lesson 04-isr\n".into()).open());
    page.send(PageMsg::Open(Overlay::Search));
    assert!(!quotes_lesson(&ask(page, "high watermark")));
    let results = ask(page, "When does broker 3 rejoin the ISR?");
    assert_eq!((quotes_lesson(&results), remarks(&results)), (false, vec!["search-withheld"]));
    page.go("passage=04-isr&card=return");
    assert_eq!(page.model.place(), Some(Place::Lesson("04-isr".into(), Some(1))));
}

#[test]
fn the_card_on_the_screen_is_found_only_once_its_question_is_answered() {
    let page = &mut TestPage::open("lesson=03-leader-dies&card=successor");
    for is_answered in [false, true] {
        page.send(PageMsg::Open(Overlay::Search));
        let found = links(&ask(page, "new leader"));
        assert_eq!(found.contains(&"passage=03-leader-dies&card=successor".to_owned()), is_answered);
        page.send(PageMsg::Close);
        page.send(LessonMsg::Answer(0));
    }
}

#[test]
fn a_reload_keeps_the_dialogs_text_and_selection_and_closing_it_does_not() {
    let mut page = TestPage::open("sandbox");
    page.send(PageMsg::Open(Overlay::Search));
    page.send(SearchMsg::Type("leader election".into()));
    page.send(SearchMsg::Move(2));
    let shown =
        |page: &TestPage| page.screens.search.dialog.clone().map(|it| (it.text, it.selected, it.expanded));
    let before = shown(&page);
    page.screens = crate::screens::Screens::default();
    page.feed(crate::screens::Input::Frame(0.0));
    assert!(shown(&page) == before && matches!(before, Some((_, Some(2), _))));
    page.send(PageMsg::Close);
    page.send(PageMsg::Open(Overlay::Search));
    assert_eq!(shown(&page).map(|(text, ..)| text), Some(String::new()));
}
