// Package boxoffice compares a box office with models. Each run applies its commands to two replicas, as a log would (twins.go).
// The model predicts each result, and after each step both replicas must agree with it. A run's Seen counts the cases that it has
// reached.
//
// [House] models one event's sales, from claims and payments to resale, check-ins and cancellation. Its second replica archives
// the event as soon as it can. At the end all payments are completed, and the money kept must be what the model's tickets cost.
// Which seats are free and when holds end is tested by package seats, and is read from the replica here. Begin with house.go and
// model.go.
//
// The other models are:
//   - [BlockHouse]: blocks and channels of seats and standing places.
//   - [CapHouse]: the dates and caps of ticket types.
//   - [TourHouse]: a waiting room's limit over several nights.
//   - [GuaranteeHouse]: without an override, the free places always cover a room's promises.
//   - [NetworkHouse]: no promise is refused, no network exceeds its share, and nobody waits without a reason.
//   - [StockHouse]: an item's units add up to its deliveries less its write-offs.
//   - [ImportHouse]: an order is reserved by one attempt at a time, and follows that attempt's first decision.
//   - [RelayHouse]: a change of a bundle in one group reaches the feed of the other.
//   - [Rush]: a waiting room added during a sale reaches all its nights or none.
//   - [Venues]: the ownership, quotas and deletion of charts, drafts and series.
package boxoffice
