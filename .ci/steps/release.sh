# Steps that check how Usher is released. .ci/run reads this file.

need_release_tools() {
	[ -x "$WORK/conda/bin/goreleaser" ] || conda_install $(<deploy/package/tools.txt)
	PATH=$WORK/conda/bin:$PATH
}

# workflows checks the workflows of GitHub, GoReleaser's configuration, and the scripts that both run.
workflows() {
	need_release_tools
	conda_install actionlint=1.7.12 shellcheck=0.11 # actionlint silently does without shellcheck
	actionlint .github/workflows/*
	shellcheck deploy/package/release deploy/package/sbom deploy/package/scripts/*
	goreleaser check
}

# tagged_copy commits the files of the checkout, as they are, to a new repository, and gives that the tags of a release. The
# checkout itself never gets a tag.
#
#   tagged_copy DIR
tagged_copy() (
	local version
	version=$(node -p 'require("./transport/web/package.json").version')
	export GIT_CONFIG_GLOBAL=/dev/null GIT_{AUTHOR,COMMITTER}_NAME=CI GIT_{AUTHOR,COMMITTER}_EMAIL=ci@example.com
	git init --quiet --initial-branch main "$1"
	git ls-files -z -co --exclude-standard | tar -c --null --files-from - --ignore-failed-read | tar -x -C "$1" # a file may be deleted
	cd "$1"
	git remote add origin "https://$MODULE.git"
	git add --all --force
	git commit --quiet --message "Release $version"
	git tag "v$version"
	git tag "transport/client/v$version"
)

# build_release runs the release command in a tagged copy, without a network: it can neither publish nor depend on a lookup. Go
# records the tag of what it builds in the module cache, so the command gets a cache of its own, which it fills from the user's.
#
#   build_release DIR
build_release() {
	local downloads
	downloads=$(go env GOMODCACHE)/cache/download
	go -C "$1" mod download
	go -C "$1/deploy/package/licenses" mod download
	GOPROXY=file://$downloads GOMODCACHE=$WORK/release-modules unshare --net --map-current-user "$1/deploy/package/release"
}

# release builds a release in a copy of the checkout, checks its files (.ci/release), and installs them as the manual says
# (.ci/recipes/install_test.go).
release() {
	local missing=() as=env rc=0
	need_usher
	need_release_tools
	have systemd-analyze || missing+=(systemd)
	have ip || missing+=(iproute2)
	have rpm || missing+=(rpm)
	have zsh && have fish && [ -e /usr/share/bash-completion/bash_completion ] || missing+=(zsh fish bash-completion)
	[ "${#missing[@]}" = 0 ] || apt_install "${missing[@]}"
	(cd deploy/package/licenses && go_test "$RAN" .)

	in_each_module go mod verify >/dev/null
	tagged_copy "$WORK/release"
	build_release "$WORK/release"

	go_test "$RAN" ./.ci/release -release "$WORK/release" || rc=1
	[ "$(id -u)" = 0 ] || as='sudo --preserve-env env'
	go_test "$RAN" ./.ci/recipes -tags slow -run '^TestInstall' -parallel 2 -exec "$as 'PATH=$PATH'" -tools "$WORK" || rc=1
	return "$rc"
}
