#!/usr/bin/env bash
# make_rooms.sh USHER NAME stores stays by room type, with assigned rooms. All but Cyd's are plain spans, whose claims and holds are
# compact: see shard/claim_span.go. rooms.txtar opens them.
part=rooms
. "$(dirname "$0")/lib.sh"

launch data --payments sandbox
use data
echo '{"categories":[{"name":"double"}],"areas":[{"area_id":"double","name":"Double","category":"double","capacity":4,"units":["101","102","103","104"]}]}' >inn.json
"$usher" chart import inn.json --chart-id inn
"$usher" event create --chart-id inn --venue-id inn --series inn --event-date 2098-05-01 --timezone Europe/Vienna --offsale-after 28h \
    --price double=100.00EUR --settings '{"taxes":{"VAT":{"percent":10}},"vouchers":{"FRIEND":{"percent":10}}}'
"$usher" event copy inn:2098-05-01 2098-05-02..2098-05-05
"$usher" event change inn:2098-05-02 --price double=140.00EUR
stay() { hold '{"holder_id":"'$1'","counts":{"double":1},"event_id":"inn:2098-05-01","through":"inn:2098-05-0'$2'"'"${3:-}"'}'; }

# Ada chooses her room, and extends her stay. Ben gets any, and Cyd has none yet. Dan has not paid, and holds at the former price.
ada=$(pay "$(stay ada 2)") ben=$(pay "$(stay ben 3)") cyd=$(pay "$(stay cyd 2 ',"voucher":"FRIEND"')")
dan=$(stay dan 3 ',"ttl_seconds":3600')
settled
post "/v1/bookings/$ada/assign" '{"units":["103"]}'
post "/v1/bookings/$ben/assign" '{}'
post "/v1/bookings/$ada/move" '{"through":"inn:2098-05-04","payment":'$sandbox'}'
"$usher" event change inn:2098-05-03 --price double=200.00EUR
settled

answers /v1/events/inn:2098-05-0{1,4}{,/units,/seats,/report?by=category} /v1/bookings/{$ada,$ben,$cyd}{,/history,/tickets} "/v1/reservations/$dan"
printf '%s\n' "ADA=$ada" "BEN=$ben" "CYD=$cyd" "DAN=$dan" >"$to/ids"
"$usher" backup --out "$to/backup"
stop $server
keep data
chmod 644 "$to"/*
