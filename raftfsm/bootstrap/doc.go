// Package bootstrap lets nodes find each other, and bootstrap or join a cluster.
//
// A node first opens its Port, and calls Port.Assemble if it has no cluster. It then gives Port.Serve the functions that handle
// other nodes' requests. If the configured addresses lead to several clusters, Rival chooses the one that may serve.
//
// Begin reading at Port.Assemble.
package bootstrap
