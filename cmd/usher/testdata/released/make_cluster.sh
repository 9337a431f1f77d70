#!/usr/bin/env bash
# make_cluster.sh USHER NAME PORT stores the three directories of a cluster, whose nodes listen for each other at PORT and the next
# two ports. These addresses are part of what is stored. cluster.txtar opens them.
part=cluster
. "$(dirname "$0")/lib.sh"

peers=(127.0.0.1:$3 127.0.0.1:$(($3 + 1)) 127.0.0.1:$(($3 + 2)))
servers=()
for n in 1 2 3; do
    launch n$n --node-id n$n --raft-listen "${peers[n - 1]}" --join "$(IFS=, && echo "${peers[*]}")" --bootstrap-expect 3 --insecure-peers --payments sandbox
    servers[n]=$server
done
use n1
printf 'row,seats,category\nA,1-10,stalls\n' >hall.csv
"$usher" chart import hall.csv --chart-id hall
first=hall:2099-05-01 second=hall:2099-05-02
for day in 01 02; do "$usher" event create --venue-id hall --chart-id hall --price stalls=50.00EUR --event-date 2099-05-$day; done
both() { pay "$(hold '{"holder_id":"'$1'","items":[{"event_id":"'$first'","seat_ids":["'$2'"]},{"event_id":"'$second'","seat_ids":["'$2'"]}]}')"; }

# Each node sells a seat of both events. The third then misses a sale and a refund, so its log is behind.
for n in 1 2 3; do
    use n$n
    booking=$(both buyer-$n A-$n)
done
settled
stop "${servers[3]}"
use n1
both buyer-4 A-4
settled
post "/v1/bookings/$booking/cancel" '{}'
settled

answers /v1/events/{$first,$second}{?,/seats?versions=1\&,/report?by=category\&}consistency=leader /v1/bookings?consistency=leader\&event_id={$first,$second}
stop "${servers[1]}" "${servers[2]}"
for n in 1 2 3; do keep n$n; done
chmod 644 "$to"/*
