// Package season plays one season of a theatre on three real nodes.
//
// The theatre calls only the public API, at changing nodes. Its payment provider (payment/stripe/fakestripe) runs in the test's
// process, and so survives every node. The theatre keeps a ledger by its own price list. At the end the ledger, the provider, the
// bookings, the feed, the seat maps and the lists for the doors must agree on every cent and every seat. Rules that need no
// cluster, such as those of imports, fees, tables and chart changes, are left to package features.
//
//	TestSeason                    30 events, from the first sale to the check-in
//	TestAuditDetectsEveryFault    the comparison at the end detects a lost cent, a doubled seat, and more
//
// With a larger cancelled event:
//
//	USHER_PROPTEST_REFUNDS=20000 go test -tags slow ./proptest/product/season -v -run Season
//
// Begin reading at season_test.go, which lists the acts.
package season
