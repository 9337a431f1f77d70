#!/usr/bin/env bash
# make_stock.sh USHER NAME stores a stock with prices, whose bookings the release has evicted. stock.txtar opens it. It needs Linux.
part=stock
. "$(dirname "$0")/lib.sh"

launch data --payments sandbox
use data
eur() { echo '{"amount":'$1',"currency":"EUR"}'; }
keyed() { curl -sS --fail-with-body "$api$2" -H 'Content-Type: application/json' -H "Idempotency-Key: $1" -d "$3"; } # keyed KEY PATH BODY
post /v1/events '{"stock_id":"shop","prices":{"air.42":'$(eur 12000)',"air.43":'$(eur 12000)',"socks":'$(eur 500)'},"taxes":{"VAT":{"percent":10}},
 "limits":{"per_product":{"air":1}},"vouchers":{"FRIEND":{"percent":10,"uses":1}}}'
keyed delivery-1 /v1/stocks/shop/adjustments '{"counts":{"air.42":10,"air.43":2,"socks":100},"reason":"delivery"}'
basket() { hold '{"stock_id":"shop","holder_id":"'$1'","counts":'"$2${3:-}"'}'; } # basket HOLDER COUNTS [FIELDS]

# Ada and Ben are on the first page of 64 bookings, and Cyd is on the second.
ada=$(post /v1/bookings '{"hold_id":"'$(basket ada '{"air.42":1,"socks":2}' ',"voucher":"FRIEND"')'","payment":'$sandbox',"email":"ada@example.org"}' | field booking_id)
ben=$(post "/v1/reservations/$(basket ben '{"socks":3}')/confirm" '{"reference":"paid-7","order_reference":"order-7"}' | field booking_id)
settled
keyed return-1 "/v1/bookings/$ben/cancel" '{"counts":{"socks":1},"restock":false}'
for n in $(seq 62); do
    held=$(post /v1/reservations '{"stock_id":"shop","holder_id":"buyer-'$n'","counts":{"socks":1}}')
    [[ $held =~ hold_[0-9][0-9a-z]* ]]
    post /v1/bookings '{"hold_id":"'$BASH_REMATCH'","payment":'$sandbox'}'
done
cyd=$(pay "$(basket cyd '{"air.43":1,"socks":2}')")
settled
stop $server

# A node evicts when it starts. Nothing shows that but its archive, which is an unlinked file.
sleep 1
rm data.said
launch data --payments sandbox --archive-after 1s --erase-within 2s
use data
until [ -n "$(for fd in /proc/$server/fd/*; do [[ $(readlink "$fd") != */groups/0*[1-9]/archive* ]] || find -L "$fd" -size +0; done)" ]; do sleep 0.1; done

# An erasure makes the node write snapshots, which copy the evicted pages. In the log after them, Cyd's return loads her page again.
await "$api/v1/erasures/$(post /v1/erasures '{"email":"nobody@example.org"}' | field erasure_id)" '"status":"done"'
keyed return-2 "/v1/bookings/$cyd/cancel" '{"counts":{"socks":1}}'
keyed delivery-2 /v1/stocks/shop/adjustments '{"counts":{"cap":5},"prices":{"cap":'$(eur 2000)'}}'
dan=$(basket dan '{"cap":1}' ',"ttl_seconds":3600')
settled

answers /v1/stocks{,/shop,/shop/adjustments} /v1/events/shop{,/vouchers,/report?by=category} /v1/bookings/{$ada,$ben,$cyd}{,/history} \
    /v1/bookings?{event_id=shop,email=ada@example.org,order_reference=order-7,holder_id=buyer-9} "/v1/reservations/$dan" /v1/feed?limit=5
printf '%s\n' "ADA=$ada" "BEN=$ben" "DAN=$dan" >"$to/ids"
"$usher" backup --out "$to/backup"
stop $server
keep data
chmod 644 "$to"/*
