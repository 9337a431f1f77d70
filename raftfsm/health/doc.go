// Package health tracks the other nodes of a cluster: whether they are reachable, and when their certificates expire. A
// Watcher logs each change once.
//
// Begin reading at Watcher.
package health
