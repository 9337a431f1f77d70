// Package disk manages a node's data directory. LockDir restricts it to one process at a time. MakeDir, ReplaceFile and
// CreateAtomically write files that survive a power loss, and WriteJSON adds a checksum. Space monitors the free space, and
// permissions.go explains permission errors.
//
// What differs between systems is in system_unix.go, system_windows.go and cache_linux.go.
package disk
