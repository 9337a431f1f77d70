// Package heat measures contention: where in an event buyers try to get seats, win, lose and look. The metrics are
// approximate, local to this node and kept only in memory. A claim never waits for them: its goroutine records the
// outcome with atomic additions after the response is ready. The metrics are only advisory, and affect what a page
// shows and which pattern the router prefers. An event without data counts as quiet.
//
// # What is counted
//
// [Heat.Attempt] takes a claim's seats and whether it won. A successful claim counts as a win on each of its seats. A
// failed claim counts as a loss on the conflicting seats, if these are known, because the buyer did not lose the seats
// that were free. For an optimistic claim, the conflicting seats are those that changed after it read them. The counts
// for seats, for sections (the sum of their seats) and for a whole report (the sum of the sections) are therefore in
// seats. Only [Pulse], which the router reads, counts claims.
//
// Viewers are people who report what they are viewing: some seats, or a section. A viewer counts once in the event,
// once in each section, and once on each seat named. A person with two tabs is two viewers. A gateway reports its viewers
// to its node once a second, and those with the same focus share one [Viewer].
//
// # Decay
//
// Counts have a half-life ([HalfLife], 30 s): an attempt t seconds ago weighs 2^(−t/30). So
// "attempts" is not the number in some interval. At a steady rate of r attempts/s it
// settles at r · 30/ln 2 ≈ 43 r. Once a second, a tick decays the counts and adds the
// window, which is what came since the last tick, as if all of it had come in the middle of that time:
//
//	count ← count · f + window · √f      f = 2^(−elapsed/half-life)
//
// Rates are the decayed claims divided by equally decayed seconds, so they are accurate from an event's first seconds
// on. A seat whose decayed attempts fall below 1/64 is forgotten; for a single attempt this takes six half-lives, 3
// min. Viewers do not decay; they leave.
//
// # Crowds
//
// Above 4,096 claims a second in an event, claims are sampled at random: one in 2, one in 4 or, from 16,384 on, one in
// 8, weighted accordingly. Cores contend when they add to the same counters, and that costs most when precision matters
// least. Sums and shares are unbiased. For a seat with n attempts, the relative error is about √(8/n).
//
// # Score and class
//
//	score = won + lost + viewers     a viewer weighs as much as a new attempt
//
// [Map.Hottest] ranks by score; ties go to the lower seat number. Maps use eight classes on a logarithmic scale of base
// 4:
//
//	class   0    1      2       3        4         5          6           7
//	score   <1   1…<4   4…<16   16…<64   64…<256   256…<1024  1024…<4096  4096 and up
//
// A section's class is that of 16 of its average seats: 16 · score / seats. So a few
// attempts on one seat do not colour a section of five hundred, but four hundred attempts do.
//
// # Success chance
//
// The chance estimates how likely one more buyer who tries to get this seat now is to
// succeed. With w and l the decayed won and lost attempts, k = 8 ([PriorStrength]), v the
// viewers, and a the available seats:
//
//	p_event   = (W  + k · 1        ) / (W  + L  + k)
//	p_section = (ws + k · p_event  ) / (ws + ls + k)
//	p         = (w  + k · p_section) / (w  + l  + k)
//
//	chance of a seat      = 0 if it is not available, else min(p, 1/max(1, v))
//	chance in a section   = min(p_section, a_section/max(1, v_section))
//	chance in the event   = min(p_event, a/max(1, v))
//
// Rationale: The plain estimate is the share of attempts that won, but a seat often has few attempts or none. So its
// section, and for the section the event, serve as a Beta prior worth k attempts. An event without attempts has
// rejected nobody, hence the 1. Viewers limit the chance, regardless of history: of v people who look at one seat at
// most one gets it, and none of them is known to be quicker, so nobody's chance is above 1/v. If 1,842 people look at a
// seat, the chance is at most 1/1842 = 0.054 %.
//
// Limits: An attempt from a stale map on a seat that was sold long ago counts as lost, just like an attempt that came a
// millisecond too late. So after a rush the estimate is too low until the counts have decayed. A viewer may not want to
// buy, and a buyer may not report where they look. Attempts and viewers of other nodes are not counted. A party of four
// needs four seats, whose chances are neither independent nor equal; the formula is for one seat. Use the estimate to
// warn buyers, not to promise anything.
//
// # Memory
//
// A quiet event takes no memory. Seats are kept in pages of 256, 5.25 KiB each (21 bytes a
// seat). A page is allocated at the first attempt or viewer and dropped when all its counts
// are forgotten. 90,000 seats take at most 1.8 MiB. [Config] limits events and bytes. At
// the limit, attempts and viewers on new events or pages are not counted until the next
// tick, which drops the coldest events until an eighth is free.
//
// # Concurrency
//
// The owner runs [Heat.Run] in one goroutine. Everything else may be called from any
// goroutine at any time, but a [Viewer] and [Frames] belong to one goroutine at a time. No
// method calls back while it holds a lock.
package heat
