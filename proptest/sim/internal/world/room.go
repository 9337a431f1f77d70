//go:build linux

package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/csv"
	"encoding/hex"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/progress"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
	"github.com/usherhq/usher/waitroom"
)

// Fans go through a waiting room with a draw. Positions must be unique and never change, nobody may be admitted out of turn or
// beyond the room's size, and the draw must be repeatable from its public data.

const (
	fanCount  = 24
	maxActive = 4
	lobbyTime = 8 * time.Second // from the event's creation to the draw
)

type fan struct {
	*buyer
	position engine.Place
}

var (
	fans       []*fan
	commitment string // the hash of the draw's seed, read before anybody has joined
	lobbyUsed  bool   // some fan has joined before the opening
	// lastAdmitted is the highest position that a fan has been told is admitted. All before it are admitted too.
	lastAdmitted int
	inside       int // fans that are certainly admitted
)

func withRoom(spec *engine.EventSpec) {
	spec.OnsaleAt = new(kernel.Start.Add(kernel.Now() + lobbyTime))
	spec.WaitingRoom = &engine.WaitingRoom{MaxActive: maxActive, NewPerMinute: 6000, FirstUseSeconds: 300, SessionSeconds: 3600}
}

func readDraw() engine.Draw {
	return mustRead("the draw", func(ctx context.Context, e *engine.Engine) (engine.Draw, error) {
		return e.Rooms().DrawOf(ctx, roomEvent.id)
	})
}

func runFans() {
	commitment = readDraw().Commitment
	var wg sync.WaitGroup
	for range fanCount {
		f := &fan{buyer: newBuyer()}
		fans = append(fans, f)
		wg.Go(f.visit)
	}
	wg.Wait()
}

func (f *fan) visit() {
	time.Sleep(rand.N(lobbyTime * 3 / 2))
	f.join()
	for f.position.State != engine.QueueAdmitted {
		if f.position.State == engine.QueueExpired && timeMayJump() {
			return
		}
		time.Sleep(kernel.Between(time.Second/2, 2*time.Second))
		if kernel.OneIn(8) {
			f.join()
		} else {
			f.poll()
		}
	}

	// A jump of the clock may have ended other admissions early.
	count("admission")
	lastAdmitted = max(lastAdmitted, f.position.Drawn)
	inside++
	if inside > maxActive && !timeMayJump() {
		fail("waiting room", "%s is admitted while %d others are inside", f.holder, maxActive)
	}
	const manyNights = false
	r := randomClaim(roomEvent, manyNights)
	r.AdmissionToken = f.position.AdmissionToken
	held := f.claim(r)
	inside--
	if held { // a booking ends the admission
		f.proceed()
	}
	mustCall(f.holder+" leaves", func(ctx context.Context, e *engine.Engine) (any, error) {
		return nil, e.LeaveQueue(ctx, f.position.Ticket)
	})
}

// usesBatches selects the fans who use the engine's batch methods, as a gateway does.
func (f *fan) usesBatches() bool { return f.holder[len(f.holder)-1]%2 == 1 }

func (f *fan) join() {
	p, _ := mustCall(f.holder+" joins", func(ctx context.Context, e *engine.Engine) (p engine.Place, err error) {
		r := engine.JoinRequest{EventID: roomEvent.id, HolderID: f.holder}
		if !f.usesBatches() {
			return e.Join(ctx, r)
		}
		e.JoinEach(ctx, []context.Context{ctx}, []engine.JoinRequest{r}, func(_ int, got engine.Place, failed error) {
			p = got
			err = failed
		})
		return p, err
	})
	f.update(p)
}

func (f *fan) poll() {
	admitted := lastAdmitted
	p := mustRead(f.holder+" polls", func(ctx context.Context, e *engine.Engine) (p engine.Place, err error) {
		if !f.usesBatches() {
			return e.QueuePlace(ctx, f.position.Ticket)
		}
		e.QueuePlaces(ctx, []string{f.position.Ticket}, func(_ int, got engine.Place, failed error) {
			p = got
			err = failed
		})
		return p, err
	})
	if p.State == engine.QueueWaiting && p.Drawn < admitted {
		fail("waiting room", "%s still waits at place %d, after place %d was admitted", f.holder, p.Drawn, admitted)
	}
	f.update(p)
}

func (f *fan) update(position engine.Place) {
	old := f.position
	ticketChanged := old.Ticket != "" && old.Ticket != position.Ticket
	drawnChanged := old.Drawn != 0 && position.Drawn != old.Drawn // Drawn is 0 until the position is known
	if ticketChanged || drawnChanged {
		fail("waiting room", "%s had ticket %s at place %d, and now has %s at %d", f.holder, old.Ticket, old.Drawn, position.Ticket, position.Drawn)
	}
	for _, other := range fans {
		if other != f && position.Drawn != 0 && other.position.Drawn == position.Drawn {
			fail("waiting room", "%s and %s both have place %d", f.holder, other.holder, position.Drawn)
		}
	}
	f.position = position
	lobbyUsed = lobbyUsed || position.State == engine.QueueLobby
}

func checkDraw() {
	draw := readDraw()
	if !draw.Done && !lobbyUsed { // faults have delayed all joins beyond the opening
		return
	}

	list := mustRead("the entrants", func(ctx context.Context, e *engine.Engine) ([][]string, error) {
		var text bytes.Buffer
		if err := e.Rooms().WriteEntrants(ctx, roomEvent.id, &text); err != nil {
			return nil, err
		}
		return csv.NewReader(&text).ReadAll()
	})[1:]
	entrants := make([]waitroom.DrawEntry, len(list))
	for i, row := range list {
		entrants[i].ID = [16]byte(fromHex(row[0]))
	}
	seed := fromHex(draw.Seed)
	if draw.Entropy == "" {
		fail("waiting room", "the draw %+v has no entropy, so a backup has told it", draw)
	}
	digest := waitroom.Redraw([32]byte(seed), waitroom.Entropy(fromHex(draw.Entropy)), entrants)
	seedHash := sha256.Sum256(seed)
	keepsCommitment := hex.EncodeToString(seedHash[:]) == commitment
	sameResult := hex.EncodeToString(digest[:]) == draw.Digest
	if !keepsCommitment || !sameResult {
		fail("waiting room", "the draw %+v does not match its entrants, or the commitment %s", draw, commitment)
	}

	// Each entrant must have its drawn position, and every other fan a later one.
	drawn := map[string]int{}
	for i, row := range list {
		drawn[row[0]] = int(entrants[i].Ordinal)
	}
	for _, f := range fans {
		want, isEntrant := drawn[f.position.Entrant]
		misplacedEntrant := isEntrant && want != f.position.Drawn
		latecomerAhead := !isEntrant && f.position.Drawn <= len(list)
		if misplacedEntrant || latecomerAhead {
			fail("waiting room", "%s has place %d, but the draw of %d entrants gives %d", f.holder, f.position.Drawn, len(list), want)
		}
	}
	checkDrawChunk(drawn)
	if len(list) > 1 {
		count("draw verified")
	}
}

// checkDrawChunk looks up the fans' positions as browsers do, with two reads that may go to different nodes. drawn maps each
// entrant to its expected position.
func checkDrawChunk(drawn map[string]int) {
	doc := mustRead("the progress", func(ctx context.Context, e *engine.Engine) (*progress.Document, error) {
		return e.Rooms().Progress(ctx, roomEvent.id)
	})
	if doc.DrawID == "" { // that node is behind
		return
	}
	chunk := mustRead("a chunk of the draw", func(ctx context.Context, e *engine.Engine) ([]byte, error) {
		return serving.Of(e).DrawChunk(ctx, roomEvent.id, doc.DrawID, 0)
	})
	for _, f := range fans {
		n, _ := progress.TicketNumber(f.position.Ticket)
		if got, want := progress.DrawnPlace(chunk, n), drawn[f.position.Entrant]; got != want {
			fail("waiting room", "%s has drawn place %d, but the chunk has %d", f.holder, want, got)
		}
	}
}

func fromHex(text string) []byte {
	b, err := hex.DecodeString(text)
	must(err)
	return b
}
