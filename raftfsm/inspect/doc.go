// Package inspect reads the data directories of stopped nodes without changing them. It verifies every entry and every
// snapshot, replays the log with the code that replicas run, checks all invariants and compares replicas.
//
// Folders reports on the replicas of a cluster, for "usher check". Replay returns the state of one directory, for
// "usher recover". CheckQuarantine and CheckFinished return an error if a node must not open a directory.
//
// Begin reading at Folders in inspect.go.
package inspect
