# The tiers that are too slow for every change. They run twice a week, before a release, and on request.
name: All checks

on:
  schedule:
    - cron: "17 2 * * 0,3" # GitHub deletes a cache that was not used for a week
  workflow_dispatch:
  workflow_call: # by release.yaml

permissions:
  contents: read

jobs:
  tier:
    if: github.event_name != 'schedule' || github.repository == 'usherhq/usher' # not in every fork
    strategy:
      fail-fast: false
      matrix:
        tier: [all, packaging, search]
    runs-on: ubuntu-24.04
    timeout-minutes: 360 # the most that GitHub's runners allow
    # Privileged, since the tests of .ci/recipes boot systemd in namespaces and cgroups of their own.
    container:
      image: golang:1.27-bookworm
      options: --init --shm-size 2g --privileged
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      # The fuzzers' corpus, and where each search stopped. A cache is immutable, so each run saves a new one.
      - if: matrix.tier == 'search'
        uses: actions/cache/restore@v4
        with:
          path: ~/.cache/usher-ci/search
          key: search-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: search-
      - run: .ci/run ${{ matrix.tier }} --minutes 30
      - if: always() && matrix.tier == 'search'
        uses: actions/cache/save@v4
        with:
          path: ~/.cache/usher-ci/search
          key: search-${{ github.run_id }}-${{ github.run_attempt }}
      - if: failure() && matrix.tier == 'search'
        uses: actions/upload-artifact@v4
        with:
          name: failing-inputs
          path: |
            **/testdata/fuzz
            **/testdata/rapid
