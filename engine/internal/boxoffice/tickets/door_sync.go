package tickets

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha256"
	"encoding/binary"
	"math"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file keeps a door scanner's offline copy of an event's valid tickets up to date. The scanner reads in "rounds": the first round
// returns all valid bookings, and each later round only the bookings that have changed. Changes are ordered by their sequence numbers
// in the "feed", the list of all changes of bookings in a Raft group.
//
// For each page, the caller calls Resume, Changed and Cursor with a txn.View, which is a read of the event with the number v.No.
// Bookings are numbered from 1. An event's "epoch" changes with its chart and when a backup is restored, and makes older cursors
// worthless.

// maxScanned is how many bookings one page checks for changes.
const maxScanned = 1 << 16

// Round goes once through an event's bookings, page by page, and finds those that have changed since the round before. Each page
// may be read on another node.
type Round struct {
	Reset bool // the round has begun again with all bookings, so the reader must forget its copy
	Done  bool // the page that was just read is the round's last

	at roundPosition
}

// roundPosition is where a round stands.
type roundPosition struct {
	Epoch [16]byte // the event's epoch when the round began
	First bool     // the reader has nothing, and needs all valid bookings
	Since uint64   // unless First: the reader has all changes up to this sequence number of the feed
	// Until becomes the next round's Since. It is the event's last change at the start of this round. Resume lowers it on a node that
	// lags.
	Until   uint64
	Booking uint32 // the last booking that this round has checked; 0 before it has begun
}

// roundCursor is a roundPosition in the form that a cursor encodes.
type roundCursor struct {
	Epoch   [16]byte
	First   bool
	Keyed   bool     // the feed had its encryption key when the cursor was made
	Range   [16]byte // Since and Until, encrypted: the feed also counts the changes of other organizers
	Booking uint32
}

// cursorCipher returns the cipher for roundCursor.Range, whose key is derived from the feed's key.
func cursorCipher(key shard.FeedKey) cipher.Block {
	own := sha256.Sum256(append([]byte("door list"), key.Secret[:]...))
	block, _ := aes.NewCipher(own[:]) // the size is valid
	return block
}

// Resume returns the round that a cursor of [Round.Cursor] continues, or the first one.
func Resume(v txn.View, cursor string) (*Round, error) {
	var saved roundCursor
	if cursor != "" {
		b, ok := publicid.OpenPosition(cursor, "door list", v.ID)
		if _, err := binary.Decode(b, binary.BigEndian, &saved); !ok || err != nil {
			return nil, input.ErrCursor
		}
	}
	key := v.Seats().FeedKey()
	epoch := v.Inventory().Epoch()

	// A cursor is worthless after a restore or a change of the chart, which change the epoch, or if its key has changed.
	hasKey := !key.IsZero()
	keyChanged := saved.Keyed != hasKey
	round := &Round{Reset: cursor == "" || saved.Epoch != epoch || keyChanged, at: roundPosition{Epoch: epoch, First: true}}
	if !round.Reset {
		cursorCipher(key).Decrypt(saved.Range[:], saved.Range[:])
		round.at = roundPosition{
			Epoch: epoch, First: saved.First, Booking: saved.Booking,
			Since: binary.BigEndian.Uint64(saved.Range[:]), Until: binary.BigEndian.Uint64(saved.Range[8:]),
		}
	}

	// Set Until, where the next round will begin, to the event's last change. That is done on a round's first page. It is done again if
	// this node lags behind the node that served an earlier page, because the changes that this node lacks would otherwise be skipped.
	if round.at.Booking == 0 || v.Seats().FeedEnd() < round.at.Until {
		round.at.Until = 0
		for n := range v.Inventory().Bookings() {
			round.at.Until = max(round.at.Until, lastChange(v, n+1, neverExact))
		}
	}
	return round, nil
}

// neverExact, as the parameter exactAfter, lets lastChange always return an upper bound for an archived event.
const neverExact = math.MaxUint64

// lastChange returns the sequence number of the last change of booking n. A result above exactAfter is exact. Any other result may be too
// high, which does no harm to a caller that only asks whether the booking has changed after exactAfter.
//
// That shortcut keeps the scanners' polls from reading the disk. The changes of a multi-event booking are recorded in its first event,
// which may have been archived. The last change of any booking in that event is known without loading it, and is used instead.
func lastChange(v txn.View, n uint32, exactAfter uint64) uint64 {
	b := v.Inventory().Booking(n)
	orderAt := orderRecordOf(v, n)
	if orderAt.Event == v.No {
		return b.Seq
	}
	if last, archived := v.Seats().LastArchivedChange(orderAt.Event); archived && last <= exactAfter {
		return max(b.Seq, last)
	}
	return max(b.Seq, v.Seats().Event(orderAt.Event).Booking(orderAt.Booking).Seq)
}

// Changed yields the changed bookings of one page, until the caller has enough.
func (p *Round) Changed(v txn.View, yield func(booking uint32) (more bool)) {
	ev := v.Inventory()
	for scanned, more := 0, true; more && p.at.Booking < ev.Bookings() && scanned < maxScanned; scanned++ {
		p.at.Booking++
		if p.wants(v, p.at.Booking) {
			more = yield(p.at.Booking)
		}
	}
	p.Done = p.at.Booking >= ev.Bookings()
	if p.Done {
		p.at = roundPosition{Epoch: p.at.Epoch, Since: p.at.Until}
	}
}

// wants reports whether the round returns booking n: in the first round if the booking is valid, and later if it has changed.
func (p *Round) wants(v txn.View, n uint32) bool {
	var wanted bool
	if p.at.First {
		wanted = v.Inventory().Booking(n).State == inventory.BookingBooked
	} else {
		wanted = lastChange(v, n, p.at.Since) > p.at.Since
	}
	// The surcharge for a move to other seats is stored as a booking record of its own, without tickets. PaidFor is not 0 for those.
	return wanted && v.Seats().PaidFor(v.No, n) == 0
}

// Cursor returns the position of the next page or, once the round is done, of the next round.
func (p *Round) Cursor(v txn.View) string {
	key := v.Seats().FeedKey()
	c := roundCursor{Epoch: p.at.Epoch, First: p.at.First, Keyed: !key.IsZero(), Booking: p.at.Booking}
	binary.BigEndian.PutUint64(c.Range[:], p.at.Since)
	binary.BigEndian.PutUint64(c.Range[8:], p.at.Until)
	cursorCipher(key).Encrypt(c.Range[:], c.Range[:])
	b, _ := binary.Append(nil, binary.BigEndian, &c) // it fails only for types of no fixed size
	return publicid.SealPosition(b, "door list", v.ID)
}
