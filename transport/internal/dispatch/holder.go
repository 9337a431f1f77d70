package dispatch

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// A request names the holder that it acts for by a buyer's token, by HolderHeader, or as holder_id in the query or the body.
// These must agree, which is decided only here. A request that names no holder acts as an operator.

const HolderHeader = "Usher-Holder"

// IsKeyless reports whether a caller has an operator's permissions without any credential: everywhere, or at the venues that allow
// its page. The result means nothing for a caller whom an application has authenticated.
func IsKeyless(i *access.Identity) bool {
	if i == nil {
		return true
	}
	return i.Page != "" && i.KeyID == "" && i.Role != access.Buyer
}

// NamedBuyer turns a keyless caller into the buyer whom the values of HolderHeader name. The proxy that sets the header passes on
// whatever else its user sends. Other callers, and those without the header, stay as they are. After an error the caller is a visitor.
//
// The caller keeps its Name, so that a retry finds its original response after the shop has moved to API keys.
func NamedBuyer(caller engine.Caller, named []string) (engine.Caller, error) {
	if len(named) == 0 || !IsKeyless(caller.Identity) {
		return caller, nil
	}
	holder, err := headerHolder(http.Header{HolderHeader: named})
	if err == nil && access.IsReservedHolder(holder) {
		err = problem.BadField(HolderHeader, "is reserved for Usher's own use")
	}
	if err != nil {
		caller.Identity = &access.Identity{Role: access.Nobody}
		return caller, err
	}

	buyer := &access.Identity{Role: access.Buyer, Holder: holder}
	if page := caller.Identity; page != nil {
		buyer.Page = page.Page
		buyer.Venues = page.Venues
	}
	caller.Identity = buyer
	caller.Holder = holder
	return caller, nil
}

// explainNamedBuyer adds the way out to the refusal of a caller whom NamedBuyer has restricted. denied may be nil.
func (r *Request) explainNamedBuyer(denied error) error {
	if denied == nil {
		return nil
	}
	identity := r.Caller.Identity
	if identity.Role != access.Buyer || identity.KeyID != "" || r.Header.Values(HolderHeader) == nil {
		return denied
	}
	return &problem.Problem{Kind: problem.Forbidden, Detail: HolderHeader + " makes a request without a key a buyer's, and a buyer may not do this: " +
		"omit the header, and name the holder as holder_id"}
}

// HolderText returns the value of HolderHeader that names a holder.
func HolderText(holder string) string { return "UTF-8''" + url.PathEscape(holder) }

// ActFor makes the request act for the holder that it names. fromField is its holder_id, or "". If the names disagree, ActFor
// rejects the request and returns false.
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

// Claimant returns the holder for whom a request takes seats or joins a queue. If only the body names the holder, the request
// acts as an operator.
func (r *Request) Claimant() string {
	body := r.Body()
	holder := r.Caller.Holder
	if holder == "" {
		var err error
		holder, err = headerHolder(r.Header)
		r.Reject(err)
	}

	if holder == "" {
		return body.Text("holder_id")
	}

	if body.Has("holder_id") {
		holder = body.Text("holder_id")
	}
	r.ActFor(holder)
	return holder
}

// SocketHolder returns the holder of a websocket's subscription, or an error if the token, the opening request's header and
// holder_id disagree.
func SocketHolder(fromToken string, headerValues []string, fromField string) (string, error) {
	return agreedHolder(fromToken, http.Header{HolderHeader: headerValues}, fromField)
}

func agreedHolder(fromToken string, h request.Header, fromField string) (string, error) {
	fromHeader, err := headerHolder(h)
	if err == nil && fromField != "" {
		fromField, err = holderID("holder_id", fromField)
	}
	switch {
	case err != nil:
		return "", err
	case disagree(fromToken, fromHeader):
		return "", errOtherHolder
	case disagree(fromHeader, fromField): // before the next case, since the header may be all that names a buyer
		return "", problem.BadField("holder_id", "is not the holder that "+HolderHeader+" names")
	case disagree(fromToken, fromField):
		return "", errOtherHolder
	}
	return cmp.Or(fromToken, fromHeader, fromField), nil
}

var errOtherHolder = &problem.Problem{Kind: problem.Forbidden, Detail: "the token is for another holder"}

func disagree(a, b string) bool { return a != "" && b != "" && a != b }

// headerHolder returns the holder that the header names, or "". A name outside ASCII, or with spaces at its ends, is sent as RFC
// 8187 text.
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
		return "", problem.BadField(HolderHeader, "has characters that are not allowed in a header: send it as RFC 8187 text, such as "+HolderText(strings.ToValidUTF8(text, "")))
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

// cutRFC8187 returns the encoded value of RFC 8187 text in UTF-8.
func cutRFC8187(text string) (string, bool) {
	fields := strings.SplitN(text, "'", 3) // charset'language'value
	if len(fields) < 3 || !strings.EqualFold(fields[0], "UTF-8") {
		return "", false
	}
	return fields[2], true
}

func holderID(field, text string) (string, error) {
	id, err := engine.CanonicalHolderID(text)
	var invalid *engine.InvalidError
	if errors.As(err, &invalid) {
		return "", problem.BadField(field, invalid.Problem)
	}
	return id, err
}
