package fakestripe

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
)

// redirects are the methods with which a buyer pays on another site, by type.
var redirects = map[string]struct {
	canAuthorize bool // the money can be reserved first, and captured later
	currencies   []string
	most         int64 // minor units. Klarna's real limit depends on the country
}{
	"ideal":      {false, []string{"eur"}, 99_999_999},
	"bancontact": {false, []string{"eur"}, 99_999_999},
	"klarna":     {true, []string{"eur", "gbp", "usd"}, 1_000_000},
}

func (pi *intent) isRedirect() bool { return pi.methodType != "card" }

func (pi *intent) setMethodType(method string, form url.Values) *apiError {
	allowedType := cmp.Or(form.Get("payment_method_types[0]"), pi.methodType)
	capture := cmp.Or(form.Get("capture_method"), pi.captureMethod)

	usedType := strings.TrimPrefix(method, "pm_")
	rules, isRedirect := redirects[usedType]
	if !isRedirect {
		usedType = "card"
	}
	switch {
	case usedType != allowedType:
		return &apiError{Type: invalid, Code: "payment_intent_incompatible_payment_method", Param: "payment_method", Message: "The PaymentMethod is not allowed for this PaymentIntent."}
	case !isRedirect:
	case capture == "manual" && !rules.canAuthorize:
		return &apiError{Type: invalid, Param: "capture_method", Message: "Manual capture is not supported by " + usedType}
	case !slices.Contains(rules.currencies, pi.currency):
		return &apiError{Type: invalid, Param: "currency", Message: "The currency is not supported by " + usedType}
	case pi.amount > rules.most:
		return &apiError{Type: invalid, Code: "amount_too_large", Param: "amount", Message: "The amount is too large for " + usedType}
	case form.Get("return_url") == "":
		return &apiError{Type: invalid, Param: "return_url", Message: "A return_url is required."}
	}
	pi.methodType = usedType
	pi.captureMethod = capture
	pi.returnURL = form.Get("return_url")
	return nil
}
