package events

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strconv"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/boxoffice/vouchers"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/preview"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// PreviewChange checks a change, except for quotas, and writes nothing. res.Err is the log's reason to reject it.
func (m *Manager) PreviewChange(ctx context.Context, ref *catalog.Event, change Change, res *shard.Result) ([]preview.Difference, []chart.Problem, error) {
	p, err := m.plan(ctx, ref, change)
	if err != nil {
		return nil, nil, err
	}
	was := ref.Settings
	_, was.Vouchers, err = vouchers.Begin(ctx, ref, change.Vouchers)
	if err != nil {
		return nil, nil, err
	}
	from, fromErr := documentOf(&was)
	to, toErr := documentOf(p.next)
	found := differences(nil, from, to)
	err = txn.Local(ctx, ref, func(v txn.View) error {
		p.cmd.Preview(v.Office, res)
		if res.Err == nil && len(p.cmd.Channels) > 0 {
			found = append(found, channelDifferences(v.Inventory(), p.cmd.Channels)...)
		}
		return nil
	})
	return found, p.warnings, cmp.Or(fromErr, toErr, err)
}

// documentOf leaves out the derived settings.
func documentOf(s *settings.Settings) (json.RawMessage, error) {
	return json.Marshal(struct {
		*settings.Spec
		Presales map[string]eventspec.Presale `json:"presales,omitempty"`
	}{&s.Spec, s.Presales})
}

// differences compares two JSON values, where nil means absent. An amount of money counts as a single value, and so does an entry
// of a setting that is added or removed, such as a fee.
func differences(path []string, from, to json.RawMessage) (found []preview.Difference) {
	if slices.Equal(from, to) {
		return nil
	}
	var fromFields, toFields map[string]json.RawMessage
	_, _ = json.Unmarshal(from, &fromFields), json.Unmarshal(to, &toFields) // a map stays nil if its value is not an object
	isAmount := len(fromFields) == 2 && fromFields["amount"] != nil && fromFields["currency"] != nil
	neitherIsObject := fromFields == nil && toFields == nil
	isEntry := len(path) > 1
	isAddedOrRemoved := from == nil || to == nil
	isAddedOrRemovedEntry := isEntry && isAddedOrRemoved
	if isAmount || neitherIsObject || isAddedOrRemovedEntry {
		return []preview.Difference{{Path: path, From: from, To: to}}
	}
	names := map[string]json.RawMessage{}
	maps.Copy(names, fromFields)
	maps.Copy(names, toFields)
	for _, name := range input.SortedKeys(names) {
		found = append(found, differences(append(slices.Clip(path), name), fromFields[name], toFields[name])...)
	}
	return found
}

// channelDifferences describes changes of channels without their keys, and counts their seats.
func channelDifferences(ev *inventory.Event, changes inventory.ChannelChanges) (found []preview.Difference) {
	counts := ev.ChannelSeats()
	for _, c := range changes {
		note := func(what, to string) {
			found = append(found, preview.Difference{Path: []string{"channels", c.Name, what}, To: json.RawMessage(to)})
		}
		if c.End {
			found = append(found, preview.Difference{Path: []string{"channels", c.Name}, From: json.RawMessage("{}")})
		} else if c.Hash != [16]byte{} && c.Hash != ev.KeyOf(c.Name) {
			note("key", "true") // the new key is not shown
		}

		seats := seatsGiven(ev, &c)
		had := counts[c.Name]
		after := len(seats)
		added := len(slices.DeleteFunc(seats, func(seat uint32) bool { return ev.KeptFor(seat) == c.Name }))
		if added > 0 {
			note("seats_added", strconv.Itoa(added))
		}
		if removed := int(had.Blocked+had.Held+had.Booked) + added - after; c.SetSeats && removed > 0 {
			note("seats_removed", strconv.Itoa(removed))
		}
	}
	return found
}

// seatsGiven includes the optional seats (IfFree) that the channel can get.
func seatsGiven(ev *inventory.Event, c *inventory.ChannelChange) []uint32 {
	named := slices.Collect(c.Seats.All())
	var optional []uint32
	for seat := range c.IfFree.All() {
		if _, isNamed := slices.BinarySearch(named, seat); isNamed {
			continue
		}
		if ev.Status(seat) == inventory.Available || ev.Channel(seat) == c.Name {
			optional = append(optional, seat)
		}
	}
	return append(named, optional...)
}
