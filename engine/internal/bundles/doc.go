// Package bundles makes reservations over several groups, and completes or gives up each of them.
//
// A bundle ties together the holds of one such reservation; shard/bundle_decide.go describes the protocol. The group of
// the reservation's first event is the bundle's home. The home's log decides whether the bundle is completed or given
// up. Reserve asks all groups for their seats and then lets the home decide. The process may crash at any point. A job
// on each group's leader therefore gives up bundles that stay undecided for WaitToDecide, and tells the other groups
// what the home has decided. Every step is idempotent.
//
// The package knows groups and events only by number. A Reservation makes the claim for each group and receives the
// group's result. Start reading at Reserve.
package bundles
