//! Grading large archives.
use super::{Case, Page, storage, tasks};
use anyhow::{Result, ensure};
use serde_json::json;
use std::fs::File;
use std::io::{Seek, SeekFrom, Write};
use std::path::PathBuf;

pub(super) const CASES: &[Case] = &[Case {
    name: "an archive of 200 MB is graded, and one above the limit is refused",
    run: grades_large_archives,
}];

const PHOTO_BYTES: u32 = 25_000_000;
/// 王芳's folder and the file 第一次作业答案.txt in GBK, as Explorer names it on Chinese Windows.
const ANSWER_PATH: &[u8] =
    b"\xcd\xf5\xb7\xbc_7_assignsubmission_file/\xb5\xda\xd2\xbb\xb4\xce\xd7\xf7\xd2\xb5\xb4\xf0\xb0\xb8.txt";

/// Writes an uncompressed archive with this many photos, followed by the answer. The file is sparse.
fn archive(photos: usize, answer: &[u8]) -> Result<PathBuf> {
    let mut entries = vec![(b"photo.jpg".as_slice(), b"\xff\xd8\xff".as_slice(), PHOTO_BYTES); photos];
    entries.push((ANSWER_PATH, answer, answer.len() as u32));
    let count = (entries.len() as u16).to_le_bytes();
    let path = storage::file("class.zip", &[])?;
    let mut file = File::create(&path)?;
    let mut directory = Vec::new();
    for (name, start, size) in entries {
        let offset = (file.stream_position()? as u32).to_le_bytes();
        let sizes = size.to_le_bytes().repeat(2);
        // The version; flags, method, time and checksum; both sizes; the lengths of the name and the extra field.
        let header = [[20, 0].as_slice(), &[0; 12], &sizes, &[name.len() as u8, 0, 0, 0]].concat();
        directory.extend([b"PK\x01\x02\x14\x00".as_slice(), &header, &[0; 10], &offset, name].concat());
        file.write_all(&[b"PK\x03\x04".as_slice(), &header, name, start].concat())?;
        file.seek(SeekFrom::Current(i64::from(size) - start.len() as i64))?;
    }
    let offset = (file.stream_position()? as u32).to_le_bytes();
    let size = (directory.len() as u32).to_le_bytes();
    file.write_all(&directory)?;
    file.write_all(&[b"PK\x05\x06\0\0\0\0".as_slice(), &count, &count, &size, &offset, &[0, 0]].concat())?;
    Ok(path)
}

fn grades_large_archives(page: &mut Page) -> Result<()> {
    let folder = xtask::shell::root().join("cli/tests/tasks");
    let answer = std::fs::read(folder.join("answer-1.txt"))?;
    let large = archive(8, &answer)?;
    page.drop_files(&[large.clone(), folder.join("task-1.txt")])?;
    tasks::appears(page, "answers-row")?;
    let solved =
        page.js("[...document.querySelectorAll('[data-solved=true] .who')].map((it) => it.textContent)")?;
    ensure!(solved == json!(["王芳"]), "solved: {solved}");

    let too_large = archive(20, &answer)?;
    page.drop_files(std::slice::from_ref(&too_large))?;
    let refusal = "document.querySelector('[data-testid=answers-refused]').textContent";
    page.wait_until(&format!("{refusal}.includes('501 MB in total, and the limit is 500 MB')"))?;
    ensure!(page.count("[data-testid=answers-row]")? == 9, "the table has changed");
    Ok([large, too_large].into_iter().try_for_each(std::fs::remove_file)?)
}
