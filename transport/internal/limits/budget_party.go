package limits

import (
	"fmt"
	"net/netip"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/guest"
)

// Party is a caller, or a group of callers, that has a share of each pool. Parties form a tree, and what one of them holds
// counts for its parents too:
//
//	operators, or an organizer ── its buyers ── a buyer
//	visitors ── a visitor's network
//	the senders of provider webhooks
//	the queue tickets whose turn has come or is near ── a ticket
//
// The zero value is the operators: trusted callers, and the keys of all venues.
type Party struct {
	kind      partyKind
	organizer string
	holder    string       // a buyer's ID, or the name of a queue ticket
	network   netip.Prefix // invalid if a proxy hides it
}

type partyKind uint8

const (
	staff partyKind = iota // an organizer, or the operators
	buyers
	buyer
	visitor // the visitors of one network or, without a network, all visitors
	provider
	tickets
	ticket
)

func PartyOf(c engine.Caller) Party {
	switch i := c.Identity; {
	case i == nil:
		return Party{}
	case i.Role == access.Nobody:
		return VisitorParty(c.Address)
	case i.Role == access.Buyer:
		return Party{kind: buyer, organizer: i.Organizer, holder: i.Holder}
	default:
		return Party{organizer: i.Organizer}
	}
}

func VisitorParty(a netip.Addr) Party { return Party{kind: visitor, network: guest.NetworkOf(a)} }

// ProviderParty returns the party of a webhook's sender, whose signature has yet to be verified.
func ProviderParty() Party { return Party{kind: provider} }

// AllTicketsParty returns the party that may use a pool's reserve.
func AllTicketsParty() Party { return Party{kind: tickets} }

// TicketParty returns the member of [AllTicketsParty] for ticket number n of an event's waiting room.
func TicketParty(eventID string, n uint32) Party {
	return Party{kind: ticket, holder: fmt.Sprintf("%d of %s", n, eventID)}
}

func (p Party) parent() (_ Party, ok bool) {
	switch {
	case p.kind == buyer:
		return Party{kind: buyers, organizer: p.organizer}, true
	case p.kind == buyers:
		return Party{organizer: p.organizer}, true
	case p.kind == ticket:
		return AllTicketsParty(), true
	case p.network.IsValid():
		return Party{kind: p.kind}, true
	}
	return Party{}, false
}

func (p Party) single() bool { return p.kind == buyer || p.network.IsValid() }

// weight says how many units of a pool must stay free for each unit that the party holds. With weight 2, a party can hold a third
// of an otherwise empty pool.
//
// The operators may use the whole pool, because an installation with one organizer need not limit its keys to venues, and those
// keys count as the operators.
func (p Party) weight() int {
	switch {
	case p == Party{}:
		return 0
	case p.kind == staff:
		return 1
	case p.single():
		return 8
	}
	return 2
}

func (p Party) String() string {
	owner := "the operators"
	if p.organizer != "" {
		owner = "the organizer " + p.organizer
	}
	switch {
	case p.kind == staff:
		return owner
	case p.kind == buyers:
		return "the buyers of " + owner
	case p.kind == buyer:
		return fmt.Sprintf("the buyer %q", p.holder)
	case p.kind == tickets:
		return "the queue tickets at the front"
	case p.kind == ticket:
		return "the queue ticket " + p.holder
	case p.kind == provider:
		return "provider webhooks"
	case p.network.IsValid():
		return "the visitors from " + p.network.String()
	}
	return "all visitors"
}
