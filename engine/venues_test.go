package engine_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/integration"
	"github.com/usherhq/usher/engine/internal/boxoffice/webhooks"
	"github.com/usherhq/usher/engine/payment/signed"
	"github.com/usherhq/usher/shard"
)

// venueRig is an engine with an event at each of the venues a and b, whose webhooks may reach 127.0.0.1.
type venueRig struct {
	*testing.T
	e      *engine.Engine
	clock  *enginetest.Clock
	events map[string]string // by venue
}

var testLoopback = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}

func newVenueRig(t *testing.T, cfg engine.Config) *venueRig {
	x := &venueRig{T: t, clock: enginetest.NewRunningClock(), events: map[string]string{}}
	cfg.Clock = x.clock
	cfg.WebhookNetworks = testLoopback
	x.e = start(t, cfg)
	x.addEvents()
	return x
}

func (x *venueRig) addEvents() {
	for _, venue := range []string{"a", "b"} {
		x.events[venue] = enginetest.Hall(x, x.e, func(s *engine.EventSpec) { s.VenueID = venue })
	}
}

// sell books a standing place at each of the venues, in one booking, and returns its id once the payment is captured.
func (x *venueRig) sell(venues ...string) string {
	x.Helper()
	r := engine.HoldRequest{HolderID: "ada"}
	for _, v := range venues {
		r.Items = append(r.Items, engine.ItemRequest{EventID: x.events[v], Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 1}}})
	}
	return awaitMoney(x, x.e, book(x, x.e, must(x.e.Hold(x.Context(), r))(x)).BookingID, engine.PaymentCaptured).BookingID
}

// advance lets time pass in steps, so that retries are made.
func (x *venueRig) advance(d time.Duration) {
	for range 20 {
		enginetest.Drain(x, x.e)
		x.clock.Advance(d / 20)
	}
	enginetest.Drain(x, x.e)
}

func ofVenues(venues ...string) *access.Identity {
	return &access.Identity{Role: access.Shop, Venues: venues}
}

// inbox is a receiver that records its messages.
type inbox struct {
	integration.Ref
	url, secret string
	status      atomic.Int32  // 0: accept
	block       chan struct{} // if not nil, responses wait for it
	blocked     atomic.Int32

	mu       sync.Mutex
	bookings []string // in the order of their first message
	header   http.Header
	body     []byte // of the last message
}

func newInbox(t *testing.T) *inbox {
	in := &inbox{}
	server := httptest.NewServer(in)
	t.Cleanup(server.Close)
	in.url = server.URL
	return in
}

func (in *inbox) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	if in.block != nil {
		in.blocked.Add(1)
		awaits(r.Context(), in.block)
	}
	var m struct{ Data engine.Booking }
	if status := in.status.Load(); status != 0 || json.Unmarshal(body, &m) != nil {
		w.WriteHeader(max(int(status), http.StatusBadRequest))
		return
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	in.header = r.Header
	in.body = body
	if !slices.Contains(in.bookings, m.Data.BookingID) {
		in.bookings = append(in.bookings, m.Data.BookingID)
	}
}

func (in *inbox) has(bookings ...string) bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	return slices.Equal(in.bookings, bookings)
}

func (x *venueRig) subscribe(in *inbox, venue string, others ...string) *inbox {
	x.Helper()
	w := must(boxoffice.Of(x.e).Integrations().CreateWebhook(x.Context(), integration.NewWebhook{VenueID: venue, URL: in.url, OtherVenues: others}))(x)
	in.Ref = integration.Ref{VenueID: venue, WebhookID: w.WebhookID}
	in.secret = w.Secret
	return in
}

func (x *venueRig) wantGot(in *inbox, bookings ...string) {
	x.Helper()
	enginetest.Drain(x, x.e)
	if !in.has(bookings...) {
		x.Errorf("the receiver has %q, want %q", in.bookings, bookings)
	}
}

func (x *venueRig) signedWith(in *inbox, secret string) bool {
	_, err := signed.Verify([]signed.Secret{must(signed.ParseSecret(secret))(x)}, in.header, in.body, x.clock.Now())
	return err == nil
}

func TestWebhookGetsOnlyItsVenue(t *testing.T) {
	t.Parallel()
	for _, groups := range []int{1, 2} {
		flagged := newInbox(t)
		x := newVenueRig(t, engine.Config{Groups: groups, Hooks: []engine.Hook{{URL: flagged.url, Secrets: []signed.Secret{hookSecret(t, "a")}, Venues: []string{"b"}}}})
		early := x.sell("a")
		a := x.subscribe(newInbox(t), "a")
		b := x.subscribe(newInbox(t), "b", "a")
		both := x.subscribe(newInbox(t), "a", "b")
		atB := x.sell("b")
		shared := x.sell("a", "b")
		atA := x.sell("a")
		x.wantGot(a, early, atA)
		x.wantGot(b, atB)
		x.wantGot(both, early, shared, atA)
		x.wantGot(flagged, atB)
		if !x.signedWith(a, a.secret) || x.signedWith(a, b.secret) {
			t.Error("the message is not signed with its own webhook's secret")
		}
		if page := must(x.e.Feed(t.Context(), engine.FeedQuery{Scope: ofVenues("a")}))(t); len(page.Items) != 2 || page.Items[1].ID != a.header.Get("Webhook-Id") {
			t.Errorf("the feed has %+v, the webhook %s", page.Items, a.header.Get("Webhook-Id"))
		}

		// A booking that includes another venue is on no page, and causes none.
		if page := must(x.e.Bookings(t.Context(), engine.BookingQuery{HolderID: "ada", Limit: 1, Scope: ofVenues("b")}))(t); len(page.Items) != 1 || page.Next != "" {
			t.Errorf("the list of a holder: %+v", page)
		}
		if page := must(x.e.Bookings(t.Context(), engine.BookingQuery{EventID: x.events["b"], Limit: 1, Scope: ofVenues("b")}))(t); len(page.Items) != 1 || page.Next != "" {
			t.Errorf("the list of an event: %+v", page)
		}
	}
}

// More webhooks than the flags can configure hang at one venue after the other, and the neighbor's in the same group goes on.
func TestHungWebhooksDelayNoOther(t *testing.T) {
	t.Parallel()
	x := newVenueRig(t, engine.Config{Groups: 1})
	var hung []*inbox
	release := make(chan struct{})
	for _, venue := range []string{"c", "d", "e", "f"} {
		x.events[venue] = enginetest.Hall(t, x.e, func(s *engine.EventSpec) { s.VenueID = venue })
		for range 5 {
			in := newInbox(t)
			hung = append(hung, in)
			in.block = release
			x.subscribe(in, venue)
		}
		x.sell(venue)
	}
	eventually(t, "all receivers hang", func() bool { return !slices.ContainsFunc(hung, func(in *inbox) bool { return in.blocked.Load() == 0 }) })
	a := x.subscribe(newInbox(t), "a")
	sold := x.sell("a")
	eventually(t, "the neighbor's message", func() bool { return a.has(sold) })
	close(release)
	x.advance(time.Minute)
	if _, _, known := x.e.Delivered(1, [16]byte{}); known != len(hung)+1 || known <= shard.MaxSubscribers {
		t.Errorf("the log has the positions of %d webhooks", known)
	}
	for _, in := range hung {
		noError(t, boxoffice.Of(x.e).Integrations().DeleteWebhook(t.Context(), in.Ref))
	}
	x.sell("c")
	x.advance(time.Minute)
	if _, _, known := x.e.Delivered(1, [16]byte{}); known != 1 || len(hung[0].bookings) != 1 {
		t.Errorf("after the deletions the log has %d positions, and a receiver %d bookings", known, len(hung[0].bookings))
	}
}

func TestOnlySubscribedChangesArePending(t *testing.T) {
	t.Parallel()
	x := newVenueRig(t, engine.Config{Groups: 1})
	down := newInbox(t)
	down.status.Store(http.StatusServiceUnavailable)
	must(x.e.CancelEvent(t.Context(), engine.EventCancellation{EventID: x.events["a"], Reason: "storm"}))(t)
	x.events["a"] = enginetest.Hall(t, x.e, func(s *engine.EventSpec) {
		s.VenueID = "a"
		s.ShowTime = "21:00"
	})
	x.clock.Advance(time.Hour)
	afterNews := x.clock.Now().Add(-time.Minute)
	x.sell("a")
	for _, news := range []bool{false, true} {
		n := integration.NewWebhook{VenueID: "a", URL: fmt.Sprint(down.url, "/", news), News: news}
		ref := integration.Ref{VenueID: "a", WebhookID: must(boxoffice.Of(x.e).Integrations().CreateWebhook(t.Context(), n))(t).WebhookID}
		if since := must(boxoffice.Of(x.e).Integrations().Webhook(t.Context(), ref))(t).PendingSince; since.IsZero() || since.Before(afterNews) != news {
			t.Errorf("with news=%v, pending since %v; the event was cancelled before %v, and the sale came later", news, since, afterNews)
		}
	}
}

func TestWebhookIsChangedAndRotated(t *testing.T) {
	t.Parallel()
	x := newVenueRig(t, engine.Config{Groups: 1})
	s := boxoffice.Of(x.e).Integrations()
	old := x.subscribe(newInbox(t), "a")
	moved := newInbox(t)
	x.wantGot(old, x.sell("a"))
	old.status.Store(http.StatusGone)
	pending := x.sell("a")
	x.advance(time.Minute)
	if must(s.Webhook(t.Context(), old.Ref))(t).PendingSince.IsZero() {
		t.Error("nothing is pending after a 410")
	}
	must(s.ChangeWebhook(t.Context(), old.Ref, func(s *integration.Settings) error { s.URL = moved.url; return nil }))(t)
	x.wantGot(moved, pending)
	x.advance(time.Minute)
	if !must(s.Webhook(t.Context(), old.Ref))(t).PendingSince.IsZero() {
		t.Error("something is pending")
	}

	rotation := integration.Rotation{Ref: old.Ref, Overlap: time.Hour, IdempotencyKey: "k"}
	secret := must(s.RotateSecret(t.Context(), rotation))(t).Secret
	if again := must(s.RotateSecret(t.Context(), rotation))(t).Secret; again != secret || secret == old.secret {
		t.Error("a retry has rotated again, or the first request has not")
	}
	for _, overlaps := range []bool{true, false} {
		enginetest.Drain(t, x.e)
		x.sell("a")
		enginetest.Drain(t, x.e)
		if !x.signedWith(moved, secret) || x.signedWith(moved, old.secret) != overlaps {
			t.Errorf("overlap %v: signed with the new secret: %v, the old: %v", overlaps, x.signedWith(moved, secret), x.signedWith(moved, old.secret))
		}
		x.clock.Advance(time.Hour)
	}
}

func TestDeadLettersOfAVenue(t *testing.T) {
	t.Parallel()
	cfg := engine.Config{Groups: 1, Dir: t.TempDir()}
	x := newVenueRig(t, cfg)
	a, b := x.subscribe(newInbox(t), "a"), x.subscribe(newInbox(t), "b")
	a.status.Store(http.StatusUnprocessableEntity)
	first, second := x.sell("a"), x.sell("a")
	x.advance(time.Hour)
	must(boxoffice.Of(x.e).Integrations().SetOrigins(t.Context(), integration.Origins{VenueID: "a", Origins: []string{"https://a.example"}}))(t)

	cfg.Clock = x.clock
	cfg.WebhookNetworks = testLoopback
	x.e = reopen(t, x.e, cfg)
	s := boxoffice.Of(x.e).Integrations()
	if venues, _ := s.VenuesOf("https://a.example"); !slices.Equal(venues, []string{"a"}) {
		t.Errorf("after a restart the origin is allowed by %q", venues)
	}
	one := must(s.DeadLetters(t.Context(), integration.DeadLetterQuery{Ref: a.Ref, Limit: 1}))(t)
	two := must(s.DeadLetters(t.Context(), integration.DeadLetterQuery{Ref: a.Ref, After: one.Next}))(t)
	if len(one.Items) != 1 || len(two.Items) != 1 || one.Items[0].BookingID != first || two.Items[0].BookingID != second || two.Items[0].Status != 422 || two.Next != "" {
		t.Fatalf("the pages are %+v and %+v", one, two)
	}
	a.status.Store(0)
	ids := []string{two.Items[0].MessageID}
	if n := must(s.RetryDeadLetters(t.Context(), integration.Choice{Ref: b.Ref, MessageIDs: ids}))(t); n != 0 {
		t.Errorf("another venue has retried %d messages", n)
	}
	enginetest.Drain(t, x.e)
	retried := must(s.RetryDeadLetters(t.Context(), integration.Choice{Ref: a.Ref, MessageIDs: ids}))(t)
	x.wantGot(a, second)
	if dropped := must(s.DropDeadLetters(t.Context(), integration.Choice{Ref: a.Ref, All: true}))(t); retried != 1 || dropped != 1 || a.header.Get("Webhook-Id") != ids[0] {
		t.Errorf("%d retried, %d dropped; the message %s came as %s", retried, dropped, ids[0], a.header.Get("Webhook-Id"))
	}
}

// Messages wait while the webhook's network is closed, and while the node is paused.
func TestWebhookMessagesWait(t *testing.T) {
	t.Parallel()
	cfg := engine.Config{Groups: 1, Dir: t.TempDir()}
	x := newVenueRig(t, cfg)
	a := x.subscribe(newInbox(t), "a")
	cfg.Clock = x.clock
	x.e = reopen(t, x.e, cfg)
	sold := x.sell("a")
	x.advance(time.Minute)
	x.wantGot(a)

	cfg.WebhookNetworks = testLoopback
	cfg.PauseVenueWebhooks = true
	x.e = reopen(t, x.e, cfg)
	x.wantGot(a)
	cfg.PauseVenueWebhooks = false
	x.e = reopen(t, x.e, cfg)
	eventually(t, "the message arrives", func() bool { // delivery starts once the node leads
		enginetest.Drain(t, x.e)
		return a.has(sold)
	})
}

func TestScopedFeedCursors(t *testing.T) {
	t.Parallel()
	x := newVenueRig(t, engine.Config{Groups: 1})
	read := func(scope *access.Identity, after string) engine.FeedPage {
		return must(x.e.Feed(t.Context(), engine.FeedQuery{Scope: scope, After: after}))(t)
	}
	x.sell("b")
	x.sell("a")
	own, all := read(ofVenues("a"), ""), read(nil, "")
	if at, _ := webhooks.ParsePositions(own.Next); !at[0].Encrypted || len(own.Items) != 1 || own.Items[0].ID != all.Items[1].ID {
		t.Errorf("the venue reads %+v up to %+v, of %+v", own.Items, at, all.Items)
	}
	// Made-up positions all get the same response, so that they cannot measure the feed.
	for _, by := range []uint64{0, 1, 1000} {
		if got := read(ofVenues("a"), engine.FeedAhead(all.Next, by)); len(got.Items) != 1 || got.Next != own.Next {
			t.Errorf("%d beyond the end: %+v", by, got)
		}
	}
	later := x.sell("a")
	for _, scope := range []*access.Identity{nil, ofVenues("a"), ofVenues("a", "b")} { // the key may have been replaced
		if got := read(scope, own.Next); len(got.Items) != 1 || got.Items[0].Booking.BookingID != later {
			t.Errorf("%+v continues with %+v", scope, got.Items)
		}
	}

	other := newVenueRig(t, engine.Config{Groups: 1})
	other.sell("b")
	_, err := other.e.Feed(t.Context(), engine.FeedQuery{Scope: ofVenues("a"), After: own.Next})
	wantIs(t, "the cursor of another installation", err, engine.ErrFeedReset)
	if id := must(other.e.Feed(t.Context(), engine.FeedQuery{}))(t).Items[0].ID; id[len(id)-16:] == all.Items[0].ID[len(id)-16:] {
		t.Errorf("the first sales of two installations are %s and %s", id, all.Items[0].ID)
	}
}

// Earlier releases gave a venue's key the cursors of all venues' bookings.
func TestCursorIntoAnotherVenue(t *testing.T) {
	t.Parallel()
	x := newVenueRig(t, engine.Config{Groups: 1})
	x.sell("a")
	x.sell("a")
	own := x.sell("b")
	q := engine.BookingQuery{HolderID: "ada", Limit: 1}
	q.After = must(x.e.Bookings(t.Context(), q))(t).Next
	q.Scope = ofVenues("b")
	if page := must(x.e.Bookings(t.Context(), q))(t); len(page.Items) != 1 || page.Items[0].BookingID != own || page.Next != "" {
		t.Errorf("the next page is %+v", page)
	}
}
