package demo

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"text/template"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/usherhq/usher/cmd/usher/internal/server"
)

// messages prints what there is to see, and how the demo goes on.
type messages struct {
	w          io.Writer
	lastCounts crowdCounts // counts at the last status
	at         time.Time
}

var welcome = template.Must(template.New("").Parse(`
{{.Halls}} on sale. Three replicas in this process agree on every claim through Raft.
{{- if .Buyers}}
Simulated buyers come, {{.Buyers}} a second, or fewer if the machine is busy. Their payments are simulated too:
{{.Declined}} % are declined, and {{.Slow}} % take some seconds. Their claims are those of a real shop, with a fee,
ticket types, an idempotency key, a per-holder limit and the orphan rule; some ask for the best available seats.
{{- end}}

  Open     {{.URL}}
{{- range .Shows}}
             {{.}}
{{- end}}
{{- if .Run}}
  Season   {{.URL}}?event={{.Run}}
             Click the date for the theatre's calendar, and buy one seat for three plays.
{{- end}}
{{- if .SoldOut}}
  Sold out {{.URL}}?event={{.SoldOut}}
             Join the waiting list.{{if .Buyers}} Simulated buyers give tickets back, so you get an offer within about {{.OfferIn}} seconds.{{end}}
{{- end}}
  Queue    {{.URL}}?event={{.Gated}}
             Stand in line yourself{{if .Buyers}}, with simulated people{{end}}.{{if .Opens}} The lobby is open until {{.Opens}}. Then places are drawn, and people are admitted.{{end}}
  Mail     {{.URL}}mail
             Buy with any e-mail address, and your tickets arrive here. No real mail is sent.
  Console  {{.URL}}console/
             The back office: watch the on-sale, block seats, sell at the counter, scan tickets.
  Docs     {{.URL}}docs
             Everything about Usher. The examples of the API can be sent from there.
{{- if .Metrics}}
  Metrics  {{.Metrics}}metrics   {{.Metrics}}readyz?verbose
{{- end}}

Try these commands in another terminal:

  # Hold two seats. The page shows them at once; after two minutes they are free again.
  HOLD=$(curl -s {{.URL}}v1/reservations -H 'Content-Type: application/json' -d '{"event_id":"{{.Event}}","seat_ids":["{{.A}}","{{.B}}"],"holder_id":"me"}' | tee /dev/stderr | sed 's/.*"hold_id":"\([^"]*\)".*/\1/')

  # Somebody else wants one of them. The response is an error (409) that names the taken seat.
  curl -s {{.URL}}v1/reservations -H 'Content-Type: application/json' -d '{"event_id":"{{.Event}}","seat_ids":["{{.B}}"],"holder_id":"somebody-else"}'

  # Buy them. If you run this again, the response says that they are already booked.
  curl -s {{.URL}}v1/bookings -H 'Content-Type: application/json' -d '{"hold_id":"'$HOLD'","email":"me@example.org","payment":{"method":"sandbox"}}'

  # Hold two other seats, and pay with a card that is declined: the seats go back on sale.
  # With "outcome":"pending" the response is 202, and says where to poll for the result.
  HOLD=$(curl -s {{.URL}}v1/reservations -H 'Content-Type: application/json' -d '{"event_id":"{{.Event}}","best":{"quantity":2},"holder_id":"me"}' | sed 's/.*"hold_id":"\([^"]*\)".*/\1/')
  curl -s {{.URL}}v1/bookings -H 'Content-Type: application/json' -d '{"hold_id":"'$HOLD'","payment":{"method":"sandbox","outcome":"decline"}}'

  # How many claims a second can this machine handle? Stop the demo first for an accurate result.
  {{.Usher}} bench claims --real
{{if .Kept}}
  # Kill the demo, and start it again with --data {{.Dir}}: all sold seats are still sold.
  kill -9 {{.PID}}
{{else}}
All data is deleted at the end. To keep it, start the demo with --data DIR. Then you can even end it with kill -9,
and start it again: all sold seats are still sold.
{{end}}
Press Ctrl-C to end the demo.

`))

func (v *messages) welcome(d *demo) {
	main := d.shows[0]
	data := map[string]any{
		"Halls": hallsAre(d.halls), "URL": server.URLOf(d.site.Listener), "Event": main.id, "A": main.spare[0], "B": main.spare[1],
		"Dir": d.dir, "Kept": d.cmd.Data != "", "PID": os.Getpid(), "Usher": os.Args[0], "Metrics": "", "Buyers": "", "Opens": "",
		"Declined": 100 * declineShare, "Slow": 100 * slowShare, "SoldOut": "", "Run": "", "OfferIn": ((fansWaiting + 1) * returnEvery).Seconds(),
	}
	if d.site.Operators != nil {
		data["Metrics"] = server.URLOf(d.site.Operators)
	}
	if !d.cmd.NoBuyers && d.cmd.BuyersPerSecond > 0 {
		data["Buyers"] = fmt.Sprintf("about %g", d.cmd.BuyersPerSecond)
	}
	var shows []string
	for _, s := range d.shows {
		shows = append(shows, fmt.Sprintf("%s  %s", s.id, s.name))
		if s.run != nil {
			data["Run"] = s.id
		}
		if s.soldOut() {
			data["SoldOut"] = s.id
		}
		if s.gated {
			data["Gated"] = s.id
		}
		if s.gated && time.Now().Before(s.opens) { // with data of an earlier run, the room may have been open for days
			data["Opens"] = s.opens.Local().Format(time.TimeOnly)
		}
	}
	data["Shows"] = shows
	_ = welcome.Execute(v.w, data) // v.w remembers its first error
	v.at = time.Now()
}

// hallsAre returns the subject and verb of a sentence about the halls: "Your hall of 60 seats is".
func hallsAre(halls []*demoHall) string {
	var names []string
	for _, h := range halls {
		names = append(names, fmt.Sprintf("%s of %s seats", h.what, humanize.Comma(int64(h.chart.Seats()))))
	}
	if len(names) == 1 {
		return names[0] + " is"
	}
	return strings.Join(names, " and ") + " are"
}

// status prints one line about the last seconds.
func (v *messages) status(ctx context.Context, d *demo) {
	var parts []string
	for _, s := range d.shows {
		e, err := d.site.Engine.Event(ctx, s.id)
		if err != nil {
			return // the engine is stopping; Run returns the reason
		}
		n := e.Seats
		parts = append(parts, fmt.Sprintf("%s: %d sold, %d held, %d free", s.tab, n.Booked, n.Held, n.Available))
	}
	line := fmt.Sprintf("%s  %s", time.Now().Format(time.TimeOnly), strings.Join(parts, "; "))
	if d.crowd != nil {
		line += "; " + v.crowd(d.crowd.counts())
	}
	fmt.Fprintf(v.w, "%s; %.2f cores\n", line, d.cpuUse.cores)
}

func (v *messages) crowd(now crowdCounts) string {
	seconds := time.Since(v.at).Seconds()
	then := v.lastCounts
	v.at, v.lastCounts = time.Now(), now
	text := fmt.Sprintf("%.0f buyers/s, %d too late, %d payments declined, %d slow, %d cancelled",
		float64(now.Buyers-then.Buyers)/seconds, now.TooLate-then.TooLate, now.Declined-then.Declined, now.Slow-then.Slow, now.Cancelled-then.Cancelled)
	if n := now.Errors - then.Errors; n > 0 {
		text += fmt.Sprintf(", %d errors (%s)", n, now.LastError)
	}
	return text
}
