// Package replicas finds the replica that serves a request. A process has one replica of each group, or several with
// Config.Replicas. [Set] chooses among them and the other nodes, waits out elections, and makes reads as fresh as the context's
// [Level] demands. [OpenNodes] fills a Set at startup.
//
// Start reading at set.go, then propose.go, which every claim uses.
package replicas
