//! The programs that some tests need besides Rust: how to check each, and how to get it.
use crate::programs::{PYTHON, output, require_program, require_version};
use crate::{apt, browsers};

/// A program that may be missing, too old or unable to start.
#[derive(Debug, Clone, Copy)]
pub struct Prerequisite {
    /// What cannot run without it.
    pub needed_by: &'static str,
    probe: fn() -> Result<(), String>,
    remedy: &'static str,
    /// Its Debian packages. A language's runtime has none here, because people manage its versions themselves.
    packages: &'static [&'static str],
}

impl Prerequisite {
    pub const NODE: Self = Self {
        needed_by: "the JavaScript checks, and the tests that use npm packages",
        probe: check_node,
        remedy: "Install a current Node.js with npm",
        packages: &[],
    };
    pub const CHROMIUM: Self = Self {
        needed_by: "the browser tests",
        probe: || browsers::Chromium::find().map(drop),
        remedy: "Install Chromium or Chrome and a matching chromedriver; see \"Browsers\" in CONTRIBUTING.md",
        packages: &["chromium", "chromium-driver"],
    };
    pub const CHINESE_FONT: Self = Self {
        needed_by: "drawing Chinese text in the browser",
        probe: check_chinese_font,
        remedy: "Install Noto Sans CJK (Debian: fonts-noto-cjk)",
        packages: &["fontconfig", "fonts-noto-cjk"],
    };
    pub const FIREFOX: Self = Self {
        needed_by: "the cases in Firefox",
        probe: browsers::check_firefox,
        remedy: "Install a current Firefox, or set KRAFTSCOPE_FIREFOX to its path",
        packages: &["firefox-esr"],
    };
    pub const WEBKIT: Self = Self {
        needed_by: "the cases in WebKit",
        probe: || require_program("WebKitWebDriver").and(require_program("Xvfb")).map(drop),
        remedy: "On Linux, install WebKitGTK's driver and Xvfb (Debian: webkit2gtk-driver and xvfb)",
        packages: &["webkit2gtk-driver", "xvfb"],
    };
    pub const APT: Self = Self {
        needed_by: "the case on nginx",
        probe: || require_program("apt-get").map(drop),
        remedy: "It needs Debian or Ubuntu",
        packages: &[],
    };
    pub const JAVA: Self = Self {
        needed_by: "the tests with Kafka's Java client and tools, the twin and lockstep",
        probe: check_java,
        remedy: "Put a current JDK and Maven on PATH",
        packages: &[],
    };
    pub const PYTHON: Self = Self {
        needed_by: "the tests with kafka-python and pytest",
        probe: check_python,
        remedy: "Install a current Python with its venv module (Debian: python3-venv)",
        packages: &[],
    };
    pub const KCAT: Self = Self {
        needed_by: "the tests with kcat",
        probe: || output(&require_program("kcat")?, &["-V"]).map(drop),
        remedy: "Install kcat",
        packages: &["kcat"],
    };

    /// Checks that the program is usable.
    ///
    /// # Errors
    /// The error names the problem and its remedy.
    pub fn check(&self) -> Result<(), String> {
        (self.probe)().map_err(|problem| self.with_remedy(&problem))
    }

    /// A problem with the program, followed by its remedy.
    pub fn with_remedy(&self, problem: &str) -> String {
        format!("{problem}. {}.", self.remedy)
    }

    /// Tries to install those that are not usable. Returns the ones that still are not, each with its error.
    pub fn install(wanted: &[Self]) -> Vec<(Self, String)> {
        let with_error = |it: &Self| Some((*it, it.check().err()?));
        let unusable: Vec<_> = wanted.iter().filter_map(with_error).collect();
        if !apt::install(&unusable.iter().map(|(it, _)| it.packages).collect::<Vec<_>>()) {
            return unusable;
        }
        unusable.iter().filter_map(|(it, _)| with_error(it)).collect()
    }
}

fn check_node() -> Result<(), String> {
    require_version(&require_program("node")?, "--version", "26")?;
    require_program("npm").map(drop)
}

/// Systems other than Linux ship with a Chinese font.
fn check_chinese_font() -> Result<(), String> {
    if cfg!(target_os = "linux")
        && output(&require_program("fc-list")?, &[":lang=zh-cn", "family"])?.is_empty()
    {
        return Err("no Chinese font was found".into());
    }
    Ok(())
}

fn check_java() -> Result<(), String> {
    for program in ["java", "javac"] {
        require_version(&require_program(program)?, "-version", "25")?;
    }
    require_program("mvn")?;
    if !env!("CARGO_MANIFEST_DIR").is_ascii() {
        let settings = output(&require_program("java")?, &["-XshowSettings:properties", "-version"])?;
        if settings.contains("sun.jnu.encoding = ANSI_X3.4") {
            return Err("Java cannot read this clone's path in an ASCII locale: set LC_ALL=C.UTF-8".into());
        }
    }
    Ok(())
}

fn check_python() -> Result<(), String> {
    let python = require_program(PYTHON)?;
    require_version(&python, "--version", "3.15")?;
    output(&python, &["-c", "import ensurepip, venv"]).map(drop)
}
