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

// JoinEach and QueuePlaces group their items by waiting room, and serve each room with few locks and commands. An item that needs more,
// such as a room that is not cached or a request that looks invalid, takes the ordinary path alone on a worker, so that it does not
// delay the others.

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
	eachHasCaller := len(callers) == len(rs) && !slices.Contains(callers, nil)
	if err == nil && !eachHasCaller {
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

// cachedRoom returns the waiting room for a request that can be sent in a batch. It returns nil if the request needs the ordinary
// Join.
func (e *instance) cachedRoom(caller context.Context, r *JoinRequest) *catalog.Room {
	// Only Join handles a visitor's IP address, and stores an e-mail address.
	if r.VisitorAddress.IsValid() || r.Email != "" {
		return nil
	}

	// Only Join loads an event, and checks who may see an unpublished one.
	ref := e.catalog.Cached(r.EventID)
	if ref == nil || ref.Settings.Unpublished {
		return nil
	}

	// Only Join chooses the separate line of a channel, which is a set of reserved seats.
	if mayJoinChannel(ref, r) {
		return nil
	}

	// The caller's token may also carry an e-mail address to store.
	if e.confirmedAddress(caller, ref, r.HolderID) != "" {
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

// positionsCall is the state of a call of QueuePlaces. A joinCall also uses it, to read the positions of the new tickets.
type positionsCall struct {
	e       *instance
	ctx     context.Context
	method  string                          // the exported method's name, for the log message if answer panics
	answer  func(i int, p Place, err error) // the caller's callback
	workers workers.Pool                    // run the items that take the ordinary path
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
	c.workers.Later(func() {
		p, err := result()
		c.deliver(i, p, err)
	})
}

// positionsPerView is how many tickets are read under one lock, during which the group cannot apply entries.
const positionsPerView = 128

// failAll delivers the same error for each item in list.
func (c *positionsCall) failAll(list []queued, err error) {
	for _, item := range list {
		c.deliver(item.index, Place{}, err)
	}
}

// read delivers the position of each ticket in list, all of which belong to room. Every error is passed through wrap first. JoinEach
// uses wrap to mark that the join has succeeded, and that only reading the position has failed.
func (c *positionsCall) read(room *queue.Room, list []queued, wrap func(error) error) {
	var view queue.TicketView // a copy of the room's state and of one ticket
	var tickets [positionsPerView]waitroom.TicketInfo
	var found [positionsPerView]bool
	for chunk := range slices.Chunk(list, positionsPerView) {
		// Copy the chunk's tickets with one lock of the room.
		clear(found[:])
		_ = room.View(func(r *waitroom.Room, now int64) { // after an error nothing is found, so readAlone reports it
			view.Room = r.Info(now)
			view.Now = now
			for k, item := range chunk {
				tickets[k], found[k] = r.Ticket(item.ticket, now)
			}
		})

		// Build the positions without the lock. Tickets that want the same nights share most fields of their Place, so these fields
		// are worked out again only when a ticket wants other nights than the one before.
		var common Place // the shared fields, if haveCommon
		haveCommon := false
		var codec *requestCodec // unpacks the seats that buyers have asked for; setRequest fills it in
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

// readAlone is the ordinary path for a ticket that could not be read with the others. It also finds the right error.
func (c *positionsCall) readAlone(room *queue.Room, item queued, wrap func(error) error) {
	c.later(item.index, func() (Place, error) {
		position, err := c.e.positionOf(c.ctx, room, item.ticket)
		position.New = item.isNew
		return position, wrap(err)
	})
}

// joinCall is the state of a call of JoinEach.
type joinCall struct {
	positionsCall
	callers []context.Context
	rs      []JoinRequest
}

// joinAlone runs request i through the ordinary Join, on a worker. Unlike the batch, Join catches up with the leader before it
// rejects a request.
func (c *joinCall) joinAlone(i int) {
	c.later(i, func() (Place, error) { return c.e.Join(WithCaller(c.ctx, CallerFrom(c.callers[i])), c.rs[i]) })
}

// join sends the requests with these indexes to one room together, and delivers their results.
func (c *joinCall) join(room *catalog.Room, indexes []int) {
	// Check the requests locally, as an anonymous visitor: a request that is valid then is valid for any caller. The others go
	// through Join.
	visitor := WithConsistency(WithCaller(c.ctx, BuyerCaller("")), Local)
	batch := room.NewJoins(len(indexes))
	sent := indexes[:0] // sent[k] is the index of the request behind item k of the batch; it reuses the memory of indexes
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
	if err := c.e.replicas.AwaitWrites(c.ctx, room.Group); err != nil {
		c.failAll(joined, replicas.Applied(err))
	} else {
		c.read(room.Room, joined, replicas.Applied)
	}
	for _, k := range rejected { // this replica now has the state that has rejected them
		c.reject(sent[k], whyNoTicket(visitor, room, batch.Invitee(k)))
	}
}

// joinCache keeps what the requests for one room have in common. Each field is read when it is first needed.
type joinCache struct {
	sharing []*catalog.Event // the events that share the room
	codec   *requestCodec    // packs the seats that a joining buyer asks for
}

// invitee checks request i, and converts it to the Raft log's form. An entrant is the hashed holder with what they want, and an
// invitee adds the invitation code. ok is false if Join must decide.
func (c *joinCall) invitee(ctx context.Context, room *catalog.Room, i int, cache *joinCache) (invitee waitroom.Invitee, ok bool) {
	r := &c.rs[i]

	// A guest (a buyer without an account), or a caller that is limited to some events, may wait only for some of the events that
	// share the room.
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

	// A request for seats needs a codec. The codec is not ready until the log has the events' rules and names, and only Join writes
	// those.
	if r.Request != nil {
		if cache.codec == nil {
			cache.codec, _ = c.e.localCodec(ctx, room.Room) // after an error, Join decides
		}
		if cache.codec == nil || !cache.codec.ready() {
			return invitee, false
		}
	}

	entrant, err := c.e.entrant(ctx, room, r, cache.codec)
	if isGuest { // the mark identifies a guest's network
		entrant.Mark = markOf(c.callers[i], c.e.replicas)
	}
	if err == nil {
		invitee, err = checkedInvitee(ctx, room, entrant, r)
	}
	return invitee, err == nil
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

// reject counts request i as a failed join, and delivers its error.
func (c *joinCall) reject(i int, err error) {
	c.e.metrics.Joins(1, 0, err)
	c.deliver(i, Place{}, err)
}
