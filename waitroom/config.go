package waitroom

import "github.com/usherhq/usher/shard/fields"

// Config holds the settings that a room is opened with.
type Config struct {
	MaxActive    uint32 // the most admissions at once, unused or in session; at least 1
	NewPerMinute uint32 // the most admissions in any 60 s; at least 1
	FirstUse     int64  // the time after an admission within which its session must begin, in ms
	Session      int64  // the length of a session, in ms
	OpensAt      int64  // when admissions begin, in unix ms; 0 means immediately
	Lobby        bool   // whether a draw orders the buyers who come before OpensAt; otherwise they queue by arrival
	Auto         bool   // whether the engine adapts the rate of admissions to its measurements
	Invited      bool   // whether joining needs an invitation code
	Tiers        []Tier // sorted by name; tier i has lane i+1

	// These options need a cluster version of at least OptionsVersion. They cannot be changed after the room is opened.
	Standalone bool   // the room ignores the seats, and admits until the sales of its events end
	PerHolder  uint32 // the most places that one holder may have in all events of the room; 0 means no limit
	Guarantee  bool   // a buyer is admitted only while the free places suffice for everybody inside
}

// Tier is a priority lane: a separate queue beside the general one. The tier gets Lane admissions for every General admissions from
// the general lane. Both numbers are in 1…MaxRatio.
type Tier struct {
	Name    string
	General uint16
	Lane    uint16
}

// Limits of a room.
const (
	MaxNights  = 64            // events of a room
	MaxTiers   = 16            // priority lanes of a room
	MaxID      = 200           // bytes
	MaxReason  = 200           // bytes
	MaxMessage = 500           // bytes
	MaxCount   = 1_000_000_000 // the largest MaxActive and NewPerMinute
	MaxRatio   = 1000          // the largest Tier.General and Tier.Lane

	maxRooms   = 1 << 16                // in one Raft group
	maxTickets = 1 << 27                // queue tickets that a room can have at once, and the highest number
	maxSpan    = 366 * 24 * 3600 * 1000 // the longest FirstUse and Session, in ms
)

func (c *Config) valid() bool {
	countsOK := positiveUpTo(c.MaxActive, MaxCount) && positiveUpTo(c.NewPerMinute, MaxCount)
	timesOK := positiveUpTo(c.FirstUse, maxSpan) && positiveUpTo(c.Session, maxSpan) && c.OpensAt >= 0
	if !countsOK || !timesOK || len(c.Tiers) > MaxTiers {
		return false
	}
	for i, tier := range c.Tiers {
		ratioOK := positiveUpTo(tier.General, MaxRatio) && positiveUpTo(tier.Lane, MaxRatio)
		nameOK := positiveUpTo(len(tier.Name), MaxID)
		inOrder := i == 0 || c.Tiers[i-1].Name < tier.Name
		if !ratioOK || !nameOK || !inOrder {
			return false
		}
	}
	return true
}

func positiveUpTo[T uint16 | uint32 | int | int64](value, limit T) bool {
	return value >= 1 && value <= limit
}

// OptionsVersion is the first cluster version with the options of Config, with sessions that are bound to a browser, and with rooms
// that are added or reconfigured during a sale.
const OptionsVersion = 18

func (c *Config) hasOptions() bool { return c.Standalone || c.PerHolder != 0 || c.Guarantee }

func (c *Config) listOptions(f *fields.Fields) {
	f.Bool(&c.Standalone)
	f.U32(&c.PerHolder)
	f.Bool(&c.Guarantee)
}

// State is the state that operators have set. The numbers are in the log and never change.
type State uint8

const (
	Open     State = 0 // buyers may join, and are admitted
	Paused   State = 1 // nobody is admitted, but holders may join
	Closed   State = 2 // nobody is admitted, nobody may join; sessions continue
	Draining State = 3 // nobody may join, but the buyers who wait are admitted
)

// Phase says whether a room has opened, and whether its draw is complete.
type Phase uint8

const (
	Before  Phase = 0 // until OpensAt
	Drawing Phase = 1 // the draw is ordering the early buyers; those that it has reached can be admitted already
	Opened  Phase = 2 // the room has opened, and any draw is complete
)
