// Package router picks the allocation pattern for a request that leaves the choice to Usher (strategy "auto"). [Decide] reads no
// clock and keeps nothing, so equal inputs give equal decisions. Who wins a seat never depends on the router.
//
// # Order of decisions
//
// The first pattern that applies is used:
//
//  1. queue, for a flood (see [QueueTable]) at an event with a waiting room. The claim gets exactly the seats that it
//     asks for. This sends nobody to the waiting room, and lets nobody past it: every pattern requires an admission.
//  2. lease, for a contested request for several nights. One lost night makes the others worthless, so all are claimed
//     at once for a short time and then renewed. A series of shows (a residency) counts as contested earlier than a
//     stay, and also when few seats are left.
//  3. optimistic, for other requests for several nights. A claim is rejected if its seats' versions have changed. This is
//     cheap while conflicts are rare, and gives the buyer only what was shown.
//  4. skip_locked, for a contested night, if the request names its seats and accepts others. Unavailable seats are
//     replaced in the same log entry. A run (many shows in a week) counts as contested earlier, because a buyer may
//     choose another evening instead. The party must be small enough to sit together, and as many seats must be free.
//  5. direct: exactly the seats asked for, all or none.
//
// The router never changes the seats of a request that does not accept this. For a request that accepts "suggest", skip_locked
// only proposes other seats. In a flood without a waiting room the router uses the patterns after queue, and its reason names the
// flood.
//
// # Thresholds of the default table
//
// A signal turns on at enter, and off only beyond leave. After each change it keeps its state for the dwell time. [Table]
// explains each signal, and [DefaultTable] has the values.
//
// A thousand attempts a second on one event is far below what the log can carry, and far above what a page full of people causes
// by itself. It is the opening of a sale, or a bot. When four of five attempts fail, the event needs a waiting room. Where a
// quarter of attempts is lost, a request for three equally contested nights fails more often than not (0.75³ = 42 % succeed), and
// the nights of a residency cannot be exchanged. A hotel has other rooms for the same nights, so a stay may be optimistic for
// longer. Replacing seats costs nobody anything, so skip_locked begins early. These values come from reasoning, not from
// measurements, and can be configured: see [Table].
//
// # State
//
// Signals describe only the event, so requests of all kinds share its State. [Sense] updates it and [Choose] decides from it; an
// owner may call Sense once a second and Choose for each request. A request for several events uses the State of the event with
// the most contention.
package router
