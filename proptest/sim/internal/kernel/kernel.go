//go:build linux

// Package kernel is the operating system of the simulator: hosts with a clock, a network and a disk, and processes that can be
// paused and killed. Programs use it unchanged, through packages time, net and os.
//
// It needs the overlay that package sim builds with. One goroutine then runs at a time, until it blocks or, in a process, locks a
// mutex. So the simulator's own state needs no locks. All random numbers, also those of math/rand and crypto/rand, come from the
// seed.
//
// Goroutines outside any process, such as clients and checkers, run on the host Outside, and are never disturbed.
package kernel

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"runtime"
	"runtime/debug"
	"time"
)

// rt holds the functions that the overlay adds to Go's runtime: see testdata/overlay in package sim.
var rt struct {
	run      func(seed uint64, f func())
	now      func() int64 // returns the virtual time in unix nanoseconds
	process  func() int32
	enter    func(process int32)
	setState func(process int32, state uint8)
	setDrift func(process int32, ppm int64)
	install  func(hooks)
}

type hooks struct {
	onLock     func(held int32)
	onPanic    func(any)
	dial       func(context.Context, string) (net.Conn, error)
	listen     func(string) (net.Listener, error)
	onFileCall func(op string, fd int, path string, off, n int64) (replaced bool, err error)
}

// noProcess is the id of goroutines outside any simulated process.
const noProcess = 0

const (
	running uint8 = iota
	paused
	dead
)

type Config struct {
	Seed uint64
	// One Mutex.Lock in YieldEvery lets other goroutines run first, and one in StallEvery sleeps for up to 128 ms, as on a busy
	// machine. 0 means never.
	YieldEvery, StallEvery int
	// SocketBuffer is how many bytes of a connection may be unread before a write blocks.
	SocketBuffer int
	// OnPanic gets a panic outside any process, or in one without its own OnPanic. It must end the program.
	OnPanic func(report string)
}

// Start is the true time at which every run starts. True time is the simulation's clock, without any host's drift.
var Start = time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)

var (
	config    Config
	Outside   = &Host{Name: "outside", IP: "127.0.0.1"}
	processes = []*Process{{Host: Outside}} // by id, beginning with noProcess
)

// Run runs f on virtual time, once in the life of the program. f must end the program: the goroutines of dead processes never end.
func Run(c Config, f func()) {
	if rt.run == nil {
		panic("this program needs the simulator's overlay: use go run ./proptest/sim")
	}
	runtime.GOMAXPROCS(1)
	config = c
	rt.install(hooks{onLock, onPanic, dial, listen, onFileCall})
	rt.run(c.Seed, func() {
		time.Sleep(time.Until(Start))
		f()
	})
}

// Now returns the true time since Start. In a process, package time has that process's clock, which may drift.
func Now() time.Duration { return time.Duration(rt.now() - Start.UnixNano()) }

func Between(a, b time.Duration) time.Duration { return a + rand.N(b-a+1) }

// OneIn is true once in n calls, and never if n is 0.
func OneIn(n int) bool { return n > 0 && rand.N(n) == 0 }

type Host struct {
	Name, IP string
	Disk     *Disk         // nil: its processes write no files
	Latency  time.Duration // the most that is added to the delay of its packets
	Skew     time.Duration // of its wall clock
	Drift    int           // how much faster the monotonic clock of its next process runs, in millionths

	off    bool
	booted time.Duration
	blocks map[link]int // how many faults block each of its outgoing links
}

// PowerOff kills the host's processes. Its connections fall silent, and its disk loses some or all of what was not synced.
func (h *Host) PowerOff() {
	h.off = true
	dropUndelivered(h)
	for _, p := range processes {
		if p.Host == h {
			p.Kill()
		}
	}
	if h.Disk != nil {
		outside(h.Disk.losePower)
	}
}

func (h *Host) PowerOn() {
	h.off = false
	h.booted = Now()
	rewire()
}

// Process is one run of a program. It implements engine.Clock.
type Process struct {
	Host *Host
	// OnPanic is called outside the process, after a panic has killed it.
	OnPanic func(report string)
	// DiskFailed is true once a write has failed in this process.
	DiskFailed bool

	id       int32
	state    uint8
	started  time.Time
	ended    chan struct{}
	unlinked []string
}

func (h *Host) NewProcess() *Process {
	p := &Process{Host: h, id: int32(len(processes)), started: Start.Add(Now()), ended: make(chan struct{})}
	processes = append(processes, p)
	rt.setDrift(p.id, int64(h.Drift))
	return p
}

func current() *Process { return processes[rt.process()] }

// outside calls f as if outside any process, so that f's system calls are not intercepted. f must not block.
func outside(f func()) {
	defer rt.enter(rt.process())
	rt.enter(noProcess)
	f()
}

func Go(f func()) { processes[noProcess].Go(f) }

func (p *Process) Go(f func()) {
	defer rt.enter(rt.process())
	rt.enter(p.id)
	go f()
}

func (p *Process) Dead() bool { return p.state == dead }

func (p *Process) Ended() <-chan struct{} { return p.ended }

// Kill ends the process as SIGKILL does. If the caller belongs to it, the caller runs on until it blocks.
func (p *Process) Kill() {
	if !p.Dead() {
		p.setState(dead)
		closeSockets(p)
		close(p.ended)
	}
}

// Pause stops the process, but not its clock.
func (p *Process) Pause() { p.setState(paused) }

func (p *Process) Resume() { p.setState(running) }

func (p *Process) setState(state uint8) {
	if !p.Dead() {
		p.state = state
		rt.setState(p.id, state)
	}
}

func (p *Process) Wall() time.Time { return Start.Add(Now() + p.Host.Skew) }

// Monotonic returns the time since the process started, by its clock. It must be called in the process.
func (p *Process) Monotonic() time.Duration { return time.Since(p.started) }

// Boot returns an id of the host's boot and the time since then, by the drifting clock.
func (p *Process) Boot() (string, time.Duration) {
	up := Now() - p.Host.booted
	drift := up * time.Duration(p.Host.Drift) / 1e6
	return fmt.Sprint(p.Host.Name, "@", p.Host.booted), time.Minute + up + drift
}

// onLock stands in for preemption before each Mutex.Lock. A goroutine that holds a mutex does not sleep: its process could be
// killed meanwhile, and all processes share the mutexes in global variables.
func onLock(held int32) {
	if held == 0 && OneIn(config.StallEvery) {
		time.Sleep(rand.N(time.Millisecond << rand.N(8)))
	} else if OneIn(config.YieldEvery) {
		runtime.Gosched()
	}
}

// onPanic turns a panic into the death of its process, and never returns.
func onPanic(value any) {
	p := current()
	rt.enter(noProcess)
	report := fmt.Sprintf("panic on %s: %v\n%s", p.Host.Name, value, debug.Stack())
	if p.OnPanic == nil {
		config.OnPanic(report)
	}
	p.Kill()
	p.OnPanic(report)
	select {}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func Leave() { rt.enter(noProcess) }
