//! A figure: a stretch of a run that ends at its key beat, with one picture and one caption for each step. A figure
//! with a control has one such variant for each option.

use crate::compact;
use crate::document::simulator_url;
use crate::strip::{Layout, Strip, opening};
use kraftscope_core::beats::Position;
use kraftscope_core::time::Time;
use kraftscope_scenes::clip::{Clip, ClipSource, Frame, Items, visible_markup};
use kraftscope_scenes::keyframes::Motion;
use kraftscope_scenes::{Picture, svg};
use kraftscope_words::caption::{Caption, authored};
use kraftscope_words::{Lang, cluster_caveat, t, tr};
use maud::{Html, html};
use serde::Serialize;
use serde_json::json;

/// The icon of the forward button at the last step, where it starts again.
const REPLAY: &str = "M8 2a6.5 6.5 0 1 1-6.5 6.5h2A4.5 4.5 0 1 0 8 4v2.6L3.6 3 8-.6z";

/// A figure.
#[derive(Debug)]
pub(crate) struct Figure {
    lang: Lang,
    /// Never empty. The page's HTML shows the first.
    variants: Vec<Variant>,
}

#[derive(Debug)]
struct Variant {
    source: ClipSource,
    clip: Clip,
    /// The name of the node whose point of view is shown.
    viewpoint: Option<String>,
    /// The link to the sandbox, without a moment.
    link: String,
    strips: [Strip; 2],
    /// One for each picture of a strip.
    steps: Vec<Step>,
}

#[derive(Debug)]
struct Step {
    caption: Caption,
    /// The step's end as a link names it.
    moment: String,
}

/// A figure's motion in one layout.
#[derive(Debug, Serialize)]
struct Keyframes {
    items: Vec<String>,
    /// For each variant, the motion of each beat.
    variants: Vec<Vec<Motion>>,
}

impl Figure {
    pub(crate) fn new(sources: &[ClipSource], lang: Lang) -> Result<Figure, String> {
        let clips = sources.iter().map(ClipSource::open).collect::<Result<Vec<_>, _>>()?;
        let sizes = Layout::ALL.map(|layout| layout.fit(&clips, lang));
        let variants =
            sources.iter().zip(clips).map(|(source, clip)| Variant::new(source, clip, lang, sizes));
        Ok(Figure { lang, variants: variants.collect() })
    }

    /// The picture of the key beat.
    pub(crate) fn key_picture(&self, layout: Layout) -> &Picture {
        let variant = &self.variants[0];
        &variant.strips[layout as usize].pictures[variant.steps.len() - 1]
    }

    /// The motion of every beat of every variant, as JSON for each layout.
    pub(crate) fn keyframes(&self) -> [String; 2] {
        let footage: Vec<_> = self.variants.iter().map(|variant| variant.clip.footage()).collect();
        Layout::ALL.map(|layout| {
            let mut items = Items::default();
            let mut variants = Vec::new();
            for (variant, beats) in self.variants.iter().zip(&footage) {
                let stage = variant.clip.stage(self.lang, variant.strips[layout as usize].size);
                variants.push(beats.iter().map(|beat| beat.motion(&stage, &mut items)).collect());
            }
            serde_json::to_string(&Keyframes { items: items.into_list(), variants })
                .expect("keyframes consist of lists, numbers and texts")
        })
    }

    /// The label of an old release or of kafkaraft, if it applies to every variant.
    fn caveat(&self) -> Option<String> {
        let mut all = self.variants.iter().map(|it| cluster_caveat(self.lang, it.clip.history.genesis()));
        let first = all.next()??;
        all.all(|other| other.as_ref() == Some(&first)).then_some(first)
    }

    /// The figure as HTML, showing its key beat. After a question, readers with JavaScript see its start instead.
    pub(crate) fn html(&self, number: usize, header: &Html, has_question: bool) -> Html {
        let variant = &self.variants[0];
        let key = &variant.steps[variant.steps.len() - 1];
        html! {
            figure id={ "figure-" (number) } {
                @if let Some(caveat) = self.caveat() { p.caveat { (caveat) } }
                (header)
                @if let (Some(node), 1) = (&variant.viewpoint, self.variants.len()) {
                    p.figure-title.viewpoint { (t(self.lang, "article.viewpoint", &[("node", node.clone())])) }
                }
                (picture("picture", key, |layout| self.key_picture(layout)))
                @if has_question {
                    (picture("picture is-start", &variant.steps[0], |layout| &variant.strips[layout as usize].question))
                }
                figcaption {
                    ol.captions { (variant.captions()) }
                    @if variant.steps.len() > 1 {
                        div.controls {
                            (button("back", &["M11 3v10L3 8z"], self.lang))
                            (button("forward", &["M5 3v10l8-5z", REPLAY], self.lang))
                        }
                        span.dots { @for _ in &variant.steps { i {} } }
                    }
                    a.take-over href={ (variant.link) "&at=" (key.moment) } { (tr(self.lang, "article.take-over")) }
                }
            }
        }
    }
}

impl Variant {
    fn new(source: &ClipSource, clip: Clip, lang: Lang, sizes: [(f64, f64); 2]) -> Variant {
        let stage = clip.stage(lang, Layout::Wide.size());
        let mut cursor = clip.history.clone();
        let mut step = |caption, end: Position| {
            cursor.seek(end.event);
            let moment = cursor.moment();
            Step { caption, moment: format!("{}-{}", moment.time.0, moment.nth) }
        };
        let start = opening(&clip);
        let time = stage.words.span(start.time.since(Time::ZERO));
        let mut steps = vec![step(authored(&t(lang, "article.moment", &[("time", time)])), start)];
        for (index, beat) in clip.beats.iter().enumerate() {
            steps.push(step(clip.caption(&stage, index), beat.to));
        }
        let mut place = format!("run={}&scene={}", source.run, source.scene.replacen(' ', "=", 1));
        if let Some(node) = clip.viewpoint {
            place += &format!("&see-as={node}");
        }
        Variant {
            source: source.clone(),
            viewpoint: clip.viewpoint.map(|node| stage.words.node(node)),
            link: simulator_url(&place, lang),
            strips: sizes.map(|size| Strip::draw(&clip, lang, size)),
            steps,
            clip,
        }
    }

    fn captions(&self) -> Html {
        html! { @for step in &self.steps { li { (caption(&step.caption)) } } }
    }
}

fn picture<'a>(class: &str, step: &Step, in_layout: impl Fn(Layout) -> &'a Picture) -> Html {
    html! {
        div class=(class) role="img" aria-label=(step.caption.sentence()) {
            @for layout in Layout::ALL {
                @let picture = in_layout(layout);
                svg class={ "sc-svg is-" (layout) } viewBox=(svg::view_box(picture)) {
                    (Html::from_already_escaped(compact(&shapes(picture).into_string())))
                }
            }
        }
    }
}

/// The contents of a picture's `svg` element. The scenes escape their own text.
pub(crate) fn shapes(picture: &Picture) -> Html {
    Html::from_already_escaped(picture.painted().into_iter().map(visible_markup).collect())
}

fn button(name: &str, outlines: &[&str], lang: Lang) -> Html {
    let label = tr(lang, &format!("article.{name}"));
    html! {
        button class=(name) aria-label=(label) title=(label) {
            svg viewBox="0 0 16 16" { @for outline in outlines { path d=(outline) {} } }
        }
    }
}

fn caption(caption: &Caption) -> Html {
    html! { b { (phrases(caption)) } " " span.why { (caption.why) } }
}

/// A caption's sentence, with each process in its colour.
pub(crate) fn phrases(caption: &Caption) -> Html {
    html! {
        @for phrase in &caption.phrases {
            @if phrase.strong || phrase.node.is_some() {
                span.phrase.is-strong[phrase.strong] data-node=[phrase.node] { (phrase.text) }
            } @else {
                (phrase.text)
            }
        }
    }
}

/// What `static/articles/figure.js` needs to step through these figures, as JSON. It leaves out what the script
/// can read from the page: the captions, the run and the key picture's items of each figure's first variant.
pub(crate) fn frames(figures: &[Figure], layout: Layout) -> String {
    let mut items = Items::default();
    let mut all = Vec::new();
    for figure in figures {
        let mut variants = Vec::new();
        for variant in &figure.variants {
            let strip = &variant.strips[layout as usize];
            let frames: Vec<_> =
                strip.pictures.iter().map(|picture| relative(items.frame(picture))).collect();
            let moments: Vec<_> = variant.steps.iter().map(|step| &step.moment).collect();
            let mut entry = json!({ "frames": frames, "moments": moments });
            if !variants.is_empty() {
                entry["captions"] = variant.captions().into_string().into();
                entry["link"] = variant.link.as_str().into();
            }
            variants.push(entry);
        }
        all.push(variants);
    }
    let in_page: Vec<usize> =
        figures.iter().flat_map(|figure| items.frame(figure.key_picture(layout)).1).collect();
    let mut items: Vec<String> = items.into_list().iter().map(|item| compact(item)).collect();
    for number in in_page {
        items[number].clear();
    }
    json!({ "figures": all, "items": items }).to_string()
}

/// For each figure and variant, its run and the size of its wide picture, as JSON. No browser needs them.
pub(crate) fn sources(figures: &[Figure]) -> String {
    let source = |variant: &Variant| json!({ "source": variant.source, "size": variant.strips[Layout::Wide as usize].size });
    let all = figures.iter().map(|figure| Vec::from_iter(figure.variants.iter().map(source)));
    json!(Vec::from_iter(all)).to_string()
}

/// A frame with each item's number as the difference from the previous one, which compresses better.
fn relative((view_box, numbers): Frame) -> (String, Vec<i64>) {
    let previous = std::iter::once(&0).chain(&numbers);
    (view_box, numbers.iter().zip(previous).map(|(own, previous)| *own as i64 - *previous as i64).collect())
}
