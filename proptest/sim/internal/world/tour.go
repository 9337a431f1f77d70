//go:build linux

package main

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
)

// A tour has two nights with one limit per holder for both. Each holder gets two seats, and later makes three claims of two more
// at once. Nobody gives seats back, so exactly one must win, even if attempts are delayed.

const (
	tourLimit   = 4
	tourHolders = 6
	// tourSeats is how many seats each holder has to itself on each night.
	tourSeats = 6
)

var (
	tour []*event
	// tourRoomIsLate means that the room is added after each holder's first claim, which must count all the same.
	tourRoomIsLate bool
)

func tourRoom() engine.WaitingRoom {
	room := wideRoom(2)
	room.PerHolder = tourLimit
	return room
}

func createTour() {
	tourRoomIsLate = kernel.OneIn(2)
	tour = createNights("tour", func(spec *engine.EventSpec) {
		spec.Limits = nil
		if !tourRoomIsLate {
			spec.WaitingRoom = new(tourRoom())
		}
	})
}

func runTour() {
	eachTourHolder(claimFirstPair)
	if tourRoomIsLate {
		addRoom(tour, tourRoom())
		count("tour's limit added")
	}
	eachTourHolder(raceForLastPair)
}

func eachTourHolder(step func(holder string, firstSeat int)) {
	var wg sync.WaitGroup
	for i := range tourHolders {
		wg.Go(func() { step(fmt.Sprint("tourist", i), firstOwnSeat+i*tourSeats) })
	}
	wg.Wait()
}

// claimFirstPair leaves the holder with two seats, held or booked. A booking ends the admission.
func claimFirstPair(holder string, firstSeat int) {
	time.Sleep(rand.N(script.Length / 8))
	r := claimOfPair(oneOf(tour), firstSeat)
	r.HolderID = holder
	if !tourRoomIsLate {
		r.AdmissionToken = admit(holder, oneOf(tour))
	}
	b := newBuyer()
	_, err := b.claimOwnSeats(r)
	expect(holder+"'s first claim", err)
	if kernel.OneIn(2) {
		const success = ""
		b.payWith(success)
	}
}

func raceForLastPair(holder string, firstSeat int) {
	token := admit(holder, oneOf(tour))
	saleStart := saleEnd - script.Length
	time.Sleep(saleStart + nearFault() - kernel.Now())

	seatsHeld := 2
	var wg sync.WaitGroup
	for _, r := range []engine.HoldRequest{claimOfPair(tour[0], firstSeat+2), claimOfPair(tour[1], firstSeat+2), claimOfNights(tour, firstSeat+4)} {
		r.HolderID = holder
		r.AdmissionToken = token
		wg.Go(func() {
			times, err := newBuyer().claimOwnSeats(r)
			expect(holder+"'s claim", err, engine.ErrLimitExceeded)
			if err == nil {
				seatsHeld += 2
			}
			if times.unsure {
				count("claim in a tour retried")
			}
		})
	}
	wg.Wait()
	if seatsHeld != tourLimit {
		fail("tour's limit", "%s has asked for more than the limit of %d, and has %d seats", holder, tourLimit, seatsHeld)
	}
	count("tour's limit enforced")
}
