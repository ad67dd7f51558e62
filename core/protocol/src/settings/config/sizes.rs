//! Record sizes, and the defaults that depend on them.
//!
//! In a run that sets no record size, every record takes one byte, and the size limits default to numbers small enough
//! to watch: `batch.size` is 16, so a batch has 16 records. Setting `kraftscope.record.bytes` gives records their real
//! sizes and switches those defaults to Kafka's.
//! Source: `ProducerConfig`, `ConsumerConfig`, `ReplicationConfigs`, `LogConfig`, `MetadataLogConfig`, `QuorumConfig`.

use super::{Setting, Settings, Value, find};

/// The key of the setting that gives records a size: the bytes in the value of each.
pub const RECORD_BYTES: &str = "kraftscope.record.bytes";

/// The average size that is assumed for a record of the metadata log, with its share of a batch header.
const METADATA_RECORD_BYTES: u32 = 100;

/// Kafka's defaults for the settings whose default is different for one-byte records.
const KAFKA_DEFAULTS: [(&str, u64); 7] = [
    ("batch.size", 16_384),
    ("replica.fetch.max.bytes", 1 << 20),
    ("max.partition.fetch.bytes", 1 << 20),
    ("log.segment.bytes", 1 << 30),
    ("controller.quorum.fetch.snapshot.max.bytes", 1 << 20),
    ("metadata.log.max.record.bytes.between.snapshots", 20 << 20),
    ("metadata.max.retention.bytes", 100 << 20),
];

impl Settings {
    /// Whether records have real sizes. Otherwise each takes one byte.
    pub const fn has_record_sizes(&self) -> bool {
        self.record_bytes > 0
    }

    /// The default of `setting` for this release and this kind of records.
    pub fn default_of(&self, setting: &Setting) -> Value {
        let usual = || (setting.read)(&Settings::defaults(self.release, self.semantics));
        self.real_default(setting).unwrap_or_else(usual)
    }

    /// Kafka's default of `setting`, if it applies and differs from the one for one-byte records.
    pub(super) fn real_default(&self, setting: &Setting) -> Option<Value> {
        let real = KAFKA_DEFAULTS.iter().find(|(key, _)| self.has_record_sizes() && *key == setting.key);
        real.map(|&(_, bytes)| Value::Number(bytes))
    }

    /// Sets the record size. The size limits that are at their default move to the default for the new kind of records.
    pub fn set_record_bytes(&mut self, bytes: u32) {
        let before = *self;
        self.record_bytes = bytes;
        for setting in KAFKA_DEFAULTS.iter().filter_map(|(key, _)| find(key)) {
            if (setting.read)(&before) == before.default_of(setting) {
                (setting.write)(self, self.default_of(setting));
            }
        }
    }

    /// How many records of the metadata log a size limit allows.
    pub(crate) const fn metadata_records(&self, bytes: u32) -> u32 {
        if self.has_record_sizes() { bytes.div_ceil(METADATA_RECORD_BYTES) } else { bytes }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn setting_a_record_size_changes_only_the_defaults() {
        let mut settings = Settings::default();
        assert_eq!(settings.set("log.segment.bytes", "7"), Ok(()));
        assert_eq!(settings.set(RECORD_BYTES, "100"), Ok(()));
        assert_eq!((settings.batch_records, settings.log_segment_records), (16_384, 7));
        assert_eq!(settings.set("max.partition.fetch.bytes", "100"), Ok(()));
        let changed =
            [(RECORD_BYTES, "100"), ("log.segment.bytes", "7"), ("max.partition.fetch.bytes", "100")];
        assert_eq!(settings.changed(), changed.map(|(key, value)| (key, value.into())));
        assert_eq!(settings.set(RECORD_BYTES, "0"), Ok(()));
        assert_eq!((settings.batch_records, settings.log_segment_records), (16, 7));
    }
}
