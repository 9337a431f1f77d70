package events

import (
	"fmt"
	"strings"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/inventory"
)

const (
	maxNamedSeats  = 20 // in one warning
	maxNamedBlocks = 50 // in one response; each seat can have its own reason
)

// block holds the places of one block or channel that a change affects.
type block struct {
	inventory.Label
	seats  []uint32
	places int
}

// blocks groups places by why they are off general sale, in the order added.
type blocks struct {
	list    []*block
	byLabel map[inventory.Label]*block
}

func (bs *blocks) of(label inventory.Label) *block {
	b := bs.byLabel[label]
	if b == nil {
		if bs.byLabel == nil {
			bs.byLabel = make(map[inventory.Label]*block)
		}
		b = &block{Label: label}
		bs.list = append(bs.list, b)
		bs.byLabel[label] = b
	}
	return b
}

func (bs *blocks) addSeat(v txn.View, seat uint32) {
	ev := v.Inventory()
	label := inventory.Label{Channel: ev.KeptFor(seat), Reason: ev.Reason(seat), Until: ev.Until(seat)}
	isOffGeneralSale := label.Channel != "" || ev.Status(seat) == inventory.Blocked
	if isOffGeneralSale && inForce(label, v.Now) {
		b := bs.of(label)
		b.seats = append(b.seats, seat)
	}
}

// inForce is false for a block whose end has passed, although the log has not ended it yet.
func inForce(label inventory.Label, now int64) bool { return label.Until == 0 || label.Until > now }

// warnings returns a sentence for each block: its name, followed by the result of what.
func (bs *blocks) warnings(what func(*block) string) (all []chart.Problem) {
	for i, b := range bs.list {
		if i == maxNamedBlocks {
			return append(all, chart.Problem{Where: "blocks", Problem: fmt.Sprintf("the same applies to %d more of the blocks and channels", len(bs.list)-i)})
		}
		where := "blocks"
		name := "a block"
		if b.Channel != "" {
			where = "channels." + b.Channel
			name = fmt.Sprintf("the channel %q", b.Channel)
		} else if b.Reason != "" {
			name = fmt.Sprintf("the block %q", b.Reason)
		}
		all = append(all, chart.Problem{Where: where, Problem: name + " " + what(b)})
	}
	return all
}

// summarize words the first few of some warnings as the cause of a rejection.
func summarize(warnings []chart.Problem) string {
	const maxCauses = 3
	var causes []string
	for _, w := range warnings[:min(len(warnings), maxCauses)] {
		causes = append(causes, w.Problem)
	}
	if more := len(warnings) - len(causes); more > 0 {
		causes = append(causes, fmt.Sprintf("and %d more", more))
	}
	return strings.Join(causes, "; ")
}

func (b *block) size() string {
	var pieces []string
	if len(b.seats) > 0 {
		pieces = append(pieces, plural(len(b.seats), "seat"))
	}
	if b.places > 0 {
		pieces = append(pieces, plural(b.places, "standing place"))
	}
	return strings.Join(pieces, " and ")
}

func plural(n int, what string) string {
	if n != 1 {
		what += "s"
	}
	return fmt.Sprint(n, " ", what)
}

// seatList returns the end of a warning about seats. The console replaces the ids after the last colon with labels.
func seatList(x *chart.Index, seats []uint32) string {
	var ids []string
	for _, seat := range seats[:min(len(seats), maxNamedSeats)] {
		ids = append(ids, x.ID(seat))
	}
	if more := len(seats) - len(ids); more > 0 {
		ids = append(ids, fmt.Sprintf("and %d more", more))
	}
	return ": " + strings.Join(ids, ", ")
}
