package stripe

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	stripego "github.com/stripe/stripe-go/v87"

	"github.com/usherhq/usher/engine/payment"
)

const card = "card"

// redirectMethod is a payment method with which the buyer pays on another site, and whose result is known within minutes.
type redirectMethod struct {
	capture    string // manual wherever the method supports it
	currencies string // separated by spaces. An account may have fewer, depending on its country
}

// redirectMethods is keyed by Stripe's type. transport/web/static/pay/methods.js has the same table.
var redirectMethods = map[string]redirectMethod{
	"bancontact": {"automatic", "EUR"},
	"eps":        {"automatic", "EUR"},
	"ideal":      {"automatic", "EUR"},
	"klarna":     {"manual", "AUD CAD CHF CZK DKK EUR GBP NOK NZD PLN RON SEK USD"},
	"p24":        {"automatic", "EUR PLN"},
	"paypal":     {"manual", "AUD CAD CHF CZK DKK EUR GBP HKD NOK NZD PLN SEK SGD USD"},
	"twint":      {"automatic", "CHF"},
}

// slowMethods are debits, transfers and vouchers, by Stripe's types and their common names.
var slowMethods = []string{
	"ach", "acss_debit", "au_becs_debit", "bacs_debit", "bank_transfer", "boleto", "customer_balance", "konbini", "multibanco",
	"nz_bank_account", "oxxo", "sepa", "sepa_debit", "sofort", "us_bank_account",
}

// ParseMethods returns Stripe's types for Config.Methods, in their order. It ignores case, spaces, duplicates and "card", which is
// always accepted. The error says why a method cannot be used.
func ParseMethods(names []string) (types []string, err error) {
	isSeparator := func(c rune) bool { return c == ',' || unicode.IsSpace(c) }
	for name := range strings.FieldsFuncSeq(strings.ToLower(strings.Join(names, ",")), isSeparator) {
		name = strings.ReplaceAll(name, "-", "_")
		switch _, known := redirectMethods[name]; {
		case name == card, slices.Contains(types, name):
		case known:
			types = append(types, name)
		case slices.Contains(slowMethods, name):
			return nil, fmt.Errorf("%s can take days to confirm a payment, and seats are held for minutes", name)
		case name == "apple_pay", name == "google_pay":
			return nil, fmt.Errorf("%s is part of the card form: leave it out, and enable it in Stripe's Dashboard", name)
		default:
			return nil, fmt.Errorf("%q is not one of %s", withoutSecrets(name), strings.Join(slices.Sorted(maps.Keys(redirectMethods)), ", "))
		}
	}
	return types, nil
}

func (o *options) checkCurrency(currency string) error {
	if o.redirect == "" || slices.Contains(strings.Fields(redirectMethods[o.redirect].currencies), currency) {
		return nil
	}
	why := fmt.Sprintf("%s cannot be used for payments in %s", o.redirect, currency)
	return &refusal{fmt.Errorf("stripe: %w: %s", payment.ErrRejected, why), why}
}

func isRedirect(pi *stripego.PaymentIntent) bool {
	return len(pi.PaymentMethodTypes) == 1 && redirectMethods[pi.PaymentMethodTypes[0]] != redirectMethod{}
}
