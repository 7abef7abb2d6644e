# Every step of .ci/full, once a week.
name: full
on:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  full:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      # Reaps the servers that tests kill.
      options: --init
    env:
      LANG: C.UTF-8
    timeout-minutes: 360
    steps:
      # The rolling update builds the last release from the history, and without git the checkout has none.
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git unzip
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 25
      - run: ./mvnw -B -version | sed -n 's#^Maven home. \(.*\)#\1/bin#p' >>"$GITHUB_PATH"
      # For the documentation site.
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: 26
      # For what .ci/full takes from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: bash .ci/full
