//! Downloads a Kafka release from Maven, and compiles the programs in `java/` against it.

use anyhow::{Context, Result, bail, ensure};
use kraftscope_core::mode::Mode;
use std::ffi::{OsStr, OsString};
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::Command;

/// The programs that every release needs.
const PROGRAMS: [&str; 8] =
    ["Wire", "Peek", "KafkaNode", "Tiers", "ObjectStore", "ProducerNode", "ConsumerNode", "AdminNode"];
/// The folder, beside a recording's logs, with the disk that holds the cluster's metadata.
pub(super) const METADATA_DISK: &str = "metadata";

/// An installed release of Apache Kafka.
#[derive(Clone, Debug)]
pub struct Kafka {
    /// The version of its Maven artifacts.
    pub version: &'static str,
    pub(super) folder: PathBuf,
    /// The program that prints this release's stored metadata.
    metadata_printer: &'static str,
}

impl Kafka {
    /// The version that the twin runs in this mode.
    pub fn version_for(mode: Mode) -> &'static str {
        if mode == Mode::ZooKeeper { "3.9.1" } else { "4.4.0" }
    }

    /// Installs the release for this mode below `target/twin`, unless it is there already.
    ///
    /// # Errors
    /// Fails on any system but Linux, if Maven or a JDK is missing, or if the download fails.
    pub fn install(mode: Mode) -> Result<Kafka> {
        if !cfg!(target_os = "linux") {
            bail!("the twin needs Linux; on this system, only --dry-run works");
        }
        let version = Kafka::version_for(mode);
        let sources = Path::new(env!("CARGO_MANIFEST_DIR")).join("java");
        let folder = home().join(version);
        fs::create_dir_all(&folder)?;
        let lock = File::create(folder.join("lock"))?;
        lock.lock()?;
        let pom = sources.join("pom.xml");
        once(&folder.join("downloaded-for"), std::slice::from_ref(&pom), || {
            let mut maven = Command::new("mvn");
            maven.args(["--batch-mode", "--quiet", "dependency:copy-dependencies", "--file"]).arg(&pom);
            maven.arg(format!("-Dkafka.version={version}"));
            run(maven.arg(format!("-DoutputDirectory={}", folder.join("libs").display())))
        })?;
        // `LocalTieredStorage` is in a jar of Kafka's tests, whose dependencies it does not need.
        once(&folder.join("plugins-for"), std::slice::from_ref(&pom), || {
            let classifier = if mode == Mode::ZooKeeper { "test" } else { "test-fixtures" };
            let mut maven = Command::new("mvn");
            maven.args(["--batch-mode", "--quiet", "dependency:copy", "--file"]).arg(&pom);
            maven.arg(format!("-Dkafka.version={version}"));
            maven.arg(format!("-Dartifact=org.apache.kafka:kafka-storage:{version}:jar:{classifier}"));
            run(maven.arg(format!("-DoutputDirectory={}", folder.join("plugins").display())))
        })?;
        let metadata_printer = if mode == Mode::ZooKeeper { "ZnodeTree" } else { "MetadataLog" };
        let programs = PROGRAMS
            .into_iter()
            .chain([metadata_printer])
            .chain((mode == Mode::ZooKeeper).then_some("ZooKeeperNode"));
        let programs: Vec<PathBuf> = programs.map(|name| sources.join(name).with_extension("java")).collect();
        let kafka = Kafka { version, folder, metadata_printer };
        kafka.compile(&programs, &kafka.folder)?;
        Ok(kafka)
    }

    /// Compiles another tool's Java sources against this release. Returns the class path that runs them.
    ///
    /// # Errors
    /// Fails if there is no JDK, or if the sources do not compile.
    pub fn install_tool(&self, name: &str, sources: &[PathBuf]) -> Result<OsString> {
        let folder = self.folder.join(name);
        fs::create_dir_all(&folder)?;
        let lock = File::create(folder.join("lock"))?;
        lock.lock()?;
        self.compile(sources, &folder)?;
        Ok(std::env::join_paths([self.folder.join("libs/*"), folder.join("classes")])?)
    }

    /// The metadata log or the tree at the end of the recording with these logs, in the format of `show metadata`.
    ///
    /// # Errors
    /// Fails if the run ended without an active controller or a running ZooKeeper server.
    pub fn stored_metadata(&self, logs: &Path) -> Result<String> {
        let disk = logs.join(METADATA_DISK);
        ensure!(
            disk.exists(),
            "no metadata was saved; end the script with an active controller, or with ZooKeeper running"
        );
        output(Command::new("java").arg("-cp").arg(self.class_path()).arg(self.metadata_printer).arg(disk))
    }

    fn compile(&self, sources: &[PathBuf], folder: &Path) -> Result<()> {
        once(&folder.join("compiled-for"), sources, || {
            let mut javac = Command::new("javac");
            javac.args(["-proc:none", "-nowarn", "-cp"]).arg(self.class_path());
            run(javac.arg("-d").arg(folder.join("classes")).args(sources))
        })
    }

    /// A JVM that starts quickly and stays small. If there is no class archive yet, it lists its classes in `list`.
    pub(super) fn java(&self, list: &Path) -> Command {
        let mut java = Command::new("java");
        java.args(["-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"]);
        java.args(["-Xlog:disable", "-Dorg.slf4j.simpleLogger.showDateTime=true"]);
        java.arg("-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS");
        java.arg(match self.archive() {
            archive if archive.exists() => format!("-XX:SharedArchiveFile={}", archive.display()),
            _ => format!("-XX:DumpLoadedClassList={}", list.display()),
        });
        java.arg("-cp").arg(self.class_path());
        java
    }

    /// The class archive is valid only if the path starts with `libs`.
    fn class_path(&self) -> OsString {
        let folders = ["libs/*", "classes", "plugins/*"].map(|path| self.folder.join(path).into_os_string());
        folders.join(OsStr::new(":"))
    }

    /// Archives the classes that a broker has loaded, which halves the time that later processes take to start.
    pub(super) fn archive_classes(&self, list: &Path) -> Result<()> {
        if self.archive().exists() || !list.exists() {
            return Ok(());
        }
        // The broker was killed, so the last line may be incomplete.
        let classes = fs::read_to_string(list)?;
        fs::write(list, classes.rsplit_once('\n').map_or("", |(whole, _)| whole))?;
        let mut java = Command::new("java");
        let unfinished = list.with_extension("jsa");
        java.arg("-Xshare:dump").arg(format!("-XX:SharedClassListFile={}", list.display()));
        java.arg(format!("-XX:SharedArchiveFile={}", unfinished.display()));
        run(java.arg("-cp").arg(self.folder.join("libs/*")))?;
        Ok(fs::rename(unfinished, self.archive())?)
    }

    fn archive(&self) -> PathBuf {
        self.folder.join("classes.jsa")
    }
}

/// The folder for the releases and the running clusters.
pub(super) fn home() -> PathBuf {
    let default = || Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2).map(|root| root.join("target"));
    std::env::var_os("CARGO_TARGET_DIR").map(PathBuf::from).or_else(default).unwrap_or_default().join("twin")
}

/// Does `work` unless `stamp` shows that it was done for the same `sources`.
fn once(stamp: &Path, sources: &[PathBuf], work: impl FnOnce() -> Result<()>) -> Result<()> {
    let text = sources.iter().map(fs::read_to_string).collect::<Result<String, _>>()?;
    if fs::read_to_string(stamp).is_ok_and(|before| before == text) {
        return Ok(());
    }
    work()?;
    Ok(fs::write(stamp, text)?)
}

fn run(command: &mut Command) -> Result<()> {
    output(command).map(drop)
}

fn output(command: &mut Command) -> Result<String> {
    let name = command.get_program().to_string_lossy().into_owned();
    let output = command
        .output()
        .with_context(|| format!("cannot run `{name}`; install Maven and a JDK, 25 or later"))?;
    if !output.status.success() {
        let printed = [output.stdout, output.stderr].concat();
        bail!("`{name}` failed:\n{}", String::from_utf8_lossy(&printed));
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}
