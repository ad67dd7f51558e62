//! Debian's nginx with its stock settings and MIME types, serving the page on a loopback port.
use crate::process::{ChildProcess, TempDir};
use crate::webdriver::TIMEOUT;
use anyhow::{Result, ensure};
use page_server::Site;
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};
use xtask::shell;

const PROGRAM: &str = "usr/sbin/nginx";
const STOCK_CONFIG: &str = "etc/nginx/nginx.conf";
const STOCK_TYPES: &str = "etc/nginx/mime.types";
/// The directives that name the system's own account, files and sites.
const SYSTEM_DIRECTIVES: [&str; 5] = ["user", "pid", "error_log", "access_log", "include"];

/// Returns the root of nginx's files. Installing the packages instead would start a server on port 80.
pub(crate) fn unpack() -> Result<PathBuf> {
    xtask::install::unpack("nginx", &["nginx", "nginx-common"])
}

/// A running nginx. It stops when it is dropped.
#[derive(Debug)]
pub(crate) struct Nginx {
    _process: ChildProcess,
    _folder: TempDir,
    address: SocketAddr,
}

impl Nginx {
    /// Serves the site from a subfolder. `root` is the result of [`unpack`].
    pub(crate) fn start(root: &Path, site: &Site) -> Result<Self> {
        let folder = TempDir::new()?;
        for (name, file) in site.iter() {
            shell::write(&folder.path().join("html/kafka").join(name), &file.bytes)?;
        }
        // nginx cannot pick a free port itself.
        let address = TcpListener::bind(("127.0.0.1", 0))?.local_addr()?;
        shell::write(
            &folder.path().join("nginx.conf"),
            config(&shell::read(&root.join(STOCK_CONFIG))?, address)?,
        )?;
        shell::write(&folder.path().join("mime.types"), shell::read(&root.join(STOCK_TYPES))?)?;
        let mut command = Command::new(root.join(PROGRAM));
        command.arg("-p").arg(folder.path()).args(["-c", "nginx.conf"]);
        let mut process = ChildProcess::quiet(&mut command)?;
        let until = Instant::now() + TIMEOUT;
        while TcpStream::connect(address).is_err() {
            ensure!(
                !process.has_ended() && Instant::now() < until,
                "nginx did not start: {:?}",
                shell::output(command.arg("-t").stderr(std::process::Stdio::piped()))
            );
            std::thread::sleep(Duration::from_millis(25));
        }
        Ok(Self { _process: process, _folder: folder, address })
    }

    /// Ends in a slash.
    pub(crate) fn url(&self) -> String {
        format!("http://{}/kafka/", self.address)
    }
}

/// The stock configuration for one process that writes only to its own folder, with a server like Debian's default site.
fn config(stock: &str, address: SocketAddr) -> Result<String> {
    let mut config = String::from("daemon off;\nmaster_process off;\npid nginx.pid;\nerror_log stderr;\n");
    for line in stock.lines() {
        let directive = line.split_whitespace().next().unwrap_or_default();
        ensure!(
            !["server", "server{", "listen"].contains(&directive),
            "{STOCK_CONFIG} defines a server, so it is not Debian's stock file"
        );
        if !SYSTEM_DIRECTIVES.contains(&directive) {
            config.extend([line, "\n"]);
        }
        if directive == "http" {
            config.extend(
                ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
                    .map(|module| format!("{module}_temp_path temp;\n")),
            );
            config += "include mime.types;\naccess_log off;\n";
            config += &format!(
                "server {{ listen {address}; root html; location / {{ try_files $uri $uri/ =404; }} }}\n"
            );
        }
    }
    Ok(config)
}
