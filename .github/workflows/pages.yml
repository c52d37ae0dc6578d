# Builds the site with all WebAssembly modules, and publishes it on GitHub Pages. In the repository's settings, the source of Pages must be
# "GitHub Actions".
name: pages
on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: pages

jobs:
  build:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - uses: actions/cache@v4
        id: modules
        with:
          path: target/modules
          key: modules-${{ hashFiles('Cargo.*', 'build.rs', '.cargo/**', 'crates/**', 'src/**', 'lessons/**', 'book/modules/**') }}
      - run: sudo apt-get update && sudo apt-get install --yes binaryen && book/modules/build
        if: steps.modules.outputs.cache-hit != 'true'
      - run: book/build
      - name: Every scenario has its recorded digest in WebAssembly
        run: node --test book/tests/modules.test.js
      - name: The lessons work in a browser
        run: CHROMIUM=$(command -v google-chrome) node --test book/tests/lessons.test.js
      - uses: actions/upload-pages-artifact@v3
        with:
          path: out/book

  publish:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - uses: actions/deploy-pages@v4
        id: deployment
