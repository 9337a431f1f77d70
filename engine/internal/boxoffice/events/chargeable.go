package events

import (
	"errors"
	"fmt"
	"strings"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
)

func setRounding(s *settings.Settings) {
	s.Rounded = payment.Step(s.Pricing().Currency()) > 1
}

// checkCharges rejects a price that no payment method accepts, since a buyer can buy a single seat.
func (m *Manager) checkCharges(s *pricing.Settings) error {
	for price, field := range s.ForPlaces() {
		if why := m.whyNotCharged(price); len(why) > 0 && len(why) == len(m.Providers) {
			return input.Invalid(field+".amount", "%s", strings.Join(why, "; "))
		}
	}
	return nil
}

func (m *Manager) whyNotCharged(price payment.Money) (why []string) {
	for _, method := range input.SortedKeys(m.Providers) {
		if p, ok := m.Providers[method].(payment.PriceChecker); ok && price.Amount > 0 {
			if refused, isPriceErr := errors.AsType[*payment.PriceError](p.CheckPrice(price)); isPriceErr {
				why = append(why, fmt.Sprintf("%s does not take %v", method, refused))
			}
		}
	}
	return why
}

func (m *Manager) chargeWarnings(s *settings.Settings) (warnings []chart.Problem) {
	seen := make(map[payment.Money]bool)
	for price, field := range s.Pricing().ForPlaces() {
		if seen[price] {
			continue
		}
		seen[price] = true
		why := strings.Join(m.whyNotCharged(price), "; ")
		step := payment.Money{Amount: payment.Step(price.Currency), Currency: price.Currency} // the smallest unit that a card takes
		if why == "" && price.Amount%step.Amount != 0 {
			why = fmt.Sprintf("%v cannot be charged to a card, which takes only multiples of %v", price, step)
		}
		if why != "" {
			warnings = append(warnings, chart.Problem{Where: field, Problem: why})
		}
	}
	for _, name := range input.SortedKeys(s.Fees) {
		warnings = append(warnings, settings.RoundingWarning("fees."+name, s.Fees[name].Amount)...)
	}
	return warnings
}
