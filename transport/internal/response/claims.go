package response

import (
	"slices"
	"strconv"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/transport/internal/problem"
)

// UsualSize is enough bytes for the response to a claim of a few seats.
const UsualSize = 1024

// AppendGranted appends the response to a granted claim. If it has several events, the fields about one event describe the first.
// FuzzGranted fails for a field of Hold or Price that is forgotten here.
func AppendGranted(to []byte, h *engine.Hold) []byte { return appendGranted(to, h, h.Price()) }

func appendGranted(to []byte, hold *engine.Hold, price *pricing.Price) []byte {
	to = AppendString(to, `{"hold_id":`, hold.HoldID)
	to = AppendString(to, `,"event_id":`, hold.EventID)
	to = appendPlaces(to, hold.SeatIDs, hold.Areas)
	to = appendCounts(to, hold.Counts)
	to = AppendString(to, `,"holder_id":`, hold.HolderID)
	to = AppendString(to, `,"status":`, string(hold.Status))
	to = AppendUint(to, `,"fencing_token":`, hold.FencingToken)
	to = appendTime(to, `,"expires_at":`, hold.ExpiresAt)
	if !hold.ExtendableUntil.IsZero() {
		to = appendTime(to, `,"extendable_until":`, hold.ExtendableUntil)
	}
	to = appendTime(to, `,"server_time":`, hold.ServerTime)
	to = AppendUint(to, `,"version":`, hold.Version)
	if hold.Amount != (engine.Money{}) {
		to = appendMoney(append(to, `,"amount":`...), hold.Amount)
	}
	if price != nil {
		to = appendPrice(append(to, `,"price":`...), price)
	}
	if hold.Mode != "" {
		to = AppendString(to, `,"mode":`, string(hold.Mode))
	}
	if hold.Package != "" {
		to = AppendString(to, `,"package":`, hold.Package)
	}
	if hold.Through != "" {
		to = AppendString(to, `,"through":`, hold.Through)
	}
	if len(hold.Items) > 0 {
		to = appendItems(append(to, `,"items":`...), hold.Items)
	}
	if len(hold.Substituted) > 0 {
		to = AppendValue(to, `,"substituted":`, hold.Substituted)
	}
	if r := hold.Routing; r != nil {
		to = AppendString(to, `,"routing":{"pattern":`, string(r.Pattern))
		to = append(AppendString(to, `,"because":`, r.Because), '}')
	}
	if len(hold.Warnings) > 0 {
		to = AppendValue(to, `,"warnings":`, hold.Warnings)
	}
	return append(to, '}')
}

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

func appendCounts(to []byte, counts engine.Counts) []byte {
	if len(counts) == 0 {
		return to
	}
	items := make([]string, 0, 8)
	for item := range counts {
		items = append(items, item)
	}
	slices.Sort(items)
	to = append(to, `,"counts":{`...)
	for _, item := range items {
		to = append(AppendInt(AppendString(to, "", item), ":", counts[item]), ',')
	}
	to[len(to)-1] = '}'
	return to
}

func appendItems(to []byte, items []engine.HoldItem) []byte {
	to = append(to, '[')
	for i := range items {
		item := &items[i]
		to = AppendString(to, `{"event_id":`, item.EventID)
		to = appendPlaces(to, item.SeatIDs, item.Areas)
		to = appendCounts(to, item.Counts)
		to = AppendUint(to, `,"fencing_token":`, item.FencingToken)
		to = AppendUint(to, `,"version":`, item.Version)
		if len(item.Substituted) > 0 {
			to = AppendValue(to, `,"substituted":`, item.Substituted)
		}
		if item.Status != "" {
			to = AppendString(to, `,"status":`, string(item.Status))
		}
		to = append(to, "},"...)
	}
	return CloseList(to)
}

func appendPrice(to []byte, price *pricing.Price) []byte {
	if price.Places == nil {
		return AppendValue(to, "", price)
	}
	to = append(to, `{"places":[`...)
	for i := range price.Places {
		place := &price.Places[i]
		to = appendOptional(append(to, '{'), `"event_id":`, place.EventID)
		to = appendOptional(to, `"seat_id":`, place.SeatID)
		to = appendOptional(to, `"area_id":`, place.AreaID)
		to = appendOptional(to, `"ticket_type":`, place.TicketType)
		to = appendMoney(append(to, `"price":`...), place.Price)
		to = appendNonzero(to, `,"tax_amount":`, place.TaxAmount)
		if place.Subtotal != (pricing.Money{}) {
			to = appendMoney(append(to, `,"subtotal":`...), place.Subtotal)
		}
		to = append(to, "},"...)
	}
	to = CloseList(to)
	if len(price.Fees) > 0 {
		to = append(to, `,"fees":[`...)
		for _, fee := range price.Fees {
			to = appendAmount(to, fee.EventID, `"name":`, fee.Name, fee.Amount)
			to = appendNonzero(to, `,"tax_amount":`, fee.TaxAmount)
			if fee.Waived {
				to = append(to, `,"waived":true`...)
			}
			if fee.PerTicket {
				to = append(to, `,"per_ticket":true`...)
			}
			to = append(to, "},"...)
		}
		to = CloseList(to)
	}
	if len(price.Discounts) > 0 {
		to = append(to, `,"discounts":[`...)
		for _, discount := range price.Discounts {
			to = appendAmount(to, discount.EventID, `"voucher":`, discount.Voucher, discount.Amount)
			to = append(to, "},"...)
		}
		to = CloseList(to)
	}
	if price.Tax != nil {
		to = appendTax(append(to, `,"tax":`...), price.Tax)
	}
	return append(to, '}')
}

func appendTax(to []byte, breakdown *tax.Breakdown) []byte {
	to = AppendInt(AppendInt(AppendInt(to, `{"net":`, breakdown.Net), `,"amount":`, breakdown.Amount), `,"gross":`, breakdown.Gross)
	to = appendNonzero(to, `,"untaxed":`, breakdown.Untaxed)
	if len(breakdown.Rates) == 0 {
		return append(to, '}')
	}
	to = append(to, `,"rates":[`...)
	for i := range breakdown.Rates {
		rate := &breakdown.Rates[i]
		to = rate.Percent.Append(append(AppendString(to, `{"name":`, rate.Name), `,"percent":`...))
		to = strconv.AppendBool(append(to, `,"included":`...), rate.Included)
		if rate.RoundTax {
			to = append(to, `,"round_tax":true`...)
		}
		to = append(AppendInt(AppendInt(to, `,"base":`, rate.Base), `,"amount":`, rate.Amount), "},"...)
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

// AppendTaken appends the problem document of a claim whose seats are taken, without a search for others, or whose stock is
// short. It returns false for all other errors. It writes the same JSON as package problem in a tenth of the time, because most
// claims of an on-sale get it.
func AppendTaken(to []byte, err error) ([]byte, bool) {
	taken, ok := err.(*engine.SeatsUnavailableError) // not errors.As: a wrapping error may mean that the write had an effect
	span, isSpan := err.(*engine.SpanUnavailableError)
	if isSpan {
		taken = span.Cause
		ok = len(span.EventIDs) > 0
	}
	if ok && taken.Is(engine.ErrOutOfStock) {
		return appendOutOfStock(to, taken), true
	}
	if !ok || len(taken.Areas) > 0 || len(taken.Suggested) > 0 {
		return to, false
	}
	to = append(to, `{"alternatives":[],"code":"seats_unavailable","conflicts":[`...)
	for _, c := range taken.Conflicts {
		to = AppendString(to, `{"seat_id":`, c.SeatID)
		to = append(AppendString(to, `,"status":`, c.Status.String()), "},"...)
	}
	to = AppendString(CloseList(to), `,"detail":`, problem.Trimmed(err))
	to = AppendString(to, `,"event_id":`, taken.EventID)
	if isSpan {
		to = append(to, `,"event_ids":[`...)
		for _, id := range span.EventIDs {
			to = append(AppendString(to, "", id), ',')
		}
		to = CloseList(to)
	}
	to = strconv.AppendBool(append(to, `,"help":"`+problem.Help+`seats_unavailable","outcome":"not_applied","retryable":`...), taken.Undecided)
	to = append(to, `,"status":409,"title":"Seats are not available","type":"about:blank","version":`...)
	return append(AppendUint(to, "", taken.Version), '}'), true
}

func appendOutOfStock(to []byte, short *engine.SeatsUnavailableError) []byte {
	to = append(to, `{"code":"out_of_stock","counts_left":`...)
	separator := "{"
	for _, item := range short.Areas {
		to = AppendInt(AppendString(to, separator, item.AreaID), ":", item.Left)
		separator = ","
	}
	to = AppendString(to, `},"detail":`, problem.Trimmed(short))
	to = AppendString(to, `,"event_id":`, short.EventID)
	to = strconv.AppendBool(append(to, `,"help":"`+problem.Help+`out_of_stock","outcome":"not_applied","retryable":`...), short.Undecided)
	to = AppendString(to, `,"status":409,"title":`, problem.OutOfStock.Title)
	return append(to, `,"type":"about:blank"}`...)
}
