//! Reads shell commands and the entries of blocks that were typed with a Chinese input method.

use kraftscope_core::normalise::{fold, fold_char, split_once};

/// Folds a command for an incident's terminal to ASCII. A pattern for `grep` or `awk` between ASCII quotes stays as
/// typed, because it may match a record's value.
///
/// Call this at the prompt, and never on a stored command: a command that was rejected must be rejected again when an
/// answer is graded.
pub fn fold_shell(command: &str) -> String {
    let mut folded = String::new();
    let mut rest = command;
    while let Some(start) = rest.find(['\'', '"']) {
        push_folded(&mut folded, &rest[..start]);
        let (quote, after) = rest[start..].split_at(1);
        let is_pattern = matches!(last_stage(&folded).split(' ').next(), Some("grep" | "awk"));
        let kept = if is_pattern { after.find(quote).map_or(0, |end| end + 1) } else { 0 };
        folded.extend([quote, &after[..kept]]);
        rest = &after[kept..];
    }
    push_folded(&mut folded, rest);
    folded
}

/// Both slash keys type `、`. It is a slash in a tool's path, a backslash after the last word, and otherwise a comma.
fn push_folded(folded: &mut String, mut typed: &str) {
    while let Some((before, after)) = typed.split_once('、') {
        folded.push_str(&fold(before));
        let ends_line = after.is_empty() || after.starts_with(['\r', '\n']);
        let is_path =
            last_stage(folded).chars().all(|sign| sign.is_ascii_alphabetic() || matches!(sign, '.' | '/'));
        folded.push(if ends_line && folded.ends_with(' ') {
            '\\'
        } else if is_path {
            '/'
        } else {
            fold_char('、')
        });
        typed = after;
    }
    folded.push_str(&fold(typed));
}

/// The last command of a pipeline or a list.
fn last_stage(line: &str) -> &str {
    line.rsplit(['|', ';', '&']).next().unwrap_or(line).trim_start()
}

/// Splits `key: value`, and folds the key. A full-width colon needs no space after it.
pub(crate) fn entry(line: &str) -> Option<(String, &str)> {
    let (key, rest) = split_once(line, ":")?;
    let is_full_width = !line[key.len()..].starts_with(':');
    let value = rest.strip_prefix(|space| fold_char(space) == ' ').or(is_full_width.then_some(rest))?;
    Some((fold(key).into(), value))
}

/// Splits `text :: rest`. Full-width colons count only if the line has no plain separator.
pub(crate) fn split_label(line: &str) -> Option<(&str, &str)> {
    let full_width = || line.split_once("：：").map(|(text, rest)| (text.trim_end(), rest.trim_start()));
    line.split_once(" :: ").or_else(full_width)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Challenge, Lesson};

    #[test]
    fn a_shell_command_is_folded_except_for_a_quoted_pattern() {
        for (typed, plain) in [
            ("bin、kafka－topics。sh　——list", "bin/kafka-topics.sh --list"),
            ("kafka-log-dirs 、\n —broker-list １、2，3", "kafka-log-dirs \\\n --broker-list 1,2,3"),
            ("echo '｛“a”：【１】｝' 》 f；ls", "echo '{\"a\":[1]}' > f;ls"),
            ("logs shop ｜ grep '好，１' ｜ head －n ２", "logs shop | grep '好，１' | head -n 2"),
            ("logs shop | grep ‘a b'", "logs shop | grep 'a b'"),
        ] {
            assert_eq!(fold_shell(typed), plain);
        }
    }

    #[test]
    fn a_lesson_folds_its_scripts_and_keeps_its_prose() {
        let lesson = |blocks: &str| {
            format!(
                "# 甲\n\n```genesis\ntopic t replicas ３\n－－－－\nuntil ready\n```\n\n## 乙\n\n{blocks}"
            )
        };
        let typed = lesson(
            "```scene\nsee－as broker－１\n```\n```holds\nisr t－0 ＝ 1，2，3\n```\n```scenario\nrun ０。５s\n```\n\
             ```goal\ntext：停止它，好吗？\nreached：停了。：：down broker－１\nsolution：crash broker－１\nalso：pause，shutdown\n```",
        );
        let plain = lesson(
            "```scene\nsee-as broker-1\n```\n```holds\nisr t-0 = 1,2,3\n```\n```scenario\nrun 0.5s\n```\n\
             ```goal\ntext: 停止它，好吗？\nreached: 停了。 :: down broker-1\nsolution: crash broker-1\nalso: pause, shutdown\n```",
        );
        assert_eq!(Lesson::read(&typed).unwrap(), Lesson::read(&plain).unwrap());
        assert_eq!(Lesson::rehearse(&typed, 20_000), Ok(()));
        assert_eq!(Lesson::read(&lesson("```scenario\nrun １s\nrun ２\n```")).unwrap_err().line, 13);
    }

    #[test]
    fn a_challenge_folds_its_goals_and_keeps_its_title() {
        let text = "level　１\n＃ 注释\ntitle 你好，世界\ngoal down broker－１\npar ２\nbrokers ３\n----\n";
        assert!(Challenge::is_challenge(text));
        let level = Challenge::read(text).unwrap();
        assert_eq!(
            (level.title.as_str(), level.goals[0].as_str(), level.par),
            ("你好，世界", "down broker-1", 2)
        );
    }
}
