//! The sheets have the layouts of real exports, with invented students.

use super::*;
use crate::{GradedReply, Mark, Submission, Verdict};

const WORKSHEET: &str = "\u{feff}Identifier,\"Full name\",\"Email address\",Status,Grade,\"Maximum Grade\",\
    \"Grade can be changed\",\"Online text\",\"Feedback comments\"\n\
    \"Participant 7\",\"Anna Schmidt\",anna@example.edu,Submitted,,10.00,Yes,\"<p>one\ntwo, \"\"three\"\"</p>\",\n\
    \"Participant 8\",\"Ben Ito\",ben@example.edu,Submitted,,10.00,Yes,=1+1,\n\
    \"Participant 9\",\"Ben Ito\",ito@example.edu,\"No submission\",,10.00,Yes,,\n";

const MOODLE: &str = "\"First name\",\"Last name\",\"ID number\",Institution,Department,\"Email address\",\
    \"Quiz: Week 12 (Real)\",\"Assignment: Week 1 (Real)\",\"Course total (Real)\",\"Last downloaded from this course\"\n\
    Anna,Schmidt,0042,,,anna@example.edu,7.00,-,7.00,1767225600\n伟,张,0043,,,wei@example.edu,-,-,-,1767225600\n";

const CANVAS: &str = "Student,ID,SIS User ID,SIS Login ID,Section,Essay (501),Replication (502),Current Score\r\n\
    ,,,,,,Manual Posting,\r\n    Points Possible,,,,,10.00,20.00,(read only)\r\n\
    \"Schmidt, Anna\",11,S1,anna,A,9.00,,90.00\r\n\"Ito, Ben\",12,S2,ben,A,EX,3.00,15.00\r\n";

const BLACKBOARD: &str = "\"Last Name\"\t\"First Name\"\t\"Username\"\t\"Student ID\"\t\"Last Access\"\t\"Availability\"\t\
    \"Total [Total Pts: up to 50 Score] |100\"\t\"Homework [Total Pts: 50 Score] |101\"\r\n\
    \"Schmidt\"\t\"Anna\"\t\"a_schmidt\"\t\"42\"\t\"2026-01-01 10:00:00\"\t\"Yes\"\t\"\"\t\"Needs Grading\"\r\n\
    \"Müller\"\t\"Zoë\"\t\"zm\"\t\"43\"\t\"\"\t\"Yes\"\t\"\"\t\"\"";

/// An answer with this many of four points.
fn mark(from: &str, who: &str, points: usize) -> Mark {
    let handed = Submission { from: from.into(), who: who.into(), text: Err(None) };
    let reply = |index| GradedReply {
        text: "a".into(),
        right: Some(index < points),
        percent: None,
        is_omitted: false,
    };
    let verdict = if points == 4 { Verdict::Solved } else { Verdict::Open };
    Mark { typed: who.into(), replies: (0..3).map(reply).collect(), ..Mark::of(&handed, verdict, "") }
}

fn out_of(out_of: f64) -> FillOptions {
    FillOptions { out_of, may_lower: false }
}

fn fill(sheet: &[u8], title: &str, mut marks: Vec<Mark>) -> Filled {
    let book = Gradebook::read(sheet).expect("a gradebook");
    let column = book.column_by_title(title).expect("a column");
    let students = book.recipients(&mut marks, &|_| Vec::new()).students;
    book.fill(&marks, &students, &Target::Column(column.index), out_of(column.max.unwrap_or(4.0)))
}

fn text(filled: &Filled) -> &str {
    std::str::from_utf8(&filled.bytes).expect("UTF-8")
}

#[test]
fn moodles_worksheet_is_matched_by_participant_whatever_was_typed() {
    let marks = vec![
        mark("Participant 7", "schmidt anna", 3),
        mark("all.zip/Ben Ito_9_assignsubmission_file/a.txt", "Anna Schmidt", 4),
        mark("mail.eml", "Ben Ito", 1),
    ];
    let filled = fill(WORKSHEET.as_bytes(), "", marks);
    let expected =
        WORKSHEET.replacen("Submitted,,", "Submitted,7.5,", 1).replace("submission\",,", "submission\",10,");
    assert_eq!(text(&filled), expected);
    assert_eq!((filled.graded, filled.notes), (2, vec![Note::Unlisted(2), Note::Differs(1)]));
}

#[test]
fn moodles_export_is_matched_by_name_or_number_in_the_column_of_the_task() {
    let marks = vec![mark("a.txt", "0042", 2), mark("b.txt", "张伟", 3), mark("c.txt", "Anna", 4)];
    let filled = fill(MOODLE.as_bytes(), "Week 1", marks);
    assert_eq!(text(&filled), MOODLE.replace("7.00,-,", "7.00,2,").replace(",-,-,-", ",-,3,-"));
    assert_eq!(filled.notes, [Note::Unlisted(2)]);
    let book = Gradebook::read(MOODLE.as_bytes()).expect("a gradebook");
    assert_eq!((book.columns().len(), book.column_by_title("Failover").ok()), (2, None));
}

#[test]
fn canvas_keeps_its_extra_rows_and_scales_to_the_points_possible() {
    let marks = vec![
        mark("submissions.zip/schmidtanna_LATE_11_900_answer.txt", "", 1),
        mark("schmidtanna_11_text.html", "", 3),
        mark("itoben_12_link.html", "Ben Ito", 4),
    ];
    let filled = fill(CANVAS.as_bytes(), "replication", marks);
    assert_eq!(text(&filled), CANVAS.replace("9.00,,", "9.00,15,").replace("EX,3.00", "EX,20"));
    assert_eq!(filled.notes, [Note::Best(1), Note::Replaces(2, "3.00".into())]);
}

#[test]
fn blackboard_stays_utf_16_with_tabs_and_quotation_marks() {
    let utf16 =
        |text: &str| format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<u8>>();
    let marks =
        vec![mark("Homework_a_schmidt_attempt_2026-01-01-10-00-00_a.txt", "", 1), mark("z", "Zoë Müller", 4)];
    let filled = fill(&utf16(BLACKBOARD), "", marks);
    let expected = BLACKBOARD.replace("Needs Grading", "12.5");
    assert_eq!(filled.bytes, utf16(&format!("{}\"50\"", &expected[..expected.len() - 2])));
    assert_eq!(filled.notes, []);
}

#[test]
fn a_sheet_keeps_the_form_in_which_a_spreadsheet_saved_it() {
    let german = "sep=;\r\nWoche 3;;\r\n\r\nID;Vollständiger Name;Bewertung;Bestwertung\r\nTeilnehmer/in7;Zoë Müller;#;10,00\r\n;;;\r\n";
    let chinese = "学号,姓名,成绩\r\n2026001,张伟,#\r\n";
    let short = "Name\tEmail\tPoints\rZoë Müller\tz@example.edu#\r";
    let commas = "Name,Grade,Maximum grade\nZoë Müller,#,\"10,00\"";
    for (sheet, encoding, grade) in [
        (german, encoding_rs::WINDOWS_1252, "7,5"),
        (german, encoding_rs::UTF_8, "7,5"),
        (chinese, encoding_rs::GBK, "3"),
        (short, encoding_rs::UTF_8, "\t3"),
        (commas, encoding_rs::UTF_8, "\"7,5\""),
    ] {
        let with = |grade: &str| encoding.encode(&sheet.replace('#', grade)).0.into_owned();
        let filled = fill(&with(""), "", vec![mark("a", "Zoë Müller", 3), mark("b", "张伟", 3)]);
        assert_eq!(filled.bytes, with(grade), "{sheet}");
    }
}

#[test]
fn a_new_column_is_added_to_every_row_and_is_no_formula() {
    let book = Gradebook::read(CANVAS.as_bytes()).expect("a gradebook");
    let mut marks =
        vec![mark("a.txt", "Benny", 2), Mark { verdict: Verdict::Cut, ..mark("b.txt", "anna", 0) }];
    let students = book.recipients(&mut marks, &|answer| Vec::from_iter((answer == 0).then_some(1))).students;
    let filled = book.fill(&marks, &students, &Target::New("=A1, \"x\"".into()), out_of(4.0));
    let ends = ["\"'=A1, \"\"x\"\"\"", "", "4", "", "2"];
    let expected: String = CANVAS.lines().zip(ends).map(|(line, end)| format!("{line},{end}\r\n")).collect();
    assert_eq!((text(&filled), marks[0].who.as_str()), (expected.as_str(), "Ito, Ben"));
    assert_eq!(filled.notes, [Note::Differs(0)]);
}

#[test]
fn no_grade_is_written_while_a_reply_awaits_its_score_and_the_maximum_stays_the_same() {
    let with = |who: &str, text: &str, percent| {
        let mut mark = mark("a.txt", who, 1);
        mark.replies.push(GradedReply { text: text.into(), right: None, percent, is_omitted: false });
        mark
    };
    let sheet = "Name,Week 1\nAnna,A\nBen,B\n";
    let grades = |anna: &str, ben: &str| sheet.replace(",A", anna).replace(",B", ben);
    let fill = |marks| fill(grades(",", ",").as_bytes(), "Week 1", marks);
    let waiting = fill(vec![with("Anna", "Because.", None), with("Ben", "", None)]);
    assert_eq!((text(&waiting), &waiting.notes[..]), (&*grades(",", ",0.8"), &[Note::Unscored(0)][..]));
    let scored = fill(vec![with("Anna", "Because.", Some(50)), with("Ben", "", None)]);
    assert_eq!((text(&scored), scored.notes.len()), (&*grades(",1.2", ",0.8"), 0));
    let resubmitted = fill(vec![with("Anna", "Because.", Some(50)), with("Anna", "Since.", None)]);
    assert_eq!((resubmitted.graded, resubmitted.notes), (0, vec![Note::Unscored(1)]));
}

#[test]
fn an_existing_grade_is_lowered_only_on_request() {
    let sheet = |grade: &str| format!("Name;Grade;Maximum grade\nAnna;{grade};100.00\n");
    let filled = |old: &str, may_lower| {
        let options = FillOptions { out_of: 100.0, may_lower };
        book(&sheet(old)).fill(&[mark("a.txt", "Anna", 3)], &[Some(0)], &Target::Column(1), options)
    };
    for old in ["100", "75.01", "75,5", "80.000", "EX", "A-", "80%"] {
        let kept = filled(old, false);
        assert_eq!((text(&kept), kept.graded), (&*sheet(old), 0));
        assert_eq!(kept.notes.last(), Some(&Note::Kept { answer: 0, old: old.into(), new: "75".into() }));
        assert_eq!(text(&filled(old, true)), sheet("75"));
    }
    for old in ["", "-", "Needs Grading", "0", "0.000", "74.99", "70.000", "75.00"] {
        assert_eq!(text(&filled(old, false)), sheet("75"), "{old}");
    }
}

#[test]
fn the_only_column_is_not_overwritten_if_it_has_other_grades() {
    let book = Gradebook::read(b"Name,Quiz\nAnna,7\n").expect("a gradebook");
    assert_eq!((book.column_by_title("Replication").ok(), book.columns().len()), (None, 1));
}

fn maximum(sheet: &str) -> Result<f64, UnknownMaximum> {
    let book = Gradebook::read(sheet.as_bytes()).expect("a gradebook");
    book.maximum(&Target::Column(book.columns().last().expect("a column").index))
}

#[test]
fn a_maximum_is_read_only_if_it_is_beyond_doubt() {
    let unreadable = |text: &str| Err(UnknownMaximum::Unreadable(text.into()));
    let worksheet = |max: &str| maximum(&WORKSHEET.replace("10.00", &format!("\"{max}\"")));
    for max in ["100", "100.0", "100.000", "100,000", "100.00000"] {
        assert_eq!(worksheet(max), Ok(100.0), "{max}");
    }
    for max in ["1.0000E+02", "1,000", "10.000", "100000", "0.00", "-5", "100%"] {
        assert_eq!(worksheet(max), unreadable(max));
    }
    assert_eq!(worksheet(""), Err(UnknownMaximum::Missing));
    let mixed = WORKSHEET.replacen("10.00", "20.00", 1);
    assert_eq!(maximum(&mixed), Err(UnknownMaximum::Inconsistent("20.00".into(), "10.00".into())));

    assert_eq!(maximum(MOODLE), Err(UnknownMaximum::Missing));
    assert_eq!(maximum("Name,Kafka [week: 3]\nAnna,\n"), Err(UnknownMaximum::Missing));
    assert_eq!(maximum(&CANVAS.replace("20.00", "2E+01")), unreadable("2E+01"));
    let blackboard = |points: &str| maximum(&BLACKBOARD.replace("Pts: 50 Score", &format!("Pts: {points}")));
    assert_eq!(blackboard("1 000 Score"), unreadable("1 000"));
    assert_eq!(blackboard("20 Percentage"), Err(UnknownMaximum::NotPoints("Percentage".into())));
}

#[test]
fn three_decimals_hide_neither_a_column_nor_its_grades_nor_the_decimal_comma() {
    let book = Gradebook::read(b"Name,Quiz\nAnna,7.000\n").expect("a gradebook");
    assert_eq!((book.column_by_title("Replication").ok(), book.columns().len()), (None, 1));
    let sheet = "Name,Grade,Status,Maximum grade\nAnna,#,,\"50,000\"\n";
    let filled = fill(sheet.replace('#', "").as_bytes(), "", vec![mark("a.txt", "Anna", 3)]);
    assert_eq!(text(&filled), sheet.replace('#', "\"37,5\""));
}

#[test]
fn the_number_of_a_moodle_folder_counts_only_if_the_name_fits() {
    let grade = |sheet: &str, folder: &str, typed: &str| {
        let book = Gradebook::read(sheet.as_bytes()).expect("a gradebook");
        let mut marks = [mark(&format!("{folder}_assignsubmission_file/a.txt"), typed, 4)];
        let students = book.recipients(&mut marks, &|_| Vec::new()).students;
        (students[0], book.fill(&marks, &students, &Target::Column(4), out_of(10.0)).notes)
    };
    assert_eq!(grade(WORKSHEET, "Team A_8", "Anna Schmidt"), (Some(0), vec![Note::Group(0)]));
    assert_eq!(grade(WORKSHEET, "Team A_8", ""), (None, vec![Note::Unlisted(0)]));
    assert_eq!(grade(WORKSHEET, "Anna Schmidt_8", ""), (Some(0), vec![]), "a number of another assignment");
    assert_eq!(grade(WORKSHEET, "Ben Ito_1", "Anna Schmidt").0, None);
    let anonymous =
        "ID,Status,Gruppe,Zeit,Bewertung,Bestwertung\nTeilnehmer/in7,,,,,10\nTeilnehmer/in8,,,,,10\n";
    assert_eq!(grade(anonymous, "Teilnehmerin_8", ""), (Some(1), vec![]));
    assert_eq!(grade(anonymous, "Team A_8", "").0, None);
}

#[test]
fn a_locked_row_is_reported_and_not_graded() {
    let unknown_language = WORKSHEET.replace("Grade can be changed", "成绩可否修改").replacen("Yes", "否", 1);
    for sheet in [WORKSHEET.replacen("Yes", "No", 1), unknown_language] {
        let filled = fill(sheet.as_bytes(), "", vec![mark("Participant 7", "", 3)]);
        assert_eq!((text(&filled), filled.graded, &filled.notes[..]), (&*sheet, 0, &[Note::Locked(0)][..]));
    }
}

#[test]
fn a_new_column_comes_with_what_the_course_system_will_make_of_it() {
    let renamed = || Note::Renamed("Kafka #2".into());
    for (sheet, heading, written, notes) in [
        (MOODLE, "Kafka (2)", "Kafka (2)", vec![Note::NewColumn]),
        (WORKSHEET, "Kafka", "Kafka", vec![Note::IgnoredColumn]),
        (CANVAS, "Kafka (2)", "Kafka #2", vec![renamed()]),
        (BLACKBOARD, "Kafka |2", "Kafka #2", vec![Note::TextColumn, renamed()]),
    ] {
        let book = Gradebook::read(sheet.as_bytes()).expect("a gradebook");
        let target = Target::New(heading.into());
        let filled = book.fill(&[], &[], &target, out_of(4.0));
        assert!(text(&filled).lines().next().is_some_and(|line| line.ends_with(written)), "{heading}");
        assert_eq!((filled.notes, book.maximum(&target)), (notes, Err(UnknownMaximum::Missing)));
    }
}

#[test]
fn a_sheet_above_a_limit_is_rejected() {
    let rows = |count: usize| format!("Name\n{}", "A\n".repeat(count));
    let columns = |count: usize| format!("Name\nA{}\n", ",".repeat(count - 1)).replacen('\n', ",Quiz\n", 1);
    let error = |sheet: String| Gradebook::read(sheet.as_bytes()).err();
    assert_eq!([rows(MAX_ROWS), columns(MAX_COLUMNS)].map(error), [None; 2]);
    let large = [rows(MAX_ROWS + 1), columns(MAX_COLUMNS + 1), "A".repeat(Gradebook::MAX_BYTES + 1)];
    assert_eq!(large.map(error), [Some(GradebookError::TooLarge); 3]);
}

#[test]
fn other_files_are_rejected_and_no_truncation_panics() {
    assert_eq!(
        Gradebook::read(b"PK\x03\x04\x14\0\0\0\x08\0xl/workbook.xml").err(),
        Some(GradebookError::NotText)
    );
    let scale = WORKSHEET.replace("Maximum Grade", "Scale");
    assert_eq!(Gradebook::read(scale.as_bytes()).err(), Some(GradebookError::Scale));
    for text in ["", "Name\n", "a,b\n1,2\n"] {
        assert_eq!(Gradebook::read(text.as_bytes()).err(), Some(GradebookError::NoStudents));
    }
    for sheet in [WORKSHEET, CANVAS, BLACKBOARD] {
        for book in (0..sheet.len()).filter_map(|end| Gradebook::read(&sheet.as_bytes()[..end]).ok()) {
            let mut marks = vec![mark("a", "Anna Schmidt", 1)];
            let students = book.recipients(&mut marks, &|_| vec![book.students.len() - 1]).students;
            for target in [Target::Column(4), Target::New("New".into())] {
                let options = FillOptions { out_of: 4.0, may_lower: true };
                assert_eq!(book.fill(&marks, &students, &target, options).graded, 1);
            }
        }
    }
}

fn book(sheet: &str) -> Gradebook {
    Gradebook::read(sheet.as_bytes()).expect("a gradebook")
}

#[test]
fn a_totals_row_is_no_student_and_does_not_change_the_column() {
    for totals in ["Average,#DIV/0!,", "Sum,=SUM(B2:B3),", "TOTAL:,0,0\nMax,0,0", "平均分,#DIV/0!,"] {
        let sheet = format!("Name,Week 1,Essay\nAnna,,\nMin,,\n{totals}\n");
        assert_eq!(book(&sheet).students(), ["Anna", "Min"]);
        let filled = fill(sheet.as_bytes(), "Week 1", vec![mark("a.txt", "Anna", 3)]);
        assert_eq!(text(&filled), sheet.replace("Anna,,", "Anna,3,"));
    }
    assert_eq!(book("Name,Quiz\n-----,-----\nAnna,7\n```\n").students(), ["Anna"]);
    assert_eq!(book("Quiz,Name\n7,Anna\n7,Average\n").totals, ["Average"]);
    let worksheet = format!("{WORKSHEET}Total,,,,0,30.00,,,\n");
    assert_eq!((book(&worksheet).students().len(), maximum(&worksheet)), (3, Ok(10.0)));
    assert_eq!(book("Name,Quiz,Sum\nAnna,,=B2\nMax,,=B3\n").students(), ["Anna", "Max"]);
    assert_eq!(book("Name,Username,Quiz\nAva Green,avg,\n").students(), ["Ava Green"]);
}

#[test]
fn an_odd_cell_in_the_intended_column_never_selects_another() {
    let book = book("Name,Week 1,Week 1 resit\nAnna,,\nBen,absent,\n");
    let why =
        UnknownColumn::NotGrades { heading: "Week 1".into(), row: "Ben".into(), value: "absent".into() };
    assert_eq!(book.column_by_title("Week 1"), Err(why.clone()));
    assert_eq!(book.column_by_heading("Week 1"), Err(why));
    assert_eq!(book.column_by_heading("week"), Err(UnknownColumn::Several("week".into())));
}

#[test]
fn a_column_is_not_guessed() {
    let column = |headings: &str| {
        book(&format!("Name,{headings}\nAnna\n")).column_by_title("Week 1").map(|column| column.index)
    };
    for headings in ["Essay", "Week 1.2", "Essay,Grade"] {
        assert_eq!(column(headings), Err(UnknownColumn::Missing("Week 1".into())), "{headings}");
    }
    assert_eq!(column("Week 1,Week 1"), Err(UnknownColumn::Several("Week 1".into())));
    assert_eq!(column("Week 1,Essay,Maximum grade"), Ok(1));
}

const GROUPS: &str = "Identifier,Full name,Group,Grade,Maximum grade,Grade can be changed\n\
    Participant 1,Anna,R&D_1,,4,Yes\nParticipant 2,Ben,R&D_1,1,4,Yes\nParticipant 3,Cem,R&D_1,,4,No\n\
    Participant 4,Dora,Dora,,4,Yes\nParticipant 5,Emil,Dora,,4,Yes\n";

fn upload(folder: &str) -> Mark {
    mark(&format!("{folder}_assignsubmission_file/a.txt"), "", 3)
}

#[test]
fn every_member_of_a_group_is_graded_or_named_with_the_reason() {
    let book = book(GROUPS);
    let translate = |key: &str, args: &[(&str, String)]| match args
        .iter()
        .find(|(name, _)| ["who", "names"].contains(name))
    {
        Some((_, who)) => format!("{key} {who}"),
        None => "+".to_owned(),
    };
    let recipients = book.recipients(&mut [upload("Ramp;D 1_4")], &|_| Vec::new());
    let (filled, remarks) = recipients.fill(&Target::Column(3), out_of(4.0), &translate);
    assert_eq!(text(&filled), GROUPS.replacen("_1,,", "_1,3,", 1).replace("_1,1,", "_1,3,"));
    let remarks: Vec<_> = remarks.into_iter().map(|remark| remark.text).collect();
    assert_eq!(remarks, ["gradebook.replaces Ben", "gradebook.locked Cem", "gradebook.members Anna+Ben+Cem"]);
}

#[test]
fn a_folder_counts_for_a_group_only_if_it_can_mean_nothing_else() {
    let names = |sheet: &str, folders: &[&str]| {
        let mut marks: Vec<_> = folders.iter().copied().map(upload).collect();
        book(sheet).recipients(&mut marks, &|_| Vec::new()).names(0).join(" ")
    };
    assert_eq!(names(GROUPS, &["Dora_9"]), "Dora Emil");
    assert_eq!(names(GROUPS, &["Anna_1"]), "Anna");
    assert_eq!(names(GROUPS, &["RD 1_8", "RD 1_9"]), "", "two groups with one name");
    let export = "Name,Groups\nAnna,\"Anna, Red\"\nBen,Anna\nCem,Red\nDora,1/2\nEmil,12\nFay,\n";
    assert_eq!(names(export, &["Red_1"]), "Anna Cem");
    assert_eq!(names(export, &["Anna_1"]), "Anna");
    assert_eq!(names(export, &["12_1"]), "");
    assert_eq!(names(export, &["_1"]), "");
}

#[test]
fn full_points_in_a_shorter_version_of_a_lesson_are_a_full_grade() {
    let with = |who: &str, max: u32| {
        let lesson = crate::ItemMark { points: 3, max, ..crate::ItemMark::of(Verdict::Solved, "") };
        Mark { items: vec![lesson], replies: Vec::new(), ..mark("a.txt", who, 0) }
    };
    let filled = fill(CANVAS.as_bytes(), "Replication", vec![with("Anna Schmidt", 3), with("Ben Ito", 4)]);
    assert_eq!(text(&filled), CANVAS.replace("9.00,,", "9.00,20,").replace("EX,3.00", "EX,15"));
}
