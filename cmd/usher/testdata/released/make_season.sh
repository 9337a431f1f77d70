#!/usr/bin/env bash
# make_season.sh USHER NAME: has the binary USHER, of a release, store guests, mail, tax, requests, a presale, packages, exchanges and
# renewals, each with work left to do. It keeps them in NAME/season; make.sh has made NAME. season.txtar opens them. Needs curl and
# python3.
set -euo pipefail
usher=$(realpath "$1") to=$(realpath "$(dirname "$0")")/$2/season
work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; rm -rf "$work"' EXIT
cd "$work"

start() { # start [FLAG…]
    : >said
    "$usher" serve --data data --groups 2 --listen 127.0.0.1:0 --admin-listen 127.0.0.1:0 --payments sandbox --trust-callers "$@" >said 2>log &
    server=$!
    until grep -q operations said; do
        kill -0 $server || { cat log; exit 1; }
        sleep 0.1
    done
    api=$(grep -o 'http://[0-9.:]*' said | head -1) ops=$(grep operations said | grep -o 'http://[0-9.:]*' | tail -1)
    export USHER_SERVER=$api USHER_ADMIN=$ops
}
stop() { kill -INT $server && wait $server; }
post() { curl -sS --fail-with-body "$api$1" -H 'Content-Type: application/json' -d "${@:2}"; } # post PATH BODY [FLAG…]
field() { python3 -c 'import json,sys; print(json.load(sys.stdin)[sys.argv[1]])' "$1"; }
await() { until curl -sSf "$1" | grep "$2" >/dev/null; do sleep 0.1; done; }
settled() { await "$ops/payments/open" '"items":\[\]'; }
mailed() { # mailed PATTERN: prints the first match in the messages, once there is one
    until cat sent/*.eml 2>/dev/null | python3 -m quopri -d | grep -aoP "$1" | sed -n 1p; do sleep 0.1; done
}
buy() { # buy NAME CLAIM [FLAG…]
    hold=$(post /v1/reservations "${@:2}" | field hold_id)
    post /v1/bookings '{"hold_id":"'$hold'","email":"'$1'@example.org","payment":{"method":"sandbox"}}' "${@:3}" | field booking_id
}
event() { "$usher" event create --venue-id club --chart-id stand --price stand=40.00EUR,box=60.00EUR "$@"; }
first=club:2098-08-01 second=club:2098-08-02 third=club:2098-08-03 next=club:2099-08-01 final=club:2099-09-01

start --mail file://sent --mail-from tickets@club.example --public-url https://club.example
"$usher" key create --name ops --role admin --out admin.key
export USHER_KEY_FILE=$work/admin.key
printf 'row,seats,category\nA,1-10,stand\nB,1-4,box\n' >stand.csv
"$usher" chart import stand.csv --chart-id stand
post /v1/venues/club '{"name":"The Club","contact_email":"office@club.example"}' -X PUT
post /v1/staff '{"email":"sue@club.example","name":"Sue","role":"box-office","venues":["club"]}'
event --event-date 2098-08-01 --series 2098 --guest-checkout --mail-to everyone --settings '{"taxes":{"VAT":{"percent":10}},
 "fees":{"booking":{"per":"booking","amount":{"amount":200,"currency":"EUR"},"taxes":{"Fee tax":{"percent":25,"included":true}}}}}'
"$usher" event copy $first 2098-08-02..2098-08-03
"$usher" event copy $first 2099-08-01..2099-08-02 --series 2099

# Gus confirms his address, buys as a guest, and exchanges one ticket for a more expensive one of another night.
post /v1/guests/secret/rotate '{"overlap_seconds":0}'
challenge=$(post /v1/guests/codes '{"event_id":"'$first'","email":"gus@example.org"}' | field challenge)
guest=$(post /v1/guests '{"event_id":"'$first'","email":"gus@example.org","challenge":"'$challenge'","code":"'$(mailed '^Subject:.*\K\d{6}')'"}')
gus=$(buy gus '{"event_id":"'$first'","seat_ids":["A-9","A-10"]}' -H "Authorization: Bearer $(field token <<<"$guest")")
link=$(mailed '#order=\K[\w.-]+')
settled
post "/v1/bookings/$gus/move" '{"event_id":"'$second'","seats":{"A-10":"B-1"},"payment":{"method":"sandbox"}}'

# Three subscribers, whose third night is cancelled. Ada renews, Ben has not decided, and Cyd declines.
"$usher" packages set $first season --price stand=90.00
subscribe() { buy "$1" '{"event_id":"'$first'","package":"season","seat_ids":["'$2'"],"holder_id":"'$1'"}'; }
ada=$(subscribe ada A-1) ben=$(subscribe ben A-2) cyd=$(subscribe cyd A-3)
settled
pass=$("$usher" tickets show "$ada" | sed -n '/^eyJ/p' | sed -n 1p)
"$usher" checkin scan --event $first --door north <<<"$pass"
"$usher" event cancel $third --reason flooded --wait
"$usher" packages set $next season --price stand=70.00
"$usher" packages renew $next season --from $first --deadline "$(date -d '+14 days' +%F)" --wait
offer() { "$usher" packages renewals $next season | grep "^$1" | grep -o 'hold_[0-9a-z]*'; }
renewed=$(post /v1/bookings '{"hold_id":"'$(offer ada)'","email":"ada@example.org","payment":{"method":"sandbox"}}' | field booking_id)
curl -sSf -X DELETE "$api/v1/reservations/$(offer cyd)"
undecided=$(offer ben)

# Fay's request in the presale has got a hold. Hal waits with his request for the general sale.
event --event-date 2099-09-01 --onsale-at '2099-03-01 10:00' --waiting-room 10,600 --room-first-use 604800 \
    --channel-key fans=fans-only --presale fans=2020-01-01 --presale-seats fans=all
fay=$(post "/v1/events/$final/queue" '{"holder_id":"fay","channel_key":"fans-only","request":{"quantity":2,"categories":["box"]}}' | field ticket)
hal=$(post "/v1/events/$final/queue" '{"holder_id":"hal","request":{"quantity":3,"categories":["stand"]}}' | field ticket)
await "$api/v1/queue/$fay" hold_id
offered=$(curl -sSf "$api/v1/queue/$fay" | field hold_id)
settled
await "$api/v1/bookings/$renewed/mail" '"status":"sent"'
await "$ops/metrics" '^usher_hook_lag{hook="mail"} 0$'

# Ivy buys while mail cannot be written, so her tickets are still to be sent.
rm -r sent
touch sent
ivy=$(buy ivy '{"event_id":"'$second'","seat_ids":["A-5"],"holder_id":"ivy"}')
settled

rm -rf "$to"
mkdir "$to"
for path in /v1/{staff,venues/club} /v1/events/{$first,$second,$third,$next,$final}{,/seats?versions=1,/report?by=category} \
    /v1/events/{$first,$next}/{packages,series} /v1/events/$next/packages/season/renewals /v1/events/$final/room/demand \
    /v1/bookings/{$gus,$ada,$ben,$cyd,$renewed}{,/history,/mail} /v1/reservations/{$undecided,$offered} "/v1/queue/$hal"; do
    response=$(curl -sSf "$api$path")
    printf 'api %s %s\n' "$path" "$response"
done >"$to/answers"
printf '%s\n' "GUS=$gus" "GUEST=$(field holder_id <<<"$guest")" "LINK=$link" "PASS=$pass" "UNDECIDED=$undecided" "OFFERED=$offered" "HAL=$hal" "IVY=$ivy" >"$to/ids"
"$usher" backup --out "$to/backup"
stop
"$usher" check --data data --json | grep -o '"digest":"[0-9a-f]*"' >"$to/digests"
tar -C data --owner 0 --group 0 --numeric-owner -cz --exclude LOCK . >"$to/data.tar.gz"
chmod 644 "$to"/*
