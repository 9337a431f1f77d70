// Package payments has tests of real nodes that take money.
//
// The provider, package fakestripe, runs in the test's process, so it survives every node and knows the state of all money. It
// stops a call before or after its effect while the node is killed, loses responses, answers twice and sends webhooks late. At
// the end provider, bookings, seats and feed must agree to the cent.
//
// For longer:
//
//	USHER_PROPTEST_KILLS=20 go test -tags slow ./proptest/cluster/payments -v -run CheckoutKilled   kills; the tables
//	USHER_PROPTEST_CHECKOUTS=10000 go test -tags slow ./proptest/cluster/payments -v -run TenThousandCheckouts -timeout 20m
//
// Begin reading at stage_test.go.
package payments
