//! Former names of public items, grouped by the top-level module that defines them.
//!
//! Each is re-exported from the module where it used to be, so existing programs still compile.

pub(crate) mod root {
    /// The former name of [`Handle`](crate::Handle).
    #[deprecated(note = "renamed to Handle")]
    pub type Hand = crate::Handle;

    /// The former name of [`Notification`](crate::Notification).
    #[deprecated(note = "renamed to Notification")]
    pub type News = crate::Notification;
}

pub(crate) mod progress {
    /// The former name of [`Progress`](crate::progress::Progress).
    #[deprecated(note = "renamed to Progress")]
    pub type Look = crate::progress::Progress;

    /// The former name of [`Cursor`](crate::progress::Cursor).
    #[deprecated(note = "renamed to Cursor")]
    pub type Known = crate::progress::Cursor;
}

pub(crate) mod request_log {
    /// The former name of [`ClientRequest`](crate::request_log::ClientRequest).
    #[deprecated(note = "renamed to ClientRequest")]
    pub type Asked = crate::request_log::ClientRequest;

    /// The former name of [`CompletedRequest`](crate::request_log::CompletedRequest).
    #[deprecated(note = "renamed to CompletedRequest")]
    pub type Answered = crate::request_log::CompletedRequest;
}
