package clock

import (
	"runtime"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/testkit"
)

// The leader lease needs a boot clock that is never slower than the monotonic one, and takes 0 for "never".
func TestSystemBootClock(t *testing.T) {
	c := System()
	id, first := c.Boot()
	began := c.Monotonic()
	testkit.Eventually(t, "the monotonic clock advances", func() bool { return c.Monotonic()-began >= 5*time.Millisecond })
	passed := c.Monotonic() - began
	if _, last := c.Boot(); first <= 0 || last-first < passed-time.Microsecond {
		t.Errorf("the boot clock went from %v to %v in %v", first, last, passed)
	}
	if again, _ := System().Boot(); again != id || (id == "") != (runtime.GOOS == "windows") {
		t.Errorf("the boot ids are %q and %q", id, again)
	}
}
