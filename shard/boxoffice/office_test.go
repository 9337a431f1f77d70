package boxoffice

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"testing"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// world is a group with one event of ten seats, and its office.
type world struct {
	*testing.T
	s   *shard.State
	o   *Office
	now int64
}

func newWorld(t *testing.T) *world {
	w := &world{T: t, s: shard.New(), now: 1_000_000}
	w.o = New(w.s)
	w.s.Advance(w.now)
	chart := shard.ChartChunk{Sum: [32]byte{1}, Blob: [32]byte{}, Seats: 10, Size: 1, Data: []byte("x")}
	chart.Blob = sha(chart.Data)
	if err := w.s.PutChart(&chart); err != nil {
		t.Fatal(err)
	}
	var out shard.Result
	w.s.Apply(w.now, &shard.CreateEvent{ID: "scala:2030-06-01", Chart: chart.Sum, Epoch: [16]byte{1}, Meta: []byte("old")}, &out)
	if out.Err != nil {
		t.Fatal(out.Err)
	}
	return w
}

// do applies a command of the office.
func (w *world) do(c Command) shard.Result {
	w.Helper()
	out := shard.Result{Now: w.s.Advance(w.now)}
	w.o.Apply(w.now, c, &out)
	w.o.After(w.now)
	w.check()
	return out
}

// hold claims seats with these terms, which may be nil, and returns the hold's number.
func (w *world) hold(terms *Terms, seats ...uint32) (uint32, error) {
	w.Helper()
	var out shard.Result
	if terms != nil && w.o.Refuses(w.now, terms, &out) {
		return 0, out.Err
	}
	w.s.Apply(w.now, &shard.Hold{Seats: seats, TTL: 60_000, Holder: []byte("ann")}, &out)
	if out.Err == nil && terms != nil {
		w.o.NoteTerms(terms, &out)
	}
	w.o.After(w.now)
	w.check()
	return out.Number, out.Err
}

// check verifies both states, and that a restored office equals this one.
func (w *world) check() {
	w.Helper()
	if err := errors.Join(w.s.Check(), w.o.Check()); err != nil {
		w.Fatal(err)
	}
	if w.o.Empty() {
		return
	}
	if _, again := w.restore(nil); again.Digest() != w.o.Digest() || again.Digest() == 0 {
		w.Fatalf("the digest is %x, and %x after a restore", w.o.Digest(), again.Digest())
	}
}

// snapshot returns the snapshots of the seats and of the office, one behind the other.
func (w *world) snapshot() []byte {
	w.Helper()
	var b bytes.Buffer
	_, seatsErr := w.s.Freeze().WriteTo(&b)
	_, officeErr := w.o.Freeze().WriteTo(&b)
	if err := errors.Join(seatsErr, officeErr); err != nil {
		w.Fatal(err)
	}
	return b.Bytes()
}

// restore returns what a snapshot has. With an archive, events whose sales are over go there.
func (w *world) restore(to frame.Archive) (*shard.State, *Office) {
	w.Helper()
	r := bytes.NewReader(w.snapshot())
	s, err := shard.Restore(r, to, 0)
	if err != nil {
		w.Fatal(err)
	}
	o, err := Restore(r, s)
	if err != nil {
		w.Fatal(err)
	}
	return s, o
}

func TestHoldsKeepTheSettingsTheyWereMadeWith(t *testing.T) {
	w := newWorld(t)
	if v := w.o.SettingsVersion(0); v != 1 {
		t.Fatal(v)
	}
	first, err := w.hold(nil, 1)
	if err != nil {
		t.Fatal(err)
	}
	if out := w.do(&ChangeEvent{Meta: []byte("new"), IfVersion: 1, Priced: true}); out.Err != nil || out.Count != 2 {
		t.Fatal(out)
	}
	if out := w.do(&ChangeEvent{Meta: []byte("other"), IfVersion: 1}); !errors.Is(out.Err, ErrSettingsChanged) || out.Count != 2 {
		t.Errorf("a change of version 1 after it has gone: %+v", out)
	}
	// No hold was made with the settings in between, so they need not be kept.
	if out := w.do(&ChangeEvent{Meta: []byte("newest"), Priced: true}); out.Err != nil || out.Count != 3 {
		t.Fatal(out)
	}
	past := w.o.PastSettings(0)
	if len(past) != 1 || past[0].LastHold != first || string(past[0].Meta) != "old" || string(w.s.Event(0).Meta()) != "newest" {
		t.Errorf("%+v, now %s", past, w.s.Event(0).Meta())
	}
	if changed := w.o.TakeChanged(nil); len(changed) != 3 || len(w.o.TakeChanged(nil)) != 0 { // the creation and two changes
		t.Errorf("changed: %v", changed)
	}
}

func TestChangeEventIsRepeatable(t *testing.T) {
	w := newWorld(t)
	c := &ChangeEvent{Meta: []byte("new"), IfVersion: 1, Key: inventory.Key{Hash: [16]byte{1}}}
	first, again := w.do(c), w.do(c)
	if first.Err != nil || again.Err != nil || !again.Replayed || again.Count != 2 || w.o.SettingsVersion(0) != 2 {
		t.Errorf("%+v, repeated %+v", first, again)
	}
}

func TestVouchersAreUsedUp(t *testing.T) {
	w := newWorld(t)
	terms := &Terms{Events: []EventTerms{{Settings: 1, Voucher: "SUMMER", VoucherUses: 2}}}
	a, err := w.hold(terms, 1)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := w.hold(terms, 2); err != nil {
		t.Fatal(err)
	}
	if _, err := w.hold(terms, 3); !errors.Is(err, ErrVoucherUsedUp) {
		t.Errorf("a third use: %v", err)
	}
	var out shard.Result
	w.s.Apply(w.now, &shard.Release{Hold: a}, &out)
	c, err := w.hold(terms, 3)
	if err != nil {
		t.Fatalf("after a release: %v", err)
	}
	w.s.Apply(w.now, &shard.Book{Hold: c}, &out)
	w.o.After(w.now)
	w.check()
	w.now += 2 * inventory.Retention // the booked hold is forgotten, but its booking still uses the voucher
	w.s.Apply(w.now, &shard.Expire{Limit: 1000}, &out)
	if uses := w.o.VoucherUsage(0, "SUMMER").Uses; uses != 1 {
		t.Errorf("%d uses, want that of the booking", uses)
	}
	w.s.Apply(w.now, &shard.Cancel{Booking: 1}, &out)
	if uses := w.o.VoucherUsage(0, "SUMMER").Uses; uses != 0 || out.Err != nil {
		t.Errorf("%d uses after the booking was cancelled: %v", uses, out.Err)
	}
}

func sha(b []byte) [32]byte { return sha256.Sum256(b) }
