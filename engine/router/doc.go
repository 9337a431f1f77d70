// Package router picks the allocation pattern for a request that leaves the choice to Usher (strategy "auto"). [Decide] reads no
// clock and keeps nothing, so equal inputs give equal decisions. Who wins a seat never depends on it.
//
// # Order of decisions
//
// The first pattern that applies is used:
//
//  1. queue, if the event has a waiting room and there is a flood: the event has very many
//     attempts a second, or it has a fair number of which most are lost (a crush), or
//     booking has become slow. The claim then gets exactly the seats that it asks for. Holders in
//     priority tiers keep the patterns below until there are priority_factor times as many
//     attempts, or booking is slow. This sends nobody to the waiting room, and lets nobody
//     past it: an event that has one requires an admission with every pattern.
//  2. lease, for contested requests for several nights: one lost night makes the others
//     worthless, so all are claimed at once for a short time and then renewed. A series of
//     shows (a residency) counts as contested early, and also when few seats are left. A
//     stay (nights without a show time) counts as contested later.
//  3. optimistic, for all other requests for several nights: the buyer reads seats with their versions, and a claim
//     that finds other versions is rejected with a version conflict. This is cheap while conflicts are rare, and never
//     gives the buyer anything other than what was shown.
//  4. skip_locked, for a request for one night that names its seats and accepts others, if the event is contested:
//     unavailable seats are replaced in the same log entry. In a run (a series with many shows in the week around) an
//     event counts as contested earlier, because a buyer without a seat may choose another evening instead. The party
//     must be small enough to sit side by side elsewhere, and as many seats must be free.
//  5. direct: exactly the seats asked for, all or none.
//
// The router never changes the seats of a request that does not accept this. For a request that accepts "suggest", skip_locked
// only proposes other seats. The router never adds a waiting room. In a flood without one it uses the patterns after queue, and
// its reason names the flood.
//
// # Thresholds of the default table
//
// A signal turns on at enter, and off only beyond leave. After each change it keeps its state for the dwell time. [Table]
// explains each signal, and [DefaultTable] has the values.
//
// Rationale: A thousand attempts a second on one event is far below what the log can carry, and far above what a page full of
// people causes by itself. It is the opening of a sale, or a bot. When four of five attempts fail, the event needs a waiting
// room. Where a quarter of attempts is lost, a request for three equally contested nights fails more often than not (0.75³ = 42 %
// succeed), and the nights of a residency cannot be exchanged. A hotel has other rooms for the same nights, so a stay may be
// optimistic for longer. Replacing seats costs nobody anything, so skip_locked begins early. These values come from reasoning,
// not from measurements, and can be configured: see [Table].
//
// # State
//
// A State belongs to an event, not to a request. It has one latch for each signal, and signals describe only the event. So
// requests of different kinds can share a State without disturbing each other. [Sense] updates it and [Choose] decides from it;
// an owner may call Sense once a second and Choose for each request. A request for several events uses the State of the event
// with the most contention.
package router
