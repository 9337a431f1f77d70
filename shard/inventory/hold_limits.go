package inventory

import (
	"cmp"
	"encoding/binary"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/network"
)

// HoldLimits are an event's limits on holds. A zero field means the default. The defaults limit only buyers, who are callers from
// the public.
type HoldLimits struct {
	Life       uint32 // seconds from a hold's grant to its latest expiry, for buyers and everybody else
	BuyerSeats uint32 // seats and places that a buyer may hold at a time, if that is more than the buyer's default

	// The remaining fields are newer. The first three need cluster version 17, Guests needs version 18, and Products version 19.
	Types    *TypeLimits    // the limits of ticket types; nil, and never empty, if there are none
	Presales *[]Presale     // the channels with a start of their own; nil, and never empty, if there are none
	Offers   *OfferRules    // if nil, buyers who ask for seats in a waiting room get nothing
	Guests   network.Rules  // the limits of buyers without an account
	Products *ProductLimits // nil if no area has a limit for its product

	// NeedsTerms means that every claim must name the version of the settings with which it was checked.
	NeedsTerms bool
}

// These limits apply to a buyer unless the event sets others.
const (
	DefaultBuyerSeats = 100         // seats and places at a time
	DefaultBuyerLife  = 2 * 60 * 60 // seconds from a hold's grant
)

// A guest's default is a part of the event's capacity, between LeastGuestSeats and DefaultBuyerSeats. Anybody can become a guest, so
// the default of other buyers would let a stranger hold all of a small house.
const (
	LeastGuestSeats = 20 // more than the largest request in a waiting room
	guestsPerHouse  = 10
)

// HoldLimits returns the event's limits on holds.
func (e *Event) HoldLimits() HoldLimits { return e.limits }

// NeedsTermsVersion adds HoldLimits.NeedsTerms.
const NeedsTermsVersion = 20

// NeedsTerms returns that field of the limits, without copying the others.
func (e *Event) NeedsTerms() bool { return e.limits.NeedsTerms }

// SetHoldLimits replaces the event's limits on holds. Existing holds keep their seats and their expiry.
func (e *Event) SetHoldLimits(l HoldLimits) {
	countsStay := e.countsAlike(l.Products)
	e.limits = l
	if !countsStay {
		e.products = e.countProducts()
	}
}

// RefuseBuyer returns ErrHeldLimit if more seats and places, added to what a buyer holds, would exceed the buyer's limit.
// out.Count is then what the buyer holds, and out.Number the limit. The caller has ended expired holds. Read-only.
func (e *Event) RefuseBuyer(terms *Terms, more uint32, out *Outcome) error {
	held := e.buyerSeats[e.holderID(terms.Holder)]
	if held+more <= LeastGuestSeats { // within every limit, so most claims do not add up the capacity
		return nil
	}

	// An event or an invitation that allows a holder more seats also lets a buyer hold them. CountHolders is not a real limit.
	limit := max(e.defaultSeats(terms), e.limits.BuyerSeats)
	if perHolder := e.limitOf(terms); perHolder != CountHolders {
		limit = max(limit, perHolder)
	}

	if held+more > limit {
		out.Count = held
		out.Number = limit
		return ErrHeldLimit
	}
	return nil
}

func (e *Event) defaultSeats(terms *Terms) uint32 {
	if !terms.Guest {
		return DefaultBuyerSeats
	}
	seats := max(LeastGuestSeats, e.totalPlaces()/guestsPerHouse)
	if e.plan != nil {
		seats = max(seats, e.plan.LargestWhole()) // no guest could buy that table otherwise
	}
	return min(seats, DefaultBuyerSeats)
}

// holderID identifies a holder in buyerSeats without an allocation. The event's secret keeps callers from choosing
// holders that collide.
func (e *Event) holderID(holder []byte) uint64 {
	return frame.MixBytes(binary.LittleEndian.Uint64(e.secret[:]), holder)
}

func (e *Event) countHeld(to *tally, page *holdPage, slot uint32, sign int) {
	to.add(e.holderID(page.holder(slot)), sign*int(countPeople(page.seatsOf(slot))))
}

func (e *Event) countBuyerSeats() (held tally) {
	for _, page := range e.holdPages() {
		for slot := range page.used {
			if page.state[slot] == HoldHeld && page.flags[slot]&HoldBuyer != 0 {
				e.countHeld(&held, page, slot, countUp)
			}
		}
	}
	for _, b := range e.beneficiaries {
		held.add(e.holderID(b.holder), int(countPeople(e.seatsFor(b))))
	}
	return held
}

// Life is the maximum lifetime of a hold, in seconds from its grant. Buyer applies if a buyer extends the hold, and Others if
// anybody else does. 0 means no limit.
type Life struct{ Buyer, Others uint32 }

// LifeOf returns the lifetimes that a value of HoldLimits.Life stands for.
func LifeOf(seconds uint32) Life {
	if seconds == 0 {
		return Life{Buyer: DefaultBuyerLife}
	}
	return Life{Buyer: seconds, Others: seconds}
}

// HoldLife returns the life of holds under these limits.
func (l HoldLimits) HoldLife() Life { return LifeOf(l.Life) }

// HoldLife returns the life of the event's holds.
func (e *Event) HoldLife() Life { return LifeOf(e.limits.Life) }

// And returns the stricter of two lifetimes, field by field.
func (l Life) And(other Life) Life {
	return Life{stricter(l.Buyer, other.Buyer), stricter(l.Others, other.Others)}
}

// stricter treats 0 as no limit.
func stricter(a, b uint32) uint32 {
	if a == 0 || b == 0 {
		return max(a, b)
	}
	return min(a, b)
}

// End returns the latest expiry of a hold that was granted at heldAt, or math.MaxInt64 if there is no limit. Both times are unix
// milliseconds. buyer says whether a buyer extends the hold.
func (l Life) End(heldAt int64, buyer bool) int64 {
	seconds := l.Others
	if buyer {
		seconds = l.Buyer
	}
	if seconds == 0 {
		return never
	}
	return heldAt + msPerSecond*int64(seconds)
}

// Cut returns the TTL that a new hold gets if it asks for ttl milliseconds. It is the same for buyers, because
// DefaultBuyerLife is longer than any TTL that they can ask for.
func (l Life) Cut(ttl int64) int64 {
	if l.Others == 0 || IsLong(ttl) {
		return ttl
	}
	return min(ttl, msPerSecond*int64(l.Others))
}

// IsLong reports whether a TTL asks for a long hold, such as one that is paid by invoice. Only operators can ask for one, and
// no Life applies to it.
func IsLong(ttl int64) bool { return ttl > MaxTTL }

// Fields implements [fields.Value].
func (l *HoldLimits) Fields(f *fields.Fields) {
	f.U32(&l.Life)
	f.U32(&l.BuyerSeats)
	(*newerLimits)(l).Fields(f)
}

// ListNewer encodes or decodes only the fields that need cluster version 17 or 18. An empty list is decoded as a nil pointer, so
// that HoldLimits can be compared with its zero value.
func (l *HoldLimits) ListNewer(f *fields.Fields) {
	types := l.types()
	presales := cmp.Or(l.Presales, new([]Presale))
	types.Fields(f)
	if f.Reading() && len(types) > 0 {
		l.Types = &types
	}
	fields.List(f, presales, MaxPresales, presaleFields)
	if f.Reading() && len(*presales) > 0 {
		l.Presales = presales
	}
	fields.Optional(f, &l.Offers, (*OfferRules).Fields)
	l.Guests.Fields(f)
}

func (l *HoldLimits) hasNewerLimits() bool {
	return l.Types != nil || l.Presales != nil || l.Offers != nil || l.Guests != network.Rules{} || l.Products != nil || l.NeedsTerms
}

// newerLimits encodes only the fields that need cluster version 17 or later.
type newerLimits HoldLimits

func (l *newerLimits) Fields(f *fields.Fields) {
	(*HoldLimits)(l).ListNewer(f)
	fields.Optional(f, &l.Products, (*ProductLimits).Fields)
	f.Bool(&l.NeedsTerms)
}

func (l *HoldLimits) types() TypeLimits {
	if l.Types == nil {
		return nil
	}
	return *l.Types
}
