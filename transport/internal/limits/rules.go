package limits

import (
	"fmt"
	"time"
)

type Limit int

// Each name says for whom the limit counts, and what it counts. A Challenge is one request for a mailed confirmation code.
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
	RecipientMails
	AddressMails
	RecipientCodes
	ChallengeCodes
	AddressCodes
	count
)

// Rates holds the value of each limit, in the unit of its rule. 0 means the default, and a negative value means no limit.
type Rates [count]int

// The defaults for holders are well above what real buyers do: the built-in page makes about ten calls when it opens, and an
// undecided buyer abandons a dozen holds. Those for addresses only stop floods, because thousands of people can share one.
var rules = [count]struct {
	name         string        // in errors, metrics and flags
	defaultValue int           // 0 means no limit
	message      string        // with %d for the value
	per          time.Duration // the period of the rate; 0 for a limit on concurrent use
	burst        time.Duration // for how long unused allowance accumulates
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
	RecipientMails: {"recipient-mails", 5, "an address may ask for %d such messages to one mailbox an hour", time.Hour, time.Hour},
	AddressMails:   {"address-mails", 1000, "an address may ask for %d codes and links an hour", time.Hour, time.Hour},
	RecipientCodes: {"recipient-codes", 20, "an address may ask for %d codes to one mailbox a day, and all addresses together for ten times as many", 24 * time.Hour, 24 * time.Hour},
	// With the default, a challenge expires before it gains another try.
	ChallengeCodes: {"challenge-codes", 5, "a challenge allows %d wrong codes: ask for a new code", time.Hour, time.Hour},
	AddressCodes:   {"address-codes", 200, "an address may try %d wrong codes an hour", time.Hour, time.Hour},
}

// proxyFactor multiplies an address limit for the callers whose addresses a proxy hides, because they all share one bucket.
const proxyFactor = 20

func (l Limit) String() string { return rules[l].name }

func Named(name string) (Limit, error) {
	names := make([]string, count)
	for l := range count {
		names[l] = rules[l].name
		if names[l] == name {
			return l, nil
		}
	}
	return 0, fmt.Errorf("%q is not one of %q", name, names)
}
