//go:build linux

package main

import (
	"context"
	"fmt"
	"time"

	"github.com/usherhq/usher/engine"
)

// A crowd passes through a standalone room without an end. Its unused admissions expire, the room must forget the oldest, and a
// forgotten turn must stay over.
const (
	gateID    = "site:2099-01-01"
	gateCrowd = 3 * 1024 // with the first visitor, more than the two pages of ended tickets that such a room keeps
)

var firstVisitor engine.Place // with its admission token, if it has seen one

// hasGate is false if the clock may jump, because the admissions may then never expire.
func hasGate() bool { return script.Room && !timeMayJump() }

func runGate() {
	mustCall("create the gate", func(ctx context.Context, e *engine.Engine) (any, error) {
		room := &engine.WaitingRoom{Standalone: true, MaxActive: 10_000, NewPerMinute: 10_000_000, FirstUseSeconds: 5}
		return e.CreateEvent(ctx, engine.EventSpec{VenueID: "site", EventDate: "2099-01-01", WaitingRoom: room, IdempotencyKey: "gate"})
	})
	firstVisitor, _ = mustCall("the first visitor joins", func(ctx context.Context, e *engine.Engine) (engine.Place, error) {
		return e.Join(ctx, engine.JoinRequest{EventID: gateID, HolderID: "first"})
	})
	crowd := make([]engine.JoinRequest, gateCrowd)
	for i := range crowd {
		crowd[i].HolderID = fmt.Sprint("visitor-", i)
	}
	mustCall("the crowd joins", func(ctx context.Context, e *engine.Engine) ([]engine.Joined, error) {
		return e.JoinMany(ctx, gateID, crowd)
	})
	time.Sleep(5 * time.Second)
}

func checkGate() error {
	place := mustRead("the first visitor polls", func(ctx context.Context, e *engine.Engine) (engine.Place, error) {
		return e.QueuePlace(ctx, firstVisitor.Ticket)
	})
	if place.State != engine.QueueExpired || place.Reason != "forgotten" {
		return fmt.Errorf("the first of %d turns is still %s (%s)", 1+gateCrowd, place.State, place.Reason)
	}
	count("turn forgotten")
	if firstVisitor.AdmissionToken == "" {
		return nil
	}
	_, _, err := call("the first visitor returns", func(ctx context.Context, e *engine.Engine) (engine.VerifiedAdmission, error) {
		return e.Rooms().VerifyAdmission(ctx, engine.VerifyRequest{EventID: gateID, Token: firstVisitor.AdmissionToken, Start: true})
	})
	if !isAny(err, engine.ErrAdmissionReplayed) {
		fail("waiting room", "the token of a forgotten turn gets %v", err)
	}
	return nil
}
