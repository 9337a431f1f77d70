package shard

import (
	"testing"

	"github.com/usherhq/usher/shard/inventory"
)

var fans = [16]byte{0xfa}

func (w *world) allot(name string, hash [16]byte, seats ...uint32) (out Result) {
	w.s.Apply(w.now, &Allot{Seats: seats, Name: []byte(name), Hash: hash, Reason: []byte("presale")}, &out)
	return out
}

// claimWith claims seats with the key of a channel.
func (w *world) claimWith(hash [16]byte, seats ...uint32) Result {
	w.Helper()
	it := night(0, seats...)
	it.Channel = hash
	return w.claim(items(it))
}

func TestChannelIsSoldToWhoKnowsItsKey(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 1, "......")
	if out := w.ok(w.allot("fans", fans, 1, 2)); out.Count != 2 {
		t.Fatalf("answer is %+v", out)
	}
	w.wantSeats("033000")
	if ch, why := w.event().Channel(1), w.event().Reason(1); ch != "fans" || why != "presale" {
		t.Fatalf("channel %q, reason %q", ch, why)
	}
	w.wantError(inventory.ErrSeatsUnavailable, w.hold(1))
	w.wantError(inventory.ErrUnknownChannel, w.claimWith([16]byte{9}, 1))
	w.ok(w.claimWith(fans, 1, 3)) // the key opens the channel's seats and those on general sale
	w.wantSeats("013100")
}

// A channel's seats belong to the channel again after a release, a cancellation or an expiry.
func TestChannelSeatsComeBackBlocked(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 1, "......")
	w.ok(w.allot("fans", fans, 0, 1, 2))
	w.ok(w.release(w.ok(w.claimWith(fans, 0)).Number, 0))
	w.ok(w.cancel(w.ok(w.book(w.ok(w.claimWith(fans, 1)).Number, 0)).Number))
	w.ok(w.claimWith(fans, 2))
	w.wait(10_000)
	w.wantError(inventory.ErrSeatsUnavailable, w.hold(2))
	w.expire(9)
	w.wantSeats("333000")
	w.reload()
	w.ok(w.claimWith(fans, 0, 1, 2))
}

// An expired hold on a channel's seat does not stop the next claim with the channel's key, even before a sweep.
func TestChannelSeatLapsed(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 1, "......")
	w.ok(w.allot("fans", fans, 0))
	w.ok(w.claimWith(fans, 0))
	w.wait(10_000)
	w.ok(w.claimWith(fans, 0))
	w.wantSeats("100000")
}

func TestChannelBestSeats(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 1, "......")
	w.ok(w.allot("fans", fans, 2, 3))
	it := bestOf(0, 2)
	w.wantGranted(w.claim(items(it)), []uint32{0, 1})
	it.Channel = fans
	w.wantGranted(w.claim(items(it)), []uint32{2, 3})
}

func TestChannelChangesHands(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 1, "......")
	w.ok(w.allot("fans", fans, 0, 1))
	w.ok(w.allot("sponsors", [16]byte{5}, 1))
	w.ok(w.allot("fans", [16]byte{6}, 2)) // a new key for the same channel
	w.wantError(inventory.ErrUnknownChannel, w.claimWith(fans, 0))
	w.wantError(inventory.ErrSeatsUnavailable, w.claimWith([16]byte{6}, 1))
	w.ok(w.claimWith([16]byte{6}, 0, 2))
	w.wantError(inventory.ErrBadRequest, w.allot("others", [16]byte{5}, 4)) // a key opens one channel
	w.wantError(inventory.ErrSeatsUnavailable, w.allot("sponsors", [16]byte{5}, 2))
	w.ok(w.unblock(1))
	w.wantSeats("101000")
	w.ok(w.hold(1))
	w.ok(w.release(2, 0))
	w.wantSeats("101000")
}

func TestAllotRefusals(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 1, "......")
	w.ok(w.hold(5))
	for name, c := range map[string]struct {
		Allot
		want error
	}{
		"no name":       {Allot{Seats: []uint32{0}, Hash: fans}, inventory.ErrBadRequest},
		"a long name":   {Allot{Seats: []uint32{0}, Hash: fans, Name: make([]byte, inventory.MaxChannelName+1)}, inventory.ErrBadRequest},
		"no key":        {Allot{Seats: []uint32{0}, Name: []byte("fans")}, inventory.ErrBadRequest},
		"no seats":      {Allot{Hash: fans, Name: []byte("fans")}, inventory.ErrBadRequest},
		"an area":       {Allot{Seats: []uint32{inventory.AreaCode(0, 1)}, Hash: fans, Name: []byte("fans")}, inventory.ErrUnknownSeat},
		"a held seat":   {Allot{Seats: []uint32{0, 5}, Hash: fans, Name: []byte("fans")}, inventory.ErrSeatsUnavailable},
		"another event": {Allot{Event: 7, Seats: []uint32{0}, Hash: fans, Name: []byte("fans")}, ErrUnknownEvent},
		"a long reason": {Allot{Seats: []uint32{0}, Hash: fans, Name: []byte("fans"), Reason: make([]byte, inventory.MaxReasonLen+1)}, inventory.ErrBadRequest},
	} {
		w.unchanged(func() {
			var out Result
			w.s.Apply(w.now, &c.Allot, &out)
			if out.Err != c.want {
				t.Errorf("%s: %v, want %v", name, out.Err, c.want)
			}
		})
	}
}
