//! Exists so that Cargo builds the build dependencies; see the manifest.
fn main() {
    println!("cargo::rerun-if-changed=build.rs");
}
