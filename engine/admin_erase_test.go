package engine_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/internal/boxoffice/erasures"
	"github.com/usherhq/usher/engine/objectstore"
	"github.com/usherhq/usher/engine/objectstore/storetest"
	"github.com/usherhq/usher/raftfsm/inspect"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/shard/table"
)

// theatre is an engine with two groups.
type theatre struct {
	*testing.T
	*engine.Engine
	ctx   context.Context
	clock *enginetest.Clock
}

func newTheatre(t *testing.T, change ...func(*engine.Config)) *theatre {
	t.Parallel()
	clock := enginetest.NewClock(time.Now())
	cfg := engine.Config{Groups: 2}
	for _, f := range change {
		f(&cfg)
	}
	return &theatre{t, enginetest.Open(t, enginetest.WithConfig(cfg), enginetest.WithClock(clock)), t.Context(), clock}
}

func (h *theatre) event(venue, showTime string, change ...func(*engine.EventSpec)) string {
	return enginetest.Hall(h.T, h.Engine, append(change, func(s *engine.EventSpec) {
		s.VenueID = venue
		s.ShowTime = showTime
	})...)
}

func (h *theatre) hold(event, holder string, seats ...string) engine.Hold {
	return must(h.Hold(h.ctx, engine.HoldRequest{EventID: event, HolderID: holder, SeatIDs: seats}))(h.T)
}

func (h *theatre) pay(hold engine.Hold, order engine.OrderDetails) engine.Booking {
	b := must(h.Book(h.ctx, engine.BookRequest{HoldID: hold.HoldID, PaymentMethod: "sandbox", OrderDetails: order}))(h.T)
	enginetest.Drain(h.T, h.Engine)
	return h.read(b)
}

func (h *theatre) buy(event, holder, email, seat string) engine.Booking {
	name, _, _ := strings.Cut(email, "@")
	return h.pay(h.hold(event, holder, seat), engine.OrderDetails{
		OrderReference: "W-" + seat, Email: email, Names: map[string]string{seat: name + " Jr"}, Metadata: map[string]any{"phone": name + "-555"},
	})
}

func (h *theatre) read(b engine.Booking) engine.Booking {
	return must(h.BookingByID(h.ctx, b.BookingID))(h.T)
}

func (h *theatre) erase(r engine.EraseRequest) engine.Erasure {
	h.Helper()
	e, err := h.Admin().Erase(h.ctx, r)
	if err != nil || e.Status == engine.ErasureErasing {
		h.Fatalf("%+v: %+v, %v", r, e, err)
	}
	return e
}

// machines returns a copy of the state of all groups, through a backup. That also checks their invariants.
func (h *theatre) machines() []machine.Machine {
	var file bytes.Buffer
	if err := h.Backup(h.ctx, &file); err != nil {
		h.Fatal(err)
	}
	dir := filepath.Join(h.TempDir(), "restored")
	must(engine.Restore(h.ctx, bytes.NewReader(file.Bytes()), dir, engine.RestoreOptions{}))(h.T)
	return h.machinesIn(dir)
}

func (h *theatre) machinesIn(dir string) []machine.Machine {
	folder := must(inspect.Replay(h.ctx, dir))(h.T)
	h.Cleanup(func() { folder.Close() })
	return folder.Machines
}

// wantState searches all bytes of a state, without regard to letter case.
func (h *theatre) wantState(machines []machine.Machine, gone, kept []string) {
	h.Helper()
	var state bytes.Buffer
	for _, m := range machines {
		must(m.Freeze().WriteTo(&state))(h.T)
		if err := m.Check(); err != nil {
			h.Error(err)
		}
	}
	for _, word := range slices.Concat(gone, kept) {
		if has := bytes.Contains(bytes.ToLower(state.Bytes()), []byte(word)); has != slices.Contains(kept, word) {
			h.Errorf("the state has %q: %v", word, has)
		}
	}
}

// withoutPerson returns a booking as JSON, without the fields that an erasure may change.
func withoutPerson(t *testing.T, b engine.Booking) string {
	b.HolderID = ""
	b.Email = ""
	b.Names = nil
	b.Metadata = nil
	b.Tickets = slices.Clone(b.Tickets)
	for i := range b.Tickets {
		b.Tickets[i].Name = ""
	}
	return string(must(json.Marshal(b))(t))
}

func TestEraseHolder(t *testing.T) {
	h := newTheatre(t)
	one := h.event("hall", "18:00", func(s *engine.EventSpec) { s.Limits = &engine.Limits{PerHolder: 5} })
	two := h.event("hall", "20:00")
	invited := h.event("hall", "22:00", func(s *engine.EventSpec) {
		s.WaitingRoom = &engine.WaitingRoom{MaxActive: 5, NewPerMinute: 60, InvitedOnly: true}
	})
	const zeb = "Zebulon Quux"
	moved, other := h.buy(one, zeb, "zebulon@example.org", "A-1"), h.buy(one, "keepme", "keepme@example.org", "A-2")
	must(h.MoveBooking(h.ctx, engine.MoveRequest{BookingID: moved.BookingID, Seats: map[string]string{"A-1": "B-1"}}))(t)
	resold := h.buy(two, zeb, "zebulon@example.org", "A-1")
	must(h.GiveBack(h.ctx, engine.ResaleRequest{BookingID: resold.BookingID, SeatIDs: []string{"A-1"}}))(t)
	held := h.hold(one, zeb, "C-1")
	if _, err := h.Book(h.ctx, engine.BookRequest{
		HoldID: h.hold(two, zeb, "C-2").HoldID, PaymentMethod: "sandbox", PaymentOptions: []byte(`{"method":"sandbox","outcome":"decline"}`),
		Email: "zebulon.declined@example.org",
	}); !errors.Is(err, engine.ErrPaymentDeclined) {
		t.Fatal(err)
	}
	h.hold(two, "keepme", "C-3")
	entry := must(h.JoinWaitlist(h.ctx, engine.WaitRequest{EventID: two, HolderID: zeb, Quantity: 30, Category: "seated", Apart: true}))(t)
	must(h.Rooms().Invite(h.ctx, engine.InviteRequest{EventID: invited, List: []engine.Invitation{{Code: "FRIEND-OF-ADA"}}}))(t)
	must(h.Join(h.ctx, engine.JoinRequest{EventID: invited, HolderID: zeb, Invitation: "FRIEND-OF-ADA"}))(t)
	must(h.Access().Begin(h.ctx, access.AuditEntry{Action: "POST /v1/bookings?holder_id=Zebulon+Quux", HolderID: zeb, Reason: "for Zebulon"}))(t)
	before := h.read(moved)
	ticket := must(h.SignedTickets(h.ctx, moved.BookingID))(t)[0]
	feed := must(h.Feed(h.ctx, engine.FeedQuery{}))(t)

	e := h.erase(engine.EraseRequest{HolderID: zeb, IdempotencyKey: "request-1"})
	if want := (engine.ErasedCounts{Bookings: 2, Holds: 5, WaitlistEntries: 1, Invitations: 1, AuditEntries: 1}); e.Erased != want || e.Status != engine.ErasurePurging {
		t.Errorf("%+v, want %+v", e, want)
	}
	h.wantState(h.machines(), []string{"zebulon", "quux"}, []string{"keepme@example.org", "w-a-1", "friend"})
	after := h.read(moved)
	if withoutPerson(t, after) != withoutPerson(t, before) || !strings.HasPrefix(after.HolderID, "erased-") || after.HolderID != h.read(resold).HolderID {
		t.Errorf("the booking is %+v, was %+v", after, before)
	}
	if got := must(h.HoldByID(h.ctx, held.HoldID))(t); got.Status != held.Status || got.HolderID != after.HolderID {
		t.Errorf("the hold is %+v", got)
	}
	if got := must(h.WaitlistEntry(h.ctx, entry.EntryID))(t); got.Status == entry.Status {
		t.Errorf("the party still waits: %+v", got)
	}
	if changes := must(h.Feed(h.ctx, engine.FeedQuery{After: feed.Next}))(t).Items; len(changes) != 2 || changes[0].Type != "booking.changed" {
		t.Errorf("the feed has %+v", changes)
	}
	must(h.CheckIn(h.ctx, engine.CheckinRequest{Ticket: ticket.Signed, EventID: ticket.EventID}))(t)

	// The person comes back. Neither a late retry nor the purge touches that.
	later := h.buy(one, zeb, "zebulon@example.org", "A-5")
	if again := h.erase(engine.EraseRequest{HolderID: zeb, IdempotencyKey: "request-1"}); again.ErasureID != e.ErasureID {
		t.Errorf("the retry is %+v", again)
	}
	if _, err := h.Admin().Erase(h.ctx, engine.EraseRequest{HolderID: "keepme", IdempotencyKey: "request-1"}); !errors.Is(err, engine.ErrIdempotencyMismatch) {
		t.Errorf("another request with the key: %v", err)
	}
	for _, want := range []engine.ErasureStatus{engine.ErasurePurging, engine.ErasureDone} {
		h.clock.Advance(7 * time.Hour)
		enginetest.Drain(t, h.Engine)
		if got := must(h.Admin().Erasure(h.ctx, e.ErasureID))(t); got.Status != want {
			t.Errorf("%+v, want %s", got, want)
		}
	}
	for _, b := range []engine.Booking{later, other} {
		if got := h.read(b); got.HolderID != b.HolderID || got.Email != b.Email {
			t.Errorf("%+v has become %+v", b, got)
		}
	}
}

func TestEraseEmail(t *testing.T) {
	h := newTheatre(t)
	one, two := h.event("hall", "18:00"), h.event("hall", "20:00") // in different groups
	both := engine.HoldRequest{HolderID: "Quux", Items: []engine.ItemRequest{{EventID: one, SeatIDs: []string{"B-1"}}, {EventID: two, SeatIDs: []string{"B-1"}}}}
	h.pay(must(h.Hold(h.ctx, both))(t), engine.OrderDetails{Email: "ZOË@example.org"})
	h.buy(one, "keepme", "keepme@example.org", "A-1")
	h.hold(two, "zoë@EXAMPLE.org", "C-1")
	must(h.ImportBookings(h.ctx, engine.ImportRequest{Items: []engine.ImportItem{
		{EventID: two, SeatIDs: []string{"A-2"}, OrderDetails: engine.OrderDetails{OrderReference: "old-17", Email: "Zoë@Example.org"}},
		{EventID: two, SeatIDs: []string{"A-3"}, OrderDetails: engine.OrderDetails{OrderReference: "zoë@example.org"}},
	}}))(t)
	must(h.Access().Begin(h.ctx, access.AuditEntry{Action: "DELETE /v1/events/" + one + "/invitations/zo%C3%AB@example.org", Reason: "as <Zoë@example.org> asked."}))(t)

	if e := h.erase(engine.EraseRequest{Email: " zoe\u0308@example.ORG "}); e.Erased.Bookings != 3 {
		t.Errorf("%+v", e)
	}
	h.wantState(h.machines(), []string{"zoë@", "zo%c3", "quux"}, []string{"keepme@example.org", "old-17", "/invitations/-"})
}

func TestEraseReasonsOfCheckins(t *testing.T) {
	h := newTheatre(t)
	one, two := h.event("hall", "18:00"), h.event("hall", "20:00")
	undo := func(b engine.Booking, reason string) {
		id := must(h.CheckIn(h.ctx, engine.CheckinRequest{Ticket: b.Tickets[0].TicketID, EventID: b.Tickets[0].EventID}))(t).CheckinID
		must(h.Access().Begin(h.ctx, access.AuditEntry{Action: "DELETE /v1/checkins/" + id, Reason: reason}))(t)
		must(h.UndoCheckin(h.ctx, id))(t)
	}
	undo(h.buy(one, "quux", "quux@example.org", "A-1"), "Zebulon has no ID")
	undo(h.buy(one, "keepme", "keepme@example.org", "A-2"), "wrong door")
	yan := h.buy(two, "holder-yan", "yan@example.org", "A-1")
	for range table.RecordsInPage { // only whole pages are forgotten
		undo(yan, "Yannick is early")
	}

	h.erase(engine.EraseRequest{HolderID: "quux"})
	h.wantState(h.machines(), []string{"zebulon"}, []string{"wrong door", "yannick"})

	h.clock.Advance(25 * time.Hour) // check-ins that were undone are forgotten
	enginetest.Drain(t, h.Engine)
	h.erase(engine.EraseRequest{HolderID: "holder-yan"})
	h.wantState(h.machines(), []string{"yannick"}, []string{"wrong door"})
	h.erase(engine.EraseRequest{EventID: one})
	h.wantState(h.machines(), []string{"wrong door"}, nil)
}

func TestEraseEventAndVenues(t *testing.T) {
	h := newTheatre(t)
	ours := h.event("hall", "18:00")
	next := h.event("hall", "20:00")
	theirs := h.event("opera", "20:00")
	a, b := h.buy(ours, "holder-ann", "ann@example.org", "A-1"), h.buy(ours, "holder-bob", "bob@example.org", "A-2")
	h.buy(next, "holder-cid", "cid.hall@example.org", "A-1")
	h.buy(next, "holder-dan", "dan@example.org", "A-2")
	h.buy(theirs, "holder-cid", "cid.opera@example.org", "A-1")
	byAdmin := h.erase(engine.EraseRequest{HolderID: "nobody"})

	h.ctx = engine.WithCaller(h.ctx, engine.Caller{Name: "hall", Identity: &access.Identity{Role: access.Shop, Venues: []string{"hall"}}})
	if _, err := h.Admin().Erase(h.ctx, engine.EraseRequest{EventID: theirs}); !errors.Is(err, engine.ErrUnknownEvent) {
		t.Errorf("the event of another venue: %v", err)
	}
	if _, err := h.Admin().Erasure(h.ctx, byAdmin.ErasureID); !errors.Is(err, engine.ErrUnknownErasure) {
		t.Errorf("an erasure in all venues: %v", err)
	}
	must(h.Admin().Erasure(h.ctx, h.erase(engine.EraseRequest{EventID: ours}).ErasureID))(t)
	h.erase(engine.EraseRequest{HolderID: "holder-cid"})
	if h.read(a).HolderID == h.read(b).HolderID {
		t.Error("two holders have one pseudonym")
	}
	h.wantState(h.machines(), []string{"holder-ann", "ann@", "ann jr", "holder-bob", "bob-555", "cid.hall"}, []string{"holder-dan", "dan@", "holder-cid", "cid.opera@"})

	for _, r := range []engine.EraseRequest{{}, {HolderID: "a", EventID: ours}, {Email: "ann"}, {Email: " "}} {
		if _, err := h.Admin().Erase(h.ctx, r); !errors.As(err, new(*engine.InvalidError)) {
			t.Errorf("%+v: %v", r, err)
		}
	}
}

// The provider needs the options of a payment in progress, so they stay until it ends. Its order and holder go at once.
func TestErasePaymentInProgress(t *testing.T) {
	h := newTheatre(t)
	event := h.event("hall", "18:00")
	hold := h.hold(event, "zebulon", "A-1")
	_, err := h.Book(h.ctx, engine.BookRequest{
		HoldID: hold.HoldID, PaymentMethod: "sandbox", PaymentOptions: []byte(`{"method":"sandbox","outcome":"pending","delay_ms":59999}`),
		OrderReference: "order-9", Email: "zebulon@example.org",
	})
	if !errors.Is(err, engine.ErrPaymentPending) {
		t.Fatal(err)
	}
	e := h.erase(engine.EraseRequest{Email: "zebulon@example.org"})
	h.wantState(h.machines(), []string{"zebulon"}, []string{"order-9", "59999"})
	h.clock.Advance(13 * time.Hour)
	enginetest.Eventually(t, "the end of the erasure", func() bool { return must(h.Admin().Erasure(h.ctx, e.ErasureID))(t).Status == engine.ErasureDone })
	h.wantState(h.machines(), []string{"zebulon", "59999"}, nil)
}

func TestRestoreErasesAgain(t *testing.T) {
	store := new(storetest.Memory)
	store.SetFault(func(_ context.Context, op storetest.Op, name string) error {
		if op == storetest.Put && !objectstore.ValidName(name) {
			t.Errorf("real stores reject the name %q", name)
		}
		return nil
	})
	h := newTheatre(t, func(c *engine.Config) { c.Backup = &engine.ContinuousBackup{Store: store} })
	flush := func() time.Time {
		if err := h.Admin().FlushBackup(h.ctx); err != nil {
			t.Fatal(err)
		}
		at := h.clock.Now()
		h.clock.Advance(time.Second)
		return at
	}
	event := h.event("hall", "18:00")
	h.buy(event, "zebulon", "first@example.org", "A-1")
	h.buy(event, "keepme", "keepme@example.org", "A-2")
	before := flush() // there is no erasure key yet
	h.erase(engine.EraseRequest{HolderID: "zebulon"})
	h.buy(event, "zebulon", "second@example.org", "A-3")
	after := flush()

	restore := func(at time.Time, want int) []machine.Machine {
		dir := filepath.Join(t.TempDir(), "restored")
		if r := must(engine.RestoreFrom(h.ctx, engine.BackupSource{Store: store, At: at}, dir, engine.RestoreOptions{}))(t); r.Erasures != want || len(r.Warnings) > 0 {
			t.Errorf("%+v, want %d erasures", r, want)
		}
		return h.machinesIn(dir)
	}
	h.wantState(restore(before, 1), []string{"zebulon", "first"}, []string{"keepme@"})
	restored := restore(after, 0)
	h.wantState(restored, []string{"first"}, []string{"zebulon", "second@", "keepme@"})
	if _, err := erasures.Reapply(restored, [][]byte{{107, 1, 2}}); err == nil {
		t.Error("a truncated record was accepted")
	}
}

// TestErasuresAndRevocationsSurviveRestores erases a buyer under her corrected address, in a cluster that was restored. Each moment of
// the earlier location must then be without her: while she holds, pays and has booked.
func TestErasuresAndRevocationsSurviveRestores(t *testing.T) {
	first := new(storetest.Memory)
	second := new(storetest.Memory)
	dir := t.TempDir()
	shipTo := func(store *storetest.Memory) *engine.ContinuousBackup {
		return &engine.ContinuousBackup{Store: store, Interval: 10 * time.Millisecond}
	}
	h := newTheatre(t, func(c *engine.Config) { c.Backup = shipTo(first) })
	flush := func() time.Time {
		noError(t, h.Admin().FlushBackup(h.ctx))
		defer h.clock.Advance(time.Second)
		return h.clock.Now().Add(time.Millisecond)
	}
	key := must(h.Access().Create(h.ctx, access.NewKey{Name: "leaked", Role: access.Shop}))(t)
	clerk := must(h.Access().AddStaff(h.ctx, access.NewStaff{Email: "kim@hall.example", Name: "Kim", Role: access.Door}))(t)
	nights := []engine.ItemRequest{{EventID: h.event("hall", "18:00"), SeatIDs: []string{"A-1"}}, {EventID: h.event("hall", "21:00"), SeatIDs: []string{"A-1"}}}
	hold := must(h.Hold(h.ctx, engine.HoldRequest{HolderID: "zebulon", Items: nights}))(t)
	moments := []time.Time{flush()}
	if _, err := h.Book(h.ctx, engine.BookRequest{
		HoldID: hold.HoldID, PaymentMethod: "sandbox", PaymentOptions: []byte(`{"method":"sandbox","outcome":"pending","delay_ms":50}`),
		Email: "typo@exampel.org",
	}); !errors.Is(err, engine.ErrPaymentPending) {
		t.Fatal(err)
	}
	moments = append(moments, flush())
	var booking string
	enginetest.Eventually(t, "the booking", func() bool {
		h.clock.Advance(time.Second)
		enginetest.Drain(t, h.Engine)
		booking = must(h.HoldByID(h.ctx, hold.HoldID))(t).BookingID
		return booking != ""
	})
	moments = append(moments, flush())
	h.buy(nights[0].EventID, "keepme", "keepme@example.org", "A-2")
	moments = append(moments, flush())

	must(engine.RestoreFrom(h.ctx, engine.BackupSource{Store: first, At: moments[2]}, dir, engine.RestoreOptions{Replace: true}))(t)
	stale := t.TempDir()
	noError(t, os.CopyFS(stale, os.DirFS(dir)))
	h.Engine = enginetest.OpenOnDisk(t, enginetest.WithConfig(engine.Config{Dir: dir, Backup: shipTo(second)}), enginetest.WithClock(h.clock))
	must(h.ChangeBooking(h.ctx, engine.BookingChange{BookingID: booking, Email: new("right@example.org")}))(t)
	h.buy(nights[0].EventID, "zebulon", "right@example.org", "A-2") // under the numbers that keepme has in the first location
	h.erase(engine.EraseRequest{Email: "right@example.org"})
	must(h.Access().Revoke(h.ctx, key.KeyID))(t)
	noError(t, h.Access().RemoveStaff(h.ctx, clerk.StaffID))
	flush()

	for i, at := range moments {
		dir = t.TempDir()
		r := must(engine.RestoreFrom(h.ctx, engine.BackupSource{Store: first, At: at, ErasuresFrom: []objectstore.Store{second, second}}, dir, engine.RestoreOptions{}))(t)
		if r.Erasures != 1 || !slices.Equal(r.RevokedKeys, []string{key.KeyID}) || len(r.Warnings) > 0 || (len(r.Unfinished) == 1) != (i == 1) {
			t.Errorf("moment %d: %+v", i, r)
		}
		kept := []string{"delete /v1/keys/" + strings.ToLower(key.KeyID)}
		if i == 3 {
			kept = append(kept, "keepme@")
		}
		h.wantState(h.machinesIn(dir), []string{"zebulon", "typo", "kim@hall"}, kept)
	}
	dir = t.TempDir()
	must(engine.RecoverWith(h.ctx, stale, dir, engine.RestoreOptions{}, engine.BackupSource{Store: second}))(t)
	h.Engine = enginetest.OpenOnDisk(t, enginetest.WithConfig(engine.Config{Dir: dir}))
	h.wantState(h.machines(), []string{"zebulon", "typo", "kim@hall"}, nil)
	if h.Access().CheckKey(key.KeyID) == nil {
		t.Error("the key works after a recovery")
	}

	released := second.Clone() // as cluster version 16 has left it
	for _, name := range released.Names("records/") {
		noError(t, released.Delete(h.ctx, name))
	}
	if r := must(engine.VerifyFrom(h.ctx, engine.BackupSource{Store: first, ErasuresFrom: []objectstore.Store{released}}))(t); len(r.Warnings) != 1 {
		t.Errorf("an erasure without its records: %+v", r)
	}
}
