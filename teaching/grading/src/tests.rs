//! End-to-end tests: a task is answered, and the answers are submitted in realistic ways and graded.

use super::*;
use crate::archive::tests::archive;
use kraftscope_tutorials::{Beginning, Lesson};
use kraftscope_words::packed::pack;

/// A task that asks for a new partition leader.
pub(crate) const TEXT: &str = "task 1
title Failover
say Make another broker lead.
say Hand in until **Friday**.
enter name
? Who chooses the next leader?
- [ ] The other brokers
- [x] The active controller :: Brokers only report.
? What does the producer notice?
level 1
title Another leader
goal leader orders-0 = broker-2
without pause
par 1
controllers 1
brokers 3
topic orders partitions 1 replicas 3 first-broker 1
----
until ready
";

/// A solution that acts one second after the start.
const SOLUTION: [&str; 3] = ["run 1s", "crash broker-1", "until leader orders-0 = broker-2"];

fn grader() -> Grader {
    Grader::new(Task::read(TEXT).expect("a task")).expect("a cluster")
}

/// The answer of a student who runs these lines.
fn answer(who: &str, lines: &[&str]) -> String {
    let task = Task::read(TEXT).expect("a task");
    let mut history = task.definition.history().expect("a cluster");
    let begins = Beginning::of(&history);
    let lines: Vec<String> = lines.iter().map(|line| (*line).to_owned()).collect();
    Lesson::play(&mut history, &lines).expect("it can be played");
    Answer::of(&task, who, vec![Reply::Chose(1)], &begins, &history).text()
}

fn link(answer: &str) -> String {
    format!("https://kafka.example/course/#answer={}", pack(answer))
}

/// Grades the answers found in this text, and returns each student with their verdict.
fn graded(name: &str, text: &str) -> Vec<(String, Verdict)> {
    let mut found = Found::default();
    gather(name, text.as_bytes(), &mut found);
    let grader = grader();
    found.answers.iter().map(|handed| grader.grade(handed)).map(|mark| (mark.who, mark.verdict)).collect()
}

fn grade(text: &str) -> Mark {
    grader().grade(&Submission { from: "a.txt".into(), who: String::new(), text: Ok(text.to_owned()) })
}

#[test]
fn an_answer_is_solved_when_its_run_reaches_the_goal() {
    let mark = grade(&answer("Anna", &SOLUTION));
    assert_eq!((mark.who.as_str(), mark.verdict, mark.actions), ("Anna", Verdict::Solved, 1));
    assert_eq!((mark.reached.as_slice(), mark.right()), ([true].as_slice(), 1));
    assert_eq!(
        mark.replies[1],
        GradedReply { text: String::new(), right: None, percent: None, is_omitted: false }
    );
    assert!(mark.run.contains(" crash broker-1\n"), "{}", mark.run);
}

#[test]
fn an_answer_that_solves_nothing_says_where_it_fails() {
    let verdict = |lines: &[&str]| {
        let mark = grade(&answer("Ben", lines));
        (mark.verdict, mark.detail)
    };
    let open = verdict(&["run 1s", "crash broker-3", "run 20s"]);
    assert_eq!(open, (Verdict::Open, "leader orders-0 = broker-2: it is broker-1".into()));
    let (forbidden, line) = verdict(&["run 1s", "pause broker-1", "until leader orders-0 = broker-2"]);
    assert_eq!((forbidden, line.as_str()), (Verdict::Forbidden, "pause broker-1"));
}

#[test]
fn what_an_answer_claims_counts_for_nothing() {
    let good = answer("Ben", &SOLUTION);
    let lines: Vec<&str> = good.lines().collect();
    let act = lines.iter().position(|line| line.starts_with('@')).expect("an action");
    let with = |action: &str| {
        let mut lines = lines.clone();
        lines[act] = action;
        grade(&(lines.join("\n") + "\n"))
    };
    let verdict = |action: &str| (with(action).verdict, with(action).detail);
    assert_eq!(verdict("@0ms crash broker-1").0, Verdict::Early);
    assert_eq!(verdict("@900000000s crash broker-1").0, Verdict::Long);
    assert_eq!(verdict("until leader orders-0 = broker-2").0, Verdict::Unreadable);
    let (verdict, why) = verdict("@9s start broker-1");
    assert!(verdict == Verdict::Impossible && why.contains("start broker-1"), "{why}");
    let mark = with("# nothing was done");
    assert_eq!(mark.verdict, Verdict::Unreadable);
    let other = grade(&good.replacen(&grader().task().id(), "01234567", 1));
    assert_eq!((other.verdict, other.detail.as_str()), (Verdict::Other, "Failover"));
}

/// Ben copied from Anna; Cem and Dora paused at the same event, which anyone can do.
#[test]
fn who_did_the_same_at_the_same_moments_is_found() {
    let copied = ["@12345678us crash broker-1", "@14567891us start broker-1", "run 20s"];
    let stopped = ["until time >= 9s", "crash broker-1", "until leader orders-0 = broker-2"];
    let class = [("Anna", &copied[..]), ("Ben", &copied), ("Cem", &stopped), ("Dora", &stopped)];
    let mut marks: Vec<Mark> = class.iter().map(|(who, steps)| grade(&answer(who, steps))).collect();
    marks.extend([grade(&answer("Emil", &["run 1s"])), grade(&answer("Fay", &["run 1s"]))]);
    let moments: Vec<u32> = marks.iter().map(|mark| mark.moments).collect();
    assert_eq!(moments, [2, 2, 0, 0, 0, 0]);
    let found = resembles(&marks);
    assert_eq!(found, [Some((1, Sign::Deeds)), Some((0, Sign::Deeds)), None, None, None, None]);
}

#[test]
fn students_who_act_at_the_same_stops_are_not_flagged() {
    use kraftscope_core::beats::{Progress, Search, Stretch, Subject};
    let task = Task::read(TEXT).expect("a task");
    let mut history = task.definition.history().expect("a cluster");
    let begins = Beginning::of(&history);
    Lesson::play(&mut history, &["crash broker-3".to_owned()]).expect("it runs");
    let mut time = history.now();
    for _ in 0..8 {
        let mut search = Search::new(history.sim().clone(), time, Subject::Cluster, Stretch::default());
        let Progress::Found(beat, _) = search.advance(&history, u64::MAX) else { panic!("no beat") };
        while history.event() < beat.to.event {
            history.step();
        }
        time = beat.to.time;
        let mut own = history.clone();
        own.act(
            time,
            kraftscope_core::world::action::Action::Isolate(kraftscope_core::id::NodeId::broker(1)),
        )
        .expect("it runs");
        let marks =
            ["Anna", "Ben"].map(|who| grade(&Answer::of(&task, who, Vec::new(), &begins, &own).text()));
        assert_eq!(marks[0].actions, 2);
        assert_eq!(resembles(&marks), [None, None], "after {:?}", beat.kind);
    }
}

/// The same two answers in every form encountered in practice.
#[test]
fn answers_are_found_however_they_were_sent() {
    let anna = answer("Anna", &SOLUTION);
    let ben = answer("Ben", &["run 1s"]);
    let a = link(&anna);
    let b = link(&ben);
    let wrap = |link: &str, end: &str| {
        let lines: Vec<&str> =
            (0..link.len()).step_by(76).map(|at| &link[at..link.len().min(at + 76)]).collect();
        lines.join(end)
    };
    let page = |link: &str| format!("<p><a href=\"{link}\" class=\"_blanktarget\">{}…</a></p>", &link[..60]);
    let quoted = |text: &str| text.replace('=', "=3D");
    let safe = |link: &str| {
        let escaped = link.replace('/', "%2F").replace('#', "%23").replace('=', "%3D");
        format!("https://eur01.safelinks.example/?url={escaped}&data=05%7C02")
    };
    let both = [
        format!("{a}\n{b}\n"),
        format!("{a}\r\n\r\n{b}"),
        format!("Anna: {a}. Ben: {b}."),
        format!("Hello,\n\nhere it is:\n{}\nRegards\nAnna\n\n> {}\n", wrap(&a, "\n"), wrap(&b, "\n> ")),
        format!("{}\n\n{}\n", wrap(&quoted(&a), "=\r\n"), wrap(&quoted(&b), "=\r\n")),
        format!("{}{}", page(&a), page(&b)),
        format!("{a} <{a}>\n{b} <{b}>\n"),
        format!("{}\n{}\n", safe(&a), safe(&b)),
        format!("{}\n{}\n", &a[a.find('#').unwrap() + 1..], &b[b.find('#').unwrap() + 1..]),
    ];
    for text in both {
        let expected = [("Anna".to_owned(), Verdict::Solved), ("Ben".to_owned(), Verdict::Open)];
        assert_eq!(graded("mail.txt", &text), expected, "{text}");
    }
}

#[test]
fn a_column_of_the_course_system_says_who_has_handed_in_nothing() {
    let cell = |link: &str| format!("<p><a href=\"\"{link}\"\">{link}</a></p>");
    let anna = link(&answer("", &SOLUTION));
    let ben = link(&answer("", &["run 1s"]));
    for part in [",", ";", "\t"] {
        let table = format!(
            "\u{feff}Identifier,Full name,Online text\r\nParticipant 7,Anna Schmidt,\"{}\"\r\n\
             Participant 8,Ben Ito,\"{}\"\r\nParticipant 9,张伟,\r\n",
            cell(&anna),
            cell(&ben)
        );
        let expected =
            [("Anna Schmidt", Verdict::Solved), ("Ben Ito", Verdict::Open), ("张伟", Verdict::Missing)];
        let expected = expected.map(|(who, verdict)| (who.to_owned(), verdict));
        assert_eq!(graded("grades.csv", &table.replace(',', part)), expected, "parted by '{part}'");
        let report = format!("Week 3\r\n\r\n,,\r\n{}", &table[3..]).replace(',', part);
        assert_eq!(graded("grades.csv", &report), expected, "below a title, parted by '{part}'");
    }
}

#[test]
fn the_name_in_a_table_of_answers_is_found_by_its_heading() {
    let link = link(&answer("", &["run 1s"]));
    for table in [
        format!("Answer,Submitted,Email,Name\n{link},2026-12-26,a@example.edu,Anna Schmidt\n"),
        format!("Last name,First name,Answer\nSchmidt,Anna,{link}\n"),
        format!("Name,Status,Answer\nAnna Schmidt,Submitted,{link}\n"),
        format!("Zeit,Wer?,Link\n12:00,Anna Schmidt,{link}\n"),
    ] {
        assert_eq!(graded("answers.csv", &table), [("Anna Schmidt".to_owned(), Verdict::Open)], "{table}");
    }
}

#[test]
fn a_table_of_answers_keeps_its_names_in_the_code_page_of_excel() {
    let link = link(&answer("", &["run 1s"]));
    for (names, encoding) in [
        (["王芳", "张伟", "李娜"], encoding_rs::GBK),
        (["Zoë Müller", "José Núñez", "João Conceição"], encoding_rs::WINDOWS_1252),
    ] {
        let table = format!("Name,Answer\r\n{}", names.map(|name| format!("{name},{link}\r\n")).concat());
        let mut found = Found::default();
        gather("answers.csv", &encoding.encode(&table).0, &mut found);
        assert_eq!(found.answers.iter().map(|handed| handed.who.as_str()).collect::<Vec<_>>(), names);
    }
}

#[test]
fn files_come_as_editors_save_them_and_among_others() {
    let text = answer("Anna", &SOLUTION);
    let utf16: Vec<u8> =
        [0xff, 0xfe].into_iter().chain(text.encode_utf16().flat_map(u16::to_le_bytes)).collect();
    let mut found = Found::default();
    gather("Schmidt_42_assignsubmission_file_/answer (1).txt", &utf16, &mut found);
    gather("b.txt", format!("\u{feff}{}", text.replace('\n', "\r\n")).as_bytes(), &mut found);
    gather("c.txt", text.replace("crash", "start").as_bytes(), &mut found);
    gather("d.txt", &text.as_bytes()[..text.len() / 2], &mut found);
    gather("photo.jpg", &[0xff, 0xd8, 0xff, 0xe0, 0, 16, 74, 70], &mut found);
    for litter in [".DS_Store", "__MACOSX/._answer.txt", "week 3/Thumbs.db", "week 3\\desktop.ini"] {
        gather(litter, &[0, 1], &mut found);
    }
    gather("task.txt", TEXT.as_bytes(), &mut found);
    let grader = grader();
    let verdicts: Vec<Verdict> = found.answers.iter().map(|handed| grader.grade(handed).verdict).collect();
    assert_eq!(verdicts, [Verdict::Solved, Verdict::Solved, Verdict::Cut, Verdict::Cut, Verdict::Missing]);
    assert_eq!(Task::read(&found.tasks[0]), Task::read(TEXT));
}

#[test]
fn a_document_with_large_photos_is_graded_and_a_file_that_is_too_large_is_reported() {
    let anna = link(&answer("Anna", &SOLUTION));
    let large = vec![0; MAX_FILE_BYTES + 1];
    let with_photo = archive(&[("[Content_Types].xml", anna.as_bytes()), ("word/media/1.bmp", &large)]);
    let endless = archive(&[("[Content_Types].xml", b""), ("word/document.xml", &large)]);
    let pdf = [b"%PDF\xe2\xe3 /URI (", anna.as_bytes(), b")"].concat();
    let mut found = Found::default();
    found.search(
        "a.zip",
        &archive(&[("a.pdf", &pdf), ("a.docx", &with_photo), ("b/", b""), ("b.txt", &large)]),
    );
    found.search("c.docx", &endless);
    found.search("d.zip", &with_photo[..with_photo.len() - 30]);
    let grader = grader();
    let marks: Vec<Mark> = found.answers.iter().map(|handed| grader.grade(handed)).collect();
    let rows = table(grader.task(), &marks, &|key, _| key.to_owned());
    let remarks: Vec<&str> = rows[3..].iter().map(|row| row[row.len() - 2].as_str()).collect();
    assert_eq!([marks[0].verdict, marks[1].verdict], [Verdict::Solved; 2]);
    assert_eq!(remarks, ["grade.too-large", "grade.too-large", "grade.cut"]);
    assert!(!marks[2..].iter().any(Mark::is_graded));
}

/// Moodle exports all submissions as one archive, and some students submit word processor documents.
#[test]
fn an_archive_of_the_course_system_is_looked_through() {
    let anna = link(&answer("Anna", &SOLUTION));
    let ben = link(&answer("Ben", &["run 1s"]));
    let text = format!("<w:t>{}</w:t><w:t>{}</w:t>", &ben[..90], &ben[90..]);
    let lead = format!("<Relationship Target=\"{ben}\"/>");
    let docx = archive(&[
        ("[Content_Types].xml", b"<Types/>"),
        ("word/document.xml", text.as_bytes()),
        ("word/_rels/document.xml.rels", lead.as_bytes()),
    ]);
    let all = archive(&[
        ("Anna Schmidt_42_assignsubmission_file_/answer.txt", anna.as_bytes()),
        ("__MACOSX/._answer.txt", &[0, 1]),
        ("Ben Ito_43_assignsubmission_file_/answer.docx", &docx),
        ("Cem_44_assignsubmission_file_/photo.jpg", &[0xff, 0xd8]),
    ]);
    let mut found = Found::default();
    gather("all.zip", &all, &mut found);
    let grader = grader();
    let marks: Vec<Mark> = found.answers.iter().map(|handed| grader.grade(handed)).collect();
    let verdicts: Vec<(&str, Verdict)> = marks.iter().map(|mark| (mark.who.as_str(), mark.verdict)).collect();
    assert_eq!(
        verdicts,
        [("Anna Schmidt", Verdict::Solved), ("Ben Ito", Verdict::Open), ("Cem", Verdict::Missing)]
    );
    assert_eq!(marks[0].typed, "Anna");
    assert_eq!(marks[0].from, "all.zip/Anna Schmidt_42_assignsubmission_file_/answer.txt");
}

#[test]
fn moodles_worksheet_adds_only_what_its_download_lacks() {
    let [anna, ben, cem] = ["Anna", "Ben", "Cem"].map(|who| link(&answer(who, &["run 1s"])));
    let rows = format!(
        "Participant 1,Anna,\nParticipant 2,Ben,{ben}\nParticipant 3,Cem,{cem}\nParticipant 4,Dora,\n"
    );
    let mut found = Found::default();
    found.search("grades.csv", format!("Identifier,Full name,Online text\n{rows}").as_bytes());
    found.search("Anna_1_assignsubmission_onlinetext/onlinetext.html", b"<p>See the file.</p>");
    found.search("Anna_1_assignsubmission_file/a.txt", anna.as_bytes());
    found.search("Ben_2_assignsubmission_onlinetext/onlinetext.html", ben.as_bytes());
    found.search("Team_3_assignsubmission_file/photo.jpg", b"");
    found.finish();
    let listed: Vec<_> =
        found.answers.iter().map(|handed| (handed.who.as_str(), handed.text.is_ok())).collect();
    assert_eq!(listed, [("Cem", true), ("Dora", false), ("Anna", true), ("Ben", true), ("Team", false)]);
}

#[test]
fn an_answer_whose_spaces_became_no_break_spaces_is_read() {
    let text = answer("Anna", &SOLUTION).replace(' ', "\u{a0}");
    assert_eq!(graded("mail.txt", &text), [("Anna".to_owned(), Verdict::Solved)]);
}

#[test]
fn a_link_that_was_cut_is_told_and_the_next_one_is_read() {
    let a = link(&answer("Anna", &SOLUTION));
    let b = link(&answer("Ben", &["run 1s"]));
    let verdicts = graded("list.txt", &format!("{}\n\n{b}\n", &a[..a.len() - 20]));
    assert_eq!(verdicts, [(String::new(), Verdict::Cut), ("Ben".to_owned(), Verdict::Open)]);
}
