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

const maxScanned = 1 << 16

// Round keeps a scanner's offline copy of an event's tickets up to date. The first round returns all valid bookings, and each
// later one those that have changed. For each page, call Resume, Changed and Cursor. Each page may be read on another node.
type Round struct {
	Reset bool // the reader must forget its copy
	Done  bool

	at roundPosition
}

type roundPosition struct {
	Epoch [16]byte // of the event; it changes with the chart and with a restore, which voids the cursor
	First bool     // the reader has nothing, and needs all valid bookings
	Since uint64   // unless First: the reader has all changes up to this position of the feed
	// Until, the event's last change at the start of the round, becomes the next round's Since.
	Until   uint64
	Booking uint32 // the last one checked, or 0
}

type roundCursor struct {
	Epoch   [16]byte
	First   bool
	Keyed   bool     // the feed had its encryption key when the cursor was made
	Range   [16]byte // Since and Until, encrypted: the feed also counts the changes of other organizers
	Booking uint32
}

func cursorCipher(key shard.FeedKey) cipher.Block {
	own := sha256.Sum256(append([]byte("door list"), key.Secret[:]...))
	block, _ := aes.NewCipher(own[:]) // the size is valid
	return block
}

// Resume continues the round of a cursor, or begins the first one.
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

	// Set Until on a round's first page, and again if this node lags behind the node of an earlier page. The changes that it
	// lacks would otherwise be skipped.
	if round.at.Booking == 0 || v.Seats().FeedEnd() < round.at.Until {
		round.at.Until = 0
		for n := range v.Inventory().Bookings() {
			round.at.Until = max(round.at.Until, lastChange(v, n+1, neverExact))
		}
	}
	return round, nil
}

const neverExact = math.MaxUint64

// lastChange returns the feed position of booking n's last change. A result above exactAfter is exact, and any other may be too high.
//
// That keeps the scanners' polls from reading the disk. A bundle's changes are recorded in its first event, which may be
// archived. The last change of any booking there is known without loading it.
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

func (p *Round) wants(v txn.View, n uint32) bool {
	var wanted bool
	if p.at.First {
		wanted = v.Inventory().Booking(n).State == inventory.BookingBooked
	} else {
		wanted = lastChange(v, n, p.at.Since) > p.at.Since
	}
	// The payment for a move is a booking record without tickets.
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
