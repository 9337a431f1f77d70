package clock

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/testkit"
)

func wantTime(t *testing.T, what string, got, want int64) {
	t.Helper()
	if got != want {
		t.Errorf("%s: %d, off by %d ms", what, got, got-want)
	}
}

func TestClockFirstStartIsWall(t *testing.T) {
	c := testkit.NewClock()
	start := Load(filepath.Join(t.TempDir(), FileName), c)
	l := NewLogical(c, start)
	wantTime(t, "now", l.Now(), c.Wall().UnixMilli())
	c.Elapse(90 * time.Second)
	wantTime(t, "stamp", l.Stamp(), c.Wall().UnixMilli())
}

func TestClockWallJumpMovesNothing(t *testing.T) {
	for _, by := range []time.Duration{5 * time.Hour, -5 * time.Hour} {
		c := testkit.NewClock()
		l := NewLogical(c, 0)
		begin := l.Now()
		c.Jump(by)
		for range 480 { // a hold of eight minutes, with a stamp each second
			c.Elapse(time.Second)
			l.Applied(l.Stamp())
		}
		off := l.Now() - begin - 480_000
		if off < -480 || off > 480 {
			t.Errorf("a wall clock off by %v moved 480 s by %d ms", by, off)
		}
		if off == 0 {
			t.Errorf("a wall clock off by %v: no slew", by)
		}
	}
}

func TestClockSlewsToWallAndStaysThere(t *testing.T) {
	for _, by := range []time.Duration{200 * time.Millisecond, -200 * time.Millisecond} {
		c := testkit.NewClock()
		l := NewLogical(c, 0)
		c.Jump(by)
		last := int64(0)
		for range 115_000 { // 230 s in steps of almost 2 ms: lost fractions of a millisecond would show
			c.Elapse(1999 * time.Microsecond)
			s := l.Stamp()
			if s < last {
				t.Fatalf("stamp went back by %d ms", last-s)
			}
			last = s
		}
		if off := l.Stamp() - c.Wall().UnixMilli(); off < -2 || off > 2 {
			t.Errorf("after 230 s still %d ms off", off)
		}
	}
}

func TestClockFailoverLosesNoTime(t *testing.T) {
	a, b := testkit.NewClock(), testkit.NewClock()
	b.Jump(-3 * time.Hour) // the follower's wall clock is wrong
	leader, follower := NewLogical(a, 0), NewLogical(b, 0)
	follower.EndReplay()
	for range 1000 {
		stamp := leader.Stamp()
		a.Elapse(5 * time.Millisecond) // the entry's way to the follower
		b.Elapse(5 * time.Millisecond)
		leader.Applied(stamp)
		follower.Applied(stamp)
	}
	if lost := leader.Now() - follower.Now(); lost < 0 || lost > 5 {
		t.Errorf("the follower is %d ms behind", lost)
	}
	a.Elapse(20 * time.Second)
	b.Elapse(20 * time.Second)
	if lost := leader.Now() - follower.Stamp(); lost < -50 || lost > 50 { // 0.1 % toward its own wall clock
		t.Errorf("20 s without entries: the new leader is %d ms behind", lost)
	}
}

func TestClockFollowsASlowerLeader(t *testing.T) {
	for _, interval := range []time.Duration{5 * time.Millisecond, time.Second, time.Hour} {
		a, b := testkit.NewClock(), testkit.NewClock()
		leader, follower := NewLogical(a, 0), NewLogical(b, 0)
		follower.EndReplay()
		for range 10_000 {
			a.Elapse(interval)
			b.Elapse(interval * 109 / 100)
			follower.Now()
			stamp := leader.Stamp()
			follower.Follow(stamp, false)
			follower.Applied(stamp)
		}
		limit := followBeyond + 2*max(interval, followFor)/10
		if ahead := follower.Now() - leader.Now(); ahead < 0 || ahead > limit.Milliseconds() {
			t.Errorf("with an entry every %v, the follower is %d ms ahead", interval, ahead)
		}
	}
}

// After an outage, a replica applies entries that are minutes old, at once or as a backlog that takes a while.
func TestClockLosesNoTimeToLateEntries(t *testing.T) {
	for _, toApply := range []time.Duration{0, 100 * time.Millisecond} {
		c := testkit.NewClock()
		leader, follower := NewLogical(c, 0), NewLogical(c, 0)
		follower.EndReplay()
		follower.Applied(leader.Stamp())
		c.Elapse(time.Hour)
		var stamps []int64
		for range 100 {
			c.Elapse(time.Second)
			stamps = append(stamps, leader.Stamp())
		}
		c.Elapse(5 * time.Minute)
		for _, stamp := range stamps {
			c.Elapse(toApply)
			follower.Follow(stamp, false)
			follower.Applied(stamp)
		}
		if lost := leader.Now() - follower.Now(); lost != 0 {
			t.Errorf("with %v for each entry, the follower has lost %d ms", toApply, lost)
		}
	}
}

// On a busy leader, entries are old by the time they are applied. If their time were taken for now, time
// would stop.
func TestClockApplyLagDoesNotSlow(t *testing.T) {
	c := testkit.NewClock()
	l := NewLogical(c, 0)
	begin := l.Now()
	l.EndReplay()
	for range 10_000 {
		stamp := l.Stamp()
		c.Elapse(time.Millisecond)
		l.Applied(stamp)
	}
	wantTime(t, "after 10 s", l.Now(), begin+10_000)
}

func TestClockReplayAndAdopt(t *testing.T) {
	c := testkit.NewClock()
	real := c.Wall().UnixMilli()
	l := NewLogical(c, real+7_200_000) // as if Load had used a wall clock two hours ahead
	l.Applied(real - 60_000)           // an old entry of the log
	wantTime(t, "after replay", l.Now(), real+7_200_000)
	l.EndReplay()
	l.Applied(real)
	wantTime(t, "after the first live entry", l.Now(), real)
	c.Elapse(3 * time.Second)
	l.Applied(real)
	wantTime(t, "a late entry", l.Now(), real+3_000)
}

func TestClockNeverGoesBack(t *testing.T) {
	l := NewLogical(System(), 0)
	stop := make(chan struct{})
	var wg sync.WaitGroup
	for range 4 {
		wg.Go(func() {
			last := int64(0)
			for {
				select {
				case <-stop:
					return
				default:
				}
				for _, f := range []func() int64{l.Now, l.Stamp} {
					n := f()
					if n < last {
						t.Errorf("went back by %d ms", last-n)
						return
					}
					last = n
				}
			}
		})
	}
	for i := range int64(2000) {
		l.Applied(l.Now() + i%3)
	}
	close(stop)
	wg.Wait()
}

// keepOnce has a keeper write its file once, and returns the file's path.
func keepOnce(t *testing.T, c Clock, l *Logical, index uint64) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), FileName)
	testkit.Close(t, NewKeeper(path, c, l, func() uint64 { return index }, nil))
	return path
}

func TestClockRestart(t *testing.T) {
	const hour = int64(3_600_000)
	for name, c := range map[string]struct {
		down func(*testkit.Clock) // what happens while the node is down
		want int64                // milliseconds that pass
	}{
		"same boot":             {func(c *testkit.Clock) { c.Elapse(time.Hour) }, hour},
		"same boot, wall jumps": {func(c *testkit.Clock) { c.Elapse(time.Hour); c.Jump(-9 * time.Hour) }, hour},
		"boot clock set back":   {func(c *testkit.Clock) { c.Elapse(time.Hour); c.Since -= 2 * time.Hour }, 0},
		"reboot": {func(c *testkit.Clock) {
			c.Elapse(time.Hour)
			c.ID = "b2"
			c.Since = 0
		}, hour},
		"reboot, wall back":    {func(c *testkit.Clock) { c.Jump(-9 * time.Hour); c.ID = "b2" }, 0},
		"reboot, wall far off": {func(c *testkit.Clock) { c.Jump(9999 * time.Hour); c.ID = "b2" }, 23 * hour},
		"boot unknown":         {func(c *testkit.Clock) { c.Elapse(time.Hour); c.ID = "" }, hour},
	} {
		t.Run(name, func(t *testing.T) {
			clock := testkit.NewClock()
			l := NewLogical(clock, 1_000_000_000_000) // far from the wall clock's time
			path := keepOnce(t, clock, l, 17)
			c.down(clock)
			got := Load(path, clock)
			wantTime(t, "restart", got, 1_000_000_000_000+c.want)
			if f, err := ReadFile(path); err != nil || f.Index != 17 {
				t.Errorf("index %d, %v", f.Index, err)
			}
		})
	}
}

func TestClockDamagedFile(t *testing.T) {
	c := testkit.NewClock()
	path := keepOnce(t, c, NewLogical(c, 0), 1)
	good, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for name, bad := range map[string]string{
		"empty": "", "torn": string(good[:20]), "zeros": strings.Repeat("\x00", 100),
		"altered": strings.Replace(string(good), `"logical":1`, `"logical":9`, 1),
	} {
		if err := os.WriteFile(path, []byte(bad), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := ReadFile(path); !errors.Is(err, disk.ErrDamaged) {
			t.Errorf("%s: %v", name, err)
		}
		wantTime(t, name, Load(path, c), c.Wall().UnixMilli())
	}
}

func TestTornFileStillLimitsTheWallClock(t *testing.T) {
	path := filepath.Join(t.TempDir(), FileName)
	synctest.Test(t, func(t *testing.T) {
		c := testkit.NewClock()
		l := NewLogical(c, 0)
		k := NewKeeper(path, c, l, func() uint64 { return 1 }, func(err error) { t.Error(err) })
		time.Sleep(2 * timeFileEvery)
		testkit.Close(t, k)
		if err := os.Truncate(path, 0); err != nil {
			t.Fatal(err)
		}
		c.ID = "b2"
		c.Jump(9999 * time.Hour)
		wantTime(t, "after a power loss", Load(path, c), l.Now()+maxDowntime.Milliseconds())
	})
}

// servedClock is set by a time service some time after the boot.
type servedClock struct {
	*testkit.Clock
	booted, synchronizedAt time.Time
}

func (c servedClock) Boot() (string, time.Duration) { return "another boot", time.Since(c.booted) }
func (c servedClock) Synchronized() bool            { return !time.Now().Before(c.synchronizedAt) }

// If it did not, sales would open and close late ever after.
func TestLongDowntimeCountsWithASynchronizedClock(t *testing.T) {
	const week = 7 * 24 * time.Hour
	for syncTakes, want := range map[time.Duration]time.Duration{0: week, 20 * time.Second: week, time.Hour: maxDowntime} {
		synctest.Test(t, func(t *testing.T) {
			c := testkit.NewClock()
			l := NewLogical(c, 0)
			path := keepOnce(t, c, l, 1)
			c.Jump(week)
			wantTime(t, "after a week", Load(path, servedClock{c, time.Now(), time.Now().Add(syncTakes)}), l.Now()+want.Milliseconds())
		})
	}
}

func TestTimeKeeperWrites(t *testing.T) {
	path := filepath.Join(t.TempDir(), FileName)
	synctest.Test(t, func(t *testing.T) {
		clock := System()
		l := NewLogical(clock, 0)
		index := uint64(3)
		k := NewKeeper(path, clock, l, func() uint64 { return index }, func(err error) { t.Error(err) })
		time.Sleep(10500 * time.Millisecond)
		f, err := ReadFile(path)
		if age := l.Now() - f.Logical; err != nil || age < 0 || age > 1000 {
			t.Errorf("the file is %d ms old, %v", age, err)
		}
		index = 4
		testkit.Close(t, k)
		testkit.Close(t, k)
		f, err = ReadFile(path)
		if err != nil || f.Index != 4 || f.Logical != l.Now() {
			t.Errorf("at the end: %+v, %v", f, err)
		}
	})
}

func BenchmarkLogicalClock(b *testing.B) {
	l := NewLogical(System(), 0)
	b.Run("now", func(b *testing.B) {
		b.RunParallel(func(pb *testing.PB) {
			for pb.Next() {
				l.Now()
			}
		})
	})
	b.Run("applied", func(b *testing.B) {
		for b.Loop() {
			l.Applied(0)
		}
	})
}
