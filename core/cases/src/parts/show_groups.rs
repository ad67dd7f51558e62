//! The output of `show groups`.

use super::group_text::list;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use kraftscope_simulator::view::{ClusterView, GroupView};
use kraftscope_simulator::world::words::Names;

/// Formats one line per group and one per member.
pub(super) fn groups(view: &ClusterView, names: &Names) -> String {
    let shown: Vec<String> = view.groups.iter().map(|one| group(one, names)).collect();
    shown.join("\n")
}

fn group(view: &GroupView, names: &Names) -> String {
    let partition = names.show(view.partition);
    let coordinator = view.coordinator;
    let mut text = format!(
        "{} {} at {coordinator} ({partition}) protocol={} epoch={}",
        view.group, view.state, view.protocol, view.epoch
    );
    if let Some(epoch) = view.target_epoch {
        text.push_str(&format!(" target-epoch={epoch}"));
    }
    let offsets: Vec<String> =
        view.offsets.iter().map(|(at, to)| format!("{}@{to}", names.show(*at))).collect();
    text.push_str(&format!(" committed=[{}]", offsets.join(", ")));
    for member in &view.members {
        text.push_str(&format!("\n  {} assigned={}", member.member, list(names, &member.assigned)));
        if let Some(instance) = member.instance {
            text.push_str(&format!(" instance={instance}"));
        }
        if let Some(epoch) = member.epoch {
            text.push_str(&format!(" epoch={epoch}"));
        }
        if !member.revoking.is_empty() {
            text.push_str(&format!(" revoking={}", list(names, &member.revoking)));
        }
        if !member.state.is_empty() {
            text.push_str(&format!(" {}", member.state));
        }
        if member.leader {
            text.push_str(" leader");
        }
    }
    text
}
