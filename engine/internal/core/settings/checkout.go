package settings

import (
	"cmp"
	"maps"
	"strings"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/pricing"
)

// maxDisplayName is in bytes.
const maxDisplayName = 128

func (s *Settings) fillCheckout() error {
	if s.Checkout == nil || *s.Checkout == (eventspec.Checkout{}) {
		s.Checkout = nil
		return nil
	}
	c := *s.Checkout // the caller's struct must not change
	s.Checkout = &c
	c.TermsURL = strings.TrimSpace(c.TermsURL)
	checkQuestion := func(field string, v eventspec.Ask) error {
		return input.OneOf("checkout."+field, v, eventspec.Optional, eventspec.Required)
	}
	err := cmp.Or(checkQuestion("email", c.Email), checkQuestion("name", c.Name), checkQuestion("ticket_names", c.TicketNames))
	if err == nil && c.TermsURL != "" {
		err = input.CheckTermsURL("checkout.terms_url", c.TermsURL)
	}
	return err
}

func (s *Settings) checkDisplayNames() error {
	for _, name := range input.SortedKeys(s.TicketTypeInfo) {
		field := "ticket_type_info." + name
		if err := s.Pricing().CheckType(field, name); err != nil && name != "" { // the empty name is the base type, which every event has
			return err
		}
		if err := checkDisplayName(field, s.TicketTypeInfo[name].DisplayName); err != nil {
			return err
		}
	}
	for _, name := range input.SortedKeys(s.Fees) {
		if err := checkDisplayName("fees."+name, s.Fees[name].DisplayName); err != nil {
			return err
		}
	}
	return nil
}

func checkDisplayName(parent, name string) error {
	if name != "" && strings.TrimSpace(name) == "" {
		return input.Invalid(parent+".display_name", "has only white space")
	}
	return input.CheckPrintable(parent+".display_name", name, maxDisplayName)
}

func withoutDisplayNames(fees map[string]pricing.Fee) map[string]pricing.Fee {
	fees = maps.Clone(fees)
	for name, fee := range fees {
		fee.DisplayName = ""
		fees[name] = fee
	}
	return fees
}
