# Steps that check the source without running it, and the generator. .ci/run reads this file.

format() {
	local bad
	bad=$(git ls-files -co --exclude-standard '*.go' | xargs gofmt -l)
	[ -z "$bad" ] || { echo "gofmt would change:"; echo "$bad"; return 1; }
}

# in_each_module runs a command in the directory of each Go module.
in_each_module() {
	local rc=0 file
	for file in $(git ls-files -co --exclude-standard '*go.mod'); do
		(cd "$(dirname "$file")" && "$@") || { echo "  in the module of $file"; rc=1; }
	done
	return "$rc"
}

# on_packages runs a command on all packages of the current module, with their slow tests.
on_packages() {
	local packages=(./...)
	[ -n "$(go list -e ./... 2>/dev/null)" ] || return 0 # a module that only pins a tool
	# ./... leaves out directories that begin with a dot. .ci/stalls is a part of Go's runtime, and no package.
	[ "$PWD" != "$ROOT" ] || packages+=(./.ci/effects ./.ci/testreport ./.ci/recipes ./.ci/proxies ./.ci/platforms ./.ci/release ./.ci/shop/stripe/api)
	"$@" -tags slow "${packages[@]}"
}

modules() { in_each_module go mod tidy -diff; }

vet() { in_each_module on_packages go vet; }

# crossvet vets the program and its tests for the other systems. See .ci/crossvet.
crossvet() {
	(cd .ci/crossvet && go_test "$RAN" . && go build -o "$WORK/crossvet" .)
	"$WORK/crossvet" -tags slow -for darwin/arm64,windows/amd64,linux/arm64 ./...
}

staticcheck() {
	GOBIN=$WORK go install "$STATICCHECK"
	GOGC=400 in_each_module on_packages "$WORK/staticcheck"
}

# effects fails on statements that do more than one thing. See .ci/effects.
effects() {
	go build -o "$WORK/effects" ./.ci/effects
	git ls-files -z -co --exclude-standard '*.go' | xargs -0 "$WORK/effects"
}

# vulnerabilities fails if the code calls anything with a known vulnerability. The Go team's database is also a Go module, so
# the step needs no host but the module proxy.
vulnerabilities() {
	local db
	GOBIN=$WORK go install "$GOVULNCHECK"
	go -C "$WORK" mod download golang.org/x/vulndb@latest
	db=$(go -C "$WORK" list -m -f '{{.Dir}}' golang.org/x/vulndb@latest)
	echo "checking against ${db##*/}, with the standard library of $PATCHED_GO"
	GOTOOLCHAIN=$PATCHED_GO "$WORK/govulncheck" -db "file://$db/data/osv" ./...
}

# generate regenerates all generated files: the API's descriptions and pages, the diagrams, the web bundles, the console, the
# TypeScript types and their pages, and the clients for backends. It is not a check, and runs only when it is named.
generate() {
	go generate ./...
	(need_console; need_client_tools) &
	need_weblint
	node .ci/weblint/types.mjs transport/web/types
	node .ci/weblint/reference.mjs
	wait $!
	node transport/console/app/build.js &
	"$WORK/clients/generate/run"
	wait $!
}

checksums() { git ls-files -z -co --exclude-standard | sort -z | xargs -0 sha256sum 2>/dev/null || true; } # a file may be deleted

# generated fails if generate changes a file. The changes stay, ready to be committed.
generated() {
	local changed
	checksums >"$WORK/checksums"
	generate
	changed=$(checksums | diff "$WORK/checksums" - | awk '/^[<>]/ { print "  " $3 }' | sort -u || true)
	[ -z "$changed" ] || { echo "these files were out of date, and have been regenerated:"; echo "$changed"; return 1; }
}
