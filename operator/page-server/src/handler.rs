//! Handles HTTP requests: serves static files with suitable caching headers, and the event channel.
use crate::{Generator, Shared, site};
use hyper::body::{Body, Bytes, Frame, Incoming, SizeHint};
use hyper::header::{self, HeaderMap, HeaderValue};
use hyper::{Method, Request, Response, StatusCode};
use std::convert::Infallible;
use std::future::poll_fn;
use std::pin::Pin;
use std::task::{Context, Poll, ready};
use tokio::sync::mpsc::UnboundedReceiver;

/// The URL path of the event channel.
const EVENTS_PATH: &str = "events";
/// The maximum size of a message posted by a page, in bytes.
const MAX_MESSAGE_BYTES: usize = 1 << 20;

/// A response body.
#[derive(Debug)]
pub(crate) enum Content {
    /// A complete body, which becomes empty once it has been sent.
    Whole(Bytes),
    /// A stream of server-sent events that lasts as long as the page is open.
    Events(UnboundedReceiver<Bytes>),
}

impl Body for Content {
    type Data = Bytes;
    type Error = Infallible;

    fn poll_frame(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Infallible>>> {
        let bytes = match self.get_mut() {
            Self::Whole(bytes) => Some(std::mem::take(bytes)).filter(|bytes| !bytes.is_empty()),
            Self::Events(events) => ready!(events.poll_recv(context)),
        };
        Poll::Ready(bytes.map(|bytes| Ok(Frame::data(bytes))))
    }

    fn is_end_stream(&self) -> bool {
        matches!(self, Self::Whole(bytes) if bytes.is_empty())
    }

    fn size_hint(&self) -> SizeHint {
        match self {
            Self::Whole(bytes) => SizeHint::with_exact(bytes.len() as u64),
            Self::Events(_) => SizeHint::default(),
        }
    }
}

/// Handles one request.
pub(crate) async fn handle(
    request: Request<Incoming>,
    shared: &Shared,
) -> Result<Response<Content>, Infallible> {
    let name = request.uri().path().trim_start_matches('/').to_string();
    let method = request.method().clone();
    Ok(match (name.as_str(), method) {
        (EVENTS_PATH, _) if !is_same_origin(request.headers()) => {
            error_response(StatusCode::FORBIDDEN, "only pages from this server may use the event channel")
        }
        (EVENTS_PATH, Method::GET) => {
            let events = shared.lock().channel.join();
            respond(StatusCode::OK, Content::Events(events), "text/event-stream", "no-cache")
        }
        (EVENTS_PATH, Method::POST) => receive_message(request.into_body(), shared).await,
        (name, Method::GET | Method::HEAD) => {
            let index = if name.is_empty() || name.ends_with('/') { "index.html" } else { "" };
            file(&format!("{name}{index}"), shared).await
        }
        _ => error_response(
            StatusCode::METHOD_NOT_ALLOWED,
            "method not allowed: this server only serves files",
        ),
    })
}

async fn file(name: &str, shared: &Shared) -> Response<Content> {
    let find = || {
        let state = shared.lock();
        state.site.get(name).or(state.generated.get(name)).cloned()
    };
    let generator = shared.lock().generator.clone().filter(|generator| name.starts_with(generator.0));
    if let Some(Generator(_, generate)) = generator
        && find().is_none()
    {
        let path = name.to_owned();
        let files = tokio::task::spawn_blocking(move || generate(&path)).await;
        match files.unwrap_or_else(|error| Err(error.to_string())) {
            Ok(files) => {
                for (name, text) in files {
                    let file = site::File::of_text(&name, &text, false);
                    shared.lock().generated.put(&name, file);
                }
            }
            Err(why) => return error_response(StatusCode::INTERNAL_SERVER_ERROR, &why),
        }
    }
    let Some(file) = find() else {
        return error_response(StatusCode::NOT_FOUND, &format!("{name}: no such file"));
    };
    let cache_control = if file.hashed { "public, max-age=31536000, immutable" } else { "no-cache" };
    respond(StatusCode::OK, Content::Whole(file.bytes.clone()), site::kind(name), cache_control)
}

/// Receives a message posted by a page.
async fn receive_message(mut body: Incoming, shared: &Shared) -> Response<Content> {
    let mut text = Vec::new();
    while let Some(frame) = poll_fn(|context| Pin::new(&mut body).poll_frame(context)).await {
        let Ok(frame) = frame else {
            return error_response(StatusCode::BAD_REQUEST, "the request body is incomplete");
        };
        text.extend_from_slice(frame.data_ref().map_or(&[], |bytes| bytes));
        if text.len() > MAX_MESSAGE_BYTES {
            return error_response(StatusCode::PAYLOAD_TOO_LARGE, "the request body is larger than 1 MiB");
        }
    }
    let Ok(text) = String::from_utf8(text) else {
        return error_response(StatusCode::BAD_REQUEST, "the request body is not valid UTF-8");
    };
    if !shared.lock().channel.forward(text) {
        return error_response(StatusCode::NOT_FOUND, "the server is not accepting messages");
    }
    respond(StatusCode::NO_CONTENT, Content::Whole(Bytes::new()), "text/plain", "no-cache")
}

/// Whether a request comes from a page served by this server. Another site can reach 127.0.0.1, even through its own
/// host name (DNS rebinding), but the browser's `Host` and `Origin` headers give it away.
fn is_same_origin(headers: &HeaderMap) -> bool {
    let text = |name| headers.get(name).map(|value: &HeaderValue| value.to_str().unwrap_or_default());
    let host = text(header::HOST).unwrap_or_default();
    let name = host.rsplit_once(':').map_or(host, |(name, _)| name);
    let origin = text(header::ORIGIN);
    ["127.0.0.1", "localhost"].contains(&name)
        && origin.is_none_or(|origin| origin.strip_prefix("http://") == Some(host))
}

fn error_response(status: StatusCode, why: &str) -> Response<Content> {
    respond(status, Content::Whole(format!("{why}\n").into()), "text/plain; charset=utf-8", "no-cache")
}

fn respond(
    status: StatusCode,
    content: Content,
    kind: &'static str,
    cache_control: &'static str,
) -> Response<Content> {
    let mut response = Response::new(content);
    *response.status_mut() = status;
    let headers = [
        (header::CONTENT_TYPE, kind),
        (header::CACHE_CONTROL, cache_control),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ];
    response.headers_mut().extend(headers.map(|(name, value)| (name, HeaderValue::from_static(value))));
    response
}
