//go:build unix

package syserr

import "syscall"

// These systems have only the numbers of POSIX.
var (
	nativeConnRefused, nativeConnReset, nativeAddrInUse, nativeBadSocket []syscall.Errno
	nativeAccessDenied, nativeTooManyFiles, nativeFileInUse              []syscall.Errno
	nativeDiskFull, nativeOverQuota, nativeReadOnly                      []syscall.Errno
)
