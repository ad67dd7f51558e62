//! A Kafka error code with an optional message.
//!
//! Source: `ApiError`.

use super::super::text;
use kafka_protocol::error::ResponseError;
use kafka_protocol::protocol::StrBytes;

/// Messages quote the request, and must fit a string with a 16-bit length.
const MAX_MESSAGE_BYTES: usize = i16::MAX as usize;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::api) struct ApiError {
    code: ResponseError,
    message: Option<String>,
}

impl ApiError {
    pub(in crate::api) fn new(code: ResponseError, message: impl Into<String>) -> ApiError {
        let mut message = message.into();
        message.truncate(message.floor_char_boundary(MAX_MESSAGE_BYTES));
        ApiError { code, message: Some(message) }
    }
}

/// An error without a message.
impl From<ResponseError> for ApiError {
    fn from(code: ResponseError) -> ApiError {
        ApiError { code, message: None }
    }
}

/// The error code and error message fields of a response.
pub(in crate::api) fn error_fields<T>(outcome: Result<T, ApiError>) -> (i16, Option<StrBytes>) {
    match outcome {
        Ok(_) => (0, None),
        Err(ApiError { code, message }) => (code.code(), message.as_deref().map(text)),
    }
}
