package engine

import (
	"context"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file gives a claim the keys of its channels. A channel is a set of seats, such as a presale's, that only claims with its key
// can get. A request either contains the key, or names channels that its caller may use, whose keys this node then looks up.
// A channel may also have its own line in the waiting room.
//
// A claim has one part for each event, and part.item is what it asks of that event. The item stores the hash of the channel's key
// in Channel, which is all zeros without a key. part.byChannel means that the request has no key, so one must be looked up.

// openChannels gives each part the key that it needs from among the caller's channels. If a channel's line has admitted the holder,
// it also rejects a part that is not for that channel.
func (c *claim) openChannels(ctx context.Context, channels []string) error {
	line := c.admission.line()
	for i := range c.parts {
		part := &c.parts[i]
		if !part.byChannel && line == "" {
			continue
		}

		if err := c.e.replicas.AwaitFreshness(ctx, part.ref.Group); err != nil {
			return err
		}
		now := c.e.replicas.Reader(part.ref.Group).Now()
		wrongChannel := false
		if err := txn.Group(c.e.replicas, part.ref.Group, func(s *shard.State) {
			event := s.Event(part.ref.No)

			// Without a channel's line, any of the caller's channels that is on sale will do.
			if line == "" {
				part.item.Channel = event.KeyAt(now, &part.item, channels)
				return
			}

			// Otherwise the part needs the key of the line's channel.
			if part.byChannel && slices.Contains(channels, line) {
				part.item.Channel = event.KeyOf(line)
			}
			if part.item.Channel == [16]byte{} {
				wrongChannel = true
				return
			}
			// A key that opens no channel is left for the log to reject.
			opened := event.ChannelWithKey(part.item.Channel)
			wrongChannel = opened != "" && opened != line
		}); err != nil {
			return err
		}
		if wrongChannel {
			return fmt.Errorf("%w: it is from the line of channel %s, so the claim needs that channel's key", ErrAdmissionForeign, line)
		}
	}
	return nil
}

// reach returns the seats among which the log would search for an item, given the item's channel. If the result's Only is set, the
// search is limited to the channel's own seats. Before the sale has begun, reach clears Only, so that a price quote sees the seats that
// will be on sale.
func (c *claim) reach(v txn.View, it *inventory.Item) inventory.Reach {
	r, begun := v.Inventory().ReachOf(v.Now, it.Channel, c.admission.line() != "")
	r.Only = r.Only && begun
	return r
}
