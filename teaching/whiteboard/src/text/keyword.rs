//! The words that have a meaning, in English and Chinese.

use super::token::Class;

/// The spellings of each keyword. A space also matches a hyphen, an underscore or nothing.
const KEYWORDS: &[(Class, &str)] = &[
    (Class::Leader, "leader|new leader|current leader|stale leader|新 leader|领导者|领导人|主副本"),
    (Class::Follower, "follower|follower 副本|跟随者|追随者|从副本"),
    (Class::Out, "out|osr|out of isr|out of the isr|out of sync|not in isr|not in the isr|not in sync"),
    (Class::Out, "outside the isr|removed from isr|不同步|不在 isr|不在 isr 中|踢出 isr|被踢出 isr"),
    (Class::Down, "down|crashed|dead|offline|宕机|已宕机|崩溃"),
    (Class::Healthy, "up|alive|in sync|in isr|in the isr|在 isr 中"),
    (Class::Isr, "isr"),
    (Class::Broker, "broker|server|node|replica|peer|节点|副本|服务器"),
    (Class::Log, "log|logs|entries|records|messages|terms|epochs|日志"),
    (Class::LogEnd, "leo|log end offset"),
    (Class::Watermark, "high water mark|watermark|hw|hwm|commit|commit index|高水位"),
    (Class::MinIsr, "min.insync.replicas|min isr|min.isr"),
    (Class::Term, "term|current term|epoch|leaderepoch|leader_epoch|任期"),
    (Class::Offset, "offset|offsets|index|indexes|indices|idx|log index|position|pos|slot"),
    (Class::Offset, "位移|偏移量|索引|日志索引|下标"),
    (Class::Blank, "empty|空|∅"),
    (Class::Arrow, "<-|<--|<---|←|->|-->|=>|→|//"),
];

/// Words that cancel the role after them, as in `old leader`.
pub(super) const NEGATIONS: &str = "not no never was old former previous next 非 不是 旧 原 前 老";

/// The longest keyword with which the folded text begins, and its length.
pub(super) fn keyword(text: &[char]) -> Option<(Class, usize)> {
    let first = *text.first().filter(|&&sign| !sign.is_ascii_digit() && !"()[],:;|".contains(sign))?;
    KEYWORDS
        .iter()
        .filter(|(_, spellings)| spellings.contains(first))
        .flat_map(|&(class, spellings)| spellings.split('|').map(move |spelling| (class, spelling)))
        .filter_map(|(class, spelling)| Some((class, word_end(text, prefix_length(text, spelling)?, class)?)))
        .max_by_key(|&(_, length)| length)
}

fn prefix_length(text: &[char], spelling: &str) -> Option<usize> {
    spelling.chars().try_fold(0, |at, expected| match (expected, text.get(at)) {
        (' ', Some(' ' | '-' | '_')) => Some(at + 1),
        (' ', _) => Some(at),
        (_, found) => (found == Some(&expected)).then_some(at + 1),
    })
}

/// Where a keyword ends, unless it only begins a longer word. A number can be attached: `term2`, `broker-3`.
fn word_end(text: &[char], end: usize, class: Class) -> Option<usize> {
    let takes_id = matches!(class, Class::Broker | Class::Follower | Class::Leader);
    match text[end..] {
        _ if !text[end - 1].is_ascii_alphabetic() => Some(end),
        ['-' | '_' | '.', '0'..='9', ..] | ['-' | '_', 'a'..='z', ..] if takes_id => Some(end + 1),
        ['0'..='9', ..] if takes_id || class.takes_value() || class == Class::Offset => Some(end),
        ['a'..='z' | '0'..='9' | '-' | '_', ..] => None,
        _ => Some(end),
    }
}
