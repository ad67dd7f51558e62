use super::{Attempt, Status};
use crate::activities::consequence;
use crate::activities::open::OpenMsg;
use crate::i18n::decision;
use crate::model::{ActMsg, Model, RunMsg, TimeMsg, WhyMsg};
use crate::screens::test_page::TestPage;
use crate::screens::{Client, Command, Input};
use kraftscope_core::id::StepId;
use kraftscope_core::time::{Span, Time};
use kraftscope_scenes::Query;

/// Broker 3 has left the ISR and lacks an acknowledged record when the leader fails.
const FAILOVER: &str = "controllers 1\nbrokers 4\ntopic orders partitions 1 replicas 4 first-broker 1\nproducer topics orders\n\
    set replica.lag.time.max.ms 2000\n----\nuntil ready\nrun 1s\ncut broker-1 broker-3\nsend producer-1 orders\n\
    until acked >= 1\ncrash broker-1\nuntil note LeaderElected\n";

fn at_election() -> TestPage {
    let mut page = TestPage::open("sandbox");
    page.send(OpenMsg::Text(FAILOVER.into()));
    page.send(WhyMsg::Ask(Query::parse("leader orders-0", &page.model.session.names()).unwrap()));
    page
}

fn attempt(page: &TestPage, answer: &str) -> Attempt {
    let offered = page.screens.overrides.on_offer(&page.model);
    offered
        .into_iter()
        .find(|attempt| attempt.rule_override.answer.to_string() == answer)
        .expect("it is offered")
}

/// Steps to the end, and returns every sentence.
fn watch(model: &mut Model) -> Vec<String> {
    let mut sentences = Vec::new();
    while !consequence::shows_harm(model) && sentences.len() < 50 {
        model.update(TimeMsg::Forward.into());
        model.complete_step();
        sentences.push(consequence::narration(model).unwrap().sentence());
    }
    sentences
}

#[test]
fn another_answer_plays_to_its_harm_and_returns_to_the_same_card() {
    let mut page = at_election();
    let own = page.model.text();
    let tried = attempt(&page, "broker-3");
    page.send(tried.clone());
    let sentences = watch(&mut page.model);
    assert_eq!(sentences[0], "Override a decision: controller 1 elects broker 3.");
    assert!(sentences.last().unwrap().starts_with("An acknowledged record is lost"), "{sentences:?}");
    page.send(ActMsg::Line("crash broker-2".into()));
    assert!(!page.model.text().contains("crash broker-2"));
    page.send(RunMsg::Swap);
    assert_eq!(page.model.text(), own);
    assert_eq!(page.model.why_contents().unwrap().decision(), Some(&*tried.decision));
}

#[test]
fn only_a_why_card_leads_beyond_the_bounds_of_an_excursion() {
    let mut page = at_election();
    page.send(attempt(&page, "broker-3"));
    let start = page.model.bounds().start.unwrap().event;
    let end = page.model.bounds().end.unwrap();
    let later = page.model.session.end_time() + Span::secs(1);
    for (msg, expected) in [
        (TimeMsg::BackNotable, start),
        (TimeMsg::Seek(end.next()), end),
        (TimeMsg::SeekTime(Time::ZERO), start),
        (TimeMsg::SeekTime(later), end),
        (TimeMsg::SeekNote(StepId(1), 0), start),
        (TimeMsg::Until("acked >= 9999".into()), end),
    ] {
        page.send(msg.clone());
        assert_eq!(page.model.session.event(), expected, "{msg:?}");
    }
    page.send(WhyMsg::ShowCause(StepId(1)));
    page.send(TimeMsg::Pause);
    assert_eq!(page.model.session.event(), StepId(1));
}

#[test]
fn a_program_can_seek_before_the_start_of_an_excursion() {
    let mut page = at_election();
    page.send(attempt(&page, "broker-3"));
    page.model.ignore_bounds(true);
    page.send(TimeMsg::Seek(StepId(1)));
    page.model.ignore_bounds(false);
    assert_eq!(page.model.session.event(), StepId(1));
    assert!(page.model.bounds().start.is_some_and(|start| start.event > StepId(1)));
}

#[test]
fn the_card_of_the_replaced_decision_says_so_and_offers_nothing() {
    let mut page = at_election();
    page.send(attempt(&page, "broker-3"));
    watch(&mut page.model);
    page.send(WhyMsg::Ask(Query::parse("leader orders-0", &page.model.session.names()).unwrap()));
    let contents = page.model.why_contents().unwrap();
    let shown = contents.decision().unwrap();
    assert_eq!(page.model.words(|words| decision::card(words, shown)).title, "This decision was not Kafka’s");
    assert_eq!(page.screens.overrides.on_offer(&page.model), []);
}

#[test]
fn a_link_and_a_reload_replay_the_consequence_above_the_users_run() {
    let mut page = at_election();
    let own = page.model.text();
    page.send(attempt(&page, "nobody"));
    let sentences = watch(&mut page.model);
    assert_eq!(watch(&mut TestPage::open(&page.model.place().unwrap().to_string()).model), sentences);

    let mut later = crate::activities::open::reloaded(&page.model);
    assert_eq!((later.position(), later.caption()), (page.model.position(), page.model.caption()));
    later.update(crate::model::TimeMsg::Play.into());
    assert_eq!(watch(&mut later), sentences);
    later.update(RunMsg::Swap.into());
    assert_eq!(later.text(), own);
}

#[test]
fn a_harmless_answer_leaves_the_card_open() {
    let mut page = at_election();
    let tried = attempt(&page, "broker-4");
    page.send(tried.clone());
    let trial = page.screens.overrides.latest.expect("a trial");
    assert!(trial.is_of(&tried) && trial.status == Status::Harmless);
    assert!(page.model.why_contents().is_some());
}

#[test]
fn a_reload_keeps_the_result_of_a_harmless_answer() {
    let mut page = at_election();
    page.send(attempt(&page, "broker-4"));
    let before = std::mem::take(&mut page.screens).overrides.latest;
    page.feed(Input::Frame(0.0));
    assert!(before.is_some() && page.screens.overrides.latest == before);
}

#[test]
fn closing_the_card_ends_its_search() {
    let mut page = at_election();
    let tried = attempt(&page, "broker-3");
    page.screens.update(&mut page.model, Input::Message(tried.into()));
    page.send(WhyMsg::Toggle);
    assert!(page.commands.contains(&Command::Stop(Client::Override)));
}
