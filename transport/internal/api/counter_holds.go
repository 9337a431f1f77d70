package api

import (
	"net/url"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/dispatch"
)

// This file decodes the claims, changes and quotes of the counter, where staff sell in person. Each is the ordinary request with
// the privileges of staff added. A channel holds places that are not on general sale, such as those of a presale.
//
// The counter has routes of its own, instead of extra fields in a claim, because shops forward their buyers' claims with the
// shop's key. Buyers could then set those fields.

// readCounterClaim decodes a claim of staff at the counter, who may sell from channels without their keys, override the event's
// rules and waive fees. The request is recorded in the audit log.
func readCounterClaim(c *Request) engine.HoldRequest {
	c.Uses(dispatch.Override)
	channels := c.Query().Texts("channel") // the query must be read before the body
	r := readClaim(c)
	r.Override = c.Body().Flag("override", false)
	r.AtCounter = true
	r.Channels = channels
	r.WaiveFees = readWaivedFees(c)
	return r
}

// readCounterChange decodes a change of a hold, with the same privileges as a claim at the counter.
func readCounterChange(c *Request) engine.HoldChange {
	c.Uses(dispatch.Override)
	channels := c.Query().Texts("channel")
	r := readHoldChange(c)
	r.Override = c.Body().Flag("override", false)
	r.AtCounter = true
	r.Channels = channels
	if c.Body().Has("waive_fees") {
		r.WaiveFees = new(readWaivedFees(c))
	}
	return r
}

func readCounterQuote(c *Request) engine.QuoteRequest {
	channels := c.Query().Texts("channel")
	r := readQuote(c)
	r.AtCounter = true
	r.Channels = channels
	r.WaiveFees = readWaivedFees(c)
	return r
}

// maxWaivedFees is how many fees an event can have.
const maxWaivedFees = 20

// readWaivedFees returns the names of the fees that are not to be charged, and adds them to the request's entry in the audit log. The
// names are sorted and unique, so that a retry which lists them in another order counts as the same request.
func readWaivedFees(c *Request) []string {
	body := c.Body()
	if !body.Has("waive_fees") {
		return nil
	}
	body.AtMost("waive_fees", maxWaivedFees)
	names := slices.Compact(slices.Sorted(slices.Values(body.Texts("waive_fees"))))
	c.AuditDetails(url.Values{"waive_fees": names})
	return names
}

// counterChangeReply responds to a change of a hold. A change replaces the hold with a new hold that has another ID. The audit log
// records the response's Location, and so connects the new hold to the old hold and to the fees that were waived for it.
func counterChangeReply(h engine.Hold) Response {
	res := holdReply(h)
	res.Location = ClaimPath + "/" + h.HoldID
	return res
}
