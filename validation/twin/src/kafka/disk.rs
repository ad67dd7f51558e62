//! Faults of a server's disks. Each log directory is a numbered folder inside the server's own.

use anyhow::{Context, Result};
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

/// The bytes of a record batch's base offset and length, which the length does not count.
const BATCH_PREFIX: usize = 12;

pub(super) fn log_dir(disk: &Path, index: u8) -> PathBuf {
    disk.join(format!("data{}", u32::from(index) + 1))
}

/// Puts a file in the place of a log directory, so that nothing in it can be opened.
pub(super) fn fail(dir: &Path) -> Result<()> {
    if dir.is_dir() {
        let aside = dir.with_extension("failed");
        remove(&aside)?;
        fs::rename(dir, aside)?;
    }
    Ok(fs::write(dir, "")?)
}

/// Removes a directory, whether it works or has failed.
pub(super) fn remove(dir: &Path) -> Result<()> {
    match dir.metadata() {
        Ok(metadata) if metadata.is_dir() => Ok(fs::remove_dir_all(dir)?),
        Ok(_) => Ok(fs::remove_file(dir)?),
        Err(_) => Ok(()),
    }
}

/// Truncates each partition's log to its recovery point, the offset below which Kafka knows it to be flushed. Returns
/// these offsets.
pub(super) fn discard_unflushed(disk: &Path) -> Result<BTreeMap<String, u64>> {
    let mut ends = BTreeMap::new();
    for dir in entries(disk) {
        let Ok(checkpoint) = fs::read_to_string(dir.join("recovery-point-offset-checkpoint")) else {
            continue;
        };
        let points: BTreeMap<String, u64> = checkpoint.lines().filter_map(recovery_point).collect();
        for partition in entries(&dir).filter(|path| !path.ends_with("__cluster_metadata-0") && path.is_dir())
        {
            let name = partition.file_name().unwrap_or_default().to_string_lossy().into_owned();
            let end = points.get(&name).copied().unwrap_or(0);
            for segment in entries(&partition)
                .filter(|path| path.extension().is_some_and(|extension| extension == "log"))
            {
                let bytes = fs::read(&segment).with_context(|| segment.display().to_string())?;
                fs::write(&segment, &bytes[..length_below(&bytes, end)])?;
            }
            ends.insert(name, end);
        }
    }
    Ok(ends)
}

fn entries(dir: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    fs::read_dir(dir).into_iter().flatten().flatten().map(|entry| entry.path())
}

/// Parses `TOPIC PARTITION OFFSET`.
fn recovery_point(line: &str) -> Option<(String, u64)> {
    let (partition, offset) = line.rsplit_once(' ')?;
    Some((partition.replace(' ', "-"), offset.parse().ok()?))
}

/// The length of a segment's batches that start below `end`.
fn length_below(segment: &[u8], end: u64) -> usize {
    let mut length = 0;
    while let Some((offset, rest)) = segment[length..].split_first_chunk()
        && let Some(size) = rest.first_chunk()
        && u64::from_be_bytes(*offset) < end
    {
        length = segment.len().min(length + BATCH_PREFIX + u32::from_be_bytes(*size) as usize);
    }
    length
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_segment_keeps_the_batches_below_the_recovery_point() {
        let batch = |offset: u64| [&offset.to_be_bytes()[..], &3u32.to_be_bytes(), b"abc"].concat();
        let segment = [batch(0), batch(2), batch(5)].concat();
        assert_eq!([0, 2, 5, 9].map(|end| length_below(&segment, end)), [0, 15, 30, 45]);
        assert_eq!(length_below(&segment[..43], 9), 43);
    }
}
