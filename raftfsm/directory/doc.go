// Package directory holds a cluster's metadata. A cluster divides its events among groups, each with a Raft log of its own, and the
// directory is the state of group 0. It has the charts and their drafts, the group of each event, the quotas of venues, and the
// nodes of the cluster with the groups in which they vote. It is pure: a method takes a command and a time, and has the same result
// on every replica. Package machine writes its snapshots.
//
// Begin reading at Directory in directory.go; membership.go has the commands about nodes, and placement.go decides where they
// vote. The audit log (audit.go) and the ancestry of a restored cluster (lineage.go) are part of this state too.
package directory
