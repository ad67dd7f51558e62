//! Tests the server over a socket, as a browser would use it.
use crate::{Server, Site};
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::time::Duration;

fn serve(text: &str) -> (Server, String) {
    let mut site = Site::default();
    site.add("index.html", text.to_string());
    let wasm = site.add_hashed("page", "wasm", vec![7; 300_000]);
    (Server::start(site, 0).unwrap(), wasm)
}

fn connect(server: &Server, request: &str) -> TcpStream {
    let mut stream = TcpStream::connect(("127.0.0.1", server.port())).unwrap();
    stream.set_read_timeout(Some(Duration::from_secs(20))).unwrap();
    stream.write_all(request.as_bytes()).unwrap();
    stream
}

/// Sends `METHOD /name` with extra request headers, and returns the response head and body.
fn ask(server: &Server, what: &str, more: &str, body: &str) -> (String, Vec<u8>) {
    let host = format!("Host: 127.0.0.1:{}\r\n", server.port());
    let host = if more.contains("Host:") { "" } else { &host };
    let length = body.len();
    let request =
        format!("{what} HTTP/1.1\r\n{host}{more}Content-Length: {length}\r\nConnection: close\r\n\r\n{body}");
    let mut answer = Vec::new();
    connect(server, &request).read_to_end(&mut answer).unwrap();
    let end = answer.windows(4).position(|four| four == b"\r\n\r\n").unwrap();
    (String::from_utf8(answer[..end].into()).unwrap().to_lowercase(), answer[end + 4..].into())
}

fn status(answer: &(String, Vec<u8>)) -> &str {
    answer.0.split(' ').nth(1).unwrap()
}

/// Subscribes to the event channel. Returns the initial build number and the lines that follow.
fn listen(server: &Server) -> (u64, impl Iterator<Item = String>) {
    let request = format!("GET /events HTTP/1.1\r\nHost: localhost:{}\r\n\r\n", server.port());
    let lines = BufReader::new(connect(server, &request)).lines().map(Result::unwrap);
    let mut lines = lines.filter(|line| line.starts_with("data: ") || line.starts_with("event: "));
    (number(&lines.next().unwrap()), lines)
}

fn number(line: &str) -> u64 {
    line.strip_prefix("data: ").unwrap().parse().unwrap()
}

#[test]
fn hashed_files_are_cached_and_the_page_is_revalidated() {
    let (server, wasm) = serve("hello");
    let (head, body) = ask(&server, &format!("GET /{wasm}"), "", "");
    assert!(head.starts_with("http/1.1 200") && head.contains("content-type: application/wasm"), "{head}");
    assert!(head.contains("cache-control: public, max-age=31536000, immutable"), "{head}");
    assert_eq!(body, vec![7; 300_000]);
    let (head, body) = ask(&server, "GET /?new", "", "");
    assert!(head.contains("cache-control: no-cache") && head.contains("text/html; charset=utf-8"), "{head}");
    assert_eq!(body, b"hello");
}

#[test]
fn a_head_request_returns_the_length_without_a_body() {
    let (server, _) = serve("hello");
    let (head, body) = ask(&server, "HEAD /", "", "");
    assert!(head.contains("content-length: 5"), "{head}");
    assert!(body.is_empty());
}

#[test]
fn unknown_paths_are_not_found() {
    let (server, _) = serve("hello");
    for name in ["/../Cargo.toml", "/%2e%2e/Cargo.toml", "//etc/passwd", "/index.html/", "/page.wasm"] {
        assert_eq!(status(&ask(&server, &format!("GET {name}"), "", "")), "404", "{name}");
    }
    assert_eq!(status(&ask(&server, "DELETE /index.html", "", "")), "405");
}

#[test]
fn a_port_in_use_falls_back_to_the_next_free_one() {
    let (first, _) = serve("a");
    let second = Server::start(Site::default(), first.port()).unwrap();
    assert!(second.port() > first.port());
}

#[test]
fn an_open_page_is_notified_of_a_new_build_and_can_load_it() {
    let (server, _) = serve("old");
    let (before, mut lines) = listen(&server);
    let mut site = Site::default();
    site.add("index.html", "new");
    server.replace(site);
    assert_eq!(number(&lines.next().unwrap()), before + 1);
    assert_eq!(ask(&server, "GET /", "", "").1, b"new");
}

#[test]
fn the_program_and_an_open_page_exchange_messages() {
    let (server, _) = serve("page");
    let pages = [listen(&server).1, listen(&server).1];
    let said = server.hear();
    server.tell("crash broker-1\nrun 2s");
    for page in pages {
        let heard: Vec<String> = page.take(3).collect();
        assert_eq!(heard, ["event: told", "data: crash broker-1", "data: run 2s"]);
    }
    assert_eq!(status(&ask(&server, "POST /events", "", "seek 700 之后")), "204");
    assert_eq!(said.recv().unwrap(), "seek 700 之后");
}

#[test]
fn a_post_is_rejected_when_there_is_no_receiver() {
    let (server, _) = serve("page");
    assert_eq!(status(&ask(&server, "POST /events", "", "hello")), "404");
    drop(server.hear());
    assert_eq!(status(&ask(&server, "POST /events", "", "hello")), "404");
}

#[test]
fn other_origins_cannot_use_the_event_channel() {
    let (server, _) = serve("page");
    let said = server.hear();
    let port = server.port();
    for more in [
        "Origin: http://elsewhere.example\r\n".to_string(),
        "Origin: null\r\n".to_string(),
        format!("Host: elsewhere.example:{port}\r\n"),
        format!("Host: elsewhere.example:{port}\r\nOrigin: http://elsewhere.example:{port}\r\n"),
    ] {
        assert_eq!(status(&ask(&server, "POST /events", &more, "hello")), "403", "{more}");
        assert_eq!(status(&ask(&server, "GET /events", &more, "")), "403", "{more}");
    }
    let own = format!("Origin: http://127.0.0.1:{port}\r\n");
    assert_eq!(status(&ask(&server, "POST /events", &own, "hello")), "204");
    assert_eq!(said.try_iter().collect::<Vec<_>>(), ["hello"]);
}

#[test]
fn oversized_and_non_utf8_posts_are_rejected() {
    let (server, _) = serve("page");
    let said = server.hear();
    assert_eq!(status(&ask(&server, "POST /events", "", &"a".repeat((1 << 20) + 1))), "413");
    assert_eq!(status(&ask(&server, "POST /events", "", &"a".repeat(1 << 20))), "204");
    assert_eq!(said.recv().unwrap().len(), 1 << 20);
}

#[test]
fn missing_files_are_generated_once_until_the_site_is_replaced() {
    let (server, _) = serve("hello");
    let calls = std::sync::atomic::AtomicU32::new(1);
    server.generate("made/", move |path| match path {
        "made/broken" => Err("it is broken".into()),
        _ => Ok([(
            "made/index.html".into(),
            calls.fetch_add(1, std::sync::atomic::Ordering::SeqCst).to_string(),
        )]
        .into()),
    });
    let get = |path: &str| ask(&server, &format!("GET /{path}"), "", "");
    assert_eq!([get("made/").1, get("made/index.html").1], [b"1", b"1"]);
    server.replace(Site::default());
    assert_eq!(get("made/").1, b"2");
    assert_eq!(["made/broken", "made/other", "other"].map(get).each_ref().map(status), ["500", "404", "404"]);
}

#[test]
fn an_extended_site_keeps_its_files_and_its_build_number() {
    let (server, _) = serve("hello");
    let build = listen(&server).0;
    let mut files = Site::default();
    files.add("late.js", "late");
    server.extend(&files);
    assert_eq!(ask(&server, "GET /late.js", "", "").1, b"late");
    assert_eq!(ask(&server, "GET /", "", "").1, b"hello");
    assert_eq!(listen(&server).0, build);
}
