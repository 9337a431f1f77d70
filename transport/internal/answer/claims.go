package answer

import (
	"strconv"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/jsonw"
	"github.com/usherhq/usher/transport/internal/problem"
)

// UsualResponse is how many bytes are enough for the response to a claim of a few seats, with ticket types and fees.
const UsualResponse = 1024

// AppendGranted appends the response to a granted claim. If it holds seats of several events, the fields about one event describe
// the first item. FuzzGranted compares it with encoding/json, and fails for a field of Hold or Price that is forgotten here.
func AppendGranted(to []byte, h *engine.Hold) []byte { return appendGranted(to, h, h.Price()) }

func appendGranted(to []byte, h *engine.Hold, price *engine.Price) []byte {
	to = jsonw.String(to, `{"hold_id":`, h.HoldID)
	to = jsonw.String(to, `,"event_id":`, h.EventID)
	to = append(to, `,"seat_ids":[`...)
	for _, id := range h.SeatIDs {
		to = append(jsonw.String(to, "", id), ',')
	}
	to = jsonw.CloseList(to)
	if len(h.Areas) > 0 {
		to = append(to, `,"areas":[`...)
		for _, a := range h.Areas {
			to = jsonw.String(to, `{"area_id":`, a.AreaID)
			to = append(jsonw.Int(to, `,"quantity":`, a.Quantity), "},"...)
		}
		to = jsonw.CloseList(to)
	}
	to = jsonw.String(to, `,"holder_id":`, h.HolderID)
	to = jsonw.String(to, `,"status":`, string(h.Status))
	to = jsonw.Uint(to, `,"fencing_token":`, h.FencingToken)
	to = jsonw.Time(to, `,"expires_at":`, h.ExpiresAt)
	if !h.ExtendableUntil.IsZero() {
		to = jsonw.Time(to, `,"extendable_until":`, h.ExtendableUntil)
	}
	to = jsonw.Time(to, `,"server_time":`, h.ServerTime)
	to = jsonw.Uint(to, `,"version":`, h.Version)
	if h.Amount != (engine.Money{}) {
		to = appendMoney(append(to, `,"amount":`...), h.Amount)
	}
	if price != nil {
		to = appendPrice(append(to, `,"price":`...), price)
	}
	if h.Mode != "" {
		to = jsonw.String(to, `,"mode":`, string(h.Mode))
	}
	if len(h.Items) > 0 {
		to = jsonw.Value(to, `,"items":`, Hold(*h).Items)
	}
	if len(h.Substituted) > 0 {
		to = jsonw.Value(to, `,"substituted":`, h.Substituted)
	}
	if r := h.Routing; r != nil {
		to = jsonw.String(to, `,"routing":{"pattern":`, string(r.Pattern))
		to = append(jsonw.String(to, `,"because":`, r.Because), '}')
	}
	if len(h.Warnings) > 0 {
		to = jsonw.Value(to, `,"warnings":`, h.Warnings)
	}
	return append(to, '}')
}

func appendPrice(to []byte, price *engine.Price) []byte {
	if price.Places == nil {
		return jsonw.Value(to, "", price)
	}
	to = append(to, `{"places":[`...)
	for i := range price.Places {
		p := &price.Places[i]
		to = appendOptional(append(to, '{'), `"event_id":`, p.EventID)
		to = appendOptional(to, `"seat_id":`, p.SeatID)
		to = appendOptional(to, `"area_id":`, p.AreaID)
		to = appendOptional(to, `"ticket_type":`, p.TicketType)
		to = append(appendMoney(append(to, `"price":`...), p.Price), "},"...)
	}
	if len(price.Fees) > 0 {
		to = append(jsonw.CloseList(to), `,"fees":[`...)
	}
	for _, f := range price.Fees {
		to = appendAmount(to, f.EventID, `"name":`, f.Name, f.Amount)
	}
	if len(price.Discounts) > 0 {
		to = append(jsonw.CloseList(to), `,"discounts":[`...)
	}
	for _, d := range price.Discounts {
		to = appendAmount(to, d.EventID, `"voucher":`, d.Voucher, d.Amount)
	}
	return append(jsonw.CloseList(to), '}')
}

// appendAmount appends a fee or a discount, and a comma.
func appendAmount(to []byte, eventID, field, name string, amount engine.Money) []byte {
	to = appendOptional(append(to, '{'), `"event_id":`, eventID)
	to = jsonw.String(to, field, name)
	return append(appendMoney(append(to, `,"amount":`...), amount), "},"...)
}

// appendOptional appends a field and a comma, unless the value is empty.
func appendOptional(to []byte, field, value string) []byte {
	if value == "" {
		return to
	}
	return append(jsonw.String(to, field, value), ',')
}

func appendMoney(to []byte, m engine.Money) []byte {
	to = jsonw.Int(to, `{"amount":`, m.Amount)
	return append(jsonw.String(to, `,"currency":`, m.Currency), '}')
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
		to = jsonw.String(to, `{"seat_id":`, c.SeatID)
		to = append(jsonw.String(to, `,"status":`, c.Status.String()), "},"...)
	}
	to = jsonw.String(jsonw.CloseList(to), `,"detail":`, problem.Trimmed(taken))
	to = jsonw.String(to, `,"event_id":`, taken.EventID)
	to = strconv.AppendBool(append(to, `,"help":"`+problem.Help+`seats_unavailable","outcome":"not_applied","retryable":`...), taken.Undecided)
	to = append(to, `,"status":409,"title":"Seats are not available","type":"about:blank","version":`...)
	return append(jsonw.Uint(to, "", taken.Version), '}'), true
}
