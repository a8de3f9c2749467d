# Compiles every module, and runs the tests that need no root. See CONTRIBUTING.md.
name: pull request

on: pull_request

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  core:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "25", cache: maven}
      - run: sudo apt-get update && sudo apt-get install -y shellcheck pyflakes3
      - run: ./test core
      - run: ./test seeds
