// Package saga decides which call a checkout makes to its payment provider next, and which part of the result goes into the log.
// It is pure: the checkout's record comes from the log, and times are arguments. The driver, which makes the calls for one
// checkout, loops over
//
//	step := saga.Next(hold, &record, &memory, now)             // make the call step.Ask, or come back at memory.At
//	v := saga.JudgeAnswer(&record, &memory, step, answer, now) // write v.Settle to the log if v.Settled
//
// Three rules make it safe to stop at any point, and to start again on another node with an empty memory:
//
//   - The provider's response is in the log before the next call is made. The exception is a payment of the wrong
//     amount, which never pays for anything and is voided or refunded first.
//   - If the outcome of a call is unknown, the payment is looked up before the next step. A node that
//     takes over a checkout treats every outcome as unknown. Only a Void may come first.
//   - A call's idempotency key is derived from the record, and for some refunds from the amount. The provider therefore
//     deduplicates a call that is made twice, even by two drivers that both believe they are the leader.
package saga
