//! The passages that search ranks: the cards of lessons and articles, the claims and the glossary.
//!
//! Tasks, wrong options and the texts of challenges, labs and incidents are left out, so no passage has a solution.

use super::plain;
use kraftscope_messages::catalog::{Passage, PassageKind, PassageRun};
use kraftscope_tutorials::card_names::CardNames;
use kraftscope_tutorials::passage::{self, Source, markdown_line};
use kraftscope_tutorials::{
    ArticleIndex, Block, Card, Claim, Inline, Lesson, Moment, Term, claims, glossary, places,
};
use kraftscope_words::Lang;

/// How well a paragraph stands for its passage. Most cards open with an experiment and end with its point.
const POINT: f32 = 1.0;
const DETAIL: f32 = 0.8;
/// The factors for passages that do not set out to answer a question: a summary or a verdict, and a step in a story.
const SUMMARY: f32 = 0.8;
const STORY: f32 = 0.65;
/// A shorter paragraph with a link only cites a source.
const MAX_CITATION_BYTES: usize = 80;

/// Every passage in a language.
pub(crate) fn passages(lang: Lang) -> Result<Vec<Passage>, String> {
    let terms = glossary(lang).map_err(|error| error.to_string())?;
    let mut all = Vec::new();
    for source in Source::all() {
        let lesson = source.read(lang)?;
        all.extend(cards(source, &lesson)?);
        let introduced = terms.iter().filter(|term| term.chapter == source.name);
        all.extend(introduced.map(|term| definition(term, &lesson)));
    }
    let titles = ArticleIndex::of(lang).titles;
    let (_, claims) = claims(lang).map_err(|error| error.to_string())?;
    all.extend(claims.iter().filter_map(claim));
    // The title of a lesson's or a claim's article is a question, which its summary or its verdict answers.
    for (name, title) in titles {
        let is_own = |it: &&mut Passage| it.key == name || it.key.split(' ').next() == Some(name);
        if let Some(last) = all.iter_mut().rfind(is_own) {
            last.other_titles.push(title.to_owned());
            if last.kind == PassageKind::Lesson {
                title.clone_into(&mut last.title);
            }
        }
    }
    Ok(all)
}

fn cards(source: Source, lesson: &Lesson) -> Result<Vec<Passage>, String> {
    let names = CardNames::of(source.name);
    let label =
        |number: usize| number.checked_sub(1).map_or_else(|| "0".to_owned(), |index| names.label(index));
    let card = |number: usize, title: &str, paragraphs| Passage {
        key: format!("{} {}", source.name, label(number)),
        kind: if source.is_lesson() { PassageKind::Lesson } else { PassageKind::Article },
        source: lesson.title.clone(),
        title: title.to_owned(),
        other_titles: Vec::new(),
        paragraphs,
        run: PassageRun::Card(source.name.to_owned(), number),
        plays: plays(lesson, number),
    };
    let mut all = Vec::new();
    // An article whose title is a question begins with the answer.
    if !source.is_lesson() && is_question(&lesson.title) {
        all.push(card(0, &lesson.title, paragraphs(&lesson.summary, POINT)));
    }
    for (index, step) in lesson.cards.iter().enumerate().filter(|(_, step)| step.goal.is_none()) {
        let mut texts = card_paragraphs(lesson, index)?;
        for (_, weight) in &mut texts {
            *weight *= independence(source, lesson, step);
        }
        let title = if passage::tests_claim(step) { &lesson.title } else { &step.title };
        if !texts.is_empty() {
            all.push(card(index + 1, title, texts));
        }
    }
    Ok(all)
}

/// How well a card can be understood without the cards before it.
fn independence(source: Source, lesson: &Lesson, card: &Card) -> f32 {
    let is_list_of_questions =
        !source.is_lesson() && lesson.cards.iter().all(|card| is_question(&card.title));
    let has_list = card.before.text.iter().any(|block| matches!(block, Block::List(_)));
    match (is_list_of_questions, has_list) {
        (true, _) => POINT,
        (false, true) => SUMMARY,
        (false, false) => STORY,
    }
}

fn plays(lesson: &Lesson, card: usize) -> bool {
    !lesson.cards[passage::played_card(lesson, card)].script.is_empty()
}

fn is_question(title: &str) -> bool {
    title.ends_with(['?', '？'])
}

fn card_paragraphs(lesson: &Lesson, index: usize) -> Result<Vec<(String, f32)>, String> {
    let card = &lesson.cards[index];
    let opens_with_point = is_question(&card.title) || card.after.text.is_empty();
    let (before, after) = if opens_with_point { (POINT, DETAIL) } else { (DETAIL, POINT) };
    let mut all = [
        paragraphs(&card.before.text, before),
        paragraphs(passage::answer(card).as_slice(), DETAIL),
        paragraphs(&card.after.text, after),
        paragraphs(&card.before.more, DETAIL),
        paragraphs(&card.after.more, DETAIL),
    ]
    .concat();
    // No excerpt may separate a claim from its verdict.
    if passage::tests_claim(card)
        && let Some(verdict) = all.iter().position(|(_, weight)| *weight == POINT)
    {
        let (verdict, _) = all.remove(verdict);
        all[0] = (format!("{} {verdict}", all[0].0), POINT);
    }
    for (text, _) in all.iter_mut().filter(|(text, _)| text.contains('{')) {
        let mut history = lesson.opening(index)?;
        let start = history.now();
        Lesson::play(&mut history, card.played_lines())?;
        *text = Moment::of(&history, start).tell(text)?;
    }
    Ok(all)
}

/// Each paragraph, except those that mainly cite sources. A list counts as one, together with its lead-in.
fn paragraphs(blocks: &[Block], weight: f32) -> Vec<(String, f32)> {
    let mut texts: Vec<String> = Vec::new();
    for block in blocks {
        match block {
            Block::Paragraph(runs) if is_citation(runs) => {}
            Block::Paragraph(runs) => texts.push(markdown_line(runs)),
            Block::List(items) if items.iter().all(|item| is_citation(item)) => {}
            Block::List(items) => {
                let lead_in = texts.pop_if(|text| text.ends_with([':', '：'])).map(|text| text + "\n");
                let lines = items.iter().map(|item| format!("- {}", markdown_line(item)));
                texts.push(lead_in.into_iter().chain(lines).collect::<Vec<_>>().join("\n"));
            }
        }
    }
    texts.into_iter().map(|text| (text, weight)).collect()
}

fn is_citation(runs: &[Inline]) -> bool {
    markdown_line(runs).len() < MAX_CITATION_BYTES && plain(runs).contains("](https://")
}

/// A term, with the run of the card that introduces it in bold, or else of the first card that mentions it.
fn definition(term: &Term, lesson: &Lesson) -> Passage {
    let first_card = |is_wanted: fn(&Inline) -> bool| {
        let names_term =
            |run: &Inline| is_wanted(run) && !places(run.text(), std::slice::from_ref(term)).is_empty();
        lesson.cards.iter().position(|step: &Card| {
            step.goal.is_none()
                && step.before.text.iter().chain(&step.after.text).flat_map(Block::runs).any(names_term)
        })
    };
    let index = first_card(|run| matches!(run, Inline::Strong(_))).or_else(|| first_card(|_| true));
    let card = index.unwrap_or_default() + 1;
    Passage {
        key: format!("term {}", term.name),
        kind: PassageKind::Term,
        source: String::new(),
        title: term.name.clone(),
        other_titles: term.forms.clone(),
        paragraphs: paragraphs(&term.meaning, POINT),
        run: PassageRun::Card(term.chapter.clone(), card),
        plays: plays(lesson, card),
    }
}

fn claim(claim: &Claim) -> Option<Passage> {
    Some(Passage {
        key: format!("claim-{}", claim.number),
        kind: PassageKind::Claim(claim.verdict.name().to_owned()),
        source: String::new(),
        title: format!("“{}”", plain(&claim.said)),
        other_titles: Vec::new(),
        paragraphs: paragraphs(&claim.why, SUMMARY),
        run: PassageRun::Claim(claim.runs.first()?.name.clone()),
        plays: false,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use kraftscope_tutorials::read_prose;

    #[test]
    fn no_excerpt_can_have_a_claim_without_its_verdict() {
        for lang in Lang::WRITTEN {
            let lesson = Source::named("14-claims-checked").unwrap().read(lang).unwrap();
            assert!(lesson.cards.iter().any(passage::tests_claim));
            for (index, card) in
                lesson.cards.iter().enumerate().filter(|(_, card)| passage::tests_claim(card))
            {
                let (first, _) = card_paragraphs(&lesson, index).unwrap().remove(0);
                let (verdict, _) = paragraphs(&card.after.text, POINT).remove(0);
                let before_figures = verdict.split('{').next().unwrap();
                assert!(first.contains(['"', '“']) && first.contains(before_figures), "{first}");
            }
        }
    }

    #[test]
    fn a_list_is_one_paragraph_with_its_lead_in() {
        for parts in
            [["Before.", "Choose:\n\n- a\n- b", "After."], ["可选：\n\n- 甲\n- 乙", "之后。", "- 丙\n- 丁"]]
        {
            let found = paragraphs(&read_prose(&parts.join("\n\n")), POINT);
            assert_eq!(found, parts.map(|text| (text.to_owned(), POINT)));
        }
    }
}
