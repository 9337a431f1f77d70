package engine_test

import (
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
)

// placeNight takes only the first step of a night's creation.
func (n *inn) placeNight(night int) (p *directory.Placement) {
	placed, _, err := n.Parts().Events.Create(n.t.Context(), new(settings.Spec(nightBetween(night))), txn.Key{})
	noError(n.t, err)
	noError(n.t, n.Parts().Replicas.Reader(0).ViewDirectory(func(d *directory.Directory) { p = d.Placement(placed.EventID()) }))
	return p
}

// A node whose directory is behind completes a night once more, and finds a stay that was held after the night's activation.
func TestActiveNightIsNotWithdrawn(t *testing.T) {
	t.Parallel()
	n := openInn(t, 2, everyOtherNight)
	expired := claim(t, n.Engine, n.stay(0, 1, "101"))
	n.clock.Advance(time.Hour)
	placed := n.placeNight(1)
	night := claim(t, n.Engine, engine.HoldRequest{EventID: placed.Create.ID, SeatIDs: []string{"102"}, HolderID: "ben"})
	n.holdAgain(expired)

	wantIs(t, "the late completion", n.Parts().Catalog.Finish(t.Context(), placed), nil)
	wantIs(t, "the night's sale", errOf(n.Book(t.Context(), bookRequest(night, ""))), nil)
	noError(t, enginetest.Check(n.Engine))
}

// A node has decided to withdraw a night, and has failed before it deleted the night.
func TestWithdrawnNightIsNeverActivated(t *testing.T) {
	t.Parallel()
	for name, next := range map[string]func(n *inn, id string){
		"a read": func(n *inn, id string) {
			wantIs(n.t, "the night", errOf(n.Event(n.t.Context(), id)), engine.ErrUnknownEvent)
		},
		"another creation": func(*inn, string) {},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := engine.Config{Dir: t.TempDir(), Groups: 1, Clock: enginetest.NewClock(firstNight)}
			n := openInnWith(t, cfg, 2, everyOtherNight)
			placed := n.placeNight(1)
			var create shard.CreateEvent
			noError(t, n.Parts().Replicas.Reader(0).ViewDirectory(func(d *directory.Directory) { create = d.CreationOf(placed) }))
			create.Epoch = directory.UniqueEpoch(&create)
			commit(t, n.Engine, int(placed.Group), &create)
			commit(t, n.Engine, 0, &directory.WithdrawEvent{EventID: create.ID, Placement: placed.Nonce()})
			noError(t, n.Snapshot(0))
			n.Engine = reopen(t, n.Engine, cfg)

			next(n, create.ID)
			noError(t, n.addNight(1))
			n.same("the nights of a stay", len(claim(t, n.Engine, n.stay(0, 1, "101")).Items), 3)
			noError(t, enginetest.Check(n.Engine))
		})
	}
}
