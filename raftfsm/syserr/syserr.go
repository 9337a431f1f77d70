// Package syserr classifies errors of the operating system portably.
//
// On Windows no call returns syscall.ECONNREFUSED and its like: Winsock reports WSAECONNREFUSED. The functions here accept both,
// so a test can inject syscall's constant anywhere.
package syserr

import (
	"errors"
	"slices"
	"strings"
	"syscall"
)

type kind struct {
	posix  []syscall.Errno
	native []syscall.Errno // the system's own numbers, on Windows
}

var (
	connRefused  = kind{[]syscall.Errno{syscall.ECONNREFUSED}, nativeConnRefused}
	connReset    = kind{[]syscall.Errno{syscall.ECONNRESET}, nativeConnReset}
	addrInUse    = kind{[]syscall.Errno{syscall.EADDRINUSE}, nativeAddrInUse}
	accessDenied = kind{[]syscall.Errno{syscall.EACCES}, nativeAccessDenied}
	tooManyFiles = kind{[]syscall.Errno{syscall.EMFILE, syscall.ENFILE}, nativeTooManyFiles}
	badSocket    = kind{[]syscall.Errno{syscall.EBADF, syscall.EINVAL, syscall.ENOTSOCK}, nativeBadSocket}
	diskFull     = kind{[]syscall.Errno{syscall.ENOSPC}, nativeDiskFull}
	overQuota    = kind{[]syscall.Errno{syscall.EDQUOT}, nativeOverQuota}
	readOnly     = kind{[]syscall.Errno{syscall.EROFS}, nativeReadOnly}
	fileInUse    = kind{nil, nativeFileInUse}
)

// ConnRefused reports whether nothing listens at the address that was dialed.
func ConnRefused(err error) bool { return connRefused.wrappedBy(err) }

// ConnReset reports whether the other side aborted a connection.
func ConnReset(err error) bool { return connReset.wrappedBy(err) }

// AddrInUse reports whether another socket has the address that was to be bound.
func AddrInUse(err error) bool { return addrInUse.wrappedBy(err) }

// AccessDenied reports whether this process may not use a file or a port.
func AccessDenied(err error) bool { return accessDenied.wrappedBy(err) }

// TooManyFiles reports whether the process or the system cannot open another file or socket.
func TooManyFiles(err error) bool { return tooManyFiles.wrappedBy(err) }

// BadSocket reports whether a socket is unfit for the call, so that a retry cannot help.
func BadSocket(err error) bool { return badSocket.wrappedBy(err) }

// DiskFull reports whether a write found no space. Like OverQuota and ReadOnly it also compares the error's text, because not
// all storage libraries wrap the system's error.
func DiskFull(err error) bool { return diskFull.wrappedBy(err) || diskFull.quotedBy(err) }

// OverQuota reports whether a write exceeded the user's disk quota.
func OverQuota(err error) bool { return overQuota.wrappedBy(err) || overQuota.quotedBy(err) }

// ReadOnly reports whether a write went to a read-only file system.
func ReadOnly(err error) bool { return readOnly.wrappedBy(err) || readOnly.quotedBy(err) }

// FileInUse reports whether a file could not be opened, renamed or removed because it is open elsewhere. Only Windows has this error.
func FileInUse(err error) bool { return fileInUse.wrappedBy(err) }

func (k kind) wrappedBy(err error) bool {
	return err != nil && k.any(func(errno syscall.Errno) bool { return errors.Is(err, errno) })
}

func (k kind) quotedBy(err error) bool {
	return err != nil && k.any(func(errno syscall.Errno) bool { return strings.Contains(err.Error(), errno.Error()) })
}

func (k kind) any(match func(syscall.Errno) bool) bool {
	return slices.ContainsFunc(k.posix, match) || slices.ContainsFunc(k.native, match)
}
