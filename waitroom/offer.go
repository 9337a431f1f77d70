package waitroom

import (
	"crypto/sha256"
	"slices"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/network"
)

// The admission of a ticket with a request makes an offer: a hold of the best seats that fit. A room knows only the hash of a holder,
// because the ids of ten million would double its memory. So the offer is pending until somebody names the holder, and accepts it.

// Seller is what rooms need of their group for offers, mail and the rooms of channels. Rooms with none of these need no Seller.
type Seller interface {
	// Supply is Inventory.Left and Inventory.Over for the room of a channel. Read-only.
	Supply(event uint32, channel string, now int64) Supply
	// BeforeOffers ends the expired holds of some events, and serves their waiting lists. It returns false if that is not complete.
	BeforeOffers(now int64, events []uint32) bool
	// Offer holds seats for a turn. work is its cost in the unit of offerWork, and the same on all replicas.
	Offer(now int64, t *Turn) (_ Offer, work int)
	// EndOffer releases a pending offer, unless its hold has ended.
	EndOffer(now int64, o Offer)
	// Announce puts the admission of a ticket with a Contact into the feed. about is for Rooms.Announced.
	Announce(now int64, event, about uint32)
}

// SetSeller connects the rooms to their group.
func (rs *Rooms) SetSeller(s Seller) { rs.seller = s }

// Turn is the admission of a ticket with a request.
type Turn struct {
	Request  Request
	Names    Names
	Events   []uint32 // the wanted ones with seats left, the preferred one first
	Channel  string   // of the room
	Entrant  [16]byte
	Key      *EntrantKey
	MaxSeats uint32 // as Rooms.SeatsAllowed
	Mark     network.Mark
	TTL      int64 // ms
	Budget   int   // in the unit of offerWork

	// Postponed is set by Seller.Offer to the Events that it has not tried, if it has spent the Budget on at least one other.
	Postponed []uint32
}

// Offer is the result of a Turn.
type Offer struct {
	Event, Hold uint32 // Hold is 0 with a Miss
	Miss        Miss
	Pending     bool
	TypesLost   bool // some ticket types were not available, and those tickets have the standard price
}

// Miss says why nothing fitted a request. Of the reasons at several events the highest counts, because it came nearest to a hold. The
// numbers are in snapshots and never change.
type Miss uint8

// The reasons.
const (
	MissNotOnSale Miss = 1
	MissLimit     Miss = 2 // the holder may not have so many, or the event allows no such claim
	MissPrice     Miss = 3 // every wanted category costs more than the maximum
	MissSeats     Miss = 4 // the acceptable categories have no seats for the party
	MissNetwork   Miss = 5 // the guests of the holder's network hold their share
)

func (o *Offer) write(f *frame.Writer) {
	f.U32(o.Event)
	f.U32(o.Hold)
	f.U8(uint8(o.Miss))
	f.Flag(o.Pending)
	f.Flag(o.TypesLost)
}

func (o *Offer) read(f *frame.Reader) {
	*o = Offer{f.U32(), f.U32(), Miss(f.U8()), f.Flag(), f.Flag()}
	if o.Miss > MissNetwork {
		f.Fail("an offer has reason %d", o.Miss)
	}
}

// Work is counted in units of roughly a microsecond. These numbers decide where admissions are interrupted, so a change needs a new
// cluster version.
const (
	offerWork    = 4000 // budget of all offers in one log entry; the search at one event may exceed it
	releaseWork  = 4    // cost of ending a pending offer
	nightsInWork = 16   // nights whose rules for guests are read per unit, when a ticket is barred
)

// BeginEntry must be called before the first command of each log entry.
func (rs *Rooms) BeginEntry() { rs.entryWork = 0 }

// wantedEvents returns those of ticket n's events that are in the set left, the preferred one first.
func (r *Room) wantedEvents(n uint32, left uint64) (events []uint32) {
	for _, night := range r.wanted(n).List(len(r.events)) {
		if left>>night&1 != 0 {
			events = append(events, r.events[night])
		}
	}
	return events
}

// offer stores the offer to ticket n, which has just been admitted. It returns what remains of left, the set of events with seats.
func (r *Room) storeOffer(now int64, n uint32, left uint64, o Offer) uint64 {
	r.sum += r.active.change(r.rooms.gen, n, func(a *admissionRecord) { a.offer = o })
	if o.Hold != 0 {
		r.rooms.NoteHold(TicketRef{r.no, n}, o.Event, o.Hold)
		if !r.hasSeats(o.Event, now) {
			left &^= 1 << slices.Index(r.events, o.Event)
		}
	}
	return left
}

// PendingOffer returns the offer of an admission; false if it has none that is pending. Read-only.
func (rs *Rooms) PendingOffer(pass TicketRef) (Offer, bool) {
	if int(pass.Room) < len(rs.list) && rs.list[pass.Room] != nil && rs.list[pass.Room].takesRequests {
		if a := rs.list[pass.Room].active.get(pass.Ticket); a != nil {
			return a.offer, a.offer.Pending
		}
	}
	return Offer{}, false
}

// AdmissionOf returns the admission that has a hold; false if there is none, or it is another holder's. Read-only.
func (rs *Rooms) AdmissionOf(event, hold uint32, holder []byte) (TicketRef, bool) {
	if r, n := rs.sessionOf(holdRef{event, hold}); n != 0 && r.ticket(n).id == HashHolder(&r.entrantKey, holder) {
		return TicketRef{r.no, n}, true
	}
	return TicketRef{}, false
}

// SettleOffer notes that the pending offer of a session was accepted, or has ended for a reason. The session then lasts at least
// until a time in unix ms, so that the place names the hold for as long as it was offered.
func (rs *Rooms) SettleOffer(pass TicketRef, miss Miss, until int64) {
	r := rs.roomForWrite(pass.Room)
	r.sum += r.active.change(rs.gen, pass.Ticket, func(a *admissionRecord) {
		a.offer.Pending = false
		if miss != 0 {
			a.offer = Offer{Miss: miss}
		}
		if a.lastEnd != 0 { // otherwise the next Visit would take the time back
			a.lastEnd = max(a.lastEnd, until)
		}
		if until > a.deadline {
			a.deadline = until
			r.active.deadlines.add(until, pass.Ticket)
		}
	})
	r.noteChange(pass.Ticket)
	r.version++
}

// EntrantKey is the key with which a room hashes holders.
type EntrantKey [32]byte

// NewEntrantKey derives the key from a room's secret.
func NewEntrantKey(secret [32]byte) EntrantKey {
	return sha256.Sum256(append(secret[:], "usher entrants"...))
}

// usualHolderLen is a length in bytes that few holders exceed.
const usualHolderLen = 128

// HashHolder returns the Entrant.ID of a holder: the first half of SHA-256 over the key and the holder. HMAC would protect against
// length extension. Here the missing half of the digest does so, at a third of the cost, which matters when a crowd arrives.
func HashHolder[Text string | []byte](key *EntrantKey, holder Text) [16]byte {
	var buf [len(key) + usualHolderLen]byte // append allocates for longer holders
	sum := sha256.Sum256(append(append(buf[:0], key[:]...), holder...))
	return [16]byte(sum[:16])
}
