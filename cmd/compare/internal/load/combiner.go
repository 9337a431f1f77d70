//go:build linux

package load

import (
	"context"
	"runtime"
	"sync"

	"github.com/redis/rueidis"
)

// combiner does for Valkey what Usher's Go client does: a lone call leaves at once, and calls that arrive while all senders are busy
// leave together. It lacks that client's deadlines, cancellation and retries, and so their cost.
type combiner struct {
	send       runFunc
	waiting    chan *combinedCall
	collecting sync.Mutex // keeps two idle senders from splitting the calls that wait
}

type combinedCall struct {
	commands []rueidis.Completed
	results  []rueidis.RedisResult
	err      error
	done     sync.WaitGroup
}

const (
	combinerSenders = 2    // round trips in flight
	mostCombined    = 1000 // calls in a round trip, as in a batch of Usher
)

func newCombiner(send runFunc) *combiner {
	c := &combiner{send: send, waiting: make(chan *combinedCall, 8*mostCombined)}
	for range combinerSenders {
		go func() {
			for calls := c.collect(nil); len(calls) > 0; calls = c.collect(calls[:0]) {
				c.sendTogether(calls)
			}
		}()
	}
	return c
}

// stop ends the senders. All calls of run must have returned.
func (c *combiner) stop() { close(c.waiting) }

func (c *combiner) run(_ context.Context, commands []rueidis.Completed) ([]rueidis.RedisResult, error) {
	call := &combinedCall{commands: commands}
	call.done.Add(1)
	c.waiting <- call
	call.done.Wait()
	return call.results, call.err
}

// collect waits for a call, and appends all calls that wait. After stop it appends nothing.
func (c *combiner) collect(calls []*combinedCall) []*combinedCall {
	c.collecting.Lock()
	defer c.collecting.Unlock()
	first, open := <-c.waiting
	if !open {
		return calls
	}
	calls = append(calls, first)
	runtime.Gosched() // lets the callers that the last response woke make their next calls
	for len(c.waiting) > 0 && len(calls) < mostCombined {
		calls = append(calls, <-c.waiting)
	}
	return calls
}

func (c *combiner) sendTogether(calls []*combinedCall) {
	commands := make([]rueidis.Completed, 0, len(calls)+1) // with room for WAIT
	for _, call := range calls {
		commands = append(commands, call.commands...)
	}
	results, err := c.send(context.Background(), commands)
	for _, call := range calls {
		call.err = err
		if err == nil {
			call.results = results[:len(call.commands)]
			results = results[len(call.commands):]
		}
		call.done.Done()
	}
}
