//! Maps the number of any Apache Kafka release to the [`Release`] that simulates it.

use super::release::Release;
use crate::normalise::fold;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

/// A Kafka release that is simulated by a neighbouring release line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StandIn {
    /// The number that was asked for, such as `3.8.1`.
    pub stated: String,
    /// The release that is simulated instead.
    pub release: Release,
}

impl StandIn {
    /// The stand-in for this release number; `None` if its own line is simulated, or if it is not a release.
    pub fn of(version: &str) -> Option<StandIn> {
        let release = Release::of_version(version).ok()?;
        let is_own_line = numbers(version).starts_with(&numbers(release.name()));
        (!is_own_line).then(|| StandIn { stated: fold(version).into(), release })
    }
}

impl fmt::Display for StandIn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Kafka {} is simulated as {}, so some details may differ", self.stated, self.release)
    }
}

impl Release {
    /// The release that simulates a Kafka version, with or without its patch number: `3.8`, `3.8.1` or `0.8.2.2`.
    ///
    /// # Errors
    /// Kafka has no such release line, or it is newer than the newest simulated release.
    pub fn of_version(version: &str) -> Result<Release, String> {
        let numbers = numbers(version);
        let exists = match numbers[..] {
            [0, 7..=11] | [0, 7, 0..=2] => true,
            [0, 8 | 10, 0..=2, ref patch @ ..]
            | [0, 9 | 11, 0, ref patch @ ..]
            | [1, 0..=1, ref patch @ ..]
            | [2, 0..=8, ref patch @ ..]
            | [3, 0..=9, ref patch @ ..] => patch.len() <= 1,
            [major, minor] | [major, minor, _] => {
                major > 3 && Release::nearest(major, minor).line() == (major, minor)
            }
            _ => false,
        };
        if !exists {
            return Err(format!(
                "'{version}' is not a release; expected an Apache Kafka version from 0.7 to {}, such as 3.9 or 3.8.1",
                Release::default()
            ));
        }
        Ok(Release::nearest(numbers[0], numbers[1]))
    }

    /// The release that covers a Kafka version, or else the newest earlier release, which at least contains no fix
    /// that the version lacks. The oldest release stands in for all versions before it.
    pub fn nearest(major: u32, minor: u32) -> Release {
        match (major, minor) {
            (0, 11) | (1, 0) => Release::V1_1,
            (2, 1 | 2) => Release::V2_3,
            (2, 7) => Release::V2_8,
            wanted => {
                Release::ALL.into_iter().rfind(|release| release.line() <= wanted).unwrap_or(Release::V0_10)
            }
        }
    }

    /// The major and minor version.
    fn line(self) -> (u32, u32) {
        let numbers = numbers(self.name());
        (numbers[0], numbers[1])
    }
}

/// The parts of a dotted number. The list is empty if any part is not a number.
fn numbers(version: &str) -> Vec<u32> {
    let parts: Option<Vec<u32>> = fold(version).split('.').map(|part| part.parse().ok()).collect();
    parts.unwrap_or_default()
}
