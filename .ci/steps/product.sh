# Steps that use Usher from outside, as operators and other programs do. .ci/run reads this file.

# build checks that the binary is static and starts.
build() {
	need_usher
	! ldd "$WORK/usher" >/dev/null 2>&1 || { echo "the binary is not static"; return 1; }
	"$WORK/usher" --help >"$WORK/help"
	grep -qw serve "$WORK/help"
	"$WORK/usher" --version
	ls -l "$WORK/usher" | awk '{ printf "%.1f MB, static\n", $5 / 1e6 }'
}

# released checks that what users built on a release keeps working. The upgrades of whole clusters are among the slow tests.
released() { slow_tests "/proptest/product/released | TestReleasedData\$" | run_listed go_test_slow; }

# embedder builds and runs the program in the README as a user would, in a module of its own: the replace and exclude
# lines of our go.mod do not apply there, and it has another go.sum.
embedder() {
	mkdir "$WORK/embedder"
	awk '/^```go$/ { on = 1; next } /^```$/ { on = 0 } on' README.md >"$WORK/embedder/main.go"
	cd "$WORK/embedder"
	go mod init example.com/embedder 2>/dev/null
	go mod edit -require "$MODULE@v0.0.0" -replace "$MODULE=$ROOT"
	go mod tidy >/dev/null 2>&1 || go mod tidy
	! grep stripe-go go.sum || { echo "engine, a package that it imports, or one of their tests imports Stripe's library"; return 1; }
	go vet .
	go build -o program .
	./program | tee out
	awk '/^```go$/ { program = 1 } program && /^```text$/ { on = 1; next } /^```$/ && on { exit } on' "$ROOT/README.md" | diff - out
	./program | tee again # a second run finds the event, with two seats sold
	grep -q 'ada: booked' again
	! cmp -s out again
}

# recipes runs what the operations pages and deploy/ tell operators to do, with the real programs. See .ci/recipes.
recipes() {
	local missing=() as=env
	need_usher # which also fills the build cache for deploy/Containerfile
	have systemd-analyze || missing+=(systemd)
	have podman && have crun && [ -x /usr/lib/podman/aardvark-dns ] || missing+=(podman crun netavark aardvark-dns iptables)
	have ip && have sysctl || missing+=(iproute2 procps)
	have socat && have openssl || missing+=(socat openssl)
	have php || missing+=(php-cli)
	/usr/bin/python3 -c 'import jwt' 2>/dev/null || missing+=(python3-jwt)
	[ "${#missing[@]}" = 0 ] || apt_install "${missing[@]}"
	have nginx || unpack nginx
	have cron || unpack cron
	have prometheus || unpack prometheus
	have etcd || unpack etcd-server
	need_postgres
	have age-keygen || unpack age
	conda_install kubernetes-server=1.34 kubernetes-client=1.34 "$HELM" docker-compose=5 seaweedfs=4
	need_monitoring_crds
	need_client_tools
	[ "$(id -u)" = 0 ] || as='sudo --preserve-env env'
	go_test "$RAN" ./.ci/recipes -parallel 4 -timeout 60m -exec "$as 'PATH=$WORK/conda/bin:$PATH'" -tools "$WORK"
}

# proxies runs the gate behind nginx, Caddy and Traefik. See .ci/proxies.
proxies() {
	need_usher
	need_proxies
	USHER_PROPTEST_BINARY=$WORK/usher go_test "$RAN" ./.ci/proxies
}

# The checks below are modules of their own, so that programs that embed the engine do not depend on their libraries.

# middleware runs the fast tests of the gate, which is in the Go client's module.
middleware() { cd transport/client && go_test "$RAN" ./gate; }

# stripemock checks the requests to Stripe against Stripe's description of its API.
stripemock() { cd internal/stripemock && go_test "$RAN" ./...; }

# acme has a node get certificates from Pebble, the test server of Let's Encrypt, on loopback.
acme() {
	need_usher
	cd .ci/acme
	go_test "$RAN" . -usher "$WORK/usher"
}

# orders kills the shop of the guide "Keep your own database in step" at each step, on SQLite and on PostgreSQL. Most cases wait for
# a hold to expire, so many run at a time.
orders() {
	need_usher
	need_postgres
	cd transport/examples/orders
	go_test "$RAN" . -parallel 12 -usher "$WORK/usher"
}

# compare tests the command that measures Usher beside other systems, and measures one row with each of them.
compare() {
	need_usher
	have redis-benchmark && have wrk || apt_install redis-tools wrk
	mkdir -p "$WORK/debian/usr/bin"
	have redis-server || ln -s "$(command -v redis-check-rdb)" "$WORK/debian/usr/bin/redis-server" # one binary in Debian
	have nginx || unpack nginx
	have etcd || unpack etcd-server
	have valkey-server || conda_install valkey-server=9
	local PATH=$PATH:$WORK/conda/bin # last, because Valkey also installs programs with the names of Redis
	need_postgres
	cd cmd/compare
	go_test "$RAN" ./... -tags slow
	go run . --quick --usher "$WORK/usher" --only sales-64,sales-batched,stock-64,stock-batched,client-512,socket-many,real-many,replicated-spread,one-node,p99,stays-best,stays-many,stays-http,stays-long,claims,http,map --out "$WORK/compare"
}

# clients checks the descriptions of the API and the clients for backends. See .ci/clients/run.
clients() {
	need_usher
	need_client_tools
	/usr/bin/python3 -c 'import httpx' 2>/dev/null || apt_install python3-httpx
	(cd transport/client && go_test "$RAN" . -usher "$WORK/usher")
	.ci/clients/run "$WORK/usher" "$WORK/clients"
	echo .ci/clients/backend.test.ts >>"$RAN"
}
