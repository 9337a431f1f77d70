package mailing

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/boxoffice/tickets"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/shard/inventory"
)

// DescribeTicket converts a ticket, with the names that buyers see. signed is the text of its QR code, if it needs one.
func DescribeTicket(ref *catalog.Event, t tickets.Ticket, signed string) mail.Ticket {
	out := mail.Ticket{
		TicketID: t.TicketID, QRCode: signed, SeatID: t.SeatID, Section: t.Section, Row: t.Row, Number: cmp.Or(t.Number, t.SeatID), Area: t.AreaID, Category: t.Category,
		Type: cmp.Or(ref.Settings.TicketTypeInfo[t.TicketType].DisplayName, t.TicketType), Name: t.Name, Price: t.Price,
	}
	seatMap := ref.Chart.Chart()
	if i := slices.IndexFunc(seatMap.Categories, func(k chart.Category) bool { return k.Name == t.Category }); i >= 0 {
		out.Category = cmp.Or(seatMap.Categories[i].DisplayName, t.Category)
	}
	if i := slices.IndexFunc(seatMap.Sections, func(s chart.Section) bool { return s.Name == t.Section }); i >= 0 {
		s := &seatMap.Sections[i]
		out.Section = s.DisplayName
		if out.Section == "" && !s.Unnamed {
			out.Section = s.Name
		}
		if i := slices.IndexFunc(s.Rows, func(r chart.Row) bool { return r.Name == t.Row }); i >= 0 {
			out.RowKind = s.Rows[i].Kind.String()
		}
	}
	if no, ok := ref.Chart.FindArea(t.AreaID); ok {
		out.Area = cmp.Or(ref.Chart.Areas()[no].Name, t.AreaID)
	}
	return out
}

func DescribeHeld(ref *catalog.Event, seats []uint32) (all []mail.Ticket) {
	for _, seat := range seats {
		count := uint32(1)
		if _, places, inArea := inventory.SplitCode(seat); inArea {
			count = places
		}
		t := DescribeTicket(ref, tickets.ForPlace(ref, seat), "")
		all = append(all, slices.Repeat([]mail.Ticket{t}, int(count))...)
	}
	return all
}

func DescribePackage(ref *catalog.Event, name string) mail.Package {
	return mail.Package{Name: name, DisplayName: cmp.Or(ref.Settings.Packages[name].DisplayName, name)}
}
