package queue

import (
	"strconv"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/syncmap"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// ticketKeys holds the ciphers for the ids of a room's queue tickets. A number is given again after a restore from a backup, which
// begins an era, and when the room has used up its numbers, which begins a lap. Each era of each lap has its own cipher, so an id or
// a token never comes to name another ticket.
type ticketKeys struct {
	eras      []waitroom.Era
	firstLap  *publicid.Ciphers
	laterLaps syncmap.Map // lap → *publicid.Ciphers

	numbering atomic.Pointer[waitroom.Numbering] // as of the last view of the room; never nil
	checkedAt atomic.Pointer[time.Time]          // when ownsTicket last viewed the room
}

// numberingLasts is how long ownsTicket trusts a Numbering. That stays right for half a lap, 67 million joins.
const numberingLasts = 5 * time.Second

func (r *Room) TicketID(n uint32) string {
	return r.ciphersOf(n).ID(publicid.QueueTicket, r.Group, r.No, n)
}

func (r *Room) PutTicketID(text *[publicid.Len]byte, n uint32) {
	r.ciphersOf(n).Put(text, publicid.QueueTicket, r.Group, r.No, n)
}

// TicketNumber returns false for a forged queue ticket, or one of another room.
func (r *Room) TicketNumber(ticket string) (n uint32, ok bool) {
	id, ok := publicid.Parse(publicid.QueueTicket, ticket)
	if !ok || id.Group != r.Group || id.Event != r.No {
		return 0, false
	}
	return id.Number, r.madeTicket(&id)
}

// ownsTicket is madeTicket for a caller that has not just viewed the room, and does not hold its lock.
func (r *Room) ownsTicket(id *publicid.ID) bool {
	if at := r.keys.checkedAt.Load(); at == nil || time.Since(*at) > numberingLasts {
		if err := r.View(func(*waitroom.Room, int64) {}); err == nil { // after an error, reading the ticket fails too
			r.keys.checkedAt.Store(new(time.Now()))
		}
	}
	return r.madeTicket(id)
}

// madeTicket reports whether id is that of the ticket that has its number, as of the last view of the room.
func (r *Room) madeTicket(id *publicid.ID) bool { return id.MadeWith(r.ciphersOf(id.Number)) }

// follow keeps the numbering current. The room must be locked.
func (k *ticketKeys) follow(room *waitroom.Room) {
	last := k.numbering.Load()
	if next := room.Numbering(last); next != last {
		k.numbering.CompareAndSwap(last, next) // if another view was faster, the next one compares again
	}
}

// ciphersOf takes no lock of the room.
func (r *Room) ciphersOf(n uint32) *publicid.Ciphers {
	lap := r.keys.numbering.Load().Lap(n)
	if lap == 0 {
		return r.keys.firstLap
	}
	ciphers, known := r.keys.laterLaps.Load(lap)
	if !known {
		ciphers, _ = r.keys.laterLaps.LoadOrStore(lap, r.newCiphers(lap))
	}
	return ciphers.(*publicid.Ciphers)
}

func (r *Room) newCiphers(lap uint32) *publicid.Ciphers {
	// inventory.Era is made for holds, so its field Hold takes the era's first ticket. An era from an earlier lap covers all numbers.
	var eras []inventory.Era
	for _, era := range r.keys.eras {
		if era.Lap < lap {
			eras = append(eras, inventory.Era{Salt: era.Salt})
		} else if era.Lap == lap {
			eras = append(eras, inventory.Era{Hold: uint64(era.First), Salt: era.Salt})
		}
	}
	purpose := "ticket ids"
	if lap > 0 {
		purpose += " of lap " + strconv.FormatUint(uint64(lap), 10)
	}
	ciphers, _ := publicid.NewCiphers(r.derive(purpose), eras) // it fails only for a key of another length
	return &ciphers
}
