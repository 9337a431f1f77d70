//go:build !linux

package disk

// dropCachedFile does nothing, because macOS and Windows have no posix_fadvise.
func dropCachedFile(string) error { return nil }
