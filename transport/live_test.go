package transport

import (
	"context"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/live"
)

func TestSnapshotThenDeltas(t *testing.T) {
	bothProtocols(t, func(t *testing.T, protocol string) {
		h := newServer(t)
		h.book("s7")
		c := h.dial(protocol)
		c.subscribe(9)
		if m := c.readSeats(); protocol == live.ProtocolJSON {
			m.field("id", 9)
		} else {
			m.require(m.bin != nil && m.bin.ID == 9, "want a binary frame with the id 9")
		}
		c.catchUp()
		h.take(17, 18, 0)
		h.block(5, 19)
		c.catchUp()
		h.unblock(5, 6)
		c.catchUp()

		c.unsubscribe(4, "event_id", testEventID)
		h.take(1)
		c.checkQuiet()
	})
}

func TestNoSubprotocolIsJSON(t *testing.T) {
	h := newServer(t)
	c := h.dial("")
	c.subscribe(0)
	c.response(0, "snapshot")
	h.dialStatus(400, "soap")
}

func TestRecover(t *testing.T) {
	bothProtocols(t, func(t *testing.T, protocol string) {
		h := newServer(t)
		c := h.follower(protocol)
		c.until(h.take(3))
		c.ws.Close()

		back := c.reconnect(2) // nothing has happened
		back.response(2, "recovered").field("version", 1).field("epoch", c.epoch)
		back.checkQuiet()

		h.block(4, 5, 6)
		again := c.reconnect(3)
		again.response(3, "recovered").field("version", 4)
		again.readSeats()
		if again.version != 4 {
			t.Errorf("one delta took the client to version %d, want 4", again.version)
		}
		h.take(9)
		again.catchUp()
	})
}

func TestUnknownVersionGetsASnapshot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t)
		h.take(3)
		for _, since := range []seatMap{{epoch: strings.Repeat("ff", 16), version: 1}, {epoch: "x", version: 1}, {epoch: h.cursor().Epoch, version: 2}} {
			c := h.dial(live.ProtocolJSON)
			c.seatMap = since
			c.resume(1)
			c.readSeats().present("snapshot")
			c.catchUp()
		}
	})
}

// TestClientWaitsForAReplicaThatIsBehind checks a client that comes from a node with a newer version. It continues from
// there once this replica has that version too, and is not sent an older seat map.
func TestClientWaitsForAReplicaThatIsBehind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t)
		h.take(3)
		c := h.dial(live.ProtocolJSON)
		c.epoch = h.cursor().Epoch
		c.version = 3
		c.resume(1)
		time.Sleep(500 * time.Millisecond)
		h.take(4, 5, 6)
		c.response(1, "recovered").field("version", 4)
	})
}

// TestSubscribingAgainReplaces checks that a second subscription to an event replaces the first. Clients that notice a
// gap do this.
func TestSubscribingAgainReplaces(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t)
		c := h.follower(live.ProtocolBin)
		c.resume(2)
		c.response(2, "recovered")
		h.take(2)
		m := c.readSeats()
		m.require(m.bin.ID == 2, "want the id of the second subscription")
		c.checkQuiet()
	})
}

func TestAHoldIsFollowed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t)
		hold := h.hold("s1")
		c := h.dial(live.ProtocolBin)
		c.follow(3, "hold_id", hold).field("status", "held").field("hold_id", hold)
		h.take(9) // changes the event, not the hold
		c.checkQuiet()
		extended := h.post("/v1/reservations/"+hold+"/extend", `{"fencing_token":1,"ttl_seconds":300}`).is(200)
		c.next("hold").field("expires_at", extended.at("expires_at")).present("server_time")
		h.take(10) // nothing is sent twice
		c.checkQuiet()
		h.delete("/v1/reservations/" + hold)
		c.next("hold").field("status", "released")
		c.unsubscribe(4, "hold_id", hold)
	})
}

func TestInvalidFrames(t *testing.T) {
	h := newServer(t, config(func(c *Config) { c.Limits.Subscriptions = 2 }))
	const event = `"event_id":"` + testEventID + `"`
	for code, requests := range map[string][]string{
		"unknown_event":   {`,"subscribe":{"event_id":"none"}`, `,"focus":{"event_id":"none"}`, `,"focus":{"event_id":"none","seat_ids":["s1"]}`},
		"unknown_hold":    {`,"subscribe":{"hold_id":"forged"}`},
		"unknown_ticket":  {`,"subscribe":{"ticket":"t"}`},
		"unknown_entry":   {`,"subscribe":{"entry_id":"wait_nobody"}`},
		"unknown_seat":    {`,"focus":{` + event + `,"seat_ids":["x"]}`},
		"unknown_section": {`,"focus":{` + event + `,"section":"x"}`},
		"bad_request": {
			``,
			`,"subscribe":{}`,
			`,"subscribe":{"event_id":"a","hold_id":"b"}`,
			`,"subscribe":{"event_id":"a"},"unsubscribe":{"event_id":"a"}`,
			`,"subscribe":{"event_id":"a","since":{"epoch":"e"}}`,
			`,"subscribe":{"event_id":"a","since":{"epoch":"e","version":-1}}`,
			`,"subscribe":{"event_id":"a","cold":true}`,
			`,"subscribe":{"event_id":"a","heat":1}`,
			`,"subscribe":{"hold_id":"a","heat":true}`,
			`,"unsubscribe":{"event_id":"a","since":{"epoch":"e","version":1}}`,
			`,"unsubscribe":{"event_id":"a","heat":true}`,
			`,"focus":{}`,
			`,"focus":[]`,
			`,"focus":{` + event + `,"seat_ids":[]}`,
			`,"focus":{` + event + `,"seat_ids":"s1"}`,
			`,"focus":{` + event + `,"seat_ids":["s1"` + strings.Repeat(`,"s1"`, 64) + `]}`,
			`,"focus":{` + event + `,"seat_ids":["s1"],"section":"S0"}`,
			`,"focus":{` + event + `,"section":""}`,
			`,"focus":{` + event + `,"heat":true}`,
			`,"focus":{"event_id":"a"},"subscribe":{"event_id":"a"}`,
		},
	} {
		for some := range slices.Chunk(requests, live.MaxMalformed-1) { // the websocket stays open for so many
			c := h.dial(live.ProtocolJSON)
			for _, request := range some {
				c.send(`{"id":5%s}`, request)
				c.rejected(5, code)
			}
		}
	}

	events := []string{testEventID, h.event("2030-05-02", ""), h.event("2030-05-03", "")}
	for request, response := range map[string]string{`"subscribe":{"event_id":%q}`: "snapshot", `"focus":{"event_id":%q,"section":"S0"}`: "ok"} {
		c := h.dial(live.ProtocolJSON)
		for i, event := range events {
			c.send(`{"id":%d,`+request+`}`, i, event)
			if i < 2 {
				c.response(i, response)
			}
		}
		c.rejected(2, "too_many_subscriptions")
	}
}

func TestMisuseEndsTheConnection(t *testing.T) {
	h := newServer(t)
	c := h.dial(live.ProtocolJSON)
	for range live.MaxMalformed {
		c.send(`{"id":`)
	}
	c.closedWith(live.CloseMisuse)

	c = h.dial(live.ProtocolBin)
	check(c.ws.WriteMessage(websocket.BinaryMessage, []byte{2, 0, 1}))
	c.closedWith(live.CloseMisuse)

	c = h.dial(live.ProtocolJSON)
	c.send(`{"id":1,"subscribe":{"event_id":"%s"}}`, strings.Repeat("x", 3<<20))
	c.closedWith(websocket.CloseMessageTooBig)
}

func TestOriginsAndConnectionLimit(t *testing.T) {
	h := newServer(t, config(func(c *Config) { c.Limits.Connections = 1 }))
	h.dialStatus(403, "", "Origin: https://evil.example")
	h.dialStatus(403, "", "Origin: null")
	var c *client
	connects := func() bool { c, _ = h.tryDial("", "Origin: "+h.url); return c != nil }
	h.eventually("the server's own page can connect", connects)
	h.dialStatus(503, "")
	c.ws.Close()
	h.eventually("a closed websocket no longer counts", connects)
}

// TestSlowReaderGetsOneSnapshotAndIsThenClosed stops reading for a while, twice. The first time the client gets a fresh
// snapshot, the second time the websocket is closed.
func TestSlowReaderGetsOneSnapshotAndIsThenClosed(t *testing.T) {
	bothProtocols(t, func(t *testing.T, protocol string) {
		h := newServer(t, seats(4000), config(func(c *Config) { c.Limits.QueueBytes = 4 << 10 }))
		c := h.follower(protocol)
		many := make([]int, 600)
		for i := range many {
			many[i] = i * 6
		}
		// flood changes seats, once in each tick, until the client's queue has overflowed.
		flood := func() {
			for i := 0; !h.server.live.Queues()[0].Missed && !h.server.live.Queues()[0].Ending; i++ {
				[]func(...int) uint64{h.block, h.unblock}[i%2](many...)
				time.Sleep(100 * time.Millisecond)
			}
		}

		// The writer must be blocked in writing one frame. Otherwise everything in the queue would be dropped at once,
		// and the snapshot would be the first frame that does not fit.
		h.take(3998)
		time.Sleep(100 * time.Millisecond)
		flood()
		for snapshot := false; !snapshot; {
			m := c.readSeats() // the frame that was being written comes first, and fits
			snapshot = m.at("snapshot") != nil || m.bin != nil && m.bin.Delta == nil
		}
		c.catchUp()
		h.take(3999) // deltas continue
		c.catchUp()

		flood()
		c.closedWith(live.CloseSlowReader)
	})
}

// TestAReaderThatVanishesIsDropped has a client whose connection is open, but which does not read. Its websocket
// must be closed.
func TestAReaderThatVanishesIsDropped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t)
		h.dial(live.ProtocolJSON).subscribe(1)
		time.Sleep(10 * time.Second)
		if conns, hubs := len(h.server.live.Queues()), h.server.live.HubCount(); conns+hubs > 0 {
			t.Errorf("%d connections and %d hubs are left", conns, hubs)
		}
	})
}

func TestPingsKeepAndLoseConnections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t)
		h.server.live.Timing.Ping = 4 * time.Second
		h.server.live.Timing.Pong = 5 * time.Second
		c := h.follower("")
		time.AfterFunc(12*time.Second, func() { h.take(1) })
		c.until(1) // reading responds to pings

		silent := h.dial("")
		silent.ws.SetPingHandler(func(string) error { return nil })
		if _, err := silent.tryRead(); err == nil || os.IsTimeout(err) {
			t.Errorf("a client that ignores pings got %v, want a closed connection", err)
		}
	})
}

// countsWatchers counts the watchers that are open.
type countsWatchers struct {
	backend.Reader
	open *atomic.Int32
}

type countedWatcher struct {
	serving.Watcher
	open *atomic.Int32
}

func (e countsWatchers) Signals(ctx context.Context, id, epoch string) (serving.Watcher, error) {
	e.open.Add(1)
	return countedWatcher{must(e.Reader.Signals(ctx, id, epoch)), e.open}, nil
}

func (w countedWatcher) Close() {
	w.open.Add(-1)
	w.Watcher.Close()
}

func TestShutdownTellsClientsToReconnect(t *testing.T) {
	var open atomic.Int32
	h := newServer(t, replacing(func(b *backend.Backend) { b.Reader = countsWatchers{b.Reader, &open} }))
	c := h.follower(live.ProtocolJSON)
	var closing sync.WaitGroup
	closing.Go(h.server.Close)
	c.closedWith(live.CloseRestart)
	closing.Wait()
	if throughGateway { // the node has yet to notice that the link is closed
		enginetest.Eventually(t, "the gateway's poll ends", func() bool { return open.Load() == 0 })
	}
	if open.Load() != 0 {
		t.Errorf("%d watchers are left", open.Load())
	}
	h.dialStatus(503, "")
}

func TestClosingTheEngineClosesWebsockets(t *testing.T) {
	h := newServer(t, withRoom)
	ofSeats := h.follower(live.ProtocolJSON)
	ofTicket := h.dial(live.ProtocolJSON)
	ofTicket.follow(1, "ticket", h.queueUp(1)[0])
	check(h.engine.Close())
	ofSeats.closedWith(live.CloseRestart)
	ofTicket.closedWith(live.CloseRestart)
}

// TestNoClientMissesAChange has clients of both subprotocols connect, disconnect, resume and subscribe again while seats
// change all the time, even between the hub's two reads. client.advance fails on any gap or repetition. At the end all
// clients must have the true seat map.
func TestNoClientMissesAChange(t *testing.T) {
	h := newServer(t, seats(200), withFaults)
	change := func(context.Context) error {
		[]func(...int) uint64{h.block, h.unblock}[rand.IntN(2)](rand.IntN(200))
		return nil
	}
	h.faults.before("SeatMap", change)
	ctx, stop := context.WithCancel(t.Context())
	var writer, clients sync.WaitGroup
	writer.Go(func() {
		for ctx.Err() == nil {
			check(change(ctx))
		}
	})
	all := make([]*client, 12)
	for i := range all {
		clients.Go(func() {
			c := h.follower([]string{live.ProtocolJSON, live.ProtocolBin}[i%2])
			for round := range 20 {
				for range 5 {
					c.apply(c.read())
				}
				if rand.IntN(2) == 0 {
					c.ws.Close()
					c = c.reconnect(round)
					continue
				}
				// First unsubscribe, and apply all deltas until the response comes. If the client resumed while
				// deltas are in flight, the new subscription could repeat their changes.
				c.send(`{"id":7,"unsubscribe":{"event_id":%q}}`, testEventID)
				for m := c.read(); m.at("ok") == nil; m = c.read() {
					c.apply(m)
				}
				c.resume(round)
			}
			all[i] = c
		})
	}
	clients.Wait()
	stop()
	writer.Wait()
	h.faults.before("SeatMap", nil)
	for _, c := range all {
		c.catchUp()
	}
}

// TestAreasAreFollowed checks that both subprotocols send the free places of areas, with the seat map and with every
// change, to new clients and to those that reconnect.
func TestAreasAreFollowed(t *testing.T) {
	bothProtocols(t, func(t *testing.T, protocol string) {
		h := newServer(t, withAreas)
		c := h.follower(protocol)
		c.untilAreas(100, 20)
		hill := h.claim(testEventID, "ann", `"areas":[{"area_id":"hill","quantity":5}]`).is(201)
		c.untilAreas(100, 15)
		h.take(3)
		h.fill("pit", 100)
		c.untilAreas(0, 15)

		c.unsubscribe(2, "event_id", testEventID)
		h.delete(hill.location()).is(204)
		c.resume(3)
		c.response(3, "recovered")
		c.untilAreas(0, 20)
		if protocol == live.ProtocolBin {
			c.next("areas").field("from", nil).count("areas", 2) // the counts of all areas
		}
		c.catchUp()
		c.checkQuiet()
	})
}

// untilAreas applies frames until the areas of withAreas have so many free places.
func (c *client) untilAreas(pit, hill int) {
	c.Helper()
	for !maps.Equal(c.areas, map[int]int{0: pit, 1: hill}) {
		c.readSeats()
	}
}

// TestLostAreaCountIsSentAgain checks that a client which lost its connection between a binary delta and the area counts
// behind it gets the counts when it reconnects, although it already has the delta's version.
func TestLostAreaCountIsSentAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, withAreas)
		c := h.follower(live.ProtocolBin)
		c.untilAreas(100, 20)
		c.until(h.fill("hill", 5))
		if c.areas[1] != 20 { // does not read the frame behind the delta
			t.Fatalf("the client already has the new counts: %v", c.areas)
		}
		again := c.reconnect(1)
		again.response(1, "recovered")
		again.untilAreas(100, 15)
		again.catchUp()
		again.checkQuiet()
	})
}

// A pong that is late by half a minute, as under overload, does not end the websocket.
func TestLatePongKeepsTheWebsocket(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newServer(t).dial("")
		c.ws.SetPingHandler(func(string) error { return nil })
		ended := make(chan time.Duration)
		go func(start time.Time) {
			_, _, _ = c.ws.ReadMessage()
			ended <- time.Since(start)
		}(time.Now())
		if after := <-ended; after < 90*time.Second || after > 3*time.Minute {
			t.Errorf("a silent client was dropped after %v", after)
		}
	})
}
