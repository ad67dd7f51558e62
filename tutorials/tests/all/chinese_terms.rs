//! Checks that all Chinese content and language files use one term for each thing.
//!
//! A text may mention another book's term in quotation marks, as in 也叫“再平衡”. The glossary may list it among a
//! term's other forms.

use std::path::{Path, PathBuf};

/// Our term, and the synonyms that we avoid.
const TERMS: &[(&str, &[&str])] = &[
    ("活动 controller", &["活跃 controller", "active controller"]),
    ("controller", &["控制器"]),
    ("leader", &["领导者", "首领", "主副本"]),
    ("follower", &["追随者", "跟随者"]),
    ("首选 leader", &["优先副本", "首选副本"]),
    ("皇冠", &["王冠"]),
    ("quorum", &["仲裁", "法定人数"]),
    ("投票者", &["投票节点", "投票人"]),
    ("候选者", &["候选人"]),
    ("epoch", &["纪元"]),
    ("Unclean 选举", &["unclean 选举", "脏选举"]),
    ("topic", &["主题"]),
    ("偏移量", &["位移", "位点"]),
    ("已提交的偏移量", &["已提交偏移量"]),
    ("高水位", &["水位线", "高水印"]),
    ("副本因子", &["复制因子"]),
    ("副本迁移", &["重分配"]),
    ("分叉", &["分歧"]),
    ("消费者组", &["消费组"]),
    ("协调者", &["协调器"]),
    ("再均衡", &["再平衡", "重平衡"]),
    ("序号", &["序列号"]),
    ("精确一次", &["恰好一次"]),
    ("活动日志段", &["活跃段", "活跃日志段"]),
    ("落盘", &["刷盘"]),
    ("宕机", &["崩溃"]),
    ("计时器", &["定时器"]),
    ("时序图", &["序列图", "顺序图"]),
    ("沙盒", &["沙箱"]),
    ("你", &["您"]),
];

/// Phrases that contain a synonym but mean something else: a tie-breaker site, the death of a process as opposed to
/// its machine, and a watermark that moves.
const OTHER_MEANINGS: &[&str] = &["仲裁站点", "进程崩溃", "进程全部崩溃", "高水位移"];

/// The synonyms that a line uses, each with our term.
fn drifts(line: &str) -> Vec<(&'static str, &'static str)> {
    let prose = line.split_once("zh.md) · ").map_or(line, |(link, _forms)| link);
    let mut found = Vec::new();
    for &(term, synonyms) in TERMS {
        for &synonym in synonyms.iter().filter(|synonym| prose.contains(**synonym)) {
            let unquoted = prose.replace(&format!("“{synonym}”"), "");
            let rest = OTHER_MEANINGS.iter().fold(unquoted, |text, phrase| text.replace(phrase, ""));
            if rest.contains(synonym) {
                found.push((synonym, term));
            }
        }
    }
    found
}

fn chinese_files(path: &Path) -> Vec<PathBuf> {
    if path.is_dir() {
        let entries = std::fs::read_dir(path).expect("a readable folder");
        return entries.flat_map(|entry| chinese_files(&entry.expect("an entry").path())).collect();
    }
    Vec::from_iter((path.ends_with("zh.md") || path.ends_with("zh.json")).then(|| path.to_owned()))
}

#[test]
fn chinese_texts_use_one_term_for_each_thing() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let mut files = vec![root.join("README.zh.md")];
    for folder in ["tutorials", "picture", "operator"] {
        files.extend(chinese_files(&root.join(folder)));
    }
    assert!(files.len() > kraftscope_tutorials::CHAPTERS.len());
    let mut found = Vec::new();
    for file in files {
        let text = std::fs::read_to_string(&file).expect("a readable file");
        for (index, line) in text.lines().enumerate() {
            for (synonym, term) in drifts(line) {
                found.push(format!("{}:{}: write {term}, not {synonym}", file.display(), index + 1));
            }
        }
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
}

#[test]
fn a_synonym_may_be_mentioned_but_not_used() {
    assert!(drifts("再均衡，有的书叫“再平衡”。").is_empty());
    assert_eq!(drifts("也叫“再平衡”。再平衡期间不能消费。"), [("再平衡", "再均衡")]);
}
