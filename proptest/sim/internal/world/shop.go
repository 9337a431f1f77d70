//go:build linux

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/payment/signed"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
	"github.com/usherhq/usher/proptest/sim/internal/plan"
)

const receiverAddr = "127.0.0.1:9000"

// shop mirrors the bookings from the feed or from webhooks. As docs/reference/feed.md says, it keeps each booking's change with
// the highest id.
type shop struct {
	name     string
	scope    *access.Identity // nil: all venues
	cursor   string
	bookings map[string]engine.FeedItem // by booking id
}

var (
	webhookShop = newShop("the webhooks", nil)
	feedShops   = []*shop{newShop("the feed", nil)}
	messageIDs  = map[string]bool{}
)

func newShop(name string, scope *access.Identity) *shop {
	return &shop{name: name, scope: scope, bookings: map[string]engine.FeedItem{}}
}

func (s *shop) maySee(b engine.Booking) bool {
	if s.scope == nil {
		return true
	}
	return len(b.Items) == 0 && slices.Contains(s.scope.Venues, access.VenueOf(b.EventID))
}

func (s *shop) store(change engine.FeedItem) {
	b := change.Booking
	isCheckedByWorkload := b.EventID == stockID || slices.Contains(importEvents, b.EventID)
	if isCheckedByWorkload && s.maySee(b) {
		return
	}
	kernel.Trace("%s: change %s: %s is %s with %d tickets", s.name, change.ID, b.BookingID, b.Status, len(b.Tickets))
	if b.EventID != oldStock {
		checkWhole(s.name, b)
	}
	if !s.maySee(b) {
		fail("isolation", "%s has a booking of another organizer: %s %v", s.name, b.EventID, b.Items)
	}
	if change.ID > s.bookings[b.BookingID].ID {
		s.bookings[b.BookingID] = change
	}
}

// check checks that the shop has the latest state of each booking, and no ticket that nobody has bought.
func (s *shop) check() error {
	unknown := maps.Clone(s.bookings)
	for _, b := range customers() {
		if !s.maySee(b.booking) {
			continue
		}
		if err := b.compare(s.bookings[b.booking.BookingID].Booking); err != nil {
			return fmt.Errorf("in %s: %w", s.name, err)
		}
		delete(unknown, b.booking.BookingID)
	}
	for _, o := range sockOrders {
		if err := o.compare(s.bookings[o.bookingID].Booking); err != nil && s.scope == nil {
			return fmt.Errorf("in %s: %w", s.name, err)
		}
		delete(unknown, o.bookingID)
	}
	for _, id := range slices.Sorted(maps.Keys(unknown)) {
		if b := unknown[id].Booking; b.Status != engine.BookingCancelled {
			return fmt.Errorf("in %s, %s has a booking, but the payment has failed", s.name, b.HolderID)
		}
	}
	return nil
}

func (s *shop) readFeed(wait time.Duration) error {
	for {
		q := engine.FeedQuery{After: s.cursor, Wait: wait, Scope: s.scope}
		page, err := attempt(anyNode(), func(ctx context.Context, e *engine.Engine) (engine.FeedPage, error) { return e.Feed(ctx, q) })
		if err != nil {
			expect(s.name, err, retryable...)
			return err
		}
		for _, change := range page.Items {
			s.store(change)
		}
		s.cursor = page.Next
		if !page.More {
			return nil
		}
	}
}

func (s *shop) followFeed() {
	for kernel.Now() < saleEnd {
		if s.readFeed(script.Timeout/2) != nil {
			count("feed interrupted")
		}
		think()
	}
}

func (s *shop) checkFeed() error {
	if err := s.readFeed(0); err != nil {
		return err
	}
	return s.check()
}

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
	id := r.Header.Get("Webhook-Id")
	if messageIDs[id] {
		count("webhook repeated")
	}
	messageIDs[id] = true
	webhookShop.store(engine.FeedItem{ID: id, Booking: message.Data})
}
