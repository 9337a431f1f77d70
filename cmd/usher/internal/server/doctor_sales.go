package server

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/transport"
)

// saleWarnings groups the published events whose sale has not ended by what hinders their online sale. Events without a problem
// are under the empty warning.
func (n *Doctor) saleWarnings(ctx context.Context, now time.Time) (map[guest.Warning][]string, error) {
	found := map[guest.Warning][]string{}
	filter := engine.EventFilter{Status: engine.EventOpen}
	for {
		page, err := n.Engine.Events(ctx, filter)
		if err != nil {
			return nil, err
		}
		for i := range page.Items {
			e := &page.Items[i]
			saleEnded := e.OffsaleAt != nil && !now.Before(*e.OffsaleAt)
			if e.Unpublished || saleEnded {
				continue
			}
			c, err := boxoffice.Of(n.Engine).CheckSale(ctx, guest.SaleQuery{EventID: e.EventID, Trusting: n.TrustCallers})
			if err != nil {
				return nil, err
			}
			found[c.Warning] = append(found[c.Warning], e.EventID)
		}
		filter.After = page.Next
		if page.Next == "" {
			return found, nil
		}
	}
}

// checkOnlineSales warns of events that nobody can buy online. That never prevents production, since a venue may sell only at its
// counter.
func checkOnlineSales(f *nodeFacts) transport.Finding {
	const id = "online_sales"
	unpriced := f.Sales[guest.NoPrices]
	switch events := f.Sales[guest.NoSignIn]; {
	case f.Unknown[id] != nil:
		return cannotTell(id, fmt.Sprintf("The events could not be read: %v", f.Unknown[id]), "")
	case len(unpriced) > 0:
		return shouldDo(id, fmt.Sprintf("Nobody can buy these events, since they have guest checkout and no prices: %s. A price can be 0.", namedEvents(unpriced)),
			"usher event change "+unpriced[0]+" --price CATEGORY=AMOUNT")
	case len(events) > 0:
		return shouldDo(id, fmt.Sprintf("Nobody can buy these events online, since they have no guest checkout and their venue has no shop key: %s.", namedEvents(events)),
			"usher event change "+events[0]+" --guest-checkout")
	case len(f.Sales) == 0:
		return noFinding // nothing is on sale
	case len(f.Keys) == 0 || f.TrustCallers:
		return noFinding // API keys are not enforced yet, so the absence of warnings proves nothing
	}
	return checkPassed(id, "Every event on sale has guest checkout, or a shop key for its venue.")
}

func checkGuestMail(f *nodeFacts) transport.Finding {
	const id, do = "guest_mail", "Start all nodes with --mail and --mail-from."
	if events := f.Sales[guest.CodesNeedMail]; len(events) > 0 {
		return mustDo(id, fmt.Sprintf("Guests cannot buy these events, since they must confirm an address and this node sends no mail: %s.", namedEvents(events)), do)
	}
	if events := f.Sales[guest.TicketsNotMailed]; len(events) > 0 {
		return shouldDo(id, fmt.Sprintf("This node sends no mail, so guests have their tickets for these events only in their browser: %s.", namedEvents(events)), do)
	}
	return noFinding
}

func namedEvents(ids []string) string {
	const most = 5
	if len(ids) > most {
		return fmt.Sprintf("%s, %d more", strings.Join(ids[:most], ", "), len(ids)-most)
	}
	return strings.Join(ids, ", ")
}
