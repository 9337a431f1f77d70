// Package erasure checks that erased personal data leaves the disks: it searches all bytes of the data directories of real nodes,
// decompressed where they are compressed, and of the unlinked archives that the nodes have open.
package erasure
