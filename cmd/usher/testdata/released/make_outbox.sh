#!/usr/bin/env bash
# make_outbox.sh USHER NAME stores the directory of a node that was killed with audit entries in its outbox. outbox.txtar opens it.
#
# Three holds are confirmed. The entry of the first is filed, and those of the others are only in the outbox. A node files an entry 25 ms
# after its response, so the kill may come too late: the script then fails, and must be run again.
part=outbox
. "$(dirname "$0")/lib.sh"

launch data
use data
curl -sS --fail-with-body "$api/v1/stocks/shop/adjustments" -H 'Idempotency-Key: delivery-1' -d '{"counts":{"socks":10}}'
holds=()
for buyer in ada ben cyd; do holds+=("$(hold '{"stock_id":"shop","counts":{"socks":1},"holder_id":"'$buyer'"}')"); done
python3 - "${api#http://}" $server "${holds[@]}" <<'P'
import http.client, os, signal, sys
address, server, first, *others = sys.argv[1:]
def send(method, path, body=None):
    node = http.client.HTTPConnection(address)
    node.request(method, path, body, {"Usher-Reason": "paid at the desk"})
    return node
confirm = lambda hold: send("POST", f"/v1/reservations/{hold}/confirm", '{"reference":"%s"}' % hold)
assert confirm(first).getresponse().status == 201
assert send("GET", "/v1/audit").getresponse().status == 200  # it files what has ended
statuses = [node.getresponse().status for node in [confirm(hold) for hold in others]]
os.kill(int(server), signal.SIGKILL)
assert statuses == [201, 201], statuses
P
wait $server || true
keep data

# An entry that comes from an outbox has no status. The release shows that here, after its directory is stored.
rm data.said
launch data
use data
await "$api/v1/audit" '"number":4,'
curl -sSf "$api/v1/audit" | python3 -c '
import json, sys
statuses = [entry.get("status", 0) for entry in json.load(sys.stdin)["items"] if entry["action"].endswith("/confirm")]
assert sorted(statuses) == [0, 0, 201], statuses'
answers /v1/stocks/shop /v1/bookings?event_id=shop /v1/audit
stop $server
chmod 644 "$to"/*
