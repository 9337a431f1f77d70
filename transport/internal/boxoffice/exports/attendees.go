package exports

import (
	"html/template"
	"io"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/transport/internal/response"
)

func Attendees(f Format, to io.Writer, event *engine.Event) (Writer[boxoffice.Guest], error) {
	switch f.Media {
	case response.TypeCSV, response.TypeXLSX:
		return newRows(f, to, attendeeColumns, func(s *sheet, g *boxoffice.Guest) error { return attendeeRow(s, g, event) })
	case response.TypeHTML:
		return htmlPage{to}, pageHead.Execute(to, event)
	}
	return NDJSON[boxoffice.Guest](to), nil
}

// Add new columns at the end: some applications read them by position.
var attendeeColumns = []string{
	"ticket_id", "section", "row", "number", "seat_id", "area_id", "category", "holder_id", "booking_id", "checked_in_at", "door",
	"ticket_type", "name", "order_reference", "checked_in_local", "booking_code",
}

func attendeeRow(s *sheet, g *boxoffice.Guest, event *engine.Event) error {
	at := ""
	local := ""
	if g.CheckedInAt != nil {
		at = g.CheckedInAt.UTC().Format(time.RFC3339)
		local = engine.FormatTime(event.Local(*g.CheckedInAt))
	}
	return s.row(g.TicketID, g.Section, g.Row, g.Number, g.SeatID, g.AreaID, g.Category, g.HolderID, g.BookingID, at, g.Door, g.TicketType, g.Name, g.OrderReference, local, g.BookingCode)
}

type htmlPage struct{ to io.Writer }

const AttendeesPolicy = "default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

var pageHead = template.Must(template.New("top").Parse(`{{define "title"}}{{or .Name .VenueID}}, {{.EventDate}}{{with .ShowTime}} {{.}}{{end}}{{end}}<!doctype html>
<html lang="en"><meta charset="utf-8"><title>{{template "title" .}}</title>
<style>
body { font: 10pt sans-serif; margin: 1cm }
table { border-collapse: collapse; width: 100% }
td, th { border-bottom: 1px solid #999; padding: 3pt 6pt; text-align: left }
tr { break-inside: avoid }
.in { text-decoration: line-through }
@page { margin: 1cm }
</style>
<h1>{{template "title" .}}</h1>
<p>Event id {{.EventID}}{{if .CancelledAt}}. The event is cancelled.{{end}}</p>
<table><thead><tr><th>In<th>Section<th>Row<th>Seat<th>Holder<th>Type<th>Name<th>Order<th>Code<th>Ticket</thead>
`))

var pageRows = template.Must(template.New("rows").Parse(`{{range .}}<tr{{if .CheckedInAt}} class="in"{{end}}><td>{{if .CheckedInAt}}☑{{else}}☐{{end}}<td>{{or .Section .AreaID}}<td>{{.Row}}<td>{{.Number}}<td>{{.HolderID}}<td>{{.TicketType}}<td>{{.Name}}<td>{{.OrderReference}}<td>{{.BookingCode}}<td>…{{.Tail}}
{{end}}`))

type htmlRow struct{ *boxoffice.Guest }

// Tail returns the end of the ticket's id, enough to tell a seat's tickets apart. The full id is secret, since it grants entry.
func (r htmlRow) Tail() string { return r.TicketID[max(0, len(r.TicketID)-6):] }

func (p htmlPage) Write(attendees []boxoffice.Guest) error {
	list := make([]htmlRow, len(attendees))
	for i := range attendees {
		list[i] = htmlRow{&attendees[i]}
	}
	return pageRows.Execute(p.to, list)
}

func (p htmlPage) Close() error {
	_, err := io.WriteString(p.to, "</table>\n</html>\n")
	return err
}
