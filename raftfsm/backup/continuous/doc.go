// Package continuous keeps a continuous backup in an object store, and restores it to any moment.
//
// One node ships the backup from its own replicas. It merges the committed entries of all groups into one stream, in which each
// entry follows everything that it may depend on (merge.go). Every prefix of that stream is therefore a consistent cut: a state
// in which no group depends on an entry that another group lacks. The stream is uploaded in segments (stream.go). Now and then a
// checkpoint adds a snapshot of each group (checkpoint.go), which makes older objects unnecessary (prune.go). A restore loads a
// checkpoint and replays the segments after it (restore.go).
//
// A run is a stream without a gap. If the node's log no longer has an entry that the store lacks, a new run begins with a new
// checkpoint. Shipping therefore never keeps a log from being compacted, and no sale waits for the store.
//
// The node that ships also reads the store back (audit.go). It replaces what is corrupt or missing by a new checkpoint, and
// records the moments that cannot be restored as gaps (gaps.go). A location is the object store that holds the backup, and a
// session is one period in which a node uploads.
//
// Begin reading at shipper.go. role.go decides which node ships. layout.go has the names of the objects, and object.go their format.
package continuous
