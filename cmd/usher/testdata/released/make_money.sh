#!/usr/bin/env bash
# make_money.sh USHER NAME: has the binary USHER, of a release, store bookings with long ledgers, and keeps them in NAME/money with
# their ledgers, reports and tills. It also keeps what that binary makes of the other stored bookings, unless an earlier release has
# done that: the early ones showed no ledgers. money.txtar compares all that. Needs curl and python3.
set -euo pipefail
usher=$(realpath "$1") released=$(realpath "$(dirname "$0")")
to=$released/$2/money work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; rm -rf "$work"' EXIT
cd "$work"

start() { # start DIRECTORY [FLAG…]
    : >said
    "$usher" serve --data "$@" --listen 127.0.0.1:0 --admin-listen 127.0.0.1:0 --payments external,sandbox,cash,card --trust-callers >said 2>log &
    server=$!
    until grep -q operations said; do
        kill -0 $server || { cat log; exit 1; }
        sleep 0.1
    done
    api=$(grep -o 'http://[0-9.:]*' said | head -1) ops=$(grep operations said | grep -o 'http://[0-9.:]*' | tail -1)
    export USHER_SERVER=$api USHER_ADMIN=$ops
    until curl -sf "$ops/readyz" >/dev/null; do sleep 0.1; done
}
stop() { kill -INT $server && wait $server; }
get() { curl -sSf "$api$1"; }
post() { curl -sS --fail-with-body "$api$1" -H 'Content-Type: application/json' -d "$2"; }
field() { python3 -c 'import json,sys; print(json.load(sys.stdin)[sys.argv[1]])' "$1"; }
settled() { until curl -sSf "$ops/payments/open" | grep '"items":\[\]' >/dev/null; do sleep 0.1; done; }
answers() { # answers PATH…
    for path; do
        response=$(get "$path")
        printf 'api %s %s\n' "$path" "$response"
    done
}
books() { # books KEY…: prints the bookings of all events, and the reports of all venues by these keys
    events=$(get /v1/events | grep -o '"event_id":"[^"]*' | cut -d'"' -f4 | sort -u)
    for event in $events; do answers "/v1/bookings?event_id=$event"; done
    for venue in $(cut -d: -f1 <<<"$events" | sort -u); do
        for by; do answers "/v1/venues/$venue/report?by=$by"; done
    done
}

eur() { echo '{"amount":'$1',"currency":"EUR"}'; }
vat() { echo '"taxes":{"VAT":{"percent":'$1',"included":true}}'; }
event() { # event DATE TAXES [FLAG…]
    "$usher" event create --venue-id opera --chart-id opera --price front=100.00EUR,back=24.90EUR --event-date "$1" "${@:3}" --settings '{'"$2"',
     "fees":{"order":{"per":"booking","amount":'$(eur 238),$(vat 19)'},"service":{"per":"ticket","amount":'$(eur 150),$(vat 19)'}},
     "ticket_types":{"child":{"front":'$(eur 1550)',"back":'$(eur 1550)'}},
     "vouchers":{"HALF-PRICE":{"percent":50},"GIFT-50":{"amount":'$(eur 5000)'},"PRESS-GUEST":{"percent":100,"tickets":2}},
     "channels":{"fans":{"key":"key-of-the-fans","seat_ids":["A-20"]}},"channel_prices":{"fans":{"prices":{"front":'$(eur 8000)'}}}}'
}
sell() { # sell HOLDER METHOD SELLER CLAIM: sets booking
    hold=$(post /v1/reservations '{"holder_id":"'$1'",'"$4"'}' | field hold_id)
    booking=$(post /v1/bookings '{"hold_id":"'$hold'","payment":{"method":"'$2'"}'"${3:+,\"seller\":\"$3\"}"'}' | field booking_id)
    settled
}
on() { echo '"event_id":"'$1'","seat_ids":["'${2//,/\",\"}'"]'; } # on EVENT SEAT,…
change() { # change ACTION BODY
    post "/v1/bookings/$booking/$1" "$2"
    settled
}
dispute() { post "/v1/bookings/$booking/disputes" '{"dispute_id":"case-1","status":"'$1'"'"${2:+,\"amount\":$(eur "$2")}"'}'; } # dispute STATUS [AMOUNT]
online='"payment":{"method":"sandbox"}' in_cash='"payment":{"method":"cash"},"seller":"till-1"'
low=opera:2098-05-01 high=opera:2098-05-02 like_low=opera:2098-05-03 added=opera:2098-05-04 gala=opera:2098-06-01

start data --groups 2
printf 'row,seats,category\nA,1-20,front\nB,1-20,back\n' >opera.csv
"$usher" chart import opera.csv --chart-id opera
event 2098-05-01 "$(vat 7)" --series run
event 2098-05-02 "$(vat 19)" --series run
event 2098-05-03 "$(vat 7)" --series run
event 2098-05-04 '"taxes":{"GST":{"percent":5},"QST":{"percent":9.975}}' --series run
event 2098-06-01 "$(vat 19)"
"$usher" packages set $low season --price front=240.01,back=80.00

# At the first till, Ann exchanges a discounted ticket for another rate, and Bob moves and cancels. That till is then closed.
sell ann cash till-1 "$(on $low A-1,A-2)"',"voucher":"HALF-PRICE"'
change move '{"event_id":"'$high'","seats":{"A-1":"A-1"}}'
sell bob card till-1 "$(on $low B-1,B-2)"
change move '{"seats":{"B-1":"A-3"},'"$in_cash"'}'
change cancel '{"seat_ids":["B-2"],"keep":'$(eur 500)'}'
change payout '{"by":"till-1","with":"cash"}'
closed=$(get '/v1/till/report?seller=till-1' | field to)
post /v1/till/closings '{"seller":"till-1","to":"'$closed'","counts":[{"method":"cash","currency":"EUR","counted":15000},{"method":"card","currency":"EUR","counted":5518}]}'

# The second till stays open. Cyd's gift voucher goes to a cheaper night and back, and Dan's seat of a channel goes to another night.
sell cyd cash till-2 "$(on $low A-4)"',"voucher":"GIFT-50"'
change move '{"event_id":"'$like_low'","seats":{"A-4":"B-4"}}'
change move '{"event_id":"'$low'","seats":{"B-4":"A-4"},"payment":{"method":"card"},"seller":"till-2"}'
change payout '{"by":"till-2"}'
sell dan cash till-2 "$(on $low A-20)"',"channel_key":"key-of-the-fans"'
change move '{"event_id":"'$high'","seats":{"A-20":"A-5"},"payment":{"method":"cash"},"seller":"till-2"}'

# Online: exchanges with a refund, with added taxes, and of a free ticket. Kept money is refunded in part.
sell eve sandbox '' "$(on $low B-5,B-6)"
change move '{"event_id":"'$like_low'","seats":{"B-5":"B-5","B-6":"B-6"},"ticket_types":{"B-6":"child"}}'
sell fay sandbox '' "$(on $high A-6,B-7)"
change move '{"event_id":"'$added'","seats":{"A-6":"A-6"},'"$online"'}'
change cancel '{"seat_ids":["B-7"],"keep":'$(eur 1000)'}'
change refund '{"amount":'$(eur 333)'}'
sell gil sandbox '' "$(on $low B-8)"',"voucher":"PRESS-GUEST"'
change move '{"event_id":"'$high'"}'

# Packages: Hal's is charged back after a night was refunded, Ida's loses its first night, and Jon's fees are kept.
sell hal sandbox '' "$(on $low A-9)"',"package":"season"'
change cancel '{"event_ids":["'$high'"]}'
dispute lost
sell ida card till-2 "$(on $low A-10,B-10)"',"package":"season","voucher":"HALF-PRICE"'
change cancel '{"event_ids":["'$low'"]}'
dispute lost 1500
sell jon sandbox '' "$(on $low B-11)"',"package":"season"'
change cancel '{"keep":'$(eur 838)'}'

# Resales: Kim's ticket is sold to Lea, whose dispute the opera wins. Max lists a ticket, and then charges it back.
sell kim sandbox '' "$(on $high A-12,A-13)"
change resale '{}'
sell lea sandbox '' "$(on $high A-12)"
dispute open
dispute won
sell max sandbox '' "$(on $low B-14)"
change resale '{}'
dispute lost

# Ned's two events are of no series. Ola's order is imported, moved and exchanged. Then the last night of the run is cancelled.
sell ned sandbox '' '"items":[{'"$(on $low A-15)"'},{'"$(on $gala B-15)"'}]'
change cancel '{"keep":'$(eur 700)'}'
booking=$(post /v1/bookings/import '{"items":[{'"$(on $low B-16,B-17)"',"holder_id":"ola","order_reference":"old-1","amount":'$(eur 5000)'}]}' | grep -o 'book_[0-9a-z]*')
change move '{"seats":{"B-16":"A-16"},'"$online"'}'
change move '{"event_id":"'$high'","seats":{"B-17":"B-17"}}'
"$usher" event cancel $added --reason flooded --wait
settled

rm -rf "$to"
mkdir "$to"
{
    books event category ticket_type channel voucher payment_method seller day tax
    answers "/v1/till/closings?seller=till-1" "/v1/till/report?from=2020-01-01T00:00:00Z&to=$(get '/v1/till/report?seller=till-2' | field to)&seller="till-{1,2}
} >"$to/answers"
stop
tar -C data --owner 0 --group 0 --numeric-owner -cz --exclude LOCK . >"$to/data.tar.gz"

for stored in "$released"/*/{data,resale,season/data}.tar.gz; do
    [ -f "$stored" ] || continue
    name=${stored#"$released/"}
    name=${name%.tar.gz}
    name=${name//\//-}
    ! compgen -G "$released/*/money/$name.answers" >/dev/null || continue
    mkdir "$name"
    tar -xzf "$stored" -C "$name"
    start "$name"
    books event ticket_type voucher payment_method >"$to/$name.answers"
    stop
done
chmod 644 "$to"/*
