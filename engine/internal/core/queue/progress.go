package queue

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/progress"
	"github.com/usherhq/usher/waitroom"
)

// This file builds a waiting room's progress document, from which waiting buyers compute their own positions: see package progress.
// A night is one of the room's events, and a lane is the queue of one tier; lane 0 is the general one. A waitroom.Outline is the
// room's summary of who waits where, and a stock is what an event has left.

const (
	// positionsPerSecond is the target rate at which buyers fetch their positions after the draw: see Document.SpreadSeconds.
	positionsPerSecond = 5000
	maxPollSeconds     = 30
	minNear            = 100 // the lowest Document.Near, in positions
)

// PhaseNames are the names of a room's phases in the API.
var PhaseNames = map[waitroom.Phase]string{waitroom.Before: "before", waitroom.Drawing: "drawing", waitroom.Opened: "line"}

// Report is a progress document, which its readers share.
type Report struct {
	Document *progress.Document
	Basis    string // a hash that changes when cached positions must be read again: see engine.LineUpdate

	outline waitroom.Outline
}

// latestReport is the last report of a room. The first caller that needs a newer one makes it while the others wait.
type latestReport struct {
	mu   sync.Mutex
	made time.Time
	Report
}

// Progress returns a report that is less than maxAge old. describe returns an event's id, or "" if the document must not list it,
// and its stock at a time.
func (r *Room) Progress(maxAge time.Duration, describe func(event uint32, at int64) (string, *progress.Stock, error)) (Report, error) {
	latest := &r.report
	latest.mu.Lock()
	defer latest.mu.Unlock()
	if time.Since(latest.made) < maxAge {
		return latest.Report, nil
	}

	// Describe the room's events, without holding its lock. Before the opening, the stock is that at the opening.
	var events []uint32
	var at int64
	err := r.View(func(room *waitroom.Room, now int64) {
		info := room.Info(now)
		events = info.Events
		at = max(now, info.Config.OpensAt)
	})
	if err != nil {
		return Report{}, err
	}
	ids := make(map[uint32]string, len(events))
	stocks := make(map[string]*progress.Stock)
	for _, event := range events {
		id, stock, err := describe(event, at)
		if err != nil {
			return Report{}, err
		}
		ids[event] = id
		stocks[id] = stock
	}

	// Build the document from the room's state, and add the stocks.
	err = r.View(func(room *waitroom.Room, now int64) {
		latest.Report = latest.next(room, now, ids)
		latest.made = time.Now()
		latest.Document.LineID = r.LineID
		for i, night := range latest.Document.Nights {
			latest.Document.Nights[i].Stock = stocks[night.EventID]
		}
	})
	return latest.Report, err
}

// next returns the report that follows r, which may be zero. It lists the events that have an id in ids.
func (r Report) next(room *waitroom.Room, now int64, ids map[uint32]string) Report {
	info := room.Info(now)
	outline := room.Outline(now, r.outline)
	d := newDocument(&info, now)
	d.Clock = int64(outline.Clock)
	d.DrawID = DrawID(room, info.Epoch)
	d.Requested = requestedAhead(room, &info)

	// List the nights. The basis hashes what the document does not show of them, and is keyed because it covers unpublished nights.
	basis := append([]byte("usher progress"), info.Secret[:]...)
	var listed []int // the indexes of the listed nights among the room's events
	for i, event := range info.Events {
		night := progress.Night{EventID: ids[event], NothingLeft: outline.WithSeats>>i&1 == 0, SaleOver: outline.Selling>>i&1 == 0}
		if night.EventID == "" {
			basis = fmt.Appendln(basis, night)
			continue
		}
		basis = fmt.Appendln(basis, night.EventID)
		listed = append(listed, i)
		d.Nights = append(d.Nights, night)
	}

	// List the lanes, with the ratio in which each tier is admitted.
	for i, from := range outline.Lanes {
		l := newLane(from, listed)
		if i > 0 {
			t := info.Config.Tiers[i-1]
			l.Tier = t.Name
			l.Every = int64(t.General)
			l.Share = int64(t.Lane)
			l.Base = int64(from.Base)
			l.Served = int64(from.Served)
		}
		d.Lanes = append(d.Lanes, l)
	}

	// A holder who was admitted for an unpublished event cannot see that in the document. CheckUpTo makes such holders ask.
	if len(info.Events) > len(listed) {
		room.EachUnusedAdmission(func(lane uint8, position uint32, n waitroom.Nights) {
			shows := func(i int) bool {
				return (n.Set() == 0 || n.Set()>>i&1 == 1) && position < outline.Lanes[lane].Fronts[i]
			}
			if l := &d.Lanes[lane]; !slices.ContainsFunc(listed, shows) {
				l.CheckUpTo = max(l.CheckUpTo, int(position))
			}
		})
	}

	sum := sha256.Sum256(basis)
	return Report{d, hex.EncodeToString(sum[:8]), outline}
}

// newDocument returns a document without nights and lanes. Its polling intervals are short enough that a holder learns of an
// admission with at least half of the time to use it left.
func newDocument(info *waitroom.RoomInfo, now int64) *progress.Document {
	f := inputOf(info)
	firstUse := int(info.Config.FirstUse / 1000)
	rate := PerMinute(info)
	d := &progress.Document{
		Epoch: hex.EncodeToString(info.Epoch[:]), Version: info.Version, ServerTime: time.UnixMilli(now).UTC(),
		Phase: PhaseNames[info.Phase], OpensAt: localtime.Optional(info.Config.OpensAt),
		InLobby: int(info.InLobby), Waiting: int(info.Waiting), RatePerMinute: rate, Pace: f.pace(), Nights: []progress.Night{},
		Message:         info.Message,
		FirstUseSeconds: firstUse,
		PollSeconds:     max(min(firstUse/4, maxPollSeconds), 1),
		SpreadSeconds:   max(min(int(info.InLobby+info.Waiting)/positionsPerSecond, firstUse/2), 1),
		Near:            max(min(int(info.Pace), f.Free+rate), minNear),
	}
	d.HeldByGuarantee = info.HeldByGuarantee
	if IsPaused(info) {
		d.Paused = true
		d.PausedReason = info.Reason
	}
	return d
}

// requestedAhead returns Document.Requested: pairs of a position in the line, and of how many tickets are requested up to there.
// The positions grow by a quarter each, so ten million buyers need 70 pairs.
func requestedAhead(room *waitroom.Room, info *waitroom.RoomInfo) (pairs []int) {
	if info.Requests == 0 || info.Phase == waitroom.Drawing {
		return nil
	}
	for ahead := uint32(0); ahead < info.Waiting; {
		ahead = min(ahead+max(ahead/4, 1), info.Waiting)
		pairs = append(pairs, int(ahead), int(room.RequestedAhead(ahead+1)))
	}
	return pairs
}

// newLane converts a lane's outline. listed holds the indexes of the nights that the document lists.
func newLane(from waitroom.LaneOutline, listed []int) progress.Lane {
	l := progress.Lane{Waiting: int(from.Waiting), Runs: make([]int, 0, 2*len(from.Runs)), Fronts: make([]int, len(listed))}
	for _, run := range from.Runs {
		l.Runs = append(l.Runs, int(run.Slots), int(run.Waiting))
	}
	for i, night := range listed {
		l.Fronts[i] = int(from.Fronts[night])
	}
	return l
}
