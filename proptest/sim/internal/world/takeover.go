//go:build linux

package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/guest"
)

const signingInGuests = 6

// runTakeovers lets guests queue for a room of one, and sign in during faults. Nobody leaves, so each must keep the state and the place
// in line that they had as a guest.
func runTakeovers() {
	room := wideRoom(1)
	room.MaxActive = 1
	event := createUnaudited(engine.EventSpec{
		VenueID: "sign-in", EventDate: "2099-12-30", ChartID: "hall", IdempotencyKey: "sign-in-hall", GuestCheckout: true, Prices: freeHall(), WaitingRoom: &room,
	})
	var guests sync.WaitGroup
	for i := range signingInGuests {
		guests.Go(func() { signInWhileQueued(fmt.Sprint("account", i), event) })
	}
	guests.Wait()
}

func signInWhileQueued(holder, eventID string) {
	time.Sleep(rand.N(script.Length / 4))
	token, _ := mustCall(holder+" is a guest", func(ctx context.Context, e *engine.Engine) (guest.Token, error) {
		return boxoffice.Of(e).GuestToken(ctx, guest.Request{EventID: eventID})
	})
	before, _ := mustCall(holder+" joins as a guest", authenticated(token.Token, func(ctx context.Context, e *engine.Engine) (engine.Place, error) {
		return e.Join(ctx, engine.JoinRequest{EventID: eventID, HolderID: token.HolderID})
	}))
	takeOver := func() engine.Place {
		places, times := mustCall(holder+" takes over", func(ctx context.Context, e *engine.Engine) ([]engine.Place, error) {
			return e.Rooms().TakeOver(ctx, engine.TakeoverRequest{EventID: eventID, HolderID: holder, RefreshToken: token.RefreshToken})
		})
		if len(places) != 1 || places[0].State != before.State || places[0].Drawn != before.Drawn {
			fail("takeover", "%s had %+v as a guest, and now has %+v", holder, before, places)
		}
		if times.unsure {
			count("takeover retried")
		}
		return places[0]
	}

	awaitFault()
	after := takeOver()
	count("place taken over")

	// Later, a retry must find the same ticket, and the guest's must have ended.
	time.Sleep(rand.N(script.Length / 4))
	again := takeOver()
	old := mustRead(holder+" polls as a guest", func(ctx context.Context, e *engine.Engine) (engine.Place, error) {
		return e.QueuePlace(ctx, before.Ticket)
	})
	if again.Ticket != after.Ticket || old.State != engine.QueueLeft {
		fail("takeover", "%s got ticket %s, and %s from a retry; the guest's ticket is %s", holder, after.Ticket, again.Ticket, old.State)
	}
}
