package engine_test

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
)

// as returns the context of a shop with these venues. All shops have one name.
func (h *theatre) as(venues ...string) context.Context {
	i := &access.Identity{Role: access.Shop, Name: "web-shop", Venues: venues, Organizer: strings.Join(venues, ",")}
	return engine.WithCaller(h.ctx, engine.Caller{Name: i.Scope(), Identity: i})
}

func (h *theatre) key(venues ...string) string {
	return must(h.Access().Create(h.ctx, access.NewKey{Name: "web-shop", Role: access.Shop, Venues: venues}))(h.T).KeyID
}

// audit records n calls with their results.
func (h *theatre) audit(n int, e access.AuditEntry, made string) {
	e.Name = "web-shop"
	var all sync.WaitGroup
	for range n {
		all.Go(func() { h.Access().End(must(h.Access().Begin(h.ctx, e))(h.T), 201, made) })
	}
	all.Wait()
	enginetest.Eventually(h.T, "the results", func() bool {
		for _, e := range must(h.Access().Audit(h.ctx, access.AuditQuery{Limit: n}))(h.T).Items {
			if e.Status == 0 {
				return false
			}
		}
		return true
	})
}

func TestOrganizersHaveTheirOwnIdempotencyKeys(t *testing.T) {
	h := newTheatre(t)
	r := engine.EraseRequest{HolderID: "42", IdempotencyKey: "erase-42"}
	ids := map[string]bool{}
	for range 2 {
		for _, ctx := range []context.Context{h.as("hall"), h.as("opera"), h.as("hall", "opera"), h.as()} {
			e, err := h.Admin().Erase(ctx, r)
			ids[e.ErasureID] = true
			if err != nil {
				t.Fatal(err)
			}
		}
	}
	if len(ids) != 4 {
		t.Errorf("4 organizers and their retries made %d erasures", len(ids))
	}
}

func TestAnOrganizerCannotTakeAllErasures(t *testing.T) {
	h := newTheatre(t)
	event := h.event("hall", "18:00")
	if _, err := h.Book(h.ctx, engine.BookRequest{ // keeps the event's erasures open
		HoldID: h.hold(event, "zebulon", "A-1").HoldID, PaymentMethod: "sandbox", PaymentOptions: []byte(`{"method":"sandbox","outcome":"pending","delay_ms":59999}`),
	}); !errors.Is(err, engine.ErrPaymentPending) {
		t.Fatal(err)
	}
	first := engine.EraseRequest{EventID: event, IdempotencyKey: "first"}
	must(h.Admin().Erase(h.as("hall"), first))(t)
	var refused atomic.Int32
	var all sync.WaitGroup
	for range 100 {
		all.Go(func() {
			for range 10 {
				if _, err := h.Admin().Erase(h.as("hall"), engine.EraseRequest{EventID: event}); errors.Is(err, engine.ErrOverloaded) && engine.OutcomeOf(err) == engine.OutcomeNotApplied {
					refused.Add(1)
				}
			}
		})
	}
	all.Wait()
	if refused.Load() != 501 {
		t.Errorf("%d of 1001 erasures were refused", refused.Load())
	}
	if _, err := h.Admin().Erase(h.as("hall"), first); err != nil {
		t.Errorf("a retry: %v", err)
	}
	h.ctx = h.as("opera")
	h.erase(engine.EraseRequest{HolderID: "ada"})
}

// It is not parallel, because it counts the allocations of the process.
func TestErasureDoesNotDecodeOtherOrganizersSales(t *testing.T) {
	h := &theatre{T: t, Engine: enginetest.Open(t), ctx: t.Context()}
	h.event("hall", "18:00")
	sold := h.buy(h.event("opera", "18:00"), "bob", "bob@example.org", "A-1")
	cost := func() uint64 {
		least := ^uint64(0)
		for range 3 {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			must(h.Admin().Erase(h.as("hall"), engine.EraseRequest{HolderID: "ada"}))(t)
			runtime.ReadMemStats(&after)
			least = min(least, after.TotalAlloc-before.TotalAlloc)
		}
		return least
	}
	keys := []string{h.key("opera"), h.key("hall", "opera"), h.key(), ""}
	before := cost()
	for _, key := range keys {
		h.audit(1000, access.AuditEntry{KeyID: key, Action: "POST /v1/bookings", HolderID: "bob", Privilege: "external_payment"}, "/v1/bookings/"+sold.BookingID)
	}
	if after := cost(); after > before+4000*6 { // less than a pointer for each
		t.Errorf("an erasure allocates %d bytes, and %d after 4000 sales of another organizer", before, after)
	}
}

func TestErasureFindsItsVenuesInEverybodysAuditEntries(t *testing.T) {
	h := newTheatre(t)
	event := h.event("hall", "18:00")
	booking := "/v1/bookings/" + h.buy(event, "ada", "ada@example.org", "A-1").BookingID
	session := must(h.Access().SignIn(h.ctx, access.Person{Name: "web-shop", Role: access.BoxOffice, Venues: []string{"hall"}}, 0))(t).SessionID
	own := h.key("hall")
	both := h.key("arena", "hall")
	all := h.key()
	other := h.key("opera")
	var gone []string
	for i, c := range []struct{ key, path, made string }{
		{own, "/v1/bookings", ""},
		{session, "/v1/bookings", ""},
		{both, booking + "/cancel", ""},
		{all, "/v1/bookings", booking},
		{all, "/v1/events/" + event + "/seats", ""},
		{"", "/v1/events/" + strings.ReplaceAll(event, ":", "%3a") + "?x=1", ""},
		{"", "/v1/events/%68" + event[1:], ""},
	} {
		gone = append(gone, fmt.Sprint("reason-", i))
		h.audit(1, access.AuditEntry{KeyID: c.key, Action: "POST " + c.path, HolderID: "ada", Reason: gone[i]}, c.made)
	}
	for range 2 { // more than one view reads
		h.audit(600, access.AuditEntry{KeyID: all, Action: "POST /v1/bookings", HolderID: "ada", Reason: "of no venue"}, "")
	}
	h.audit(1, access.AuditEntry{KeyID: other, Action: "POST /v1/bookings", HolderID: "ada", Reason: "of the opera"}, "")
	h.Access().Reject(must(h.Access().Begin(h.ctx, access.AuditEntry{KeyID: other, Name: "web-shop", Action: "DELETE " + booking, Reason: "wrong key"}))(t), 404)

	if e := must(h.Admin().Erase(h.as("hall"), engine.EraseRequest{HolderID: "ada"}))(t); e.Erased.AuditEntries != len(gone)+1 {
		t.Errorf("%+v", e)
	}
	h.wantState(h.machines(), append(gone, "wrong key"), []string{"of the opera", "of no venue"})
}
