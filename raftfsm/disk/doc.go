// Package disk manages a node's data directory: its lock, files that survive a power loss, free space and permission errors.
package disk
