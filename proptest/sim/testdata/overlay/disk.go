// The simulator adds this file to package disk. golang.org/x/sys makes its system calls itself, so the patches of package syscall
// do not see them.

package disk

import "syscall"

func init() {
	fadvise = func(fd int, off, n int64, _ int) error {
		_, err := syscall.SimFile("evict", fd, "", off, n)
		return err
	}
}
