package billing

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// OrderDetails has the same fields as engine.OrderDetails.
type OrderDetails struct {
	OrderReference string
	Names          map[string]string
	Email          string
	Metadata       map[string]any
	BuyerName      string
	AcceptedTerms  []string
	Language       string
}

func (d *OrderDetails) IsZero() bool {
	hasNoTexts := d.OrderReference == "" && d.Email == "" && d.BuyerName == "" && d.Language == ""
	hasNoLists := len(d.Names) == 0 && len(d.Metadata) == 0 && len(d.AcceptedTerms) == 0
	return hasNoTexts && hasNoLists
}

func (d *OrderDetails) WithoutNames() *OrderDetails {
	rest := *d
	rest.Names = nil
	return &rest
}

// ConvertOrder returns the details in their form in the log. Empty names, and metadata without a value, remove what is there. If
// the address is new, the caller must pass it to input.CheckRecipient.
func ConvertOrder(ctx context.Context, c *catalog.Catalog, details *OrderDetails, seats []OrderSeats) (order boxoffice.Order, err error) {
	order.Reference, err = orderText("order_reference", details.OrderReference, boxoffice.MaxOrderReference)
	if err != nil {
		return order, err
	}
	order.Email, err = StoredEmail(details.Email)
	if err != nil {
		return order, err
	}
	order.BuyerName, err = orderText("buyer_name", details.BuyerName, boxoffice.MaxOrderName)
	if err != nil {
		return order, err
	}
	order.Language, err = input.Language(details.Language)
	if err != nil {
		return order, err
	}
	order.Terms, err = acceptedTerms(details.AcceptedTerms)
	if err != nil {
		return order, err
	}
	order.Names, err = seatNames(ctx, c, details.Names, seats)
	if err != nil {
		return order, err
	}

	// The keys are sorted so that equal requests give equal orders.
	if len(details.Metadata) > boxoffice.MaxOrderFields {
		return order, input.Invalid("metadata", "has %d fields, at most %d are allowed", len(details.Metadata), boxoffice.MaxOrderFields)
	}
	for _, k := range input.SortedKeys(details.Metadata) {
		f, err := metadataField(k, details.Metadata[k])
		if err != nil {
			return order, err
		}
		order.Free = append(order.Free, f)
	}
	if !order.Fits() {
		return order, ErrOrderTooLarge
	}
	return order, nil
}

// OrderSeats are the places of a hold or a booking in one of its events.
type OrderSeats struct {
	EventID string
	SeatIDs []string
	Areas   map[string]int // how many places, by area id
	// Keys replaces the fields above for a booking, whose tickets may have changed. It maps each ticket's id, and also its seat's id
	// or its PlaceInArea, to its boxoffice.Ticket.Key.
	Keys map[string]uint32
}

// PlaceInArea returns how requests name the nth place that a hold or a booking has in an area, from 1.
func PlaceInArea(areaID string, n int) string { return areaID + "#" + strconv.Itoa(n) }

// key returns the key under which the name on a place is stored.
func (s *OrderSeats) key(ctx context.Context, c *catalog.Catalog, id string) (key uint32, ok bool, err error) {
	if s.EventID == "" { // a booking lists its keys
		key, ok = s.Keys[id]
		return key, ok, nil
	}
	hashAt := strings.LastIndexByte(id, '#')
	isSeat := slices.Contains(s.SeatIDs, id)
	if !isSeat && hashAt < 0 {
		return 0, false, nil
	}
	event, err := c.Event(ctx, s.EventID)
	if err != nil {
		return 0, false, err
	}
	if isSeat {
		key, ok = event.Chart.Find(id)
		return key, ok, nil
	}

	areaID := id[:hashAt]
	n, _ := strconv.Atoi(id[hashAt+1:])
	area, isArea := event.Chart.FindArea(areaID)
	isHeld := n >= 1 && n <= s.Areas[areaID]
	isCanonical := id == PlaceInArea(areaID, n)
	return inventory.AreaCode(uint32(area), uint32(n)), isArea && isHeld && isCanonical, nil
}

func Email(text string) (string, error) {
	email, err := StoredEmail(text)
	if err != nil {
		return "", err
	}
	return email, input.CheckRecipient("email", email)
}

// StoredEmail normalizes an address that may already be stored. It is more lenient than Email, because earlier releases accepted some
// addresses to which no mail can be sent. The error does not quote the text, because a rejection can be stored as the response to an
// idempotency key, where no erasure would find it.
func StoredEmail(text string) (string, error) {
	email, err := orderText("email", text, boxoffice.MaxOrderEmail)
	user, host, _ := strings.Cut(email, "@")
	isMalformed := user == "" || host == "" || strings.Contains(email, " ")
	if email != "" && isMalformed {
		return "", input.Refused(invalid.NotAnEmail, "email", "is not an e-mail address, such as ann@example.org")
	}
	return email, err
}

var ErrOrderTooLarge = input.Invalid("metadata", "the booking would have more than %d fields, or with its names more than %d KB", boxoffice.MaxOrderFields, boxoffice.MaxOrder>>10)

func orderText(field, v string, limit int) (string, error) {
	v = input.NFC(v)
	if hasOddSpace(v) {
		v = strings.Join(strings.Fields(v), " ")
	}
	if !input.Printable(v, limit) {
		return "", input.Invalid(field, "is longer than %d bytes, or has characters that cannot be printed", limit)
	}
	return v, nil
}

func hasOddSpace(v string) bool {
	last := ' '
	for _, r := range v {
		isSingleSpace := r == ' ' && last != ' '
		if unicode.IsSpace(r) && !isSingleSpace {
			return true
		}
		last = r
	}
	return strings.HasSuffix(v, " ")
}

// seatNames converts names to their stored form. If several events have a seat with one id, each gets the name.
func seatNames(ctx context.Context, c *catalog.Catalog, names map[string]string, seats []OrderSeats) (list []boxoffice.SeatName, err error) {
	list = slices.Grow(list, len(names))
	for _, id := range input.SortedKeys(names) {
		name, err := orderText("names."+id, names[id], boxoffice.MaxOrderName)
		if err != nil {
			return nil, err
		}
		known := false
		for part := range seats {
			key, ok, err := seats[part].key(ctx, c, id)
			if err != nil {
				return nil, err
			}
			if ok {
				list = append(list, boxoffice.SeatName{Part: uint32(part), Seat: key, Name: name})
				known = true
			}
		}
		if !known {
			return nil, input.Invalid("names."+id, "is not one of the seats or tickets. For a place in an area, write its number after the area's id, as in pit#2")
		}
	}
	slices.SortStableFunc(list, boxoffice.CompareSeats)
	return list, nil
}

func metadataField(key string, v any) (f boxoffice.OrderField, err error) {
	field := "metadata." + key
	f.Key, err = orderText(field, key, boxoffice.MaxOrderKey)
	if err != nil {
		return f, err
	}
	if f.Key != key || key == "" || strings.Contains(key, ":") {
		return f, input.Invalid(field, "has a key that is empty, has a colon, or has leading, trailing or repeated spaces")
	}
	switch v := v.(type) {
	case nil:
		return f, nil
	case string:
		f.Kind = boxoffice.FreeText
		f.Value = input.NFC(v)
	default:
		text, err := json.Marshal(v)
		const otherValues = `{["n` // the first characters of an object, an array, a string and null
		if err != nil || len(text) == 0 || strings.ContainsAny(string(text[:1]), otherValues) {
			return f, input.Invalid(field, "must be a string, a number or a boolean")
		}
		f.Kind = boxoffice.FreeJSON
		f.Value = string(text)
		if OrderOverflows(f.Value) {
			return f, input.Invalid(field, "is a number beyond ±1.8e308, which clients cannot read: send it as a string")
		}
	}
	if len(f.Value) > boxoffice.MaxOrderValue {
		return f, input.Invalid(field, "has %d bytes, at most %d are allowed", len(f.Value), boxoffice.MaxOrderValue)
	}
	return f, nil
}

// OrderOverflows reports whether a JSON value is a number that no float64 holds. One such number makes a client in Go fail on
// the whole response.
func OrderOverflows(value string) bool {
	_, err := strconv.ParseFloat(value, 64)
	return errors.Is(err, strconv.ErrRange)
}

// OrderFingerprint returns the text that stands for an order in a fingerprint. Fingerprints are in the log, so it never changes. It
// leaves out the language, which a buyer may switch between two attempts.
func OrderFingerprint(o *boxoffice.Order) string {
	// The format is {REFERENCE EMAIL [{PART SEAT NAME} ...] [{KEY KIND VALUE} ...]}. The buyer's name and the terms follow only if
	// set.
	b := make([]byte, 0, 256)
	add := func(texts ...string) {
		for _, s := range texts {
			b = append(b, s...)
		}
	}
	add("{", o.Reference, " ", o.Email, " [")
	for _, n := range o.Names {
		add("{", strconv.FormatUint(uint64(n.Part), 10), " ", strconv.FormatUint(uint64(n.Seat), 10), " ", n.Name, "} ")
	}
	b = bytes.TrimSuffix(b, []byte(" "))
	add("] [")
	for _, f := range o.Free {
		add("{", f.Key, " ", strconv.Itoa(int(f.Kind)), " ", f.Value, "} ")
	}
	b = bytes.TrimSuffix(b, []byte(" "))
	add("]}")
	if o.BuyerName != "" || len(o.Terms) > 0 {
		add("\n", o.BuyerName, "\n", strings.Join(o.Terms, "\n")) // none of them has a line break
	}
	return string(b)
}

// AppendOrderAsSent appends an order to a fingerprint's fields, with names keyed by seat id, as in the request, in place of o.Names.
func AppendOrderAsSent(fields []string, o boxoffice.Order, names map[string]string) []string {
	o.Names = nil
	fields = append(fields, OrderFingerprint(&o))
	for _, id := range input.SortedKeys(names) {
		fields = append(fields, id, names[id])
	}
	return fields
}

// OrderQuery normalizes a search for orders. metadata is KEY:VALUE.
func OrderQuery(reference, email, name, metadata string) (o boxoffice.OrderQuery, err error) {
	o = boxoffice.OrderQuery{Reference: input.NFC(reference), Email: input.NFC(email), Name: input.NFC(name)}
	for _, f := range [][2]string{{"order_reference", o.Reference}, {"email", o.Email}, {"name", o.Name}} {
		if f[1] != "" && strings.TrimSpace(f[1]) == "" {
			return o, input.Invalid(f[0], "has only white space")
		}
	}
	if metadata != "" {
		var ok bool
		o.Key, o.Value, ok = strings.Cut(input.NFC(metadata), ":")
		if !ok || o.Key == "" {
			return o, input.Invalid("metadata", "%q is not a key and a value with a colon between them, such as crm_id:4711", metadata)
		}
	}
	return o, nil
}

func setName(o *boxoffice.Order, field string, n boxoffice.SeatName) (err error) {
	n.Name, err = orderText(field, n.Name, boxoffice.MaxOrderName)
	if err != nil || n.Name == "" {
		return err
	}
	if i, known := slices.BinarySearchFunc(o.Names, n, boxoffice.CompareSeats); known {
		o.Names[i] = n
	} else {
		o.Names = slices.Insert(o.Names, i, n)
	}
	if !o.Fits() {
		return ErrOrderTooLarge
	}
	return nil
}
