//go:build linux

package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment/signed"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
	"github.com/usherhq/usher/proptest/sim/internal/plan"
)

const receiverAddr = "127.0.0.1:9000"

var (
	// received has each state of a booking that the shop has been sent, by booking id.
	received   = map[string][]engine.Booking{}
	messageIDs = map[string]bool{}
)

func receiverHook() engine.Hook {
	secret, err := signed.ParseSecret("whsec_" + strings.Repeat("c2lt", 11))
	must(err)
	return engine.Hook{URL: "http://" + receiverAddr, Secrets: []signed.Secret{secret}}
}

func startReceiver() { go http.Serve(listen(receiverAddr), http.HandlerFunc(receive)) }

func receive(w http.ResponseWriter, r *http.Request) {
	var message struct{ Data engine.Booking }
	if outages[plan.ReceiverDown] > 0 || json.NewDecoder(r.Body).Decode(&message) != nil {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	id, b := r.Header.Get("Webhook-Id"), message.Data
	kernel.Trace("webhook %s: %s is %s", id, b.BookingID, b.Status)
	if messageIDs[id] {
		count("webhook repeated")
	}
	messageIDs[id], received[b.BookingID] = true, append(received[b.BookingID], b)
}

// checkWebhooks checks that the shop has been sent the latest state of each booking. A deposed leader's message may arrive after it.
func checkWebhooks() error {
	for _, b := range buyers {
		if id := b.booking.BookingID; id != "" && !slices.ContainsFunc(received[id], b.matchesBooking) {
			return fmt.Errorf("none of the %d messages about %s's booking %s has its latest state", len(received[id]), b.holder, id)
		}
	}
	return nil
}
