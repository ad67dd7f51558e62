//! Prints the files of the catalogues as one JSON object, for `cargo xtask`, which links no kraftscope crate.

fn main() -> Result<(), String> {
    let files = kraftscope_worker::catalog_files()?;
    serde_json::to_writer(std::io::BufWriter::new(std::io::stdout().lock()), &files)
        .map_err(|error| error.to_string())
}
