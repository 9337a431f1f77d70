package api

import (
	"context"
	"fmt"
	"net/netip"

	"github.com/usherhq/usher/engine"
)

// A backend can join a queue for a visitor whom it knows only by a cookie. Anybody can get any number of cookies, so the backend
// sends the visitor's IP address, and the visitor is limited like a guest.

var errVisitorAddress = fmt.Errorf("%w: only a backend's key may give a visitor_address", engine.ErrForbidden)

func readVisitorAddress(c *Request) netip.Addr {
	body := c.Body()
	address, err := netip.ParseAddr(body.Text("visitor_address"))
	if err != nil {
		body.Refuse("visitor_address", "must be an IPv4 or IPv6 address without a port")
	}
	return address.Unmap().WithZone("")
}

// asVisitor returns a context in which the rate limits and the bot check see the visitor, and not the backend.
func asVisitor(ctx context.Context, holderID string, address netip.Addr) context.Context {
	visitor := engine.BuyerCaller(holderID)
	visitor.Address = address
	backend := engine.CallerFrom(ctx).Identity
	if backend != nil { // two shops may use the same holder ids
		visitor.Identity.Name = backend.Name
		visitor.Identity.Organizer = backend.Organizer
	}
	return engine.WithCaller(ctx, visitor)
}
