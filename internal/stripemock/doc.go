// Package stripemock checks the requests of package stripe against Stripe's own API description.
// stripe-mock does the checking and responds with example data. The package is a separate module
// because stripe-mock is about 10 MB and nothing else needs it. Run it with
//
//	cd internal/stripemock && go test ./...
package stripemock
