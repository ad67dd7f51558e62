//! A Kafka error code with an optional message.
//!
//! Source: `ApiError`.

use super::super::text;
use kafka_protocol::protocol::StrBytes;

/// Messages quote the request, and must fit a string with a 16-bit length.
const MAX_MESSAGE_BYTES: usize = i16::MAX as usize;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::api) struct ApiError {
    code: i16,
    why: Option<String>,
}

impl ApiError {
    pub(in crate::api) fn new(code: i16, why: impl Into<String>) -> ApiError {
        let mut why = why.into();
        why.truncate(why.floor_char_boundary(MAX_MESSAGE_BYTES));
        ApiError { code, why: Some(why) }
    }
}

/// An error without a message.
impl From<i16> for ApiError {
    fn from(code: i16) -> ApiError {
        ApiError { code, why: None }
    }
}

/// The error code and error message fields of a response.
pub(in crate::api) fn error_fields<T>(outcome: Result<T, ApiError>) -> (i16, Option<StrBytes>) {
    match outcome {
        Ok(_) => (0, None),
        Err(ApiError { code, why }) => (code, why.as_deref().map(text)),
    }
}
