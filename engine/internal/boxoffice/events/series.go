package events

import (
	"context"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// SeriesOf returns the numbers of the events in ref's series, for the command that cancels ref. A booking over several of them
// loses only that night.
func SeriesOf(ctx context.Context, ref *catalog.Event) (events []uint32, _ error) {
	if ref.Settings.Series == "" {
		return nil, nil
	}
	// A night that is missing here would make a whole season ticket end.
	for _, group := range [...]int{directoryGroup, ref.Group} {
		if err := ref.Replicas.CatchUp(ctx, group, replicas.Linearizable); err != nil {
			return nil, err
		}
	}
	listings, err := ref.SeriesListings(ctx)
	if err != nil {
		return nil, err
	}
	err = ref.Replicas.Reader(ref.Group).View(func(s *shard.State) {
		for _, l := range listings[max(len(listings)-boxoffice.MaxSeries, 0):] {
			if no, ok := s.Find(l.ID); ok {
				events = append(events, no)
			}
		}
	})
	slices.Sort(events)
	return events, err
}
