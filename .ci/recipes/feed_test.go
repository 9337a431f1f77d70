package recipes

import (
	"strings"
	"testing"
)

// TestFeedInPostgreSQL gives the SQL of the feed's reference two changes of a real booking, and then the older one again.
func TestFeedInPostgreSQL(t *testing.T) {
	m := newNetwork(t).boot("shop")
	m.serve("usher serve --data /var/lib/usher")
	m.openSale("usher")
	held := decode[struct {
		ID string `json:"hold_id"`
	}](t, m.run(hold(local, "ann")))
	booked := decode[struct {
		ID string `json:"booking_id"`
	}](t, m.run(`curl -sS `+local+`/v1/bookings -d '{"hold_id":"`+held.ID+`","payment":{"method":"sandbox"}}'`))
	older := m.run("curl -sS " + local + "/v1/feed")
	m.run("curl -sS --fail-with-body " + local + "/v1/bookings/" + booked.ID + "/cancel -d '{}'")
	newer := m.run("curl -sS " + local + "/v1/feed")

	const asNobody = "cd /tmp; setpriv --reuid nobody --regid nogroup --clear-groups "
	m.run(asNobody + "initdb --no-sync --username shop --pgdata /tmp/pg")
	m.start(asNobody + "postgres -D /tmp/pg -k /tmp")
	const psql = "psql --host /tmp --username shop --dbname postgres --set ON_ERROR_STOP=1 --no-align "
	m.await(psql + "--command 'SELECT 1'")

	tables, transaction, _ := strings.Cut(recipe(t, "docs/reference/feed.md", "Follow the feed", 1)[0], "\n\n")
	m.write("tables.sql", tables)
	m.run(psql + "--file tables.sql")
	field := func(path string) string { return "(:'page'::jsonb #>> '{items,-1," + path + "}')" }
	m.write("store.sql", with(t, transaction, "$1", field("data,booking_id"), "$2", field("id"), "$3", field("data,event_id"), "$4", field("data,holder_id"),
		"$5", field("data,status"), "$6", field("data,payment_status"), "$7", field("data")+"::jsonb", "$8", ":'page'::jsonb ->> 'next'"))
	for _, step := range [][2]string{{older, "booked"}, {newer, "cancelled"}, {older, "cancelled"}} {
		m.write("page.json", step[0])
		m.run(psql+`--set "page=$(cat page.json)" --file store.sql --command 'SELECT booking_id, status FROM usher_bookings'`, booked.ID+"|"+step[1])
	}
}
