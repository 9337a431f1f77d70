// Package heat measures contention: where in an event buyers try to get seats, win, lose and look. The metrics are approximate,
// local to this node and kept only in memory. A claim never waits for them. They affect only what a page shows and which pattern
// the router prefers.
//
// # What is counted
//
// A successful claim is a win on each of its seats. A failed claim is a loss on the conflicting seats, if these are known: for an
// optimistic claim, those that changed after it read them. All counts are therefore in seats, except those of [Pulse], which the
// router reads.
//
// Viewers report some seats, or a section. A viewer counts once in the event, in each section and on each seat named. A person
// with two tabs is two viewers. A gateway reports its viewers once a second, and those with the same focus share one [Viewer].
//
// # Decay
//
// Counts have a [HalfLife] of 30 s, so a steady r attempts/s settles at r · 30/ln 2 ≈ 43 r. Once a second, a tick decays the
// counts and adds the window, which is what came since the last tick, as if it had come in the middle of that time:
//
//	count ← count · f + window · √f      f = 2^(−elapsed/half-life)
//
// Rates are the decayed claims divided by equally decayed seconds, so they are accurate from the start. A seat is forgotten below
// 1/64 of an attempt. Viewers do not decay.
//
// # Crowds
//
// Above 4,096 claims a second in an event, cores would contend for the counters, so claims are sampled and weighted: one in 2,
// one in 4 or, from 16,384 on, one in 8. Sums and shares are unbiased. For a seat with n attempts, the relative error is about
// √(8/n).
//
// # Score and class
//
// A seat's score is won + lost + viewers. [Map.Hottest] ranks by score, and then by seat number. Maps use eight classes:
//
//	class   0    1      2       3        4         5          6           7
//	score   <1   1…<4   4…<16   16…<64   64…<256   256…<1024  1024…<4096  4096 and up
//
// A section's class is that of 16 of its average seats, so that a few attempts on one seat do not colour a large section.
//
// # Success chance
//
// The chance estimates how likely one more buyer is to get a seat now. With w and l the decayed won and lost attempts, k = 8
// ([PriorStrength]), v the viewers, and a the available seats:
//
//	p_event   = (W  + k · 1        ) / (W  + L  + k)
//	p_section = (ws + k · p_event  ) / (ws + ls + k)
//	p         = (w  + k · p_section) / (w  + l  + k)
//
//	chance of a seat      = 0 if it is not available, else min(p, 1/max(1, v))
//	chance in a section   = min(p_section, a_section/max(1, v_section))
//	chance in the event   = min(p_event, a/max(1, v))
//
// A seat often has few attempts, so its section, and for the section the event, serve as a Beta prior worth k attempts. An event
// without attempts has rejected nobody, hence the 1. Of v people who look at one seat at most one gets it, hence the cap.
//
// Use the estimate to warn buyers, not to promise anything. An attempt from a stale map counts as lost, so after a rush the
// estimate is too low until the counts have decayed. Viewers may not want to buy, buyers may not report where they look, and
// other nodes are not counted. The formula is for one seat, not for a party.
//
// # Memory
//
// An event without recent claims or viewers is quiet, and takes no memory. Seats are kept in pages of 256, 5.25 KiB each, which
// exist from the first attempt or viewer until their counts are forgotten. At the limits of [Config], new events and pages are
// not counted until the next tick, which drops the coldest events until an eighth is free.
//
// # Concurrency
//
// The owner runs [Heat.Run] in one goroutine. Everything else is safe for concurrent use, except a [Viewer] and [Frames]. No
// method calls back while it holds a lock.
package heat
