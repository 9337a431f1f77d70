//go:build slow && !race

package neighbors

import (
	"archive/zip"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/proptest/process"
)

// abuse is one thing that a neighbor does, again and again.
type abuse struct {
	name    string
	prepare func(*world) round
	rounds  int // that it needs to have its full effect, if that is more than two
}

func same(call string) func(int) string { return func(int) string { return call } }

const seatMap = "GET /v1/events/" + stadium + "/seats"

var abuses = []abuse{
	{name: "visitor: seat maps over websockets, unread", prepare: func(w *world) round {
		return w.visitor().floodSockets(3, `{"id":%d,"call":"`+seatMap+`"}`)
	}},
	{name: "visitor: batches of seat maps, unread", prepare: func(w *world) round {
		a := w.visitor()
		return a.leave(10, a.batch(100, same(`{"call":"`+seatMap+`"}`)))
	}},
	{name: "visitor: batches of four million zeros", prepare: func(w *world) round {
		a := w.visitor()
		return a.send(4, a.batch(4_000_000, same("0")))
	}},
	{name: "visitor: batches of searches", prepare: func(w *world) round {
		a := w.visitor()
		return a.send(2, a.batch(1000, same(`{"call":"GET /v1/events?q=loud&limit=1000"}`)))
	}},
	{name: "visitor: large bodies on the API listener", prepare: func(w *world) round {
		a := w.visitor()
		a.host = w.apiPort
		return a.leave(200, a.json("POST /v1/reservations", strings.Repeat(" ", 2<<20-1)))
	}},
	{name: "visitor: idle connections", prepare: func(w *world) round { return w.visitor().leave(600, nil) }},

	{name: "buyer: claims every seat", prepare: func(w *world) round {
		a := w.buyer()
		return a.send(1, a.batch(40, same(`{"call":"POST /v1/reservations","body":{"event_id":"`+stadium+`","best":{"quantity":100,"adjacent":false}}}`)))
	}},
	{name: "buyer: guesses vouchers with new idempotency keys", prepare: func(w *world) round {
		a := w.buyer()
		return fresh(func() round {
			return a.send(1, a.batch(200, func(i int) string {
				return fmt.Sprintf(`{"call":"POST /v1/reservations","headers":{"Idempotency-Key":%q},"body":{"event_id":%q,"seat_ids":[%q],"voucher":"SUMMER-%d"}}`,
					rand.Text(), stadium, seat(i), i)
			}))
		})
	}},
	{name: "buyer: exports, unread", prepare: func(w *world) round {
		a := w.buyer()
		return a.leave(8, a.json("GET /v1/bookings?format=ndjson", ""))
	}},

	{name: "organizer: workbooks of a million repeated rows", prepare: func(w *world) round {
		a := w.organizer()
		return a.send(2, a.request("PUT /v1/charts/loud.bomb?dry_run=true", "application/octet-stream", repeatedRows(16)))
	}},
	{name: "organizer: deep merge patches", prepare: func(w *world) round {
		a := w.organizer()
		patch := `{"prices":` + strings.Repeat(`{"a":`, 9000) + `"` + strings.Repeat("x", 500_000) + `"` + strings.Repeat("}", 9001)
		return a.send(2, a.json("PATCH /v1/events/"+stadium, patch))
	}},
	{name: "organizer: imports of empty objects", prepare: func(w *world) round {
		a := w.organizer()
		return a.send(2, a.json("POST /v1/bookings/import", `{"items":[`+strings.Repeat("{},", 2_700_000)+`{}]}`))
	}},
	{name: "organizer: charts and events of a million seats", rounds: 4, prepare: func(w *world) round {
		a := w.organizer()
		chart := a.send(1, a.request("PUT /v1/charts/loud.million", "text/csv", chartCSV(500, 2000)))
		event := fresh(func() round {
			date := time.Date(2032, 1, int(w.days.Add(1)), 0, 0, 0, 0, time.UTC).Format(time.DateOnly)
			return a.send(1, a.json("POST /v1/events", `{"venue_id":"loud","chart_id":"loud.million","event_date":"`+date+`"}`))
		})
		return inTurn(append([]round{chart}, slices.Repeat([]round{event}, 25)...)...)
	}},
	{name: "organizer: uploads that never arrive", prepare: func(w *world) round {
		a := w.organizer()
		request := a.request("PUT /v1/charts/loud.silent", "text/csv", "x")
		return inTurn(a.leave(4, request[:len(request)-1]), func(ctx context.Context) []string {
			wait(ctx, 2*stay) // its other uploads need the slot
			return nil
		})
	}},
	{name: "organizer: waits for the feed", prepare: func(w *world) round {
		a := w.organizer()
		var page struct{ Next string }
		w.must(w.loud.Secret, 200, process.Get("/v1/feed"), &page)
		return a.leave(1000, a.json("GET /v1/feed?wait_seconds=30&after="+page.Next, ""))
	}},
	{name: "organizer: rejected calls for the audit log", prepare: func(w *world) round {
		a := w.organizer()
		long := strings.Repeat("x", 1000)
		return a.send(1, a.batch(1000, same(`{"call":"DELETE /v1/bookings/`+long+`","headers":{"Usher-Reason":"`+long+`"}}`)))
	}},
	{name: "organizer: returns seats to a waiting list with 5,000 criteria", rounds: 12, prepare: func(w *world) round {
		a := w.organizer()
		next := 0
		block := func(action string, from, to int) round {
			var seats []string
			for n := from; n < to; n++ {
				seats = append(seats, `"`+seat(n)+`"`)
			}
			return a.send(1, a.json("POST /v1/events/"+soldOut+"/seats", `{"action":"`+action+`","seat_ids":[`+strings.Join(seats, ",")+`]}`))
		}
		block("block", 0, 50*rowLength)(w.Context())
		join := fresh(func() round {
			return a.send(1, a.batch(500, func(int) string {
				n := next % 5000
				next++
				return fmt.Sprintf(`{"call":"POST /v1/events/%s/waitlist","body":{"holder_id":"h%d","quantity":%d,"accessible":%d,"companion":%d,"adjacent":false}}`,
					soldOut, n, 20+n%80, n/80%8, n/640)
			}))
		})
		return inTurn(join, block("unblock", 0, 1), block("block", 0, 1))
	}},
}

// repeatedRows returns an OpenDocument workbook of a few hundred bytes, in which each sheet repeats one row a million times.
func repeatedRows(sheets int) string {
	const sheet = `<table:table table:name="s"><table:table-row table:number-rows-repeated="1000000">` +
		`<table:table-cell table:number-columns-repeated="15"><text:p>x</text:p></table:table-cell></table:table-row></table:table>`
	var b strings.Builder
	z := zip.NewWriter(&b) // writing to memory cannot fail
	mimetype, _ := z.CreateHeader(&zip.FileHeader{Name: "mimetype", Method: zip.Store})
	_, _ = io.WriteString(mimetype, "application/vnd.oasis.opendocument.spreadsheet")
	content, _ := z.Create("content.xml")
	_, _ = io.WriteString(content, "<office:document-content>"+strings.Repeat(sheet, sheets)+"</office:document-content>")
	_ = z.Close()
	return b.String()
}
