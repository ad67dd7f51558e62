# Runs `cargo xtask test` in CI mode, one suite per job: for pull requests, and on behalf of the deploy and nightly
# workflows.
name: test
on:
  pull_request:
  workflow_call:
    inputs:
      strict:
        description: Allow no retry of a failed browser case
        type: boolean
        default: false

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        suite: [rust, kafka, browser, dist]
    env:
      # The runner's `chromium` has no AppArmor profile, so its sandbox does not start.
      KRAFTSCOPE_BROWSER: google-chrome
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install
      - name: Allow the user namespaces that the sandboxes of WebKit and Firefox need
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - uses: actions/cache@v5
        with:
          path: |
            ~/.cargo/registry
            target/debug
            target/wasm*
          key: ${{ matrix.suite }}-${{ hashFiles('Cargo.lock', 'rust-toolchain.toml') }}
      - run: bash .ci/run --${{ matrix.suite }} ${{ inputs.strict && '--strict' || '' }}
      # A flaky case leaves evidence even when the run passes.
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.suite }}-evidence
          path: target/browser
          if-no-files-found: ignore
  clippy:
    runs-on: ${{ matrix.system }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        system: [windows-latest, macos-latest]
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install
      - run: cargo clippy --workspace --all-targets -- -D warnings
