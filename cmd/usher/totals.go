package main

import (
	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
)

const totalsHeader = "events\tseats\tavailable\theld\tbooked\tblocked\tholds\tbookings\topen checkouts"

func totalsRow(n *engine.Totals) []any {
	return []any{n.Events, n.Seats, n.Available, n.Held, n.Booked, n.Blocked, n.Holds, n.Bookings, n.Checkouts}
}

func printTotals(t *cli.Term, groups []engine.GroupTotals) {
	table := cli.Table{Indent: "  ", Header: "group\tat entry\t" + totalsHeader}
	for _, g := range groups {
		table.Add(append([]any{cli.GroupName(g.Group), g.Index}, totalsRow(&g.Totals)...)...)
	}
	table.Print(t)
	for _, g := range groups {
		printRooms(t, g.Group, &g.Totals)
	}
}

func printRooms(t *cli.Term, group int, n *engine.Totals) {
	if n.Rooms > 0 {
		t.Printf("  Group %d has %s: %s, %d waiting, %d admitted.\n", group, cli.Counted(n.Rooms, "waiting room"), cli.Counted(int(n.Tickets), "ticket"), n.Waiting, n.Admitted)
	}
}
