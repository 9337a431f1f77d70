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

// All waiting buyers fetch the same progress document, and compute their positions from it. A "lane" is the general queue, 0, or
// that of a tier of priority buyers. A lane's "front" for a night is the first position that still waits for that night.

const (
	// positionsPerSecond is the target rate at which buyers fetch their positions after the draw: see Document.SpreadSeconds.
	positionsPerSecond = 5000
	maxPollSeconds     = 30
	minNear            = 100 // the lowest Document.Near, in positions
)

var PhaseNames = map[waitroom.Phase]string{waitroom.Before: "before", waitroom.Drawing: "drawing", waitroom.Opened: "line"}

// Report is a progress document, which its readers share.
type Report struct {
	Document *progress.Document
	Basis    string // a hash that changes when cached positions must be read again: see serving.LineUpdate

	outline waitroom.Outline // kept so that the next report can build on it
}

type latestReport struct {
	mu   sync.Mutex
	made time.Time
	Report
}

// Progress returns a report that is less than maxAge old. describe returns an event's id and what it has left at a time in unix
// ms. An empty id keeps the event out of the document.
func (r *Room) Progress(maxAge time.Duration, describe func(event uint32, at int64) (string, *progress.Stock, error)) (Report, error) {
	latest := &r.report
	latest.mu.Lock()
	defer latest.mu.Unlock()
	if time.Since(latest.made) < maxAge {
		return latest.Report, nil
	}

	// The events are described outside the group's lock. Before the opening, buyers see the stock as it will be at the opening.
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

func (r Report) next(room *waitroom.Room, now int64, ids map[uint32]string) Report {
	info := room.Info(now)
	outline := room.Outline(now, r.outline)
	doc := newDocument(&info, now)
	doc.Clock = int64(outline.Clock)
	doc.DrawID = DrawID(room, info.Epoch)
	doc.Requested = requestedAhead(room, &info)

	// basis covers the ids of the listed nights and the state of the unlisted ones. It begins with the room's secret, so that its
	// hash reveals nothing about unpublished nights.
	basis := append([]byte("usher progress"), info.Secret[:]...)
	var listed []int
	for i, event := range info.Events {
		night := progress.Night{EventID: ids[event], NothingLeft: !hasNight(outline.WithSeats, i), SaleOver: !hasNight(outline.Selling, i)}
		if night.EventID == "" {
			basis = fmt.Appendln(basis, night)
			continue
		}
		basis = fmt.Appendln(basis, night.EventID)
		listed = append(listed, i)
		doc.Nights = append(doc.Nights, night)
	}

	// A tier gets Share admissions for each Every general admissions. Base and Served say how far its turns have come.
	for i, from := range outline.Lanes {
		lane := newLane(from, listed)
		if i > 0 {
			tier := info.Config.Tiers[i-1]
			lane.Tier = tier.Name
			lane.Every = int64(tier.General)
			lane.Share = int64(tier.Lane)
			lane.Base = int64(from.Base)
			lane.Served = int64(from.Served)
		}
		doc.Lanes = append(doc.Lanes, lane)
	}

	if hasUnlisted := len(info.Events) > len(listed); hasUnlisted {
		flagHiddenAdmissions(doc, room, outline.Lanes, listed)
	}

	sum := sha256.Sum256(basis)
	return Report{doc, hex.EncodeToString(sum[:8]), outline}
}

// flagHiddenAdmissions sets CheckUpTo, the position up to which buyers must ask the server. A buyer normally learns of an
// admission when a wanted night's front passes their position. A buyer who was admitted for an unlisted night cannot see that.
func flagHiddenAdmissions(d *progress.Document, room *waitroom.Room, lanes []waitroom.LaneOutline, listed []int) {
	room.EachUnusedAdmission(func(lane uint8, position uint64, wanted waitroom.Nights) {
		showsAdmission := func(night int) bool {
			isWanted := wanted.Set() == 0 || hasNight(wanted.Set(), night) // the empty set means any night
			return isWanted && position < lanes[lane].Fronts[night]
		}
		if l := &d.Lanes[lane]; !slices.ContainsFunc(listed, showsAdmission) {
			l.CheckUpTo = max(l.CheckUpTo, int(position))
		}
	})
}

func hasNight(set uint64, night int) bool { return set>>night&1 == 1 }

// newDocument returns a document without nights and lanes. Its polling intervals ensure that a buyer learns of an admission
// within the first half of FirstUse.
func newDocument(info *waitroom.RoomInfo, now int64) *progress.Document {
	estimate := inputOf(info)
	firstUse := int(info.Config.FirstUse / 1000)
	doc := &progress.Document{
		Epoch: hex.EncodeToString(info.Epoch[:]), Version: info.Version, ServerTime: time.UnixMilli(now).UTC(),
		Phase: PhaseNames[info.Phase], OpensAt: localtime.Optional(info.Config.OpensAt),
		InLobby: int(info.InLobby), Waiting: int(info.Waiting), RatePerMinute: KnownPerMinute(info), Pace: estimate.knownPace(), Nights: []progress.Night{},
		Message:         info.Message,
		FirstUseSeconds: firstUse,
		PollSeconds:     max(min(firstUse/4, maxPollSeconds), 1),
		SpreadSeconds:   max(min(int(info.InLobby+info.Waiting)/positionsPerSecond, firstUse/2), 1),
		Near:            max(min(int(info.Pace), estimate.Free+PerMinute(info)), minNear),
	}
	doc.HeldByGuarantee = info.HeldByGuarantee
	if IsPaused(info) {
		doc.Paused = true
		doc.PausedReason = info.Reason
	}
	return doc
}

// requestedAhead returns pairs of a position and the seats requested up to it. Each position is a quarter higher than the one
// before, so ten million buyers need 70 pairs.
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

// newLane writes each run as its length, and how many tickets wait in it.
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
