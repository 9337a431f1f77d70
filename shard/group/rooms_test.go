package group_test

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"io"
	"testing"

	"github.com/usherhq/usher/raftfsm/command/commandtest"
	"github.com/usherhq/usher/shard"
	_ "github.com/usherhq/usher/shard/ballast" // fewer collections
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// world is a group with its own clock. It has three events of 20 seats with waiting
// rooms; the first two share a room. Its invariants are checked at the end of the test.
type world struct {
	*group.Group
	testing.TB
	at  int64
	due shard.DueCache
}

const roomStart = 1_700_000_000_000

func newWorld(t testing.TB, cfg waitroom.Config) *world {
	t.Helper()
	m := &world{Group: new(group.New()), TB: t, at: roomStart}
	blob := []byte("chart")
	m.ok(group.Envelope{Cmd: &shard.ChartChunk{Sum: [32]byte{1}, Blob: sha256.Sum256(blob), Seats: 20, Size: uint32(len(blob)), Data: blob}})
	for _, id := range []string{"a:2026-01-01", "a:2026-01-02", "a:2026-01-03"} {
		m.ok(group.Envelope{Cmd: &shard.CreateEvent{ID: id, Chart: [32]byte{1}, Rules: inventory.Rules{Gated: true}}})
	}
	for event := range uint32(2) {
		if res := m.ok(commandtest.OpenRoom(event, cfg)); res.Number != 0 || res.Event != event {
			t.Fatalf("the room of event %d: %+v", event, res)
		}
	}
	t.Cleanup(func() {
		if err := m.Check(); err != nil {
			t.Error(err)
		}
	})
	return m
}

func (m *world) do(c group.Envelope) (out group.Result) {
	m.Helper()
	if !commandtest.Fits(c) {
		m.Fatalf("command %d does not fit", c.Cmd.Op().Number)
	}
	m.at = m.Advance(m.at + 1)
	if !m.Apply(m.at, &c, &out) {
		m.Fatalf("command %d is not for shard groups", c.Cmd.Op().Number)
	}
	if got, want := m.NextDue(&m.due, m.at), m.NextDue(new(shard.DueCache), m.at); got != want {
		m.Fatalf("after command %d the cached due times are %+v, want %+v", c.Cmd.Op().Number, got, want)
	}
	return out
}

func (m *world) ok(c group.Envelope) group.Result {
	m.Helper()
	out := m.do(c)
	if out.Err != nil {
		m.Fatalf("command %d: %v", c.Cmd.Op().Number, out.Err)
	}
	return out
}

// refused applies c, and requires the error want and unchanged seats.
func (m *world) refused(want error, c group.Envelope) {
	m.Helper()
	before := m.counts()
	if out := m.do(c); !errors.Is(out.Err, want) || out.Number != 0 || len(out.Granted) != 0 {
		m.Errorf("command %d with %+v: %+v, want %v", c.Cmd.Op().Number, c.Admission, out.Result, want)
	}
	if now := m.counts(); now != before {
		m.Errorf("a claim that is refused (%v) made %+v of %+v", want, now, before)
	}
}

func (m *world) counts() (c [3]inventory.Counts) {
	for i := range c {
		c[i] = m.State.Event(uint32(i)).Counts()
	}
	return c
}

// admit lets five seconds pass, in which the rooms do their due work.
func (m *world) admit() {
	m.Helper()
	for range 50 {
		m.at += 100
		m.ok(group.Envelope{Cmd: &waitroom.Admit{Limit: 4096}})
	}
}

func (m *world) stands(ticket uint32, want waitroom.TicketState) {
	m.Helper()
	if info, ok := m.Rooms.Room(0).Ticket(ticket, m.Now()); !ok || info.State != want {
		m.Errorf("ticket %d is %+v, want state %d", ticket, info, want)
	}
}

// TestAdmittedClaim checks that admitted people can claim, and that a booking ends the session, so that the next person
// is admitted.
func TestAdmittedClaim(t *testing.T) {
	m := newWorld(t, commandtest.TightRoom())
	m.refused(inventory.ErrAdmissionRequired, group.Envelope{Cmd: &shard.Hold{Seats: []uint32{1}, TTL: inventory.MaxTTL, Holder: []byte("h")}})
	res := m.ok(commandtest.Join(1, 2, 3))
	if len(res.Joined) != 3 || res.Joined[2] != (waitroom.Joined{Ticket: 3, New: true}) {
		t.Fatalf("%+v", res.Joined)
	}
	if again := m.ok(commandtest.Join(2)); len(again.Joined) != 1 || again.Joined[0] != (waitroom.Joined{Ticket: 2}) {
		t.Errorf("the same again: %+v", again.Joined)
	}
	m.admit()
	m.stands(1, waitroom.Admitted)
	m.stands(3, waitroom.Waiting)
	m.refused(waitroom.ErrNotAdmitted, commandtest.AdmittedHold(3, 0, 1))
	m.refused(waitroom.ErrUnknownTicket, commandtest.AdmittedHold(4, 0, 1))
	m.refused(waitroom.ErrOtherEvent, commandtest.AdmittedHold(1, 2, 1))
	m.refused(waitroom.ErrUnknownRoom, group.Envelope{Cmd: commandtest.AdmittedHold(1, 0, 1).Cmd, Admission: waitroom.TicketRef{Room: 1, Ticket: 1}})

	hold := m.ok(commandtest.AdmittedHold(1, 0, 1))
	m.stands(1, waitroom.InShop)
	m.refused(inventory.ErrSeatsUnavailable, commandtest.AdmittedHold(2, 0, 1))
	m.stands(2, waitroom.InShop) // the refused claim has begun the session
	more := m.ok(commandtest.AdmittedHold(1, 1, 5, 6))
	m.ok(group.Envelope{Cmd: &shard.Book{Event: 0, Hold: hold.Number}})
	m.stands(1, waitroom.InShop)
	m.ok(group.Envelope{Cmd: &shard.Book{Event: 1, Hold: more.Number}})
	m.stands(1, waitroom.Finished)
	m.refused(waitroom.ErrSessionOver, commandtest.AdmittedHold(1, 0, 7))
	m.admit()
	m.stands(3, waitroom.Admitted)
}

// TestAdmittedClaimAfterTheSession checks that a claim after the end of its session is refused.
func TestAdmittedClaimAfterTheSession(t *testing.T) {
	cfg := commandtest.TightRoom()
	m := newWorld(t, cfg)
	m.ok(commandtest.Join(1, 2))
	m.admit()
	res := m.ok(group.Envelope{Cmd: &waitroom.Enter{Ticket: 1, Event: 0}})
	if res.Expires != m.at+cfg.Session {
		t.Errorf("the session ends at %d, it began at %d", res.Expires, m.at)
	}
	m.at = res.Expires - 2
	m.ok(commandtest.AdmittedHold(1, 0, 1))
	m.refused(waitroom.ErrSessionOver, commandtest.AdmittedHold(1, 0, 2))
	m.refused(waitroom.ErrLapsed, commandtest.AdmittedClaim(2, inventory.Item{Event: 0, Seats: []uint32{2}}))
	m.refused(waitroom.ErrSessionOver, group.Envelope{Cmd: &waitroom.Enter{Ticket: 1, Event: 0}})
	if st := m.State.Event(0).Status(1); st != inventory.Held {
		t.Errorf("the seat that was taken in time is %v", st)
	}
}

// TestAdmittedClaimAgain checks that a claim with the same idempotency key gets its first result again, even after the
// session has ended, and that a claim with a new key is refused then.
func TestAdmittedClaimAgain(t *testing.T) {
	m := newWorld(t, commandtest.TightRoom())
	m.ok(commandtest.Join(1))
	m.admit()
	claim := commandtest.AdmittedHold(1, 0, 1)
	claim.Cmd.(*shard.Hold).Key = inventory.Key{Hash: [16]byte{1}, Print: [32]byte{1}}
	first := m.ok(claim)
	m.ok(group.Envelope{Cmd: &shard.Book{Event: 0, Hold: first.Number}})
	m.stands(1, waitroom.Finished)
	if again := m.ok(claim); !again.Replayed || again.Number != first.Number || again.Token != first.Token {
		t.Errorf("%+v, and again %+v", first, again)
	}
	claim.Cmd.(*shard.Hold).Key.Hash = [16]byte{2}
	m.refused(waitroom.ErrSessionOver, claim)
}

// TestPassedBundle checks that the admission of a claim of several events is checked for each event, and that all its
// holds are booked together.
func TestPassedBundle(t *testing.T) {
	m := newWorld(t, commandtest.TightRoom())
	m.ok(commandtest.Join(1, 2))
	m.admit()
	seat := func(event uint32, seats ...uint32) inventory.Item { return inventory.Item{Event: event, Seats: seats} }
	m.refused(waitroom.ErrOtherEvent, commandtest.AdmittedClaim(1, seat(0, 1), seat(2, 1)))
	res := m.ok(commandtest.AdmittedClaim(1, seat(0, 1), seat(1, 1)))
	m.ok(group.Envelope{Cmd: &shard.Book{Event: 0, Hold: res.Number, Parts: []int64{1, 2}}})
	m.stands(1, waitroom.Finished)

	txn := shard.Txn{Home: 2, Bundle: 1}
	guest := commandtest.AdmittedClaim(2, seat(1, 3))
	guest.Cmd.(*shard.Claim).Txn = txn
	m.ok(guest)
	m.ok(group.Envelope{Cmd: &shard.Resolve{Txn: txn, State: shard.BundleHeld}})
	m.stands(2, waitroom.InShop)
	m.ok(group.Envelope{Cmd: &shard.Resolve{Txn: txn, State: shard.BundleBooked}})
	m.stands(2, waitroom.Finished)
}

// TestRoomSeesTheSeats checks that nobody is admitted while an event has no seats left.
func TestRoomSeesTheSeats(t *testing.T) {
	m := newWorld(t, waitroom.Config{MaxActive: 5, NewPerMinute: 6000, FirstUse: 60_000, Session: 600_000})
	var all []uint32
	for seat := range uint32(20) {
		all = append(all, seat)
	}
	for event := range uint32(2) {
		m.ok(group.Envelope{Cmd: &shard.Hold{Event: event, Seats: all, TTL: inventory.MaxTTL, Holder: []byte("box office"), Admitted: true}})
	}
	m.ok(commandtest.Join(1))
	m.admit()
	m.stands(1, waitroom.Waiting)
	m.ok(group.Envelope{Cmd: &shard.Release{Event: 1, Hold: 1, Token: m.State.Event(1).Token(1)}})
	m.admit()
	m.stands(1, waitroom.Admitted)
}

// TestOpenRoomOfNoEvent checks that a room for an unknown event is refused.
func TestOpenRoomOfNoEvent(t *testing.T) {
	m := newWorld(t, commandtest.TightRoom())
	m.refused(shard.ErrUnknownEvent, commandtest.OpenRoom(3, commandtest.TightRoom()))
	m.ok(commandtest.OpenRoom(0, commandtest.TightRoom()))
	if m.Rooms.Len() != 1 {
		t.Errorf("%d rooms", m.Rooms.Len())
	}
}

// TestSetRoomAndLeave checks that Set and Leave take effect in the room.
func TestSetRoomAndLeave(t *testing.T) {
	m := newWorld(t, commandtest.TightRoom())
	m.ok(group.Envelope{Cmd: &waitroom.Set{Mask: waitroom.SetState, State: waitroom.Paused, Reason: "a storm"}})
	m.ok(commandtest.Join(1))
	m.admit()
	m.stands(1, waitroom.Waiting)
	if info := m.Rooms.Room(0).Info(m.at); info.State != waitroom.Paused || info.Reason != "a storm" {
		t.Errorf("%+v", info)
	}
	m.ok(group.Envelope{Cmd: &waitroom.Leave{Ticket: 1}})
	m.stands(1, waitroom.GaveUp)
}

func machineBytes(t testing.TB, z io.WriterTo) []byte {
	t.Helper()
	var b bytes.Buffer
	if n, err := z.WriteTo(&b); err != nil || n != int64(b.Len()) {
		t.Fatalf("%d of %d bytes, %v", n, b.Len(), err)
	}
	return b.Bytes()
}

// TestSnapshotWithRooms checks that a restored machine equals the original, also after further commands.
func TestSnapshotWithRooms(t *testing.T) {
	m := newWorld(t, commandtest.TightRoom())
	m.ok(commandtest.Join(1, 2, 3, 4))
	m.admit()
	m.ok(commandtest.AdmittedHold(1, 0, 1))
	frozen := m.Freeze()
	raw := machineBytes(t, m.Freeze())
	back := &world{Group: new(group.New()), TB: t, at: m.at}
	if err := back.Restore(bytes.NewReader(raw), nil, 0); err != nil {
		t.Fatal(err)
	}
	if back.Digest() != m.Digest() || !bytes.Equal(machineBytes(t, back.Freeze()), raw) {
		t.Fatal("what was restored is another state")
	}
	if back.Digest() == back.State.Digest() {
		t.Error("the digest has nothing of the rooms")
	}
	for _, x := range []*world{m, back} {
		x.ok(group.Envelope{Cmd: &shard.Book{Event: 0, Hold: 1}})
		x.stands(1, waitroom.Finished)
		x.admit()
		x.stands(3, waitroom.Admitted)
		x.ok(commandtest.Join(5, 3))
	}
	if back.Digest() != m.Digest() || back.Check() != nil {
		t.Errorf("the two went apart; %v", back.Check())
	}
	if !bytes.Equal(machineBytes(t, frozen), raw) {
		t.Error("a frozen state changed")
	}
}

// TestSnapshotWithoutRooms checks that a snapshot without rooms has only the seats, as in older releases.
func TestSnapshotWithoutRooms(t *testing.T) {
	m := newWorld(t, commandtest.TightRoom())
	old := machineBytes(t, m.State.Freeze())
	back := new(group.New())
	if err := back.Restore(bytes.NewReader(old), nil, 0); err != nil {
		t.Fatal(err)
	}
	if back.Rooms.Len() != 0 || back.Digest() != m.State.Digest() || !bytes.Equal(machineBytes(t, back.Freeze()), old) {
		t.Error("a state without rooms has something of them")
	}
}

// TestSnapshotWithRoomsCorrupt checks that every flipped byte, every truncation and any additional data is an error,
// after which the machine's state is unchanged.
func TestSnapshotWithRoomsCorrupt(t *testing.T) {
	t.Parallel()
	m := newWorld(t, commandtest.TightRoom())
	m.ok(commandtest.Join(1, 2, 3))
	m.admit()
	raw := machineBytes(t, m.Freeze())
	seats := len(machineBytes(t, m.State.Freeze()))
	back := new(group.New())
	empty := back.Digest()
	corrupt := func(what string, at int, raw []byte) {
		if err := back.Restore(bytes.NewReader(raw), nil, 0); !errors.Is(err, waitroom.ErrBadSnapshot) {
			t.Fatalf("%s at %d of %d: %v", what, at, len(raw), err)
		}
	}
	for i := seats; i < len(raw); i++ {
		raw[i] ^= 0x11
		corrupt("flipped", i, raw)
		raw[i] ^= 0x11
		if i > seats {
			corrupt("truncated", i, raw[:i])
		}
	}
	corrupt("a byte more", len(raw), append(bytes.Clone(raw), 0))
	corrupt("twice the rooms", len(raw), append(bytes.Clone(raw), raw[seats:]...))
	corrupt("other seats' rooms", 0, append(machineBytes(t, shard.New().Freeze()), raw[seats:]...))
	if back.Digest() != empty || back.Rooms.Len() != 0 {
		t.Error("a refused snapshot left something")
	}
}

// TestRestoredRooms checks that BeginEra begins a new era of both seats and rooms.
func TestRestoredRooms(t *testing.T) {
	m := newWorld(t, commandtest.TightRoom())
	m.ok(commandtest.Join(1))
	before := m.Rooms.Room(0).Info(m.at).Eras
	if err := m.BeginEra([32]byte{9}, m.at); err != nil {
		t.Fatal(err)
	}
	m.ok(commandtest.Join(2))
	if eras := m.Rooms.Room(0).Info(m.at).Eras; len(eras) != len(before)+1 {
		t.Errorf("eras %+v, before %+v", eras, before)
	}
	back := new(group.New())
	if err := back.Restore(bytes.NewReader(machineBytes(t, m.Freeze())), nil, 0); err != nil || back.Digest() != m.Digest() {
		t.Errorf("%v", err)
	}
}
