#!/usr/bin/env bash
# make_stays.sh USHER NAME stores what cluster version 18 has added: stays, a relative end of sale, and waiting rooms that guarantee
# tickets or stand alone. stays.txtar opens them.
part=stays
. "$(dirname "$0")/lib.sh"

launch data --payments sandbox
use data
printf 'row,seats,category\n1,1-4,double\n2,1-2,suite\n' >inn.csv
"$usher" chart import inn.csv --chart-id inn
event() { "$usher" event create --chart-id inn --price double=100.00EUR,suite=180.00EUR "$@"; }
event --venue-id inn --series inn --event-date 2098-05-01 --timezone Europe/Vienna --offsale-after 28h --settings '{"taxes":{"VAT":{"percent":10}},
 "fees":{"cleaning":{"per":"booking","amount":{"amount":2000,"currency":"EUR"}}},"vouchers":{"GIFT-50":{"amount":{"amount":5000,"currency":"EUR"}}}}'
"$usher" event copy inn:2098-05-01 2098-05-02..2098-05-08
"$usher" event change inn:2098-05-03 --price double=140.00EUR
stay() { hold '{"holder_id":"'$1'","seat_ids":["'$2'"],"event_id":"inn:2098-05-0'$3'","through":"inn:2098-05-0'$4'"'"${5:-}"'}'; }

# Ada extends her stay, Ben shifts his, Cyd cancels her middle night, and Dan has not paid yet.
ada=$(pay "$(stay ada 1-1 1 3 ',"voucher":"GIFT-50"')") ben=$(pay "$(stay ben 1-2 2 4)") cyd=$(pay "$(stay cyd 2-1 1 3)")
dan=$(stay dan 1-3 5 6 ',"ttl_seconds":3600')
settled
post "/v1/bookings/$ada/move" '{"through":"inn:2098-05-04","payment":'$sandbox'}'
post "/v1/bookings/$ben/move" '{"event_id":"inn:2098-05-04","through":"inn:2098-05-06"}'
post "/v1/bookings/$cyd/cancel" '{"event_ids":["inn:2098-05-02"]}'
settled
pass=$("$usher" tickets show "$ada" | sed -n '/^eyJ/p' | sed -n 1p)

# Eve's turn guarantees four of the six places, so Fay waits. In the standalone room, Gil has left and Hal has the only turn.
gala=club:2098-06-01 site=site:2099-01-01
event --venue-id club --event-date 2098-06-01 --per-holder 4 --waiting-room 10,6000 --room-guarantee --room-first-use 604800
"$usher" event create --venue-id site --event-date 2099-01-01 --room-standalone --waiting-room 1,6000 --room-first-use 604800
join() { post "/v1/events/$1/queue" '{"holder_id":"'$2'"}' | field ticket; }
eve=$(join $gala eve) fay=$(join $gala fay) gil=$(join $site gil) hal=$(join $site hal) ida=$(join $site ida)
await "$api/v1/queue/$eve" admitted
await "$api/v1/queue/$gil" admitted
curl -sSf -X DELETE "$api/v1/queue/$gil"
await "$api/v1/queue/$hal" admitted

answers /v1/events/inn:2098-05-0{1,3,6}{,/seats?versions=1,/report?by=category} /v1/bookings/{$ada,$ben,$cyd}{,/history,/tickets} \
    "/v1/reservations/$dan" /v1/events/inn:2098-05-01/series/availability?through=inn:2098-05-06 /v1/events/{$gala,$site}
printf '%s\n' "ADA=$ada" "BEN=$ben" "DAN=$dan" "PASS=$pass" "EVE=$eve" "FAY=$fay" "HAL=$hal" "IDA=$ida" >"$to/ids"
"$usher" backup --out "$to/backup"
stop $server
keep data
chmod 644 "$to"/*
