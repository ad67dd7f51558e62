//! The conditions of the rule lines, `decision.rule.…`. A line holds if the node acts only as the line allows.

use super::answers::Case;
use super::truth::Truth;
use kraftscope_core::decision::Decision;
use test_support::sentences::Sentence;

pub(super) fn holds(sentence: &Sentence, truth: &Truth<'_>, decision: &Decision) -> Option<bool> {
    let allowed: &[&str] = match sentence.key.strip_prefix("decision.rule.")? {
        "vote" => &["vote-granted"],
        "pre-vote" => &["vote-granted.pre-vote"],
        "election" => &["election-won", "pre-vote-won", "election-lost"],
        "timeout" => &["election-started", "election-abandoned", "leader-stays"],
        "check-quorum" | "raft-check-quorum" => &["resigned"],
        "controller" => &["race-won"],
        "commit" => &["committed"],
        "high-watermark" => &["watermark-advanced"],
        "follower-watermark" => &["watermark-adopted"],
        "fencing" => &["fenced", "operator-allows"],
        "session" => &["session-expired", "operator-allows"],
        "heartbeat" => &["unfenced", "shutdown-begins", "shutdown-allowed"],
        "new-partition" | "zk-new-partition" => &["first-leader"],
        "leader" => &[
            "elected-from-isr",
            "elected-from-elr",
            "elected-last-known",
            "elected-unclean",
            "unclean-allowed",
        ],
        "isr-expansion" => &["joins"],
        "isr-shrink" => &["leaves"],
        "isr-removal" => &["removed", "moved-to-elr"],
        "alter-partition" => &["isr-accepted"],
        "write" => &["new-batch"],
        "acknowledgement" => &["acknowledged", "write-failed", "time-left"],
        "truncation" => &["truncated", "halted"],
        "watermark-truncation" => &["own-watermark"],
        "duplicate" => return Some(any(truth, decision, &["new-batch", "duplicate-batch", "batch-refused"])),
        "request" => {
            return Some(any(truth, decision, &["leads", "request-refused", "epoch-current", "diverged"]));
        }
        _ => return None,
    };
    Some(!decision.changed || any(truth, decision, allowed))
}

/// Whether the condition of one of these answers holds.
pub(super) fn any(truth: &Truth<'_>, decision: &Decision, answers: &[&str]) -> bool {
    let case = Case::new(truth, decision);
    answers.iter().any(|name| case.holds(name).expect("the answer has a condition"))
}
