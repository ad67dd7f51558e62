//! Writes a ZIP file of texts. Left out: dates.

use std::io::{Cursor, Write};
use zip::result::ZipResult;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

/// A file with more bytes is compressed. Learning management systems limit the size of uploads.
const MAX_STORED_BYTES: usize = 100_000;

/// Builds a ZIP file from pairs of name and text.
pub(crate) fn zip(files: &[(String, String)]) -> Vec<u8> {
    write(files).expect("the names are distinct, and writing to memory cannot fail")
}

fn write(files: &[(String, String)]) -> ZipResult<Vec<u8>> {
    let stored = SimpleFileOptions::DEFAULT.compression_method(CompressionMethod::Stored);
    let deflated = stored.compression_method(CompressionMethod::Deflated).compression_level(Some(1));
    let mut writer = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, text) in files {
        writer.start_file(name, if text.len() > MAX_STORED_BYTES { deflated } else { stored })?;
        writer.write_all(text.as_bytes())?;
    }
    Ok(writer.finish()?.into_inner())
}
