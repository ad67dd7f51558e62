//! Reads frames and request headers from a connection.
//!
//! Invariant: memory use depends on the bytes received, not on the length that a frame declares.
//! Source: `NetworkReceive`, `RequestHeader.json`. The tagged fields of newer headers are left unparsed at the start of
//! the body.

use bytes::{Buf, Bytes};
use std::io::Read;

/// The maximum frame size in bytes. Kafka's own limit (`socket.request.max.bytes`) is 100 MB.
pub(crate) const MAX_FRAME_BYTES: u32 = 8 << 20;

/// The reason a connection was closed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Disconnect {
    /// The client disconnected, or the broker went down or refused a write with `acks=0`.
    Gone,
    /// The request is malformed or unsupported.
    Broken(String),
}

impl From<std::io::Error> for Disconnect {
    fn from(_: std::io::Error) -> Disconnect {
        Disconnect::Gone
    }
}

/// A request with a parsed header and an undecoded body.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Request {
    pub(crate) key: i16,
    pub(crate) version: i16,
    pub(crate) correlation: i32,
    /// The `client.id`, or an empty string if it is null.
    pub(crate) client: String,
    pub(crate) body: Bytes,
}

/// Reads the next frame.
pub(crate) fn read(stream: &mut impl Read) -> Result<Bytes, Disconnect> {
    let mut length = [0; 4];
    stream.read_exact(&mut length)?;
    match length {
        [0x16, 3, ..] => {
            return Err(Disconnect::Broken("TLS is not supported; set security.protocol=PLAINTEXT".into()));
        }
        [b'G', b'E', b'T', b' '] => {
            return Err(Disconnect::Broken(
                "received an HTTP request, but this port uses the Kafka protocol".into(),
            ));
        }
        _ => {}
    }
    let length = i32::from_be_bytes(length);
    let Some(length) = u32::try_from(length).ok().filter(|&length| length <= MAX_FRAME_BYTES) else {
        return Err(Disconnect::Broken(format!(
            "invalid frame size of {length} bytes; the limit is {MAX_FRAME_BYTES}"
        )));
    };
    let mut frame = Vec::new();
    stream.take(u64::from(length)).read_to_end(&mut frame)?;
    if frame.len() < length as usize { Err(Disconnect::Gone) } else { Ok(frame.into()) }
}

impl Request {
    /// Parses the request header.
    pub(crate) fn of(mut frame: Bytes) -> Result<Request, Disconnect> {
        let broken = || Disconnect::Broken("malformed request header".into());
        if frame.len() < 10 {
            return Err(broken());
        }
        let key = frame.get_i16();
        let version = frame.get_i16();
        let correlation = frame.get_i32();
        let client = match frame.get_i16() {
            -1 => String::new(),
            length => {
                let length = usize::try_from(length).ok().filter(|&length| length <= frame.len());
                let text = frame.split_to(length.ok_or_else(broken)?);
                String::from_utf8(text.into()).map_err(|_| broken())?
            }
        };
        Ok(Request { key, version, correlation, client, body: frame })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parsing_a_header_leaves_the_body() {
        let frame = [0, 0, 0, 13, 0, 3, 0, 4, 0, 0, 0, 9, 0, 1, b'x', 7, 7];
        let request = read(&mut &frame[..]).and_then(Request::of).expect("a request");
        assert_eq!((request.key, request.version, request.correlation), (3, 4, 9));
        assert_eq!((request.client.as_str(), &request.body[..]), ("x", &[7, 7][..]));
    }

    #[test]
    fn oversized_truncated_or_foreign_frames_close_the_connection() {
        assert!(matches!(read(&mut &[127, 0, 0, 0][..]), Err(Disconnect::Broken(_))));
        assert!(matches!(read(&mut &[255, 0, 0, 0][..]), Err(Disconnect::Broken(_))));
        assert!(matches!(read(&mut &b"GET / HTTP/1.1"[..]), Err(Disconnect::Broken(_))));
        assert_eq!(read(&mut &[0, 0, 0, 9, 1][..]), Err(Disconnect::Gone));
        assert!(matches!(Request::of(Bytes::from_static(&[0; 9])), Err(Disconnect::Broken(_))));
        let claims = [0, 3, 0, 4, 0, 0, 0, 9, 0, 200, b'x'];
        assert!(matches!(Request::of(Bytes::copy_from_slice(&claims)), Err(Disconnect::Broken(_))));
    }
}
