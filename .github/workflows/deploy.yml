# Builds `dist/`, runs its smoke tests, and publishes it on GitHub Pages. In the repository's settings, set the source
# of Pages to "GitHub Actions".
name: deploy
on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

# One run at a time, so that an older commit never replaces a newer one.
concurrency: pages

jobs:
  dist:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: read
      pages: read
    steps:
      - uses: actions/checkout@v6
      - id: pages
        uses: actions/configure-pages@v6
      - uses: ./.github/actions/toolchains
      - uses: actions/cache@v5
        with:
          path: |
            ~/.cargo/registry
            target/debug
            target/wasm*
          key: dist-${{ hashFiles('Cargo.lock', 'rust-toolchain.toml') }}
      - name: Build dist with the page's address, and run the smoke tests on it
        run: cargo xtask test --dist
        env:
          KRAFTSCOPE_BROWSER: google-chrome
          KRAFTSCOPE_SUDO: 'yes'
          KRAFTSCOPE_URL: ${{ steps.pages.outputs.base_url }}/
      - uses: actions/upload-pages-artifact@v5
        with:
          path: dist
  deploy:
    needs: dist
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5
