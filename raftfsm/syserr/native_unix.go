//go:build unix

package syserr

import "syscall"

var (
	nativeConnRefused, nativeConnReset, nativeAddrInUse, nativeBadSocket []syscall.Errno
	nativeAccessDenied, nativeTooManyFiles, nativeFileInUse              []syscall.Errno
	nativeDiskFull, nativeOverQuota, nativeReadOnly                      []syscall.Errno
)
