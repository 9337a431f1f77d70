//go:build linux

package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/guest"
)

// Many guests from one IP address claim places and join a lobby, each at a random node. They never pay or leave, so the sum of
// what they were granted must stay within their network's share.

const (
	greedyGuests = 16
	greedyParty  = 10

	// One network may have half of 1 % of the hall, and half of the smallest share of a line.
	greedyPlaces, greedyEntries = 50, 7
)

var greedyAddress = netip.MustParseAddr("203.0.113.7")

// freeHall returns the prices of a free event on the chart "hall" that guests can buy.
func freeHall() map[string]engine.Money {
	prices := seatPrices(0)
	prices["standing"] = euros(0)
	return prices
}

func runGreedyNetwork() {
	// The second event's sale opens long after the run, so whoever joins its waiting room stays in the lobby.
	spec := engine.EventSpec{
		VenueID: "greedy", EventDate: "2099-12-30", ChartID: "hall", IdempotencyKey: "greedy-hall",
		GuestCheckout: true, Prices: freeHall(), HoldSeconds: 3600, Limits: &engine.Limits{NetworkPercent: 1},
	}
	hall := createUnaudited(spec)
	spec.EventDate = "2099-12-31"
	spec.IdempotencyKey = "greedy-lobby"
	spec.OnsaleAt = new(time.Date(2099, 1, 1, 0, 0, 0, 0, time.UTC))
	spec.WaitingRoom = &engine.WaitingRoom{MaxActive: 1, NewPerMinute: 1}
	lobby := createUnaudited(spec)

	var held, inLobby int
	var guests sync.WaitGroup
	for i := range greedyGuests {
		guests.Go(func() {
			time.Sleep(rand.N(script.Length))
			name := fmt.Sprint("greedy guest ", i)
			token, _ := mustCall(name+" gets a token", func(ctx context.Context, e *engine.Engine) (guest.Token, error) {
				return boxoffice.Of(e).GuestToken(ctx, guest.Request{EventID: hall})
			})
			places := claimGreedily(name, token, hall)
			entries := joinGreedily(name, token, lobby)
			held += places
			inLobby += entries
		})
	}
	guests.Go(runHoarder)
	guests.Go(runPromisedNetwork)
	guests.Wait()
	if held > greedyPlaces || inLobby != greedyEntries {
		fail("network share", "one network holds %d places, and has %d entries in the lobby", held, inLobby)
	}
	count("network share kept")
}

// runPromisedNetwork lets one network's guests claim guaranteed turns. Each promise must be granted, and their sum must stay
// within the share.
func runPromisedNetwork() {
	room := wideRoom(1)
	room.Guarantee = true
	event := createUnaudited(engine.EventSpec{
		VenueID: "promised", EventDate: "2099-12-30", ChartID: "hall", IdempotencyKey: "promised-hall", GuestCheckout: true, HoldSeconds: 3600,
		Prices: freeHall(), Limits: &engine.Limits{NetworkPercent: 1, PerHolder: greedyParty}, WaitingRoom: &room,
	})
	held := 0
	var guests sync.WaitGroup
	for i := range greedyGuests {
		guests.Go(func() {
			time.Sleep(rand.N(script.Length))
			places := takePromise(fmt.Sprint("promised guest ", i), event)
			held += places
		})
	}
	guests.Wait()
	if held > greedyPlaces {
		fail("network share", "one network holds %d promised places", held)
	}
}

// takePromise returns how many places a new guest holds. A guest who is not admitted at once stays in line.
func takePromise(name, eventID string) int {
	token, _ := mustCall(name+" gets a token", func(ctx context.Context, e *engine.Engine) (guest.Token, error) {
		return boxoffice.Of(e).GuestToken(ctx, guest.Request{EventID: eventID})
	})
	position, _ := mustCall(name+" joins", fromGreedyAddress(token, func(ctx context.Context, e *engine.Engine) (engine.Place, error) {
		return e.Join(ctx, engine.JoinRequest{EventID: eventID, HolderID: token.HolderID})
	}))
	if position.State != engine.QueueAdmitted {
		return 0
	}
	r := engine.HoldRequest{
		EventID: eventID, HolderID: token.HolderID, IdempotencyKey: "claim", AdmissionToken: position.AdmissionToken,
		Areas: []engine.AreaRequest{{AreaID: "lawn", Quantity: *position.Guaranteed}},
	}
	_, _, err := call(name+" claims", fromGreedyAddress(token, func(ctx context.Context, e *engine.Engine) (engine.Hold, error) {
		return e.Hold(ctx, r)
	}))
	if err != nil {
		fail("guarantee", "%s was promised %d places, and is refused: %v", name, *position.Guaranteed, err)
	}
	mustCall(name+" leaves", func(ctx context.Context, e *engine.Engine) (any, error) {
		return nil, e.LeaveQueue(ctx, position.Ticket)
	})
	return *position.Guaranteed
}

// runHoarder lets one guest claim all of a small club, bit by bit. The guest must get exactly a tenth.
func runHoarder() {
	const capacity, claims = 300, 6
	club := enginetest.Chart(enginetest.Layout{Areas: []chart.Area{{AreaID: "lawn", Name: "Lawn", Category: "standing", Capacity: capacity}}})
	mustCall("put the club's chart", func(ctx context.Context, e *engine.Engine) (engine.ChartInfo, error) {
		info, _, err := e.PutChart(ctx, "club", club)
		return info, err
	})
	event := createUnaudited(engine.EventSpec{
		VenueID: "hoarded", EventDate: "2099-12-30", ChartID: "club", IdempotencyKey: "hoarded-club", GuestCheckout: true, HoldSeconds: 3600,
		Prices: map[string]engine.Money{"standing": euros(0)},
	})
	token, _ := mustCall("the hoarder gets a token", func(ctx context.Context, e *engine.Engine) (guest.Token, error) {
		return boxoffice.Of(e).GuestToken(ctx, guest.Request{EventID: event})
	})

	held := 0
	for i := range claims {
		time.Sleep(rand.N(script.Length / claims))
		r := engine.HoldRequest{
			EventID: event, HolderID: token.HolderID, IdempotencyKey: fmt.Sprint("claim-", i), Areas: []engine.AreaRequest{{AreaID: "lawn", Quantity: greedyParty}},
		}
		_, _, err := call("the hoarder claims", fromGreedyAddress(token, func(ctx context.Context, e *engine.Engine) (engine.Hold, error) {
			return e.Hold(ctx, r)
		}))
		expect("the hoarder claims", err, engine.ErrLimitExceeded)
		if err == nil {
			held += greedyParty
		}
	}
	if held != capacity/10 {
		fail("guest limit", "one guest holds %d of %d places", held, capacity)
	}
}

// claimGreedily returns how many places the guest was granted.
func claimGreedily(name string, token guest.Token, eventID string) int {
	r := engine.HoldRequest{
		EventID: eventID, HolderID: token.HolderID, IdempotencyKey: "claim", Areas: []engine.AreaRequest{{AreaID: "lawn", Quantity: greedyParty}},
	}
	_, _, err := call(name+" claims", fromGreedyAddress(token, func(ctx context.Context, e *engine.Engine) (engine.Hold, error) {
		return e.Hold(ctx, r)
	}))
	expect(name+" claims", err, guest.ErrNetworkLimit)
	if err != nil {
		return 0
	}
	return greedyParty
}

// joinGreedily returns 1 if the guest is in the lobby, and 0 if the network has used up its share.
func joinGreedily(name string, token guest.Token, eventID string) int {
	position, _ := mustCall(name+" joins", fromGreedyAddress(token, func(ctx context.Context, e *engine.Engine) (engine.Place, error) {
		return e.Join(ctx, engine.JoinRequest{EventID: eventID, HolderID: token.HolderID})
	}))
	if position.Reason == engine.ReasonNetworkLimit {
		return 0
	}
	return 1
}

func fromGreedyAddress[T any](token guest.Token, f func(context.Context, *engine.Engine) (T, error)) func(context.Context, *engine.Engine) (T, error) {
	return authenticated(token.Token, func(ctx context.Context, e *engine.Engine) (T, error) {
		caller := engine.CallerFrom(ctx)
		caller.Address = greedyAddress
		return f(engine.WithCaller(ctx, caller), e)
	})
}
