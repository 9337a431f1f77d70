// Package highdemand tests sales with high demand on a real engine. Its tests need the tag slow.
//
// The tests named TestPlaybook are four typical sales, each of which states what the router chooses and why. Only the test
// advances the engine's clock, so nothing depends on the machine's speed. Begin reading at broadway_test.go.
//
// The tests named TestStripe sell at a steady rate through a fake Stripe that has the real one's limits, in virtual time. To
// print a table of all scenarios:
//
//	go test -tags slow ./proptest/engine/highdemand -run TestStripeScenarios -v
package highdemand
