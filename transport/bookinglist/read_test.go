package bookinglist

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
)

func read(t *testing.T, text string, o Options) *List {
	t.Helper()
	l, err := Read([]byte(text), o)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// People bring the same bookings in many forms.
func TestReadsTheSameInAllForms(t *testing.T) {
	want := []engine.ImportItem{
		{
			EventID: "hall:2030-01-05", SeatIDs: []string{"A-1", "A-2"}, BookedAt: time.Date(2029, 11, 30, 18, 5, 0, 0, time.UTC), Amount: &engine.Money{Amount: 123450, Currency: "EUR"}, PaymentID: "pay 7",
			OrderReference: "1001", Email: "ann@example.org", Names: map[string]string{"A-1": "Ann Lee", "A-2": "Zoë Lee"}, Metadata: map[string]any{"Source": "web"},
		},
		{
			EventID: "hall:2030-01-05", SeatIDs: []string{"B-3"}, BookedAt: time.Date(2029, 12, 1, 0, 0, 0, 0, time.UTC), Amount: &engine.Money{Amount: 4200, Currency: "EUR"},
			OrderReference: "1002", Names: map[string]string{"B-3": "Bob"},
		},
	}
	for name, text := range map[string]string{
		"Usher's own": "order_reference,seat_id,name,email,booked_at,price,currency,payment_id,Source\n" +
			"1001,A-1,Ann Lee,ann@example.org,2029-11-30T18:05:00Z,1200,EUR,pay 7,web\n1001,A-2,Zoë Lee,,,34.50,EUR,,\n1002,B-3,Bob,,2029-12-01,42,EUR,,\n",
		"German, with a BOM and semicolons": "\ufeffBestell-Nr.;REIHE;Platz;Vorname;Nachname;E-Mail;Kaufdatum;Betrag;Zahlungsreferenz;Source\r\n" +
			"1001;A;1;Ann;Lee;ann@example.org;30.11.2029 18:05;1.200,00 €;pay 7;web\r\n1001;A;2;Zoë;Lee;;;34,50 €;;\r\n1002;B;3;Bob;;;01.12.2029;42,- €;;\r\n",
		"American, with tabs and totals": "Order Number\tSeat_ID\tAttendee Name\tEmail\tOrder Date\tOrder Total\tTransaction ID\tSource\n" +
			"1001\tA-1\tAnn Lee\tann@example.org\t11/30/2029 6:05 pm\tEUR 1,234.50\tpay 7\tweb\n1001\tA-2\tZoë Lee\tAnn@example.org\t11/30/2029 6:05 pm\tEUR 1,234.50\tpay 7\tweb\n1002\tB-3\tBob\t\t12/1/29\tEUR 42.00\t\t\n",
	} {
		l := read(t, text, Options{EventID: "hall:2030-01-05"})
		var got []engine.ImportItem
		for _, b := range l.Bookings {
			b.Tickets = nil // only some of the forms have their prices
			got = append(got, b.ImportItem)
		}
		if len(l.Problems) > 0 || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v\nproblems %+v", name, got, l.Problems)
		}
	}
}

// One line with a mistake keeps its whole order out, and the message names line and cause.
func TestProblemsNameLineAndCause(t *testing.T) {
	l := read(t, "order,event,seat_id,price,date\n1,e,A-1,5 EUR,2029-01-02\n1,e,A-2,five EUR,2029-01-02\n2,e,A-3,5 EUR,2029-02-30\n,e,A-4,,\n4,e,,,\n5,e,A-5,5 EUR,\n6,e,A-5,,\n7,e,A-7,7,\n", Options{})
	want := map[string]string{"line 3": "five EUR", "line 4": "2029-02-30", "line 5": "no order number", "line 6": "no seat", "line 8": "also in line 7", "line 9": "no currency"}
	for _, p := range l.Problems {
		if !strings.Contains(p.Problem, want[p.Where]) || want[p.Where] == "" {
			t.Errorf("%s: %s, want %q", p.Where, p.Problem, want[p.Where])
		}
		delete(want, p.Where)
	}
	if len(want) > 0 || len(l.Bookings) != 1 || l.Bookings[0].OrderReference != "5" {
		t.Errorf("not reported: %v; bookings %+v", want, l.Bookings)
	}
	for text, cause := range map[string]string{"a,b\n1,2\n": "header", "order,name\n1,Ann\n": "seat_id", "order,seat_id\n1,A-1\n": "no event", "": ""} {
		if _, err := Read([]byte(text), Options{}); err == nil || !strings.Contains(err.Error(), cause) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

// hall has ids that cannot be guessed from section, row and number.
func hall(string) ([]Seat, error) {
	return []Seat{{"s1", "Left", "A", "1"}, {"s2", "Left", "A", "2"}, {"s3", "Right", "A", "1"}}, nil
}

// brief returns a list's first problem, or else what its bookings have.
func brief(l *List) string {
	if len(l.Problems) > 0 {
		return l.Problems[0].Problem
	}
	var all []string
	for _, b := range l.Bookings {
		all = append(all, fmt.Sprint(b.OrderReference, " ", b.SeatIDs, b.Areas, b.Amount, b.Names, b.Metadata))
	}
	return strings.Join(all, "; ")
}

// These files can be read in a wrong way that nobody would notice.
func TestNothingIsMisread(t *testing.T) {
	for _, c := range []struct{ name, text, want string }{
		{"seats as on tickets", "order,section,row,seat\n1,LEFT,a,01\n1,,A,2.0\n1,,,s3\n", "1 [s1 s2 s3]"},
		{"a seat of two sections", "order,row,seat\n1,A,1\n", "can be s1 or s3"},
		{"no such seat", "order,section,row,seat\n1,Left,B,1\n", `no seat "1" in row "B" of section "Left"`},
		{"a zone with seats", "order,zone,row,seat\n1,Right,A,1\n", "1 [s3] []"},
		{"cancelled orders", "order,seat_id,Status\n1,s1,Storniert\n2,s1,paid\n", "2 [s1] [] <nil> map[] map[Status:paid]"},
		{"shortened numbers", "order,seat_id\n1.00123E+11,s1\n1.00123E+11,s2\n", "format the column as text"},
		{"the price of each", "order,area,qty,unit price (€),name\n1,pit,3,10,Ann\n", "1 [] [{pit 3}] 30.00 EUR map[] map[name:Ann]"},
		{"three decimals", "order,seat_id,price (EUR)\n1,s1,33.333\n1,s2,0.5\n", "rounded"},
		{"thousands", "order;seat_id;price (EUR)\n1;s1;1.200\n1;s2;0,5\n", "1200.50 EUR"},
		{"first name and name", "Bestellung;Platz-ID;Vorname;Name\n1;s1;Ann;Lee\n1;s2;Bo;Bo Lee\n", "map[s1:Ann Lee s2:Bo Lee]"},
		{"the event's title", "order,event,seat\n1,Hamlet,s1\n", "1 [s1] [] <nil> map[] map[event:Hamlet]"},
		{"the date of the show", "order,seat_id,date,order date\n1,s1,tonight,2029-01-02\n", "map[date:tonight]"},
		{"Usher's export", "booking_id,seat_id,price,currency,price_text,order_reference\nbook_1,s1,2500,EUR,25.00 EUR,\n", "book_1 [s1] [] 25.00 EUR"},
	} {
		if got := brief(read(t, c.text, Options{EventID: "hall:2030-01-05", Seats: hall})); !strings.Contains(got, c.want) {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
	for text, cause := range map[string]string{"order,seat_id\n": "no bookings", "order,seat_id,price (cents)\n1,s1,2500\n": "whole units"} {
		if _, err := Read([]byte(text), Options{EventID: "hall:2030-01-05", Currency: "EUR"}); err == nil || !strings.Contains(err.Error(), cause) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestOpenDocumentKeepsTheTimeOfDay(t *testing.T) {
	text := func(s string) string { return `<table:table-cell><text:p>` + s + `</text:p></table:table-cell>` }
	var file bytes.Buffer
	w := zip.NewWriter(&file)
	for _, entry := range [][2]string{{"mimetype", "application/vnd.oasis.opendocument.spreadsheet"}, {"content.xml", `<office:document-content><table:table table:name="Old">` +
		`<table:table-row>` + text("order") + text("seat_id") + text("date") + `</table:table-row><table:table-row>` + text("1") + text("s1") +
		`<table:table-cell office:value-type="date" office:date-value="2029-11-30T18:05:00"/></table:table-row></table:table></office:document-content>`}} {
		to, err := w.CreateHeader(&zip.FileHeader{Name: entry[0]})
		if err == nil {
			_, err = io.WriteString(to, entry[1])
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	l := read(t, file.String(), Options{EventID: "hall:2030-01-05"})
	if len(l.Bookings) != 1 || !l.Bookings[0].BookedAt.Equal(time.Date(2029, 11, 30, 18, 5, 0, 0, time.UTC)) {
		t.Errorf("%+v", l)
	}
}

func TestInvalidAddressesAreNoted(t *testing.T) {
	l := read(t, "Order,Seat ID,Email\n1,A-1,ann@example.org\n2,A-2,N/A\n3,A-3,\"cy@example,org\"\n4,A-4,\n", Options{EventID: night})
	if notes := fmt.Sprint(l.Warnings); len(l.Bookings) != 4 || !strings.Contains(notes, `"N/A"`) || !strings.Contains(notes, "1 more") {
		t.Errorf("%d bookings; %s", len(l.Bookings), notes)
	}
}

func TestDateWithoutAMidnightNamesItsShow(t *testing.T) {
	inSantiago := func(id string) (engine.Event, *chart.Chart, error) {
		ev, c, err := theatre(id)
		ev.EventDate = "2030-09-08"
		ev.ShowTime = "19:30"
		ev.Timezone = "America/Santiago"
		return ev, c, err
	}
	if l := read(t, "Order,Seat ID,Event date\n1,A-1,2030-09-08\n", Options{EventID: "hall:2030-09-08:19:30", Event: inSantiago}); len(l.Bookings) != 1 {
		t.Errorf("%+v", l)
	}
}
