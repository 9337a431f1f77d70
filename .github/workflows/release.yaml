# Builds the release of a tag: a draft on GitHub, and the container image. See CONTRIBUTING.md#releases.
name: Release

on:
  push:
    tags: ["v[0-9]*"]

permissions: {}

env:
  IMAGE: ghcr.io/usherhq/usher

jobs:
  checks:
    uses: ./.github/workflows/ci.yaml
    permissions:
      contents: read

  tiers:
    uses: ./.github/workflows/all.yaml
    permissions:
      contents: read

  draft:
    needs: [checks, tiers]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: write # to create the release
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # with the tag of transport/client
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          check-latest: true
          cache: false # a release uses nothing that another workflow has written
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: ${{ runner.temp }}/bin/micromamba
          init-shell: none
      - name: Install the tools
        run: |
          "$RUNNER_TEMP/bin/micromamba" create --yes --prefix "$RUNNER_TEMP/tools" --channel conda-forge --file deploy/package/tools.txt
          echo "$RUNNER_TEMP/tools/bin" >>"$GITHUB_PATH"
      - run: deploy/package/release --publish
        env:
          GITHUB_TOKEN: ${{ github.token }}

  image:
    needs: draft
    strategy:
      matrix:
        include:
          - {arch: amd64, runner: ubuntu-24.04}
          - {arch: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    permissions:
      contents: read
      packages: write
    env:
      ARCH: ${{ matrix.arch }}
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          check-latest: true
          cache: false
      # The context is an archive, because git archive writes the tag into the source: see cmd/usher/internal/cli.
      - name: Build
        shell: bash
        run: |
          go -C deploy/package/licenses run . -notices "$RUNNER_TEMP/LICENSE-THIRD-PARTY.txt"
          git archive --add-file "$RUNNER_TEMP/LICENSE-THIRD-PARTY.txt" HEAD |
            docker build --pull --file deploy/Containerfile --tag "$IMAGE:${GITHUB_REF_NAME#v}-$ARCH" \
              --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" -
          docker run --rm "$IMAGE:${GITHUB_REF_NAME#v}-$ARCH" --version | grep -F "usher $GITHUB_REF_NAME,"
      - name: Push
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          docker push "$IMAGE:${GITHUB_REF_NAME#v}-$ARCH"
        env:
          TOKEN: ${{ github.token }}

  # The tag that the Helm chart names, for both architectures. There is no tag "latest": a restart must never upgrade a node.
  manifest:
    needs: image
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      packages: write
    steps:
      - name: Push
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          name=$IMAGE:${GITHUB_REF_NAME#v}
          docker buildx imagetools create --tag "$name" "$name-amd64" "$name-arm64"
        env:
          TOKEN: ${{ github.token }}
