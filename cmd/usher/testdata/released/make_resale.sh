#!/usr/bin/env bash
# make_resale.sh USHER NAME: has the binary USHER, of a release, store states of resale and waiting lists that are hard to check or
# to restore, and keeps them in the directory NAME, which make.sh has made. resale.txtar opens them. Needs curl.
set -euo pipefail
usher=$(realpath "$1") to=$(realpath "$(dirname "$0")")/$2
work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; rm -rf "$work"' EXIT
cd "$work"

start() { # start DIRECTORY
    : >said
    "$usher" serve --data "$1" --groups 1 --listen 127.0.0.1:0 --admin-listen 127.0.0.1:0 --payments sandbox >said 2>log &
    server=$!
    until grep -q operations said; do
        kill -0 $server
        sleep 0.1
    done
    api=$(grep -o 'http://[0-9.:]*' said | head -1) ops=$(grep operations said | grep -o 'http://[0-9.:]*' | tail -1)
    export USHER_SERVER=$api USHER_ADMIN=$ops
}
stop() { kill -INT $server && wait $server; }
post() { curl -sSf "$api$1" -H 'Content-Type: application/json' -d "$2"; }
id() { grep -o "\"$1_[0-9][0-9a-z]*" | sed -n '1s/"//p'; } # id PREFIX
buy() { # buy EVENT HOLDER SEATS
    hold=$(post /v1/reservations '{"event_id":"'$1'","holder_id":"'$2'","seat_ids":['$3']}' | id hold)
    post /v1/bookings '{"hold_id":"'$hold'","payment":{"method":"sandbox"}}' | id book
}
join() { post "/v1/events/$full/waitlist" '{"holder_id":"'$1'","quantity":1}' | id wait; }
keep() { # keep NAME PATH…: stores the responses, and the data directory once the server has stopped
    name=$1
    shift
    until "$usher" payments open | grep '^No payment is open' >/dev/null; do sleep 0.1; done
    for path; do printf 'api %s %s\n' "$path" "$(curl -sSf "$api$path")"; done >"$to/$name.answers"
    stop
    tar -C "$name" --owner 0 --group 0 --numeric-owner -cz --exclude LOCK . >"$to/$name.tar.gz"
}
open_hall() { # open_hall DIRECTORY
    start "$1"
    printf 'row,seats,category\nA,1-2,stalls\n' >hall.csv
    "$usher" chart import hall.csv --chart-id hall
    for day in 01 02; do "$usher" event create --venue-id hall --chart-id hall --price stalls=5000EUR --per-holder 4 --event-date 2099-05-$day; done
}
resold=hall:2099-05-01 full=hall:2099-05-02

# Parties who joined after the last hold, some of them after a restore by the release.
open_hall first
bob=$(buy $full bob '"A-1","A-2"')
join cyd
"$usher" backup --out first.backup
stop
"$usher" restore --file first.backup --data resale
start resale
join dan
entries=$(curl -sSf "$api/v1/events/$full/waitlist" | grep -o 'wait_[0-9a-z]*' | sed 's|^|/v1/waitlist/|')

# A booking without seats under a limit, and a seat that was blocked while it was for resale, and then taken back.
ann=$(buy $resold ann '"A-1"') eve=$(buy $resold eve '"A-2"')
post "/v1/bookings/$ann/resale" '{}'
post "/v1/bookings/$eve/resale" '{}'
post "/v1/events/$resold/seats" '{"action":"block","seat_ids":["A-2"],"reason":"camera"}'
curl -sSf -X DELETE "$api/v1/bookings/$eve/resale"
keep resale $entries "/v1/events/$full/waitlist" /v1/bookings/{$ann,$eve,$bob} /v1/bookings/{$ann,$eve}/resale /v1/feed
chmod 644 "$to"/resale.*
