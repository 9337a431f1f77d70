// Package stripe is the payment provider for Stripe. It uses PaymentIntents with manual capture, if the
// payment method supports that.
//
// Authorize creates an intent, with the charge's key as Stripe's idempotency key, and confirms it
// in a second request. Creating an intent moves no money. For at least a day Stripe responds to the
// same key with the same intent, so retrying the creation finds the intent of a charge. Lookup and
// Void do that when they have no id. The parameters of the creation therefore depend only on key
// and amount:
//
//	Authorize   POST /v1/payment_intents               Idempotency-Key: <charge>
//	            POST /v1/payment_intents/<id>/confirm  Idempotency-Key: <charge>:confirm
//	Capture     POST /v1/payment_intents/<id>/capture  Idempotency-Key: <call>
//	Void        (without an id: retry the creation)
//	            POST /v1/payment_intents/<id>/cancel   Idempotency-Key: <call>: it cannot be confirmed any more
//	Refund      GET  /v1/payment_intents/<id>, to see that it was captured
//	            POST /v1/refunds                       Idempotency-Key: <call>
//	Lookup      (without an id: retry the creation)
//	            GET  /v1/payment_intents/<id>
//
// Once Stripe may have forgotten the key, Lookup and Void first search for the intent by its metadata, with
// GET /v1/payment_intents/search.
//
// The node that retries a request may run an older or a newer release than the node that sent it, and Stripe refuses a known key
// with other parameters. The requests above that have a key therefore keep their parameters and their API version, keyedVersion,
// when stripe-go is upgraded. All other requests use stripe-go's version, and provider webhooks may have any. A change to a request
// with a key takes two releases: the first must be able to retry the new form before the second sends it.
//
// Every intent is created for a card. If the buyer has chosen another method, the confirmation changes the intent's type and capture
// method. Both values come from the buyer's options, which are stored in the log. They never depend on Config.Methods, which may differ
// between nodes. So a retry from another node sends the same parameters, as Stripe requires for the same key.
//
// An intent's status becomes a payment's status:
//
//	requires_payment_method, requires_confirmation   with a last_payment_error: declined, for its
//	                                                 reason; without one it was never confirmed: Lookup
//	                                                 returns payment.ErrUnknownPayment
//	requires_action                                  pending; Next is {"type","client_secret","url"?}
//	processing                                       pending
//	requires_capture                                 authorized
//	succeeded                                        captured, or refunded if all of it was refunded
//	canceled                                         voided; Stripe cancels uncaptured intents after 7 days
//
// After a decline, a buyer's page with the client_secret can try another card. A provider webhook reports
// such a late authorization. Void prevents further ones.
//
// Stripe's errors become errors of package payment:
//
//	card_error                        a decline; of a capture or refund payment.ErrRejected
//	processing_error and the like     a decline for payment.ReasonTryAgain; of a capture or refund
//	                                  payment.NotDoneError
//	invalid_request_error             payment.ErrRejected
//	charge_disputed                   payment.ErrDisputed
//	idempotency_error                 payment.ErrKeyReused
//	rate limit, lock, bad API key,    payment.NotDoneError
//	balance too low for a refund,
//	no connection
//	key in use, Stripe's own          payment.BusyError or any other error: the outcome
//	failures, broken connections      is unknown
//
// If a buyer can do something about a refused charge, the response's Reason says what. No error
// contains the API key or a client_secret.
//
// A refund has arrived once its status is succeeded; while it is pending, payment.Payment.Returning
// includes it. A failed refund is not retried, even after Stripe has forgotten its key: the
// refund's metadata names the call that made it.
//
// Stripe stores its own failures under the idempotency key and replays them for a day. Steps that
// are safe to retry, because of the intent's status, then continue under <key>~2, ~3 and ~4. A
// refund does so too, after a check that it was not made. Captures and refunds also take the next
// key after a temporary decline.
//
// Amounts are those of package payment, in the minor units of ISO 4217, also in the currencies that
// Stripe counts differently (ISK, UGX, MGA, and those with three decimals).
//
// Stripe refuses charges of 0. The provider handles them itself, with an id that begins with
// "free_", and sends no request.
package stripe
