//! The compression codecs of a record batch.
//!
//! Invariant: unpacking stops shortly after the limit, whatever size the input claims or expands to.
//! Source: `CompressionType`, `Lz4BlockInputStream`, snappy-java's `SnappyInputStream`.

use ruzstd::decoding::{BlockDecodingStrategy, FrameDecoder};
use ruzstd::encoding::{CompressionLevel, compress_to_vec};
use std::borrow::Cow;
use std::io::{Read, Write};

/// The start of snappy-java's framing, which two version numbers and a list of blocks follow. Other clients send a single
/// block without framing.
const SNAPPY_MAGIC: &[u8] = b"\x82SNAPPY\0";

/// A codec, numbered as in the attributes of a batch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Codec {
    None,
    Gzip,
    Snappy,
    Lz4,
    Zstd,
}

/// Why data could not be unpacked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum UnpackError {
    Corrupt,
    TooLarge,
}

impl Codec {
    pub(crate) const ALL: [Codec; 5] = [Codec::None, Codec::Gzip, Codec::Snappy, Codec::Lz4, Codec::Zstd];

    /// The codec that a topic's `compression.type` names. `None` for `producer`, which keeps each batch's own.
    pub(crate) fn of_topic(compression_type: &str) -> Option<Codec> {
        let names = ["uncompressed", "gzip", "snappy", "lz4", "zstd"];
        Some(Codec::ALL[names.iter().position(|name| *name == compression_type)?])
    }

    /// Decompresses data that may expand to `limit` bytes.
    pub(crate) fn unpack(self, packed: &[u8], limit: usize) -> Result<Cow<'_, [u8]>, UnpackError> {
        let plain = match self {
            Codec::None => return Ok(Cow::Borrowed(packed)),
            Codec::Gzip => read(flate2::read::MultiGzDecoder::new(packed), limit)?,
            Codec::Snappy => unpack_snappy(packed, limit)?,
            Codec::Lz4 => read(lz4_flex::frame::FrameDecoder::new(packed), limit)?,
            Codec::Zstd => unpack_zstd(packed, limit)?,
        };
        if plain.len() > limit { Err(UnpackError::TooLarge) } else { Ok(Cow::Owned(plain)) }
    }

    /// Compresses data. Returns `None` if the codec fails.
    pub(crate) fn pack(self, plain: &[u8]) -> Option<Vec<u8>> {
        match self {
            Codec::None => Some(plain.to_vec()),
            Codec::Gzip => {
                let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
                encoder.write_all(plain).and_then(|()| encoder.finish()).ok()
            }
            Codec::Snappy => snap::raw::Encoder::new().compress_vec(plain).ok(),
            Codec::Lz4 => {
                let mut encoder = lz4_flex::frame::FrameEncoder::new(Vec::new());
                encoder.write_all(plain).ok().and_then(|()| encoder.finish().ok())
            }
            Codec::Zstd => Some(compress_to_vec(plain, CompressionLevel::Fastest)),
        }
    }
}

/// Reads at most one byte more than `limit`.
fn read(decoder: impl Read, limit: usize) -> Result<Vec<u8>, UnpackError> {
    let mut plain = Vec::new();
    decoder.take(limit as u64 + 1).read_to_end(&mut plain).map_err(|_| UnpackError::Corrupt)?;
    Ok(plain)
}

fn unpack_snappy(packed: &[u8], limit: usize) -> Result<Vec<u8>, UnpackError> {
    let block = |block: &[u8], limit: usize| match snap::raw::decompress_len(block) {
        Ok(length) if length > limit => Err(UnpackError::TooLarge),
        _ => snap::raw::Decoder::new().decompress_vec(block).map_err(|_| UnpackError::Corrupt),
    };
    let Some(framed) = packed.strip_prefix(SNAPPY_MAGIC) else { return block(packed, limit) };
    let mut left = framed.get(8..).ok_or(UnpackError::Corrupt)?;
    let mut plain = Vec::new();
    while !left.is_empty() {
        let split = left
            .split_first_chunk()
            .and_then(|(length, rest)| rest.split_at_checked(u32::from_be_bytes(*length) as usize));
        let (next, rest) = split.ok_or(UnpackError::Corrupt)?;
        plain.extend(block(next, limit - plain.len())?);
        left = rest;
    }
    Ok(plain)
}

/// The streaming decoder is not used, because it buffers as much as the frame's header asks for.
fn unpack_zstd(mut packed: &[u8], limit: usize) -> Result<Vec<u8>, UnpackError> {
    let mut plain = Vec::new();
    while !packed.is_empty() && plain.len() <= limit {
        let mut frame = FrameDecoder::new();
        frame.init(&mut packed).map_err(|_| UnpackError::Corrupt)?;
        let enough = BlockDecodingStrategy::UptoBytes(limit - plain.len() + 1);
        if !frame.decode_blocks(&mut packed, enough).map_err(|_| UnpackError::Corrupt)? {
            return Err(UnpackError::TooLarge);
        }
        plain.extend(frame.collect().unwrap_or_default());
    }
    Ok(plain)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_codec_stops_at_the_limit() {
        let plain = vec![7; 600_000];
        for codec in &Codec::ALL[1..] {
            let packed = codec.pack(&plain).expect("compressed");
            assert_eq!(codec.unpack(&packed, plain.len()).as_deref(), Ok(&plain[..]), "{codec:?}");
            for limit in [0, 1000, plain.len() - 1] {
                assert_eq!(codec.unpack(&packed, limit), Err(UnpackError::TooLarge), "{codec:?}");
            }
            assert_eq!(
                codec.unpack(&packed[..packed.len() / 2], plain.len()),
                Err(UnpackError::Corrupt),
                "{codec:?}"
            );
        }
    }

    /// Source: snappy-java's `SnappyOutputStream`, which the Java client uses.
    #[test]
    fn the_limit_covers_all_blocks_of_framed_snappy() {
        let block = Codec::Snappy.pack(b"hello").expect("compressed");
        let block = [&(block.len() as u32).to_be_bytes()[..], &block].concat();
        let framed = [SNAPPY_MAGIC, &[0, 0, 0, 1, 0, 0, 0, 1], &block, &block].concat();
        assert_eq!(Codec::Snappy.unpack(&framed, 10).as_deref(), Ok(&b"hellohello"[..]));
        assert_eq!(Codec::Snappy.unpack(&framed, 9), Err(UnpackError::TooLarge));
    }
}
