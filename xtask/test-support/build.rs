//! Exists so that Cargo builds the build dependencies; see the manifest.
use syn as _;

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
}
