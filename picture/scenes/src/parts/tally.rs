//! The count of a majority: the votes for a candidate, or the confirmations that a leader collects.

use super::voter::Voter;
use crate::geometry::{Point, Rect};
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::election::Step;
use crate::parts::landmarks::Landmark;
use crate::picture::icons::POSITION;
use crate::picture::layout::{Fonts, extent, space, stroke};
use crate::picture::{Form, Layer, Paint, Shape};
use crate::script::Answer;
use crate::state::network;
use crate::text::{bold_width_of, width_of};
use crate::wire;
use kraftscope_core::beats::Kind;
use kraftscope_core::id::{NodeId, NodeKind, NodeList, Offset};
use kraftscope_core::note::Note;
use kraftscope_core::view::{Health, QuorumRole};

const CHIP_WIDTH: f64 = 38.0;
const MIN_CHIP_WIDTH: f64 = 34.0;
/// The widths of the short title, which shares a line with the chips, and of the narrowest chip, in small font sizes.
const TITLE_EMS: f64 = 14.9;
const CHIP_EMS: f64 = 1.85;
/// A seat of this size has the font of a name.
const LARGE_SEAT: Point = Point::new(31.0, 26.0);
/// The width of a seat on a board, for each unit of its height.
const SEAT_ASPECT: f64 = 1.3;
const SEAT_GAP: f64 = 3.5;
const POINTER_SCALE: f64 = 0.8;

/// What the voters say yes to.
#[derive(Clone, Copy)]
pub(crate) enum Question {
    Election,
    /// Whether they have the entry at this offset.
    Entry(Offset),
    /// Whether the leader still leads, so that it can serve a read.
    Read,
}

pub(crate) struct Tally {
    /// The voter that asks.
    pub(crate) candidate: NodeId,
    pub(crate) step: Step,
    question: Question,
    /// Each voter, and whether it said yes once its answer has arrived.
    answers: Vec<(NodeId, Option<bool>)>,
}

/// The height of a tally of `count` voters in this width.
pub(crate) fn height(fonts: Fonts, width: f64, count: usize) -> f64 {
    let line = fonts.label_height(1);
    let chip = if fonts == Fonts::NARROW { MIN_CHIP_WIDTH } else { CHIP_WIDTH };
    let is_one_line = TITLE_EMS * fonts.small + extent(count, chip, space::TIGHT) <= width;
    if is_one_line { line } else { 2.0 * line + space::TIGHT }
}

/// Draws each tally in its share of an area, in the longest form that all of them have room for.
pub(crate) fn draw_side_by_side(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    tallies: &[Tally],
    area: Rect,
) {
    let gap = if canvas.narrow { space::NORMAL } else { space::WIDE };
    let widest = tallies.iter().map(|tally| tally.line_width(canvas)).fold(0.0, f64::max);
    for (tally, column) in tallies.iter().zip(area.columns(tallies.len(), gap)) {
        let has_two_lines = tallies.len() == 1 && column.h >= 2.0 * canvas.fonts.label_height(1);
        let width = if has_two_lines { tally.title_width(canvas) } else { widest };
        if width <= column.w {
            tally.draw(scene, canvas, column);
        } else {
            tally.draw_briefly(canvas, column);
        }
    }
}

/// A voter's seat in a tally, which is dashed until its answer has arrived. Only a binding yes is filled, so that the
/// votes that count stand out.
pub(crate) fn chip(
    canvas: &Canvas<'_>,
    area: Rect,
    voter: NodeId,
    answer: Option<bool>,
    is_binding: bool,
) -> [Shape; 2] {
    let is_large = area.w >= LARGE_SEAT.x && area.h >= LARGE_SEAT.y;
    let size = if is_large { canvas.fonts.name } else { canvas.fonts.small };
    let (sign, tone, bed) = match answer {
        Some(true) => ("✓", Paint::Ok, Paint::OkBed),
        Some(false) => ("✕", Paint::Bad, Paint::BadBed),
        None => ("", Paint::Quiet, Paint::Panel),
    };
    let mut text = format!("{}{sign}", voter.number());
    if bold_width_of(&text, size) > area.w {
        text = voter.number().to_string();
    }
    let is_filled = answer == Some(true) && is_binding;
    let seat = Shape::rect(area, space::SNUG, if is_filled { tone } else { bed });
    let seat = match answer {
        Some(_) => seat.edged(tone, stroke::THIN),
        None => Shape { dashes: "3 4", ..seat.edged(Paint::Faint, stroke::THIN) },
    };
    [
        seat,
        Shape::text(area.middle(), text, size, if is_filled { Paint::Panel } else { tone }).bold().centred(),
    ]
}

fn board_padding(line: Rect) -> f64 {
    (line.h / 9.0).floor()
}

/// The width that a word leaves for the seats of a board.
fn room_for_seats(line: Rect, word_width: f64) -> f64 {
    let word = if word_width > 0.0 { word_width + 2.0 * space::NORMAL } else { board_padding(line) };
    line.w - word - board_padding(line)
}

/// The step of a voter that collects votes, or has won and not yet used its win.
fn campaign(voter: &Voter<'_>) -> Option<Step> {
    match voter.role {
        _ if voter.health != Health::Up => None,
        QuorumRole::Prospective => Some(Step::PreVote),
        QuorumRole::Candidate => Some(Step::Vote),
        QuorumRole::Leader if !voter.is_active => Some(Step::Leader),
        _ => None,
    }
}

/// The step whose answers a voter's tally shows in this beat.
fn counted_step(scene: &Scene<'_, '_>, voter: &Voter<'_>) -> Option<Step> {
    match scene.script.ballots.iter().find(|ballot| ballot.candidate == voter.id) {
        // A candidate that gives up within the beat keeps its tally, which says why.
        Some(ballot) if scene.is_after => {
            campaign(voter).or(Some(if ballot.is_pre_vote { Step::PreVote } else { Step::Vote }))
        }
        // The answer to a late request would seem to count in any other tally.
        None if scene.script.has_late_request => None,
        _ => campaign(voter),
    }
}

impl Tally {
    /// The votes for the one candidate that the beat is about.
    pub(crate) fn of(scene: &Scene<'_, '_>, voters: &[Voter<'_>]) -> Option<Tally> {
        let (candidate, step) =
            choose(scene, voters).filter(|(candidate, _)| !scene.is_peer(candidate.id))?;
        Some(Tally::count(scene, voters, candidate, step))
    }

    /// The votes of a candidate, or those that a leader was elected with.
    pub(crate) fn of_voter(scene: &Scene<'_, '_>, voters: &[Voter<'_>], voter: &Voter<'_>) -> Option<Tally> {
        let is_in_office = voter.is_active && voter.health == Health::Up;
        let step = campaign(voter).or(is_in_office.then_some(Step::Leader))?;
        (!scene.is_peer(voter.id)).then(|| Tally::count(scene, voters, voter, step))
    }

    /// The votes of a voter that is collecting them, whether or not the beat is about it.
    pub(crate) fn of_candidate(
        scene: &Scene<'_, '_>,
        voters: &[Voter<'_>],
        voter: &Voter<'_>,
    ) -> Option<Tally> {
        let step = counted_step(scene, voter)?;
        (!scene.is_peer(voter.id)).then(|| Tally::count(scene, voters, voter, step))
    }

    fn count(scene: &Scene<'_, '_>, voters: &[Voter<'_>], candidate: &Voter<'_>, step: Step) -> Tally {
        let electorate = voters.iter().filter(|voter| !voter.is_observer);
        let answers = electorate.map(|voter| (voter.id, answer(scene, candidate, step, voter))).collect();
        Tally { candidate: candidate.id, step, question: Question::Election, answers }
    }

    /// The voters that have confirmed something to their leader, which counts itself too.
    pub(crate) fn of_leader(
        leader: NodeId,
        question: Question,
        voters: &[Voter<'_>],
        confirmed: NodeList,
    ) -> Tally {
        let answers = voters
            .iter()
            .filter(|voter| !voter.is_observer)
            .map(|voter| (voter.id, (voter.id == leader || confirmed.contains(voter.id)).then_some(true)));
        Tally { candidate: leader, step: Step::Active, question, answers: answers.collect() }
    }

    /// The same votes, long after their election.
    pub(crate) fn in_retrospect(self) -> Tally {
        Tally { step: Step::Active, ..self }
    }

    /// How many voters have said yes.
    pub(crate) fn granted(&self) -> usize {
        self.answers.iter().filter(|(_, answer)| *answer == Some(true)).count()
    }

    pub(crate) const fn seats(&self) -> usize {
        self.answers.len()
    }

    pub(crate) fn majority(&self) -> usize {
        self.answers.len() / 2 + 1
    }

    /// The least width in which its title fits.
    fn title_width(&self, canvas: &Canvas<'_>) -> f64 {
        self.heading_width(canvas, &format!("#{}", self.candidate.number()))
    }

    /// The least width in which it fits on one line.
    fn line_width(&self, canvas: &Canvas<'_>) -> f64 {
        self.title_width(canvas) + self.chips_width(canvas)
    }

    /// The room for the title on that line. It stays the same when the candidate wins, so that the chips hold still.
    fn heading_width(&self, canvas: &Canvas<'_>, name: &str) -> f64 {
        let titles = [self.step, Step::Vote, Step::Leader].map(|step| self.title(canvas, step, name));
        titles.iter().map(|title| bold_width_of(title, canvas.fonts.small)).fold(0.0, f64::max)
            + space::NORMAL
    }

    /// The width of the chips on one line with the title.
    fn chips_width(&self, canvas: &Canvas<'_>) -> f64 {
        extent(self.answers.len(), if canvas.narrow { MIN_CHIP_WIDTH } else { CHIP_WIDTH }, space::TIGHT)
    }

    fn draw(&self, scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, mut area: Rect) {
        let size = canvas.fonts.small;
        let line = canvas.fonts.label_height(1);
        let count = self.answers.len();
        let mut name = canvas.stage.words.node(self.candidate);
        let is_one_line = area.h < 2.0 * line;
        let chips_width = if is_one_line { self.chips_width(canvas) } else { 0.0 };
        if self.heading_width(canvas, &name) + chips_width > area.w {
            name = format!("#{}", self.candidate.number());
        }
        let title = self.title(canvas, self.step, &name);
        let heading = if is_one_line {
            let width = self.heading_width(canvas, &name);
            area = Rect::around(area.middle(), width + chips_width, area.h);
            area.cut_left(width)
        } else {
            area.cut_top(line)
        };
        let title_area = Rect::around(heading.middle(), bold_width_of(&title, size), heading.h);
        self.add_landmark(canvas, self.candidate, title_area);
        // On one line, another title moves the chips, so the tally fades instead of sliding.
        let key = format!("tally {} {:.0}", self.candidate, area.x);
        let mut shapes = vec![Shape::text(heading.middle(), title, size, Paint::Ink).bold().centred()];
        let chips = Rect::around(area.middle(), extent(count, CHIP_WIDTH, space::TIGHT).min(area.w), area.h);
        // The anchor of a voter in a ring is its dial.
        match canvas.own(self.candidate).map(|anchor| anchor.area).filter(|dial| dial.w == dial.h) {
            Some(dial) => {
                shapes.extend(self.seats_and_ballots(scene, canvas, chips, dial));
                self.add(canvas, key, Layer::Note, shapes);
            }
            None => {
                shapes.extend(self.chips(canvas, chips, space::TIGHT));
                self.add(canvas, key, Layer::Front, shapes);
            }
        }
    }

    /// What its board counts.
    pub(crate) fn word(&self, canvas: &Canvas<'_>) -> String {
        canvas.stage.text(match (self.question, self.step) {
            (Question::Election, Step::PreVote) => "tally.word.pre-votes",
            (Question::Election, _) => "tally.word.votes",
            (Question::Entry(_) | Question::Read, _) => "tally.word.copies",
        })
    }

    pub(crate) fn has_room_for_word(&self, canvas: &Canvas<'_>, line: Rect) -> bool {
        let size = canvas.fonts.small;
        let seats = extent(self.seats(), bold_width_of("0✓", size), SEAT_GAP);
        room_for_seats(line, width_of(&self.word(canvas), size)) >= seats
    }

    /// Draws it as a board of seats that points at its voter's ring. `align` is the side of `line` that is nearest to
    /// that ring, or 0.5 below it.
    pub(crate) fn draw_on_voter(
        &self,
        scene: &Scene<'_, '_>,
        canvas: &mut Canvas<'_>,
        line: Rect,
        ring: Rect,
        align: f64,
    ) {
        let size = canvas.fonts.small;
        let word = if self.has_room_for_word(canvas, line) { self.word(canvas) } else { String::new() };
        let padding = board_padding(line);
        let height = line.h - space::TIGHT;
        let room = |word: &str| room_for_seats(line, width_of(word, size));
        let seat_width = (height - 2.0 * padding) * SEAT_ASPECT;
        let seats_width = extent(self.seats(), seat_width, SEAT_GAP).min(room(&word));
        let width = line.w - room(&word) + seats_width;
        let board = Rect::new(line.x + (line.w - width) * align, line.y + space::HAIR, width, height);
        let tone = if self.granted() >= self.majority() { Paint::Ok } else { Paint::Blue };
        let tip = if align == 0.5 { board.at(0.5, 0.0).by(0.0, space::HAIR) } else { board.at(align, 0.4) };
        let mut heading = board.inset(0.0, padding);
        let seats = heading.cut_right(seats_width + padding).cut_left(seats_width);
        self.add_landmark(canvas, self.candidate, heading);
        let mut shapes = vec![
            Shape::new(Form::Icon(POSITION, tip, POINTER_SCALE, 180.0 * align - 90.0), tone),
            Shape::rect(board, height / 4.0, Paint::Panel).edged(tone, stroke::THIN),
            Shape::text(heading.middle(), word, size, Paint::Ink).centred(),
        ];
        shapes.extend(self.seats_and_ballots(scene, canvas, seats, ring));
        // It is below the figure, which hides the ballots that have not been counted.
        self.add(canvas, format!("tally {} {:.0}", self.candidate, line.x), Layer::Note, shapes);
    }

    /// The empty seats, the answers in them, and the numbers. An answer that is on its way waits behind the figure in
    /// `ring`, so that it moves from there into its seat when it is counted.
    fn seats_and_ballots(
        &self,
        scene: &Scene<'_, '_>,
        canvas: &mut Canvas<'_>,
        area: Rect,
        ring: Rect,
    ) -> Vec<Shape> {
        let is_binding = self.step != Step::PreVote;
        let mut shapes = Vec::new();
        let mut ballots = Vec::new();
        let mut numbers = Vec::new();
        for (&(voter, answer), seat) in self.answers.iter().zip(area.columns(self.seats(), SEAT_GAP)) {
            self.add_landmark(canvas, if answer.is_some() { voter } else { self.candidate }, seat);
            let [empty, _] = chip(canvas, seat, voter, None, is_binding);
            let [ballot, number] = chip(canvas, seat, voter, answer, is_binding);
            let awaited = scene.script.ballots.iter().find(|ballot| {
                (ballot.candidate, ballot.voter, ballot.is_pre_vote) == (self.candidate, voter, !is_binding)
            });
            ballots.push(match (answer, awaited) {
                (None, Some(awaited)) => {
                    let hidden = Rect::around(ring.middle(), ring.w / 3.0, ring.w / 3.0);
                    let [ballot, _] = chip(canvas, hidden, voter, Some(awaited.is_yes), is_binding);
                    ballot
                }
                (None, None) => ballot.faded(0.0),
                (Some(_), _) => ballot,
            });
            shapes.push(empty);
            numbers.push(number);
        }
        shapes.extend(ballots.into_iter().chain(numbers));
        shapes
    }

    /// Draws it after its voter's number. Without room for the chips, it is a count.
    fn draw_briefly(&self, canvas: &mut Canvas<'_>, line: Rect) {
        let size = canvas.fonts.small;
        let name = format!("#{}:", self.candidate.number());
        let key = match (self.question, self.step) {
            (Question::Election, Step::PreVote) => "tally.pre-vote.brief",
            (Question::Election, _) => "tally.brief",
            (Question::Entry(_) | Question::Read, _) => "tally.copies.brief",
        };
        let titles = [canvas.stage.count(key, format!("#{}", self.candidate.number())), name.clone()];
        let indent = |title: &str| width_of(title, size) + space::TIGHT;
        let room = line.w - extent(self.seats(), CHIP_EMS * size, space::HAIR);
        let shapes = if let Some(title) = titles.iter().find(|title| indent(title) <= room) {
            self.titled_chips(canvas, line, title.clone(), indent(title))
        } else {
            self.add_landmark(canvas, self.candidate, line);
            let count = format!("{}/{}", self.granted(), self.seats());
            let wordings = [
                canvas.stage.fill("named", &[("node", titles[0].clone()), ("label", count.clone())]),
                format!("{name} {count}"),
            ];
            let text = wordings
                .into_iter()
                .find(|text| width_of(text, size) <= line.w)
                .unwrap_or_else(|| format!("{name}{}", self.granted()));
            vec![Shape::text(line.middle(), text, size, Paint::Ink).centred()]
        };
        self.add(
            canvas,
            format!("tally {} {:.0} {:.0}", self.candidate, line.x, line.w),
            Layer::Front,
            shapes,
        );
    }

    fn add(&self, canvas: &mut Canvas<'_>, key: String, layer: Layer, shapes: Vec<Shape>) {
        canvas.add(key, layer, Some(self.candidate), shapes);
        canvas.explain(self.candidate, |canvas| {
            let title = self.title(canvas, self.step, &canvas.stage.words.node(self.candidate));
            canvas.stage.answers(title, self.answers.iter().copied())
        });
    }

    fn titled_chips(&self, canvas: &mut Canvas<'_>, line: Rect, title: String, indent: f64) -> Vec<Shape> {
        let mut line =
            Rect::around(line.middle(), line.w, (line.h - space::HAIR).min(canvas.fonts.label_height(1)));
        let heading = line.cut_left(indent);
        self.add_landmark(canvas, self.candidate, heading);
        let mut shapes = vec![Shape::text(heading.at(0.0, 0.5), title, canvas.fonts.small, Paint::Ink)];
        line.w = line.w.min(extent(self.seats(), CHIP_WIDTH, space::HAIR));
        shapes.extend(self.chips(canvas, line, space::HAIR));
        shapes
    }

    fn chips(&self, canvas: &mut Canvas<'_>, area: Rect, gap: f64) -> Vec<Shape> {
        let mut shapes = Vec::new();
        for (&(voter, answer), seat) in self.answers.iter().zip(area.columns(self.seats(), gap)) {
            self.add_landmark(canvas, if answer.is_some() { voter } else { self.candidate }, seat);
            shapes.extend(chip(canvas, seat, voter, answer, self.step != Step::PreVote));
        }
        shapes
    }

    /// Lets a click on a voter's answer ask why. The candidate's own stands for the whole count.
    fn add_landmark(&self, canvas: &mut Canvas<'_>, voter: NodeId, area: Rect) {
        let partition = if voter.kind() == NodeKind::Broker { canvas.partition } else { None };
        let landmark = match (self.question, partition) {
            (Question::Election, _) if voter == self.candidate => Landmark::Tally(partition, voter),
            (Question::Election, _) => Landmark::Ballot(partition, voter),
            (Question::Entry(_), Some(partition)) => Landmark::HighWatermark(partition),
            (Question::Entry(_) | Question::Read, _) => return,
        };
        canvas.landmark(landmark, area);
    }

    fn title(&self, canvas: &Canvas<'_>, step: Step, name: &str) -> String {
        let mut args = vec![("node", name.to_owned()), ("n", self.majority().to_string())];
        let key = match (self.question, step) {
            (Question::Entry(offset), _) => {
                args.push(("offset", offset.to_string()));
                "tally.entry"
            }
            (Question::Read, _) => "tally.read",
            (Question::Election, Step::PreVote) => "tally.pre-vote",
            (Question::Election, Step::Leader) => "tally.won",
            (Question::Election, Step::Active) => "tally.earlier",
            (Question::Election, Step::Timeout | Step::Vote) => "tally",
        };
        canvas.stage.fill(key, &args)
    }
}

/// Several attempts can be under way. The one that the beat is about counts, or else the most advanced.
fn choose<'q, 'v>(scene: &Scene<'_, '_>, voters: &'q [Voter<'v>]) -> Option<(&'q Voter<'v>, Step)> {
    let find = |id| voters.iter().find(|voter| voter.id == id);
    let campaigning = |voter: &'q Voter<'v>| Some((voter, campaign(voter)?));
    if let Some(ballot) = scene.script.ballots.first() {
        let candidate = find(ballot.candidate)?;
        return Some((candidate, counted_step(scene, candidate)?));
    }
    if scene.script.has_late_request {
        return None;
    }
    let mut cast = scene.script.cast.iter().filter_map(|id| find(*id));
    if let Some(actor) =
        cast.find(|voter| campaign(voter).is_some() || (voter.is_active && !voter.is_outdated))
    {
        return campaigning(actor);
    }
    let current = voters.iter().filter(|voter| !voter.is_outdated);
    current.filter_map(campaigning).max_by_key(|(_, step)| *step)
}

fn answer(scene: &Scene<'_, '_>, candidate: &Voter<'_>, step: Step, voter: &Voter<'_>) -> Option<bool> {
    let is_counted =
        |ballot: &Answer| ballot.candidate == candidate.id && ballot.is_pre_vote == (step == Step::PreVote);
    let is_own = |ballot: &Answer| is_counted(ballot) && ballot.voter == voter.id;
    if let Some(arrived) = scene.answers.iter().find(|ballot| is_own(ballot)) {
        return Some(arrived.is_yes);
    }
    if scene.script.ballots.iter().any(is_own) {
        return None;
    }
    // Votes that are cast together are shown together, although the first one decides.
    let is_deciding =
        step == Step::Vote && scene.answers.iter().any(|ballot| is_counted(ballot) && ballot.is_yes);
    let has_voted = voter.epoch == candidate.epoch && voter.voted == Some(candidate.id);
    let is_implied = has_voted && (step == Step::Leader || is_deciding);
    // A voter that has crashed since no longer shows its vote.
    let names_voter = |(at, note): (NodeId, Note)| {
        at == candidate.id
            && matches!(note, Note::RaftLeaderElected { votes, .. } if votes.contains(voter.id))
    };
    if step == Step::Leader && scene.beat.is_some_and(|beat| beat.notes().any(names_voter)) {
        return Some(true);
    }
    if voter.id == candidate.id || candidate.granted.contains(voter.id) || is_implied {
        return Some(true);
    }
    let is_refused = step == Step::Vote && has_refused_loser(scene, candidate, voter);
    (is_refused || candidate.refused.contains(voter.id)).then_some(false)
}

/// Whether the beat before a win has shown this refusal, which the candidate's own state does not have.
fn has_refused_loser(scene: &Scene<'_, '_>, candidate: &Voter<'_>, voter: &Voter<'_>) -> bool {
    let is_decided = scene.beat.is_some_and(|beat| beat.kind == Kind::Elected);
    if !is_decided || voter.epoch != candidate.epoch || voter.voted == Some(candidate.id) {
        return false;
    }
    let partition = if voter.id.kind() == NodeKind::Broker { scene.partition } else { None };
    let sent = |from, to| {
        scene.view.flights.iter().filter(move |flight| {
            flight.from == from
                && flight.to == to
                && partition.is_none_or(|own| flight.partitions.contains(&own))
        })
    };
    if partition.is_none() {
        // The winner may count its votes before the refusals arrive.
        return sent(voter.id, candidate.id)
            .any(|flight| !flight.blocked && !flight.lost && wire::verdict(flight) == Some(false));
    }
    // A partition's candidate keeps no refusals. A voter that has chosen another refuses it as soon as it is asked.
    let is_cut = network::is_broken(scene.view, voter.id, candidate.id);
    let is_asked = sent(candidate.id, voter.id).all(|flight| wire::verdict(flight).is_some());
    voter.voted.is_some() && voter.health == Health::Up && is_asked && !is_cut
}
