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
send() { curl -sSf -X "$1" "$api$2" -H 'Content-Type: application/json' -d "$3"; }
post() { send POST "$1" "$2"; }
field() { python3 -c 'import json,sys; print(json.load(sys.stdin)[sys.argv[1]])' "$1"; }
hold() { post /v1/reservations "$1" | field hold_id; }
pay() { post /v1/bookings "{\"hold_id\":\"$1\",\"payment\":$2}"; }
buy() { pay "$(hold "$1")" "$2" | field booking_id; }
settled() { # every payment has come to its end
    until curl -sSf "$ops/payments/open" | has '"items":\[\]'; do sleep 0.1; done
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

# A second venue, with what the cluster versions from 9 on have added. A continuous backup begins before it, so that its log has all that.
cat >backup.key <<'K'
# public key: age1fl03nfp4mam2m6qsscmzcywdhu4pr30dzrsyl9py29k4qd2wlyxqrg80qz
AGE-SECRET-KEY-1USNVFPHWFZ6UF4Y9RX3H0KMZC8VYX5K8ZJX0VQSPE55ZPPP0F4TQVF33RE
K
start data external,sandbox,cash,card --webhook-network 127.0.0.1/32 \
    --backup-to "file://$work/store" --backup-public-key "$(grep -o 'age1.*' backup.key)"
until curl -sSf "$api/v1/admin/backup/status" | has '"restorable":true'; do sleep 0.1; done
club() { # club CATEGORY ROW: prints a chart. The seats of row B have that category, and that name for their row
    seats() { for n in $(seq "$2"); do printf '{"seat_id":"%s-%s","number":"%s","category":"%s","x":%s0,"y":%s},' "$1" "$n" "$n" "$3" "$n" "$4"; done | sed 's/,$//'; }
    cat <<J
{"name":"Club","categories":[{"name":"front","display_name":"Front rows"},$([ "$1" = front ] || echo '{"name":"'$1'"},'){"name":"bar"}],
 "sections":[{"name":"main","unnamed":true,"floor":"Ground","view":"/main.jpg","rows":[{"name":"A","seats":[$(seats A 10 front 0)]}]},
  {"name":"upper","display_name":"Gallery","floor":"First","rows":[{"name":"$2","kind":"box","seats":[$(seats B 2 "$1" 20)]}]}],
 "areas":[{"area_id":"bar","name":"Bar","capacity":10,"category":"bar","floor":"Ground","x":50,"y":60}],
 "focal_points":[{"x":50,"y":-40}],"drawings":[{"kind":"rect","role":"stage","x":50,"y":-40,"width":120,"height":30,"text":"Stage"}]}
J
}
eur() { echo '{"amount":'$1',"currency":"EUR"}'; }
gala=club:2099-06-01 merged=club:2099-06-02 hidden=club:2099-06-03 deleted=club:2099-06-04
club_event() { post /v1/events '{"venue_id":"club","chart_id":"club","event_date":"'${1#club:}'","prices":{"front":'$(eur 5000)',"side":'$(eur 4000)',"bar":'$(eur 2000)'}'"${2:-}"'}'; }
version=$(send PUT /v1/charts/club "$(club side B)" | field sha256)
send PATCH /v1/venues/club/quota '{"events":10}'
send PUT /v1/venues/club/origins '{"origins":["https://club.example"]}'
club_event $gala ',"ticket_types":{"child":{"front":'$(eur 2500)'},"crew":{"front":'$(eur 0)'}},"reserved_types":{"crew":{}},
 "ticket_type_info":{"child":{"display_name":"Child under 14"}},"fees":{"service":{"per":"ticket","amount":'$(eur 250)',"display_name":"Service fee"}},
 "checkout":{"name":"optional","terms_url":"/terms"},"limits":{"max_hold_seconds":7200}'
club_event $merged ',"ticket_types":{"child":{"front":'$(eur 2500)'}}'
club_event $hidden ',"unpublished":true,"onsale_at":"2099-01-01T10:00:00Z","waiting_room":{"max_active":10,"new_per_minute":60}'
send PATCH "/v1/events/$hidden/room" '{"message":"Doors open at eight"}'
club_event $deleted
curl -sSf -X DELETE "$api/v1/events/$deleted"
post "/v1/events/$gala/vouchers" '{"items":[{"code":"GIFT-1","percent":20,"tickets":4,"valid_until":"2099-05-01"},{"code":"GIFT-2","percent":10}]}'
post "/v1/events/$gala/vouchers/withdraw" '{"items":[{"code":"GIFT-2"}]}'
post "/v1/events/$gala/seats" '{"action":"block","seat_ids":["A-10"],"areas":[{"area_id":"bar","quantity":2}],"reason":"camera","until":"2099-05-01 12:00"}'
post "/v1/events/$gala/seats" '{"action":"allot","areas":[{"area_id":"bar","quantity":3}],"channel":"press","channel_key":"press-key-1"}'

# At the counter Uli changes his hold, pays in cash, gives a ticket back for a fee, gets new tickets, and goes in and out.
held=$(post /v1/counter/reservations '{"event_id":"'$gala'","seat_ids":["A-1","A-2"],"voucher":"GIFT-1","holder_id":"uli"}' | field hold_id)
changed=$(send PATCH "/v1/reservations/$held" '{"seats":[{"seat_id":"A-1"},{"seat_id":"A-2","ticket_type":"child"},{"seat_id":"A-3"}]}' | field hold_id)
uli=$(post /v1/bookings '{"hold_id":"'$changed'","payment":{"method":"cash"},"seller":"till-1","buyer_name":"Uli","accepted_terms":["/terms"]}' | field booking_id)
settled
post "/v1/bookings/$uli/cancel" '{"seat_ids":["A-3"],"keep":'$(eur 500)'}'
settled
post "/v1/bookings/$uli/payout" '{"by":"till-1","with":"cash"}'
post "/v1/bookings/$uli/reissue" '{}'
signed=$("$usher" tickets show "$uli" | sed -n '/^eyJ/p' | sed -n 1p)
post /v1/checkins '{"ticket":"'$signed'","event_id":"'$gala'","door":"north"}'
post /v1/checkins '{"ticket":"'$signed'","event_id":"'$gala'","door":"north","exit":true}'
closed=$(curl -sSf "$api/v1/till/report?seller=till-1" | field to)
post /v1/till/closings '{"seller":"till-1","to":"'$closed'","counts":[{"method":"cash","currency":"EUR","float":10000,"counted":16950}]}'

# A chargeback, an imported booking, and a buyer who is erased.
val=$(buy '{"event_id":"'$gala'","seat_ids":["A-4"],"areas":[{"area_id":"bar","quantity":2}],"holder_id":"val"}' '{"method":"external","reference":"shop-9"}')
wes=$(post /v1/bookings '{"hold_id":"'$(hold '{"event_id":"'$gala'","seat_ids":["A-5"],"holder_id":"wes"}')'","payment":{"method":"sandbox"},"email":"wes@example.org"}' | field booking_id)
settled
post "/v1/bookings/$val/disputes" '{"dispute_id":"case-1","status":"open","reason":"fraudulent"}'
curl -sSf "$api/v1/bookings/import-file?event_id=$gala" -H 'Content-Type: text/csv' --data-binary $'Order,Seat ID,Name,Price\nold-1,A-6,Xia,60.00 EUR\n'
post /v1/erasures '{"holder_id":"wes"}'
until curl -sSf "$api/v1/bookings/$wes" | has '"holder_id":"erased-'; do sleep 0.1; done

# A second version of the chart relabels sold seats, and merges the category that Zoe waits for into another. Then a draft of a third.
yan=$(buy '{"event_id":"'$merged'","seat_ids":["B-1","B-2"],"holder_id":"yan"}' '{"method":"sandbox"}')
post "/v1/events/$merged/seats" '{"action":"block","seat_ids":["A-1","A-2","A-3","A-4","A-5","A-6","A-7","A-8","A-9","A-10"]}'
zoe=$(post "/v1/events/$merged/waitlist" '{"holder_id":"zoe","quantity":2,"category":"side","ticket_types":{"child":1}}' | field entry_id)
settled
version=$(send PUT "/v1/charts/club?if_sha256=$version" "$(club front Royal)" | field sha256)
post "/v1/events/$merged/chart" '{"chart_id":"club","renamed_categories":{"side":"front"}}'
picture=data:image/png\;base64,iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==
send PUT /v1/charts/club/draft '{"base_sha256":"'$version'","name":"Club","seats":12,"edited":true,"design":{"sections":[]},"pictures":{"plan":"'$picture'"}}'

# A session, an unused link and a revoked one. They expire by the wall clock, so only the digests cover them.
link() { post /v1/sessions '{"name":"'$1'","role":"door","venues":["club"]}' | field "$2"; }
post /v1/sign-in '{"link":"'$(link north token)'"}'
link south token
curl -sSf -X DELETE "$api/v1/sessions/$(link west session_id)"

# A webhook of the venue with a rotated secret, whose receiver has got all messages.
hook=/v1/venues/club/webhooks/$(post /v1/venues/club/webhooks '{"url":"http://127.0.0.1:'$port'/club","imported":true}' | field webhook_id)
post "$hook/rotate-secret" '{"overlap_seconds":0}'
while curl -sSf "$api$hook" | has pending_since; do sleep 0.1; done
stop

# What was stored, beside what it answers once all is as it will stay.
answers() { # answers FILE: a line an answer, with its address
    for path in /v1/charts/hall /v1/events "/v1/events/$first" "/v1/events/$second" "/v1/events/$third" "/v1/events/$first/seats?versions=1" "/v1/events/$second/seats?versions=1" \
        "/v1/events/$first/blocks" "/v1/bookings?event_id=$first" "/v1/bookings?event_id=$second" "/v1/bookings?holder_id=fay" "/v1/bookings/$cyd" "/v1/bookings/$eve" \
        "/v1/queue/$ida" "/v1/queue/$jan" "/v1/queue/$max" "/v1/events/$invited/room/invitations" "/v1/bookings?event_id=$over" /v1/feed \
        /v1/events/{$real,$open}{,/seats?versions=1,/vouchers} /v1/bookings?event_id={$real,$open} /v1/reservations?holder_id=ray\&event_id={$real,$open} \
        /v1/charts{,/club,/club/versions,/club/draft} /v1/drafts /v1/venues{,/club/origins,/club/webhooks} \
        /v1/events/{$gala,$merged,$hidden}{,/seats?versions=1,/blocks} /v1/events/$gala/{vouchers,checkins,attendance,report?by=category} \
        /v1/bookings?event_id={$gala,$merged} /v1/bookings/{$uli,$val,$yan}/history "/v1/waitlist/$zoe" /v1/disputes \
        "/v1/till/report?seller=till-1&from=2020-01-01T00:00:00Z&to=$closed" /v1/till/closings?seller=till-1; do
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
cp admin.key shop.key revoked.key backup.key "$to"
cp retries "$to/data.retries"
tar -C data --owner 0 --group 0 --numeric-owner -cz --exclude LOCK . >"$to/data.tar.gz"
tar -C store --owner 0 --group 0 --numeric-owner -cz . >"$to/store.tar.gz"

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
