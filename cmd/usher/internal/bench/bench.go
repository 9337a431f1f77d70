// Package bench measures an engine: usher bench claims, api, checkout, lease and queue. Each benchmark has a file, with its load
// beside it. Each opens [Replicas] of its own, and at the end compares what clients were granted (a [Ledger]) with the
// engine's seat map: an engine that sells a seat twice has no valid figures. real.go has the events and buyers of a real on-sale.
// Larger simulations are in the folders below.
package bench

import (
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/usherhq/usher/engine"
)

const (
	MaxClients  = 1 << 16
	MaxDuration = 10 * time.Minute
	// HoldTTL is longer than any run, so that no hold expires during one.
	HoldTTL = time.Hour
	// AnswerTime is how long a claim that is still running at the end may take.
	AnswerTime = 30 * time.Second
	// MaxLag is how long the seat map may lag behind the last answer, because any replica may
	// answer a read.
	MaxLag = 5 * time.Second

	venue  = "bench"
	Series = "bench" // one series: one group, so one hot log
)

func holderName(i int) string { return fmt.Sprintf("client-%d", i) }

func FanName(who uint32) string { return "fan-" + strconv.Itoa(int(who)) }

// IsLate reports whether a call was refused because the holder's lease has ended.
func IsLate(err error) bool {
	return errors.Is(err, engine.ErrHoldExpired) || errors.Is(err, engine.ErrStaleFencingToken) || errors.Is(err, engine.ErrHoldReleased)
}

// coprime returns a step that visits each of n seats once before it returns to the first.
func coprime(n int) int {
	for s := n*618/1000 + 1; ; s++ {
		if gcd(s, n) == 1 {
			return s
		}
	}
}

func gcd(a, b int) int {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}
