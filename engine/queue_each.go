package engine

import (
	"context"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/waitroom"
)

// This file has the batch forms of Join and QueuePlace, for servers that handle many callers at once. A call groups its items by
// waiting room, and serves each room with few locks and commands. An item that needs more, such as a room that is not cached or a
// request that looks invalid, takes the ordinary path alone on a worker, so that it does not delay the others.
//
// A queue ticket stands for a buyer's position in a room, and a Place describes that position. Several events, called nights, may
// share a room.

// JoinEach is Join for the requests of many callers, at a fraction of its cost. rs[i] is made by CallerFrom(callers[i]), and nothing
// else of that context is used. Unless there is a context for each request, all requests get an *InvalidError.
//
// answer is called once for each request, with its index and what Join would return. So a request that is rejected, or whose event
// has no leader, neither fails nor delays the others. answer may be called on several goroutines at the same time, should not
// block, and must not change what a position points to. JoinEach returns after the last call.
func (eng *Engine) JoinEach(ctx context.Context, callers []context.Context, rs []JoinRequest, answer func(i int, p Place, err error)) {
	e := instanceOf(eng)
	c := &joinCall{positionsCall{e: e, ctx: ctx, method: "JoinEach", answer: answer}, callers, rs}
	err := e.check(ctx)
	if err == nil && (len(callers) != len(rs) || slices.Contains(callers, nil)) {
		err = input.Invalid("callers", "must have a context for each of the %d requests", len(rs))
	}

	// Sort the requests by room, and serve all rooms.
	var rooms byRoom[*catalog.Room, int]
	for i := range rs {
		if err != nil {
			c.deliver(i, Place{}, err)
		} else if room := e.cachedRoom(callers[i], &rs[i]); room != nil {
			rooms.add(room, i)
		} else {
			c.alone(i)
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
		c.read(room, list, e.replicas.AwaitFreshness(ctx, room.Group), func(err error) error { return err })
	})
}

// cachedRoom returns the waiting room for a request that can be sent in a batch. It returns nil if the request needs the ordinary
// Join. That is so if it has a visitor's IP address, if it may be for the line of a channel (a set of reserved seats), or if its
// event is unpublished or not cached. It is also so if there is an e-mail address to store, from the request or from the caller's
// token.
func (e *instance) cachedRoom(caller context.Context, r *JoinRequest) *catalog.Room {
	if r.VisitorAddress.IsValid() || r.Email != "" {
		return nil
	}
	ref := e.catalog.Cached(r.EventID)
	if ref == nil || ref.Settings.Unpublished || mayJoinChannel(ref, r) || e.confirmedAddress(caller, ref, r.HolderID) != "" {
		return nil
	}
	return ref.Room.Load()
}

// byRoom groups a call's items by waiting room. A call has few rooms.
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

// run serves all rooms at the same time, the last room on the calling goroutine. It returns when all rooms and all workers are
// done.
func (b *byRoom[Room, Item]) run(w *workers, serve func(Room, []Item)) {
	defer w.running.Wait()
	for at, room := range b.rooms {
		if at < len(b.rooms)-1 {
			w.running.Go(func() { serve(room, b.items[at]) })
		} else {
			serve(room, b.items[at])
		}
	}
}

// positionsCall is the state of a call of QueuePlaces. A joinCall also uses it, to read the positions of the new tickets.
type positionsCall struct {
	e       *instance
	ctx     context.Context
	method  string                          // the exported method's name, for the log message if answer panics
	answer  func(i int, p Place, err error) // the caller's callback
	workers workers                         // run the items that take the ordinary path
}

// queued is an item of a call whose ticket is known.
type queued struct {
	index  int    // of the item in the call
	ticket uint32 // its number in the room
	isNew  bool   // the holder had no position before
}

// deliver gives the caller the result of item i.
func (c *positionsCall) deliver(i int, p Place, err error) {
	if c.answer != nil { // the guard logs a panic of answer, and there is no caller to return it to
		_ = c.e.guard.Run(c.method, "answer", func() error { c.answer(i, p, err); return nil })
	}
}

// later delivers the result of an item that may wait for the leader.
func (c *positionsCall) later(i int, result func() (Place, error)) {
	c.workers.later(func() {
		p, err := result()
		c.deliver(i, p, err)
	})
}

// positionsPerView is how many tickets are read under one lock, during which the group cannot apply entries.
const positionsPerView = 128

// read delivers the position of each ticket in list, all of which belong to room. err is the result of the caller's wait for the
// replica; if it is not nil, every ticket gets that error instead. All errors go through wrap, with which JoinEach marks that the
// join itself has taken effect.
func (c *positionsCall) read(room *queue.Room, list []queued, err error, wrap func(error) error) {
	var view queue.TicketView
	var tickets [positionsPerView]waitroom.TicketInfo
	var found [positionsPerView]bool
	for chunk := range slices.Chunk(list, positionsPerView) {
		// Copy the chunk's tickets with one lock of the room.
		clear(found[:])
		if err == nil {
			_ = room.View(func(r *waitroom.Room, now int64) { // after an error nothing is found, so the ordinary path below reports it
				view.Room = r.Info(now)
				view.Now = now
				for k, item := range chunk {
					tickets[k], found[k] = r.Ticket(item.ticket, now)
				}
			})
		}

		// Build the positions without the lock. Tickets that want the same nights share most fields of their Place. These fields
		// are kept in common, and worked out again only when a ticket wants other nights than the one before.
		var common Place
		var codec *requestCodec
		haveCommon := false // common is valid for tickets that want the same events as view.Ticket
		for k, item := range chunk {
			if err != nil {
				c.deliver(item.index, Place{}, wrap(err))
				continue
			}
			haveCommon = haveCommon && found[k] && tickets[k].Wanted == view.Ticket.Wanted
			view.Ticket = tickets[k]
			if found[k] && !haveCommon {
				var commonErr error
				common, commonErr = c.e.commonPosition(c.ctx, room, &view)
				haveCommon = commonErr == nil
			}

			// A ticket that could not be read this way takes the ordinary path, which also finds the right error.
			if !haveCommon {
				c.later(item.index, func() (Place, error) {
					position, err := c.e.positionOf(c.ctx, room, item.ticket)
					position.New = item.isNew
					return position, wrap(err)
				})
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

// joinCall is the state of a call of JoinEach.
type joinCall struct {
	positionsCall
	callers []context.Context
	rs      []JoinRequest
}

// alone runs request i through the ordinary Join, on a worker. Unlike the batch, Join catches up with the leader before it rejects
// a request.
func (c *joinCall) alone(i int) {
	c.later(i, func() (Place, error) { return c.e.Join(WithCaller(c.ctx, CallerFrom(c.callers[i])), c.rs[i]) })
}

// join sends the requests with these indexes to one room together, and delivers their results.
func (c *joinCall) join(room *catalog.Room, indexes []int) {
	// Check the requests locally, as an anonymous visitor: a request that is valid then is valid for any caller. The others go
	// through Join.
	visitor := WithConsistency(WithCaller(c.ctx, BuyerCaller("")), Local)
	batch := room.NewJoins(len(indexes))
	sent := indexes[:0]          // sent[k] is the index of the request behind item k of the batch; it reuses the memory of indexes
	var sharing []*catalog.Event // the events that share the room, read when first needed
	var codec *requestCodec      // also read when first needed
	for _, i := range indexes {
		r := &c.rs[i]

		// A guest (a buyer without an account), or a caller that is limited to some events, may wait only for some of the events
		// that share the room. guests.IsHolder reports whether a holder id is a guest's.
		if guests.IsHolder(r.HolderID) || len(r.Nights) == 0 && room.Shared() && identityFrom(c.callers[i]).Limited() {
			r = c.withNights(visitor, i, &sharing)
			if r == nil {
				c.alone(i)
				continue
			}
		}

		// A joining buyer may also ask for seats, which a codec packs for the Raft log. The codec is not ready until the log has the
		// events' rules and names, and only Join writes those.
		if r.Request != nil && codec == nil {
			codec, _ = c.e.localCodec(visitor, room.Room) // after an error, Join decides
		}
		if r.Request != nil && (codec == nil || !codec.ready()) {
			c.alone(i)
			continue
		}

		// Convert the request to the log's form: an entrant is the hashed holder with what they want, and an invitee adds the
		// invitation code. A guest's entrant also gets the mark that identifies their network.
		var invitee waitroom.Invitee
		entrant, err := c.e.entrant(visitor, room, r, codec)
		if guests.IsHolder(r.HolderID) { // only a guest has a mark, so other joins skip the lookup
			entrant.Mark = markOf(c.callers[i], c.e.replicas)
		}
		if err == nil {
			invitee, err = checkedInvitee(visitor, room, entrant, r)
		}
		if err != nil {
			c.alone(i)
			continue
		}
		batch.Add(c.callers[i], invitee)
		sent = append(sent, i)
	}

	// Commit the batch, and sort its results.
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

	// Deliver the positions, and then the reasons of the rejections.
	c.e.metrics.Joins(len(joined), fresh, nil)
	c.read(room.Room, joined, c.e.replicas.AwaitWrites(c.ctx, room.Group), replicas.Applied)
	for _, k := range rejected { // this replica now has the state that has rejected them
		c.reject(sent[k], whyNoTicket(visitor, room, batch.Invitee(k)))
	}
}

// withNights returns a copy of request i with the nights that its caller may wait for. It returns nil if Join must decide: after an
// error, or if only one of the holder and the caller is a guest. sharing caches the events that share the room, for the room's other
// requests.
func (c *joinCall) withNights(ctx context.Context, i int, sharing *[]*catalog.Event) *JoinRequest {
	r := c.rs[i]
	caller := identityFrom(c.callers[i])
	ref := c.e.catalog.Cached(r.EventID)
	if ref == nil || guests.IsHolder(r.HolderID) != caller.IsGuest() {
		return nil
	}
	var err error
	if *sharing == nil {
		*sharing, err = c.e.sharingRoom(ctx, ref)
		if err != nil {
			return nil
		}
	}
	if !caller.IsGuest() {
		r.Nights = nightsInScope(caller, *sharing)
		return &r
	}
	r.Nights, err = chooseGuestNights(ref, *sharing, guests.IsConfirmed(caller.Holder), r.Nights)
	if err != nil {
		return nil
	}
	return &r
}

// reject counts request i as a failed join, and delivers its error.
func (c *joinCall) reject(i int, err error) {
	c.e.metrics.Joins(1, 0, err)
	c.deliver(i, Place{}, err)
}
