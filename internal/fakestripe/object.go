package fakestripe

func (pi *intent) object(e expansion) map[string]any {
	o := map[string]any{
		"id": pi.id, "object": "payment_intent", "status": pi.status, "amount": pi.amount, "currency": pi.currency,
		"metadata": pi.metadata, "capture_method": pi.captureMethod, "client_secret": pi.id + "_secret_fake", "created": pi.created,
		"livemode": false, "latest_charge": nil, "amount_received": 0, "amount_capturable": 0, "payment_method_types": []string{pi.methodType},
	}
	if pi.charge != "" {
		o["latest_charge"] = pi.charge
		if e > chargeID {
			charge := pi.chargeObject()
			if e == chargeAndRefunds {
				charge["refunds"] = pi.refundList(10)
			}
			o["latest_charge"] = charge
		}
	}
	switch pi.status {
	case requiresCapture:
		o["amount_capturable"] = pi.amount
	case succeeded:
		o["amount_received"] = pi.amount
	case requiresAction:
		if pi.sdk {
			o["next_action"] = map[string]any{"type": "use_stripe_sdk"}
		} else {
			o["next_action"] = map[string]any{"type": "redirect_to_url", "redirect_to_url": map[string]any{"url": "https://bank.example/" + pi.id}}
		}
	}
	if pi.lastError != nil {
		o["last_payment_error"] = pi.lastError
	}
	return o
}

func (pi *intent) chargeObject() map[string]any {
	o := map[string]any{
		"id": pi.charge, "object": "charge", "amount": pi.amount, "currency": pi.currency, "metadata": pi.metadata,
		"payment_intent": pi.id, "captured": pi.captures > 0, "amount_captured": 0, "amount_refunded": pi.refunded(),
		"refunded": pi.refunded() == pi.amount, "disputed": pi.dispute != nil, "created": pi.created,
	}
	if pi.captures > 0 {
		o["amount_captured"] = pi.amount
	}
	return o
}

func (r *refund) object(pi *intent) map[string]any {
	o := map[string]any{
		"id": r.id, "object": "refund", "amount": r.amount, "currency": pi.currency, "metadata": r.metadata,
		"payment_intent": pi.id, "charge": pi.charge, "status": r.status, "created": r.created,
	}
	switch {
	case r.status == refundPending:
		o["pending_reason"] = r.why
	case !r.counts():
		o["failure_reason"] = r.why
	}
	return o
}

func (pi *intent) refundList(limit int) map[string]any {
	data := []any{}
	for i := len(pi.refunds) - 1; i >= 0 && len(data) < limit; i-- {
		data = append(data, pi.refunds[i].object(pi))
	}
	return map[string]any{"object": "list", "url": "/v1/refunds", "has_more": len(data) < len(pi.refunds), "data": data}
}
