//! The scenes: the whole Cluster, and the close-ups Partition, Quorum, Metadata, Log and Group.
//!
//! Start with a [`Stage`], which says what to draw and for whom, and the [`Picture`] that it returns.
//!
//! ```
//! use kraftscope_core::{beats::Subject, history::History};
//! use kraftscope_scenes::{Snapshot, Stage, svg};
//! use kraftscope_words::{Lang, words::Words};
//!
//! let history = History::from_text("controllers 3\nbrokers 3\n----\nuntil ready").expect("a valid scenario");
//! let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
//! let stage = Stage::new(words, Subject::Quorum, (1366.0, 520.0));
//! let picture = stage.still(&Snapshot::of(history.sim(), stage.subject), history.now());
//! assert!(svg::document(&picture).contains("Controller 1"));
//! ```
//!
//! A [`Picture`] is plain data, and a pure function of a [`Stage`], a beat, the cluster before and after it, and the
//! beat's progress. The page, its exports and the tests all draw the same pictures; nothing here needs a browser.
//!
//! The modules below are layers, and each uses only earlier ones (`cargo xtask tidy`). `script` describes a beat without
//! coordinates. A scene lays out `parts` on a canvas, with wires for messages and slots for labels. `motion` puts the
//! script into them and makes the frames. [`svg`] writes a picture as markup, with the colours of `static/css/scene.css`.

mod picture;

mod state;

mod script;

mod parts;

mod motion;

mod scenes;

mod film;

pub use film::{clip, storyboard};
pub use film::{keyframes, welcome};
pub use parts::{controls, emblem};
pub use picture::{geometry, svg, text};
pub use scenes::sequence;
pub use scenes::{chart, description};
pub use script::arrow;
pub use state::partitions::high_watermark;
pub use state::wire;
pub use state::{belief, choice, guess, packet};

pub use motion::{Animation, Easing, Transit};
pub use parts::canvas::{NARROW_BELOW, WIDE};
pub use parts::handles::countdown_hit;
pub use parts::landmarks::Landmarks;
pub use picture::icons::GAP;
pub use picture::icons::{CROWN, HEART};
pub use picture::layout::{SIDE_BY_SIDE, THREE_COLUMNS, enlargement};
pub use picture::palette::Palette;
pub use picture::place::CELLS;
pub use picture::timing::{hold_millis, motion_millis, states_result, time_at};
pub use picture::{Form, Hit, Item, Layer, Paint, Picture, Shape, Target};
pub use scenes::Backdrop;
pub use scenes::group::lag::lag_history;
pub use scenes::journey::thumbnail;
pub use state::machine::Machine;
pub use state::query::Query;
pub use state::servers::is_shutting_down;
pub use state::snapshot::{DRAWING_CLIENT_ID, Snapshot, is_drawn};
pub use state::stage::{Marks, RecordLabel, Reply, Stage, Viewer, caption};
