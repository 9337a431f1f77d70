// Package reports checks that reports agree with the ledgers to the cent. It exports nothing.
//
// A random history of sales, refunds, moves, resales, disputes and check-ins is played on an engine. After each step an auditor adds
// up the bookings that the engine lists, with arithmetic of its own, and compares the result with every report.
//
//	TestReportsFromSeeds           the histories
//	TestAuditorDetectsEveryFault   the comparison detects a lost cent, and a cent or a ticket in the wrong item
//
// Begin reading at venue_test.go.
package reports
