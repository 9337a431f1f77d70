package commands

import (
	"context"
	"strconv"

	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine/boxoffice"
)

// maxCalendar is the number of nights after which readCalendar asks for no more.
const maxCalendar = 1000

// readCalendar returns the first nights of an event's series, with the unpublished ones. Next is set if there are more than
// maxCalendar. It changes q.
func readCalendar(ctx context.Context, server client.ServerFlag, eventID string, q client.Query) (all boxoffice.Calendar, _ error) {
	q["unpublished"] = "true"
	for {
		q["limit"] = strconv.Itoa(maxCalendar - len(all.Items))
		var page boxoffice.Calendar
		if _, err := client.Send(ctx, server, client.Get(q.On(client.EventPath(eventID)+"/series")), &page); err != nil {
			return all, err
		}
		all.Items = append(all.Items, page.Items...)
		all.Next = page.Next
		if page.Next == "" || len(all.Items) >= maxCalendar {
			return all, nil
		}
		q["after"] = page.Next
	}
}
