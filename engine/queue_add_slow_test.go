//go:build slow

package engine_test

import (
	"sync"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

// TestAddedRoomAtALaggingNode: a node that has not heard of the room grants nothing without an admission, and refuses nothing with one.
func TestAddedRoomAtALaggingNode(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	nodes := openCluster(t, 2)
	event, gated := newEvent(t, nodes[0], "2099-05-01"), newEvent(t, nodes[0], "2099-05-02") // in groups 1 and 2
	must(nodes[0].ChangeEvent(ctx, addRoom(gated, nil)))(t)
	at := findFollower(nodes, 1)
	lagging, other := nodes[at], nodes[(at+1)%len(nodes)]
	hold(t, lagging, event, "A-1")
	foreign := admittedTo(t, lagging, gated, "eve").AdmissionToken

	resume := stallFollower(t, lagging, 1)
	defer resume()
	must(other.ChangeEvent(ctx, addRoom(event, nil)))(t)
	token := admittedTo(t, other, event, "ada").AdmissionToken
	admitted := func(seat string, mode engine.Mode) engine.HoldRequest {
		return engine.HoldRequest{EventID: event, SeatIDs: []string{seat}, HolderID: "ada", AdmissionToken: token, Mode: mode}
	}
	var calls sync.WaitGroup
	calls.Go(func() {
		_, err := lagging.Hold(ctx, engine.HoldRequest{EventID: event, SeatIDs: []string{"A-2"}, HolderID: "bob"})
		wantIs(t, "no admission", err, engine.ErrAdmissionRequired)
	})
	calls.Go(func() { wantIs(t, "a claim", errOf(lagging.Hold(ctx, admitted("A-3", ""))), nil) })
	calls.Go(func() { wantIs(t, "mode queue", errOf(lagging.Hold(ctx, admitted("A-4", engine.ModeQueue))), nil) })
	calls.Go(func() {
		wantIs(t, "a batch", lagging.HoldMany(ctx, []engine.HoldRequest{admitted("A-5", "")})[0].Err, nil)
	})
	calls.Go(func() {
		wantIs(t, "a join", errOf(lagging.Join(ctx, engine.JoinRequest{EventID: event, HolderID: "cyd"})), nil)
	})
	calls.Go(func() {
		_, err := lagging.Hold(ctx, engine.HoldRequest{Items: items([]string{gated, event}, "B-1"), HolderID: "eve", AdmissionToken: foreign})
		wantIs(t, "the admission of another event", err, engine.ErrAdmissionForeign)
	})
	newEvent(t, other, "2099-05-03") // the calls get as far as they can meanwhile
	resume()
	calls.Wait()
}

// TestOwnAdmissionAtALaggingNode: the first attempt has needed no admission, which does not approve the second.
func TestOwnAdmissionAtALaggingNode(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 2, func(c *engine.Config) { c.Admission = admitsNobody{} })
	event := newEvent(t, nodes[0], "2099-05-01")
	at := findFollower(nodes, 1)
	lagging, other := nodes[at], nodes[(at+1)%len(nodes)]
	hold(t, lagging, event, "A-1")

	resume := stallFollower(t, lagging, 1)
	defer resume()
	must(other.ChangeEvent(t.Context(), addRoom(event, nil)))(t)
	var call sync.WaitGroup
	call.Go(func() {
		_, err := lagging.Hold(t.Context(), engine.HoldRequest{EventID: event, SeatIDs: []string{"A-2"}, HolderID: "bob", AdmissionToken: "forged"})
		wantIs(t, "a forged token", err, engine.ErrAdmissionInvalid)
	})
	newEvent(t, other, "2099-05-02") // the call gets as far as it can meanwhile
	resume()
	call.Wait()
}

// TestAddedNightAtALaggingNode: the node knows the room, but not that a second night has got it too.
func TestAddedNightAtALaggingNode(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	nodes := openCluster(t, 1)
	byInvitation := func(w *engine.WaitingRoom) { w.InvitedOnly = true }
	first := enginetest.Hall(t, nodes[0], func(s *engine.EventSpec) {
		s.Series = "tour"
		s.WaitingRoom = waitingRoom(byInvitation)
	})
	second := enginetest.Hall(t, nodes[0], func(s *engine.EventSpec) {
		s.Series = "tour"
		s.ShowTime = "15:00"
		s.WithoutWaitingRoom = true
	})
	invite(t, nodes[0], first, engine.Invitation{Code: "code-of-ada"}, engine.Invitation{Code: "code-of-bob"}, engine.Invitation{Code: "code-of-cyd"})
	at := findFollower(nodes, 1)
	lagging, other := nodes[at], nodes[(at+1)%len(nodes)]
	hold(t, lagging, second, "A-1")
	roomOf(t, lagging, first)

	resume := stallFollower(t, lagging, 1)
	defer resume()
	must(other.ChangeEvent(ctx, addRoom(second, byInvitation)))(t)
	forSecond := func(holder string) engine.JoinRequest {
		return engine.JoinRequest{EventID: first, HolderID: holder, Nights: []string{second}, Invitation: "code-of-" + holder}
	}
	asking := forSecond("cyd")
	asking.Request = &engine.SeatRequest{Quantity: 1}
	ticket := joinWith(t, other, asking).Ticket
	eventually(t, "the request is served", func() bool { return positionOf(t, other, ticket).HoldID != "" })
	offer := positionOf(t, other, ticket).HoldID

	var calls sync.WaitGroup
	calls.Go(func() { wantIs(t, "a join for the night", errOf(lagging.Join(ctx, forSecond("ada"))), nil) })
	calls.Go(func() {
		_, err := lagging.JoinWaitlist(ctx, engine.WaitRequest{EventID: second, HolderID: "bob", Quantity: 1, Invitation: "code-of-bob"})
		wantIs(t, "the waiting list accepts the invitation", err, engine.ErrSeatsLeft)
	})
	calls.Go(func() {
		h, err := lagging.HoldByID(engine.WithCaller(ctx, engine.BuyerCaller("cyd")), offer)
		if err != nil || h.HolderID != "cyd" {
			t.Errorf("the offer belongs to %q: %v", h.HolderID, err)
		}
	})
	newEvent(t, other, "2099-05-03") // the calls get as far as they can meanwhile
	resume()
	calls.Wait()
}
