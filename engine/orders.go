package engine

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// OrderDetails is what a shop stores with a booking, for itself. Usher only stores it, and finds bookings by it. Blanks at
// the ends of texts are removed.
type OrderDetails struct {
	OrderReference string            `json:"order_reference,omitempty"` // the shop's own number, up to 128 bytes; several bookings may have the same
	Names          map[string]string `json:"names,omitempty"`           // who will use the seats, by seat_id; up to 128 bytes each
	Email          string            `json:"email,omitempty"`           // up to 254 bytes
	Metadata       map[string]any    `json:"metadata,omitempty"`        // up to 50 texts, numbers and bools, with keys of up to 64 bytes and values of up to 512
}

func (d *OrderDetails) isZero() bool {
	return d.OrderReference == "" && d.Email == "" && len(d.Names) == 0 && len(d.Metadata) == 0
}

// orderSeats has the seats that an order can name: of a hold or a booking, for each of its events.
type orderSeats []HoldItem

func seatsToName(eventID string, seatIDs []string, items []HoldItem) orderSeats {
	if len(items) > 0 {
		return items
	}
	return orderSeats{{EventID: eventID, SeatIDs: seatIDs}}
}

// order converts the details to their form in the log. Empty names, and metadata without a value, remove what is there.
func (e *Engine) order(ctx context.Context, d *OrderDetails, seats orderSeats) (o boxoffice.Order, err error) {
	if o.Reference, err = orderText("order_reference", d.OrderReference, boxoffice.MaxOrderReference); err != nil {
		return o, err
	}
	if o.Email, err = orderText("email", d.Email, boxoffice.MaxOrderEmail); err != nil {
		return o, err
	}
	if user, host, _ := strings.Cut(o.Email, "@"); o.Email != "" && (user == "" || host == "" || strings.Contains(o.Email, " ")) {
		return o, &InvalidError{"email", fmt.Sprintf("%q is not an e-mail address, such as ann@example.org", o.Email)}
	}
	if o.Names, err = e.seatNames(ctx, d.Names, seats); err != nil {
		return o, err
	}
	if len(d.Metadata) > boxoffice.MaxOrderFields {
		return o, &InvalidError{"metadata", fmt.Sprintf("has %d fields, at most %d are possible", len(d.Metadata), boxoffice.MaxOrderFields)}
	}
	for _, k := range sortedKeys(d.Metadata) {
		f, err := freeField(k, d.Metadata[k])
		if err != nil {
			return o, err
		}
		o.Free = append(o.Free, f)
	}
	if !o.Fits() {
		return o, errOrderSize
	}
	return o, nil
}

// errOrderSize means that a booking would have more names or free fields than fit.
var errOrderSize = &InvalidError{"metadata", fmt.Sprintf("the booking would have more than %d fields, or with its names more than %d KB", boxoffice.MaxOrderFields, boxoffice.MaxOrder>>10)}

// orderText returns a text as it is stored.
func orderText(field, v string, limit int) (string, error) {
	if v = normalFormC(v); hasOddSpace(v) {
		v = strings.Join(strings.Fields(v), " ")
	}
	if !printable(v, limit) {
		return "", &InvalidError{field, fmt.Sprintf("is longer than %d bytes, or has characters that cannot be printed", limit)}
	}
	return v, nil
}

// hasOddSpace reports whether a text has any white space other than single spaces between words.
func hasOddSpace(v string) bool {
	last := ' '
	for _, r := range v {
		if unicode.IsSpace(r) && (r != ' ' || last == ' ') {
			return true
		}
		last = r
	}
	return last == ' ' && v != ""
}

// seatNames finds the seats that are named. Seats of several events can have the same id, and then the same name.
func (e *Engine) seatNames(ctx context.Context, names map[string]string, seats orderSeats) (list []boxoffice.SeatName, err error) {
	list = slices.Grow(list, len(names))
	for _, id := range sortedKeys(names) {
		name, err := orderText("names."+id, names[id], boxoffice.MaxOrderName)
		if err != nil {
			return nil, err
		}
		known := false
		for part, it := range seats {
			if !slices.Contains(it.SeatIDs, id) {
				continue
			}
			ref, err := e.catalogue.event(ctx, it.EventID)
			if err != nil {
				return nil, err
			}
			if seat, ok := ref.chart.Find(id); ok {
				list, known = append(list, boxoffice.SeatName{Part: uint32(part), Seat: seat, Name: name}), true
			}
		}
		if !known {
			return nil, &InvalidError{"names." + id, "is not one of the seats"}
		}
	}
	slices.SortFunc(list, boxoffice.CompareSeats)
	return list, nil
}

// freeField converts a field of the metadata. Without a value it is to be removed.
func freeField(key string, v any) (f boxoffice.OrderField, err error) {
	field := "metadata." + key
	if f.Key, err = orderText(field, key, boxoffice.MaxOrderKey); err != nil {
		return f, err
	}
	if f.Key != key || key == "" || strings.Contains(key, ":") {
		return f, &InvalidError{field, "has a key that is empty, has a colon, or has blanks at its ends or in a row"}
	}
	switch v := v.(type) {
	case nil:
		return f, nil
	case string:
		f.Kind, f.Value = boxoffice.FreeText, normalFormC(v)
	default:
		text, err := json.Marshal(v)
		if err != nil || len(text) == 0 || strings.ContainsAny(string(text[:1]), `{["n`) {
			return f, &InvalidError{field, "is not a text, a number, true or false"}
		}
		f.Kind, f.Value = boxoffice.FreeJSON, string(text)
	}
	if len(f.Value) > boxoffice.MaxOrderValue {
		return f, &InvalidError{field, fmt.Sprintf("has %d bytes, at most %d are possible", len(f.Value), boxoffice.MaxOrderValue)}
	}
	return f, nil
}

// orderOfHold is order for the booking that a hold will become.
func (e *Engine) orderOfHold(ctx context.Context, ref *eventRef, n uint32, d *OrderDetails) (boxoffice.Order, error) {
	if d.isZero() {
		return boxoffice.Order{}, nil
	}
	seats, err := e.seatsOfHold(ctx, ref, n)
	if err != nil {
		return boxoffice.Order{}, err
	}
	return e.order(ctx, d, seats)
}

// seatsOfHold returns the seats that a hold's order can name. They never change, so any replica that has the hold will do.
func (e *Engine) seatsOfHold(ctx context.Context, ref *eventRef, n uint32) (orderSeats, error) {
	var info inventory.HoldInfo
	var found bool
	if err := e.replicas.Reader(ref.group).View(func(s *shard.State) { info, found = s.Event(ref.no).HoldInfo(n) }); err != nil {
		return nil, err
	}
	if found && info.Bundle == 0 {
		ids, _ := ref.places(info.Seats)
		return seatsToName(ref.id, ids, nil), nil
	}
	h, _, err := e.readHold(ctx, ref, n)
	return seatsToName(h.EventID, h.SeatIDs, h.Items), err
}

// addOrder adds to a booking what its shop has stored with it. Names of seats that the booking no longer has are left out.
func (e *Engine) addOrder(ctx context.Context, b *Booking, o *boxoffice.OrderInfo) error {
	b.OrderReference, b.Email = o.Reference, o.Email
	if b.Imported = o.Imported; o.Imported {
		b.BookedAt = unixMilli(o.BookedAt)
	}
	seats := seatsToName(b.EventID, b.SeatIDs, b.Items)
	for _, n := range o.Names {
		if int(n.Part) >= len(seats) {
			continue
		}
		it := &seats[n.Part]
		ref, err := e.catalogue.event(ctx, it.EventID)
		if err != nil {
			return err
		}
		if id := ref.chart.Seat(n.Seat).SeatID; slices.Contains(it.SeatIDs, id) {
			if b.Names == nil {
				b.Names = make(map[string]string)
			}
			b.Names[id] = n.Name
			for i := range b.Tickets {
				if t := &b.Tickets[i]; t.EventID == it.EventID && t.SeatID == id {
					t.Name = n.Name
				}
			}
		}
	}
	for _, f := range o.Free {
		if b.Metadata == nil {
			b.Metadata = make(map[string]any)
		}
		switch {
		case f.Kind == boxoffice.FreeText:
			b.Metadata[f.Key] = f.Value
		case f.Value == "true", f.Value == "false":
			b.Metadata[f.Key] = f.Value == "true"
		default:
			b.Metadata[f.Key] = json.Number(f.Value)
		}
	}
	return nil
}

// BookingChange corrects what a shop has stored with a booking. What is nil or absent stays.
type BookingChange struct {
	BookingID      string
	OrderReference *string           // empty: remove it
	Email          *string           // likewise
	Names          map[string]string // by seat_id; an empty name is removed
	NoNames        bool              // remove all names that are there before
	Metadata       map[string]any    // a field with the value nil is removed
	NoMetadata     bool              // remove all fields that are there before
	IdempotencyKey string
}

// ChangeBooking corrects what a shop has stored with a booking. The feed then shows the booking as changed. Errors:
// ErrUnknownBooking, *InvalidError, those of idempotency keys, and those of consensus.
func (e *Engine) ChangeBooking(ctx context.Context, r BookingChange) (Booking, error) {
	if err := e.check(ctx); err != nil {
		return Booking{}, err
	}
	ref, n, err := e.catalogue.find(ctx, publicid.Booking, r.BookingID, ErrUnknownBooking)
	if err != nil {
		return Booking{}, err
	}
	b, err := e.readBooking(ctx, ref, n, false)
	if err != nil {
		return Booking{}, err
	}
	cmd := &boxoffice.ChangeOrder{Event: ref.no, Booking: n}
	d := OrderDetails{Names: r.Names, Metadata: r.Metadata}
	c := &cmd.Change
	if c.SetReference = r.OrderReference != nil; c.SetReference {
		d.OrderReference = *r.OrderReference
	}
	if c.SetEmail = r.Email != nil; c.SetEmail {
		d.Email = *r.Email
	}
	c.NoNames, c.NoFree = r.NoNames, r.NoMetadata
	if c.Order, err = e.order(ctx, &d, seatsToName(b.EventID, b.SeatIDs, b.Items)); err != nil {
		return Booking{}, err
	}
	said, err := json.Marshal(r)
	if err != nil {
		return Booking{}, err
	}
	if cmd.Key, err = officeKey(ctx, "change order", ref, r.IdempotencyKey, string(said)); err != nil {
		return Booking{}, err
	}
	res, err := e.changeInOffice(ctx, ref, "changes of bookings", cmd)
	if errors.Is(err, inventory.ErrBadRequest) {
		err = errOrderSize
	}
	if err != nil {
		return Booking{}, err
	}
	if b, err = e.readBooking(ctx, ref, n, false); err != nil {
		return Booking{}, replicas.Applied(err)
	}
	b.Version = res.Version
	return b, nil
}

// orderQuery returns what the query asks of orders. Metadata is KEY:VALUE.
func (q *BookingQuery) orderQuery() (o boxoffice.OrderQuery, err error) {
	o = boxoffice.OrderQuery{Reference: normalFormC(q.OrderReference), Email: normalFormC(q.Email), Name: normalFormC(q.Name)}
	for field, v := range map[string]string{"order_reference": o.Reference, "email": o.Email, "name": o.Name} {
		if v != "" && strings.TrimSpace(v) == "" {
			err = errors.Join(err, &InvalidError{field, "is blank"})
		}
	}
	if q.Metadata != "" {
		var ok bool
		if o.Key, o.Value, ok = strings.Cut(normalFormC(q.Metadata), ":"); !ok || o.Key == "" {
			err = &InvalidError{"metadata", fmt.Sprintf("%q is not a key and a value with a colon between them, such as crm_id:4711", q.Metadata)}
		}
	}
	return o, err
}
