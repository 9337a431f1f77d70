package inventory

import (
	"cmp"
	"encoding/binary"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/network"
)

// A buyer is a caller from the public, who acts for one holder. Commands say whether a buyer sent them. Everybody else works
// for the organizer, and has no limits but those that the event sets.

// What a buyer may hold in an event that does not say otherwise.
const (
	DefaultBuyerSeats = 100         // seats and places at a time
	DefaultBuyerLife  = 2 * 60 * 60 // seconds from a hold's grant
)

// HoldLimits are an event's limits on holds. Zero fields mean the defaults.
type HoldLimits struct {
	Life       uint32        // seconds from a hold's grant to its latest expiry, for buyers and everybody else
	BuyerSeats uint32        // seats and places that a buyer may hold at a time, if more than DefaultBuyerSeats
	Types      *TypeLimits   // nil or not empty; from cluster version 17 on, like the next two
	Presales   *[]Presale    // nil or not empty
	Offers     *OfferRules   // nil: requests of a waiting room get nothing
	Guests     network.Rules // from cluster version 18 on
}

// Fields lists the fields of the limits in the log.
func (l *HoldLimits) Fields(f *fields.Fields) {
	f.U32(&l.Life)
	f.U32(&l.BuyerSeats)
	l.ListNewer(f)
}

// NeedVersion17 reports whether one of the fields of ListNewer is set.
func (l *HoldLimits) NeedVersion17() bool {
	return l.Types != nil || l.Presales != nil || l.Offers != nil || l.Guests != network.Rules{}
}

// MinVersion returns the cluster version that the fields of ListNewer need; 0: none is set.
func (l *HoldLimits) MinVersion() uint32 {
	switch {
	case l.Guests != network.Rules{}:
		return network.Since
	case l.NeedVersion17():
		return 17
	}
	return 0
}

// ListNewer lists only the fields that need cluster version 17 or later.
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
	ListOfferRules(f, &l.Offers)
	l.Guests.Fields(f)
}

// newerLimits has ListNewer as its encoding.
type newerLimits HoldLimits

func (l *newerLimits) Fields(f *fields.Fields) { (*HoldLimits)(l).ListNewer(f) }

func (l *HoldLimits) types() TypeLimits {
	if l.Types == nil {
		return nil
	}
	return *l.Types
}

// HoldLimits returns the event's limits on holds.
func (e *Event) HoldLimits() HoldLimits { return e.limits }

// SetHoldLimits replaces the event's limits on holds. Existing holds keep their seats and their expiry.
func (e *Event) SetHoldLimits(l HoldLimits) { e.limits = l }

// Life is a hold's maximum lifetime in seconds from its grant: if a buyer extends it, and if anybody else does. 0 means no limit.
type Life struct{ Buyer, Others uint32 }

// HoldLife returns the life of holds under these limits.
func (l HoldLimits) HoldLife() Life { return LifeOf(l.Life) }

// HoldLife returns the life of the event's holds.
func (e *Event) HoldLife() Life { return LifeOf(e.limits.Life) }

// LifeOf returns the life of holds if HoldLimits.Life has this value.
func LifeOf(seconds uint32) Life {
	if seconds == 0 {
		return Life{Buyer: DefaultBuyerLife}
	}
	return Life{Buyer: seconds, Others: seconds}
}

// And returns the stricter of two lifetimes, field by field.
func (l Life) And(m Life) Life { return Life{stricter(l.Buyer, m.Buyer), stricter(l.Others, m.Others)} }

func stricter(a, b uint32) uint32 {
	if a == 0 || b == 0 {
		return max(a, b)
	}
	return min(a, b)
}

// End returns the latest expiry of a hold that was granted at heldAt, both in unix milliseconds; math.MaxInt64: there is none.
func (l Life) End(heldAt int64, buyer bool) int64 {
	seconds := l.Others
	if buyer {
		seconds = l.Buyer
	}
	if seconds == 0 {
		return never
	}
	return heldAt + 1000*int64(seconds)
}

// IsLong reports whether a TTL asks for a long hold, such as one that is paid by invoice. Only operators can ask for one, and
// no Life applies to it.
func IsLong(ttl int64) bool { return ttl > MaxTTL }

// Cut returns the TTL that a new hold gets if it asks for ttl milliseconds. It is the same for buyers, because
// DefaultBuyerLife is longer than any TTL that they can ask for.
func (l Life) Cut(ttl int64) int64 {
	if l.Others == 0 || IsLong(ttl) {
		return ttl
	}
	return min(ttl, 1000*int64(l.Others))
}

// refuseBuyer returns ErrHeldLimit if a buyer may not hold so many seats and places besides those that it holds. The caller has ended
// expired holds. An event or an invitation that allows a holder more seats than the default also lets a buyer hold them.
func (e *Event) refuseBuyer(t *Terms, more uint32, out *Outcome) error {
	limit := max(DefaultBuyerSeats, e.limits.BuyerSeats)
	if n := e.limitOf(t); n != CountHolders {
		limit = max(limit, n)
	}
	if has := e.buyerSeats[e.holderID(t.Holder)]; has+more > limit {
		out.Count = has
		out.Number = limit
		return ErrHeldLimit
	}
	return nil
}

// holderID identifies a holder in buyerSeats without an allocation. The event's secret keeps callers from choosing
// holders that collide.
func (e *Event) holderID(holder []byte) uint64 {
	return frame.MixBytes(binary.LittleEndian.Uint64(e.secret[:]), holder)
}

// countHeld adds the seats of a buyer's hold to those that the buyer holds (sign 1), or takes them away (sign -1).
func (e *Event) countHeld(to *tally, p *holdPage, i uint32, sign int) {
	to.add(e.holderID(p.holder(i)), sign*int(countPeople(p.seatsOf(i))))
}

// countBuyerSeats recounts from the holds what each buyer holds.
func (e *Event) countBuyerSeats() (held tally) {
	for _, p := range e.holdPages() {
		for i := range p.used {
			if p.state[i] == HoldHeld && p.flags[i]&HoldBuyer != 0 {
				e.countHeld(&held, p, i, 1)
			}
		}
	}
	return held
}

// tally has a count for each buyer or each network, by id. Counts of 0 are removed.
type tally map[uint64]uint32

// add adds n, which may be negative, to a buyer's count.
func (t *tally) add(buyer uint64, n int) {
	if *t == nil {
		*t = make(tally)
	}
	(*t)[buyer] += uint32(n)
	if n < 0 && (*t)[buyer] == 0 {
		delete(*t, buyer)
	}
}

// trim frees the memory of an empty tally, which a map would keep from the peak of a sale.
func (t *tally) trim() {
	if len(*t) == 0 {
		*t = nil
	}
}
