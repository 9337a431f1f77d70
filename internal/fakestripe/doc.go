// Package fakestripe imitates the part of Stripe's API that package stripe uses. Unlike stripe-mock, it keeps state and produces
// faults on request.
//
// As at Stripe, a repeated idempotency key gets the same response, errors included, and a key with other parameters is refused.
// A Server also refuses a key with another API version. Unlike Stripe, it handles one request at a time, so a key is never in use
// (request a Busy fault for that), and it forgets keys only in ForgetKeys.
//
// Payment methods:
//
//	pm_card_chargeDeclined…              declined; the rest of the name is the decline code
//	pm_card_authenticationRequired       requires_action until Server.Authenticate
//	pm_card_usherCaptureFails            authorized; its capture is refused and the intent canceled
//	pm_card_pendingRefund                its refunds are pending until Server.SetRefund
//	pm_card_createDispute                disputed once it is captured; see Server.SetDispute
//	pm_ideal, pm_bancontact, pm_klarna   requires_action until Server.Authenticate; refunds are pending
//	pm_missing…                          no such payment method
//	any other "pm_…"                     authorized
//
// The confirmation token ctoken_X stands for the payment method pm_X.
package fakestripe
