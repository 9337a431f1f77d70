// Package cluster has tests of real processes. It exports nothing. Partitions, pauses and failing disks are left to the
// simulator in package sim.
//
// A group is a set of events that share one Raft log, and so one leader.
//
// Clusters of nodes run on loopback addresses. Their clients call every node, half of them over one websocket, and may retry a
// call at another node with the same idempotency key.
//
// A history records the beginning, the end and the result of each call: done, refused, not applied, or
// unknown. At the end porcupine, a linearizability checker, looks for an order of each seat's calls that explains all responses. A call
// of unknown outcome may take effect at any time, and a refusal that names the seat counts as a read of the seat.
//
// Then every node is asked for every hold and booking, and all nodes have to show the same seats. `usher check` verifies each data
// directory, and the data directories are compared at a log entry that all of them have.
//
// In the first four tests below, and in the rolling upgrade, one event is a real on-sale (onsale_test.go).
// Its claims show an admission, have ticket types, a fee and a voucher, and name seats or ask for the best ones. Each hold must
// have the right price, and no holder's limit and no voucher's uses may be exceeded at any time.
//
//	TestClusterLeaderKilled      SIGKILL of the hot event's leader, repeatedly
//	TestClusterUnderPressure     bursts of CPU and disk load; counts the elections
//	TestClusterRollingRestart    SIGTERM one by one: every client gets a response
//	TestClusterGrowsAndShrinks   a fourth and a fifth node join, the first is removed: every client gets a response
//	TestClusterWipedNode         refused under its old id, accepted under a new one
//	TestKill                     SIGKILL of a node without a cluster
//	TestSeatModelDetectsEveryFault, TestUnansweredTriesStayOpen   the checker itself
//
// For stays of several nights, each night's event is in another group. The groups' leaders are killed in turn, the nodes'
// TLS certificates change, and backups are made at the same time. The groups learn one after the other whether a stay
// was granted, so no single order explains the calls. Instead, a census of all seats is taken once nothing is pending:
// every seat that is not free has
// one owner, who asked for it and has all the nights, on every node and in the last backup.
//
//	TestClusterStaysSurviveLeaders
//	TestCensusDetectsEveryFault   the census itself
//
// People who join a waiting room before it opens wait in its lobby, and a lottery, the draw, then orders them. With 2,000 people in the
// lobby, the group's leader is killed while they wait, during the draw, and while people are admitted. Everybody must keep the
// acknowledged position, each lane (the general one or a priority tier's) must be admitted from its front, people who left must stay
// out, and the published data must give the same draw again.
//
//	TestClusterLobbySurvivesLeaders
//
// The same clients buy through gateways, one of them behind another, with API keys. Websockets follow the map at each.
//
//	TestGatewaysSurviveUpstreams   SIGKILL and SIGSTOP of the node that a gateway uses
//	TestGatewayKilled              its watchers resume by version at other gateways and at nodes
//	TestGatewaysWithoutNodes       stale maps while all nodes are down
//	TestGatewaysAfterRestore, TestGatewayKeyRevoked, TestGatewayKeepsOrganizersApart
//
// A shop's backend sells with a shipped client and 512 callers, while each node is killed and paused. No call fails, each result agrees with
// the final state, and each booking is in the audit log. sellers_test.go says how a client in any language takes part.
//
//	TestGoClientSellsThroughFaults, TestTypeScriptClientSellsThroughFaults
//
// A binary whose check-ins panic halts one group while buyers book in both. The test follows docs/operations/panics.md.
//
//	TestClusterPanic   SIGKILL while halted, a lost node, a new one, a skip, a fixed binary, and a restore
//
// Erased personal data must leave the disks. The tests search all bytes of the data directories, decompressed where they are
// compressed, and of the unlinked archives that are still open.
//
//	TestErasureLeavesAllDisks, TestErasureOfArchivedEvent, TestErasureDoesNotStallSales
//
// For longer:
//
//	USHER_PROPTEST_KILLS=20 go test -tags slow ./proptest/cluster -v -run ClusterLeaderKilled   kills; the log has the times
//	USHER_PROPTEST_KILLS=20 go test -tags slow ./proptest/cluster -v -run ClusterStays          likewise
//	USHER_PROPTEST_PRESSURE=3600 go test -tags slow ./proptest/cluster -v -run ClusterUnderPressure -timeout 2h   seconds
//	GORACE=halt_on_error=1 go test -tags slow ./proptest/cluster -race    nodes with the race detector
//	USHER_PROPTEST_ROLLS=5 go test -tags slow ./proptest/cluster -v -run ClusterRolling         times around
//	USHER_PROPTEST_KEEP=/tmp/nodes go test -tags slow ./proptest/cluster -run Cluster           data and logs stay there
//
// Begin reading at kill_test.go.
package cluster
