package bookinglist

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// These are the engine's limits, with lengths in bytes. Excess text is cut, so that the order can still be imported.
const (
	maxFields = 50
	maxKey    = 64
	maxValue  = 512
	maxType   = 64
)

// personal returns a line's first text for a field. It skips "Info Requested", which Eventbrite writes where a buyer has entered
// nothing.
func (r *reader) personal(row spreadsheet.Row, field int) string {
	for _, at := range r.All(field) {
		if cell := row.Cell(at); cell != "" && !strings.EqualFold(cell, "Info Requested") {
			return spreadsheet.UnescapeFormula(cell)
		}
	}
	return ""
}

func (r *reader) name(row spreadsheet.Row) string {
	name := r.personal(row, colName)
	first := r.personal(row, colFirstName)
	last := r.personal(row, colLastName)

	// A weak header, such as "Buyer name", gives the buyer's name, which only stands in for the attendee's.
	isBuyerColumn := func(field int) bool { return r.Has(field) && r.Columns[r.At(field)].Weak }
	if name == "" {
		return strings.TrimSpace(first + " " + last)
	}
	if first+last != "" && isBuyerColumn(colName) && !isBuyerColumn(colFirstName) {
		return strings.TrimSpace(first + " " + last) // the full name is the buyer's, and the split name is the attendee's
	}

	// In a file with the columns "First name" and "Name", the second holds last names, unless something shows that name is complete.
	switch {
	case r.Has(colLastName):
	case isBuyerColumn(colFirstName): // the first name is another person's
	case strings.HasPrefix(name, first+" "), strings.HasSuffix(name, " "+first):
	default:
		return strings.TrimSpace(first + " " + name)
	}
	return strings.Clone(name)
}

// addBuyer adds the buyer's details. An order's later lines may omit what its first line says.
func (r *reader) addBuyer(row spreadsheet.Row, b *draft) error {
	for _, detail := range []struct {
		field int
		to    *string
	}{{colHolder, &b.HolderID}, {colEmail, &b.Email}, {colBuyerName, &b.BuyerName}, {colPayment, &b.PaymentID}} {
		text := r.personal(row, detail.field)
		switch {
		case text == "" || text == *detail.to:
		case *detail.to == "":
			*detail.to = strings.Clone(text)
		case detail.field != colEmail: // attendees may have their own addresses; the first is the buyer's
			return fmt.Errorf("order %s has two values in column %s: %s and %s", b.OrderReference, r.Columns[r.At(detail.field)].Header, *detail.to, text)
		}
	}
	return nil
}

// checkEmail warns of an address that the engine will leave out.
func (r *reader) checkEmail(b *draft) {
	if _, ok := mail.ParseAddress(b.Email); !ok && b.Email != "" {
		r.unmailable.Add(b.row, fmt.Sprintf("%s is not an e-mail address, so order %s is imported without one", spreadsheet.Quote(b.Email), b.OrderReference))
	}
}

// addDate takes the earliest date of an order's lines.
func (r *reader) addDate(row spreadsheet.Row, b *draft, e *event) error {
	text := spreadsheet.WithClock(r.Text(row, colBookedAt), r.Text(row, colBookedTime))
	if text == "" {
		return nil
	}
	t, err := r.dates.Read(text, r.zoneOf(row, e))
	if err != nil {
		return err
	}
	if b.BookedAt.IsZero() || t.Before(b.BookedAt) {
		b.BookedAt = t
	}
	return nil
}

type keptColumn struct {
	at  int
	key string
}

// findKept finds the columns that become metadata: those without a field, statuses, and event titles.
func (r *reader) findKept() {
	used := map[string]int{}
	for at, column := range r.Columns {
		isTitle := column.Field == colEvent && !eventIDForm.MatchString(column.First)
		isKept := column.Extra || column.Field == colStatus || isTitle
		words := strings.Fields(strings.ReplaceAll(column.Header, ":", ""))
		key := spreadsheet.Clip(strings.Join(words, " "), maxKey-4) // leaves room for the number that tells equal keys apart
		if key != "" && isKept {
			used[key]++
			if used[key] > 1 {
				key = fmt.Sprint(key, " ", used[key])
			}
			r.kept = append(r.kept, keptColumn{at, key})
		}
	}
}

func (r *reader) addKept(row spreadsheet.Row, b *draft) error {
	if text := r.Text(row, colJSON); text != "" && !b.hasJSON {
		var all map[string]any
		decoder := json.NewDecoder(bytes.NewReader([]byte(text)))
		decoder.UseNumber()
		if decoder.Decode(&all) != nil || all == nil {
			return fmt.Errorf("the metadata %s is not a JSON object", spreadsheet.Quote(text))
		}
		maps.Copy(all, b.Metadata)
		b.Metadata = all
		b.hasJSON = true
	}

	// If the lines of an order differ, the first value stays.
	for _, column := range r.kept {
		text := spreadsheet.UnescapeFormula(row.Cell(column.at))
		first, has := b.Metadata[column.key]
		if !has {
			r.addMetadata(b, column.key, text)
			continue
		}
		canCompare := text != "" && len(text) <= maxValue // a longer text would differ from its own stored copy, which is cut
		if canCompare && first != text && !slices.Contains(r.differ, column.key) {
			r.differ = append(r.differ, column.key)
			r.firstDiffer = cmp.Or(r.firstDiffer, row.Number)
		}
	}
	return nil
}

func (r *reader) addMetadata(b *draft, key, text string) {
	switch {
	case text == "":
	case len(b.Metadata) >= maxFields:
		r.cut.Add(b.row, fmt.Sprintf("a booking has at most %d fields of metadata, so %s was left out", maxFields, spreadsheet.Quote(key)))
	default:
		if len(text) > maxValue {
			r.cut.Add(b.row, fmt.Sprintf("%s was cut to %d bytes", spreadsheet.Quote(key), maxValue))
		}
		if b.Metadata == nil {
			b.Metadata = make(map[string]any)
		}
		b.Metadata[key] = spreadsheet.Clip(text, maxValue)
	}
}
