# Publishes a tag as a release: the single file, an archive of the site, and the command for each system. If the
# repository variable KRAFTSCOPE_URL has the address of a hosted copy, share links point there.
name: release
on:
  push:
    tags: ['**']
  workflow_dispatch:
    inputs:
      tag:
        description: The release's new tag, such as v0.2.0
        required: true

permissions:
  contents: read

env:
  TAG: ${{ inputs.tag || github.ref_name }}

defaults:
  run:
    shell: bash

jobs:
  # GitHub may refuse to let a workflow tag a commit that is no longer the head of a branch, so a manual run creates its
  # tag before the long build. A tag that a workflow pushes starts no other run.
  tag:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v6
      - name: Check the tag, and create it if it is new
        run: sh .github/check-tag.sh "$TAG" --create
  page:
    needs: tag
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
      - uses: ./.github/actions/toolchains
      - name: Build dist, and run the smoke tests on it
        run: cargo xtask test --dist
        env:
          KRAFTSCOPE_BROWSER: google-chrome
          KRAFTSCOPE_SUDO: 'yes'
          KRAFTSCOPE_URL: ${{ vars.KRAFTSCOPE_URL }}
      - name: Pack the site
        run: |
          mkdir -p target/assets
          cp dist/kraftscope.html target/assets/
          cd dist
          zip -q -r ../target/assets/kraftscope-site.zip .
      - uses: actions/upload-artifact@v7
        with:
          name: page
          path: target/assets
          if-no-files-found: error
  command:
    needs: page
    runs-on: ${{ matrix.system }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        # With a static C runtime, the command also starts on older Linux systems, and on Windows without Visual C++.
        # Linux uses musl, because a static glibc would bring the conditions of the LGPL.
        include:
          - name: linux-x86_64
            system: ubuntu-24.04
            target: x86_64-unknown-linux-musl
          - name: macos-arm64
            system: macos-latest
            target: aarch64-apple-darwin
          - name: windows-x86_64
            system: windows-latest
            target: x86_64-pc-windows-msvc
            flags: -C target-feature=+crt-static
    env:
      ARCHIVE: kraftscope-${{ matrix.name }}
      RUSTFLAGS: ${{ matrix.flags }}
      TRIPLE: ${{ matrix.target }}
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install
      - run: rustup target add "$TRIPLE"
      - uses: actions/download-artifact@v8
        with:
          name: page
          path: cli/page
      # Without a path to read the page from, cli/build.rs embeds the one in cli/page.
      - name: Build the command with the page in it
        run: >
          cargo build --locked --release --package kraftscope-cli --target "$TRIPLE"
          --config 'env.KRAFTSCOPE_PAGE.value=""' --config env.KRAFTSCOPE_PAGE.relative=false
      - name: Check that it runs a scenario and serves the page
        run: |
          rm -r cli/page
          cd "target/$TRIPLE/release"
          ./kraftscope run --beats ../../../web/compare/leader-crash.txt
          ./kraftscope open --no-browser --port 18080 &
          trap 'kill $!' EXIT
          curl --fail --silent --retry 5 --retry-connrefused --output page.html http://127.0.0.1:18080/
          grep -q kraftscopeWorker page.html
      - name: Add the notice of musl, which is not a crate
        if: runner.os == 'Linux'
        run: |
          sudo apt-get update && sudo apt-get install --yes musl
          cp /usr/share/doc/musl/copyright "target/$TRIPLE/release/LICENSE-musl.txt"
      - name: Pack the command
        run: |
          mkdir -p target/assets
          cp LICENSE static/LICENSES.txt "target/$TRIPLE/release/"
          cd "target/$TRIPLE/release"
          if [ "$RUNNER_OS" = Windows ]; then
            7z a "../../assets/$ARCHIVE.zip" kraftscope.exe LICENSE*
          else
            tar -czf "../../assets/$ARCHIVE.tar.gz" kraftscope LICENSE*
          fi
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.name }}
          path: target/assets
          if-no-files-found: error
  publish:
    needs: [page, command]
    # The page is published even if a system's command has failed.
    if: ${{ !cancelled() && needs.page.result == 'success' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    env:
      GH_REPO: ${{ github.repository }}
      GH_TOKEN: ${{ github.token }}
      NOTES: To use kraftscope, download kraftscope.html and open it in a browser. docs/hosting.md describes the other files.
    steps:
      - uses: actions/checkout@v6
      - name: Check that the tag has not been moved or deleted since
        run: sh .github/check-tag.sh "$TAG"
      - uses: actions/download-artifact@v8
        with:
          merge-multiple: true
          path: target/assets
      # A tag that was made on GitHub's release page has a release already. A new release is published only after its
      # files are attached, so it may be immutable.
      - name: Attach the files to the tag's release
        working-directory: target/assets
        run: |
          sha256sum kraftscope* > SHA256SUMS
          if gh release view "$TAG"; then
            gh release upload "$TAG" --clobber kraftscope* SHA256SUMS
          else
            gh release create "$TAG" --verify-tag --notes "$NOTES" kraftscope* SHA256SUMS
          fi
