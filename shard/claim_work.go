package shard

import "github.com/usherhq/usher/shard/inventory"

// The cost of a search for seats, in units of one Hold command. A search from scratch takes tens of microseconds. A search whose
// ranking is cached, because many buyers ask for the same, takes a few.
const (
	searchWork       = 64
	cachedSearchWork = 16
)

// seatsInWork is how many further seats cost about as much as a Hold of one.
const seatsInWork = 2

func seatsWork(seats int) int { return 1 + (seats-1)/seatsInWork }

// Work estimates the cost of applying the command, in units of a Hold of one seat.
func (c *Hold) Work() int { return seatsWork(len(c.Seats)) }

// Work estimates the cost of applying the claim, in units of one Hold command.
func (c *Claim) Work() int {
	work := 0
	for i := range c.Items {
		item := &c.Items[i]
		work += seatsWork(len(item.Seats))
		if item.Best != nil {
			work += int(item.Best.Quantity) / seatsInWork
		}
		switch best := item.Best; {
		case best == nil:
		case c.Same && i > 0: // the first item's search covers all events, and this one only adds its free seats
			work += cachedSearchWork
		case best.Apart: // the party may be seated apart, which can take a search for each person
			work += searchWork * (1 + int(best.Quantity))
		case best.NearSeat != 0 || best.NearPoint || c.Same:
			work += searchWork
		default:
			work += cachedSearchWork
		}
		if item.IfGone != inventory.GoneRefuse { // taken seats may be replaced
			work += searchWork
		}
	}
	return work
}
