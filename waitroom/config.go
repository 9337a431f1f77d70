package waitroom

import "github.com/usherhq/usher/shard/fields"

// OptionsVersion is the cluster version that has the options of Config, bound sessions, and rooms that are added or reconfigured.
const OptionsVersion = 18

// Limits of a room.
const (
	MaxNights  = 64 // events of a room
	MaxTiers   = 16
	MaxID      = 200           // bytes
	MaxReason  = 200           // bytes
	MaxMessage = 500           // bytes
	MaxCount   = 1_000_000_000 // of MaxActive and NewPerMinute
	MaxRatio   = 1000

	maxRooms   = 1 << 16
	maxTickets = 1 << 27                // of a room in all its life
	maxSpan    = 366 * 24 * 3600 * 1000 // of FirstUse and Session, ms
)

// Config has the settings that a room is opened with.
type Config struct {
	MaxActive    uint32 // most admissions that may be unused or in session; at least 1
	NewPerMinute uint32 // most admissions in any 60 s; at least 1
	FirstUse     int64  // ms from the admission within which the session must begin
	Session      int64  // length of a session, ms
	OpensAt      int64  // unix ms; 0: immediately
	Lobby        bool   // a draw orders those who come before OpensAt; false: they queue by arrival
	Auto         bool   // the engine adapts the pace to measurements, see Set.Pace
	Invited      bool   // joining needs an invitation code, see JoinInvited
	Tiers        []Tier // tier i has lane i+1; lane 0 is the general lane

	// The options need OptionsVersion, and never change.
	Standalone bool   // the room has no stock, and admits until the sales of its events end
	PerHolder  uint32 // most places that one holder may have in all events of the room; 0: no limit
	Guarantee  bool   // a ticket is admitted only while the free places cover everybody inside
}

func (c *Config) hasOptions() bool { return c.Standalone || c.PerHolder != 0 || c.Guarantee }

func (c *Config) listOptions(f *fields.Fields) {
	f.Bool(&c.Standalone)
	f.U32(&c.PerHolder)
	f.Bool(&c.Guarantee)
}

// Tier is a priority lane: a separate queue beside the general one. For every General admissions from the general lane there are
// Lane from this one. Both are 1…MaxRatio.
type Tier struct {
	Name    string
	General uint16
	Lane    uint16
}

func (c *Config) valid() bool {
	if c.MaxActive < 1 || c.MaxActive > MaxCount || c.NewPerMinute < 1 || c.NewPerMinute > MaxCount ||
		c.FirstUse < 1 || c.Session < 1 || c.FirstUse > maxSpan || c.Session > maxSpan || c.OpensAt < 0 || len(c.Tiers) > MaxTiers {
		return false
	}
	for i, t := range c.Tiers {
		if t.General < 1 || t.General > MaxRatio || t.Lane < 1 || t.Lane > MaxRatio || t.Name == "" || len(t.Name) > MaxID {
			return false
		}
		if i > 0 && c.Tiers[i-1].Name >= t.Name {
			return false
		}
	}
	return true
}

// State is the state that operators have set. The numbers are in the log and never change.
type State uint8

const (
	Open     State = 0
	Paused   State = 1 // nobody is admitted, but holders may join
	Closed   State = 2 // nobody is admitted, nobody may join; sessions continue
	Draining State = 3 // nobody may join, but those who wait are admitted
)

// Phase is the part of its life that a room is in.
type Phase uint8

const (
	Before  Phase = 0 // until OpensAt
	Drawing Phase = 1 // the draw is in progress: some tickets have their places already
	Opened  Phase = 2 // the room has opened, and any draw is complete
)
