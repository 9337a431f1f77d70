package limits

import (
	"fmt"
	"time"
)

// Limit is one of the limits.
type Limit int

// The limits. Each counts for itself what it is named after.
const (
	HolderCalls Limit = iota
	AddressCalls
	KeyCalls
	HolderHolds
	AddressHolds
	HolderJoins
	AddressJoins
	HolderSockets
	AddressSockets
	HolderGuesses
	AddressGuesses
	count
)

// Rates has the value of each limit, in the unit of its rule. 0 means the default, and a negative one no limit.
type Rates [count]int

// rules says what each limit is. docs/operations/rate-limits.md gives the reasons for the values.
var rules = [count]struct {
	name     string        // in errors, metrics and flags
	usual    int           // the default; 0 means no limit
	what     string        // the callers may do, in errors
	per      time.Duration // in which they may do it that often; 0 for what is open at the same time
	together time.Duration // for how long they may save up what they do not do
}{
	HolderCalls:    {"holder-calls", 20, "a holder may make %d calls a second", time.Second, 10 * time.Second},
	AddressCalls:   {"address-calls", 1000, "an address may make %d calls a second", time.Second, 10 * time.Second},
	KeyCalls:       {"key-calls", 0, "a key may make %d calls a second", time.Second, 10 * time.Second},
	HolderHolds:    {"holder-holds", 60, "a holder may abandon %d holds an hour", time.Hour, time.Hour},
	AddressHolds:   {"address-holds", 5000, "the holders at an address may abandon %d holds an hour", time.Hour, time.Hour},
	HolderJoins:    {"holder-joins", 60, "a holder may join queues %d times an hour", time.Hour, time.Hour},
	AddressJoins:   {"address-joins", 20_000, "the holders at an address may join queues %d times an hour", time.Hour, time.Hour},
	HolderSockets:  {"holder-sockets", 50, "a holder may have %d websockets", 0, 0},
	AddressSockets: {"address-sockets", 5000, "an address may have %d websockets", 0, 0},
	HolderGuesses:  {"holder-guesses", 60, "a holder may try %d wrong vouchers and channel keys an hour", time.Hour, time.Hour},
	AddressGuesses: {"address-guesses", 20_000, "the holders at an address may try %d wrong vouchers and channel keys an hour", time.Hour, time.Hour},
}

// crowd is how many times more than one address those callers may do together whose addresses are hidden by a proxy.
const crowd = 20

func (l Limit) String() string { return rules[l].name }

// Named returns the limit with this name.
func Named(name string) (Limit, error) {
	names := make([]string, count)
	for l := range count {
		if names[l] = rules[l].name; names[l] == name {
			return l, nil
		}
	}
	return 0, fmt.Errorf("%q is not one of %q", name, names)
}
