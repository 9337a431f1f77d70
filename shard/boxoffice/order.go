package boxoffice

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/seating"
)

// Limits of an order, in bytes of UTF-8.
const (
	MaxOrderReference = 128
	MaxOrderEmail     = 254
	MaxOrderName      = 128
	MaxOrderFields    = 50  // metadata fields
	MaxOrderKey       = 64  // of a metadata field
	MaxOrderValue     = 512 // of a metadata field
	MaxTermsURL       = 512
	MaxLanguage       = 35
	// MaxOrder limits the total size of an order's names on tickets, metadata fields and terms.
	MaxOrder = 32 << 10
)

// Order is what a shop stores with a booking, for itself.
type Order struct {
	Reference string // the shop's own number
	Email     string
	Names     []SeatName   // sorted by Part and Seat
	Free      []OrderField // metadata, sorted by Key

	// The remaining fields were added later, and are encoded last: see listLater.

	BuyerName string
	Terms     []string // URLs of the terms and conditions that the buyer has accepted, ascending
	TermsAt   int64    // when the log got them, unix ms; 0 in a command

	Language string // of the buyer's mail, as a BCP 47 tag; encoded after the fields of listLater
}

// SeatName is the name of the person who will use a ticket.
type SeatName struct {
	Part uint32 // the index of the ticket's event in a bundle
	Seat uint32 // the ticket's Key, which for a seat sold directly is its number
	Name string // in an OrderChange, an empty name removes the entry
}

// OrderField is a metadata field.
type OrderField struct {
	Key   string
	Kind  FreeKind
	Value string // a text, or JSON
}

// FreeKind says what the value of a metadata field is.
type FreeKind uint8

// The kinds of metadata fields. The numbers are in the log and never change.
const (
	FreeNone FreeKind = 0 // in a change: remove the field
	FreeText FreeKind = 1
	FreeJSON FreeKind = 2 // JSON of a number or a bool
)

func (r *Order) list(f *fields.Fields) {
	f.Text(&r.Reference, MaxOrderReference)
	f.Text(&r.Email, MaxOrderEmail)
	fields.List(f, &r.Names, seating.MaxSeatsPerHold, func(f *fields.Fields, n *SeatName) {
		f.U32(&n.Part)
		f.U32(&n.Seat)
		f.Text(&n.Name, MaxOrderName)
	})
	fields.List(f, &r.Free, MaxOrderFields, func(f *fields.Fields, d *OrderField) {
		f.Text(&d.Key, MaxOrderKey)
		fields.Enum(f, &d.Kind, FreeJSON)
		f.Text(&d.Value, MaxOrderValue)
	})
}

// listLater covers the fields that need shard.CheckoutVersion. New fields must come last, and list is called in the middle of
// commands and records.
func (r *Order) listLater(f *fields.Fields) {
	f.Text(&r.BuyerName, MaxOrderName)
	fields.List(f, &r.Terms, shard.MaxItems, func(f *fields.Fields, address *string) { f.Text(address, MaxTermsURL) })
	f.I64(&r.TermsAt)
}

// NameOn returns the name on a ticket in a part of the booking, or "".
func (r *Order) NameOn(part int, key uint32) string {
	if i, ok := slices.BinarySearchFunc(r.Names, SeatName{Part: uint32(part), Seat: key}, CompareSeats); ok {
		return r.Names[i].Name
	}
	return ""
}

// IsZero reports whether the order is empty.
func (r *Order) IsZero() bool {
	return r.Reference == "" && len(r.Terms) == 0 && !r.HasPersonalData()
}

// HasPersonalData reports whether the order has anything that an erasure always removes.
func (r *Order) HasPersonalData() bool {
	return r.Email != "" || r.BuyerName != "" || r.Language != "" || len(r.Names) > 0 || len(r.Free) > 0
}

// erased returns the order without personal data. The terms stay: they belong to the sale, and say nothing about the buyer.
func (r *Order) erased() Order {
	return Order{Reference: r.Reference, Terms: r.Terms, TermsAt: r.TermsAt}
}

func (r *Order) acceptedAt(at int64) Order {
	dated := *r
	dated.TermsAt = 0
	if len(r.Terms) > 0 {
		dated.TermsAt = at
	}
	return dated
}

func (r *Order) equal(s *Order) bool {
	return r.Reference == s.Reference && r.Email == s.Email && slices.Equal(r.Names, s.Names) && slices.Equal(r.Free, s.Free) &&
		r.BuyerName == s.BuyerName && slices.Equal(r.Terms, s.Terms) && r.Language == s.Language
}

func (r *Order) keepsAllOf(was *Order) bool {
	keeps := func(old, current string) bool { return old == "" || old == current }
	keepsTexts := keeps(was.Reference, r.Reference) && keeps(was.Email, r.Email) && keeps(was.BuyerName, r.BuyerName)
	losesName := slices.ContainsFunc(was.Names, func(n SeatName) bool { return r.NameOn(int(n.Part), n.Seat) != n.Name })
	losesMetadata := slices.ContainsFunc(was.Free, func(d OrderField) bool { return !slices.Contains(r.Free, d) })
	return keepsTexts && !losesName && !losesMetadata
}

// Fits reports whether the order is within its limits.
func (r *Order) Fits() bool {
	return r.size() <= MaxOrder && len(r.Names) <= seating.MaxSeatsPerHold && len(r.Free) <= MaxOrderFields
}

func (r *Order) size() (size int) {
	for _, address := range r.Terms {
		size += len(address)
	}
	for i := range r.Names {
		size += len(r.Names[i].Name)
	}
	for i := range r.Free {
		size += len(r.Free[i].Key) + len(r.Free[i].Value)
	}
	return size
}

// OrderChange is a partial update of an order. It never changes Order.Terms.
type OrderChange struct {
	SetReference, SetEmail bool // whether to replace these fields with the values in Order
	SetBuyerName           bool // likewise; ChangeOrder encodes it, because it was added later
	NoNames, NoFree        bool // remove all existing names or metadata before adding the new ones
	Order                  Order
}

func (c *OrderChange) list(f *fields.Fields) {
	f.Bool(&c.SetReference)
	f.Bool(&c.SetEmail)
	f.Bool(&c.NoNames)
	f.Bool(&c.NoFree)
	c.Order.list(f)
}

func (c *OrderChange) of(r Order) Order {
	if c.SetReference {
		r.Reference = c.Order.Reference
	}
	if c.SetEmail {
		r.Email = c.Order.Email
	}
	if c.SetBuyerName {
		r.BuyerName = c.Order.BuyerName
	}
	if c.NoNames {
		r.Names = nil
	}
	if c.NoFree {
		r.Free = nil
	}
	r.Names = merge(r.Names, c.Order.Names, CompareSeats, func(n SeatName) bool { return n.Name == "" })
	r.Free = merge(r.Free, c.Order.Free, compareKeys, func(d OrderField) bool { return d.Kind == FreeNone })
	return r
}

// CompareSeats orders names by part and seat.
func CompareSeats(a, b SeatName) int {
	return cmp.Or(cmp.Compare(a.Part, b.Part), cmp.Compare(a.Seat, b.Seat))
}

func compareKeys(a, b OrderField) int { return cmp.Compare(a.Key, b.Key) }

func merge[T any](old, changes []T, compare func(a, b T) int, removed func(T) bool) []T {
	list := slices.Clone(old)
	for _, c := range changes {
		at, known := slices.BinarySearchFunc(list, c, compare)
		switch {
		case known && removed(c):
			list = slices.Delete(list, at, at+1)
		case known:
			list[at] = c
		case !removed(c):
			list = slices.Insert(list, at, c)
		}
	}
	if len(list) == 0 {
		return nil
	}
	return list
}
