package stripe

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/internal/fields"
)

const (
	maxPaymentMethod = 255
	maxReturnURL     = 1024
)

// options is Stripe's payment object:
// {"method":"stripe","payment_method":"pm_…","return_url"?:"https://…"}, or the same with
// "confirmation_token":"ctoken_…" in place of the payment method. Other methods than cards need
// "payment_method_type" and "return_url".
type options struct {
	paymentMethod     string
	confirmationToken string // of Stripe's Payment Element
	redirect          string // a key of redirectMethods; empty: a card
	returnURL         string // where the bank sends the buyer afterwards; empty: the page handles that with Stripe.js
}

func parseOptions(raw json.RawMessage) (o options, err error) {
	members, err := fields.Members(raw)
	if err != nil {
		return o, badOption("", err.Error())
	}
	for name, value := range members {
		if err := o.setField(name, value); err != nil {
			return o, err
		}
	}

	if o.paymentMethod == "" && o.confirmationToken == "" {
		return o, badOption("payment_method", "is needed, or confirmation_token")
	}
	if o.paymentMethod != "" && o.confirmationToken != "" {
		return o, badOption("confirmation_token", "cannot be given together with payment_method")
	}
	if o.redirect != "" && o.returnURL == "" {
		return o, badOption("return_url", "is needed for "+o.redirect)
	}
	return o, nil
}

func (o *options) setField(name string, value json.RawMessage) error {
	text, ok := fields.Text(value)
	switch name {
	case "method":
		if text != "stripe" {
			return badOption(name, `must be "stripe"`)
		}
	case "payment_method":
		if !ok || !strings.HasPrefix(text, "pm_") || !isID(text) {
			return badOption(name, `must be the id of a payment method, "pm_…"`)
		}
		o.paymentMethod = text
	case "confirmation_token":
		if !ok || !strings.HasPrefix(text, "ctoken_") || !isID(text) {
			return badOption(name, `must be the id of a confirmation token, "ctoken_…"`)
		}
		o.confirmationToken = text
	case "payment_method_type":
		if _, known := redirectMethods[text]; known {
			o.redirect = text
		} else if text != card {
			return badOption(name, `must be "card", or an enabled method such as "ideal"`)
		}
	case "return_url":
		if !ok || !isAddress(text) {
			return badOption(name, fmt.Sprintf("must be an https or http address of at most %d characters", maxReturnURL))
		}
		o.returnURL = text
	default:
		return badOption(name, "is not a field of a stripe payment")
	}
	return nil
}

// isID reports whether text has only the characters of an id, so that it is safe in paths and
// forms.
func isID(text string) bool {
	for _, c := range text {
		switch {
		case 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z', '0' <= c && c <= '9', c == '_':
		default:
			return false
		}
	}
	return len(text) <= maxPaymentMethod
}

func isAddress(text string) bool { return isHTTPURL(text) && len(text) <= maxReturnURL }

func badOption(field, problem string) error {
	return &payment.OptionError{Field: field, Problem: problem}
}
