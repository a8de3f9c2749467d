# Fails if a library of the default branch or of the latest release has an advisory. See CONTRIBUTING.md.
name: advisories

on:
  schedule:
    - cron: "17 5 * * 1,4"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  libraries:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "25", cache: maven}
      - uses: actions/setup-node@v5
        with: {node-version: "26"}
      - name: Bill of this branch
        run: |
          ./panal build
          (cd clients/web/page && npm ci --no-audit --no-fund && node build.mjs ../../../program/target/panal/page)
          mkdir bills
          setup/bill.py program/target/panal >bills/branch.cdx.json
      - name: Bill of the latest release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          bill=$(gh release view --json assets --jq '.assets[].name | select(endswith(".cdx.json"))') || echo "::warning::found no release"
          [ -z "$bill" ] || gh release download --pattern "$bill" --dir bills
      - uses: google/osv-scanner-action/osv-scanner-action@v2.2.2
        with:
          scan-args: bills
