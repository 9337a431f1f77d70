// Package highdemand tests sales with high demand on a real engine. It exports nothing, and its tests need the tag slow.
//
// The tests named TestPlaybook are four typical sales, of the real stadium or of a hotel with 120 rooms. Each states who comes, what
// they ask for, and what the router chooses and why. The router picks the mode of a claim from the shape of the request and the load on
// its events. At the end each test compares the engine's seat map with the test's own record of the sale. The engine's clock stands still
// unless the test advances it, so nothing depends on the machine's speed. Begin reading at broadway_test.go.
//
// The tests named TestStripe sell at a steady rate through a fake Stripe that has the real one's limits, in virtual time. They count
// the requests, and measure how long buyers wait after their bank has approved a payment. To print a table of all scenarios:
//
//	go test -tags slow ./proptest/engine/highdemand -run TestStripeScenarios -v
package highdemand
