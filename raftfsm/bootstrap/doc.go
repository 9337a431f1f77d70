// Package bootstrap lets nodes find each other, and bootstrap or join a cluster.
//
// A node first opens its Port, which reports the node's identity and can query that of others. A node without a cluster then calls
// Port.Assemble. Once the node has a cluster, it keeps using the same port, and gives Port.Serve the functions that handle other
// nodes' requests, such as a request to join. If the configured addresses lead to several clusters, only one of them may serve
// requests: Rival implements the rule that chooses it.
//
// Begin reading at Port.Assemble.
package bootstrap
