# The steps that check JavaScript, and those that use a browser. .ci/run reads this file. proptest/browser/harness/index.js says how
# to run one test file, and how to get screenshots.

CONSOLE_APP=transport/console/app
BROWSER_SMOKE=("$CONSOLE_APP/test/guide.test.js" proptest/browser/page/purchase.test.js)

# javascript type-checks and lints all JavaScript, also the manual's TypeScript, and runs the unit tests of the web page, its
# client and the console.
javascript() {
	local rc=0 tools=.ci/weblint/node_modules project lint
	need_weblint
	need_console
	need_harness
	$tools/.bin/eslint --config .ci/weblint/eslint.config.mjs --max-warnings 0 \
		transport/{web,apidocs,examples} $CONSOLE_APP proptest/{browser,cluster} .ci/shop .ci/weblint/reference.mjs &
	lint=$!
	node $CONSOLE_APP/build.js "$WORK/console-dist" || rc=1 # for the types of the API
	for project in $CONSOLE_APP $CONSOLE_APP/test .ci/weblint .ci/weblint/client.json proptest/browser; do
		$tools/typescript7/bin/tsc -p "$project" || rc=1
	done
	node .ci/weblint/manual.mjs docs/reference/components.md transport/web/types/usher.d.ts || rc=1
	need_shop_project && "$WORK/shop/node_modules/.bin/tsc" -p "$WORK/shop" || rc=1
	wait "$lint" || rc=1
	node_tests 3 transport/web/test/*.test.mjs $CONSOLE_APP/test/unit/*.test.js || rc=1
	return "$rc"
}

# browser buys seats on Usher's page, and follows the console's guide.
browser() {
	need_browser
	node_tests 2 "${BROWSER_SMOKE[@]}"
}

# page uses Usher's own page and its elements, also through a gateway and nginx.
page() {
	have nginx || unpack nginx
	have openssl && have curl || apt_install openssl curl
	browser_suite proptest/browser/page
}

# shop buys seats with Chromium and Firefox, on pages that have the npm package as a shop installs it.
shop() {
	have firefox-esr || apt_install firefox-esr
	need_browser
	need_shop_project
	go build -o "$WORK/shop/stripe-api" ./.ci/shop/stripe/api
	SHOP_PROJECT=$WORK/shop browser_suite proptest/browser/shop
}

# console uses every screen of the console, with Mailpit as the mail server.
console() {
	have mailpit || conda_install mailpit=1.30.1
	need_browser
	need_console
	go build -o "$WORK/mounted" ./proptest/browser/mounted
	PATH=$PATH:$WORK/conda/bin MOUNTED_PROGRAM=$WORK/mounted browser_suite $CONSOLE_APP/test
}

# sites uses DokuWiki behind the gate: as a reverse proxy, and with nginx, Caddy and Traefik.
sites() {
	have openssl || apt_install openssl
	need_proxies
	need_dokuwiki
	DEBIAN_ROOT=$WORK/debian browser_suite proptest/browser/sites
}

# browser_benchmarks prints how fast the page and the console are. The console's figures are medians of CONSOLE_RUNS runs (default 1).
browser_benchmarks() {
	need_browser
	CONSOLE_RUNS=${CONSOLE_RUNS:-1} node_tests 1 $(git ls-files '*.bench.js')
}

# browser_suite runs the test files of a directory, except those of the step browser. A file often waits, so it takes three to
# keep two cores busy.
browser_suite() {
	need_browser
	node_tests 3 $(printf '%s\n' "$1"/*.test.js | grep -vxF "${BROWSER_SMOKE[@]/#/-e}")
}

# node_tests runs files of node:test, some at a time, unless they have a result for their inputs. The largest begin, so that no long
# one is left to run alone.
#
#   node_tests AT_A_TIME FILE…
node_tests() (
	local files stale rc=0
	files=$(ls -S "${@:2}") || return
	stale=$("$WORK/testreport" stale "$WORK" $files) || rc=1
	echo "$files" >>"$RAN"
	export -f node_test
	export ROOT WORK NOTES CONSOLE_APP
	xargs -r -P "$1" -n 1 bash -c 'node_test "$0"' <<<"$stale" || rc=1
	return "$rc"
)

# node_test runs one file, and fails unless it has tests and all of them passed. A skipped test has not. The time limit only
# ends a file that hangs.
node_test() {
	local flags=() log count
	trap 'exit 130' INT # node may handle this signal and fail, but an interrupted file has no result
	if grep -q "from '[./]*/src/" "$1"; then # it imports the console's TypeScript
		cd "$CONSOLE_APP" && flags=(--import tsx)
	fi
	if log=$(timeout --foreground -k 5 900 node "${flags[@]}" --test-reporter=tap "$ROOT/$1" 2>&1) &&
		count=$(grep -oP '^# tests \K[1-9]\d*$' <<<"$log") && grep -qx "# pass $count" <<<"$log"; then
		printf 'ok  %3d tests %4d s  %s\n' "$count" "$SECONDS" "$1"
		sed -n '/^1\.\./q; /^# Subtest/d; s/^# /      /p' <<<"$log" # what the tests have measured
		"$WORK/testreport" record "$WORK" "$1" "$SECONDS" </dev/null
	else
		printf '%s\nFAILED, skipped or without tests: %s\n' "$log" "$1"
		echo "$1 failed" >>"$NOTES"
		"$WORK/testreport" record "$WORK" "$1" "$SECONDS" <<<"$log"
		return 1
	fi
}

# need_harness installs the libraries of the browser tests.
need_harness() {
	[ -e "$WORK/harness" ] || npm_ci proptest/browser
	touch "$WORK/harness"
}

# need_browser provides what every browser test needs.
need_browser() {
	have chromium-headless-shell || apt_install chromium-headless-shell
	need_harness
	need_usher
	export USHER_PROGRAM=$WORK/usher
}

# need_shop_project creates a shop's project in $WORK/shop.
need_shop_project() { [ -d "$WORK/shop/built/pages" ] || .ci/shop/project "$WORK/shop"; }
