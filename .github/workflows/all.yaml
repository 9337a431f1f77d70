# All checks, including the slow ones. They take hours, so they run once a week and on request.
name: All checks

on:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  all:
    if: github.event_name != 'schedule' || github.repository == 'usherhq/usher' # not in every fork
    runs-on: ubuntu-24.04
    timeout-minutes: 360 # the most that GitHub's runners allow
    # Privileged, since the tests of .ci/recipes boot systemd in namespaces and cgroups of their own.
    container:
      image: golang:1.26-bookworm
      options: --init --shm-size 2g --privileged
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .ci/run all
