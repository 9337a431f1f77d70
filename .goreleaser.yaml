# deploy/package/release runs GoReleaser with this file, after it has filled deploy/package/staged.
# See CONTRIBUTING.md#releases.
version: 2
project_name: usher

builds:
  - main: ./cmd/usher
    # deploy/package/licenses has these platforms too.
    goos: [linux, darwin, windows]
    goarch: [amd64, arm64]
    env: [CGO_ENABLED=0]
    flags: [-trimpath, -buildvcs=true] # whatever the builder has set: --version shows the commit, and the SBOM the version
    ldflags: ["-s -w -X main.release={{ .Tag }}"]
    mod_timestamp: "{{ .CommitTimestamp }}"

archives:
  - name_template: &name "usher_{{ .Version }}_{{ .Os }}_{{ .Arch }}"
    wrap_in_directory: true
    formats: [tar.gz]
    format_overrides:
      - {goos: windows, formats: [zip]}
    # Otherwise root would unpack the files as the user who has the builder's id.
    builds_info: &root {owner: root, group: root}
    files:
      - {src: LICENSE, info: *root}
      - {src: CHANGELOG.md, info: *root}
      - {src: deploy/package/staged/LICENSE-THIRD-PARTY.txt, strip_parent: true, info: *root}
      - {src: deploy/package/staged/completions, dst: completions, info: *root}
      - {src: deploy/usher.service, strip_parent: true, info: *root}

nfpms:
  - file_name_template: *name
    formats: [deb, rpm]
    description: |-
      Inventory engine
      Usher sells each seat exactly once. It is a single binary with no external database.
    homepage: https://github.com/usherhq/usher
    maintainer: The Usher authors
    license: Apache-2.0
    section: net
    mtime: "{{ .CommitDate }}"
    recommends: [ca-certificates]
    scripts:
      preinstall: deploy/package/scripts/preinstall.sh
      postinstall: deploy/package/scripts/postinstall.sh
      preremove: deploy/package/scripts/preremove.sh
      postremove: deploy/package/scripts/postremove.sh
    deb:
      predepends: [passwd] # for useradd
    overrides:
      rpm:
        dependencies: [/usr/sbin/useradd]
    contents:
      - {src: deploy/package/staged/usher.service, dst: /usr/lib/systemd/system/usher.service, file_info: &public {mode: 0o644}}
      - {dst: /etc/usher, type: dir, file_info: {mode: 0o750, group: usher}}
      - {src: deploy/package/usher.yaml, dst: /etc/usher/usher.yaml, type: config|noreplace, file_info: {mode: 0o640, group: usher}}
      - {src: deploy/package/staged/completions/usher.bash, dst: /usr/share/bash-completion/completions/usher, file_info: *public}
      - {src: deploy/package/staged/completions/usher.fish, dst: /usr/share/fish/vendor_completions.d/usher.fish, file_info: *public}
      - {src: deploy/package/staged/completions/usher.zsh, dst: /usr/share/zsh/vendor-completions/_usher, packager: deb, file_info: *public}
      - {src: deploy/package/staged/completions/usher.zsh, dst: /usr/share/zsh/site-functions/_usher, packager: rpm, file_info: *public}
      - {dst: /usr/share/doc/usher, type: dir}
      - {src: LICENSE, dst: /usr/share/doc/usher/LICENSE, file_info: *public}
      - {src: deploy/package/staged/LICENSE-THIRD-PARTY.txt, dst: /usr/share/doc/usher/LICENSE-THIRD-PARTY.txt, file_info: *public}
      - {src: CHANGELOG.md, dst: /usr/share/doc/usher/CHANGELOG.md, file_info: *public}

sboms:
  - artifacts: binary
    documents: ["usher_{{ .Version }}_{{ .Os }}_{{ .Arch }}.spdx.json"]
    cmd: ../deploy/package/sbom # from dist
    args: [$artifact, $document, "{{ .Version }}"]
    env: ["GOMODCACHE={{ .Env.GOMODCACHE }}"] # GoReleaser clears the command's environment

checksum:
  name_template: checksums.txt
  extra_files: &packages
    - glob: deploy/package/staged/*.tgz # the npm package and the Helm chart

release:
  github: {owner: usherhq, name: usher}
  extra_files: *packages
  # A maintainer publishes the draft once the image is pushed too.
  draft: true
  replace_existing_draft: true
  prerelease: auto
