// Package backup writes the state of all groups of a cluster at one moment, a cut, to one file. It also creates the data
// directory of a one-node cluster from such a file, or from the data directory of one stopped node.
//
// The groups have independent logs, but some operations span groups. So Take briefly pauses all groups together and freezes their
// states, and Cut.Write writes these states while the groups continue.
//
// Begin reading at write.go, which describes the format, and then at Take.
package backup
