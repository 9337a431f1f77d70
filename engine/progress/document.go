// Package progress computes a holder's position and expected wait from the progress document of a waiting room. The document is
// the same for everybody, so any cache can serve it, however many people wait.
//
// Get a [Document] from Rooms.Progress, or decode the response of GET /v1/events/{event_id}/room/progress into one. Get the
// [Ticket] from the holder's position, and after a draw complete it with [DrawnPlace]. docs/reference/waiting-room.md says when
// to read which.
package progress

import (
	"sync"
	"time"
)

// Document is the state of a waiting room at one moment, without anything that belongs to one holder. Its methods are safe for
// concurrent use. Do not copy it, change it or decode into it after calling one of them. Holders who arrive before the sale opens
// wait in a lobby, until a random draw gives each a position.
type Document struct {
	Epoch      string    `json:"epoch"`             // changes only after a restore from a backup; positions must then be read again
	Version    uint64    `json:"version"`           // of the waiting room; grows within an epoch
	ServerTime time.Time `json:"server_time"`       // when the document was made
	LineID     string    `json:"line_id,omitempty"` // as in the positions of its line; empty: the general line

	Phase         string     `json:"phase"` // before, drawing, line
	OpensAt       *time.Time `json:"opens_at,omitempty"`
	Paused        bool       `json:"paused,omitempty"`
	PausedReason  string     `json:"paused_reason,omitempty"`
	Message       string     `json:"message,omitempty"` // from the operator, to everybody who waits
	InLobby       int        `json:"in_lobby"`          // how many holders wait for the draw
	Waiting       int        `json:"waiting"`           // how many wait in line
	RatePerMinute int        `json:"rate_per_minute"`   // how many are admitted in a minute; 0 if unknown

	HeldByGuarantee bool `json:"held_by_guarantee,omitempty"` // the free places are kept for the buyers inside

	DrawID string `json:"draw_id,omitempty"` // names the result of the draw once it is complete; see ChunkPath

	FirstUseSeconds int `json:"first_use_seconds"` // how long an admission waits for its holder
	PollSeconds     int `json:"poll_seconds"`      // the longest safe interval between two reads of the document
	SpreadSeconds   int `json:"spread_seconds"`    // holders read their drawn positions at random within this time from OpensAt
	Near            int `json:"near"`              // a holder this close to the front should connect; see IsNear

	Pace   Pace    `json:"pace"`
	Clock  int64   `json:"clock"`  // a logical clock that ticks once for each admission from the general lane
	Nights []Night `json:"nights"` // the waiting room's published events
	Lanes  []Lane  `json:"lanes"`  // the general lane, then the tiers by name
	// Requested lists pairs of numbers, ascending: a position, and how many tickets are requested up to and including it, for any night.
	// It is empty in the lobby, during the draw, and while nobody has a request.
	Requested []int `json:"requested,omitempty"`

	indexed sync.Once
	marks   [][]mark // by lane: the running totals of Lane.Runs, built on first use
}

// Night is an event of a waiting room.
type Night struct {
	EventID     string `json:"event_id"`
	NothingLeft bool   `json:"nothing_left,omitempty"` // nobody is admitted for it at the moment
	SaleOver    bool   `json:"sale_over,omitempty"`
	Stock       *Stock `json:"stock,omitempty"` // nil: the sale is over
}

// Lane is one of the queues within a line: the general one, or that of a tier. Admissions alternate between the lanes.
type Lane struct {
	// Tier is empty for the general lane. A tier gets Share admissions for every Every general ones. Served counts its admissions
	// since Document.Clock was at Base.
	Tier   string `json:"tier,omitempty"`
	Every  int64  `json:"every,omitempty"`
	Share  int64  `json:"share,omitempty"`
	Base   int64  `json:"base,omitempty"`
	Served int64  `json:"served,omitempty"`

	Waiting int `json:"waiting"` // including those whose position is being drawn
	// Runs divides the lane into stretches from position 1, and has two numbers for each: its length, and how many of its
	// positions still wait.
	Runs []int `json:"runs"`
	// Fronts lists, for each of the document's nights, the first position that waits for it, or else the first position that has
	// not been given out yet.
	Fronts []int `json:"fronts"`
	// CheckUpTo is the highest position with an unused admission for an unpublished night, which Fronts cannot show. Holders at
	// or before it must ask the server whether they were admitted.
	CheckUpTo int `json:"check_up_to,omitempty"`
}

// Ticket is what a holder must know of their own position to use a Document.
type Ticket struct {
	Tier   string   // empty: the general lane
	Drawn  int      // the position in the lane, from 1; 0: in the lobby
	Events []string // the wanted events in order of preference; at least one
}
