# Installs and builds what the steps need. .ci/run reads this file.

# The versions are pinned, so that a new finding comes from a change here and not from a new release of the tool.
STATICCHECK=honnef.co/go/tools/cmd/staticcheck@v0.8.2
GOVULNCHECK=golang.org/x/vuln/cmd/govulncheck@v1.11.0
# The standard library that govulncheck checks. The container image is built with Go's newest patch release, whatever is
# installed here. Raise this when a finding is fixed in a later one.
PATCHED_GO=go1.27.5

have() { command -v "$1" >/dev/null 2>&1; }

has_node() { have node && [ "$(node -p 'process.versions.node.split(".")[0]')" -ge 26 ]; }

apt_install() {
	local as=()
	have apt-get || { echo "install these first, since this system is not Debian: $*"; return 1; }
	[ "$(id -u)" = 0 ] || as=(sudo)
	echo "installing $*"
	"${as[@]}" apt-get update -qq
	"${as[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" >/dev/null
}

# newer_node installs node 26 for .ci/run. Debian 12 has only 18.
newer_node() {
	echo "node $(node --version) is too old: getting 26 by npm"
	have npm || apt_install npm
	npm install --loglevel=error --no-audit --no-fund --prefix "$CACHE/node" node@26
	has_node
}

# unpack extracts the binaries of a Debian package for this run. Installing the package would start a server.
unpack() {
	echo "unpacking $1"
	mkdir -p "$WORK/debian"
	if ! (cd "$WORK/debian" && apt-get download -qq "$1" 2>/dev/null); then
		apt_install # without names it only updates the list of packages
		(cd "$WORK/debian" && apt-get download -qq "$1")
	fi
	dpkg-deb --extract "$WORK/debian/$1"_*.deb "$WORK/debian"
}

# conda_install installs programs that Debian lacks for this run, in $WORK/conda/bin.
conda_install() {
	local verb=install
	have micromamba || { echo "install micromamba first, which gets these from conda-forge: $*"; return 1; }
	echo "installing $*"
	[ -d "$WORK/conda" ] || verb=create
	micromamba "$verb" --quiet --yes --prefix "$WORK/conda" --channel conda-forge "$@"
}

# tools installs the system packages of the default steps, and downloads the Go modules.
tools() {
	local missing=()
	have curl || missing+=(curl ca-certificates)
	have gcc || missing+=(gcc libc6-dev) # for the race detector
	have chromium || missing+=(chromium) # for diagrams
	have xz || missing+=(xz-utils)       # for the sources of releases
	have sqlite3 || missing+=(sqlite3)   # for the SQL in the manual
	have node || missing+=(nodejs)
	have npm || missing+=(npm)
	[ "${#missing[@]}" = 0 ] || apt_install "${missing[@]}"
	has_node || newer_node
	go version
	echo "node $(node --version), $(chromium --version 2>/dev/null || echo 'no chromium')"
	# With a copy: the download may tidy go.mod, and then the step modules would find nothing.
	cp go.mod "$WORK/download.mod"
	cp go.sum "$WORK/download.sum"
	go mod download -modfile "$WORK/download.mod"
}

# toolchain prints the inputs of every result that are not files.
toolchain() {
	go env GOVERSION GOOS GOARCH GOFLAGS GOEXPERIMENT
	node --version 2>/dev/null || true
	env | grep -E '^(USHER_|RAPID_|GODEBUG=|GOMAXPROCS=)' | sort || true
}

# need_usher builds $WORK/usher, once for all steps. Without its commit, the binary would hash itself at each start.
need_usher() { [ -x "$WORK/usher" ] || go build -buildvcs=true -o "$WORK/usher" ./cmd/usher; }

# need_testreport builds $WORK/testreport, before the first step.
need_testreport() { go build -buildvcs=false -o "$WORK/testreport" ./.ci/testreport; }

# need_postgres installs PostgreSQL, which has too many libraries to be unpacked. Debian keeps its programs out of the PATH.
need_postgres() {
	have initdb || compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || apt_install postgresql
	have initdb || PATH=$PATH:$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)
}

# need_proxies puts nginx, Caddy and Traefik on the PATH.
need_proxies() {
	PATH=$PATH:$WORK/conda/bin
	have nginx || unpack nginx
	have caddy && have traefik || conda_install caddy=2 traefik=3
}

# need_dokuwiki unpacks DokuWiki and PHP-FPM into $WORK/debian. Installing them would start PHP-FPM, Apache and a timer.
need_dokuwiki() {
	local php package system=(libapparmor1 libargon2-1 libsodium23 libxml2 tzdata)
	dpkg-query --status "${system[@]}" >/dev/null 2>&1 || apt_install "${system[@]}"
	unpack php-fpm # it only names the package of Debian's version
	php=$(dpkg-deb --field "$WORK"/debian/php-fpm_*.deb Depends | grep -oP 'php[\d.]+(?=-fpm)')
	for package in "$php"-{fpm,common,opcache,xml} dokuwiki php-{geshi,phpseclib} libphp-simplepie libjs-jquery{,-cookie,-ui}; do
		unpack "$package"
	done
}

npm_ci() {
	have npm || apt_install npm
	npm ci --prefix "$1" --loglevel=error --no-audit --no-fund >/dev/null
}

# need_weblint installs the tools that check the web page and its client. They are installed in the checkout, where
# tsconfig.json finds React's types.
need_weblint() {
	[ -e "$WORK/weblint" ] || npm_ci .ci/weblint
	touch "$WORK/weblint"
}

# need_console installs the console's libraries, and the tools that build and test it.
need_console() {
	[ -e "$WORK/console" ] || npm_ci transport/console/app
	touch "$WORK/console"
}

# need_client_tools installs the tools that generate and check the clients for backends, in $WORK/clients.
need_client_tools() {
	[ ! -d "$WORK/clients/node_modules" ] || return 0
	cp -rT .ci/clients "$WORK/clients"
	npm_ci "$WORK/clients"
}
