//! Checks how counterexamples are formatted.
use expect_test::{Expect, expect};
use kraftscope_models::explore::Limits;
use kraftscope_models::rules::Rules;
use kraftscope_models::run::{Search, Subject};
use kraftscope_models::spec::{Size, Spec};

fn check(subject: Subject, size: Size, promise: usize, expected: Expect) {
    let mut search = Search::new(subject, size, Limits::default()).expect("a supported size");
    while search.advance(1 << 16) {}
    let steps = &search.verdicts()[promise].steps;
    let lines: Vec<String> = steps.iter().map(|(done, state)| format!("{done}\n  {state}\n")).collect();
    expected.assert_eq(&lines.concat());
}

/// Source: the published counterexample: a follower handles a request again and truncates to a lagging high watermark.
#[test]
fn formats_the_high_watermark_counterexample() {
    let size = Size { replicas: 2, log: 2, records: 2, max_epoch: 1 };
    check(
        Subject::Partition(Rules::of(Spec::HighWatermark)),
        size,
        0,
        expect![[r#"
        the start
          quorum e- - {01} | 0:- e- {} hw0 [] | 1:- e- {} hw0 []
        the controller elects 0
          quorum e0 0 {01} | 0:- e- {} hw0 [] | 1:- e- {} hw0 []
        the controller marks 1 as failed: no longer in the ISR or leader
          quorum e1 0 {0} | 0:- e- {} hw0 [] | 1:- e- {} hw0 []
        1 follows 0 in epoch 0 with log end offset 0
          quorum e1 0 {0} | 0:- e- {} hw0 [] | 1:F0 e0 {01} hw0 []
        0 becomes the leader of epoch 0
          quorum e1 0 {0} | 0:L e0 {01} hw0 [] | 1:F0 e0 {01} hw0 []
        0 accepts a record from a producer
          quorum e1 0 {0} | 0:L e0 {01} hw0 [a0] | 1:F0 e0 {01} hw0 []
        1 fetches a record from 0
          quorum e1 0 {0} | 0:L e0 {01} hw0 [a0] | 1:F0 e0 {01} hw0 [a0]
        leader 0 advances its high watermark
          quorum e1 0 {0} | 0:L e0 {01} hw1 [a0] | 1:F0 e0 {01} hw0 [a0]
        1 follows 0 in epoch 1 with log end offset 0
          quorum e1 0 {0} | 0:L e0 {01} hw1 [a0] | 1:F0 e1 {0} hw0 []
    "#]],
    );
}

/// Source: the published counterexample: the leader advances its high watermark without the pending ISR member.
#[test]
fn formats_the_pending_isr_counterexample() {
    let size = Size { replicas: 3, log: 2, records: 1, max_epoch: 3 };
    check(
        Subject::AsyncIsr { pending_counts: false },
        size,
        0,
        expect![[r#"
        the start
          controller v0 {012} | leader v0 {012} +{} | ends 0 0 0
        the controller removes 1 from the ISR
          controller v1 {02} | leader v0 {012} +{} | ends 0 0 0
        the controller removes 2 from the ISR
          controller v2 {0} | leader v0 {012} +{} | ends 0 0 0
        the leader receives version 2
          controller v2 {0} | leader v2 {0} +{} | ends 0 0 0
        the leader proposes adding 1
          controller v2 {0} | leader v2 {0} +{01} | ends 0 0 0
        the controller accepts the ISR {01}
          controller v3 {01} | leader v2 {0} +{01} | ends 0 0 0
        the leader appends a record
          controller v3 {01} | leader v2 {0} +{01} | ends 1 0 0
    "#]],
    );
}

/// Source: an unsupported size must be rejected with a clear error.
#[test]
fn an_oversized_model_is_rejected_with_a_clear_error() {
    let size = Size { replicas: 9, log: 2, records: 2, max_epoch: 1 };
    let refused = Search::new(Subject::Partition(Rules::of(Spec::Kip320)), size, Limits::default());
    assert_eq!(refused.err().unwrap(), "replicas must be between 1 and 8, got 9");
}
