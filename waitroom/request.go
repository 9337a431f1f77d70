package waitroom

import (
	"encoding/binary"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
)

// Request says which seats to hold when a waiting buyer's turn comes. The zero value is no request.
type Request struct {
	Quantity              uint8 // how many places, including Accessible and Companion
	Accessible, Companion uint8
	Apart                 bool             // whether the seats may be apart
	Categories            [MaxRanked]uint8 // numbers in the room's Names, the preferred one first; 0 ends the list; none means any
	Types                 [MaxTypes]TypeCount
	HasMaxPrice           bool
	MaxPrice              int64 // for each ticket, in minor units of the currency
}

// TypeCount says how many tickets are of one ticket type. Type is a number in the room's Names, and 0 ends a list.
type TypeCount struct{ Type, Count uint8 }

// Limits of a request, which follow from its bits.
const (
	MaxQuantity      = 15
	MaxSpecialSeats  = 7 // accessible seats, and companion seats
	MaxRanked        = 4 // categories in one request
	MaxTypes         = 3 // ticket types in one request
	MaxCategoryNames = 63
	MaxTypeNames     = 15
)

// PackedRequest is a Request as logs and snapshots store it. Each ticket has its own, so no buyer can fill a shared table. It
// consists of two little-endian numbers, whose bits are:
//
//	head  0–3 quantity, 4–6 accessible, 7–9 companion, 10 apart, 11–15 the low 5 bits of the price
//	rest  0–23 four categories, 24–47 three types with their counts, 48–63 the other bits of the price
type PackedRequest [10]byte

const (
	accessibleShift = 4
	companionShift  = 7
	apartShift      = 10
	lowPriceShift   = 11
	lowPriceBits    = 5

	categoryBits   = 6
	typesShift     = 24
	typeCountBits  = 8
	countShift     = 4 // within the bits of a TypeCount
	highPriceShift = 48
)

// Pack packs a request, which must be within the limits. It may round a high MaxPrice down.
func (q *Request) Pack() PackedRequest {
	var price uint64
	if q.HasMaxPrice {
		price = packPrice(q.MaxPrice)
	}

	head := uint16(q.Quantity)
	head |= uint16(q.Accessible) << accessibleShift
	head |= uint16(q.Companion) << companionShift
	head |= uint16(fields.Pack(q.Apart)) << apartShift
	head |= uint16(price << lowPriceShift)

	rest := price >> lowPriceBits << highPriceShift
	for i, category := range q.Categories {
		rest |= uint64(category) << (categoryBits * i)
	}
	for i, t := range q.Types {
		rest |= uint64(t.Type|t.Count<<countShift) << (typesShift + typeCountBits*i)
	}
	return packed(head, rest)
}

// Unpack reverses Pack. It accepts any bytes, so whoever uses the numbers must check their ranges.
func (p *PackedRequest) Unpack() Request {
	head := p.head()
	rest := p.rest()
	q := Request{
		Quantity:   uint8(p.Quantity()),
		Accessible: uint8(head >> accessibleShift & MaxSpecialSeats),
		Companion:  uint8(head >> companionShift & MaxSpecialSeats),
		Apart:      head>>apartShift&1 != 0,
	}
	for i := range q.Categories {
		q.Categories[i] = uint8(rest >> (categoryBits * i) & MaxCategoryNames)
	}
	for i := range q.Types {
		both := uint8(rest >> (typesShift + typeCountBits*i))
		q.Types[i] = TypeCount{Type: both & MaxTypeNames, Count: both >> countShift}
	}
	q.MaxPrice, q.HasMaxPrice = unpackPrice(rest>>highPriceShift<<lowPriceBits | uint64(head>>lowPriceShift))
	return q
}

// A packed price is a decimal floating-point number: the low bits hold the exponent, and the others hold 1 + the mantissa. That leaves
// 0 to mean that there is no maximum price.
const (
	exponentBits   = 3
	maxExponent    = 1<<exponentBits - 1
	maxPriceDigits = 1<<18 - 2 // the largest mantissa
)

// packPrice rounds a price above maxPriceDigits down, and keeps at least five digits.
func packPrice(price int64) uint64 {
	digits := uint64(price)
	exponent := uint64(0)
	for digits > maxPriceDigits && exponent < maxExponent {
		digits /= 10
		exponent++
	}
	return (min(digits, maxPriceDigits)+1)<<exponentBits | exponent
}

func unpackPrice(bits uint64) (price int64, ok bool) {
	if bits>>exponentBits == 0 {
		return 0, false
	}
	price = int64(bits>>exponentBits - 1)
	for range bits & maxExponent {
		price *= 10
	}
	return price, true
}

// Quantity returns Request.Quantity without unpacking the rest. It returns 0 if there is no request.
func (p *PackedRequest) Quantity() uint32 { return uint32(p[0] & MaxQuantity) }

func packed(head uint16, rest uint64) (p PackedRequest) {
	binary.LittleEndian.PutUint16(p[:], head)
	binary.LittleEndian.PutUint64(p[2:], rest)
	return p
}

func (p *PackedRequest) head() uint16 { return binary.LittleEndian.Uint16(p[:]) }

func (p *PackedRequest) rest() uint64 { return binary.LittleEndian.Uint64(p[2:]) }

func requestSum(n uint32, q *PackedRequest) uint64 {
	if q.Quantity() == 0 {
		return 0
	}
	return frame.Mix(uint64(n)<<16|uint64(q.head()), q.rest()^frame.K3)
}

// Names numbers the categories and ticket types of a room's events, from 1, so that a request means the same at each event. A name is
// stored as its hash. The lists only grow, and are copied when they do, because snapshots share them.
type Names struct{ Categories, Types []uint64 }

// With returns the names together with those in more, as far as the limits allow.
func (n Names) With(more Names) Names {
	with := func(list, more []uint64, limit int) []uint64 {
		for _, name := range more {
			if len(list) < limit && !slices.Contains(list, name) {
				list = append(slices.Clip(list), name)
			}
		}
		return list
	}
	return Names{with(n.Categories, more.Categories, MaxCategoryNames), with(n.Types, more.Types, MaxTypeNames)}
}

// Category returns the hash of the category with a number, or 0 if there is none.
func (n *Names) Category(number uint8) uint64 { return numbered(n.Categories, number) }

// Type returns the hash of the ticket type with a number, or 0 if there is none.
func (n *Names) Type(number uint8) uint64 { return numbered(n.Types, number) }

func numbered(names []uint64, number uint8) uint64 {
	if number == 0 || int(number) > len(names) {
		return 0
	}
	return names[number-1]
}

// Len returns the number of all names.
func (n *Names) Len() int { return len(n.Categories) + len(n.Types) }

// Fields implements fields.Value.
func (n *Names) Fields(f *fields.Fields) {
	fields.List(f, &n.Categories, MaxCategoryNames, (*fields.Fields).U64)
	fields.List(f, &n.Types, MaxTypeNames, (*fields.Fields).U64)
}
