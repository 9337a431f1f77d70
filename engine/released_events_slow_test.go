//go:build slow

package engine_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/shard/boxoffice"
)

// Cluster version 9 stored an action's result as an entry of its own.
func TestReleasedAuditLogHasItsResults(t *testing.T) {
	t.Parallel()
	e := start(t, engine.Config{Dir: unpackRelease(t, releaseOfVersion9)})
	entries := must(e.Access().Audit(t.Context(), access.AuditQuery{}))(t).Items
	if !slices.ContainsFunc(entries, func(a access.AuditEntry) bool { return a.Status == http.StatusCreated && a.Made != "" }) {
		t.Errorf("no action has created anything: %+v", entries)
	}
	if slices.ContainsFunc(entries, func(a access.AuditEntry) bool { return a.Action == "" }) {
		t.Errorf("a result is listed as an action: %+v", entries)
	}
}

// Cluster version 9 had no key for the feed, so its ids and cursors are plain numbers.
func TestReleasedFeedKeepsItsIDsAndCursorsInAScope(t *testing.T) {
	t.Parallel()
	const firstID, lastCursor = "msg_0400000000000000000000000010", "AQAYAAME6oEd" // from data.answers
	e := start(t, engine.Config{Dir: unpackRelease(t, releaseOfVersion9)})
	read := func(after string) []engine.FeedItem {
		return must(e.Feed(t.Context(), engine.FeedQuery{Scope: ofVenues("hall"), After: after}))(t).Items
	}
	if id := read("")[0].ID; id != firstID {
		t.Errorf("the first change has the id %s, want %s", id, firstID)
	}

	event := must(e.CreateEvent(t.Context(), engine.EventSpec{VenueID: "hall", EventDate: "2099-07-01", ChartID: "hall", Prices: map[string]engine.Money{
		"stalls": euros(5000), "pit": euros(3000),
	}}))(t).EventID
	sold := book(t, e, hold(t, e, event, "A-1"))
	isNew := func(item engine.FeedItem) bool {
		return item.Booking.BookingID == sold.BookingID && item.ID[len("msg_")] != '0'
	}
	eventually(t, "a change with a keyed id", func() bool { return slices.ContainsFunc(read(lastCursor), isNew) })
	if read(lastCursor)[0].ID == firstID {
		t.Error("the cursor has gone back")
	}
}

func TestReleasedChartVersionHasNoTime(t *testing.T) {
	t.Parallel()
	e := start(t, engine.Config{Dir: unpackRelease(t, releaseOfVersion9)})
	putChart(t, e, "hall", smallChart(1))
	if v := must(e.ChartVersions(t.Context(), engine.ChartVersionFilter{ChartID: "hall"}))(t).Items; len(v) != 2 || v[0].StoredAt == nil || v[1].StoredAt != nil {
		t.Errorf("the versions are %+v", v)
	}
}

// Cluster version 16 had no caps. Its event has sold one ticket for a child.
func TestCapCountsReleasedSales(t *testing.T) {
	t.Parallel()
	const event = "club:2099-06-01"
	e := start(t, engine.Config{Dir: unpackRelease(t, "17667fe9")})
	noError(t, changeSpec(t, e, event, func(s *engine.EventSpec) { s.TicketTypeInfo["child"] = engine.TicketTypeInfo{Tickets: 2} }))
	forChild := func(seat string) engine.HoldRequest {
		return engine.HoldRequest{EventID: event, HolderID: "ann", SeatIDs: []string{seat}, Tickets: []engine.TicketRequest{{SeatID: seat, Type: "child"}}}
	}
	claim(t, e, forChild("A-7"))
	refused(t, e, forChild("A-8"), engine.ErrTicketTypeSoldOut)
}

func TestVenueWebhookGetsReleasedChangesWithTheirIDs(t *testing.T) {
	t.Parallel()
	x := &venueRig{T: t, e: start(t, engine.Config{Dir: unpackRelease(t, releaseOfVersion9), WebhookNetworks: testLoopback})}
	in := x.subscribe(newInbox(t), "hall")
	enginetest.Drain(t, x.e)
	items := must(x.e.Feed(t.Context(), engine.FeedQuery{Scope: ofVenues("hall")}))(t).Items
	id := in.header.Get("Webhook-Id")
	if !strings.HasPrefix(id, "msg_0") || !slices.ContainsFunc(items, func(item engine.FeedItem) bool { return item.ID == id }) {
		t.Errorf("the last message has the id %q, which is no old id of the feed", id)
	}
}

// Cluster version 9 withdrew a voucher by rewriting the settings, as a change of prices.
func TestVoucherThatVersion9WithdrewStaysWithdrawn(t *testing.T) {
	t.Parallel()
	e, event := voucherHouse(t, engine.Config{}, map[string]engine.Voucher{"SUMMER": {Percent: 10_00}})
	held := claim(t, e, withVoucher(event, "summer"))
	ref := refOf(t, e, event)
	without := ref.Settings
	without.Vouchers = nil
	withdraw := &boxoffice.ChangeEvent{
		Event: ref.No, IfVersion: ref.Version, Meta: must(without.Encode())(t), OffsaleAt: ref.Offsale, Rules: without.Rules(), Priced: true,
	}
	must(e.Parts().Replicas.Commit(t.Context(), ref.Group, withdraw))(t)

	noError(t, changeSpec(t, e, event, func(s *engine.EventSpec) { s.Name = "Gala" }))
	refused(t, e, withVoucher(event, "summer"), engine.ErrUnknownVoucher)
	if paid := book(t, e, held).Amount; *paid != held.Amount {
		t.Errorf("a hold of %v was sold for %v", held.Amount, paid)
	}
}
