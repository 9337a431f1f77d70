package pricing

import (
	"fmt"
	"slices"
	"strings"
)

func (s *Settings) checkRules(*Venue) error {
	for _, name := range sorted(s.TicketRules) {
		rule := s.TicketRules[name]
		field := "ticket_rules." + name
		if err := s.CheckType(field, name); err != nil {
			return err
		}
		for i, other := range rule.Needs {
			if err := s.CheckType(fmt.Sprintf("%s.needs[%d]", field, i), other); err != nil {
				return err
			}
			if other == name {
				return bad(fmt.Sprintf("%s.needs[%d]", field, i), "%s cannot need itself", name)
			}
		}
		if rule.PerNeeded < 0 {
			return bad(field+".per_needed", "%d is not 1 or more", rule.PerNeeded)
		}
	}
	return nil
}

// Missing identifies a ticket type whose required accompanying tickets are missing.
type Missing struct {
	Type string
	Rule TicketRule
}

func (m *Missing) Error() string {
	text := m.Type + " is only sold together with "
	if len(m.Rule.Needs) == 0 {
		text += "a ticket that needs no other"
	} else {
		text += strings.Join(m.Rule.Needs, " or ")
	}
	if n := m.Rule.PerNeeded; n > 0 {
		text += fmt.Sprintf(", at most %d with each", n)
	}
	return text
}

// Company checks the tickets of one claim against the event's ticket rules, and returns what is missing, or nil. count has the
// number of tickets by type, with untyped ones under "".
func (s *Settings) Company(count map[string]int) *Missing {
	for _, name := range sorted(s.TicketRules) {
		if s.unaccompanied(name, count) > 0 {
			return &Missing{name, s.TicketRules[name]}
		}
	}
	return nil
}

// Unaccompanied returns how many tickets break the event's ticket rules. count is as for Company.
func (s *Settings) Unaccompanied(count map[string]int) (tickets int) {
	for name := range s.TicketRules {
		tickets += s.unaccompanied(name, count)
	}
	return tickets
}

func (s *Settings) unaccompanied(name string, count map[string]int) int {
	rule := s.TicketRules[name]

	company := 0
	for other, n := range count {
		if s.isCompany(other, rule) {
			company += n
		}
	}

	oneCoversAll := rule.PerNeeded == 0 || rule.PerNeeded >= count[name]
	if company > 0 && oneCoversAll {
		return 0
	}
	return max(count[name]-company*rule.PerNeeded, 0)
}

func (s *Settings) isCompany(ticketType string, rule TicketRule) bool {
	if len(rule.Needs) > 0 {
		return slices.Contains(rule.Needs, ticketType)
	}
	_, hasRule := s.TicketRules[ticketType]
	return !hasRule
}
