// Package reuse keeps values with channels from passing between tests. A channel that was made in a bubble of testing/synctest
// must not be used outside of it: the process would crash. The encoders and decoders of zstd have channels, too.
package reuse

import (
	"sync"
	"sync/atomic"
)

var stopped atomic.Bool

// Stop is called in processes that run tests: see raftfsm.Config.InMemory.
func Stop() { stopped.Store(true) }

// Stopped reports whether a value with a channel must be made anew for each use.
func Stopped() bool { return stopped.Load() }

// Pool is a sync.Pool for values with channels. New must be set.
type Pool struct{ sync.Pool }

// Get returns a value of an earlier Put, or a new one. After Stop all values are new.
func (p *Pool) Get() any {
	if Stopped() {
		return p.New()
	}
	return p.Pool.Get()
}
