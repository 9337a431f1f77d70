// The simulator adds this file to Go's runtime. With GOMAXPROCS=1, the goroutines of a synctest bubble then run one at a time, in an
// order that depends only on a seed. Each belongs to a simulated process, which has its own clock and can be paused or killed.

package runtime

import (
	"internal/runtime/maps"
	"unsafe"
)

// The states of a simulated process. Package kernel has the same numbers.
const (
	simRunning = iota
	simPaused
	simDead
)

var (
	simOn    bool
	simBusy  bool      // a goroutine has the turn. It keeps it while it waits for the collector, which takes it out of its bubble
	simSeeds [2]uint64 // outside the bubble, and inside
	simProcs [1 << 12]struct {
		state      uint8
		since, ppm int64 // its clock has gained ppm millionths of the time since then
	}
	simReady, simHeld simList

	// SimOnLock is called before a goroutine of a process other than 0 locks a mutex, with the number of those that it holds.
	SimOnLock func(held int32)
	// SimOnPanic is called in place of ending the program, for a panic that nobody recovers. It must not return.
	SimOnPanic func(any)
)

type simList struct {
	n  int
	gs [1 << 17]guintptr
}

func (l *simList) add(gp *g) { l.gs[l.n].set(gp); l.n++ }

// SimRun runs f in a bubble, as process 0.
func SimRun(seed uint64, f func()) {
	simSeeds[1] = simMix(&seed)
	simOn = true
	synctestRun(f)
}

// SimRand returns the next random number. Goroutines outside the bubble have their own sequence.
//
//go:nosplit
func SimRand() uint64 {
	if getg().bubble != nil {
		return simMix(&simSeeds[1])
	}
	return simMix(&simSeeds[0])
}

// simMix is SplitMix64.
//
//go:nosplit
func simMix(s *uint64) uint64 {
	*s += 0x9e3779b97f4a7c15
	z := (*s ^ *s>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}

// simNext picks the next goroutine. Those of paused and dead processes count as blocked, so that time passes without them.
func simNext() *g {
	for !simBusy && simReady.n > 0 {
		i := simMix(&simSeeds[1]) % uint64(simReady.n)
		gp := simReady.gs[i].ptr()
		simReady.n--
		simReady.gs[i] = simReady.gs[simReady.n]
		switch simProcs[gp.simProc].state {
		case simRunning:
			simBusy = true
			return gp
		case simPaused:
			simHeld.add(gp)
		}
		b := gp.bubble
		lock(&b.mu)
		b.running--
		wake := b.maybeWakeLocked()
		unlock(&b.mu)
		if wake != nil {
			ready(wake, 0, false)
		}
	}
	return nil
}

// SimProcess returns the process of this goroutine.
func SimProcess() int32 { return getg().simProc }

// SimEnter moves this goroutine to a process. Goroutines and timers belong to the process that made them.
func SimEnter(p int32) { getg().simProc = p }

// SimSetState pauses, resumes or kills a process. A dead one runs no further instruction, not even a deferred call.
func SimSetState(p int32, state uint8) {
	simProcs[p].state = state
	b := getg().bubble
	lock(&b.mu)
	for ; simHeld.n > 0; simHeld.n-- { // simNext sorts them again
		simReady.add(simHeld.gs[simHeld.n-1].ptr())
		b.running++
	}
	unlock(&b.mu)
}

// SimSetDrift makes the clock and the timers of a new process run faster by ppm millionths.
func SimSetDrift(p int32, ppm int64) {
	simProcs[p].since = SimNow()
	simProcs[p].ppm = ppm
}

// SimNow returns the true time, in nanoseconds.
func SimNow() int64 { return getg().bubble.now }

// simLocalNow returns the time by the clock of this goroutine's process.
func simLocalNow() int64 {
	p := &simProcs[getg().simProc]
	now := SimNow()
	return now + (now-p.since)*p.ppm/1e6
}

// simTrueWait returns how long it takes until the clock of this goroutine's process has advanced by at least d.
func simTrueWait(d int64) int64 {
	ppm := simProcs[getg().simProc].ppm
	if ppm == 0 || d <= 0 || d > 1<<42 { // over an hour: the product below could overflow, and no run lasts that long
		return d
	}
	return d*1e6/(1e6+ppm) + 2 // both divisions round
}

// simTrueTimer converts the arguments of a timer.
func simTrueTimer(when, period int64) (int64, int64) {
	if getg().bubble == nil {
		return when, period
	}
	return SimNow() + simTrueWait(when-SimNow()), simTrueWait(period)
}

// SimLock is called before each Mutex.Lock, where the scheduler of a real machine might preempt the goroutine.
func SimLock() {
	gp := getg()
	if gp.bubble != nil && gp.simProc != 0 && gp.m.locks == 0 {
		SimOnLock(gp.simLocks)
	}
	SimCountLocks(1)
}

// SimCountLocks counts the mutexes that this goroutine holds. It may unlock one that another goroutine has locked.
func SimCountLocks(change int32) {
	gp := getg()
	gp.simLocks = max(0, gp.simLocks+change)
}

const simKeyBits = 19

// simKeys keeps every object alive that was the key of a map or the target of a weak pointer, so that nothing depends on when the
// collector runs or on which addresses it frees.
var simKeys struct {
	n       uint32
	objects [1 << simKeyBits]unsafe.Pointer
	numbers [1 << simKeyBits]uint32
}

// simInit runs before any package makes a map.
func simInit() { maps.SimNumber = simNumber }

// simNumber numbers objects in the order of first use. It returns 0 for what is not on the heap.
func simNumber(p unsafe.Pointer) uint64 {
	if spanOfHeap(uintptr(p)) == nil {
		return 0
	}
	k := &simKeys
	i := uint64(uintptr(p)) * 0x9e3779b97f4a7c15 >> (64 - simKeyBits)
	for ; k.objects[i] != p; i = (i + 1) % uint64(len(k.objects)) {
		if k.objects[i] == nil {
			k.n++
			if k.n == uint32(len(k.objects)) {
				throw("sim: too many pointers as keys")
			}
			k.objects[i] = p
			k.numbers[i] = k.n
			break
		}
	}
	return uint64(k.numbers[i])
}
