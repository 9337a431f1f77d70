package api

import (
	"cmp"
	"context"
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

// holderHeader names the holder that a request acts for.
const holderHeader = "Usher-Holder"

// actingFor returns the request's context with the holder that the request names. named is the request's holder_id, ""
// if it has none. It is an error if the header names another holder than named.
func actingFor(r *http.Request, named string) (context.Context, error) {
	caller := engine.CallerFrom(r.Context())
	var err error
	if caller.Holder, err = actingHolder(caller.Holder, r.Header, named); err != nil {
		return nil, err
	}
	return engine.WithCaller(r.Context(), caller), nil
}

// actingHolder returns the holder of actingFor. own is the holder that the caller's token names, "" if there is none.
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
		return "", problem.BadField("holder_id", "is not the holder that "+holderHeader+" names")
	}
	return cmp.Or(own, header, named), nil
}

// knownHolder returns the holder that the caller's token or the header names, "" if there is neither.
func knownHolder(own string, h request.Header) (string, error) {
	if own != "" {
		return own, nil
	}
	return headerHolder(h)
}

// headerHolder returns the holder that the header names, "" if there is no header. Headers contain only ASCII, so a
// name with other letters, or with blanks at its ends, is sent as RFC 8187 text:
//
//	UTF-8''%C3%85sa
func headerHolder(h request.Header) (string, error) {
	given := h.Values(holderHeader)
	if len(given) == 0 {
		return "", nil
	}
	text := given[0]
	switch {
	case len(given) > 1:
		return "", problem.BadField(holderHeader, "is given twice")
	case !request.Printable(text):
		return "", problem.BadField(holderHeader, "has letters that a header cannot have: send it as RFC 8187 text, such as UTF-8''"+url.PathEscape(strings.ToValidUTF8(text, "")))
	}
	if encoded, ok := extended(text); ok {
		var err error
		if text, err = url.PathUnescape(encoded); err != nil {
			return "", problem.BadField(holderHeader, "begins as RFC 8187 text, but "+err.Error())
		}
	}
	return holderID(holderHeader, text)
}

// extended returns the encoded value of RFC 8187 text in UTF-8, without the charset and the language before it. It
// returns false for other text.
func extended(text string) (string, bool) {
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

// operatorsOnly refuses a request that acts for a holder.
func operatorsOnly(r *http.Request) error {
	ctx, err := actingFor(r, "")
	if err == nil && engine.CallerFrom(ctx).Holder != "" {
		err = &problem.Problem{Kind: problem.Forbidden, Detail: "the list has the bookings of all holders, but " + holderHeader + " names one"}
	}
	return err
}
