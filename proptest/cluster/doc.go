// Package cluster tests real processes on loopback addresses. Partitions, pauses and failing disks are left to package sim. Begin
// reading at kill_test.go.
//
// Clients call every node, half of them over a websocket, and may retry at another node with the same idempotency key. Porcupine
// then looks for an order of each seat's calls that explains all responses. A call of unknown outcome may take effect at any
// time, and a refusal that names the seat counts as a read of it. All nodes must show the same holds, bookings and seats, and
// their data directories must pass `usher check` and agree at a common log entry.
//
// The groups of a stay learn one after the other whether it was granted, so no single order explains those calls. Instead, a
// census is taken once nothing is pending: every seat that is not free has one owner, who asked for it and has all the nights, on
// every node and in the last backup.
//
// Other tests cover on-sales, the draw, gateways, the shipped clients, panics and erasure. sellers_test.go says how a client in
// any language takes part.
//
// For longer:
//
//	USHER_PROPTEST_KILLS=20 go test -tags slow ./proptest/cluster -v -run ClusterLeaderKilled   kills; the log has the times
//	USHER_PROPTEST_KILLS=20 go test -tags slow ./proptest/cluster -v -run ClusterStays          likewise
//	USHER_PROPTEST_PRESSURE=3600 go test -tags slow ./proptest/cluster -v -run ClusterUnderPressure -timeout 2h   seconds
//	GORACE=halt_on_error=1 go test -tags slow ./proptest/cluster -race    nodes with the race detector
//	USHER_PROPTEST_ROLLS=5 go test -tags slow ./proptest/cluster -v -run ClusterRolling         times around
//	USHER_PROPTEST_KEEP=/tmp/nodes go test -tags slow ./proptest/cluster -run Cluster           data and logs stay there
package cluster
