# Runs the gate, `.ci/run`, for every change. The workflows `nightly` and `release` run every suite whole with it.
name: gate
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      task:
        description: The arguments of `cargo xtask`.
        type: string
        required: true
  workflow_dispatch:

permissions:
  contents: read

jobs:
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.task && 150 || 60 }}
    steps:
      # Tests take programs of the released commits from git.
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      # The lints differ between versions of Rust.
      - run: |
          rustup toolchain install 1.95.0 --profile minimal --component clippy,rustfmt --target wasm32-unknown-unknown
          rustup default 1.95.0
      - uses: actions/setup-go@v5
        with:
          go-version: "1.26"
          cache-dependency-path: "**/go.sum"
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - uses: actions/setup-python@v5
        with:
          python-version: "3.11"
      - run: .ci/run ${{ inputs.task }}
        env:
          CHROMIUM: /usr/bin/google-chrome
