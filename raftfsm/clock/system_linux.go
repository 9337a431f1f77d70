package clock

import (
	"os"
	"strings"

	"golang.org/x/sys/unix"
)

const clockWithSleep = unix.CLOCK_BOOTTIME

func bootID() string {
	id, _ := os.ReadFile("/proc/sys/kernel/random/boot_id") // without this file, restarts use the wall clock
	return strings.TrimSpace(string(id))
}
