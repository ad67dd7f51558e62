//! Draws each frame of a scene, outside the virtual DOM.

mod describing;
mod pointing;
mod prerendering;
mod scrolling;

pub(super) use pointing::Tip;
pub(super) use prerendering::prerendered;

use super::SceneProps;
use super::backdrop::KeptBackdrop;
use super::running::Running;
use super::viewport::{StageSize, Viewport};
use crate::i18n::words::Words;
use crate::platform::focus;
use crate::platform::frame::{Layout, Tick};
use crate::platform::size::{SizeWatch, taken_by_cards};
use crate::platform::svg::Screen;
use crate::run::reel::Shot;
use crate::run::select::Selection;
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::time::Time;
use kraftscope_scenes::controls::Control;
use kraftscope_scenes::description::Section;
use kraftscope_scenes::{Animation, Hit, Landmarks, Marks, Picture, Snapshot, Stage, Transit, Viewer};
use prerendering::KeptLayout;
use std::cell::{OnceCell, RefCell};
use std::rc::Rc;
use yew::prelude::*;

/// How long a zoom from one scene to another takes, in milliseconds.
const ZOOM: f64 = 450.0;
/// With reduced motion, a wait is shown as this many stills before its last one.
const STILLS_PER_WAIT: f64 = 3.0;

/// Everything that a picture depends on, apart from the props and the available space.
#[derive(Debug)]
struct Inputs {
    now: Snapshot,
    time: Time,
    shot: Option<Shot>,
    transits: Option<Rc<[Transit]>>,
    is_paused: bool,
}

impl Inputs {
    /// Whether both belong to the same still of a wait that is playing.
    fn is_same_still(&self, other: &Inputs) -> bool {
        let still = |inputs: &Inputs| {
            let shot = inputs.shot.as_ref().filter(|shot| shot.ends.is_none())?;
            Some((Rc::as_ptr(&shot.beat), (shot.progress * STILLS_PER_WAIT) as u32))
        };
        !other.is_paused && still(self).is_some() && still(self) == still(other)
    }

    fn is(&self, other: &Inputs) -> bool {
        let shot = |inputs: &Inputs| {
            inputs
                .shot
                .as_ref()
                .map(|shot| (Rc::as_ptr(&shot.beat), shot.ends.as_ref().map(Rc::as_ptr), shot.progress))
        };
        Rc::ptr_eq(&self.now.view, &other.now.view)
            && (self.time, self.is_paused) == (other.time, other.is_paused)
            && shot(self) == shot(other)
            && self.transits == other.transits
    }
}

/// State kept between frames.
#[derive(Debug, Default)]
pub(super) struct Projector {
    screen: Option<Screen>,
    size: StageSize,
    kept_layout: Option<KeptLayout>,
    shown: Option<Inputs>,
    picture: Picture,
    controls: Vec<Control>,
    /// The landmarks of a picture that is not from an animation. They cost a second layout, so they are found on demand.
    landmarks: OnceCell<Landmarks>,
    animation: Option<(Rc<(Snapshot, Snapshot)>, Animation)>,
    backdrop: KeptBackdrop,
    /// What is kept while the cluster runs continuously.
    running: Option<Running>,
    /// Whether the pointer holds a message.
    has_caught: bool,
    /// The scene of `picture`.
    subject: Option<Subject>,
    /// The last picture of the previous scene, and when the zoom from it began.
    zoom: Option<(Picture, f64)>,
    /// The end of the beat and the selection that were last scrolled into view.
    scrolled_for: Option<(Option<Position>, Option<Hit>)>,
    /// The lesson card that the scroll position belongs to.
    card: Option<usize>,
    /// When the scene was last described.
    described_at: Option<f64>,
    on_description: Callback<Vec<Section>>,
}

impl Projector {
    fn frame(&mut self, props: &SceneProps, tick: &Tick, element: &NodeRef) {
        let shot = tick.shot.clone().map(|shot| Shot {
            progress: if tick.reduced_motion && !shot.beat.is_lapse() { 1.0 } else { shot.progress },
            ..shot
        });
        // With reduced motion, timers move only from event to event while the run plays.
        let is_stepwise = tick.reduced_motion && tick.playing && shot.is_none();
        let time = if is_stepwise { tick.now.view.now } else { tick.time };
        let inputs = Inputs {
            now: tick.now.clone(),
            time,
            shot,
            transits: tick.transits.clone(),
            is_paused: !tick.playing,
        };
        // A frame that renews a layout does not simulate, so its inputs may be those of the last one.
        let is_renewing = tick.layout == Layout::Renewed && self.backdrop.is_kept();
        let is_shown = self
            .shown
            .as_ref()
            .is_some_and(|shown| shown.is(&inputs) || (tick.reduced_motion && shown.is_same_still(&inputs)));
        let is_changing = self.zoom.is_some() || self.running.is_some() || is_renewing;
        if self.size.width <= 0.0 || self.size.height <= 0.0 || (is_shown && !is_changing) {
            return;
        }
        self.kept_layout.take_if(|kept| kept.viewport(props, self.size).is_none());
        let Viewport { size, factor } = self.viewport(props);
        let selected = props.selected.map(Selection::hit);
        let stage = props.stage(size, &inputs);
        if self.subject.replace(props.subject).is_some_and(|before| before != props.subject) {
            self.zoom = props.zoomed.then(|| (std::mem::take(&mut self.picture), tick.wall));
            self.screen.iter_mut().for_each(Screen::clear_targets);
            self.scrolled_for = None;
            self.running = None;
        }
        self.picture = self.compose(props, &stage, &inputs, tick);
        self.picture.scale *=
            props.fit.factor_for(props.subject, factor, self.picture.height * self.picture.scale, self.size);
        self.picture.targets.retain(|target| props.opens(target.hit));
        self.controls = stage.add_controls(&mut self.picture, &inputs.now.view, &props.settings);
        self.landmarks.take();
        if let Some(decision) = &props.decision {
            let marks = self.landmarks(props, &inputs).highlight(decision);
            self.picture.items.push(marks);
        }
        let is_cluster = props.subject == Subject::Cluster;
        if (is_cluster || props.subject == Subject::Metadata)
            && props.frames_selection
            && let Some(hit) = selected
        {
            self.picture.select(hit);
        }
        props.causes.iter().for_each(|hit| self.picture.select(*hit));
        self.zoom = self.zoom.take().filter(|(_, began)| tick.wall - began < ZOOM && !tick.reduced_motion);
        if let Some((before, began)) = &self.zoom {
            crate::platform::frame_loop::wake();
            self.picture = std::mem::take(&mut self.picture).zoomed_from(before, (tick.wall - began) / ZOOM);
        }
        if self
            .screen
            .as_mut()
            .is_some_and(|screen| screen.show(&self.picture) | screen.controls.show(&self.controls))
            && is_cluster
        {
            focus::keep_one_stop(element);
        }
        self.follow_card(props.card, element);
        self.scroll(inputs.shot.as_ref(), &stage, &props.question, element);
        self.describe(props, &stage, &inputs, tick);
        self.shown = Some(inputs);
    }

    fn viewport(&self, props: &SceneProps) -> Viewport {
        let kept = self.kept_layout.and_then(|kept| kept.viewport(props, self.size));
        kept.unwrap_or_else(|| props.fit.with_cards(props.subject, self.size))
    }

    fn compose(&mut self, props: &SceneProps, stage: &Stage<'_>, inputs: &Inputs, tick: &Tick) -> Picture {
        let reduced_motion = tick.reduced_motion;
        if inputs.shot.as_ref().is_none_or(|shot| shot.ends.is_some()) {
            self.backdrop.clear();
        }
        let running = self.running.take();
        if let Some(transits) = &inputs.transits {
            let now = props.visible(&inputs.now);
            if inputs.is_paused {
                return stage.running(&now, inputs.time, transits);
            }
            return self.running.insert(running.unwrap_or_default()).frame(stage, &now, transits, tick);
        }
        let Some(Shot { beat, ends, origin, progress }) = &inputs.shot else {
            return stage.still(&props.visible(&inputs.now), inputs.time);
        };
        let progress = *progress;
        let Some(ends) = ends else {
            if reduced_motion {
                return stage.lapse_still(beat, &props.visible(&inputs.now), progress);
            }
            return self.backdrop.lapse(stage, beat, &props.visible(&inputs.now), progress, tick.layout);
        };
        let known = self.animation.take().filter(|(of, _)| Rc::ptr_eq(of, ends));
        let animation = match (known, origin) {
            (Some((_, animation)), _) => animation,
            (None, Some(origin)) => stage.animate_folded(
                beat,
                &props.visible(origin),
                &props.visible(&ends.0),
                &props.visible(&ends.1),
            ),
            (None, None) => stage.animate(beat, &props.visible(&ends.0), &props.visible(&ends.1)),
        };
        self.animation.insert((Rc::clone(ends), animation)).1.frame(progress)
    }

    fn landmarks(&self, props: &SceneProps, inputs: &Inputs) -> &Landmarks {
        let shot = inputs.shot.as_ref();
        match &self.animation {
            Some((_, animation)) if shot.is_some_and(|shot| shot.ends.is_some()) => animation.landmarks(),
            _ => self.landmarks.get_or_init(|| {
                let stage = props.stage(self.viewport(props).size, inputs);
                stage.landmarks(shot.map(|shot| &*shot.beat), &props.visible(&inputs.now), inputs.time)
            }),
        }
    }

    /// Forces the next frame to be drawn from scratch.
    fn forget(&mut self) {
        self.shown = None;
        self.animation = None;
        self.backdrop.clear();
        self.running.iter_mut().for_each(Running::forget_layout);
    }
}

impl SceneProps {
    fn stage(&self, viewport: (f64, f64), inputs: &Inputs) -> Stage<'_> {
        let words = Words { lang: self.lang, mode: inputs.now.view.mode, topics: &self.names };
        let viewer = Viewer {
            selected: self.selected.map(Selection::hit).or(self.causes.first().copied()),
            details: self.details,
            is_paused: inputs.is_paused,
            note: self.note,
            replies: &self.replies,
            applications: &self.applications,
            lag: &self.lag,
            is_pane: self.is_pane,
        };
        let marks = Marks { record_label: self.record_label, guesses: &self.guesses, style: self.mark_style };
        Stage { words, subject: self.subject, room: viewport, hidden: &self.hidden, viewer, marks }
    }
}

/// Draws every frame into `picture`, at the size of `frame`.
#[hook]
pub(super) fn use_projector(
    props: &SceneProps,
    frame: &NodeRef,
    picture: &NodeRef,
    on_description: Callback<Vec<Section>>,
) -> Rc<RefCell<Projector>> {
    let projector = use_mut_ref(|| Projector {
        on_description,
        kept_layout: KeptLayout::of(props),
        ..Projector::default()
    });
    use_effect_with((), {
        let frame = frame.clone();
        let picture = picture.clone();
        let projector = Rc::clone(&projector);
        move |()| {
            projector.borrow_mut().screen = Screen::of(&picture);
            let measured = frame.clone();
            let watch = SizeWatch::of(&frame, move |width, height| {
                let mut projector = projector.borrow_mut();
                let known = (projector.size.width, projector.size.height);
                projector.kept_layout.take_if(|_| known.0 > 0.0 && known != (width, height));
                projector.size.resize((width, height), taken_by_cards(&measured).unwrap_or_default());
                projector.scrolled_for = None;
                projector.forget();
            });
            // The stage would be empty in the first frame otherwise.
            watch.iter().for_each(SizeWatch::report);
            move || drop(watch)
        }
    });
    use_effect_with(props.clone(), {
        let frame = frame.clone();
        let projector = Rc::clone(&projector);
        move |props: &SceneProps| {
            projector.borrow_mut().forget();
            let own = props.clone();
            let guard = props.frames.subscribe(move |tick| projector.borrow_mut().frame(&own, tick, &frame));
            move || drop(guard)
        }
    });
    projector
}
