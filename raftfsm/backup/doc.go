// Package backup writes the state of all Raft groups of a cluster at one moment to one file. Each group replicates the seats of some
// events, except group 0, which holds the cluster's metadata. The package also creates data directories from such a file, or from the
// data directory of one stopped node.
//
// Take pauses all groups together and freezes their states. Cut.Write writes these states while the groups continue.
// Verify checks a whole backup. NewFolder.Restore and NewFolder.Recover create data directories for a cluster of one
// node; NewFolder.Create does so for package continuous. RenameVoter changes the name of the only node in a directory.
//
// Begin reading at Write in write.go, which describes the format, and then at Take in cut.go.
package backup
