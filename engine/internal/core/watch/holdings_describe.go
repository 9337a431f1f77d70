package watch

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"math/bits"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// A party with at most exactAhead parties ahead is notified of every step forward. For the others, the number is rounded down to
// its three highest bits. Otherwise each party that leaves would notify everybody behind it.
const exactAhead = 8

// part is a later part of a bundle. It is reported under the id of the first part.
type part struct {
	number uint32
	stamp  uint64
}

// describe reads what a follower has now, and forgets the records that are no longer theirs.
func (t *Tracker) describe(ctx context.Context, event *catalog.Event, f *follower) (*Holdings, error) {
	holdings := &Holdings{Holder: f.holder, Truncated: f.truncated}

	// Later parts are only noted, since their ids belong to other events.
	var holdParts, bookingParts []part
	var secret [32]byte
	if err := txn.Local(ctx, event, func(v txn.View) error {
		seats := v.Inventory()
		secret = seats.Secret()

		// Drop the holds and bookings that the follower no longer has, and list the others.
		f.holds = slices.DeleteFunc(f.holds, func(n uint32) bool {
			hold, ok := seats.Hold(n)
			return !ok || hold.State() != inventory.HoldHeld || string(hold.Holder()) != f.holder
		})
		for _, n := range f.holds {
			if records.IsLaterHold(v, n) {
				holdParts = append(holdParts, part{n, holdsStamp(v, []uint32{n})})
			} else {
				holdings.Holds = append(holdings.Holds, Holding{v.HoldID(n), revision(&secret, holdsStamp(v, []uint32{n}))})
			}
		}

		f.bookings = slices.DeleteFunc(f.bookings, func(n uint32) bool {
			gone := string(seats.BookingHolder(n)) != f.holder
			if gone {
				t.disown(f, n)
			}
			return gone
		})
		for _, n := range f.bookings {
			if b := seats.Booking(n); records.IsLaterPart(v.Seats(), v.No, n) {
				bookingParts = append(bookingParts, part{n, bookingStamp(b)})
			} else {
				holdings.Bookings = append(holdings.Bookings, Holding{v.BookingID(n), revision(&secret, bookingStamp(b))})
			}
		}

		f.holdStamp = holdsStamp(v, f.holds)
		f.partyStamp = partyStamp(v, f.holder)
		if p, ok := v.Office.Party(v.No, v.Office.PartyOf(v.No, f.holder)); ok {
			// A restore changes the ciphers of public ids, so use those from when the party joined.
			ciphers := v.Ciphers.At(p.FirstHold, p.Salt)
			id := ciphers.ID(publicid.Party, v.Group, v.No, p.Number)
			stamp := frame.Mix(f.partyStamp, uint64(p.Expires))
			holdings.Entries = []Holding{{id, revision(&secret, stamp)}}
		}
		return nil
	}); err != nil {
		return nil, err
	}

	// Note what later polls must check for this follower.
	t.holding.put(f, len(f.holds) > 0)
	t.waiting.put(f, len(holdings.Entries) > 0)
	t.bundled.put(f, len(holdParts)+len(bookingParts) > 0)

	if err := holdings.addHoldParts(ctx, event, holdParts, &secret); err != nil {
		return nil, err
	}
	if err := holdings.addBookingParts(ctx, event, bookingParts, &secret); err != nil {
		return nil, err
	}
	return holdings, nil
}

// addHoldParts gives each part the id of the whole hold, and a revision that covers both the part and the whole.
func (h *Holdings) addHoldParts(ctx context.Context, event *catalog.Event, parts []part, secret *[32]byte) error {
	for _, p := range parts {
		whole, err := records.WholeHold(ctx, records.Ref{Event: event, Number: p.number})
		if err == nil {
			err = txn.Local(ctx, whole.Event, func(v txn.View) error {
				stamp := frame.Mix(p.stamp, holdsStamp(v, []uint32{whole.Number}))
				h.Holds = append(h.Holds, Holding{v.HoldID(whole.Number), revision(secret, stamp)})
				return nil
			})
		}
		if err != nil && !isMissing(err) {
			return err
		}
	}
	return nil
}

func (h *Holdings) addBookingParts(ctx context.Context, event *catalog.Event, parts []part, secret *[32]byte) error {
	for _, p := range parts {
		whole, err := records.WholeBooking(ctx, records.Ref{Event: event, Number: p.number})
		if err == nil {
			err = txn.Local(ctx, whole.Event, func(v txn.View) error {
				if whole.Number > 0 && whole.Number <= v.Inventory().Bookings() {
					stamp := frame.Mix(p.stamp, bookingStamp(v.Inventory().Booking(whole.Number)))
					h.Bookings = append(h.Bookings, Holding{v.BookingID(whole.Number), revision(secret, stamp)})
				}
				return nil
			})
		}
		if err != nil && !isMissing(err) {
			return err
		}
	}
	return nil
}

// isMissing reports whether err means that a part's first event cannot be read now. A later poll tries again.
func isMissing(err error) bool {
	return errors.Is(err, inventory.ErrUnknownHold) || errors.Is(err, inventory.ErrUnknownBooking) ||
		errors.Is(err, shard.ErrUnknownEvent) || errors.Is(err, outcome.ErrHalted)
}

func (s set) put(f *follower, member bool) {
	if member {
		s[f] = struct{}{}
	} else {
		delete(s, f)
	}
}

// holdsStamp returns a stamp: a hash of state that changes whenever the records do.
func holdsStamp(v txn.View, holds []uint32) (stamp uint64) {
	for _, n := range holds {
		if h, ok := v.Inventory().Hold(n); ok {
			state := uint64(h.State()) << 1 // the low bit says whether a payment is in flight
			if h.Paying() {
				state++
			}
			stamp = frame.MixBytes(frame.Mix(frame.Mix(stamp, state), uint64(h.Expires())), h.Holder())
		}
	}
	return stamp
}

// bookingStamp changes with the booking's sequence number in the feed. It includes the state, for bookings older than the feed.
func bookingStamp(b *inventory.Booking) uint64 { return frame.Mix(b.Seq, uint64(b.State)) }

// partyStamp changes with a holder's entry of the waiting list, and with the rounded number of parties ahead of it.
func partyStamp(v txn.View, holder string) uint64 {
	stamp, ahead := v.Office.PartyStamp(v.No, v.Office.PartyOf(v.No, holder), v.Now)
	if ahead > exactAhead {
		shift := bits.Len(uint(ahead)) - 3
		ahead = ahead >> shift << shift
	}
	return frame.Mix(stamp, uint64(ahead))
}

// revision hashes a stamp with the event's secret, since the stamp could reveal how many changes other organizers have had.
func revision(secret *[32]byte, stamp uint64) string {
	sum := sha256.Sum256(binary.BigEndian.AppendUint64(append([]byte("revision"), secret[:]...), stamp))
	return base64.RawURLEncoding.EncodeToString(sum[:9])
}
