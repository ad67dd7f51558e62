//! The kinds of page, and where each gets its text.

use crate::body::Body;
use crate::cards;
use crate::clips;
use crate::document::simulator_url;
use crate::prose::{plain, styled};
use kraftscope_tutorials::{
    ARTICLES, Article, ArticleIndex, ArticleText, Block, CHAPTERS, Chapter, Claim, ClaimRun, Reproduction,
    TRACKS, claims,
};
use kraftscope_words::{Lang, t, tr};
use maud::{Html, html};

/// The lesson that a claim's page leads to.
const CLAIMS_LESSON: &str = "14-claims-checked";

/// What a page is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Topic {
    /// The list of all pages.
    Index,
    /// The essay, a term or an error.
    Article(&'static Article),
    /// A lesson.
    Lesson(&'static Chapter),
    /// The claim with this number.
    Claim(u32),
    /// The glossary.
    Glossary,
}

/// A page without its frame.
#[derive(Debug)]
pub(crate) struct Page {
    pub(crate) topic: Topic,
    pub(crate) title: String,
    pub(crate) description: String,
    pub(crate) body: Body,
}

impl Topic {
    /// Every page, in the order of the index.
    pub fn all() -> Vec<Topic> {
        let claims = claims(Lang::English).map(|(_, all)| all).unwrap_or_default();
        let pages = [Topic::Index].into_iter().chain(ARTICLES.iter().map(Topic::Article));
        let pages = pages.chain(kraftscope_tutorials::course().map(Topic::Lesson));
        pages.chain(claims.iter().map(|claim| Topic::Claim(claim.number))).chain([Topic::Glossary]).collect()
    }

    /// The page's file name without `.html`.
    pub fn name(self) -> String {
        match self {
            Topic::Index => "index".into(),
            Topic::Article(article) => article.name.into(),
            Topic::Lesson(chapter) => chapter.name.into(),
            Topic::Claim(number) => format!("claim-{number}"),
            Topic::Glossary => "glossary".into(),
        }
    }

    /// The lesson on the same subject.
    pub(crate) fn lesson(self) -> &'static str {
        match self {
            Topic::Article(article) => article.lesson,
            Topic::Lesson(chapter) => chapter.name,
            Topic::Claim(_) => CLAIMS_LESSON,
            Topic::Index | Topic::Glossary => CHAPTERS[0].name,
        }
    }

    /// The key of the index's heading above this page.
    pub(crate) fn section(self) -> Option<String> {
        Some(match self {
            Topic::Index => return None,
            Topic::Article(article) if article.name == Article::ESSAY => "article.essay".into(),
            Topic::Article(_) | Topic::Glossary => "article.terms".into(),
            Topic::Lesson(chapter) => {
                let track = TRACKS.iter().find(|track| track.chapters().any(|other| other == chapter))?;
                format!("course.track.{}", track.name)
            }
            Topic::Claim(_) => "claims.title".into(),
        })
    }

    pub(crate) fn title(self, lang: Lang) -> Result<String, String> {
        let index = ArticleIndex::of(lang);
        let name = self.name();
        match self {
            Topic::Index => Ok(index.title.into()),
            Topic::Article(article) => Ok(article.read(lang).map_err(|error| error.to_string())?.title),
            Topic::Glossary => Ok(tr(lang, "article.glossary")),
            Topic::Lesson(_) | Topic::Claim(_) => {
                let title =
                    index.titles.iter().find(|(page, _)| *page == name).map(|&(_, title)| title.to_owned());
                title.ok_or_else(|| format!("add a title for {name} to tutorials/articles/{}.md", lang.tag()))
            }
        }
    }

    /// A link to this page from another in the same language.
    pub(crate) fn link(self, lang: Lang) -> Result<Html, String> {
        Ok(html! { a href={ (self.name()) ".html" } { (self.title(lang)?) } })
    }

    pub(crate) fn page(self, lang: Lang) -> Result<Page, String> {
        let mut body = Body::new(lang)?;
        let description = match self {
            Topic::Index => index(&mut body)?,
            Topic::Article(article) => lesson(&mut body, self, |lang| article.text(lang))?,
            Topic::Lesson(chapter) => {
                lesson(&mut body, self, |lang| chapter.lesson(lang).map(ArticleText::from))?
            }
            Topic::Claim(number) => claim(&mut body, number)?,
            Topic::Glossary => glossary(&mut body)?,
        };
        if self != Topic::Index {
            further_reading(&mut body, self)?;
        }
        Ok(Page { topic: self, title: self.title(lang)?, description, body })
    }
}

// Each of these writes a body, and returns the page's description.

fn lesson<E: ToString>(
    body: &mut Body,
    topic: Topic,
    read: impl Fn(Lang) -> Result<ArticleText, E>,
) -> Result<String, String> {
    let read = |lang| read(lang).map_err(|error| error.to_string());
    let text = read(body.lang)?;
    body.text(&text.lesson.summary);
    cards::add(body, &text, &read(Lang::English)?.lesson, topic)?;
    if let Topic::Lesson(chapter) = topic {
        body.push(reproduced(chapter.reproduction(), body.lang));
    }
    Ok(plain(&text.lesson.summary))
}

fn claim(body: &mut Body, number: u32) -> Result<String, String> {
    let read = |lang| -> Result<Claim, String> {
        let (_, all) = claims(lang).map_err(|error| error.to_string())?;
        all.into_iter()
            .find(|claim| claim.number == number)
            .ok_or_else(|| format!("there is no claim {number}"))
    };
    let lang = body.lang;
    let claim = read(lang)?;
    let english = read(Lang::English)?;
    let verdict = tr(lang, &format!("claims.{}", claim.verdict.name()));
    body.push(html! { p.claim { q { (styled(&claim.said)) } " " b { (verdict) } } });
    body.text(&claim.why);
    for (shown, english) in claim.runs.iter().zip(english.runs) {
        body.heading(styled(&shown.title), &plain(&[Block::Paragraph(english.title)]));
        let run = ClaimRun::named(&shown.name).ok_or_else(|| format!("there is no run {}", shown.name))?;
        let figure = body.figure(&[clips::of_claim(&run.history()?)], &html! {}, false)?;
        body.push(figure);
        body.text(&[Block::Paragraph(shown.look.clone())]);
        body.push(reproduced(shown.reproduction(), lang));
    }
    Ok(plain(&claim.why))
}

fn reproduced(recording: Option<Reproduction>, lang: Lang) -> Html {
    let Some(Reproduction { release, file }) = recording else { return html! {} };
    let label = t(lang, "reproduced", &[("release", release.to_owned())]);
    html! { p.reproduced { a href={ "../" (file) } { (label) } } }
}

fn glossary(body: &mut Body) -> Result<String, String> {
    let lang = body.lang;
    let description = tr(lang, "article.glossary.what");
    body.push(html! { p { (description) } });
    let mut terms: Vec<_> = body.prose.english.clone().into_iter().zip(body.prose.terms.clone()).collect();
    terms.sort_by_key(|(english, _)| english.to_lowercase());
    for (english, term) in terms {
        let chapter = Chapter::named(&term.chapter).ok_or_else(|| format!("'{english}' has no lesson"))?;
        let article = ARTICLES.iter().find(|article| article.term == Some(&english));
        let link = article.map_or(Topic::Lesson(chapter), Topic::Article).link(lang)?;
        body.heading(&term.name, &english);
        body.push(Html::from_already_escaped(kraftscope_tutorials::html(&term.meaning)));
        body.push(html! { p.see { (link) } });
    }
    Ok(description)
}

fn index(body: &mut Body) -> Result<String, String> {
    let lang = body.lang;
    let intro = ArticleIndex::of(lang).intro;
    let all = Topic::all();
    body.push(Html::from_already_escaped(kraftscope_tutorials::html(&intro)));
    body.push(search_box(lang));
    let mut sections = Vec::new();
    for key in all.iter().filter_map(|topic| topic.section()) {
        if !sections.contains(&key) {
            body.heading(tr(lang, &key), &tr(Lang::English, &key));
            let topics = all.iter().copied().filter(|topic| topic.section().as_ref() == Some(&key));
            body.push(links(topics, lang)?);
            sections.push(key);
        }
    }
    Ok(plain(&intro))
}

/// A form cannot put its words into a fragment, so `article.js` shows and submits it.
fn search_box(lang: Lang) -> Html {
    let prompt = tr(lang, "search.placeholder");
    html! {
        form.ask role="search" hidden {
            input type="search" required data-testid="search-input" placeholder=(prompt) aria-label=(prompt);
            button.button { (tr(lang, "nav.search")) }
        }
    }
}

fn links(topics: impl Iterator<Item = Topic>, lang: Lang) -> Result<Html, String> {
    Ok(html! { ul.links { @for topic in topics { li { (topic.link(lang)?) } } } })
}

/// Ends a page with its lesson, the next page, the other pages on its subject, and the essay.
fn further_reading(body: &mut Body, topic: Topic) -> Result<(), String> {
    let lang = body.lang;
    let all = Topic::all();
    let next = all.iter().copied().skip_while(|other| *other != topic).nth(1);
    let is_related = |other: &Topic| match other {
        Topic::Article(article) if article.name == Article::ESSAY => true,
        Topic::Article(_) | Topic::Lesson(_) => other.lesson() == topic.lesson(),
        _ => false,
    };
    let related =
        all.iter().copied().filter(|other| is_related(other) && *other != topic && Some(*other) != next);
    body.heading(tr(lang, "article.further"), &tr(Lang::English, "article.further"));
    body.push(links(next.into_iter().chain(related), lang)?);
    body.push(lesson_button(topic, lang));
    Ok(())
}

/// The link to a page's lesson.
pub(crate) fn lesson_button(topic: Topic, lang: Lang) -> Html {
    let url = simulator_url(&format!("lesson={}", topic.lesson()), lang);
    html! { a.button href=(url) { (tr(lang, "article.lesson")) } }
}
