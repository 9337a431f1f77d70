package bookinglist

import (
	"fmt"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/unclear"
)

// abroad is the theatre at a venue that is named after its currency.
func abroad(id string) (engine.Event, *chart.Chart, error) {
	e, c, err := theatre(night)
	e.Prices = map[string]engine.Money{"Front": {Amount: 100, Currency: id[:3]}}
	return e, c, err
}

// amountsOf describes a list's amounts, and then its problems by their options.
func amountsOf(l *List) string {
	var all []string
	for _, b := range l.Bookings {
		all = append(all, fmt.Sprint(b.Amount))
	}
	for _, q := range l.Grouped {
		all = append(all, "!"+q.Option)
	}
	return strings.Join(all, "|")
}

func readPrices(t *testing.T, event, header, cells string, o Options) *List {
	t.Helper()
	file := "Order;Area;" + header + "\n"
	for i, cell := range strings.Split(cells, "|") {
		file += fmt.Sprint(i+1, ";pit;", cell, "\n")
	}
	o.EventID = event + ":2030-05-01"
	o.Event = abroad
	return read(t, file, o)
}

func TestAmountsAsTheirCountriesWriteThem(t *testing.T) {
	for want, cells := range map[string]string{
		"88.50 CNY": "¥88.50|￥88.5|88.50元|RMB 88.50|CN¥88.50|¥88.50元|88.50", "7500 JPY": "7,500円|¥7,500|7500|７，５００円|7500.00",
		"12500.00 HUF": "12 500 Ft|12.500 Ft|12.500,- Ft", "55000 KRW": "₩55,000|55,000원|￦55000", "150000 VND": "150.000 ₫|150.000đ|150,000 VNĐ",
		"12.500 KWD": "KD 12.500|K.D. 12.5|12.500|\u200f١٢٫٥٠٠ د.ك.\u200f", "12.500 TND": "12,500 DT|12.500 TND", "25000.000 IQD": "25,000 د.ع|25000.000 IQD",
		"150000.00 IDR": "Rp 150.000|Rp. 150.000,-|Rp150,000|150.000", "150000.00 INR": "₹1,50,000|Rs. 1,50,000/-|Rs.150,000|१,५०,०००",
		"1200.00 CAD": "$1,200|1 200,00 $ CA|C$1200|CAD $1200|$1200 CAD", "0.50 USD": "$.50|.5|USD .50", "1200.00 DKK": "kr. 1.200|1.200,00 kr.", "150.00 SEK": "150:-|150 kr",
		"50.00 EGP": "£50|E£50|50 L.E.", "50.00 PEN": "S/ 50|S/.50", "5000 XOF": "5 000 F CFA|5.000 FCFA", "150.00 ZAR": "R150|R 150,00", "50000.00 COP": "$ 50.000",
		"80.00 ILS": "80 ₪|80 ש״ח", "45.00 RON": "45 lei", "1500.00 RUB": "1 500 руб.", "1250.00 CHF": "Fr. 1’250.–", "899999999999.9999 CLF": "899999999999.9999",
	} {
		for cell := range strings.SplitSeq(cells, "|") {
			for _, header := range []string{"Price", "Total"} {
				if got := amountsOf(readPrices(t, want[len(want)-3:], header, cell, Options{})); got != want {
					t.Errorf("%s %q is %s, want %s", header, cell, got, want)
				}
			}
		}
	}
}

func TestNoAmountChangesSilently(t *testing.T) {
	for _, c := range []struct {
		event, header, cells, want, note string
		o                                Options
	}{
		{event: "CNY", header: "Price (¥)", cells: "88.50", want: "88.50 CNY"},
		{event: "CNY", header: "Price（元）", cells: "88.50", want: "88.50 CNY"},
		{event: "CNY", header: "Price;currency_code", cells: "88.50;¥", want: "88.50 CNY"},
		{event: "EUR", header: "Preis in €", cells: "5", want: "5.00 EUR"},
		{event: "EUR", header: "price_usd", cells: "5", want: "5.00 USD", note: "event's currency is EUR"},
		{event: "EUR", header: "Price £", cells: "5", want: "5.00 GBP", note: "event's currency is EUR"},
		{event: "EUR", header: "Price ($)", cells: "5", want: "!currency"},
		{event: "EUR", header: "Price", cells: "¥120|$5|5M", want: "!currency|!currency|!currency"},
		{event: "CAD", header: "Price", cells: "US$5", want: "5.00 USD", note: "event's currency is CAD"},
		{event: "CNY", header: "Price", cells: "¥120", o: Options{Currency: "jpy"}, want: "120 JPY", note: "event's currency is CNY"},
		{event: "JPY", header: "Price", cells: "¥88.50|¥1万", want: "!|!"},
		{event: "JPY", header: "Price", cells: "500.000|7500.000", want: "500 JPY|7500 JPY", note: "read as 500 JPY"},
		{event: "IDR", header: "Price", cells: "Rp 150.000|7500.50|Rp 150K", want: "150000.00 IDR|7500.50 IDR|!", note: "read as 150000.00 IDR"},
		{event: "EUR", header: "Price", cells: "12.345|0.5", want: "0.50 EUR|!"},
		{event: "EUR", header: "Price", cells: "19.989999999999998", want: "19.99 EUR", note: "rounded to 19.99 EUR"},
		{event: "EUR", header: "Price", cells: "1.200", want: "!decimal"},
		{event: "USD", header: "Price", cells: "12.500", want: "!decimal"},
		{event: "KWD", header: "Price", cells: "12,500", want: "!decimal"},
		{event: "EUR", header: "Price", cells: "1.200|2.50", o: Options{Decimal: "comma"}, want: "1200.00 EUR|!decimal"},
	} {
		l := readPrices(t, c.event, c.header, c.cells, c.o)
		if got := amountsOf(l); got != c.want || !strings.Contains(fmt.Sprint(l.Warnings), c.note) || c.note == "" && len(l.Warnings) > 0 {
			t.Errorf("%s in %q of an event in %s: %s %v, want %s %q", c.cells, c.header, c.event, got, l.Warnings, c.want, c.note)
		}
	}
}

func TestEachEventHasItsOwnCurrency(t *testing.T) {
	l := read(t, "order_num;event_id;seat_row;seat_num;price;created_at\n1;CNY:2030-05-01;A;1;¥120;30/11/2025\n2;JPY:2030-05-01;A;1;¥120;\n"+
		"3;EUR:2030-05-01;A;1;12,50 €;\n4;KWD:2030-05-01;A;1;KD 12.500;\n", Options{Event: abroad})
	if got := amountsOf(l); got != "120.00 CNY|120 JPY|12.50 EUR|12.500 KWD" || l.Guessed != (unclear.Guessed{Currency: "CNY, JPY", Decimal: "comma, point", Dates: "day"}) {
		t.Errorf("%s, %+v", got, l.Guessed)
	}
}

func TestRepeatedProblemsAreGrouped(t *testing.T) {
	l := readPrices(t, "EUR", "Price", "$1|$2|$3|five|$5|$6|7|$8", Options{})
	if len(l.Problems) != 7 || amountsOf(l) != "7.00 EUR|!currency|!" || !strings.HasSuffix(l.Grouped[0].Problem, "5 more like it, in lines 3–4, 6–7, 9") {
		t.Errorf("%+v", l.Grouped)
	}
}

func TestAttendeesOfLargeOrders(t *testing.T) {
	for n, fits := range map[int]bool{300: true, 1000: false} {
		file := "Order,Area,Name,Email\n"
		for i := range n {
			file += fmt.Sprintf("1,pit,Guest %d,guest%d@example.org\n", i, i)
		}
		l := read(t, file, Options{EventID: night})
		if !fits {
			if len(l.Bookings) != 0 || len(l.Problems) != 1 || !strings.Contains(l.Problems[0].Problem, "too many attendees") {
				t.Errorf("%d attendees: %d bookings; %v", n, len(l.Bookings), l.Problems)
			}
			continue
		}
		m := l.Bookings[0].Metadata
		if listed := strings.Count(fmt.Sprint(m), "@"); len(m) > maxFields || listed != n-1 || len(l.Warnings) != 0 {
			t.Errorf("%d attendees: %d are in %d fields; %v", n, listed, len(m), l.Warnings)
		}
	}
}
