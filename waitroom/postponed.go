package waitroom

import "math"

// PostponedSaleVersion is the cluster version from which a room that has opened admits nobody while its sale is postponed.
const PostponedSaleVersion = 19

// FollowSales sets the source of the time at which an event's sale begins, in unix ms. It is asked only about events whose sale has
// not ended. Without it, all sales have begun.
func (rs *Rooms) FollowSales(begins func(event uint32) int64) { rs.saleBegins = begins }

// postponedUntil returns when the first sale of a general room's events begins, or 0 if one has begun. An open room no longer
// moves with the sale, and an earlier turn would expire unused. A channel's room follows its Supply.
func (r *Room) postponedUntil(now int64) int64 {
	if r.channel != "" || r.rooms.version() < PostponedSaleVersion {
		return 0
	}
	first := int64(math.MaxInt64)
	for _, event := range r.events {
		if r.rooms.inv.Over(event, now) {
			continue
		}
		first = min(first, r.rooms.saleBegins(event))
		if first <= now {
			return 0
		}
	}
	if first == math.MaxInt64 {
		return 0
	}
	return first
}
