package fakestripe

import (
	"cmp"
	"net/http"
)

// accountVersion is the API version of the account's events, and of requests without the header Stripe-Version. Upgrading a library
// does not change it.
const accountVersion = "2026-02-25.clover"

// The API versions that changed how an intent's payment methods are given, from https://docs.stripe.com/changelog. A version begins
// with its date, so versions compare as strings.
const (
	addsAllowedTypes = "2026-07-29.dahlia"
	dropsMethodTypes = "2026-09-30.endive"
)

func versionOf(r *http.Request) string {
	return cmp.Or(r.Header.Get("Stripe-Version"), accountVersion)
}

// checkVersion refuses a parameter that the request's API version lacks.
func checkVersion(r *http.Request) *apiError {
	switch version := versionOf(r); {
	case version >= dropsMethodTypes && r.Form.Has("payment_method_types[0]"):
		return &apiError{Type: invalid, Code: "payment_method_types_no_longer_supported", Param: "payment_method_types", Message: "The parameter is no longer supported."}
	case version < addsAllowedTypes && r.Form.Has("allowed_payment_method_types[0]"):
		return &apiError{Type: invalid, Code: "parameter_unknown", Param: "allowed_payment_method_types", Message: "Received unknown parameter."}
	}
	return nil
}
