package inventory

import (
	"math"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/seating"
)

// ProductLimit is the limit per holder that an area shares with the other areas of its product, such as the sizes of one shoe.
type ProductLimit struct {
	Product uint32 // the number of the product's first area, which stays the same when areas are added
	Places  uint32 // the most places of the product that one holder may have, held plus booked; 0 means no limit
}

// ProductLimits has the limit of each area, by number. Areas beyond its end have none. The list is replaced, and never modified,
// because snapshots share it.
type ProductLimits []ProductLimit

// Fields implements [fields.Value].
func (l *ProductLimits) Fields(f *fields.Fields) {
	fields.List(f, (*[]ProductLimit)(l), seating.MaxPlanAreas, func(f *fields.Fields, limit *ProductLimit) {
		f.U32(&limit.Product)
		f.U32(&limit.Places)
	})
}

func (l *ProductLimits) of(area uint32) ProductLimit {
	if l == nil || int(area) >= len(*l) {
		return ProductLimit{}
	}
	return (*l)[area]
}

func (l *ProductLimits) placesAmong(seats []uint32, product uint32) (places uint32) {
	for _, code := range placesOnly(seats) {
		area, quantity, _ := SplitCode(code)
		if limit := l.of(area); limit.Places != 0 && limit.Product == product {
			places += quantity
		}
	}
	return places
}

// RefuseProducts returns ErrProductLimit if a holder who gets the places in take, and gives up those in free, would exceed the limit
// of a product. out.Count is then what the holder has of it, and out.Number an AreaCode with one of its areas and the limit. A change
// that adds nothing to a product is always allowed. The caller has ended expired holds. Read-only.
func (e *Event) RefuseProducts(holder []byte, take, free []uint32, out *Outcome) error {
	limits := e.limits.Products
	if limits == nil {
		return nil
	}
	for _, code := range placesOnly(take) {
		area, _, _ := SplitCode(code)
		limit := limits.of(area)
		if limit.Places == 0 {
			continue
		}
		has := e.products[limit.Product].of(holder)
		gain := int(limits.placesAmong(take, limit.Product)) - int(limits.placesAmong(free, limit.Product))
		if gain > 0 && int(has)+gain > int(limit.Places) {
			out.Count = has
			out.Number = AreaCode(area, limit.Places)
			return ErrProductLimit
		}
	}
	return nil
}

// ProductLeft returns how many more places of an area the limit of its product allows a holder. The result is negative for a holder
// who is over the limit, and math.MaxInt without a limit. Read-only.
func (e *Event) ProductLeft(holder []byte, area uint32) int {
	return e.productLeft(area, func(counts *holderCounts) uint32 { return counts.of(holder) })
}

// ProductLeftByHash is ProductLeft for the holders whose hash is id. Like SeatsByHash, it counts as a write.
func (e *Event) ProductLeftByHash(hash func(holder []byte) [16]byte, id [16]byte, area uint32) int {
	return e.productLeft(area, func(counts *holderCounts) uint32 { return counts.ofHash(hash, id) })
}

func (e *Event) productLeft(area uint32, has func(*holderCounts) uint32) int {
	limit := e.limits.Products.of(area)
	if limit.Places == 0 {
		return math.MaxInt
	}
	return int(limit.Places) - int(has(e.products[limit.Product]))
}

// productCounts may lack a product that nobody has taken.
type productCounts map[uint32]*holderCounts

func (p *productCounts) add(limits *ProductLimits, holder []byte, sign int, seats []uint32) {
	for _, code := range placesOnly(seats) {
		area, quantity, _ := SplitCode(code)
		limit := limits.of(area)
		if limit.Places == 0 {
			continue
		}
		if *p == nil {
			*p = make(productCounts)
		}
		if (*p)[limit.Product] == nil {
			(*p)[limit.Product] = new(holderCounts)
		}
		(*p)[limit.Product].add(holder, sign*int(quantity))
	}
}

func (e *Event) countProducts() (counts productCounts) {
	if e.limits.Products == nil {
		return nil
	}
	for holder, seats := range e.holdings() {
		counts.add(e.limits.Products, holder, countUp, seats)
	}
	return counts
}

// countsAlike reports whether other limits count the event's taken places for the same products, which saves a scan of the bookings.
func (e *Event) countsAlike(other *ProductLimits) bool {
	for i := range e.areas {
		before := e.limits.Products.of(uint32(i))
		after := other.of(uint32(i))
		alike := before.Product == after.Product && (before.Places == 0) == (after.Places == 0)
		if !alike && e.areas[i].held+e.areas[i].booked > 0 {
			return false
		}
	}
	return true
}
