package engine

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/erasures"
	"github.com/usherhq/usher/raftfsm/backup/continuous"
)

// removeLaterDetails removes the order details from state that a store's cluster has removed since the cut. own says that state
// comes from that cluster. If the store is corrupt, it goes as far as it can, and returns an error.
func removeLaterDetails(ctx context.Context, src continuous.Source, state *continuous.State, own bool) (bookings int, _ error) {
	missing, readErr := missingDetails(ctx, src, state, own)

	// Another cluster may have begun without some of the details, and then has not removed them.
	if !own && len(missing) > 0 {
		src.At = time.UnixMilli(state.Directory().LiveUntil())
		before, err := missingDetails(ctx, src, state, own)
		if err != nil {
			return 0, err
		}
		neverHad := make(map[erasures.Detail]bool)
		for _, d := range before {
			neverHad[d] = true
		}
		missing = slices.DeleteFunc(missing, func(d erasures.Detail) bool { return neverHad[d] })
	}

	bookings, err := erasures.RemoveDetails(state.Machines, missing)
	return bookings, cmp.Or(err, readErr)
}

// missingDetails returns the order details of state that a store lacks at src.At. The store's own state is not kept, because it
// is as large as the restored one.
func missingDetails(ctx context.Context, src continuous.Source, state *continuous.State, own bool) (missing []erasures.Detail, _ error) {
	other, err := continuous.LoadGroups(ctx, src)
	if err != nil {
		return nil, err
	}
	for g := 1; g < min(len(state.Machines), len(other.Machines)); g++ {
		if isOlder := own && other.Machines[g].Now() < state.Machines[g].Now(); !isOlder {
			missing = append(missing, erasures.MissingDetails(state.Machines, other.Machines, g)...)
		}
	}
	if other.Partial {
		return missing, fmt.Errorf("it is corrupt after %s", other.Cut.UTC().Format(time.RFC3339))
	}
	return missing, nil
}
