package request

import (
	"slices"
	"strings"

	"github.com/usherhq/usher/engine"
)

// Adjustment reads a change of counts. The engine checks which fields go together.
func Adjustment(body *Fields) engine.Adjustment {
	a := engine.Adjustment{
		Counts:   Counts(body, "counts", -engine.MaxOnHand),
		Set:      Counts(body, "set", 0),
		IfOnHand: Counts(body, "if_on_hand", 0),
		Reason:   body.TextOrEmpty("reason"),
		Through:  body.OptionalText("through"),
		Override: body.Flag("override", false),
	}
	if body.Has("prices") {
		a.Prices = Prices(body.wideObject("prices", engine.MaxStockItems))
	}
	return a
}

// Counts returns nil if the field is absent.
func Counts(body *Fields, name string, least int64) engine.Counts {
	if !body.Has(name) {
		return nil
	}
	items := body.wideObject(name, engine.MaxStockItems)
	counts := make(engine.Counts, len(items.members))
	for _, item := range items.members {
		counts[items.keep(item.name)] = int(items.integer(item.name, item.raw, least, engine.MaxOnHand))
	}
	return counts
}

// readBasket reads "counts" directly as areas, which saves each claim a map. The areas are sorted, so that a retry in another
// order is the same request.
func readBasket(body *Fields, least int64) []engine.AreaRequest {
	body.Forbid("cannot be combined with counts", "areas")
	items := body.Object("counts")
	areas := make([]engine.AreaRequest, 0, len(items.members))
	for _, item := range items.members {
		if n := items.integer(item.name, item.raw, least, engine.MaxSeatsPerHold); n > 0 {
			areas = append(areas, engine.AreaRequest{AreaID: items.keep(item.name), Quantity: int(n)})
		}
	}
	if len(areas) == 0 && least > 0 {
		body.Refuse("counts", "must not be empty")
	}
	slices.SortFunc(areas, func(a, b engine.AreaRequest) int { return strings.Compare(a.AreaID, b.AreaID) })
	return areas
}

func readEventID(body *Fields) string {
	if !body.Has("stock_id") {
		return body.Text("event_id")
	}
	body.Forbid("cannot be combined with stock_id", "event_id")
	if !body.Has("counts") && !body.Has("areas") && !body.Has("voucher") {
		body.Refuse("counts", "is missing")
	}
	return body.Text("stock_id")
}
