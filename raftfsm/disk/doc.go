// Package disk manages a node's data directory. LockDir restricts it to one process at a time. MakeDir, ReplaceFile and
// CreateAtomically write files that survive a power loss. Space monitors the free space, and permissions.go explains
// permission errors.
//
// What differs between systems is in system_unix.go and system_windows.go.
package disk
