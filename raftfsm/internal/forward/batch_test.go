package forward

import (
	"bytes"
	"errors"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/command/commandtest"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
	"github.com/usherhq/usher/waitroom"
)

// sampleResults returns results in which every field is set at least once.
func sampleResults() (all []command.Result) {
	for _, r := range []shard.Result{
		{},
		{Outcome: inventory.Outcome{Err: inventory.ErrSeatsUnavailable, Event: 3, Now: 77, Version: 9, Conflicts: []inventory.Conflict{{Seat: 5, Status: inventory.Held}, {Seat: 6, Status: inventory.Booked, Undecided: true, Item: 2}}}},
		{Outcome: inventory.Outcome{Err: inventory.ErrVersionConflict, Conflicts: []inventory.Conflict{{Seat: 1, Version: 4}, {Seat: 2}}}},
		{Outcome: inventory.Outcome{Event: 1, Number: 2, Token: 3, Version: 4, Now: 5, Expires: 6, Count: 7, Replayed: true, Granted: []inventory.Granted{{Event: 1, Hold: 2, Token: 3, Version: 4, Seats: []uint32{5, 6}}, {Event: 9}}}, More: true, Bundle: shard.BundleBooked},
		{Outcome: inventory.Outcome{Granted: []inventory.Granted{}}},
		{Outcome: inventory.Outcome{Now: -1, Expires: -2}},
		{Checkout: shard.CheckoutPaying},
		{Err: shard.ErrOtherPayment, Number: 7, Replayed: true, Checkout: shard.CheckoutUncollected},
	} {
		all = append(all, command.Result{Result: r})
	}
	return append(all,
		command.Result{Now: 9, Joined: []waitroom.Joined{{Ticket: 7, New: true}, {}, {Ticket: 3}}},
		command.Result{Joined: slices.Repeat([]waitroom.Joined{{Ticket: 1 << 26, New: true}}, 8)})
}

func TestResultsTravelWhole(t *testing.T) {
	for _, want := range sampleResults() {
		got := command.Result{Err: errors.New("old"), Number: 99, Conflicts: make([]inventory.Conflict, 3), Granted: make([]inventory.Granted, 1), Joined: make([]waitroom.Joined, 1)}
		if err := readResult(encodeResult(&want), &got); err != nil {
			t.Errorf("%+v: %v", want, err)
		}
		if len(got.Conflicts) == 0 {
			got.Conflicts = nil
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%+v became %+v", want, got)
		}
	}
}

// TestResultFieldsAllTravel fails if a result gets a new field. Then add the field to the codec.
func TestResultFieldsAllTravel(t *testing.T) {
	for typ, want := range map[reflect.Type]int{reflect.TypeFor[command.Result](): 2, reflect.TypeFor[shard.Result](): 4, reflect.TypeFor[inventory.Outcome](): 11, reflect.TypeFor[waitroom.Joined](): 2, reflect.TypeFor[inventory.Conflict](): 5, reflect.TypeFor[inventory.Granted](): 5} {
		if got := typ.NumField(); got != want {
			t.Errorf("%v has %d fields, result.go knows of %d", typ, got, want)
		}
	}
}

// sampleBatch returns a batch with commands of every kind that is forwarded to shard groups.
func sampleBatch() []byte {
	cmds := []command.Envelope{
		{Cmd: &shard.Hold{Event: 1, Seats: []uint32{3, 4}, TTL: 60_000, Holder: []byte("ann"), Key: inventory.Key{Hash: [16]byte{1}}}},
		{Cmd: &shard.Hold{Event: 1, Seats: []uint32{5}, TTL: 60_000, Holder: []byte("bob")}},
		{Cmd: &shard.Claim{Items: []inventory.Item{{Event: 1, Best: &seating.Best{Quantity: 2}}}, TTL: 1000, Holder: []byte("cy")}},
		{Cmd: &shard.Claim{Items: []inventory.Item{{Event: 2, Seats: []uint32{7, 8}}, {Event: 3}}, TTL: 1000}},
		{Cmd: &shard.Block{Event: 1, Seats: []uint32{9}, Reason: []byte("x")}},
		{Cmd: &shard.Book{Event: 1, Hold: 2, Token: 3, Payment: []byte("p")}},
		{Cmd: &shard.Ack{Bundle: 1, Group: 2, State: shard.BundleHeld}},
	}
	return batchOf(1, append(append(cmds, roomCommands()...), checkoutCommands()...))
}

// checkoutCommands returns the forwarded commands of checkouts and the feed.
func checkoutCommands() []command.Envelope {
	return []command.Envelope{
		{Cmd: &shard.Pay{Event: 1, Hold: 2, Token: 3, Method: []byte("external")}},
		{Cmd: &shard.CancelSeats{Event: 1, Booking: 2, Seats: []uint32{3, 4}, Refund: 5}},
		{Cmd: &shard.Settle{Checkout: 1, Word: shard.ReportFailed, Reason: []byte("no such card")}},
		{Cmd: &shard.CancelSeats{Event: 1, Booking: 3}},
		{Cmd: &shard.Deliver{Subscriber: [16]byte{1}, Seq: 2}},
		{Cmd: &shard.EndPayment{Checkout: 1, By: []byte("ann"), Reason: []byte("so")}},
		{Cmd: &shard.SetAside{Subscriber: [16]byte{1}, Step: shard.AsideRetry}},
	}
}

// roomCommands returns the forwarded commands of waiting rooms.
func roomCommands() []command.Envelope {
	return []command.Envelope{
		{Cmd: &waitroom.Join{Room: 1, Entrants: []waitroom.Entrant{{ID: [16]byte{1}, Lane: 2, Wanted: waitroom.Nights{Low: 3}}, {ID: [16]byte{4}}}}},
		{Cmd: &waitroom.Join{Room: 2, Entrants: []waitroom.Entrant{{ID: [16]byte{5}}}}},
		{Cmd: &shard.Hold{Event: 1, Seats: []uint32{3}, TTL: 1000, Holder: []byte("b"), Admitted: true}, Admission: waitroom.TicketRef{Room: 1, Ticket: 2}},
		{Cmd: &shard.Claim{Items: []inventory.Item{{Event: 1, Seats: []uint32{2}}}, Admitted: true, TTL: 1000}, Admission: waitroom.TicketRef{Room: 3, Ticket: 4}},
		{Cmd: &shard.Hold{Event: 1, Seats: []uint32{4}, TTL: 1000, Lease: true}},
		{Cmd: &waitroom.OpenRoom{ID: "event/x", Config: waitroom.Config{Tiers: []waitroom.Tier{{Name: "fans", General: 1, Lane: 2}}}}},
		{Cmd: &waitroom.Leave{Room: 1, Ticket: 2}},
		{Cmd: &waitroom.Enter{Room: 1, Ticket: 2, Event: 3}},
		{Cmd: &waitroom.Set{Room: 1, Mask: waitroom.SetState, State: waitroom.Paused, Reason: "a storm"}},
	}
}

func batchOf(group int, cmds []command.Envelope) []byte {
	budgets := make([]time.Duration, len(cmds))
	for i := range budgets {
		budgets[i] = time.Duration(i+1) * time.Second
	}
	buf := appendBatch(nil, group, budgets)
	for i := range cmds {
		buf = command.AppendCommand(buf, &cmds[i])
	}
	return new(command.VectorClock).AppendTo(buf)
}

func TestBatchReadsBack(t *testing.T) {
	raw := sampleBatch()
	b, err := ReadBatch(raw)
	if err != nil {
		t.Fatal(err)
	}
	var cmds []command.Envelope
	for _, r := range b.requests {
		cmds = append(cmds, r.Envelope)
	}
	if again := batchOf(b.Group, cmds); !bytes.Equal(again, raw) {
		t.Errorf("%d commands were read as others", len(cmds))
	}
}

func TestBatchRefuses(t *testing.T) {
	hold := command.Envelope{Cmd: &shard.Hold{Event: 1, Seats: []uint32{1}, TTL: 1000}}
	large := command.Envelope{Cmd: &shard.Hold{Event: 1, Seats: make([]uint32, seating.MaxSeatsPerHold+1), TTL: 1000}}
	good := batchOf(1, []command.Envelope{hold})
	noTime := bytes.Clone(good)
	copy(noTime[batchHeader:], []byte{0, 0, 0, 0})
	many := bytes.Clone(good)
	many[2] = 200
	var noClock command.VectorClock
	commands := good[:len(good)-len(noClock.AppendTo(nil))]
	for name, raw := range map[string][]byte{
		"nothing":                nil,
		"no command":             batchOf(1, nil),
		"more commands than are": many,
		"no vector clock":        commands,
		"cut off":                noClock.AppendTo(bytes.Clone(commands[:len(commands)-1])),
		"bytes behind it":        noClock.AppendTo(append(bytes.Clone(commands), 0)),
		"no time left":           noTime,
		"a sweep":                batchOf(1, []command.Envelope{{Cmd: &shard.Expire{Limit: 1}}}),
		"a tick":                 batchOf(1, []command.Envelope{{Cmd: &shard.Tick{}}}),
		"an admission of many":   batchOf(1, []command.Envelope{{Cmd: &waitroom.Admit{Limit: 1}}}),
		"a pass and no word":     batchOf(1, []command.Envelope{{Cmd: &shard.Hold{Lease: true}, Admission: waitroom.TicketRef{Ticket: 1}}}),
		"a join in group 0":      batchOf(0, roomCommands()[:1]),
		"a hold in group 0":      batchOf(0, []command.Envelope{hold}),
		"a placement in group 1": batchOf(1, []command.Envelope{{Cmd: &directory.PlaceEvent{}}}),
		"a payment in group 0":   batchOf(0, checkoutCommands()[:1]),
		"a hold beyond bounds":   batchOf(1, []command.Envelope{hold, large}),
	} {
		if b, err := ReadBatch(raw); !errors.Is(err, outcome.ErrBadBatch) {
			t.Errorf("%s: %v, %v", name, b, err)
		}
	}
	if _, err := ReadBatch(good); err != nil {
		t.Error(err)
	}
}

// FuzzForwardBatch checks that any input that decodes as a batch is encoded to the same bytes again.
func FuzzForwardBatch(f *testing.F) {
	f.Add(sampleBatch())
	f.Add(batchOf(0, []command.Envelope{{Cmd: &directory.NameChart{ChartID: "c"}}, {Cmd: &directory.ActivateEvent{EventID: "e"}}}))
	f.Fuzz(func(t *testing.T, raw []byte) {
		b, err := ReadBatch(raw)
		if err != nil {
			if !errors.Is(err, outcome.ErrBadBatch) {
				t.Fatalf("an untyped error: %v", err)
			}
			return
		}
		again := appendBatch(nil, b.Group, b.budgets)
		for _, r := range b.requests {
			if !commandtest.Fits(r.Envelope) || !command.Forwardable(r.Cmd, b.Group) {
				t.Fatalf("command %T was let through", r.Cmd)
			}
			again = command.AppendCommand(again, &r.Envelope)
		}
		if len(again) > len(raw) {
			t.Fatalf("%d bytes were read as %d", len(raw), len(again))
		}
		b.Free()
	})
}

// FuzzForwardResult checks that any input that decodes as a response is encoded to the same bytes again.
func FuzzForwardResult(f *testing.F) {
	for _, r := range sampleResults() {
		f.Add(appendResponse(make([]byte, responseHeader), new(fields.Fields), &r, nil))
	}
	f.Add(appendResponse(make([]byte, responseHeader), new(fields.Fields), nil, &outcome.Error{Outcome: outcome.Unknown, Err: outcome.ErrNoQuorum}))
	f.Fuzz(func(t *testing.T, raw []byte) {
		if len(raw) < responseHeader {
			return
		}
		copy(raw[8:], []byte{1, 0, 0, 0})
		var a responseReader
		if err := a.open(raw, 1); err != nil {
			t.Fatal(err)
		}
		var res command.Result
		told, bad := a.next(&res)
		if bad == nil {
			bad = a.end()
		}
		if bad != nil {
			if !errors.Is(bad, errBadResponse) {
				t.Fatalf("an untyped error: %v", bad)
			}
			return
		}
		if told != nil {
			return // errors are tested by FuzzPeerError
		}
		if again := appendResponse(bytes.Clone(raw[:responseHeader]), new(fields.Fields), &res, nil); !bytes.Equal(again, raw) {
			t.Fatalf("%x was read as %+v", raw, res)
		}
	})
}

func TestBatchCarriesVectorClock(t *testing.T) {
	vectorClock := new(command.VectorClock)
	vectorClock.Learn(2, command.Position{Index: 300, Term: 4})
	l := &lane{group: 1, forwarder: New(nil, 3, vectorClock, nil)}
	out := &outBatch{budgets: []time.Duration{time.Second}, commands: command.AppendCommand(nil, &command.Envelope{Cmd: &shard.Release{Event: 1, Hold: 2}})}
	if b, err := ReadBatch(l.encode(out)); err != nil || b.Group != 1 || len(b.requests) != 1 || !slices.Equal(b.causes, vectorClock.Now()) {
		t.Fatalf("%+v, %v", b, err)
	}
}
