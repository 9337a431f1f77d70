package engine

import (
	"context"
	"errors"
	"fmt"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/waitroom"
)

// ErrRoomInUse means that a site depends on the standalone waiting room that a call would end. The error's text says what to do.
var ErrRoomInUse = errors.New("usher: the waiting room is in use")

// checkSiteIsEmpty returns ErrRoomInUse if an open standalone room has visitors. It guards against an operator's accident, so it
// need not be atomic with the deletion or cancellation.
func (e *instance) checkSiteIsEmpty(ctx context.Context, ref *catalog.Event) error {
	if ref.Settings.WaitingRoom == nil || !ref.Settings.WaitingRoom.Standalone {
		return nil
	}
	_, room, err := e.confirmedRoom(ctx, ref)
	if err != nil {
		return err
	}
	if err := e.replicas.AwaitFreshness(ctx, room.Group); err != nil {
		return err
	}
	info, _, err := room.Info(ctx)
	if err != nil {
		return err
	}
	inside := info.Admitted + info.InShop
	waiting := info.InLobby + info.Waiting + info.Deferred
	isOver := info.Left>>room.Night&1 == 0
	if inside+waiting == 0 || info.State == waitroom.Closed || isOver {
		return nil
	}
	return fmt.Errorf("%w: its site has %d visitors inside and %d waiting, and would admit nobody. To do this on purpose, first close the room",
		ErrRoomInUse, inside, waiting)
}
