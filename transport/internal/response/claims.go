package response

import (
	"strconv"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/transport/internal/problem"
)

// This file writes the JSON of the two usual responses to a claim, "granted" and "seats taken", by hand, because encoding/json is
// too slow for them. Helpers such as AppendString first append a literal prefix, and then the value. List elements are each followed
// by a comma, and CloseList turns the last comma into the closing bracket.

// UsualSize is how many bytes are enough for the response to a claim of a few seats, with ticket types and fees.
const UsualSize = 1024

// AppendGranted appends the response to a granted claim. If it holds seats of several events, the fields about one event describe
// the first item. FuzzGranted compares it with encoding/json, and fails for a field of Hold or Price that is forgotten here.
func AppendGranted(to []byte, h *engine.Hold) []byte { return appendGranted(to, h, h.Price()) }

func appendGranted(to []byte, h *engine.Hold, price *engine.Price) []byte {
	to = AppendString(to, `{"hold_id":`, h.HoldID)
	to = AppendString(to, `,"event_id":`, h.EventID)
	to = appendPlaces(to, h.SeatIDs, h.Areas)
	to = AppendString(to, `,"holder_id":`, h.HolderID)
	to = AppendString(to, `,"status":`, string(h.Status))
	to = AppendUint(to, `,"fencing_token":`, h.FencingToken)
	to = appendTime(to, `,"expires_at":`, h.ExpiresAt)
	if !h.ExtendableUntil.IsZero() {
		to = appendTime(to, `,"extendable_until":`, h.ExtendableUntil)
	}
	to = appendTime(to, `,"server_time":`, h.ServerTime)
	to = AppendUint(to, `,"version":`, h.Version)
	if h.Amount != (engine.Money{}) {
		to = appendMoney(append(to, `,"amount":`...), h.Amount)
	}
	if price != nil {
		to = appendPrice(append(to, `,"price":`...), price)
	}
	if h.Mode != "" {
		to = AppendString(to, `,"mode":`, string(h.Mode))
	}
	if h.Package != "" {
		to = AppendString(to, `,"package":`, h.Package)
	}
	if h.Through != "" {
		to = AppendString(to, `,"through":`, h.Through)
	}
	if len(h.Items) > 0 {
		to = appendItems(append(to, `,"items":`...), h.Items)
	}
	if len(h.Substituted) > 0 {
		to = AppendValue(to, `,"substituted":`, h.Substituted)
	}
	if r := h.Routing; r != nil {
		to = AppendString(to, `,"routing":{"pattern":`, string(r.Pattern))
		to = append(AppendString(to, `,"because":`, r.Because), '}')
	}
	if len(h.Warnings) > 0 {
		to = AppendValue(to, `,"warnings":`, h.Warnings)
	}
	return append(to, '}')
}

// appendPlaces appends the fields seat_ids and areas.
func appendPlaces(to []byte, seatIDs []string, areas []engine.AreaRequest) []byte {
	to = append(to, `,"seat_ids":[`...)
	for _, id := range seatIDs {
		to = append(AppendString(to, "", id), ',')
	}
	to = CloseList(to)
	if len(areas) > 0 {
		to = append(to, `,"areas":[`...)
		for _, a := range areas {
			to = AppendString(to, `{"area_id":`, a.AreaID)
			to = append(AppendInt(to, `,"quantity":`, a.Quantity), "},"...)
		}
		to = CloseList(to)
	}
	return to
}

func appendItems(to []byte, items []engine.HoldItem) []byte {
	to = append(to, '[')
	for i := range items {
		it := &items[i]
		to = AppendString(to, `{"event_id":`, it.EventID)
		to = appendPlaces(to, it.SeatIDs, it.Areas)
		to = AppendUint(to, `,"fencing_token":`, it.FencingToken)
		to = AppendUint(to, `,"version":`, it.Version)
		if len(it.Substituted) > 0 {
			to = AppendValue(to, `,"substituted":`, it.Substituted)
		}
		if it.Status != "" {
			to = AppendString(to, `,"status":`, string(it.Status))
		}
		to = append(to, "},"...)
	}
	return CloseList(to)
}

func appendPrice(to []byte, price *engine.Price) []byte {
	if price.Places == nil {
		return AppendValue(to, "", price)
	}
	to = append(to, `{"places":[`...)
	for i := range price.Places {
		p := &price.Places[i]
		to = appendOptional(append(to, '{'), `"event_id":`, p.EventID)
		to = appendOptional(to, `"seat_id":`, p.SeatID)
		to = appendOptional(to, `"area_id":`, p.AreaID)
		to = appendOptional(to, `"ticket_type":`, p.TicketType)
		to = append(appendNonzero(appendMoney(append(to, `"price":`...), p.Price), `,"tax_amount":`, p.TaxAmount), "},"...)
	}

	// Each further list closes the list before it.
	if len(price.Fees) > 0 {
		to = append(CloseList(to), `,"fees":[`...)
	}
	for _, f := range price.Fees {
		to = appendNonzero(appendAmount(to, f.EventID, `"name":`, f.Name, f.Amount), `,"tax_amount":`, f.TaxAmount)
		if f.Waived {
			to = append(to, `,"waived":true`...)
		}
		to = append(to, "},"...)
	}
	if len(price.Discounts) > 0 {
		to = append(CloseList(to), `,"discounts":[`...)
	}
	for _, d := range price.Discounts {
		to = append(appendAmount(to, d.EventID, `"voucher":`, d.Voucher, d.Amount), "},"...)
	}
	to = CloseList(to)
	if price.Tax != nil {
		to = appendTax(append(to, `,"tax":`...), price.Tax)
	}
	return append(to, '}')
}

func appendTax(to []byte, b *tax.Breakdown) []byte {
	to = AppendInt(AppendInt(AppendInt(to, `{"net":`, b.Net), `,"amount":`, b.Amount), `,"gross":`, b.Gross)
	to = appendNonzero(to, `,"untaxed":`, b.Untaxed)
	if len(b.Rates) == 0 {
		return append(to, '}')
	}
	to = append(to, `,"rates":[`...)
	for i := range b.Rates {
		it := &b.Rates[i]
		to = it.Percent.Append(append(AppendString(to, `{"name":`, it.Name), `,"percent":`...))
		to = strconv.AppendBool(append(to, `,"included":`...), it.Included)
		if it.RoundTax {
			to = append(to, `,"round_tax":true`...)
		}
		to = append(AppendInt(AppendInt(to, `,"base":`, it.Base), `,"amount":`, it.Amount), "},"...)
	}
	return append(CloseList(to), '}')
}

func appendNonzero(to []byte, field string, n int64) []byte {
	if n == 0 {
		return to
	}
	return AppendInt(to, field, n)
}

// appendAmount appends a fee or a discount, without its closing brace.
func appendAmount(to []byte, eventID, field, name string, amount engine.Money) []byte {
	to = appendOptional(append(to, '{'), `"event_id":`, eventID)
	to = AppendString(to, field, name)
	return appendMoney(append(to, `,"amount":`...), amount)
}

// appendOptional appends a field and a comma, unless the value is empty.
func appendOptional(to []byte, field, value string) []byte {
	if value == "" {
		return to
	}
	return append(AppendString(to, field, value), ',')
}

func appendMoney(to []byte, m engine.Money) []byte {
	to = AppendInt(to, `{"amount":`, m.Amount)
	return append(AppendString(to, `,"currency":`, m.Currency), '}')
}

// AppendTaken appends the problem document of a claim whose seats are taken, without a search for others. It returns
// false for all other errors. It writes the same bytes as package problem, in a tenth of the time: during an on-sale
// most claims get this response.
func AppendTaken(to []byte, err error) ([]byte, bool) {
	taken, ok := err.(*engine.SeatsUnavailableError) // an error around it may have another outcome
	if !ok || len(taken.Areas) > 0 || len(taken.Suggested) > 0 {
		return to, false
	}
	to = append(to, `{"alternatives":[],"code":"seats_unavailable","conflicts":[`...)
	for _, c := range taken.Conflicts {
		to = AppendString(to, `{"seat_id":`, c.SeatID)
		to = append(AppendString(to, `,"status":`, c.Status.String()), "},"...)
	}
	to = AppendString(CloseList(to), `,"detail":`, problem.Trimmed(taken))
	to = AppendString(to, `,"event_id":`, taken.EventID)
	to = strconv.AppendBool(append(to, `,"help":"`+problem.Help+`seats_unavailable","outcome":"not_applied","retryable":`...), taken.Undecided)
	to = append(to, `,"status":409,"title":"Seats are not available","type":"about:blank","version":`...)
	return append(AppendUint(to, "", taken.Version), '}'), true
}
