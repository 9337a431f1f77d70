//go:build unix

package syserr

import "syscall"

// These lists hold the error numbers that a system uses in addition to those of POSIX. Unix systems have none, so the lists are empty.
var (
	nativeConnRefused, nativeConnReset, nativeAddrInUse, nativeBadSocket []syscall.Errno
	nativeAccessDenied, nativeTooManyFiles, nativeFileInUse              []syscall.Errno
	nativeDiskFull, nativeOverQuota, nativeReadOnly                      []syscall.Errno
)
