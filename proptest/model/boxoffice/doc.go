// Package boxoffice compares what a box office does with models of an event's sales, blocks and caps, of its waiting room's limits, and of venues.
//
// Each applies its commands to two replicas, as a log would (twins.go). The model says beforehand what each command will return, and
// after each step both replicas must agree with it.
//
// # Sales
//
// A [House] mixes sales with vouchers, imports, moves, resale, the waiting list and the queue before it, check-ins, erasures, and
// changes of prices, of the chart and of the end of the sale, up to a cancellation. Its second replica archives the event as soon as it
// can. The model knows each ticket, with its price, its name and whether somebody has come in with it. A simulated provider takes and
// returns the money, and sometimes declines or fails. A prepaid booking must equal the two commands that it stands for, and a
// confirmation must keep its outcome. At the end all payments are completed. Then the money that was kept must be what the model's
// tickets have cost: no cent and no seat is lost or doubled.
//
// Which seats are free, and when holds end, is tested by package seats, and is read from the replica here.
//
// Begin with house.go and model.go. The files that begin with steps have what can happen.
//
// # Blocks
//
// A [BlockHouse] has blocks and channels of seats and standing places, with and without an end. They are mixed with claims, changes of
// holds, sales, moves, cancellations, the end of a channel, and changes of the chart. Usher only counts the places of an area. The
// model knows each one, and treats it much like a seat. Begin with blocks_model.go.
//
// # Caps
//
// A [CapHouse] has ticket types whose dates and caps change. The model knows the type of each ticket, through claims, changes of holds,
// late payments, offers, imports, exchanges and resale. It predicts each rejection, and how many tickets are left. Begin with caps.go.
//
// # Limits of waiting rooms
//
// A [TourHouse] predicts which claims, changes, requests and late payments the limit of a tour refuses, while nights are added, ended
// and cancelled. A [GuaranteeHouse] keeps its own account of a room's promises: without an override, the free places always cover
// them. A [NetworkHouse] has crowds of guests from a few networks: no promise is refused, no network exceeds its share, and nobody
// waits without a reason. Begin with rooms.go.
//
// # Stock
//
// A [StockHouse] has two events with counted items and no seats. It mixes deliveries, stocktakes, new items, baskets, confirmations,
// exchanges, returns, write-offs, blocks, limits of products, a waiting list and retries. After each step, every item's free, held, sold
// and blocked units must be the model's, and add up to its deliveries less its write-offs. Begin with stock.go.
//
// # Added rooms
//
// A [Rush] has nights that get a waiting room during their sale. Changes are planned at one time and reach the log at another, or twice,
// while nights are created, changed, cancelled and deleted. Each must apply to all its nights or to none. Begin with added_room.go.
//
// # Venues
//
// [Venues] tests who owns charts, drafts and series, what quotas allow, and what deletions leave behind. Several organizers store and
// delete charts and drafts, and create, sell and delete events. Each creation and each deletion takes several steps, with other
// commands in between, and old commands arrive again at any time. Begin with venues.go.
package boxoffice
