package ops

import (
	"net/http"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/transport/internal/request"
)

func (o *Ops) paymentRoutes(mux *Mux) {
	e := o.backend.Engine
	mux.HandleFunc("GET /payments/open", read(o, writeTimeout, pageQuery[engine.PaymentQuery], e.OpenPayments))
	mux.HandleFunc("GET /payments/ended", read(o, writeTimeout, pageQuery[engine.PaymentQuery], e.Admin().EndedPayments))
	mux.HandleFunc("POST /payments/end", o.write(writeTimeout, o.endPayment))
	mux.HandleFunc("GET /payments/mismatches", read(o, writeTimeout, mismatchQuery, e.Admin().PaymentMismatches))
}

func mismatchQuery(r *http.Request) (ledger.MismatchQuery, error) {
	q := request.ParseQuery(r.URL.RawQuery)
	since, err := time.Parse(time.RFC3339, q.Text("since"))
	if err != nil {
		q.Refuse("since", "must be a time such as 2027-05-01T18:30:00Z")
	}
	return ledger.MismatchQuery{Since: since, After: q.TextOrEmpty("after")}, q.Done()
}

func endPaymentIn(body *request.Fields) engine.EndPaymentRequest {
	return engine.EndPaymentRequest{CheckoutID: body.Text("checkout_id"), By: body.Text("by"), Reason: body.Text("reason")}
}

func (o *Ops) endPayment(w http.ResponseWriter, r *http.Request) (action, error) {
	body := jsonBody(w, r)
	end := endPaymentIn(body)
	return action{do: asIs(operation(o, r, end, o.backend.Engine.Admin().EndPayment)), reason: end.Reason}, body.Done()
}
