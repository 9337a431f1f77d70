package process

import (
	"fmt"
	"strings"
)

const (
	Rows  = 30
	Seats = 40 // in each row
)

var Events = []string{"hall:2031-01-01:19:30", "hall:2031-01-02:19:30", "hall:2031-01-03:19:30"}

func Hall(events []string) []Request {
	writes := []Request{PutChart(Rows, Seats, func(int) string { return "seat" })}
	for _, id := range events {
		writes = append(writes, CreateEvent(id, ""))
	}
	return writes
}

func PutChart(rows, seats int, category func(row int) string) Request {
	var csv strings.Builder
	csv.WriteString("seat_id,section,row,number,category\n")
	for r := range rows {
		for n := range seats {
			fmt.Fprintf(&csv, "%s,main,%d,%d,%s\n", Seat(r, n), r, n, category(r))
		}
	}
	return Request{Method: "PUT", Path: "/v1/charts/hall", MediaType: "text/csv", Body: csv.String()}
}

// CreateEvent returns the request that creates an event in the hall. more is empty, or a comma and further fields in JSON.
func CreateEvent(id, more string) Request {
	return Post("/v1/events", fmt.Sprintf(`{"venue_id":"hall","event_date":%q,"show_time":"19:30","chart_id":"hall"%s}`, strings.Split(id, ":")[1], more))
}

func Seat(row, n int) string { return fmt.Sprintf("%d-%d", row, n) }

// GroupOf returns the group that stores a hold, which is the first byte of the hold's base-32 id.
func GroupOf(hold string) int {
	const digits = "0123456789abcdefghjkmnpqrstvwxyz"
	text := strings.TrimPrefix(hold, "hold_")

	return strings.IndexByte(digits, text[0])<<3 | strings.IndexByte(digits, text[1])>>2
}
