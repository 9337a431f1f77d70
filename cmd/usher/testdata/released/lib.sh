# What make_stays.sh, make_killed.sh and make_cluster.sh share. Each takes the arguments USHER NAME, the binary of a release and its
# directory here, and sets part, the subdirectory that it fills. They need curl and python3.
set -euo pipefail
usher=$(realpath "$1") released=$(realpath "$(dirname "$0")")
to=$released/$2/$part work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; rm -rf "$work"' EXIT
rm -rf "$to"
mkdir -p "$to"
cd "$work"

launch() { # launch DIRECTORY [FLAG…]: sets server
    "$usher" serve --data "$@" --groups 2 --listen 127.0.0.1:0 --admin-listen 127.0.0.1:0 >"$1.said" 2>"$1.log" &
    server=$!
}
use() { # use DIRECTORY: waits until that node is ready, and sends the following calls to it
    until grep -qs operations "$1.said"; do
        kill -0 $server || { cat "$1.log"; exit 1; }
        sleep 0.1
    done
    api=$(grep -o 'http://[0-9.:]*' "$1.said" | head -1) ops=$(grep operations "$1.said" | grep -o 'http://[0-9.:]*' | tail -1)
    export USHER_SERVER=$api USHER_ADMIN=$ops
    until curl -sf "$ops/readyz" >/dev/null; do sleep 0.1; done
}
stop() { kill -INT "$@" && wait "$@"; } # stop PID…

post() { curl -sS --fail-with-body "$api$1" -H 'Content-Type: application/json' -d "$2"; }
field() { python3 -c 'import json,sys; print(json.load(sys.stdin)[sys.argv[1]])' "$1"; }
await() { until curl -sf "$1" | grep "$2" >/dev/null; do sleep 0.1; done; } # await URL PATTERN
settled() { await "$ops/payments/open" '"items":\[\]'; }
hold() { post /v1/reservations "$1" | field hold_id; }
pay() { post /v1/bookings '{"hold_id":"'$1'","payment":'"${2:-$sandbox}"'}' | field booking_id; } # pay HOLD [PAYMENT]
sandbox='{"method":"sandbox"}'

answers() { # answers PATH…
    for path; do
        response=$(curl -sSf "$api$path")
        printf 'api %s %s\n' "$path" "$response"
    done >"$to/answers"
}
keep() { # keep DIRECTORY: stores the directory of a stopped node, and the digests that the release gets from it
    tar -C "$1" --owner 0 --group 0 --numeric-owner -cz --exclude LOCK . >"$to/$1.tar.gz"
    "$usher" check --data "$1" --json | grep -o '"digest":"[0-9a-f]*"' >"$to/$1.digests"
}
