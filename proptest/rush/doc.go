// Package rush sells at a steady rate through a fake Stripe that has the real one's limits, in virtual time. It counts the
// requests, and measures how long buyers wait after their bank has approved a payment. To print a table of all scenarios:
//
//	go test -tags slow ./proptest/rush -run TestScenarios -v
package rush
