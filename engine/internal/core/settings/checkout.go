package settings

import (
	"cmp"
	"maps"
	"strings"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/pricing"
)

// This file validates what buyers see at the checkout: the questions that they are asked, and the display names of ticket types and
// fees.

// maxDisplayName is the maximum length of the display name of a ticket type or a fee, in bytes.
const maxDisplayName = 128

// fillCheckout rejects invalid checkout settings, and drops empty ones.
func (s *Settings) fillCheckout() error {
	if s.Checkout == nil || *s.Checkout == (eventspec.Checkout{}) {
		s.Checkout = nil
		return nil
	}
	c := *s.Checkout // a copy, so that the caller's struct is not modified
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

// checkDisplayNames rejects names that cannot be printed, and those of ticket types that the event lacks.
func (s *Settings) checkDisplayNames() error {
	for _, name := range input.SortedKeys(s.TicketTypeInfo) {
		field := "ticket_type_info." + name
		if err := s.Pricing().CheckType(field, name); err != nil && name != "" { // the empty name is the standard ticket, which every event has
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

// withoutDisplayNames returns a copy of the fees with only what decides their amounts.
func withoutDisplayNames(fees map[string]pricing.Fee) map[string]pricing.Fee {
	fees = maps.Clone(fees)
	for name, fee := range fees {
		fee.DisplayName = ""
		fees[name] = fee
	}
	return fees
}
