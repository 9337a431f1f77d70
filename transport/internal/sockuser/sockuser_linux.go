package sockuser

import (
	"errors"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"
)

// check reads /proc rather than asking netlink, which is faster, but which the systemd unit's RestrictAddressFamilies forbids.
func (c connection) check() error {
	for _, table := range []string{"/proc/self/net/tcp", "/proc/self/net/tcp6"} { // an IPv6 socket can connect to an IPv4 address
		uid, err := c.userInFile(table)
		if errors.Is(err, ErrUnknown) || errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err == nil && standsForUnmapped(uid) {
			return ErrUnknown
		}
		if err != nil {
			return err
		}
		return checkUID(uid)
	}
	return ErrUnknown
}

func (c connection) userInFile(path string) (int, error) {
	table, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	defer table.Close()
	return c.userInProc(table)
}

// standsForUnmapped reports whether uid is the one that a user namespace shows for all users outside it. A process that runs with this
// uid cannot tell them from itself.
func standsForUnmapped(uid int) bool {
	overflow := "65534"
	if text, err := os.ReadFile("/proc/sys/kernel/overflowuid"); err == nil {
		overflow = strings.TrimSpace(string(text))
	}
	if strconv.Itoa(uid) != overflow {
		return false
	}
	mapping, err := os.ReadFile("/proc/self/uid_map")
	if errors.Is(err, fs.ErrNotExist) { // the kernel has no user namespaces
		return false
	}
	mapsEverybody := slices.Equal(strings.Fields(string(mapping)), []string{"0", "0", "4294967295"})
	return !mapsEverybody
}
