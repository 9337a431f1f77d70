package waitroom

import (
	"slices"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/network"
)

// Offers are made while a log entry is applied, so each entry has a budget of work for them. A room knows only the hash of a
// holder, so an offer is pending until a call names the holder and accepts it.

// Offer is the result of a search for a request's seats: either a hold, or the reason why there is none.
type Offer struct {
	Event, Hold uint32 // the hold; Hold is 0 if nothing fitted
	Miss        Miss   // 0 with a hold
	Pending     bool   // whether the hold has yet to be accepted
	TypesLost   bool   // some ticket types were not available, and those tickets have the standard price
}

// Miss says why nothing fitted a request. If several events were tried, the highest reason is reported, because that event came
// nearest to a hold. The numbers are in snapshots and never change.
type Miss uint8

// The reasons.
const (
	MissNotOnSale Miss = 1
	MissLimit     Miss = 2 // the holder may not have that many places, or the event allows no such claim
	MissPrice     Miss = 3 // every wanted category costs more than the maximum
	MissSeats     Miss = 4 // the acceptable categories have no seats for the party
	MissNetwork   Miss = 5 // the guests of the holder's network hold their share
)

// Seller is what rooms need of their Raft group for offers, mail and the rooms of channels. Rooms with none of these need no Seller.
type Seller interface {
	// Supply returns what the buyers of a sales channel can have of an event. Read-only.
	Supply(event uint32, channel string, now int64) Supply
	// BeforeOffers ends the expired holds of some events, and serves their waiting lists. It returns false if that is not complete.
	BeforeOffers(now int64, events []uint32) bool
	// Offer holds seats for a turn. work is its cost in the unit of offerWork, and the same on all replicas.
	Offer(now int64, t *Turn) (_ Offer, work int)
	// EndOffer releases a pending offer, unless its hold has ended.
	EndOffer(now int64, o Offer)
	// Announce puts the admission of a ticket with a Contact into the feed. about is the ticket's TicketSubject.
	Announce(now int64, event, about uint32)
}

// SetSeller connects the rooms to their group.
func (rs *Rooms) SetSeller(s Seller) { rs.seller = s }

// Turn asks the Seller to hold seats for a ticket that is being admitted.
type Turn struct {
	Request  Request
	Names    Names        // gives meaning to the numbers of categories and ticket types in Request
	Events   []uint32     // the wanted events with seats left, the preferred one first
	Channel  string       // the room's sales channel; empty for a general room
	Entrant  [16]byte     // the hash of the buyer
	Key      *EntrantKey  // the key of that hash
	MaxSeats uint32       // the most places that the buyer's invitations allow; 0 means no limit
	Mark     network.Mark // a guest's network
	Promised bool         // the room has made sure that the network may hold the seats
	TTL      int64        // how long the hold lasts, in ms
	Budget   int          // how much work the search may do, in the unit of offerWork

	// Seller.Offer tries at least one event. If it then runs out of Budget, it sets Postponed to the events that it has not tried.
	Postponed []uint32
}

// Work is counted in units of roughly a microsecond. These numbers decide where admissions are interrupted, so a change needs a new
// cluster version.
const (
	offerWork    = 4000 // the budget for all offers in one log entry; the search at one event may exceed it
	releaseWork  = 4    // cost of ending a pending offer
	nightsInWork = 16   // turning a guest away reads the rules of the events; this many events cost one unit
)

// BeginEntry renews the budget for offers. Call it before the first command of each log entry.
func (rs *Rooms) BeginEntry() { rs.entryWork = 0 }

// storeOffer returns the events in withSeats that still have seats after the offer.
func (r *Room) storeOffer(now int64, n uint32, withSeats uint64, offer Offer) uint64 {
	r.sum += r.active.change(r.rooms.gen, n, func(a *admissionRecord) { a.offer = offer })
	if offer.Hold != 0 {
		r.rooms.NoteHold(TicketRef{r.no, n}, offer.Event, offer.Hold)
		if !r.hasSeats(offer.Event, now) {
			withSeats &^= 1 << slices.Index(r.events, offer.Event)
		}
	}
	return withSeats
}

// PendingOffer returns the offer of a ticket's admission, and whether that offer is pending. Read-only.
func (rs *Rooms) PendingOffer(ref TicketRef) (Offer, bool) {
	if int(ref.Room) >= len(rs.list) {
		return Offer{}, false
	}
	r := rs.list[ref.Room] // nil if the room is archived, and then nobody is inside
	if r == nil || !r.takesRequests {
		return Offer{}, false
	}
	if admission := r.active.get(ref.Ticket); admission != nil {
		return admission.offer, admission.offer.Pending
	}
	return Offer{}, false
}

// AdmissionOf returns the ticket whose admission has a hold. It returns false if there is none, or if the ticket is another holder's.
// Read-only.
func (rs *Rooms) AdmissionOf(event, hold uint32, holder []byte) (TicketRef, bool) {
	if r, ticket := rs.sessionOf(holdRef{event, hold}); ticket != 0 && r.ticket(ticket).id == HashHolder(&r.entrantKey, holder) {
		return TicketRef{r.no, ticket}, true
	}
	return TicketRef{}, false
}

// SettleOffer records that the pending offer of a session was accepted (miss is 0), or has ended for the reason miss. It extends the
// session to at least until, in unix ms, so that the buyer's ticket keeps showing the hold for as long as the hold was offered.
func (rs *Rooms) SettleOffer(ref TicketRef, miss Miss, until int64) {
	r := rs.roomForWrite(ref.Room)
	r.sum += r.active.change(rs.gen, ref.Ticket, func(a *admissionRecord) {
		a.offer.Pending = false
		if miss != 0 {
			a.offer = Offer{Miss: miss}
		}

		// The latest end must move too, or the next Visit would shorten the session again.
		if a.lastEnd != 0 {
			a.lastEnd = max(a.lastEnd, until)
		}
		if until > a.deadline {
			a.deadline = until
			r.active.deadlines.add(until, ref.Ticket)
		}
	})
	r.noteChange(ref.Ticket)
	r.version++
}

// wantedEvents returns the events in set that ticket n wants, the preferred one first.
func (r *Room) wantedEvents(n uint32, set uint64) (events []uint32) {
	for _, night := range r.wanted(n).List(len(r.events)) {
		if set>>night&1 != 0 {
			events = append(events, r.events[night])
		}
	}
	return events
}

func (o *Offer) write(f *frame.Writer) {
	f.U32(o.Event)
	f.U32(o.Hold)
	f.U8(uint8(o.Miss))
	f.Flag(o.Pending)
	f.Flag(o.TypesLost)
}

func (o *Offer) read(f *frame.Reader) {
	*o = Offer{Event: f.U32(), Hold: f.U32(), Miss: Miss(f.U8()), Pending: f.Flag(), TypesLost: f.Flag()}
	if o.Miss > MissNetwork {
		f.Fail("an offer has reason %d", o.Miss)
	}
}
