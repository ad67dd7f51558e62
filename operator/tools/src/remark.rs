//! Warnings and errors about an import. Each is a message template from `operator/tools/i18n` with its placeholders filled in.

use kraftscope_core::sort::Order;
use std::collections::BTreeMap;
use std::fmt;

/// The severity of a remark, most severe first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    /// The input is inconsistent or unreadable.
    Wrong,
    /// The simulated state differs from the input.
    Differs,
    /// The input omitted something, so a value was assumed.
    Assumed,
    /// Part of the input was not imported.
    Left,
}

impl Kind {
    /// The key of this severity's label in the web app.
    pub const fn key(self) -> &'static str {
        match self {
            Kind::Wrong => "wrong",
            Kind::Differs => "differs",
            Kind::Assumed => "assumed",
            Kind::Left => "left",
        }
    }
}

/// A message to the user about an import.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Remark {
    /// The severity.
    pub kind: Kind,
    /// The key of the message template.
    pub key: &'static str,
    /// The placeholder names and their values, in order.
    pub args: Vec<(&'static str, String)>,
}

macro_rules! remarks {
    ($($kind:ident $name:ident($($gap:ident),*);)*) => {
        /// The key and placeholders of every message.
        #[cfg(test)]
        pub(crate) const SENTENCES: &[(&str, &[&str])] = &[$((stringify!($name), &[$(stringify!($gap)),*]),)*];

        $(pub(crate) fn $name($($gap: impl ToString),*) -> Remark {
            Remark { kind: Kind::$kind, key: stringify!($name), args: vec![$((stringify!($gap), $gap.to_string())),*] }
        })*
    };
}

remarks! {
    Wrong nothing();
    Wrong only_a_client();
    Wrong no_text(file);
    Wrong no_yaml(file, why);
    Wrong no_json(line, why);
    Wrong other_json(line);
    Wrong other_yaml(file);
    Wrong other_properties(file);
    Wrong other_tool(file, tool);
    Wrong terraform(file);
    Wrong template(file);
    Wrong script(file);
    Wrong broker_log(file);
    Wrong no_server(services);
    Wrong no_resource(resources);
    Wrong tool_failed(line, what);
    Wrong leader_outside(partition, leader, isr);
    Wrong replica_twice(partition, broker);
    Wrong isr_not_replica(partition, broker);
    Wrong two_answers(names);
    Wrong two_member_lists(names);
    Wrong two_voter_lists();
    Wrong cut_off(line, what);
    Wrong bad_setting(why);
    Wrong refused(why);
    Wrong same_id(id, first, second);
    Wrong not_a_voter(id);
    Wrong voter_without_role(id);
    Wrong no_zookeeper_mode(stated);
    Wrong too_few_brokers(topic, factor, brokers);
    Wrong no_site(brokers);
    Wrong min_isr_above(names);
    Wrong internal_factor(key, factor, brokers);
    Wrong too_large(megabytes, lines, files);
    Wrong too_complex(servers);
    Wrong long_line(line, most);
    Wrong set_on_brokers(keys);
    Wrong set_on_controllers(keys);
    Wrong set_on_one_kind(keys);
    Wrong min_isr_on_brokers(keys);
    Wrong split_topic_default(key, brokers, controllers);
    Wrong unknown_server(name, servers);
    Wrong server_twice(server);
    Wrong foreign_fields(names);
    Wrong start_broker(broker, partitions);
    Wrong start_brokers(brokers, partitions);

    Differs other_leader(partition, wanted, got);
    Differs other_isr(partition, wanted, got);
    Differs other_elr(partition, wanted, got);
    Differs other_epoch(wanted, got);
    Differs other_controller(wanted, got);
    Differs lagging_voter();
    Differs leaderless_quorum();
    Differs faulty_nodes(names);
    Differs faulty_partitions(names);
    Differs unready_servers();
    Differs reported_error(line);
    Differs other_cluster(other, chosen);
    Differs mixed_modes(names);
    Differs mixed_releases(releases);
    Differs conflict(keys);
    Differs split_roles(nodes);
    Differs long_durations(keys);
    Differs rounded(keys);
    Differs observers(names);
    Differs untiered(names);
    Differs rebalancing(names);
    Differs too_many(what, n, most);
    Differs cut_replicas(names);
    Differs zookeeper_quorum(keys);
    Differs unsimulated_isr(names);
    Differs unsimulated_voters(nodes);
    Differs unchecked_partitions();

    Assumed taken_for_dead(brokers);
    Assumed missing_partitions(names);
    Assumed no_topics(partitions, factor);
    Assumed assumed_layout(names);
    Assumed added_clients();
    Assumed added_producer();
    Assumed added_lag_producer();
    Assumed release(release);
    Assumed release_with_old_layout();
    Assumed release_without_topic_id();
    Assumed release_without_elr();
    Assumed release_of_shortened_output();
    Assumed installed_release(release);
    Assumed inferred_min_isr(names);
    Assumed assumed_min_isr(names);
    Assumed elr_on(partition);
    Assumed elr_off(partition);
    Assumed near_release(stated, release);
    Assumed tagged_release(names);
    Assumed controllers(n);
    Assumed zookeepers(n);
    Assumed controller_numbers(nodes);
    Assumed assumed_roles(nodes, roles);
    Assumed assumed_ids(names);
    Assumed seen_brokers(brokers);
    Assumed added_brokers(brokers);
    Assumed added_survivor(broker);
    Assumed renumbered(names);
    Assumed renamed(names);
    Assumed rack_names(names);
    Assumed assumed_sites(names);
    Assumed no_distances();
    Assumed assumed_tiering();
    Assumed sizes(keys);
    Assumed image_defaults(names);
    Assumed chart(name);
    Assumed several_files(n, file);
    Assumed missing_files(names);
    Assumed unfilled(keys);
    Assumed plan(names);
    Assumed assumed_origin(names);
    Assumed assumed_in_sync(names);
    Assumed offsets(most);
    Assumed assumed_subscriptions(names);
    Assumed unnamed_group();
    Assumed unnamed_topics(names);
    Assumed matched_files(names);
    Assumed chart_version(versions, release);
    Assumed client_config(file);
    Assumed assumed_readers(keys);
    Assumed described_twice(names);
    Assumed placed_by_rack(names);
    Assumed placed_without_racks(names);
    Assumed assumed_placement(names);
    Assumed unknown_placement(names);
    Assumed unknown_topics();
    Assumed unknown_topic_list();
    Assumed unknown_replicas(names);
    Assumed unknown_min_isr(names);
    Assumed unknown_voters();
    Assumed unknown_progress();
    Assumed unknown_roles(names);
    Assumed unknown_mode();
    Assumed unknown_line(line);
    Assumed old_import();
    Assumed settle(commands);
    Assumed rackless(brokers);
    Assumed unresolved_racks();
    Assumed stated_sites(names);

    Left zookeeper_config(file);
    Left secrets(keys);
    Left unplayed(keys);
    Left unsupported_values(keys);
    Left unknown(keys);
    Left vendor(keys);
    Left misplaced(keys);
    Left overridden(keys);
    Left other_mode(keys);
    Left newer_settings(keys);
    Left topic_defaults();
    Left defaults(n);
    Left variables(names);
    Left commands_not_run(names);
    Left computed_topics(names);
    Left services(names);
    Left no_replicas(names);
    Left disabled_chart(field);
    Left unused_zookeepers(names);
    Left documents(names);
    Left fields(names);
    Left columns(names);
    Left features(names);
    Left cut_topics(names);
    Left skipped_moves(names);
    Left skipped_lags(names);
    Left skipped_groups(names);
    Left command_lines(n, file);
    Left log_lines(n, file);
    Left lines(n, first);
    Left other_kind(keys);
    Left ownerless(keys);
    Left unused_settings(keys);
    Left zookeeper_settings(keys);
    Left skipped_yaml(file);
    Left more(n);
}

/// The maximum number of items shown in a list, and of remarks shown with the same key.
const MAX_ITEMS: usize = 30;
const MAX_REPEATS: usize = 5;

/// `a, b, c`, or `a, b, … (+7)` for a long list.
pub(crate) fn shorten(items: &[impl AsRef<str>]) -> String {
    let shown: Vec<&str> = items.iter().take(MAX_ITEMS).map(AsRef::as_ref).collect();
    match items.len() - shown.len() {
        0 => shown.join(", "),
        rest => format!("{}, … (+{rest})", shown.join(", ")),
    }
}

/// Sorts remarks, most severe first. Remarks whose only placeholder is `keys` or `names` are merged into one list; for
/// any other message, the first few are kept and the rest are counted.
pub(crate) fn grouped(mut remarks: Vec<Remark>) -> Vec<Remark> {
    remarks.order();
    remarks.dedup();
    let mut grouped = Vec::new();
    for same in remarks.chunk_by(|one, next| one.key == next.key) {
        if let [(gap @ ("keys" | "names"), _)] = same[0].args.as_slice() {
            let items: Vec<&String> = same.iter().map(|remark| &remark.args[0].1).collect();
            grouped.push(Remark { args: vec![(gap, shorten(&items))], ..same[0].clone() });
        } else {
            grouped.extend(same.iter().take(MAX_REPEATS).cloned());
            if same.len() > MAX_REPEATS {
                grouped.push(Remark { kind: same[0].kind, ..more(same.len() - MAX_REPEATS) });
            }
        }
    }
    grouped
}

/// The message templates for each language, by language tag.
pub(crate) const LANGUAGES: [(&str, &str); 3] = [
    ("en", include_str!("../i18n/en.json")),
    ("zh", include_str!("../i18n/zh.json")),
    ("pt", include_str!("../i18n/pt.json")),
];

impl Remark {
    /// The message in this language, falling back to English if the language is not supported.
    pub fn say(&self, language: &str) -> String {
        let (_, file) = LANGUAGES.iter().find(|(tag, _)| *tag == language).unwrap_or(&LANGUAGES[0]);
        let words: BTreeMap<&str, String> =
            serde_json::from_str(file).expect("a language file must be a flat map of strings");
        let mut rest = words.get(self.key).map_or(self.key, String::as_str);
        let mut message = String::new();
        // A substituted value may itself contain braces.
        while let Some((before, (gap, after))) =
            rest.split_once('{').and_then(|(before, behind)| Some((before, behind.split_once('}')?)))
        {
            message += before;
            message += self.args.iter().find(|(name, _)| *name == gap).map_or("", |(_, value)| value);
            rest = after;
        }
        message + rest
    }
}

impl fmt::Display for Remark {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.say("en"))
    }
}

impl std::error::Error for Remark {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_language_has_every_message_with_its_placeholders() {
        for (tag, file) in LANGUAGES {
            let words: BTreeMap<&str, String> = serde_json::from_str(file).expect("a language file");
            assert_eq!(words.len(), SENTENCES.len(), "{tag}");
            for (key, gaps) in SENTENCES {
                let message = words.get(key).unwrap_or_else(|| panic!("{tag}.json lacks {key}"));
                assert!(
                    gaps.iter().all(|gap| message.contains(&format!("{{{gap}}}"))),
                    "{tag}: {key}: {message}"
                );
                assert_eq!(message.matches('{').count(), gaps.len(), "{tag}: {key}: {message}");
            }
        }
    }
}
