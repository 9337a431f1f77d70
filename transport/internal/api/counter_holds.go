package api

import (
	"net/url"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/dispatch"
)

// The counter, where staff sell in person, has routes of its own instead of extra fields in a claim. Shops forward their buyers'
// claims with the shop's key, so buyers could set such fields.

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

// readWaivedFees sorts the names, so that a retry which lists them in another order counts as the same request.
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

// counterChangeReply sets Location because a change gives the hold a new ID. The audit log records it, and so connects the new
// hold to the old one and to its waived fees.
func counterChangeReply(h engine.Hold) Response {
	res := holdReply(h)
	res.Location = ClaimPath + "/" + h.HoldID
	return res
}
