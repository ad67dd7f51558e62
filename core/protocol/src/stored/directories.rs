//! The log directory of each replica of a partition (KIP-858).
//!
//! Source: `PartitionRegistration.directories`. Kafka stores a UUID per replica. This stores how often the broker's disks
//! had been replaced and which of its directories holds the replica, which keeps metadata records small.

use crate::id::{DirectoryId, NODE_LIST_CAPACITY, NodeId, NodeList};
use serde::Serialize;

/// The maximum number of log directories of a broker.
pub const MAX_LOG_DIRS: u8 = 8;
/// The number of disk replacements that a [`DiskNumber`] tells apart.
const GENERATIONS: u8 = 12;
/// The distance between the numbers of two neighbouring directories.
const DIR_STRIDE: u8 = 32;
/// The bit that marks a directory as reported by its broker.
const REPORTED: u8 = 16;
/// A log directory: 32 times its index in `log.dirs`, plus the index of the broker's successive disks, modulo 12.
///
/// The controller assumes that a new replica is in the first directory. Once the broker has reported that directory, 16
/// is added, so that the report changes the partition exactly once.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct DiskNumber(u8);

impl DiskNumber {
    /// Whether it is the first directory that the broker started with.
    pub const fn is_first(&self) -> bool {
        self.0 & !REPORTED == 0
    }

    /// The index in `log.dirs`.
    pub const fn dir(self) -> u8 {
        self.0 / DIR_STRIDE
    }

    /// The directory at this index in `log.dirs` of the same machine.
    #[must_use]
    pub(crate) const fn with_dir(self, dir: u8) -> DiskNumber {
        DiskNumber(self.0 % REPORTED + dir % MAX_LOG_DIRS * DIR_STRIDE)
    }

    /// Like [`DiskNumber::with_dir`], for a directory that the broker has reported.
    pub(crate) const fn with_reported_dir(self, dir: u8) -> DiskNumber {
        let disk = self.with_dir(dir);
        if dir == 0 { DiskNumber(disk.0 | REPORTED) } else { disk }
    }
}

impl From<DirectoryId> for DiskNumber {
    fn from(directory: DirectoryId) -> DiskNumber {
        DiskNumber((directory.number() - 1) as u8 % GENERATIONS)
    }
}

/// A set of indexes in a broker's `log.dirs`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct LogDirSet(u8);

impl LogDirSet {
    /// The empty set.
    pub const EMPTY: LogDirSet = LogDirSet(0);

    /// Whether the set is empty.
    pub const fn is_empty(&self) -> bool {
        self.0 == 0
    }

    /// Whether the set contains this index.
    pub const fn contains(self, dir: u8) -> bool {
        self.0 >> (dir % MAX_LOG_DIRS) & 1 == 1
    }

    /// This set with one more index.
    #[must_use]
    pub const fn with(self, dir: u8) -> LogDirSet {
        LogDirSet(self.0 | 1 << (dir % MAX_LOG_DIRS))
    }

    /// The indexes in either set.
    #[must_use]
    pub(crate) const fn union(self, other: LogDirSet) -> LogDirSet {
        LogDirSet(self.0 | other.0)
    }
}

/// One disk per replica, in the order of a replica list. By default every replica is on its broker's first disk.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Directories(DiskList);

type DiskList = [DiskNumber; NODE_LIST_CAPACITY as usize];

impl Directories {
    /// Every replica is on its broker's first disk.
    pub(crate) const FIRST: Directories = Directories([DiskNumber(0); NODE_LIST_CAPACITY as usize]);

    /// The directories of `replicas`, each on the disk that `disk_of` returns.
    pub(crate) fn of(replicas: &NodeList, disk_of: impl Fn(NodeId) -> DiskNumber) -> Directories {
        let mut directories = Directories::default();
        for (disk, replica) in directories.0.iter_mut().zip(replicas.iter()) {
            *disk = disk_of(replica);
        }
        directories
    }

    /// The disk of `replica`, or `None` if it is not in `replicas`, the list that these directories belong to.
    pub fn get(&self, replicas: &NodeList, replica: NodeId) -> Option<DiskNumber> {
        replicas.iter().zip(self.0).find_map(|(id, disk)| (id == replica).then_some(disk))
    }
}
