package engine_test

import (
	"strconv"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/shard/inventory"
)

// TestOperationFingerprints pins what each operation hashes for an idempotency key. The hashes stay in the log for 24 hours,
// so a change would turn a retry across an upgrade into ErrIdempotencyMismatch.
func TestOperationFingerprints(t *testing.T) {
	t.Parallel()
	e, event := open(t, engine.Config{})
	ctx := engine.WithCaller(t.Context(), engine.Caller{Name: "shop"})
	want := func(err error, operation string, fields ...string) {
		t.Helper()
		if err != nil {
			t.Fatalf("%s: %v", operation, err)
		}
		hash := goldenSum("shop", operation, event, "k")
		if known, same := e.KnowsKey(event, inventory.Key{Hash: [16]byte(hash[:]), Print: goldenSum(fields...)}); !known || !same {
			t.Errorf("%s: the key's hash is the same: %v; its fingerprint: %v", operation, known, same)
		}
	}

	h := hold(t, e, event, "C-1")
	token := strconv.FormatUint(h.FencingToken, 10)
	_, err := e.Extend(ctx, engine.ExtendRequest{HoldID: h.HoldID, FencingToken: h.FencingToken, TTL: 90 * time.Second, IdempotencyKey: "k"})
	want(err, "extend", h.HoldID, token, "1m30s")
	want(e.Release(ctx, engine.ReleaseRequest{HoldID: h.HoldID, FencingToken: h.FencingToken, IdempotencyKey: "k"}), "release", h.HoldID, token)

	h = hold(t, e, event, "C-1")
	changed, err := e.ChangeHold(ctx, engine.HoldChange{HoldID: h.HoldID, SeatIDs: &[]string{"C-2"}, Tickets: []engine.TicketRequest{{SeatID: "C-2"}}, IdempotencyKey: "k"})
	want(err, "change hold", h.HoldID, "0", `[["C-2"],null,[{"Type":"","SeatID":"C-2","AreaID":"","Count":0}],null,false,""]`)
	noError(t, e.Release(ctx, engine.ReleaseRequest{HoldID: changed.HoldID}))

	must(e.Stock("shop").Apply(ctx, engine.Adjustment{IdempotencyKey: "k", Counts: engine.Counts{"b": 1, "a": 2}, Reason: "r"}))(t)
	adjusted := goldenSum("shop", "adjust", "shop", "k")
	if _, same := e.KnowsKey("shop", inventory.Key{Hash: [16]byte(adjusted[:]), Print: goldenSum(`{"counts":{"a":2,"b":1},"reason":"r"}`)}); !same {
		t.Error("adjust: the key or its fingerprint has changed")
	}

	id := book(t, e, hold(t, e, event, "A-1", "A-2", "A-3", "A-4")).BookingID
	_, err = e.CancelBooking(ctx, engine.CancelRequest{BookingID: id, SeatIDs: []string{"A-4", "A-3"}, IdempotencyKey: "k"})
	want(err, "cancel", id, "2", "3")
	want(errOf(boxoffice.Of(e).RefundKept(ctx, ledger.KeptRefund{BookingID: id, IdempotencyKey: "k"})), "refund kept", id, "<nil>")
	_, err = e.MoveBooking(ctx, engine.MoveRequest{BookingID: id, Seats: map[string]string{"A-2": "A-5"}, IdempotencyKey: "k"})
	want(err, "move", id, "", "", "A-2", "A-5")
	resale := engine.ResaleRequest{BookingID: id, SeatIDs: []string{"A-5"}, IdempotencyKey: "k"}
	want(errOf(e.GiveBack(ctx, resale)), "resale", id, "4")
	want(errOf(e.TakeBack(ctx, resale)), "take-back", id, "4")

	n := openInn(t, 2, nil)
	longer := n.sell(n.stay(0, 0, "101")).table("1 102")
	longer.IdempotencyKey = "k"
	must(n.MoveBooking(ctx, longer))(t)
	moved := goldenSum("shop", "move", n.ids[0], "k")
	nights := `nights [{"EventID":"` + n.ids[1] + `","SeatIDs":["102"],"Areas":null,"Tickets":null}]`
	if _, same := n.KnowsKey(n.ids[0], inventory.Key{Hash: [16]byte(moved[:]), Print: goldenSum(longer.BookingID, "sandbox", "", nights)}); !same {
		t.Error("move of a stay: the key or its fingerprint has changed")
	}
	_, err = e.ChangeBooking(ctx, engine.BookingChange{BookingID: id, Email: new("a@b.c"), Names: map[string]string{"A-1": "Al"}, IdempotencyKey: "k"})
	want(err, "change order", `{"BookingID":"`+id+`","OrderReference":null,"Email":"a@b.c","Names":{"A-1":"Al"},"NoNames":false,"Metadata":null,"NoMetadata":false,"IdempotencyKey":"k"}`)

	_, err = e.Block(ctx, engine.BlockRequest{EventID: event, SeatIDs: []string{"A-8"}, Reason: "press", Channel: "vip", ChannelKey: "12345678", IdempotencyKey: "k"})
	want(err, "block", "false", "press", "A-8", "vip", "12345678")
	_, err = e.Block(ctx, engine.BlockRequest{EventID: event, SeatIDs: []string{"A-9"}, Until: "2099-01-01 10:00", IdempotencyKey: "timed"})
	hash := goldenSum("shop", "block", event, "timed")
	if _, same := e.KnowsKey(event, inventory.Key{Hash: [16]byte(hash[:]), Print: goldenSum("false", "", "A-9", "until=2099-01-01 10:00")}); err != nil || !same {
		t.Errorf("a block with an end: %v; its fingerprint is the same: %v", err, same)
	}
	_, err = e.JoinWaitlist(ctx, engine.WaitRequest{EventID: event, HolderID: "bo", Quantity: 9, Category: "stalls", Apart: true, IdempotencyKey: "k"})
	want(err, "waitlist", "bo", "{9 1 0 0 true}")
	entry := must(e.JoinWaitlist(ctx, engine.WaitRequest{EventID: event, HolderID: "cy", Quantity: 9, Category: "stalls", Apart: true}))(t).EntryID
	none := engine.OfferTickets{Types: map[string]int{"child": 0}}
	want(errOf(e.ChangeWaitlistEntry(ctx, engine.EntryChange{EntryID: entry, OfferTickets: none, IdempotencyKey: "k"})), "change entry", entry, "child", "0", "")
	rename := func(s *engine.EventSpec) error { s.Name = "Gala"; return nil }
	want(errOf(e.ChangeEvent(ctx, engine.EventChange{EventID: event, IfVersion: 1, Change: rename, Fingerprint: "name", IdempotencyKey: "k"})), "change", "name", "1")
	_, err = e.ChangeChart(ctx, engine.ChartChange{EventID: event, ChartID: "small", Prices: map[string]engine.Money{"circle": euros(100)}, IdempotencyKey: "k"})
	want(err, "chart", `["small",null,{"circle":{"amount":100,"currency":"EUR"}},0]`)
	sum := must(findChart(ctx, e, "small", ""))(t)
	_, err = e.ChangeChart(ctx, engine.ChartChange{EventID: event, ChartID: "small", ChartSHA256: sum, IdempotencyKey: "version"})
	hash = goldenSum("shop", "chart", event, "version")
	if _, same := e.KnowsKey(event, inventory.Key{Hash: [16]byte(hash[:]), Print: goldenSum(`["small",null,null,0]` + sum)}); err != nil || !same {
		t.Errorf("a move to a version: %v; its fingerprint is the same: %v", err, same)
	}
}

func TestAssignFingerprint(t *testing.T) {
	t.Parallel()
	n := openLodge(t, "101")
	id := n.bookDoubles(0, 0, 1)
	must(n.Assign(engine.WithCaller(t.Context(), engine.Caller{Name: "shop"}), engine.AssignRequest{BookingID: id, Units: []string{"101"}, IdempotencyKey: "k"}))(t)
	hash := goldenSum("shop", "assign", n.ids[0], "k")
	if known, same := n.KnowsKey(n.ids[0], inventory.Key{Hash: [16]byte(hash[:]), Print: goldenSum(`["` + id + `",true,["101"]]`)}); !known || !same {
		t.Errorf("the key's hash is the same: %v; its fingerprint: %v", known, same)
	}
}
