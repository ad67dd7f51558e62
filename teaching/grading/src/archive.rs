//! Reads ZIP archives: bulk submission downloads from a learning management system, and office documents, which are
//! archives of XML.
//!
//! Files are unpacked one at a time, so reading an archive takes little more memory than the archive itself.
//!
//! Left out: encryption, and methods other than stored and DEFLATE.

use crate::encoding::decode;
use std::io::{Cursor, Read};
use zip::read::{ArchiveOffset, Config, ZipFileEntry, ZipReadOptions};
use zip::unstable::read::ZipIterable;

/// The size of the largest archive that is graded.
pub const MAX_ARCHIVE_BYTES: usize = 500_000_000;
/// The size of the largest other file that is unpacked from an archive, or opened in the page.
pub const MAX_FILE_BYTES: usize = 20_000_000;

/// A part that every office document has: in Office Open XML (`.docx`), and in OpenDocument (`.odt`).
const DOCUMENT_PARTS: [&str; 2] = ["[Content_Types].xml", "META-INF/manifest.xml"];
/// The number of bytes that identify an archive, a photo or a video.
const SIGNATURE_BYTES: u64 = 8;

/// The central directory of an archive.
pub(crate) struct Archive<'a> {
    pub(crate) files: Vec<PackedFile<'a>>,
}

/// A file in an archive.
pub(crate) struct PackedFile<'a> {
    pub(crate) name: String,
    archive: &'a [u8],
    entry: ZipFileEntry<'static>,
}

/// Why a file was not unpacked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SkipReason {
    TooLarge,
    /// A photo or a video, of any size.
    Media,
    /// The file is encrypted, damaged, or compressed with another method.
    Unreadable,
}

/// Whether a file starts like a ZIP archive.
pub fn is_archive(bytes: &[u8]) -> bool {
    bytes.starts_with(b"PK\x03\x04")
}

/// Whether a file starts like JPEG, PNG, or the container of HEIC, MP4 and QuickTime.
pub(crate) const fn is_media(bytes: &[u8]) -> bool {
    matches!(
        bytes,
        [0xff, 0xd8, 0xff, ..] | [0x89, b'P', b'N', b'G', ..] | [0, _, _, _, b'f', b't', b'y', b'p', ..]
    )
}

impl Archive<'_> {
    /// `None` if this is not a complete archive.
    pub(crate) fn open(bytes: &[u8]) -> Option<Archive<'_>> {
        if !is_archive(bytes) {
            return None;
        }
        // With a detected offset, a truncated download could be mistaken for the last document in it.
        let config = Config { archive_offset: ArchiveOffset::Known(0) };
        // `ZipArchive` keeps only one file of each name, which would lose an answer.
        let mut directory = ZipIterable::try_new(Cursor::new(bytes), config).ok()?;
        let entries = directory.files().ok()?.collect::<Result<Vec<_>, _>>().ok()?;
        let names = file_names(&entries);
        let files =
            names.into_iter().zip(entries).map(|(name, entry)| PackedFile { name, archive: bytes, entry });
        Some(Archive { files: files.filter(|file| !file.name.ends_with(['/', '\\'])).collect() })
    }

    /// Whether this is one office document.
    pub(crate) fn is_document(&self) -> bool {
        self.files.iter().any(|file| DOCUMENT_PARTS.contains(&file.name.as_str()))
    }
}

/// The name of each entry. The ZIP format knows UTF-8 and code page 437, but Windows Explorer in East Asia writes the
/// system's multi-byte encoding. One name is too short to identify it, so all names are decoded together.
fn file_names(entries: &[ZipFileEntry<'_>]) -> Vec<String> {
    let is_legacy = |name: &&[u8]| str::from_utf8(name).is_err();
    let legacy: Vec<&[u8]> = entries.iter().map(ZipFileEntry::name_raw).filter(is_legacy).collect();
    let encoding = decode(&legacy.join(&b'\n')).encoding;
    let name = |entry: &ZipFileEntry<'_>| {
        if is_legacy(&entry.name_raw()) && !encoding.is_single_byte() {
            return encoding.decode_without_bom_handling(entry.name_raw()).0.into_owned();
        }
        entry.name().unwrap_or_default().into_owned()
    };
    entries.iter().map(name).collect()
}

impl PackedFile<'_> {
    /// The file's contents. `budget` is the number of bytes that may still be unpacked; a failed attempt uses it up too.
    pub(crate) fn unpack(self, budget: &mut usize) -> Result<Vec<u8>, SkipReason> {
        let mut reader = Cursor::new(self.archive);
        // Each answer has its own checksum, and a damaged file may still contain intact answers.
        let options = ZipReadOptions::new().ignore_crc32(true);
        let mut file = self.entry.with_reader(&mut reader, options).map_err(|_| SkipReason::Unreadable)?;
        let mut contents = Vec::new();
        file.by_ref().take(SIGNATURE_BYTES).read_to_end(&mut contents).map_err(|_| SkipReason::Unreadable)?;
        if is_media(&contents) {
            return Err(SkipReason::Media);
        }
        let limit = if is_archive(&contents) { MAX_ARCHIVE_BYTES } else { MAX_FILE_BYTES };
        let limit = limit.min(*budget);
        if file.size() > limit as u64 {
            return Err(SkipReason::TooLarge);
        }
        // The declared size may be false.
        let read = file.take(limit as u64).read_to_end(&mut contents);
        *budget = budget.saturating_sub(contents.len());
        match read {
            _ if contents.len() > limit => Err(SkipReason::TooLarge),
            Ok(_) => Ok(contents),
            Err(_) => Err(SkipReason::Unreadable),
        }
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use miniz_oxide::deflate::compress_to_vec;

    /// Builds an archive of these files, compressing every other one.
    pub(in super::super) fn archive(files: &[(impl AsRef<[u8]>, &[u8])]) -> Vec<u8> {
        let mut all = Vec::new();
        let mut directory = Vec::new();
        for (place, (name, bytes)) in files.iter().enumerate() {
            let name = name.as_ref();
            let method = if place % 2 == 0 { 8_u16 } else { 0 };
            let packed = if method == 8 { compress_to_vec(bytes, 6) } else { bytes.to_vec() };
            // Version, flags, method, time, date, checksum, sizes, and the lengths of the name and extra field.
            let mut head = [[20, 0, 0, 0].as_slice(), &method.to_le_bytes(), &[0; 8]].concat();
            head.extend((packed.len() as u32).to_le_bytes());
            head.extend((bytes.len() as u32).to_le_bytes());
            head.extend((name.len() as u16).to_le_bytes());
            head.extend([0, 0]);
            directory.extend([b"PK\x01\x02\x14\x00".as_slice(), &head, &[0; 10]].concat());
            directory.extend((all.len() as u32).to_le_bytes());
            directory.extend(name);
            all.extend([b"PK\x03\x04".as_slice(), &head, name, &packed].concat());
        }
        let begins = (all.len() as u32).to_le_bytes();
        let count = (files.len() as u16).to_le_bytes();
        let size = (directory.len() as u32).to_le_bytes();
        all.extend(
            [&directory, b"PK\x05\x06\0\0\0\0".as_slice(), &count, &count, &size, &begins, &[0, 0]].concat(),
        );
        all
    }

    fn names(bytes: &[u8]) -> Vec<String> {
        Archive::open(bytes).expect("an archive").files.into_iter().map(|file| file.name).collect()
    }

    fn contents(bytes: &[u8], mut budget: usize) -> Vec<Result<Vec<u8>, SkipReason>> {
        let files = Archive::open(bytes).expect("an archive").files;
        files.into_iter().map(|file| file.unpack(&mut budget)).collect()
    }

    fn sizes(bytes: &[u8], budget: usize) -> Vec<Result<usize, SkipReason>> {
        contents(bytes, budget).into_iter().map(|file| Ok(file?.len())).collect()
    }

    #[test]
    fn files_come_out_as_they_went_in() {
        let all = archive(&[("a/b.txt", b"one"), ("c.txt", b"two"), ("d/", b"")]);
        assert_eq!(names(&all), ["a/b.txt", "c.txt"]);
        assert_eq!(contents(&all, 6), [Ok(b"one".to_vec()), Ok(b"two".to_vec())]);
    }

    #[test]
    fn files_with_the_same_name_in_unflagged_utf8_are_all_kept() {
        let all = archive(&[("王芳.txt", b"one"), ("王芳.txt", b"two")]);
        assert_eq!(names(&all), ["王芳.txt"; 2]);
        assert_eq!(contents(&all, 6), [Ok(b"one".to_vec()), Ok(b"two".to_vec())]);
    }

    #[test]
    fn names_from_windows_explorer_are_readable_beside_names_in_utf8() {
        let read = |raw: &[&[u8]]| names(&archive(&Vec::from_iter(raw.iter().map(|name| (name, &b""[..])))));
        let chinese: [&[u8]; 4] =
            [b"\xcd\xf5\xb7\xbc/a.txt", b"\xd5\xc5\xce\xb0/a.txt", b"\xcd\xf5\xabh/a.txt", "李娜".as_bytes()];
        assert_eq!(read(&chinese), ["王芳/a.txt", "张伟/a.txt", "王玥/a.txt", "李娜"]);
        let single = encoding_rs::GBK.encode("王芳_7_assignsubmission_file/第一次作业答案.txt").0;
        assert_eq!(read(&[&single]), ["王芳_7_assignsubmission_file/第一次作业答案.txt"]);
        let western: [&[u8]; 3] = [b"M\x81ller", b"Jos\x82 Pe\xa4a", "Иван".as_bytes()];
        assert_eq!(read(&western), ["Müller", "José Peña", "Иван"]);
    }

    #[test]
    fn a_truncated_download_is_not_mistaken_for_a_document_in_it() {
        let document = archive(&[("[Content_Types].xml", b"<Types/>")]);
        let all = archive(&[("a.txt", b"one"), ("b.docx", &document)]);
        assert!(Archive::open(&all[..all.len() - 30]).is_none());
    }

    #[test]
    fn extraction_stops_at_the_limits_for_a_file_and_for_the_archive() {
        let large = vec![b'a'; MAX_FILE_BYTES + 1];
        let all = archive(&[("too-large", &large), ("fits", &large[1..]), ("last", b"a"), ("late", b"a")]);
        let too_large = Err(SkipReason::TooLarge);
        assert_eq!(sizes(&all, MAX_FILE_BYTES + 1), [too_large, Ok(MAX_FILE_BYTES), Ok(1), too_large]);
    }

    #[test]
    fn photos_do_not_count_towards_the_limits() {
        let all = archive(&[("a.jpg", b"\xff\xd8\xff\xe0 and pixels"), ("b.txt", b"two")]);
        assert_eq!(sizes(&all, 3), [Err(SkipReason::Media), Ok(3)]);
    }

    #[test]
    fn a_bomb_that_declares_a_small_size_stays_packed() {
        let mut all = archive(&[("a.txt", &vec![b'a'; MAX_FILE_BYTES + 1])]);
        let directory = all.windows(4).rposition(|mark| mark == b"PK\x01\x02").expect("a directory");
        for size_field in [22, directory + 24] {
            all[size_field..][..4].copy_from_slice(&100_u32.to_le_bytes());
        }
        assert!(matches!(sizes(&all, usize::MAX)[..], [Err(_)]));
    }

    #[test]
    fn half_an_archive_is_none_and_a_bomb_stays_packed() {
        let all = archive(&[("a.txt", &vec![b'a'; 50_000_000])]);
        assert_eq!(sizes(&all, usize::MAX), [Err(SkipReason::TooLarge)]);
        assert!(Archive::open(&all[..all.len() - 30]).is_none() && Archive::open(b"PK\x03\x04").is_none());
    }
}
