package syserr

import (
	"syscall"

	"golang.org/x/sys/windows"
)

// Some socket errors have both a Winsock number (WSAE…) and a Win32 number (ERROR_…), because the overlapped calls of package net
// may end with either.
var (
	nativeConnRefused  = []syscall.Errno{windows.WSAECONNREFUSED, windows.ERROR_CONNECTION_REFUSED}
	nativeConnReset    = []syscall.Errno{windows.WSAECONNRESET, windows.WSAECONNABORTED, windows.ERROR_NETNAME_DELETED}
	nativeAddrInUse    = []syscall.Errno{windows.WSAEADDRINUSE}
	nativeBadSocket    = []syscall.Errno{windows.WSAEBADF, windows.WSAEINVAL, windows.WSAENOTSOCK, windows.ERROR_INVALID_HANDLE}
	nativeAccessDenied = []syscall.Errno{windows.WSAEACCES, windows.ERROR_ACCESS_DENIED}
	nativeTooManyFiles = []syscall.Errno{windows.WSAEMFILE, windows.ERROR_TOO_MANY_OPEN_FILES}
	nativeDiskFull     = []syscall.Errno{windows.ERROR_DISK_FULL, windows.ERROR_HANDLE_DISK_FULL}
	nativeOverQuota    = []syscall.Errno{windows.ERROR_DISK_QUOTA_EXCEEDED}
	nativeReadOnly     = []syscall.Errno{windows.ERROR_WRITE_PROTECT}
	nativeFileInUse    = []syscall.Errno{windows.ERROR_SHARING_VIOLATION}
)
