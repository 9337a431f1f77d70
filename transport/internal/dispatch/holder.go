package dispatch

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// A holder is the buyer who owns a hold or a booking, under the ID that the shop has given them. Only that holder or an operator may
// see or cancel a booking. This file alone decides which holder a request acts for. A holder can be named in three ways, which must agree:
//
//   - by a buyer's token
//   - in the Usher-Holder header
//   - as holder_id, in the query or the body
//
// A request that names no holder acts as an operator.

// HolderHeader names the holder that a request acts for.
const HolderHeader = "Usher-Holder"

// ActFor makes the request act for the holder that it names. fromField is the request's holder_id, or "" if it has none. If the
// token, the header and fromField disagree, ActFor rejects the request and returns false.
func (r *Request) ActFor(fromField string) bool {
	holder, err := agreedHolder(r.Caller.Holder, r.Header, fromField)
	if err != nil {
		r.Reject(err)
		return false
	}
	if holder != r.Caller.Holder {
		r.Caller.Holder = holder
		r.callerChanged = true
	}
	return true
}

// Claimant returns the holder for whom a request takes seats or joins a queue. That is the body's holder_id, which may be left out if
// the token or the header names the holder.
func (r *Request) Claimant() string {
	body := r.Body()
	holder := r.Caller.Holder
	if holder == "" {
		var err error
		holder, err = headerHolder(r.Header)
		r.Reject(err)
	}

	// If neither the token nor the header names a holder, the body must. The request then acts as an operator.
	if holder == "" {
		return body.Text("holder_id")
	}

	// Otherwise the request acts for the holder, and a holder_id in the body must agree.
	if body.Has("holder_id") {
		holder = body.Text("holder_id")
	}
	r.ActFor(holder)
	return holder
}

// SocketHolder returns the holder that a websocket's subscription is for. It takes the holder of the caller's token, the values of
// HolderHeader with which the websocket was opened, and the subscription's holder_id. It returns an error if they disagree.
func SocketHolder(fromToken string, headerValues []string, fromField string) (string, error) {
	return agreedHolder(fromToken, http.Header{HolderHeader: headerValues}, fromField)
}

// agreedHolder returns the holder that the token, the header and the holder_id field name, or "" if none of them names one. It returns
// an error if a name is invalid, or if two names differ.
func agreedHolder(fromToken string, h request.Header, fromField string) (string, error) {
	fromHeader, err := headerHolder(h)
	if err == nil && fromField != "" {
		fromField, err = holderID("holder_id", fromField)
	}
	switch {
	case err != nil:
		return "", err
	case disagree(fromToken, fromHeader) || disagree(fromToken, fromField):
		return "", &problem.Problem{Kind: problem.Forbidden, Detail: "the token is for another holder"}
	case disagree(fromHeader, fromField):
		return "", problem.BadField("holder_id", "is not the holder that "+HolderHeader+" names")
	}
	return cmp.Or(fromToken, fromHeader, fromField), nil
}

// disagree reports whether two holders are both given, and differ.
func disagree(a, b string) bool { return a != "" && b != "" && a != b }

// headerHolder returns the holder that the header names, "" if there is no header. Headers contain only ASCII, so a
// name with other characters, or with spaces at its ends, is sent as RFC 8187 text:
//
//	UTF-8''%C3%85sa
func headerHolder(h request.Header) (string, error) {
	given := h.Values(HolderHeader)
	if len(given) == 0 {
		return "", nil
	}
	text := given[0]
	switch {
	case len(given) > 1:
		return "", problem.BadField(HolderHeader, "is given twice")
	case !request.Printable(text):
		return "", problem.BadField(HolderHeader, "has characters that are not allowed in a header: send it as RFC 8187 text, such as UTF-8''"+url.PathEscape(strings.ToValidUTF8(text, "")))
	}
	if encoded, ok := cutRFC8187(text); ok {
		var err error
		text, err = url.PathUnescape(encoded)
		if err != nil {
			return "", problem.BadField(HolderHeader, "begins as RFC 8187 text, but "+err.Error())
		}
	}
	return holderID(HolderHeader, text)
}

// cutRFC8187 returns the encoded value of RFC 8187 text in UTF-8, without the charset and the language before it. It
// returns false for other text.
func cutRFC8187(text string) (string, bool) {
	fields := strings.SplitN(text, "'", 3) // charset'language'value
	if len(fields) < 3 || !strings.EqualFold(fields[0], "UTF-8") {
		return "", false
	}
	return fields[2], true
}

// holderID returns a holder's id in the form in which the engine compares ids. An error blames the given field.
func holderID(field, text string) (string, error) {
	id, err := engine.CanonicalHolderID(text)
	var invalid *engine.InvalidError
	if errors.As(err, &invalid) {
		return "", problem.BadField(field, invalid.Problem)
	}
	return id, err
}
