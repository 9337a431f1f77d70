package engine

import (
	"context"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/events"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/workers"
	"github.com/usherhq/usher/waitroom"
)

// JoinEach and QueuePlaces serve each waiting room with few locks and commands. An item that needs more takes the ordinary path
// on a worker, so that it does not delay the others.

// JoinEach is Join for the requests of many callers, at a fraction of its cost. rs[i] is made by CallerFrom(callers[i]), and
// nothing else of that context is used. Unless there is a context for each request, all requests get an *InvalidError.
//
// answer is called once for each request, with its index and what Join would return. A request that is rejected, or whose event
// has no leader, neither fails nor delays the others. answer may be called on several goroutines at once, should not block, and
// must not change what a Place points to. JoinEach returns after the last call.
func (eng *Engine) JoinEach(ctx context.Context, callers []context.Context, rs []JoinRequest, answer func(i int, p Place, err error)) {
	e := instanceOf(eng)
	c := &joinCall{positionsCall{e: e, ctx: ctx, method: "JoinEach", answer: answer}, callers, rs}
	err := e.check(ctx)
	eachHasCaller := len(callers) == len(rs) && !slices.Contains(callers, nil)
	if err == nil && !eachHasCaller {
		err = input.Invalid("callers", "must have a context for each of the %d requests", len(rs))
	}

	var rooms byRoom[*catalog.Room, int]
	for i := range rs {
		if err != nil {
			c.deliver(i, Place{}, err)
		} else if room := e.cachedRoom(callers[i], &rs[i]); room != nil {
			rooms.add(room, i)
		} else {
			c.joinAlone(i)
		}
	}
	rooms.run(&c.workers, c.join)
}

// QueuePlaces is QueuePlace for many tickets, of any waiting rooms. It calls answer as JoinEach does.
func (eng *Engine) QueuePlaces(ctx context.Context, tickets []string, answer func(i int, p Place, err error)) {
	e := instanceOf(eng)
	c := &positionsCall{e: e, ctx: ctx, method: "QueuePlaces", answer: answer}
	var rooms byRoom[*queue.Room, queued]
	err := e.check(ctx)
	for i, ticket := range tickets {
		if err != nil {
			c.deliver(i, Place{}, err)
		} else if room, n := e.queues.Cached(ticket); room != nil {
			rooms.add(room, queued{index: i, ticket: n})
		} else {
			c.later(i, func() (Place, error) { return e.QueuePlace(ctx, ticket) })
		}
	}
	rooms.run(&c.workers, func(room *queue.Room, list []queued) {
		unchanged := func(err error) error { return err }
		if err := e.replicas.AwaitFreshness(ctx, room.Group); err != nil {
			c.failAll(list, err)
		} else {
			c.read(room, list, unchanged)
		}
	})
}

// cachedRoom returns nil if the request cannot be batched, and needs Join.
func (e *instance) cachedRoom(caller context.Context, r *JoinRequest) *catalog.Room {
	if r.VisitorAddress.IsValid() || r.Email != "" {
		return nil
	}

	ref := e.catalog.Cached(r.EventID)
	if ref == nil || ref.Settings.Unpublished {
		return nil
	}

	if mayJoinChannel(ref, r) {
		return nil
	}

	if e.confirmedAddress(caller, ref, r.HolderID) != "" {
		return nil
	}
	return ref.KnownRoom()
}

// byRoom groups a call's items by waiting room, of which a call has few.
type byRoom[Room comparable, Item any] struct {
	rooms []Room
	items [][]Item // items[i] belongs to rooms[i]
}

func (b *byRoom[Room, Item]) add(room Room, item Item) {
	at := slices.Index(b.rooms, room)
	if at < 0 {
		at = len(b.rooms)
		b.rooms = append(b.rooms, room)
		b.items = append(b.items, nil)
	}
	b.items[at] = append(b.items[at], item)
}

// run serves all rooms concurrently, and waits for them and for all workers.
func (b *byRoom[Room, Item]) run(w *workers.Pool, serve func(Room, []Item)) {
	defer w.Wait()
	for at, room := range b.rooms {
		if at < len(b.rooms)-1 {
			w.Go(func() { serve(room, b.items[at]) })
		} else {
			serve(room, b.items[at])
		}
	}
}

type positionsCall struct {
	e       *instance
	ctx     context.Context
	method  string
	answer  func(i int, p Place, err error)
	workers workers.Pool
}

type queued struct {
	index  int
	ticket uint32
	isNew  bool
}

func (c *positionsCall) deliver(i int, p Place, err error) {
	if c.answer != nil { // the guard logs a panic of answer, and there is no caller to return it to
		_ = c.e.guard.Run(c.method, "answer", func() error { c.answer(i, p, err); return nil })
	}
}

func (c *positionsCall) later(i int, result func() (Place, error)) {
	c.workers.Later(func() {
		p, err := result()
		c.deliver(i, p, err)
	})
}

// positionsPerView is how many tickets are read under one lock, during which the group cannot apply entries.
const positionsPerView = 128

func (c *positionsCall) failAll(list []queued, err error) {
	for _, item := range list {
		c.deliver(item.index, Place{}, err)
	}
}

// read delivers the tickets' positions. Errors pass through wrap, with which JoinEach marks that the join itself has succeeded.
func (c *positionsCall) read(room *queue.Room, list []queued, wrap func(error) error) {
	var view queue.TicketView
	var tickets [positionsPerView]waitroom.TicketInfo
	var found [positionsPerView]bool
	for chunk := range slices.Chunk(list, positionsPerView) {
		clear(found[:])
		_ = room.View(func(r *waitroom.Room, now int64) { // after an error nothing is found, so readAlone reports it
			view.Room = r.Info(now)
			view.Now = now
			for k, item := range chunk {
				tickets[k], found[k] = r.Ticket(item.ticket, now)
			}
		})

		// Tickets that want the same nights share most fields of their Place.
		var common Place
		haveCommon := false
		var codec *requestCodec
		for k, item := range chunk {
			if !found[k] {
				c.readAlone(room, item, wrap)
				continue
			}
			sameNights := tickets[k].Wanted == view.Ticket.Wanted // view still has the ticket before
			view.Ticket = tickets[k]
			if !haveCommon || !sameNights {
				var err error
				common, err = c.e.commonPosition(c.ctx, room, &view)
				haveCommon = err == nil
			}
			if !haveCommon {
				c.readAlone(room, item, wrap)
				continue
			}

			position := common
			position.New = item.isNew
			setQueueTicket(&position, room, &view, item.ticket)
			if err := c.e.setRequest(c.ctx, &position, room, &view, &codec); err != nil {
				c.deliver(item.index, Place{}, wrap(err))
				continue
			}
			c.deliver(item.index, position, nil)
		}
	}
}

// readAlone takes the ordinary path, which also finds the right error.
func (c *positionsCall) readAlone(room *queue.Room, item queued, wrap func(error) error) {
	c.later(item.index, func() (Place, error) {
		position, err := c.e.positionOf(c.ctx, room, item.ticket)
		position.New = item.isNew
		return position, wrap(err)
	})
}

type joinCall struct {
	positionsCall
	callers []context.Context
	rs      []JoinRequest
}

// joinAlone uses Join, which catches up with the leader before it rejects a request.
func (c *joinCall) joinAlone(i int) {
	c.later(i, func() (Place, error) { return c.e.Join(WithCaller(c.ctx, CallerFrom(c.callers[i])), c.rs[i]) })
}

func (c *joinCall) join(room *catalog.Room, indexes []int) {
	// A request that is valid for an anonymous visitor is valid for any caller. The others go through Join.
	visitor := WithConsistency(WithCaller(c.ctx, BuyerCaller("")), Local)
	batch := room.NewJoins(len(indexes))
	sent := indexes[:0] // the request behind each item of the batch; reuses the memory of indexes
	var cache joinCache
	for _, i := range indexes {
		invitee, ok := c.invitee(visitor, room, i, &cache)
		if !ok {
			c.joinAlone(i)
			continue
		}
		batch.Add(c.callers[i], invitee)
		sent = append(sent, i)
	}

	joined := make([]queued, 0, len(sent))
	fresh := 0
	var rejected []int
	batch.Send(c.ctx, func(k int, got waitroom.Joined, err error) {
		switch {
		case err != nil:
			c.reject(sent[k], err)
		case got.Ticket == 0: // the log has rejected the entrant
			rejected = append(rejected, k)
		default:
			joined = append(joined, queued{index: sent[k], ticket: got.Ticket, isNew: got.New})
			fresh += countIf(got.New)
		}
	})
	if len(joined)+len(rejected) == 0 {
		return
	}

	c.e.metrics.Joins(len(joined), fresh, nil)
	if err := c.e.replicas.AwaitWrites(c.ctx, room.Group); err != nil {
		c.failAll(joined, replicas.Applied(err))
	} else {
		c.read(room.Room, joined, replicas.Applied)
	}
	for _, k := range rejected { // this replica now has the state that has rejected them
		c.reject(sent[k], whyNoTicket(visitor, room, batch.Invitee(k)))
	}
}

// joinCache keeps what the requests for one room have in common, read on first use.
type joinCache struct {
	sharing []*catalog.Event
	codec   *requestCodec
}

// invitee checks and converts request i. ok is false if Join must decide.
func (c *joinCall) invitee(ctx context.Context, room *catalog.Room, i int, cache *joinCache) (invitee waitroom.Invitee, ok bool) {
	r := &c.rs[i]

	// A guest, or a caller with a limited scope, may wait only for some of the room's events.
	isGuest := guests.IsHolder(r.HolderID)
	wantsAllNights := len(r.Nights) == 0 && room.Shared()
	needsFewerNights := isGuest
	if !isGuest && wantsAllNights {
		needsFewerNights = identityFrom(c.callers[i]).Limited()
	}
	if needsFewerNights {
		r = c.withNights(ctx, i, &cache.sharing)
		if r == nil {
			return invitee, false
		}
	}

	// The codec is not ready until the log has the events' rules and names, which only Join writes.
	if r.Request != nil {
		if cache.codec == nil {
			cache.codec, _ = c.e.localCodec(ctx, room.Room)
		}
		if cache.codec == nil || !cache.codec.ready() {
			return invitee, false
		}
	}

	entrant, err := c.e.entrant(ctx, room, r, cache.codec)
	if isGuest {
		entrant.Mark = markOf(c.callers[i], c.e.replicas)
	}
	if err == nil {
		invitee, err = checkedInvitee(ctx, room, entrant, r)
	}
	return invitee, err == nil
}

// withNights returns a copy of request i with the nights that its caller may wait for, or nil if Join must decide.
func (c *joinCall) withNights(ctx context.Context, i int, sharing *[]*catalog.Event) *JoinRequest {
	r := c.rs[i]
	caller := identityFrom(c.callers[i])
	ref := c.e.catalog.Cached(r.EventID)
	if ref == nil || guests.IsHolder(r.HolderID) != caller.IsGuest() {
		return nil
	}
	var err error
	if *sharing == nil {
		*sharing, err = c.e.events.SharingRoom(ctx, ref)
		if err != nil {
			return nil
		}
	}
	if !caller.IsGuest() {
		r.Nights = nightsInScope(caller, *sharing)
		return &r
	}
	r.Nights, err = events.ChooseGuestNights(ref, *sharing, guests.IsConfirmed(caller.Holder), r.Nights)
	if err != nil {
		return nil
	}
	return &r
}

func (c *joinCall) reject(i int, err error) {
	c.e.metrics.Joins(1, 0, err)
	c.deliver(i, Place{}, err)
}
