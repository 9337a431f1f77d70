package renewals

import (
	"context"
	"encoding/binary"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/renewal"
	"github.com/usherhq/usher/shard/boxoffice"
)

var Statuses = [...]renewal.Status{
	boxoffice.RenewalNotHeld: renewal.NotHeld, boxoffice.RenewalHeld: renewal.Held, boxoffice.RenewalPaid: renewal.Renewed,
	boxoffice.RenewalDeclined: renewal.Declined, boxoffice.RenewalExpired: renewal.Expired,
}

var progress = [...]renewal.Progress{boxoffice.CampaignRunning: renewal.Running, boxoffice.CampaignDone: renewal.Done, boxoffice.CampaignStopped: renewal.Stopped}

var reasons = [...]renewal.Reason{
	boxoffice.MissNotInChart: renewal.Missing, boxoffice.MissUnpriced: renewal.Unpriced, boxoffice.MissErased: renewal.Erased, boxoffice.MissTooMany: renewal.TooMany,
	boxoffice.MissBlocked: renewal.Blocked, boxoffice.MissChannel: renewal.InChannel, boxoffice.MissTaken: renewal.Taken, boxoffice.MissWhole: renewal.Whole,
}

// Read returns the report on a package's campaign, without items. The caller makes them from page.
func Read(ctx context.Context, ref *catalog.Event, nights []uint32, q *renewal.Query) (out renewal.Report, page []Listed, err error) {
	start := 0
	if at, ok := publicid.OpenPosition(q.After, listOf(q)...); ok && len(at) == 4 {
		start = int(binary.BigEndian.Uint32(at))
	} else if q.After != "" {
		return out, nil, input.Invalid("after", "is not a cursor of this list")
	}
	out = renewal.Report{Package: q.Package, Status: renewal.None, Items: []renewal.Item{}}

	var campaign boxoffice.Campaign
	if err := txn.Local(ctx, ref, func(v txn.View) error {
		number, found := v.Office.FindCampaign(q.Package, nights)
		if found != nil {
			campaign = *found
		}
		for i, n := range v.Office.RenewalsOf(number) {
			r := v.Office.Renewal(n)
			count(&out.Counts, r)
			switch {
			case i < start || !selects(q.Status, r):
			case len(page) < q.Limit:
				page = append(page, Listed{*r, i})
			case out.Next == "" && q.Limit > 0:
				out.Next = Cursor(q, i)
			}
		}
		return nil
	}); err != nil || campaign.Round == 0 { // rounds count from 1, so there is no campaign
		return out, nil, err
	}
	out.Status = progress[campaign.Status]
	out.FromPackage = campaign.FromPackage
	out.Channel = campaign.Channel
	out.Deadline = time.UnixMilli(campaign.Deadline).UTC()
	out.FromEventID, _, err = ref.Catalog.IDOf(ctx, int(campaign.FromGroup), campaign.FromEvent)
	return out, page, err
}

type Listed struct {
	boxoffice.Renewal
	Index int
}

// Cursor returns a cursor that is valid only for this query.
func Cursor(q *renewal.Query, index int) string {
	return publicid.SealPosition(binary.BigEndian.AppendUint32(nil, uint32(index)), listOf(q)...)
}

func listOf(q *renewal.Query) []string {
	return []string{"renewals", q.EventID, q.Package, string(q.Status)}
}

func selects(s renewal.Status, r *boxoffice.Renewal) bool {
	if s == "" || s == Statuses[r.Status] {
		return true
	}
	return s == renewal.Incomplete && len(r.Missed) > 0
}

func count(c *renewal.Counts, r *boxoffice.Renewal) {
	byStatus := [...]*int{
		boxoffice.RenewalNotHeld: &c.NotHeld, boxoffice.RenewalHeld: &c.Held, boxoffice.RenewalPaid: &c.Renewed,
		boxoffice.RenewalDeclined: &c.Declined, boxoffice.RenewalExpired: &c.Expired,
	}
	*byStatus[r.Status]++
	c.Total++
	if len(r.Missed) > 0 {
		c.Incomplete++
	}
}

func Missed(ctx context.Context, c *catalog.Catalog, g int, r *boxoffice.Renewal) (all []renewal.Missed, err error) {
	for _, m := range r.Missed {
		out := renewal.Missed{Reason: reasons[m.Reason]}
		out.SeatID, out.AreaID = idsOf(&m)
		isAboutOneNight := m.Reason != boxoffice.MissUnpriced && m.Reason != boxoffice.MissErased && m.Reason != boxoffice.MissTooMany
		if isAboutOneNight {
			out.EventID, _, err = c.IDOf(ctx, g, m.Event)
			if err != nil {
				return nil, err
			}
		}
		all = append(all, out)
	}
	return all, nil
}
