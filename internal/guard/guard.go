// Package guard isolates panics in the code that an embedder passes to Usher, such as payment providers, a logger or a clock. On
// one of Usher's goroutines, a panic would crash the process, and then each node that takes over its work. This package turns the
// panic into an error, or into the result that the wrapper documents.
//
// Some faults cannot be caught and still end the process: os.Exit, a panic on a goroutine that the embedder's code started, and
// fatal errors of the runtime, such as concurrent map writes.
//
// Usher's own code does not run through this package, because its bugs should not be hidden.
package guard

import (
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"sync"
	"time"
)

// logEvery is the minimum interval between logged panics of one method.
const logEvery = time.Minute

// Panic is the error that a panic is turned into. It does not wrap the panic's value, which must not be mistaken for an
// error that the code returned.
type Panic struct {
	In    string // the method that panicked, e.g. Config.Clock.Wall
	Value any
	Stack []byte
}

func (p *Panic) Error() string { return fmt.Sprintf("usher: %s panicked: %v", p.In, p.Value) }

// Guard is safe for concurrent use.
type Guard struct {
	log   *slog.Logger
	alarm func()

	mu     sync.Mutex
	logged map[string]time.Time
}

// New returns a guard that calls alarm for each panic that it logs. log should come from Logger.
func New(log *slog.Logger, alarm func()) *Guard {
	return &Guard{log: log, alarm: alarm, logged: make(map[string]time.Time)}
}

// Run calls f, which the log identifies as owner.method. The error is a *Panic if f panics, or returns an error whose methods do,
// such as a nil pointer.
func (g *Guard) Run(owner, method string, f func() error) error {
	crash, err := catch(owner, method, f)
	if crash == nil {
		return err
	}
	g.report(crash)
	return crash
}

func catch(owner, method string, f func() error) (crash *Panic, err error) {
	defer func() {
		if v := recover(); v != nil {
			crash = &Panic{owner + "." + method, v, debug.Stack()}
		}
	}()
	if err = f(); err != nil {
		callMethods(err)
	}
	return nil, err
}

// callMethods calls the methods of an error now, because a panic in a later call would not be caught.
func callMethods(err error) {
	var p *Panic
	_ = errors.As(err, &p)
	_ = err.Error()
	_ = errors.Is(err, errUnused)
}

// errUnused matches nothing, so errors.Is calls the methods of every error in a chain.
var errUnused = errors.New("matches no other error")

func (g *Guard) report(p *Panic) {
	g.mu.Lock()
	last, wasLogged := g.logged[p.In]
	now := time.Now()
	quiet := wasLogged && now.Sub(last) < logEvery
	if !quiet {
		g.logged[p.In] = now
	}
	g.mu.Unlock()
	if !quiet {
		g.alarm()
		g.log.Error("usher: code passed to Usher panicked; Usher continues without its result", "in", p.In, "panic", fmt.Sprint(p.Value), "stack", string(p.Stack))
	}
}
