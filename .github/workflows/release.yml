# For a tag such as v0.1.0: the packages, their bill of materials and the apt repository, in a draft of a release. See CONTRIBUTING.md.
name: release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: write

jobs:
  packages:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: debian:12
      # The class caches learn from a daemon, which makes namespaces and cannot keep its files on overlayfs.
      options: --privileged --volume /tmp --volume /var/tmp
    steps:
      - name: Tools
        run: |
          apt-get update -q
          apt-get install -y -q --no-install-recommends ca-certificates git gh gpg gpg-agent maven
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      # Temurin's runtimes work with Debian 12's glibc. The last one becomes JAVA_HOME.
      - id: arm64
        uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "25", architecture: aarch64}
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "25", architecture: x64}
      - name: Signing key
        env:
          SECRET_KEY: ${{ secrets.SIGNING_KEY }}
        run: |
          [ -n "$SECRET_KEY" ] || { echo "the secret SIGNING_KEY is missing: give it the output of gpg --armor --export-secret-keys"; exit 1; }
          printf '%s\n' "$SECRET_KEY" | gpg --batch --import
          echo "PANAL_SIGNING_KEY=$(gpg --list-secret-keys --with-colons | awk -F : '$1 == "fpr" { print $10; exit }')" >>"$GITHUB_ENV"
      - name: Packages
        env:
          ARM64_JDK: ${{ steps.arm64.outputs.path }}
        run: |
          ./panal release --jdk "$ARM64_JDK"
          test -e "target/release/panal_${GITHUB_REF_NAME#v}_amd64.deb"
      - name: Draft
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          awk '/^## / { n++; next } n == 1' CHANGELOG.md >target/notes.md
          gh release create "$GITHUB_REF_NAME" --draft --title "Panal ${GITHUB_REF_NAME#v}" --notes-file target/notes.md target/release/*
