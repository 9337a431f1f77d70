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

// This file alone decides which holder a request acts for. Only a booking's holder or an operator may see or cancel the
// booking. A buyer's token names the holder. Any other request may name one in the Usher-Holder header, or as holder_id in
// the query or the body. One that names none acts as an operator.

// HolderHeader names the holder that a request acts for.
const HolderHeader = "Usher-Holder"

// ActFor makes the request act for the holder that it names. named is its holder_id, "" if it has none. It returns false, and
// rejects the request, if the token, the header and named disagree.
func (r *Request) ActFor(named string) bool {
	holder, err := actingHolder(r.Caller.Holder, r.Header, named)
	r.Reject(err)
	if err == nil && holder != r.Caller.Holder {
		r.Caller.Holder = holder
		r.acting = true
	}
	return err == nil
}

// Claimant returns the holder for whom a request takes seats or joins a queue: the body's holder_id, which may be left out if
// the token or the header names the holder.
func (r *Request) Claimant() string {
	body := r.Body()
	known := r.Caller.Holder
	if known == "" {
		var err error
		known, err = headerHolder(r.Header)
		r.Reject(err)
	}
	holder := known
	if known == "" || body.Has("holder_id") {
		holder = body.Text("holder_id")
	}
	if known != "" {
		r.ActFor(holder)
	}
	return holder
}

// SocketHolder returns the holder that a subscription is for. own is the holder of the caller, opened has the values of the header
// with which its websocket was opened, and named is the subscription's holder_id. They must agree.
func SocketHolder(own string, opened []string, named string) (string, error) {
	return actingHolder(own, http.Header{HolderHeader: opened}, named)
}

// actingHolder returns the holder that a request acts for. own is the holder that the caller's token names, "" if there is none.
func actingHolder(own string, h request.Header, named string) (string, error) {
	header, err := headerHolder(h)
	if err == nil && named != "" {
		named, err = holderID("holder_id", named)
	}
	switch {
	case err != nil:
		return "", err
	case own != "" && (header != "" && header != own || named != "" && named != own):
		return "", &problem.Problem{Kind: problem.Forbidden, Detail: "the token is for another holder"}
	case header != "" && named != "" && header != named:
		return "", problem.BadField("holder_id", "is not the holder that "+HolderHeader+" names")
	}
	return cmp.Or(own, header, named), nil
}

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
	parts := strings.SplitN(text, "'", 3)
	if len(parts) < 3 || !strings.EqualFold(parts[0], "UTF-8") {
		return "", false
	}
	return parts[2], true
}

// holderID returns a holder's id in the form in which the engine compares ids. Errors name field.
func holderID(field, text string) (string, error) {
	id, err := engine.CanonicalHolderID(text)
	var invalid *engine.InvalidError
	if errors.As(err, &invalid) {
		return "", problem.BadField(field, invalid.Problem)
	}
	return id, err
}
