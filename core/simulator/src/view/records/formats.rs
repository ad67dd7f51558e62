//! What older releases store differently. Releases before 2.8 had no KRaft, and get its first formats.
//!
//! Source: `MetadataVersion`, and each release's record schemas and `ZkData.scala`.

use super::field::Field;
use super::record_fields::record_type;
use kraftscope_protocol::record::MetadataRecord;
use kraftscope_protocol::release::Release;
use kraftscope_protocol::znode::{Data, Path};

/// The name of the record type that this release writes.
pub const fn record_type_in(release: Release, record: &MetadataRecord) -> &'static str {
    match *record {
        MetadataRecord::BrokerRegistrationChange { fenced: Some(fenced), .. }
            if release.is_before(Release::V3_3) =>
        {
            if fenced {
                "FenceBrokerRecord"
            } else {
                "UnfenceBrokerRecord"
            }
        }
        _ => record_type(record),
    }
}

/// A field of today's schema under its name in this release, or `None` if it was added later.
pub(super) fn field_in(release: Release, record: &MetadataRecord, field: Field) -> Option<Field> {
    let is_fencing = record_type_in(release, record) != record_type(record);
    let name = match field.name {
        "brokerId" if is_fencing => "id",
        "brokerEpoch" if is_fencing => "epoch",
        "fenced" if is_fencing || release.is_before(Release::V3_0) => return None,
        "nextProducerId" if release.is_before(Release::V3_3) => "producerIdsEnd",
        "directories" if release.is_before(Release::V3_7) => return None,
        name => name,
    };
    Some(Field { name, ..field })
}

/// Whether this release has the znode. Every simulated tree starts with the same empty ones, two of which came with
/// KIP-98 and KIP-112.
pub fn has_znode(release: Release, path: Path, data: &Data) -> bool {
    let came_later = matches!((path, data), (Path::ProducerIdBlock | Path::LogDirEvents, Data::Empty));
    !(came_later && release.is_before(Release::V1_1))
}
