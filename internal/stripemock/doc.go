// Package stripemock checks the requests of package stripe against Stripe's own API description. It is a separate module because
// stripe-mock, which does the checking, is about 10 MB. Run it with
//
//	cd internal/stripemock && go test ./...
package stripemock
