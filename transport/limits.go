package transport

import (
	"fmt"

	"github.com/usherhq/usher/transport/internal/limits"
)

// CallerLimits sets the rate limits per caller, so that a few callers cannot starve the rest. Zero means the default,
// and a negative value means no limit. The limits are per process. Fully trusted callers are not limited.
//
// Calls are limited per second, with a burst of ten seconds' worth. Holds and joins are limited per hour, and may all
// come at once. A hold that is booked does not count, so the limit applies to abandoned holds.
type CallerLimits struct {
	HolderCalls, AddressCalls     int // 20 and 1,000 a second
	KeyCalls                      int // a second, for a key that is not a buyer's; by default there is no limit
	HolderHolds, AddressHolds     int // 60 and 5,000 an hour
	HolderJoins, AddressJoins     int // of a queue; 60 and 20,000 an hour
	HolderSockets, AddressSockets int // 50 and 5,000 websockets at the same time
	HolderGuesses, AddressGuesses int // wrong vouchers and channel keys; 60 and 20,000 an hour
	RecipientMails, AddressMails  int // mailed codes and links that an address may ask for an hour: 5 of a kind per mailbox, 1,000 in all
	RecipientCodes                int // codes mailed to one mailbox a day; 20 per address, and ten times as many for all addresses
	ChallengeCodes, AddressCodes  int // wrong confirmation codes, by any caller; 5 per code that was mailed, and 200 an hour per address
}

// Set sets the limit that errors and metrics call name, such as "holder-calls".
func (l *CallerLimits) Set(name string, figure int) error {
	limit, err := limits.Named(name)
	if err != nil {
		return fmt.Errorf("transport: the limit %w", err)
	}
	*l.fields()[limit] = figure
	return nil
}

func (l *CallerLimits) fields() map[limits.Limit]*int {
	return map[limits.Limit]*int{
		limits.HolderCalls: &l.HolderCalls, limits.AddressCalls: &l.AddressCalls, limits.KeyCalls: &l.KeyCalls,
		limits.HolderHolds: &l.HolderHolds, limits.AddressHolds: &l.AddressHolds,
		limits.HolderJoins: &l.HolderJoins, limits.AddressJoins: &l.AddressJoins,
		limits.HolderSockets: &l.HolderSockets, limits.AddressSockets: &l.AddressSockets,
		limits.HolderGuesses: &l.HolderGuesses, limits.AddressGuesses: &l.AddressGuesses,
		limits.RecipientMails: &l.RecipientMails, limits.AddressMails: &l.AddressMails, limits.RecipientCodes: &l.RecipientCodes,
		limits.ChallengeCodes: &l.ChallengeCodes, limits.AddressCodes: &l.AddressCodes,
	}
}

func (l CallerLimits) values() (v limits.Rates) {
	for limit, field := range l.fields() {
		v[limit] = *field
	}
	return v
}
