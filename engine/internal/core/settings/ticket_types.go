package settings

import (
	"cmp"
	"maps"
	"slices"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/shard/inventory"
)

const MaxTypeTickets = 100_000_000

func isLimited(t *eventspec.TicketTypeInfo) bool {
	return t.From != "" || t.Until != "" || t.Tickets != 0
}

// fillTypeLimits checks the dates and caps of ticket types, and normalizes the dates in a new map.
func (s *Settings) fillTypeLimits() error {
	s.TicketTypeInfo = maps.Clone(s.TicketTypeInfo)
	for _, name := range input.SortedKeys(s.TicketTypeInfo) {
		info := s.TicketTypeInfo[name]
		field := "ticket_type_info." + name
		isBaseType := name == ""
		hasSaleSettings := isLimited(&info) || info.Preselect
		if isBaseType && hasSaleSettings {
			return input.Invalid(field, "is the base type, which is on sale whenever the event is: it cannot have from, until, tickets or preselect")
		}
		if err := cmp.Or(
			s.normalizeTime(&info.From, field+".from", startOfPeriod), s.normalizeTime(&info.Until, field+".until", endOfPeriod),
			input.InRange(field+".tickets", cmp.Or(info.Tickets, 1), 1, MaxTypeTickets),
		); err != nil {
			return err
		}
		if info.Until != "" && storedTime(info.Until) <= storedTime(info.From) {
			typed := s.TicketTypeInfo[name]
			return input.Refused(invalid.EndsTooEarly, field+".until", "%s is not after from, %s", typed.Until, typed.From)
		}
		s.TicketTypeInfo[name] = info
	}
	if n := len(s.TypeLimits()); n > inventory.MaxLimitedTypes {
		return input.Invalid("ticket_type_info", "%d types have dates or a cap, but the maximum is %d", n, inventory.MaxLimitedTypes)
	}
	return nil
}

func (s *Settings) TypeLimits() (limits inventory.TypeLimits) {
	for _, name := range input.SortedKeys(s.TicketTypeInfo) {
		if t := s.TicketTypeInfo[name]; isLimited(&t) {
			limits = append(limits, inventory.TypeLimit{
				Name: name, From: storedTime(t.From), Until: storedTime(t.Until), Tickets: uint32(t.Tickets), Needed: s.isNeeded(name),
			})
		}
	}
	return limits
}

func (s *Settings) isNeeded(name string) bool {
	for _, rule := range s.TicketRules {
		if slices.Contains(rule.Needs, name) {
			return true
		}
	}
	return false
}

func (s *Settings) typeTaxes() (all map[string]tax.Rates) {
	for name, t := range s.TicketTypeInfo {
		if t.Taxes == nil {
			continue
		}
		if all == nil {
			all = make(map[string]tax.Rates)
		}
		all[name] = *t.Taxes
	}
	return all
}
