package ops

import (
	"context"
	"net/http"

	"github.com/usherhq/usher/engine"
)

// paymentRoutes adds the routes for open and ended payments.
func (o *Ops) paymentRoutes(mux *http.ServeMux) {
	mux.HandleFunc("GET /payments/open", list(o.engine.OpenPayments))
	mux.HandleFunc("GET /payments/ended", list(o.engine.EndedPayments))
	mux.HandleFunc("POST /payments/end", o.write(writeTimeout, o.endPayment))
}

// endPayment reads {"checkout_id":"…","by":"…","reason":"…"}. A retry changes nothing.
func (o *Ops) endPayment(w http.ResponseWriter, r *http.Request) (action, error) {
	body := jsonBody(w, r)
	end := engine.EndPaymentRequest{CheckoutID: body.Text("checkout_id"), By: body.Text("by"), Reason: body.Text("reason")}
	return action{func(ctx context.Context) (any, error) { return o.engine.EndPayment(ctx, end) }, end.Reason}, body.Done()
}
