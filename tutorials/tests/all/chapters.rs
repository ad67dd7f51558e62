//! Runs every chapter from start to end, and checks that its translations match.

use kraftscope_tutorials::{
    CHAPTERS, CLAIMS, Card, CardContent, Chapter, Goal, Lesson, Term, course, glossary,
};
use kraftscope_words::Lang;
use test_support::parallel;

fn lesson(chapter: &Chapter, language: Lang) -> Lesson {
    chapter.lesson(language).unwrap_or_else(|error| panic!("{} {language:?}: {error}", chapter.name))
}

fn story_skeleton(story: &kraftscope_tutorials::AnswerStory) -> String {
    let lines: Vec<_> = story.lines.iter().map(|line| (&line.script, line.is_departure)).collect();
    let cluster = (&story.cluster, &story.cluster_departures);
    format!(
        "{:?}",
        (
            story.option,
            story.contrast.is_some(),
            story.is_deferred,
            cluster,
            lines,
            story.premise,
            &story.condition
        )
    )
}

fn knob_skeleton(knob: &kraftscope_tutorials::Knob) -> String {
    let positions = Vec::from_iter(knob.positions.iter().map(|it| (&it.value, &it.condition)));
    let figures = Vec::from_iter(knob.gauges.iter().map(|gauge| &gauge.figure));
    let marks = (knob.start, knob.default, knob.goal, knob.is_timeline);
    let lines = Vec::from_iter(knob.lines.iter().map(|line| (&line.script, line.caption.is_empty())));
    format!("{:?}", (&knob.cluster, lines, knob.premise, positions, figures, marks))
}

/// Everything except the prose, which must be the same in every language.
fn skeleton(card: &Card) -> String {
    let right: Vec<bool> =
        card.predict.iter().flat_map(|predict| predict.answers.iter().map(|answer| answer.right)).collect();
    let conditions = |goal: &Goal| goal.parts.iter().map(|part| part.condition.clone()).collect::<Vec<_>>();
    let goal = card.goal.as_ref().map(|goal: &Goal| {
        let triggers: Vec<_> = goal.mistakes.iter().map(|mistake| &mistake.trigger).collect();
        format!("{:?}", (conditions(goal), goal.hints.len(), &goal.solution, &goal.alternatives, triggers))
    });
    let scene =
        |scene: &CardContent| format!("{:?} {:?} {}", scene.focus, scene.holds, scene.more.is_empty());
    let before = scene(&card.before);
    let after = scene(&card.after);
    let beats: Vec<_> = card.beats.iter().map(|line| line.split_inclusive(" :: ").next()).collect();
    let places = card.predict.iter().flat_map(|predict| &predict.answers).map(|answer| &answer.places);
    let targets =
        card.act.iter().flat_map(|act| &act.targets).map(|target| (target.is_right, &target.places));
    let stories: Vec<_> =
        card.stories.iter().map(story_skeleton).chain(card.knob.iter().map(knob_skeleton)).collect();
    let pointing = (Vec::from_iter(places), Vec::from_iter(targets), &card.ending.pins);
    let has_lines = [
        card.predict.as_ref().is_some_and(|predict| predict.given.is_some()),
        card.goal.as_ref().is_some_and(|goal| goal.takeaway.is_some()),
        card.ending.next_question.is_some(),
    ];
    let staging = (&card.scene, beats, card.premise(), card.is_optional, pointing, stories, has_lines);
    format!("{} {staging:?} {before} {:?} {after} {right:?} {goal:?}", card.genesis, card.script)
}

#[test]
fn every_chapter_has_the_same_structure_in_every_language() {
    let skeletons = |lesson: &Lesson| lesson.cards.iter().map(skeleton).collect::<Vec<_>>();
    for chapter in CHAPTERS {
        let [first, others @ ..] = Lang::WRITTEN.map(|language| lesson(chapter, language));
        for other in others {
            assert_eq!(first.genesis, other.genesis, "{}", chapter.name);
            assert_eq!(skeletons(&first), skeletons(&other), "{}", chapter.name);
        }
    }
}

#[test]
fn every_chapter_has_a_question_and_a_goal() {
    for chapter in CHAPTERS {
        let lesson = lesson(chapter, Lang::English);
        assert!(lesson.cards.iter().any(|card| card.predict.is_some()), "{} has no question", chapter.name);
        assert!(lesson.cards.iter().any(|card| card.goal.is_some()), "{} has no goal", chapter.name);
    }
}

/// Applies the rules of `Lesson::review`: short cards, no term before its lesson, true claims, questions not answered
/// in advance, and reachable goals.
#[test]
fn every_chapter_passes_review_in_every_language() {
    let review = |chapter: &'static Chapter, language: Lang| {
        let terms = glossary(language).expect("the glossary can be read");
        let found = lesson(chapter, language).review(Some(chapter), &terms);
        found
            .into_iter()
            .map(|line| format!("{} {}: {line}", chapter.name, language.tag()))
            .collect::<Vec<_>>()
    };
    let found =
        parallel::map(CHAPTERS, |chapter| Lang::WRITTEN.map(|language| review(chapter, language)).concat());
    assert_eq!(found.concat(), Vec::<String>::new());
}

/// The executable blocks are the same in every language, so English is enough.
#[test]
fn no_goal_is_reached_by_an_action_that_its_lesson_has_not_considered() {
    let review = |chapter: &Chapter| {
        let found = lesson(chapter, Lang::English).review_other_actions(Some(chapter));
        found.iter().map(|line| format!("{}: {line}", chapter.name)).collect::<Vec<_>>()
    };
    assert_eq!(
        test_support::sample_unless_ci(CHAPTERS, 6).into_iter().flat_map(review).collect::<Vec<_>>(),
        Vec::<String>::new()
    );
}

#[test]
fn every_glossary_term_has_a_lesson_and_exists_in_every_language() {
    let all = Lang::WRITTEN.map(|language| glossary(language).expect("the glossary can be read"));
    let chapters = |terms: &[Term]| terms.iter().map(|term| term.chapter.clone()).collect::<Vec<_>>();
    for terms in &all {
        assert_eq!(chapters(terms), chapters(&all[0]));
        assert!(
            terms.iter().all(|term| Chapter::named(&term.chapter).is_some() && !term.in_short().is_empty())
        );
    }
}

#[test]
fn the_readme_lists_every_chapter_in_order() {
    let page = std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/README.md"));
    let page = page.expect("tutorials/README.md exists");
    let lines: Vec<&str> = page.lines().filter(|line| line.contains("](chapters/")).collect();
    let title = |chapter: &Chapter| chapter.title(Lang::English);
    let expected = course().map(|chapter| {
        let number = chapter.number().expect("it is built in");
        format!("| {number} | [{}]({})", title(chapter), chapter.file(Lang::English))
    });
    assert_eq!(lines.len(), CHAPTERS.len());
    expected.zip(lines).for_each(|(begins, line)| assert!(line.starts_with(&begins), "{line}: not {begins}"));
}

/// A directory that is missing from the list would be silently ignored.
#[test]
fn every_chapter_folder_and_claim_file_is_listed() {
    let names = |folder: &str, ending: &str| {
        let path = format!("{}/{folder}", env!("CARGO_MANIFEST_DIR"));
        let entries = std::fs::read_dir(path).expect("the folder exists");
        let found =
            entries.map(|entry| entry.expect("it can be read").file_name().into_string().expect("a name"));
        let mut found: Vec<String> =
            found.filter_map(|name| Some(name.strip_suffix(ending)?.into())).collect();
        found.sort();
        found
    };
    assert_eq!(names("chapters", ""), CHAPTERS.iter().map(|chapter| chapter.name).collect::<Vec<_>>());
    assert_eq!(names("claims", ".txt"), CLAIMS.iter().map(|run| run.name).collect::<Vec<_>>());
}

#[test]
fn no_question_is_asked_before_its_premise() {
    let mut found = Vec::new();
    for chapter in CHAPTERS {
        for language in Lang::WRITTEN {
            let warnings = lesson(chapter, language).premise_warnings().into_iter();
            found.extend(warnings.map(|line| format!("{} {}: {line}", chapter.name, language.tag())));
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn every_recap_is_the_run_at_the_end_of_an_earlier_card() {
    for chapter in CHAPTERS {
        let lesson = lesson(chapter, Lang::English);
        let last = lesson.cards.len() - 1;
        if lesson.has_recap(last) {
            let mut ends = Vec::new();
            lesson.for_each_card_run(|_, run| ends.push(run.history.digest())).expect("the lesson runs");
            assert!(ends[..last].contains(&ends[last]), "{}", chapter.name);
        }
    }
}
