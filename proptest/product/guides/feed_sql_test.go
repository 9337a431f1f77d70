//go:build slow && !race

package guides

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/usherhq/usher/proptest/process"
)

// TestFeedSQL stores a real feed in SQLite, with the SQL of docs/reference/feed.md. The booking is exchanged for another night, and
// then its holder is erased. TestFeedInPostgreSQL in .ci/recipes checks that PostgreSQL accepts the same SQL.
func TestFeedSQL(t *testing.T) {
	t.Parallel()
	const holder = "ada@example.org"
	api := process.Start(t, process.Config{Alone: true}).Nodes[0].Public()
	nights := process.Events[:2]
	api.Must(t, 201, process.PutChart(1, 2, func(int) string { return "seat" }), nil)
	for _, id := range nights {
		api.Must(t, 201, process.CreateEvent(id, `,"series":"run"`), nil)
	}
	var sale struct {
		Hold    string `json:"hold_id"`
		Booking string `json:"booking_id"`
	}
	api.Must(t, 201, process.Post("/v1/reservations", fmt.Sprintf(`{"event_id":%q,"seat_ids":["0-0"],"holder_id":%q}`, nights[0], holder)), &sale)
	api.Must(t, 201, process.Post("/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"payment":{"method":"sandbox"}}`, sale.Hold)), &sale)

	dir := t.TempDir()
	sqlite := func(sql string) string {
		t.Helper()
		return strings.TrimSpace(runProgram(t, dir, "sqlite3", "-bail", "shop.db", strings.ReplaceAll(sql, `COLLATE "C"`, "")))
	}
	tables, transaction, _ := strings.Cut(blocks(t, "docs/reference/feed.md", "sql")[0], "\n\n")
	sqlite(tables)
	// store applies a page of the feed, and checks whether the row has this night and the holder's address anywhere.
	store := func(what string, page json.RawMessage, night string, hasHolder bool) {
		t.Helper()
		field := func(path string) string {
			return fmt.Sprintf("json_extract('%s', '$.%s')", strings.ReplaceAll(string(page), "'", "''"), path)
		}
		item := func(path string) string { return field("items[0]." + path) }
		sqlite(strings.NewReplacer("$1", item("data.booking_id"), "$2", item("id"), "$3", item("data.event_id"), "$4", item("data.holder_id"),
			"$5", item("data.status"), "$6", item("data.payment_status"), "$7", item("data"), "$8", field("next")).Replace(transaction))
		row := sqlite("SELECT booking_id, event_id, holder_id, data FROM usher_bookings")
		if !strings.HasPrefix(row, sale.Booking+"|"+night+"|") || strings.Contains(row, holder) != hasHolder {
			t.Errorf("after %s the table has %s", what, row)
		}
	}
	feed := func() (page json.RawMessage) {
		api.Must(t, 200, process.Get("/v1/feed"), &page)
		return page
	}

	sold := feed()
	store("the sale", sold, nights[0], true)
	api.Must(t, 200, process.Post("/v1/bookings/"+sale.Booking+"/move", fmt.Sprintf(`{"event_id":%q,"seats":{"0-0":"0-1"}}`, nights[1])), nil)
	store("the exchange", feed(), nights[1], true)
	api.Must(t, 202, process.Post("/v1/erasures", fmt.Sprintf(`{"holder_id":%q}`, holder)), nil)
	store("the erasure", feed(), nights[1], false)
	store("a late copy of the sale", sold, nights[1], false)
	sqlite("UPDATE usher_bookings SET change = ''")
	store("a restore", sold, nights[0], true)
}
