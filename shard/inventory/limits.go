package inventory

import "math"

// These limits apply to every command about an event. Package seating has the limits for charts, and for the seats of one hold.
const (
	MaxBlockSeats  = 20_000    // seats in one command that blocks, unblocks or allots
	MaxHolderLen   = 512       // bytes
	MaxPaymentLen  = 255       // bytes
	MaxReasonLen   = 255       // bytes
	MaxEventIDLen  = 160       // bytes
	MaxMetaLen     = 64 << 10  // bytes of an event's opaque settings
	MaxApart       = 100       // seats of a search that allows them to be apart; each piece costs a search
	MaxChannels    = 255       // channels of one event
	MaxChannelName = 64        // bytes
	MinTTL         = 1_000     // milliseconds
	MaxTTL         = 3_600_000 // milliseconds; the longest TTL of an ordinary hold
	// MaxLongTTL is the longest TTL of a hold that is paid by invoice, in milliseconds. Before cluster version 8, it was MaxTTL.
	MaxLongTTL     = 45 * 24 * 3_600_000
	DefaultMaxKeys = 1 << 20 // idempotency keys that an event remembers at once
	// Retention is how long, in milliseconds of log time, the results for idempotency keys are kept. Ended holds are kept
	// at least as long.
	Retention = 24 * 3_600_000
	// MaxToken is the highest fencing token. Up to here a JSON number is exact.
	MaxToken = 1<<53 - 1

	never = math.MaxInt64

	msPerSecond = 1000
)

// orNever converts a time in which 0 means never to a time that can be compared with others.
func orNever(at int64) int64 {
	if at == 0 {
		return never
	}
	return at
}
