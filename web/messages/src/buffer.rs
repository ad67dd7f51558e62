//! The buffer that a message is encoded into.

use postcard::ser_flavors::Flavor;
use std::convert::Infallible;

/// Leaves room after a large file for the fields that follow it. A plain `Vec` would be exactly full, so the next byte
/// would copy a class's archive into twice the space, and WebAssembly never gives memory back.
#[derive(Default)]
pub(crate) struct Buffer(Vec<u8>);

impl Flavor for Buffer {
    type Output = Vec<u8>;
    type PushError = Infallible;
    type FinalizeError = Infallible;

    fn try_push(&mut self, byte: u8) -> Result<(), Infallible> {
        self.0.push(byte);
        Ok(())
    }

    fn try_extend(&mut self, bytes: &[u8]) -> Result<(), Infallible> {
        self.0.reserve(bytes.len() + bytes.len() / 8);
        self.0.extend_from_slice(bytes);
        Ok(())
    }

    fn finalize(self) -> Result<Vec<u8>, Infallible> {
        Ok(self.0)
    }
}
