//! Opens the user's browser.
use std::env::var_os;

/// Opens `url` in the user's browser. Returns `false` if there is no browser, in which case the user has to open the
/// printed address.
pub fn open_browser(url: &str) -> bool {
    // Without a display, a text-mode browser would take over the terminal and hide the program's output.
    let has_screen = cfg!(any(target_os = "macos", windows))
        || ["DISPLAY", "WAYLAND_DISPLAY", "WSL_DISTRO_NAME"].iter().any(|name| var_os(name).is_some());
    has_screen && open::that_detached(url).is_ok()
}
