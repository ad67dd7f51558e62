//! The cluster configuration form.

use crate::address::Page;
use crate::i18n::{Lang, t, tr};
use crate::model::{PageMsg, RunMsg};
use crate::platform::dom;
use crate::screens::setup::SetupMsg;
use crate::screens::setup::draft::Draft;
use crate::screens::setup::field::{Choice, Field, TopicField};
use crate::screens::setup::presets::{self, SiteLayout};
use crate::view::screens::Link;
use kraftscope_core::client::ProducerSpec;
use kraftscope_core::config::{Acks, CleanupPolicy, Warning};
use kraftscope_core::mode::{MetadataPlane, ReplicationPlane};
use kraftscope_core::record::TopicConfig;
use kraftscope_core::scenario::genesis::show_brokers;
use kraftscope_core::time::Span;
use kraftscope_core::world::action::show_acks;
use kraftscope_core::world::genesis::{Genesis, TopicSpec};
use kraftscope_core::world::net::Latency;
use kraftscope_core::world::production::JVM_START;
use kraftscope_core::world::words::show_span;
use yew::prelude::*;

/// A form field for a number or a name.
pub(super) fn field(lang: Lang, draft: &Draft, field: Field, label: &str, value: &str, send: &Link) -> Html {
    let oninput = send.on_input(move |text| SetupMsg::Set(field, text));
    let error = draft.error(field).map(str::to_owned);
    html! {
        <label class="pair">
            <span>{ tr(lang, label) }</span>
            <input class="field number" data-testid={field.test_id()} value={draft.text(field, value)} {oninput} inputmode={field.input_mode()}
                aria-invalid={error.is_some().to_string()} autocomplete="off" autocapitalize="off" />
            if let Some(error) = error { <span class="error">{ error }</span> }
        </label>
    }
}

/// One option of a list.
struct ListOption {
    /// The `value` attribute.
    value: String,
    label: String,
    msg: SetupMsg,
}

fn option(value: impl ToString, label: String, choice: Choice) -> ListOption {
    ListOption { value: value.to_string(), label, msg: SetupMsg::Choose(choice) }
}

/// The two options of a boolean, with the texts `PREFIX.false` and `PREFIX.true`.
fn booleans(lang: Lang, prefix: &str, choice: impl Fn(bool) -> Choice) -> Vec<ListOption> {
    [false, true].map(|is_on| option(is_on, tr(lang, &format!("{prefix}.{is_on}")), choice(is_on))).into()
}

/// A labelled list. `chosen` is the value of the selected option.
fn choice(test_id: &str, label: String, options: Vec<ListOption>, chosen: &str, send: &Link) -> Html {
    let items: Html = options.iter().map(|option| list_item(option, chosen)).collect();
    let send = send.clone();
    let onchange = move |event: Event| {
        let value = dom::changed(&event);
        if let Some(option) = options.iter().find(|option| option.value == value) {
            send.on(option.msg.clone().into()).emit(event);
        }
    };
    html! {
        <label class="pair">
            <span>{ label }</span>
            <select class="field" data-testid={format!("field-{test_id}")} {onchange}>{ items }</select>
        </label>
    }
}

fn list_item(option: &ListOption, chosen: &str) -> Html {
    let ListOption { value, label, .. } = option;
    html! { <option key={value.clone()} value={value.clone()} selected={value == chosen}>{ label.clone() }</option> }
}

/// The consumers' group, or an empty string if they have none.
fn group(genesis: &Genesis) -> &str {
    genesis.consumers.first().and_then(|consumer| consumer.group.as_ref()).map_or("", |group| group.as_str())
}

/// The options for process startup time: instant, typical for a JVM, or the scenario's own value.
fn start_times(lang: Lang, own: Span) -> Vec<ListOption> {
    let to_option = |time| {
        let label = match time {
            Span::ZERO => tr(lang, "left.start.at-once"),
            JVM_START => tr(lang, "left.start.jvm"),
            _ => show_span(time),
        };
        option(show_span(time), label, Choice::StartTime(time))
    };
    with_own(&[Span::ZERO, JVM_START], own).map(to_option).collect()
}

fn rack_counts(lang: Lang, own: usize) -> Vec<ListOption> {
    let to_option = |count: usize| {
        let label = if count == 0 { tr(lang, "left.transactions.none") } else { count.to_string() };
        option(count, label, Choice::Racks(count))
    };
    with_own(&[0, 2, 3, 4], own).map(to_option).collect()
}

fn site_layouts(lang: Lang, own: SiteLayout) -> Vec<ListOption> {
    let to_option = |layout: SiteLayout| {
        let label = match layout {
            SiteLayout::NONE => tr(lang, "left.transactions.none"),
            SiteLayout::TWO_AND_A_HALF => tr(lang, "left.sites.half"),
            _ => layout.to_string(),
        };
        option(layout, label, Choice::Sites(layout))
    };
    let usual = [SiteLayout::NONE, SiteLayout::TWO, SiteLayout::TWO_AND_A_HALF, SiteLayout::THREE];
    with_own(&usual, own).map(to_option).collect()
}

/// The usual values, followed by the scenario's own if it is not among them.
fn with_own<T: Copy + PartialEq>(usual: &[T], own: T) -> impl Iterator<Item = T> {
    let extra = if usual.contains(&own) { None } else { Some(own) };
    usual.iter().copied().chain(extra)
}

/// The fields that most clusters differ in.
pub(super) fn basics(lang: Lang, draft: &Draft, send: &Link) -> Html {
    let next = draft.shape();
    let racks = draft.rack_count();
    let (servers, label, count) = match next.mode.metadata() {
        MetadataPlane::ZooKeeper => (Field::ZooKeepers, "left.zookeepers", next.zookeepers),
        _ => (Field::Controllers, "left.controllers", next.controllers),
    };
    let sites = presets::sites(next);
    let is_tiered = presets::tiered_topic(next).is_some();
    let tiers = booleans(lang, "word", Choice::Tiers);
    html! {
        <section class="group">
            <h2>{ tr(lang, "toolbar.setup") }</h2>
            if let Some(rule) = next.settings.rule {
                <p class="warning" data-testid="own-rule">{ t(lang, "left.rule", &[("rule", rule.to_string())]) }</p>
                <button class="button small" data-testid="remove-rule" onclick={send.on_click(SetupMsg::Choose(Choice::RemoveRule))}>{ tr(lang, "left.rule.remove") }</button>
            }
            { field(lang, draft, Field::Brokers, "left.brokers", &show_brokers(next), send) }
            { choice("sites", tr(lang, "left.sites"), site_layouts(lang, sites), &sites.to_string(), send) }
            if next.sites.is_empty() {
                { choice("racks", tr(lang, "left.racks"), rack_counts(lang, racks), &racks.to_string(), send) }
            }
            if draft.ignores_racks() {
                <p class="warning" data-testid="racks-ignored">{ tr(lang, "left.racks.ignored") }</p>
                <button class="button small" data-testid="place-by-rack" onclick={send.on_click(SetupMsg::Choose(Choice::PlaceByRack))}>{ tr(lang, "left.racks.place") }</button>
            }
            { field(lang, draft, servers, label, &count.to_string(), send) }
            { field(lang, draft, Field::Producers, "left.producers", &next.producers.len().to_string(), send) }
            { field(lang, draft, Field::Consumers, "left.consumers", &next.consumers.len().to_string(), send) }
            if next.mode.replication() == ReplicationPlane::Isr {
                { field(lang, draft, Field::Group, "left.group", group(next), send) }
            }
            if presets::can_tier(next) {
                { choice("tiers", tr(lang, "left.tiers"), tiers, &is_tiered.to_string(), send) }
            }
            <div class="group">{ for next.topics.iter().enumerate().map(|(i, found)| topic(lang, draft, i, found, send)) }</div>
            <div class="row">
                <button class="button small" data-testid="add-topic" onclick={send.on_click(SetupMsg::AddTopic)}>{ tr(lang, "left.add-topic") }</button>
                <button class="button small" data-testid="own-bring" onclick={send.on_click(RunMsg::ImportCluster)}>{ tr(lang, "own") }</button>
                <button class="button small" data-testid="setup-whiteboard" onclick={send.on_click(PageMsg::Show(Page::Whiteboard(String::new())))}>{ tr(lang, "board.open") }</button>
            </div>
        </section>
    }
}

/// The remaining fields.
pub(super) fn details(lang: Lang, draft: &Draft, send: &Link) -> Html {
    let next = draft.shape();
    let latencies = Latency::ALL.map(|latency| {
        option(latency.name(), tr(lang, &format!("latency.{}", latency.name())), Choice::Latency(latency))
    });
    let protocols = ["classic", "consumer"].map(|name| ListOption {
        value: name.to_owned(),
        label: tr(lang, &format!("left.protocol.{name}")),
        msg: SetupMsg::Set(Field::Setting("group.protocol"), name.to_owned()),
    });
    let roles = booleans(lang, "left.roles", Choice::Combined);
    let production = next.is_in_production();
    let made_for = booleans(lang, "left.production", Choice::Production);
    let protocol = next.settings.get("group.protocol").map(|value| value.to_string()).unwrap_or_default();
    html! {
        <details data-testid="setup-more">
            <summary><h2>{ tr(lang, "left.details") }</h2></summary>
            <div class="group">
            { choice("production", tr(lang, "left.production"), made_for, &production.to_string(), send) }
            if production {
                <p class="note" data-testid="production">{ t(lang, "left.production.what", &[("lines", draft.production().join(" · "))]) }</p>
            }
            if next.mode.metadata() != MetadataPlane::ZooKeeper {
                { field(lang, draft, Field::SpareControllers, "left.spare", &next.spare_controllers.to_string(), send) }
                { choice("combined", tr(lang, "left.roles"), roles, &next.combined.to_string(), send) }
            }
            { choice("start-time", tr(lang, "left.start"), start_times(lang, next.start_time), &show_span(next.start_time), send) }
            { choice("latency", tr(lang, "left.latency"), latencies.into(), next.latency.name(), send) }
            <div class="group">{ for next.topics.iter().enumerate().map(|(i, found)| topic_policies(lang, draft, i, found, send)) }</div>
            { for next.producers.iter().enumerate().map(|(i, found)| producer(lang, draft, i, found, send)) }
            if !group(next).is_empty() {
                { choice("set-group-protocol", tr(lang, "left.protocol"), protocols.into(), &protocol, send) }
            }
            { field(lang, draft, Field::Seed, "left.seed", &next.seed.to_string(), send) }
            <p class="note">{ tr(lang, "left.seed.what") }</p>
            <div class="row">
                <button class="button" data-testid="luck" onclick={send.on_click(RunMsg::Reseed)}>{ tr(lang, "left.luck") }</button>
                <button class="button" data-testid="fresh" onclick={send.on_click(SetupMsg::Fresh)}>{ tr(lang, "left.fresh") }</button>
            </div>
            </div>
        </details>
    }
}

fn topic(lang: Lang, draft: &Draft, number: usize, topic: &TopicSpec, send: &Link) -> Html {
    let min = topic.min_insync_replicas.unwrap_or(draft.shape().settings.min_insync_replicas);
    html! {
        <fieldset class="card" key={number}>
            <legend>{ t(lang, "left.topic", &[("name", topic.name.to_string())]) }</legend>
            { field(lang, draft, Field::Topic(number, TopicField::Name), "left.name", topic.name.as_str(), send) }
            { field(lang, draft, Field::Topic(number, TopicField::Partitions), "left.partitions", &topic.partitions.to_string(), send) }
            { field(lang, draft, Field::Topic(number, TopicField::Replicas), "left.replicas", &topic.replicas.to_string(), send) }
            { field(lang, draft, Field::Topic(number, TopicField::MinIsr), "left.min", &min.to_string(), send) }
            <button class="button quiet small" data-testid={format!("remove-topic-{number}")}
                onclick={send.on_click(SetupMsg::RemoveTopic(number))}>{ tr(lang, "left.remove") }</button>
        </fieldset>
    }
}

fn topic_policies(lang: Lang, draft: &Draft, number: usize, topic: &TopicSpec, send: &Link) -> Html {
    let unclean = topic.unclean_leader_election_enable;
    let unclean = unclean.unwrap_or(draft.shape().settings.unclean_leader_election_enable);
    let yes_no = booleans(lang, "word", |is_on| Choice::Unclean(number, is_on));
    let policies = [CleanupPolicy::Delete, CleanupPolicy::Compact, CleanupPolicy::Both].map(|policy| {
        let name = TopicConfig::CleanupPolicy.show(policy as u64);
        option(name.clone(), name, Choice::Cleanup(number, policy))
    });
    let policy = topic.logs.get(TopicConfig::CleanupPolicy);
    let policy = policy.unwrap_or(draft.shape().settings.log_cleanup_policy as u64);
    let policy = TopicConfig::CleanupPolicy.show(policy);
    html! {
        <fieldset class="card" key={number}>
            <legend>{ t(lang, "left.topic", &[("name", topic.name.to_string())]) }</legend>
            { choice(&format!("topic-{number}-unclean"), tr(lang, "left.unclean"), yes_no, &unclean.to_string(), send) }
            { choice(&format!("topic-{number}-cleanup"), "cleanup.policy".to_owned(), policies.into(), &policy, send) }
        </fieldset>
    }
}

fn producer(lang: Lang, draft: &Draft, number: usize, producer: &ProducerSpec, send: &Link) -> Html {
    let acks = producer.acks_with(&draft.shape().settings);
    let all = [Acks::All, Acks::One, Acks::Zero]
        .map(|acks| option(show_acks(acks), format!("acks={}", show_acks(acks)), Choice::Acks(number, acks)));
    let transaction_size = |records: Option<u32>| {
        let choice = Choice::Transactions(number, records);
        match records {
            None => option("none", tr(lang, "left.transactions.none"), choice),
            Some(0) => option(0, tr(lang, "left.transactions.hand"), choice),
            Some(n) => option(n, t(lang, "left.transactions.every", &[("n", n.to_string())]), choice),
        }
    };
    let own_size = producer.transactional.map(|own| own.records);
    let sizes = with_own(&[None, Some(0), Some(5)], own_size).map(transaction_size).collect();
    html! {
        <fieldset class="card" key={number}>
            <legend>{ t(lang, "word.producer", &[("n", (number + 1).to_string())]) }</legend>
            { field(lang, draft, Field::Interval(number), "left.interval", &producer.interval.as_millis().to_string(), send) }
            { choice(&format!("producer-{number}-acks"), "acks".to_owned(), all.into(), show_acks(acks), send) }
            { choice(&format!("producer-{number}-transactions"), tr(lang, "left.transactions"), sizes, &transaction_size(own_size).value, send) }
        </fieldset>
    }
}

fn warning(lang: Lang, warning: &Warning) -> String {
    tr(lang, warning.key())
}

/// The errors and warnings, and the buttons that apply the form.
/// The group grows upwards, so *Apply* is last and never moves.
pub(super) fn verdict(lang: Lang, draft: &Draft, send: &Link) -> Html {
    let error = if draft.is_changed() { draft.genesis().err() } else { None };
    html! {
        <div class="group setup-apply">
            if let Some(error) = error.clone() { <p class="error" role="alert" data-testid="shape-error">{ error }</p> }
            { for draft.warnings().iter().map(|found| html! {
                <p key={found.key()} class="warning" data-testid="warning">{ warning(lang, found) }</p>
            }) }
            if draft.is_changed() {
                <div class="row">
                    <button class="button quiet" data-testid="reset" onclick={send.on_click(SetupMsg::Reset)}>{ tr(lang, "left.reset") }</button>
                    <button class="button" data-testid="apply-again" disabled={error.is_some()}
                        onclick={send.on_click(SetupMsg::ApplyAgain)}>{ tr(lang, "left.apply-again") }</button>
                </div>
            }
            <div class="row">
                <button class="button primary" data-testid="apply" disabled={!draft.is_changed() || error.is_some()}
                    onclick={send.on_click(SetupMsg::Apply)}>{ tr(lang, "left.apply") }</button>
            </div>
        </div>
    }
}
