package ops

import (
	"net/http"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/transport/internal/request"
)

// paymentRoutes adds the operator's routes for payments: those that are still open, those that were ended by hand, ending one by
// hand, and mismatches between Usher's records and the payment provider's.
func (o *Ops) paymentRoutes(mux *Mux) {
	e := o.backend.Engine
	mux.HandleFunc("GET /payments/open", read(o, writeTimeout, pageQuery[engine.PaymentQuery], e.OpenPayments))
	mux.HandleFunc("GET /payments/ended", read(o, writeTimeout, pageQuery[engine.PaymentQuery], e.Admin().EndedPayments))
	mux.HandleFunc("POST /payments/end", o.write(writeTimeout, o.endPayment))
	mux.HandleFunc("GET /payments/mismatches", read(o, writeTimeout, mismatchQuery, e.Admin().PaymentMismatches))
}

// mismatchQuery reads the query of a request for mismatches: the required time since, and the optional cursor after.
func mismatchQuery(r *http.Request) (ledger.MismatchQuery, error) {
	q := request.ParseQuery(r.URL.RawQuery)
	since, err := time.Parse(time.RFC3339, q.Text("since"))
	if err != nil {
		q.Refuse("since", "must be a time such as 2027-05-01T18:30:00Z")
	}
	return ledger.MismatchQuery{Since: since, After: q.TextOrEmpty("after")}, q.Done()
}

// endPaymentIn reads which checkout is to be ended, by whom and why. The caller checks body.Done for errors.
func endPaymentIn(body *request.Fields) engine.EndPaymentRequest {
	return engine.EndPaymentRequest{CheckoutID: body.Text("checkout_id"), By: body.Text("by"), Reason: body.Text("reason")}
}

// endPayment decodes a request to resolve a payment manually, and returns the action that Ops.write runs and audits. A retry changes
// nothing.
func (o *Ops) endPayment(w http.ResponseWriter, r *http.Request) (action, error) {
	body := jsonBody(w, r)
	end := endPaymentIn(body)
	return action{do: asIs(operation(o, r, end, o.backend.Engine.Admin().EndPayment)), reason: end.Reason}, body.Done()
}
