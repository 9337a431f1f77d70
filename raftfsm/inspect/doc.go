// Package inspect reads the data directories of stopped nodes without changing them. Folders verifies and compares the replicas
// of a cluster, for "usher check". Replay returns the state of one directory, for "usher recover". Corrupt data does not end an
// inspection, but is collected as problems.
package inspect
