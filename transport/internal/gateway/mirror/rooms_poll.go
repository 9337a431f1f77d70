package mirror

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
)

// Each poll brings the progress document and the numbers of the changed tickets. Their followers are fetched again: at once if
// they may have been admitted, and otherwise paced, a batch in each poll. After a gap, which means that the upstream can no
// longer list all changes, every position may be outdated.

const (
	pollsPerSecond = 4
	// minPaced is the minimum batch size per poll for outdated positions that are not urgent.
	minPaced = 64
)

func (r *room) run() {
	ticker := time.NewTicker(time.Second / pollsPerSecond)
	defer ticker.Stop()
	failedBefore := false
	for {
		select {
		case <-r.ctx.Done():
			return
		case <-ticker.C:
		}
		err := r.poll()
		if err != nil && !failedBefore {
			r.logFailure(err)
		}
		failedBefore = err != nil
	}
}

// logFailure skips an outage, which the link logs once for all rooms.
func (r *room) logFailure(err error) {
	if r.ctx.Err() == nil && !errors.Is(err, engine.ErrNoQuorum) {
		r.mirror.log.Warn("a waiting room could not be read from the upstream", "error", err)
	}
}

// poll updates the room. What fails stays due for the next poll.
func (r *room) poll() error {
	witness := r.someLive(1) // any ticket identifies the waiting room to the upstream
	if len(witness) == 0 {
		return nil
	}
	urgent, later, err := r.askProgress(witness[0].ticket)
	if errors.Is(err, engine.ErrUnknownTicket) {
		// After a restore or a deletion, other tickets are probably unknown too, so check a whole batch of them.
		return r.refetch(append(witness, r.someLive(maxBatch-1)...))
	}
	if err != nil {
		return err
	}

	for batch := range slices.Chunk(urgent, maxBatch) {
		if err := r.refetch(batch); err != nil {
			return err
		}
	}
	if len(later) > 0 && r.pacing.CompareAndSwap(false, true) {
		r.mirror.running.Go(func() { // a slow batch must not delay the next admissions
			defer r.pacing.Store(false)
			if err := r.refetch(later); err != nil {
				r.mirror.log.Debug("places could not be read from the upstream", "error", err)
			}
		})
	}
	return nil
}

func (r *room) someLive(n int) (list []*ticketFollower) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, f := range r.followers {
		if len(list) == n {
			break
		}
		if f.live() {
			list = append(list, f)
		}
	}
	return list
}

func (r *room) askProgress(ticket string) (urgent, later []*ticketFollower, err error) {
	// Reset r.since to never during the call. If store lowers it for an older position meanwhile, the minimum below keeps that
	// version, so that no change of the ticket is missed.
	r.mu.Lock()
	since := r.since
	r.since = never
	r.mu.Unlock()

	ctx, cancel := context.WithTimeout(r.ctx, callTimeout)
	defer cancel()
	update, err := r.mirror.Progress(ctx, ProgressRequest{ticket, since})
	if err == nil && update.Document == nil {
		err = errMalformedPositions
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	if err != nil {
		r.since = min(r.since, since)
		return nil, nil, err
	}
	r.since = min(r.since, update.Version)
	r.takeDocument(&update)
	if r.unsettled || update.Gap || len(update.Changed) > 0 {
		urgent, later = r.review(&update)
	}
	return urgent, later, nil
}

// takeDocument replaces the progress document, unless the new document is older. The caller holds mu.
func (r *room) takeDocument(update *serving.LineUpdate) {
	doc := update.Document
	from := originOf(update.Document.Epoch, update.Basis)
	if from.epoch == r.origin.epoch && doc.Version < r.doc.Version {
		return
	}
	if from != r.origin || doc.Phase != r.doc.Phase {
		r.unsettled = true
	}
	if from != r.origin || doc.Version != r.doc.Version {
		r.revision++
	}
	r.doc = doc
	r.origin = from
	r.lobby = cmp.Or(doc.InLobby, r.lobby)
	r.skew = time.Until(update.ServerTime)
}

// review returns all followers that must be fetched at once, and a batch of those that can wait. The caller holds mu.
func (r *room) review(update *serving.LineUpdate) (urgent, later []*ticketFollower) {
	changed := make(map[uint32]bool, len(update.Changed))
	for _, n := range update.Changed {
		changed[n] = true
	}

	// While any follower is outdated, the room stays unsettled.
	r.unsettled = false
	anyDrawn := false
	for _, f := range r.followers {
		if !f.live() {
			continue
		}
		r.markDue(f, update, changed[f.number])
		r.settle(f)
		switch f.due {
		case atOnce:
			urgent = append(urgent, f)
			r.unsettled = true
		case drawn:
			r.unsettled = true
			anyDrawn = true
		case paced:
			later = append(later, f)
			r.unsettled = true
		}
	}
	if anyDrawn {
		r.startDrawLookup()
	}

	// Take those nearest the front, and enough in each poll to fetch all within SpreadSeconds.
	slices.SortFunc(later, func(a, b *ticketFollower) int { return cmp.Compare(a.position.Drawn, b.position.Drawn) })
	perPoll := len(r.followers)/(max(r.doc.SpreadSeconds, 1)*pollsPerSecond) + 1
	return urgent, later[:min(max(perPoll, minPaced), maxBatch, len(later))]
}

// markDue raises f.due if the update outdates the follower's position. changed says that the update lists its ticket.
func (r *room) markDue(f *ticketFollower, update *serving.LineUpdate, changed bool) {
	switch {
	case changed:
		f.outdate(update.Version, atOnce)
	case update.Gap:
		f.outdate(update.Version, paced)
	case f.due == current && f.state == engine.QueueLobby && r.doc.Phase == "line":
		f.outdate(r.doc.Version, drawn)
	}

	// A position from another origin may be outdated whatever its version.
	if f.origin != r.origin {
		f.due = max(f.due, paced)
	}

	// Do not delay a ticket that has changed, is admitted, or whose turn has come.
	if f.due == paced {
		isAtFront := f.state == engine.QueueAdmitted || r.doc.Passed(f.position)
		if changed || isAtFront {
			f.due = atOnce
		}
	}
}

// settle drops a fetched position once the progress document is as new.
func (r *room) settle(f *ticketFollower) {
	switch {
	case f.fetched == nil || !f.queues():
	case !r.documentCovers(f):
		r.unsettled = true
	default:
		f.fetched = nil
		if r.doc.Version != f.version {
			r.revision++
		}
	}
}

func (r *room) documentCovers(f *ticketFollower) bool {
	if f.origin != r.origin {
		return false // their versions cannot be compared
	}
	return r.doc.Version >= f.version && !r.doc.ServerTime.Before(f.fetched.ServerTime)
}

// refetch fetches at most maxBatch positions. A follower whose read fails stays due.
func (r *room) refetch(batch []*ticketFollower) error {
	tickets := make([]string, len(batch))
	for i, f := range batch {
		tickets[i] = f.ticket
	}
	positions, err := r.mirror.fetch(r.ctx, tickets)
	if err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for i, f := range batch {
		found, err := positions.at(i)
		// An upstream that lags can return an older position.
		behind := found != nil && found.Epoch == f.origin.epoch.Value() && found.Version < f.needs
		unsubscribed := r.followers[f.handle] != f
		if err != nil || behind || unsubscribed {
			continue
		}
		queued := f.queues()
		r.store(f, found)
		r.revision++

		if queued && f.state == engine.QueueAdmitted {
			notify(r.admissions)
		}
	}
	return nil
}
