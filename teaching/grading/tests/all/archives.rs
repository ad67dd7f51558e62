//! Answers in the files that learning management systems, ZIP writers and office software produce. `archives/make.sh`
//! writes the samples.

use kraftscope_grading::{Found, Submission, gather};
use kraftscope_words::packed::pack;

fn sample(name: &str) -> Vec<u8> {
    std::fs::read(format!("{}/tests/archives/{name}", env!("CARGO_MANIFEST_DIR"))).expect("a sample")
}

fn answers<'a>(files: impl IntoIterator<Item = (&'a str, &'a [u8])>) -> Vec<Submission> {
    let mut found = Found::default();
    files.into_iter().for_each(|(name, bytes)| gather(name, bytes, &mut found));
    found.answers
}

fn text(name: &str) -> String {
    format!("answer of {name}\n").repeat(10)
}

fn link(name: &str) -> String {
    format!("https://example.org/#answer={}", pack(&text(name)))
}

const ARCHIVES: [&str; 6] = [
    "infozip-zip64.zip",
    "infozip-streamed.zip",
    "python-streamed.zip",
    "python-zip64.zip",
    "rubyzip.zip",
    "go.zip",
];

#[test]
fn archives_are_read_whichever_writer_made_them() {
    for name in ARCHIVES {
        let expected = [("Ana", 11), ("Bo", 12)].map(|(who, id)| Submission {
            from: format!("{name}/{who}_{id}_assignsubmission_file/link.txt"),
            who: who.into(),
            text: Ok(text(who)),
        });
        assert_eq!(answers([(name, sample(name).as_slice())]), expected);
    }
}

#[test]
fn a_damaged_archive_never_yields_a_wrong_answer() {
    for name in ["infozip-zip64.zip", "python-zip64.zip"] {
        let whole = sample(name);
        let directory = whole.windows(4).position(|mark| mark == b"PK\x01\x02").expect("a directory");
        for (at, width) in
            test_support::sample((directory..whole.len() - 8).flat_map(|at| [(at, 1), (at, 8)]), 101)
        {
            let mut damaged = whole.clone();
            damaged[at..at + width].fill(0xff);
            for found in answers([(name, damaged.as_slice())]).into_iter().flat_map(|handed| handed.text) {
                assert!(found == text("Ana") || found == text("Bo"), "{name} at {at}: {found}");
            }
        }
    }
}

#[test]
fn an_office_document_is_one_answer() {
    for name in ["odfpy.odt", "libreoffice.odt", "libreoffice.docx"] {
        let expected = Submission { from: name.into(), who: String::new(), text: Ok(text("Ana")) };
        assert_eq!(answers([(name, sample(name).as_slice())]), [expected]);
    }
}

/// Source: Canvas, `app/views/assignments/redirect_page.html.erb`; RFC 2046, 5.1.4.
#[test]
fn a_link_that_a_page_or_a_mail_repeats_is_one_answer() {
    let ana = link("Ana");
    let bo = link("Bo");
    let page = format!(
        "<!DOCTYPE html>\n<head>\n<meta http-equiv=\"Refresh\" content=\"0; url={ana}\">\n</head>\n\
         <body>\n<p><a href=\"{ana}\">Open the submission</a></p>\n"
    );
    let mail =
        format!("--part\n\n{ana}\n--part\nContent-Type: text/html\n\n<a href=\"{ana}\">here</a>\n--part--\n");
    let count = |name: &str, text: &str| answers([(name, text.as_bytes())]).len();
    assert_eq!([count("ana_7_link.html", &page), count("pasted", &page), count("ana.eml", &mail)], [1; 3]);
    assert_eq!(count("two.html", &format!("{page}<p>{bo}</p>\n")), 2);
    assert_eq!(count("list.txt", &format!("{ana}\n{bo}\n{ana}\n")), 3, "a list may contain a copied answer");
}

/// Source: Moodle, `mod/assign/classes/downloader.php`.
#[test]
fn names_come_from_the_paths_of_moodle() {
    let paths = [
        ("Ana María Ruiz_301_assignsubmission_onlinetext/onlinetext.html", "Ana María Ruiz"),
        ("Ana María Ruiz_301_assignsubmission_file_/notes_2_.txt", "Ana María Ruiz"),
        ("week_3\\王芳_302_assignsubmission_file\\link.txt", "王芳"),
        ("Bo Berg_303_assignsubmission_file_link.txt", "Bo Berg"),
        ("Default group_assignsubmission_file/link.txt", "Default group"),
        ("Participant_304_assignsubmission_file/link.txt", "Participant 304"),
        ("Participant_305_assignsubmission_file/link.txt", "Participant 305"),
        ("answer_2_final.txt", ""),
    ];
    let link = link("Ana");
    let found = answers(paths.map(|(path, _)| (path, link.as_bytes())));
    assert_eq!(found.iter().map(|handed| handed.who.as_str()).collect::<Vec<_>>(), paths.map(|(_, who)| who));
}
