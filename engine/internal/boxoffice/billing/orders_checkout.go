package billing

import (
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

func acceptedTerms(addresses []string) (list []string, _ error) {
	if len(addresses) > shard.MaxItems {
		return nil, input.Invalid("accepted_terms", "has %d addresses, at most %d are allowed", len(addresses), shard.MaxItems)
	}
	for i, address := range addresses {
		address = strings.TrimSpace(address)
		if err := input.CheckTermsURL(fmt.Sprintf("accepted_terms[%d]", i), address); err != nil {
			return nil, err
		}
		list = append(list, address)
	}
	slices.Sort(list)
	return slices.Compact(list), nil
}

// CheckAsked returns an error for the first field that an event's checkout requires and the order lacks. part is the event's
// index in the hold.
func CheckAsked(order *boxoffice.Order, event *catalog.Event, part int, seats []uint32) error {
	checkout := event.Settings.Checkout
	missing := func(field string) error {
		return input.Invalid(field, "is required by the checkout of event %s", event.ID)
	}
	switch {
	case checkout == nil:
		return nil
	case checkout.Email == eventspec.Required && order.Email == "":
		return missing("email")
	case checkout.Name == eventspec.Required && order.BuyerName == "":
		return missing("buyer_name")
	}
	if checkout.TicketNames == eventspec.Required {
		if id := firstUnnamed(order, event, part, seats); id != "" {
			return missing("names." + id)
		}
	}
	if checkout.TermsURL != "" && !slices.Contains(order.Terms, checkout.TermsURL) {
		return input.Invalid("accepted_terms", "must include %s, the terms of event %s", checkout.TermsURL, event.ID)
	}
	return nil
}

func firstUnnamed(order *boxoffice.Order, event *catalog.Event, part int, seats []uint32) string {
	// The event may have got a new chart since it was read.
	event, seats = event.Covering(seats)

	for _, code := range seats {
		area, places, inArea := inventory.SplitCode(code)
		if !inArea {
			if order.NameOn(part, code) == "" {
				return event.PlaceID(code)
			}
			continue
		}
		for n := uint32(1); n <= places; n++ {
			if order.NameOn(part, inventory.AreaCode(area, n)) == "" {
				return PlaceInArea(event.PlaceID(code), int(n))
			}
		}
	}
	return ""
}
