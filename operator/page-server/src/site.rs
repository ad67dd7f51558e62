//! The files of a page and their HTTP metadata.
use flate2::Compression;
use flate2::write::GzEncoder;
use hyper::body::Bytes;
use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::io::Write;

/// The ending of a file of JSON that is stored with gzip. The page unpacks it, so a host needs neither the plain text nor
/// any configuration. Some hosts would unpack a name with `.gz` on the way, and others refuse endings that they do not know.
const PACKED: &str = ".bin";

/// The files of a page, keyed by relative path.
#[derive(Debug, Default)]
pub struct Site {
    files: BTreeMap<String, File>,
}

/// A file to serve.
#[derive(Debug, Clone)]
pub struct File {
    pub bytes: Bytes,
    /// Whether the name contains a content hash, which lets browsers cache the file indefinitely.
    pub hashed: bool,
}

impl File {
    /// A text as it is stored under this name. A name that ends in `.bin` means gzip.
    pub fn of_text(name: &str, text: &str, hashed: bool) -> File {
        let plain = text.as_bytes();
        let bytes = if name.ends_with(PACKED) { gzip(plain, Compression::best()) } else { plain.to_vec() };
        File { bytes: bytes.into(), hashed }
    }
}

impl Site {
    /// Adds a file that browsers must revalidate on every use.
    pub fn add(&mut self, name: &str, bytes: impl Into<Bytes>) {
        self.put(name, File { bytes: bytes.into(), hashed: false });
    }

    /// Adds a file taken from another site.
    pub fn put(&mut self, name: &str, file: File) {
        self.files.insert(name.into(), file);
    }

    /// Adds a file under `stem-HASH.extension` and returns that name.
    pub fn add_hashed(&mut self, stem: &str, extension: &str, bytes: impl Into<Bytes>) -> String {
        let bytes = bytes.into();
        let name = format!("{stem}-{}.{extension}", hash([&bytes[..]]));
        self.files.insert(name.clone(), File { bytes, hashed: true });
        name
    }

    /// Adds text files under the directory `stem-HASH` and returns that name. The hash covers all of the files.
    pub fn add_hashed_folder(&mut self, stem: &str, texts: &BTreeMap<String, String>) -> String {
        let folder = format!("{stem}-{}", hash(texts.iter().flat_map(|(name, text)| [name, text])));
        for (name, text) in texts {
            self.files.insert(format!("{folder}/{name}"), File::of_text(name, text, true));
        }
        folder
    }

    pub fn get(&self, name: &str) -> Option<&File> {
        self.files.get(name)
    }

    /// Iterates over the files in name order.
    pub fn iter(&self) -> impl Iterator<Item = (&str, &File)> {
        self.files.iter().map(|(name, file)| (name.as_str(), file))
    }
}

/// Compresses bytes with gzip.
pub fn gzip(bytes: &[u8], level: Compression) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), level);
    encoder.write_all(bytes).expect("writing to a Vec cannot fail");
    encoder.finish().expect("writing to a Vec cannot fail")
}

/// A 16-character content hash.
fn hash<T: AsRef<[u8]>>(parts: impl IntoIterator<Item = T>) -> String {
    let mut hasher = DefaultHasher::new();
    for part in parts {
        part.as_ref().hash(&mut hasher);
    }
    format!("{:016x}", hasher.finish())
}

/// The `Content-Type` for a file name.
pub(crate) fn kind(name: &str) -> &'static str {
    match name.rsplit_once('.').map_or("", |(_, extension)| extension) {
        "html" => "text/html; charset=utf-8",
        "js" | "mjs" => "text/javascript; charset=utf-8",
        "css" => "text/css; charset=utf-8",
        "wasm" => "application/wasm",
        "svg" => "image/svg+xml",
        "png" => "image/png",
        "ico" => "image/x-icon",
        "json" => "application/json",
        "webmanifest" => "application/manifest+json",
        "woff2" => "font/woff2",
        "txt" => "text/plain; charset=utf-8",
        "md" => "text/markdown; charset=utf-8",
        _ => "application/octet-stream",
    }
}
