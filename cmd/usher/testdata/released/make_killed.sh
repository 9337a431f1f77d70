#!/usr/bin/env bash
# make_killed.sh USHER NAME stores the directory of a node that was killed while it waited for Stripe, and the requests that the
# fake of Stripe had executed by then. killed.txtar opens them. It also needs Go.
#
# Six buyers each have one call in flight: the authorization, the capture or a refund, whose request or whose response is lost.
part=killed
. "$(dirname "$0")/lib.sh"

go -C "$released" build -o "$work/stripe" hanging_stripe.go
./stripe >stripe.said &
until grep -qs http stripe.said; do sleep 0.1; done

(umask 077 && echo sk_test_released >stripe.key)
launch data --payments stripe --stripe-key-file stripe.key --stripe-url "$(cat stripe.said)"
use data
printf 'row,seats,category\nA,1-12,stalls\n' >hall.csv
"$usher" chart import hall.csv --chart-id hall
"$usher" event create --venue-id hall --chart-id hall --price stalls=50.00EUR --event-date 2099-05-01 --hold-seconds 3600

# Each buyer has two seats, and a refund is for one of them. The provider would therefore not refuse a second refund.
: >stuck
card='{"method":"stripe","payment_method":"pm_card_visa"}'
buyers=0
for buyer in {refund,capture,confirm}_{request,response}; do # the plan of hanging_stripe.go
    buyers=$((buyers + 1))
    held=$(hold '{"event_id":"hall:2099-05-01","holder_id":"'$buyer'","seat_ids":["A-'$((2 * buyers - 1))'","A-'$((2 * buyers))'"]}')
    case $buyer in
    refund_*)
        booking=$(pay "$held" "$card")
        await "$api/v1/bookings/$booking" '"captured"'
        post "/v1/bookings/$booking/cancel" '{"seat_ids":["A-'$((2 * buyers))'"]}' >/dev/null 2>&1 &
        ;;
    *) pay "$held" "$card" >/dev/null 2>&1 & ;;
    esac
    until [ "$(wc -l <stuck)" = $buyers ]; do sleep 0.1; done
done
kill -KILL $server
wait $server || true
keep data
cp requests "$to"
chmod 644 "$to"/*
