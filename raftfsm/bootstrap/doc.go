// Package bootstrap lets nodes find each other, and bootstrap or join a cluster.
//
// A node first opens its Port, which reports the node's identity and can query that of others. A node without a cluster
// then calls Port.Assemble. The Node itself is opened with the same port, and Port.Serve adds its handlers. Rival
// implements the rule that decides between several clusters.
//
// Begin reading at Port.Assemble.
package bootstrap
