#!/usr/bin/env bash
# make.sh USHER NAME: has the program USHER, of a release, sell all kinds of things, and keeps in the folder
# NAME what it stored and what it then answered. TestReleasedData opens that with today's program.
# Wants curl and python3. Folders of earlier releases lack what those could not do yet, such as keys.
set -euo pipefail
usher=$(realpath "$1") to=$(realpath "$(dirname "$0")")/$2
work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; rm -rf "$work"' EXIT
cd "$work"
umask 077

port=18473 # of the shop's receiver of webhooks: it is part of what is stored
python3 -c '
import http.server
class Shop(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(204)
        self.end_headers()
    def log_message(self, *a): pass
http.server.HTTPServer(("127.0.0.1", '$port'), Shop).serve_forever()' &
echo whsec_b2xkb2xkb2xkb2xkb2xkb2xkb2xkb2xk >secret

start() { # start FOLDER METHODS [FLAG…]
    folder=$1 methods=$2
    shift 2
    : >said # what the one before it said is no news
    "$usher" serve --data "$folder" --groups 2 --listen 127.0.0.1:0 --admin-listen 127.0.0.1:0 --payments "$methods" --trust-callers "$@" >said 2>log &
    server=$!
    until grep -q operations said; do
        kill -0 $server || { cat log; exit 1; }
        sleep 0.1
    done
    api=$(grep -o 'http://[0-9.:]*' said | head -1) ops=$(grep operations said | grep -o 'http://[0-9.:]*' | tail -1)
    export USHER_SERVER=$api USHER_ADMIN=$ops
}
has() { grep "$1" >/dev/null; } # reads to the end, or who writes would fail
stop() { kill -INT $server && wait $server; }
hooked() { start data "$1" --hook http://127.0.0.1:$port/usher --hook-secret-file secret; }
post() { curl -sSf "$api$1" -H 'Content-Type: application/json' -d "$2"; }
field() { python3 -c 'import json,sys; print(json.load(sys.stdin)[sys.argv[1]])' "$1"; }
hold() { post /v1/reservations "$1" | field hold_id; }
pay() { post /v1/bookings "{\"hold_id\":\"$1\",\"payment\":$2}"; }
buy() { pay "$(hold "$1")" "$2" | field booking_id; }
settled() { # every payment has come to its end
    until "$usher" payments open | has '^No payment is open'; do sleep 0.1; done
}

cat >hall.json <<'J'
{"name":"Hall","categories":[{"name":"stalls"},{"name":"pit"}],
 "sections":[{"name":"main","rows":[{"name":"A","seats":[
  {"seat_id":"A-1","number":"1","category":"stalls"},{"seat_id":"A-2","number":"2","category":"stalls"},{"seat_id":"A-3","number":"3","category":"stalls"},
  {"seat_id":"A-4","number":"4","category":"stalls"},{"seat_id":"A-5","number":"5","category":"stalls"},{"seat_id":"A-6","number":"6","category":"stalls"},
  {"seat_id":"A-7","number":"7","category":"stalls"},{"seat_id":"A-8","number":"8","category":"stalls"},{"seat_id":"A-9","number":"9","category":"stalls"},
  {"seat_id":"A-10","number":"10","category":"stalls"},{"seat_id":"A-11","number":"11","category":"stalls"},{"seat_id":"A-12","number":"12","category":"stalls"}]}]}],
 "areas":[{"area_id":"pit","name":"Pit","capacity":10,"category":"pit"}]}
J

hooked sandbox,external
"$usher" chart import hall.json --chart-id hall
event() { "$usher" event create --venue-id hall --chart-id hall --price stalls=5000EUR,pit=3000EUR "$@"; }
first=hall:2099-05-01:20:00 second=hall:2099-05-02 third=hall:2099-05-03
event --event-date 2099-05-01 --show-time 20:00 --name 'First night' --series spring
event --event-date 2099-05-02 --per-holder 4 --orphans avoid --series spring
event --event-date 2099-05-03 --onsale-at 2099-01-01T10:00:00Z --waiting-room 10,60 --room-tier gold=3:1
invited=hall:2099-05-04 over=hall:2099-05-05
event --event-date 2099-05-04 --waiting-room 10,60 --room-invited-only --onsale-at 2099-01-01T10:00:00Z
event --event-date 2099-05-05 --offsale-at "$(date -u -d '10 seconds' +%FT%TZ)"
buy '{"event_id":"'$over'","seat_ids":["A-1"],"holder_id":"lea"}' '{"method":"sandbox"}'

ann=$(buy '{"event_id":"'$first'","seat_ids":["A-1","A-2"],"areas":[{"area_id":"pit","quantity":3}],"holder_id":"ann"}' '{"method":"sandbox"}')
bob=$(buy '{"event_id":"'$first'","seat_ids":["A-3"],"holder_id":"bob"}' '{"method":"sandbox"}')
cyd=$(buy '{"event_id":"'$first'","seat_ids":["A-4"],"holder_id":"cyd"}' '{"method":"external","reference":"till-7"}')
eve=$(buy '{"event_id":"'$first'","seat_ids":["A-6"],"holder_id":"eve"}' '{"method":"sandbox","outcome":"capture_fail"}')
fay=$(buy '{"holder_id":"fay","items":[{"event_id":"'$first'","seat_ids":["A-7"]},{"event_id":"'$second'","seat_ids":["A-1"]}]}' '{"method":"sandbox"}')
gil=$(buy '{"event_id":"'$second'","seat_ids":["A-10"],"holder_id":"gil"}' '{"method":"sandbox"}')
pay "$(hold '{"event_id":"'$first'","seat_ids":["A-5"],"holder_id":"dan"}')" '{"method":"sandbox","outcome":"decline"}' || true # 402
hold '{"event_id":"'$second'","seat_ids":["A-12"],"holder_id":"hal","ttl_seconds":1}' # runs out
settled
post "/v1/bookings/$ann/cancel" '{"seat_ids":["A-2"],"areas":[{"area_id":"pit","quantity":1}]}'
curl -sSf -X DELETE "$api/v1/bookings/$bob"
settled
post "/v1/events/$first/seats" '{"action":"block","seat_ids":["A-8"],"reason":"camera"}'
post "/v1/events/$first/seats" '{"action":"allot","seat_ids":["A-9"],"channel":"press","channel_key":"press-key-1"}'
ida=$(post "/v1/events/$third/queue" '{"holder_id":"ida"}' | field ticket)
jan=$(post "/v1/events/$third/queue" '{"holder_id":"jan","tier":"gold"}' | field ticket)
post "/v1/events/$invited/room/invitations" '[{"code":"SEASON-1","seats":2},{"code":"SEASON-2"},{"code":"SEASON-3"}]'
max=$(post "/v1/events/$invited/queue" '{"holder_id":"max","invitation":"SEASON-1"}' | field ticket)
curl -sSf -X DELETE "$api/v1/events/$invited/room/invitations/SEASON-3"

# An on-sale with all that real ones use, and an event like it without a waiting room. Each claim has an idempotency key.
real=hall:2099-05-06 open=hall:2099-05-07
extras='{"fees":{"service":{"per":"ticket","amount":{"amount":250,"currency":"EUR"}},"booking":{"per":"booking","percent":2.5}},
 "ticket_types":{"child":{"stalls":{"amount":2500,"currency":"EUR"},"pit":{"amount":1500,"currency":"EUR"}}},"vouchers":{"FRIEND":{"percent":10,"uses":2}}}'
event --event-date 2099-05-06 --per-holder 6 --orphans avoid --settings "$extras" --waiting-room 10,600 --room-session 3600
event --event-date 2099-05-07 --per-holder 6 --orphans avoid --settings "$extras"
admit() { # admit HOLDER: prints the token
    ticket=$(post "/v1/events/$real/queue" '{"holder_id":"'$1'"}' | field ticket)
    until curl -sSf "$api/v1/queue/$ticket" | field admission_token 2>/dev/null; do sleep 0.1; done
}
claim() { # claim KEY EVENT HOLDER TOKEN FIELDS: notes the request and its response in the file retries, and prints the hold's id
    body='{"event_id":"'$2'","holder_id":"'$3'","ttl_seconds":3600,'$5'}'
    response=$(curl -sSf "$api/v1/reservations" -H 'Content-Type: application/json' -H "Idempotency-Key: $1" -H "Admission-Token: $4" -d "$body")
    printf '{"key":"%s","admission":"%s","request":%s,"response":%s}\n' "$1" "$4" "$body" "$response" >>retries
    field hold_id <<<"$response"
}
claims() { # claims EVENT TOKEN TOKEN: Quy books, which ends her session, and Ray gets seats that she had held before
    curl -sSf -X DELETE "$api/v1/reservations/$(claim released "$1" quy "$2" '"seat_ids":["A-11","A-12"]')"
    named=$(claim named "$1" quy "$2" '"seats":[{"seat_id":"A-1"},{"seat_id":"A-2","ticket_type":"child"}],"voucher":"friend"')
    post /v1/bookings '{"hold_id":"'$named'","payment":{"method":"sandbox"},"order_reference":"W-'$1'","email":"quy@example.org","names":{"A-1":"Quy"}}'
    claim best "$1" ray "$3" '"best":{"quantity":3,"near":"A-12","ticket_types":{"child":1}},"voucher":"FRIEND"'
    claim standing "$1" ray "$3" '"areas":[{"area_id":"pit","quantity":2,"ticket_types":{"child":1}}]'
    "$usher" event change "$1" --price stalls=60.00EUR
}
quy=$(admit quy) ray=$(admit ray)
claims $real "$quy" "$ray"
claims $open '' ''
claim plain $second sam '' '"seat_ids":["A-2","A-3","A-4"]'
settled

"$usher" key create --name ops --role admin --out admin.key
export USHER_KEY_FILE=$work/admin.key
"$usher" key create --name web-shop --role shop --venue hall --out shop.key
"$usher" key revoke "$("$usher" key create --name former --role viewer --out revoked.key --json | field key_id)"
until curl -sS "$api/v1/reservations" -d '{"event_id":"'$over'","seat_ids":["A-1"],"holder_id":"ned"}' | has not_on_sale; do sleep 0.5; done
stop

# A refund that nobody can make any more, and that people end.
hooked external
curl -sS -X DELETE "$api/v1/bookings/$gil" &
asked=$!
until "$usher" payments open | has 'not configured'; do sleep 0.1; done
"$usher" payments end "$("$usher" payments open | grep -o 'hold_[0-9a-z]*')" --by ann --reason 'paid back in cash'
wait $asked
until curl -sSf "$ops/metrics" | has '^usher_hook_lag{hook="0"} 0'; do sleep 0.1; done
stop

# What was stored, beside what it answers once all is as it will stay.
answers() { # answers FILE: a line an answer, with its address
    for path in /v1/charts/hall /v1/events "/v1/events/$first" "/v1/events/$second" "/v1/events/$third" "/v1/events/$first/seats?versions=1" "/v1/events/$second/seats?versions=1" \
        "/v1/events/$first/blocks" "/v1/bookings?event_id=$first" "/v1/bookings?event_id=$second" "/v1/bookings?holder_id=fay" "/v1/bookings/$cyd" "/v1/bookings/$eve" \
        "/v1/queue/$ida" "/v1/queue/$jan" "/v1/queue/$max" "/v1/events/$invited/room/invitations" "/v1/bookings?event_id=$over" /v1/feed \
        /v1/events/{$real,$open}{,/seats?versions=1,/vouchers} /v1/bookings?event_id={$real,$open} /v1/reservations?holder_id=ray\&event_id={$real,$open}; do
        printf 'api %s %s\n' "$path" "$(curl -sSf "$api$path")"
    done >"$1"
    printf 'ops %s %s\n' /payments/ended "$(curl -sSf "$ops/payments/ended")" >>"$1"
}
rm -rf "$to"
mkdir -m 755 "$to"
start data external,sandbox
answers "$to/data.answers"
"$usher" backup --out "$to/backup"
stop
"$usher" check --data data --json | grep -o '"digest":"[0-9a-f]*"' >"$to/data.digests"
cp admin.key shop.key revoked.key "$to"
cp retries "$to/data.retries"
tar -C data --owner 0 --group 0 --numeric-owner -cz --exclude LOCK . >"$to/data.tar.gz"

# The same with snapshots, and a log after them.
"$usher" restore --file "$to/backup" --data again
start again external,sandbox
sed -i "s/$quy/$(admit quy)/; s/$ray/$(admit ray)/" retries # a restore voids the tokens of admissions
claim later $real tom "$(admit tom)" '"best":{"quantity":2,"ticket_types":{"child":1}}'
cp retries "$to/again.retries"
buy '{"event_id":"'$second'","seat_ids":["A-5"],"holder_id":"kim"}' '{"method":"sandbox"}'
settled
stop
start again external,sandbox
answers "$to/again.answers"
stop
"$usher" check --data again --json | grep -o '"digest":"[0-9a-f]*"' >"$to/again.digests"
tar -C again --owner 0 --group 0 --numeric-owner -cz --exclude LOCK . >"$to/again.tar.gz"
chmod 644 "$to"/*
ls -l "$to"
