// Package timing measures where a call spends its time, to explain slow requests in the log.
//
// A server wraps a call's context with [Measure], and reads [Context.Spent] afterwards. The code that waits calls [Begin] and
// [Wait.End]. Neither allocates, and without a [Context] neither reads the clock.
package timing

import (
	"context"
	"iter"
	"sync/atomic"
	"time"
)

type Stage uint8

const (
	Queue    Stage = iota // the caller's share of memory, CPUs or upload slots
	Receive               // the client, to send the request's body
	Upstream              // on a gateway: the node's response
	CatchUp               // this node's replica, to reach the leader's state
	Log                   // a command, to be committed and applied; it includes forwarding and elections
	Payment               // a payment provider, and the log entries that record its responses
	Send                  // the client, to read a long response
	stages
)

var names = [stages]string{"queue", "receive", "upstream", "catch_up", "log", "payment", "send"}

func (s Stage) String() string { return names[s] }

// Context is a context that adds up the waits of the calls that are made with it. It is safe for concurrent use.
type Context struct {
	context.Context
	spent [stages]atomic.Int64 // nanoseconds
}

func Measure(parent context.Context) *Context { return &Context{Context: parent} }

type contextKey struct{}

func (c *Context) Value(key any) any {
	if _, ok := key.(contextKey); ok {
		return c
	}
	return c.Context.Value(key)
}

// Spent returns the time in each stage that has occurred. Waits that overlap are each counted in full. c may be nil.
func (c *Context) Spent() iter.Seq2[Stage, time.Duration] {
	return func(yield func(Stage, time.Duration) bool) {
		for s := Stage(0); c != nil && s < stages; s++ {
			if d := c.In(s); d > 0 && !yield(s, d) {
				return
			}
		}
	}
}

// In returns the time in one stage. c may be nil.
func (c *Context) In(s Stage) time.Duration {
	if c == nil {
		return 0
	}
	return time.Duration(c.spent[s].Load())
}

// Wait is a wait in progress. The zero value measures nothing.
type Wait struct {
	sum   *atomic.Int64
	began time.Duration // since epoch
}

// epoch lets a wait read only the monotonic clock, which costs half as much as time.Now.
var epoch = time.Now()

func Begin(ctx context.Context, s Stage) Wait {
	c, _ := ctx.Value(contextKey{}).(*Context)
	return c.Begin(s)
}

// Begin accepts a nil c.
func (c *Context) Begin(s Stage) Wait {
	if c == nil {
		return Wait{}
	}
	return Wait{&c.spent[s], time.Since(epoch)}
}

// End must be called once.
func (w Wait) End() {
	if w.sum != nil {
		w.sum.Add(int64(time.Since(epoch) - w.began))
	}
}
