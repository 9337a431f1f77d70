package fakestripe

import (
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
)

const (
	requiresMethod  = "requires_payment_method"
	requiresAction  = "requires_action"
	requiresCapture = "requires_capture"
	succeeded       = "succeeded"
	canceled        = "canceled"
)

// intent is a PaymentIntent with its charge, guarded by Server.mu.
type intent struct {
	id, status, currency      string
	method                    string
	methodType, captureMethod string
	returnURL                 string
	amount                    int64
	created                   int64 // unix seconds
	metadata                  map[string]string
	lastError                 *apiError
	sdk                       bool
	charge                    string
	captures                  int // how often the money was taken; more than once is a bug in this package
	refunds                   []*refund
	dispute                   *dispute
}

func (s *Server) nextID(prefix string) string {
	s.ids++
	return prefix + "_fake" + strconv.FormatInt(s.ids, 36)
}

// execute runs under s.mu.
func (s *Server) execute(c Call, r *http.Request) response {
	if e := checkVersion(r); e != nil {
		return failed(http.StatusBadRequest, *e)
	}
	switch c.Op {
	case Create:
		return s.create(r.PostForm)
	case UpdateRefund:
		return s.updateRefund(strings.TrimPrefix(r.URL.Path, "/v1/refunds/"), r.PostForm)
	case ListDisputes:
		return s.listDisputes(r.Form)
	case ListEvents:
		return s.listEvents(r.Form)
	case SearchIntents:
		return s.searchIntents(r.Form.Get("query"))
	case ListIntents:
		return s.listIntents(r.Form)
	case ListRefunds:
		if c.Intent == "" {
			return s.listAllRefunds(r.Form)
		}
	}
	pi := s.intents[c.Intent]
	if pi == nil {
		param := "intent"
		if c.Op == Refund || c.Op == ListRefunds {
			param = "payment_intent"
		}
		return failed(http.StatusNotFound, apiError{Type: invalid, Code: "resource_missing", Param: param, Message: "No such payment_intent: " + c.Intent})
	}
	switch c.Op {
	case Confirm:
		return s.confirm(pi, r.PostForm)
	case Capture:
		return s.capture(pi)
	case Cancel:
		return s.cancel(pi)
	case Refund:
		return s.refund(pi, r.PostForm)
	case ListRefunds:
		return done(pi.id, pi.refundList(100))
	}
	return done(pi.id, pi.object(expands(r.Form)))
}

var threeDecimals = map[string]bool{"bhd": true, "jod": true, "kwd": true, "omr": true, "tnd": true}

func (s *Server) create(form url.Values) response {
	amount, err := strconv.ParseInt(form.Get("amount"), 10, 64)
	switch {
	case err != nil || amount <= 0:
		return failed(http.StatusBadRequest, apiError{Type: invalid, Code: "parameter_invalid_integer", Param: "amount", Message: "Invalid amount"})
	case amount < 50:
		return failed(http.StatusBadRequest, apiError{Type: invalid, Code: "amount_too_small", Param: "amount", Message: "Amount must be at least 50 cents"})
	case len(form.Get("currency")) != 3 || form.Get("currency") != strings.ToLower(form.Get("currency")):
		return failed(http.StatusBadRequest, apiError{Type: invalid, Param: "currency", Message: "Invalid currency"})
	case threeDecimals[form.Get("currency")] && amount%10 != 0:
		return failed(http.StatusBadRequest, apiError{Type: invalid, Param: "amount", Message: "the last digit of a three-decimal currency has to be 0"})
	case form.Get("capture_method") != "manual":
		return failed(http.StatusBadRequest, apiError{Type: invalid, Param: "capture_method", Message: "only manual is done here"})
	}
	pi := &intent{id: s.nextID("pi"), status: requiresMethod, amount: amount, currency: form.Get("currency"), metadata: metadataOf(form), created: time.Now().Unix()}
	pi.methodType = "card"
	pi.captureMethod = "manual"
	s.intents[pi.id] = pi
	s.order = append(s.order, pi)
	return done(pi.id, pi.object(chargeID))
}

func (s *Server) confirm(pi *intent, form url.Values) response {
	method := form.Get("payment_method")
	if name, ok := strings.CutPrefix(form.Get("confirmation_token"), "ctoken_"); ok {
		method = "pm_" + name
	}
	switch {
	case pi.status != requiresMethod:
		return pi.unexpected("confirm")
	case !strings.HasPrefix(method, "pm_") || strings.HasPrefix(method, "pm_missing"):
		return failed(http.StatusBadRequest, apiError{Type: invalid, Code: "resource_missing", Param: "payment_method", Message: "No such PaymentMethod: " + method})
	}
	if e := pi.setMethodType(method, form); e != nil {
		return failed(http.StatusBadRequest, *e)
	}
	pi.method = method
	pi.lastError = nil
	pi.sdk = form.Get("use_stripe_sdk") == "true"
	if why, ok := strings.CutPrefix(method, "pm_card_chargeDeclined"); ok {
		e := apiError{Type: cardError, Code: "card_declined", DeclineCode: declineCode(why), Message: "Your card was declined."}
		s.decline(pi, e)
		e.PaymentIntent = pi.object(chargeID)
		return failed(http.StatusPaymentRequired, e)
	}
	if method == "pm_card_authenticationRequired" || pi.isRedirect() {
		pi.status = requiresAction
		s.sendEvent("payment_intent.requires_action", pi)
	} else {
		s.authorize(pi)
	}
	return done(pi.id, pi.object(expands(form)))
}

func declineCode(why string) string {
	if why == "" {
		return "generic_decline"
	}
	var b strings.Builder
	for i, c := range why {
		if c >= 'A' && c <= 'Z' && i > 0 {
			b.WriteByte('_')
		}
		b.WriteRune(c)
	}
	return strings.ToLower(b.String())
}

func (s *Server) authorize(pi *intent) {
	pi.status = requiresCapture
	pi.charge = s.nextID("ch")
	if pi.captureMethod != "manual" {
		s.capture(pi)
		return
	}
	s.sendEvent("payment_intent.amount_capturable_updated", pi)
}

func (s *Server) decline(pi *intent, e apiError) {
	pi.status = requiresMethod
	pi.lastError = &e
	s.sendEvent("payment_intent.payment_failed", pi)
}

func (s *Server) capture(pi *intent) response {
	if pi.status != requiresCapture {
		return pi.unexpected("capture")
	}
	if pi.method == "pm_card_usherCaptureFails" {
		pi.status = canceled
		s.sendEvent("payment_intent.canceled", pi)
		return failed(http.StatusPaymentRequired, apiError{Type: cardError, Code: "card_declined", Message: "The capture was refused."})
	}
	pi.status = succeeded
	pi.captures++
	s.sendEvent("payment_intent.succeeded", pi)
	if pi.method == "pm_card_createDispute" {
		s.setDispute(pi, "needs_response", pi.amount)
	}
	return done(pi.id, pi.object(chargeItself))
}

func (s *Server) cancel(pi *intent) response {
	if pi.status == succeeded || pi.status == canceled {
		return pi.unexpected("cancel")
	}
	pi.status = canceled
	s.sendEvent("payment_intent.canceled", pi)
	return done(pi.id, pi.object(chargeItself))
}

func (pi *intent) unexpected(what string) response {
	return failed(http.StatusBadRequest, apiError{
		Type: invalid, Code: "payment_intent_unexpected_state", PaymentIntent: pi.object(chargeID),
		Message: fmt.Sprintf("You cannot %s this PaymentIntent because it has a status of %s.", what, pi.status),
	})
}

func metadataOf(form url.Values) map[string]string {
	m := map[string]string{}
	for name := range form {
		if key, ok := strings.CutPrefix(name, "metadata["); ok {
			m[strings.TrimSuffix(key, "]")] = form.Get(name)
		}
	}
	return m
}

type expansion int

const (
	chargeID expansion = iota
	chargeItself
	chargeAndRefunds
)

func expands(form url.Values) (deepest expansion) {
	for name, values := range form {
		if !strings.HasPrefix(name, "expand[") {
			continue
		}
		switch values[0] {
		case "latest_charge":
			deepest = max(deepest, chargeItself)
		case "latest_charge.refunds":
			deepest = chargeAndRefunds
		}
	}
	return deepest
}
