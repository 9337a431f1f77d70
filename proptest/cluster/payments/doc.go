// Package payments has tests of real nodes that take money. It exports nothing.
//
// Checkouts are paid with a provider of the tests' own (payment/stripe/fakestripe). It runs in the test's process, so it
// survives every node and knows the state of all money. It stops a call before or after the call takes effect, and then the
// node is killed. It also loses responses, answers twice and sends webhooks late. At the end provider, bookings, seats and
// feed agree to the cent.
//
//	TestCheckoutKilledAtEveryStep   SIGKILL at each step of a checkout: of a single node, and of the leader of three
//	TestTenThousandCheckouts        a crowd, and a provider with many faults; 500 checkouts by default
//	TestSumsDetectEveryFault, TestBankThatForgetsIsDetected   the checks of these two detect faults
//
// For longer:
//
//	USHER_PROPTEST_KILLS=20 go test -tags slow ./proptest/cluster/payments -v -run CheckoutKilled   kills; the tables
//	USHER_PROPTEST_CHECKOUTS=10000 go test -tags slow ./proptest/cluster/payments -v -run TenThousandCheckouts -timeout 20m
//
// Begin reading at stage_test.go.
package payments
