// Package payment defines what checkout needs from a payment provider. It includes two providers: [Sandbox], which moves no
// money, and [External], for shops that collect payments themselves. The Stripe provider is in payment/stripe, so that other
// applications need not import it.
//
// # What checkout does with a provider
//
// Checkout authorizes the payment for a hold, books the seats in the Raft log, and only then captures the payment. A payment that
// is no longer needed is voided, or refunded if it was captured. The node that leads the event's Raft log makes these calls.
// After a leader change, another process may retry a call, while the first one is still in flight or long after it. A provider
// must then behave as follows:
//
//	call       finds the payment by            when the call is retried
//	Authorize  Charge.Key                      the same payment in its current state, whatever that is
//	Capture    PaymentID, else Call.Charge     captured, once
//	Void       PaymentID, else Call.Charge     voided; a charge that was never made can no longer be made, or else ErrUnknownPayment
//	Refund     PaymentID                       Call.Amount is refunded once for each Call.Key, which
//	                                           may take days: see Payment.Returning
//	Lookup     PaymentID, else Charge.Key      the current state
//
// # What a provider returns
//
//	Status      means                              what checkout does
//	Pending     the buyer or a bank must act       passes Next to the buyer's page, and polls
//	Authorized  reserved                           books the seats, then captures
//	Captured    charged, minus Refunded            books the seats
//	Declined    declined, for Reason               releases the seats, except for ReasonTryAgain and a Redirect
//	Voided      permanently cancelled              stops waiting for the payment
//	Refunded    fully refunded                     nothing more
//
//	error wraps                                means                         what checkout does
//	ErrRejected                                permanently rejected          gives up this step
//	  ErrBadOptions, ErrWrongState, ErrKeyReused   the same, for that reason   the same
//	  *AmountError                             not the amount that is due    reports both amounts
//	  ErrDisputed                              the payment is charged back   records the dispute, and waits
//	  *RefundFailedError                       the refund has failed         alerts operators
//	ErrUnknownPayment                          there is no such payment      authorizes it, or voids it
//	*NotDoneError                              the call had no effect        retries the call later
//	*BusyError                                 the outcome is unknown        looks the payment up later
//	anything else, also ctx's error            the outcome is unknown        looks the payment up
//
// A timeout, a broken connection or an internal error of the provider must therefore never be ErrRejected: checkout would abandon
// an authorized payment. A decline is not an error.
//
// A provider must always report the true state of a payment, even after checkout has abandoned it. Checkout handles late payments.
//
// # Writing a provider
//
// Implement [Provider], test it with paymenttest.Run, and add it to engine.Config.Payments under the name that buyers send as
// "method". Use Charge.Key and Call.Key as the idempotency keys of the payment service. If the service has no such keys, derive a
// reference from Charge.Key and look for a payment with that reference before you create one. Provider's example shows this.
//
// Implement [Notifier] if the service sends webhooks. They are optional: a validly signed one only makes checkout look the
// payment up before the next poll. Package signed verifies Standard Webhooks signatures.
//
// Implement [Limited] and [NoticeLister] if the service limits the rate of calls, [PriceChecker] if it cannot charge every
// amount, [DisputeLister] if it has chargebacks, [RefundWatcher] or [RefundChecker] if a refund may fail after it was made, and
// [Lister] if it can list its payments.
package payment
