//go:build !linux

package testkit

import "testing"

const needsLinux = "needs Linux, to mount a small file system in a namespace of its own"

// RunWithOwnMounts skips the test.
func RunWithOwnMounts(t *testing.T) bool {
	t.Skip(needsLinux)
	return false
}

// MountSmall skips the test.
func MountSmall(t *testing.T, bytes int) (dir string) {
	t.Skip(needsLinux)
	return ""
}
