name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  # Each push runs the default stages of .ci/run in parallel jobs. The nightly run adds a job for each part.
  run:
    name: ${{ matrix.arguments }}
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    # Ubuntu ships Chromium only as a snap. The init process reaps the children of JVMs that the tests kill.
    container:
      image: debian:bookworm
      options: --init --shm-size=1g
    strategy:
      fail-fast: false
      matrix:
        arguments: >-
          ${{ fromJSON((github.event_name == 'schedule' || github.event_name == 'workflow_dispatch')
          && '["check lint", "quick", "extended",
          "cluster", "load", "operations", "simulation", "chaos", "life", "storage", "releases", "programs",
          "consumers", "examples"]'
          || '["check lint", "quick", "extended"]') }}
    steps:
      - name: Install git, without which the checkout has no history
        run: |
          apt-get update -qq
          apt-get install -qq -y --no-install-recommends git ca-certificates
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v7
        with:
          # The compatibility tests compile the releases.
          fetch-depth: 0
          persist-credentials: false
      # .ci/run installs JDK 25, Node.js, Python, Go, rclone, SeaweedFS and the Kubernetes servers with it.
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - uses: actions/cache@v6
        with:
          path: |
            ~/.m2/repository
            ~/.cache/murmuration/releases
          key: maven-${{ strategy.job-index }}-${{ hashFiles('**/pom.xml') }}
          restore-keys: maven-
      - name: Run
        shell: bash
        env:
          ARGUMENTS: ${{ matrix.arguments }}
        run: |
          # Java takes the home directory from the user database, and the cache takes it from HOME.
          mkdir -p "$HOME/.m2" && ln -sT "$HOME/.m2" "$(getent passwd root | cut -d: -f6)/.m2"
          export XDG_CACHE_HOME=$HOME/.cache
          read -ra arguments <<<"$ARGUMENTS"
          .ci/run "${arguments[@]}"
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: reports-${{ strategy.job-index }}
          path: |
            target/ci
            chaos/target/chaos
            benchmarks/target/soak
