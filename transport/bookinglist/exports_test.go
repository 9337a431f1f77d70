package bookinglist

import (
	"archive/zip"
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
)

const night = "hall:2030-05-01"

// theatre has seats and a standing area. It is in New York.
func theatre(id string) (engine.Event, *chart.Chart, error) {
	row := chart.Row{Name: "A"}
	for n := range 4 {
		row.Seats = append(row.Seats, chart.Seat{SeatID: fmt.Sprint("A-", n+1), Number: fmt.Sprint(n + 1), Category: "Front"})
	}
	c := &chart.Chart{Sections: []chart.Section{{Name: "Main", Rows: []chart.Row{row}}}, Areas: []chart.Area{{AreaID: "pit", Name: "Standing Room", Category: "Pit"}}}
	return engine.Event{EventID: id, EventDate: strings.TrimPrefix(id, "hall:"), Timezone: "America/New_York"}, c, nil
}

// outcome reads a file for the theatre, and describes its bookings, its problems or its questions. answer is a mapping such as
// "status Pending=skip", or "column A=row & B=number" for several.
func outcome(t *testing.T, file, answer string) string {
	t.Helper()
	o := Options{EventID: night, Currency: "EUR", Event: theatre}
	if option, pair, ok := strings.Cut(answer, " "); ok {
		mapping, _ := ParseMapping(strings.Split(pair, " & "))
		switch option {
		case "area":
			o.AreaID = pair
		case "sheet":
			o.Sheet = pair
		default:
			*map[string]*map[string]string{"column": &o.Columns, "status": &o.Statuses, "product": &o.Products, "performance": &o.Performances}[option] = mapping
		}
	}
	l, err := Read([]byte(file), o)
	var pieces []string
	if unclear, ok := errors.AsType[*UnclearError](err); ok {
		for _, q := range unclear.Questions {
			pieces = append(pieces, strings.TrimSpace("?"+q.Option+" "+q.Key))
		}
		if l != nil && len(l.Bookings) > 0 {
			t.Errorf("an unclear file has bookings: %+v", l.Bookings)
		}
		return strings.Join(pieces, "; ")
	} else if err != nil {
		t.Fatal(err)
	}
	for _, b := range l.Bookings {
		words := []string{b.OrderReference + strings.TrimPrefix(b.EventID, night)}
		if b.Tickets == nil {
			for _, id := range b.SeatIDs {
				b.Tickets = append(b.Tickets, engine.ImportTicket{SeatID: id})
			}
			for _, a := range b.Areas {
				b.Tickets = append(b.Tickets, slices.Repeat([]engine.ImportTicket{{AreaID: a.AreaID}}, a.Quantity)...)
			}
		}
		for _, k := range b.Tickets {
			about := []string{k.SeatID + k.AreaID, k.TicketType, k.Name + b.Names[k.SeatID]}
			if k.Amount != nil {
				about = append(about, fmt.Sprint(k.Amount.Amount))
			}
			words = append(words, strings.Join(slices.DeleteFunc(about, func(s string) bool { return s == "" }), "/"))
		}
		if b.Amount != nil {
			words = append(words, "="+b.Amount.String())
		}
		words = append(words, b.Email)
		if !b.BookedAt.IsZero() {
			words = append(words, b.BookedAt.UTC().Format(time.DateTime))
		}
		pieces = append(pieces, strings.Join(strings.Fields(strings.Join(words, " ")), " "))
	}
	for _, p := range l.Problems {
		pieces = append(pieces, "!"+p.Where)
	}
	return strings.Join(pieces, "; ")
}

const (
	pretixOrders = "Event slug,Order code,Order total,Status,Email,Order date,Order time,Name,State,Fees,Positions\n" +
		"ham,K7Q,29.50,paid,ann@example.org,2025-11-30,18:05:00,Ann One,NY,2.50,2\n"
	pretixPositions = "Event slug,Order code,Position ID,Status,Email,Order date,Order time,Product,Variation,Price,Tax rate,Tax rule,Tax value,Attendee name,Attendee name: Given name," +
		"Attendee name: Family name,Attendee email,Company,State,Voucher,Seat ID,Seat name,Seat zone,Seat row,Seat number,Company,Invoice address name,State,E-mail address verified\n" +
		"ham,K7Q,1,paid,ann@example.org,2025-11-30,18:05:00,Regular,,23.00,19.00,VAT,3.67,Ben Two,Ben,Two,ben@example.org,,NY,,5f0c,\"Main, Row A, Seat 3\",Main,A,3,Acme,Ann One,NY,No\n" +
		"ham,K7Q,2,paid,ann@example.org,2025-11-30,18:05:00,Programme,,4.00,19.00,VAT,0.64,,,,,,,,,,,,,Acme,Ann One,NY,No\n" +
		"ham,X2Z,1,expired,cy@example.org,2025-11-30,19:00:00,Regular,,23.00,19.00,VAT,3.67,Cy,Cy,,,,,,5f0c,,Main,A,3,,,,No\n"
	pretixFees = "Event slug,Order code,Status,Email,Order date,Fee type,Price\nham,K7Q,paid,ann@example.org,2025-11-30,Payment fee,2.50\n"
)

// The files have the columns of real exports, and need no mapping.
func TestExportsOfOtherSystems(t *testing.T) {
	for name, c := range map[string][2]string{
		"Eventbrite, classic attendees": {
			"Order #,Order Date,First Name,Last Name,Email,Quantity,Price Tier,Ticket Type,Attendee #,Group,Order Type,Currency,Total Paid,Fees Paid,Eventbrite Fees,Eventbrite Payment Processing,Attendee Status,Home State,Do you need a wheelchair seat?\n" +
				"501,2025-11-30 18:05:00-05:00,Ann,One,ann@example.org,1,,Standing Room,9001,,Eventbrite Completed,USD,25.00,2.00,1.50,0.50,Attending,NY,Yes\n" +
				"501,2025-11-30 18:05:00-05:00,Info Requested,Info Requested,Info Requested,1,,Standing Room,9002,,Eventbrite Completed,USD,25.00,2.00,1.50,0.50,Checked In,NY,No\n" +
				"502,2025-11-30 19:00:00-05:00,Cy,Three,cy@example.org,1,,Standing Room,9003,,Eventbrite Completed,USD,25.00,2.00,1.50,0.50,Not Attending,NY,No\n",
			"501 pit/Standing Room/Ann One/2500 pit/Standing Room/2500 =50.00 USD ann@example.org 2025-11-30 23:05:00",
		},
		"Eventbrite, attendees": {
			"Order ID,Order date,Attendee first name,Attendee last name,Attendee email,Purchaser state,Event name,Event ID,Event start date,Event start time,Event timezone,Event location,Ticket quantity,Ticket tier,Ticket type,Currency,Ticket price,Buyer first name,Buyer last name,Buyer email,Seating location 1,Seating location 2,Seating location 3,Barcode number\n" +
				"601,2025-11-30 18:05:00,Ben,Two,ben@example.org,CA,Hamlet,197,2030-05-01,19:30:00,America/Los_Angeles,Hall,1,,Adult,USD,30.00,Ann,One,ann@example.org,Main,Row A,2,6011\n" +
				"TOTALS,,,,,,,,,,,,1,,,,30.00,,,,,,,\n",
			"601 A-2/Adult/Ben Two/3000 =30.00 USD ann@example.org 2025-12-01 02:05:00",
		},
		"pretix, order positions": {pretixPositions, "K7Q A-3/Regular/Ben Two/2300 =27.00 EUR ann@example.org 2025-11-30 23:05:00"},
		"pretix, workbook":        {document(t, "Orders", pretixOrders, "Order positions", pretixPositions, "Order fees", pretixFees), "K7Q A-3/Regular/Ben Two/2300 =29.50 EUR ann@example.org 2025-11-30 23:05:00"},
		"pretix, orders":          {pretixOrders, "?column Positions; ?column"},
		"pretix, German check-in list": {
			"Bestellnummer;Name Teilnehmer*in;Teilnehmer*innenname: Vorname;Produkt;Preis;Eingecheckt;Automatisch eingecheckt;E-Mail;Bestelldatum;Bestelluhrzeit;Sitzplatz-ID;Sitzbezeichnung;Sitzbereich;Sitzreihe;Sitzplatz;Gesperrt;Gültig ab\n" +
				"39W;Zoë Lee;Zoë;Ermäßigt;12,50;;Nein;zoe@example.org;2025-11-30;18:05:00;A-1;Reihe A, Platz 1;Main;A;1;;\n40W;Bo;Bo;Stehplatz;9,00;;Nein;;2025-11-30;18:06:00;;;;;;;\n41W;Cy;Cy;Stehplatz;9,00;;Nein;;2025-11-30;18:07:00;;;;;;Ja;\n",
			"39W A-1/Ermäßigt/Zoë Lee/1250 =12.50 EUR zoe@example.org 2025-11-30 23:05:00; 40W pit/Stehplatz/Bo/900 =9.00 EUR 2025-11-30 23:06:00",
		},
		"Tito": {
			"Number,Ticket Created Date,Ticket,Ticket Full Name,Ticket First Name,Ticket Last Name,Ticket Email,Event,Void Status,Price,Ticket Reference,Order Reference,Order Name,Order Email\n" +
				"1,2025-11-30 18:05:00 +0000,General Admission,Ben Two,Ben,Two,ben@example.org,Hamlet,,20.0,AB1-1,AB1,Ann One,ann@example.org\n2,2025-11-30 18:05:00 +0000,General Admission,Cy,Cy,,,Hamlet,voided,20.0,AB1-2,AB1,Ann One,ann@example.org\n",
			"AB1 pit/General Admission/Ben Two/2000 =20.00 EUR ann@example.org 2025-11-30 18:05:00",
		},
		"Usher": {
			"booking_id,event_id,status,payment_status,seat_id,area_id,price,currency,price_text,ticket_type,name,order_reference,paid,refunded,net,booking_fee\n" +
				"book_1," + night + ",booked,captured,A-1,,2500,EUR,25.00 EUR,Child,Ann,,4650,1000,3650,150\nbook_1," + night + ",booked,captured,,pit,1000,EUR,10.00 EUR,,Bo,,,,,\n",
			"book_1 A-1/Child/Ann/2500 pit/Bo/1000 =36.50 EUR",
		},
		"Hi.Events, attendees": {
			"ID,First Name,Last Name,Email,Status,Check Ins,Product ID,Product Name,Event ID,Public ID,Short ID,Notes\n1,Ann,One,ann@example.org,ACTIVE,,7,Pit,3,A-77,a_x,\n2,Cy,Ek,,CANCELLED,,7,Pit,3,A-78,a_y,\n",
			"A-77 pit/Pit/Ann One ann@example.org",
		},
	} {
		if got := outcome(t, c[0], ""); got != c[1] {
			t.Errorf("%s:\ngot  %s\nwant %s", name, got, c[1])
		}
	}
}

// Each file is understood or stops the import, and then the answer settles it.
func TestNothingIsGuessed(t *testing.T) {
	for _, c := range []struct{ name, file, want, answer, then string }{
		{name: "ended lines", file: "Order,Row,Seat,Status,Void\n1,A,1,Refunded/Canceled,\n2,A,1,wc-refunded,\n3,A,1,,Yes\n4,A,1,,2025-01-02\n5,A,1,Paid,No\n", want: "5 A-1"},
		{"an unknown status", "Order,Row,Seat,Status\n1,A,1,Transferred\n2,A,2,paid\n", "?status Transferred", "status transferred=skip", "2 A-2"},
		{"a pending order", "Order,Row,Seat,Status,Payment status\n1,A,1,booked,Pending\n", "?status Pending", "status Pending=import", "1 A-1"},
		{"a status in an unknown column", "Order,Row,Seat,Toestand\n1,A,1,ok\n2,A,2,refunded\n", "?column Toestand", "column Toestand=status", "1 A-1"},
		{"not paid", "Order,Row,Seat,Paid\n1,A,1,Yes\n2,A,2,No\n", "?column Paid", "column Paid=ignore", "1 A-1; 2 A-2"},
		{"a refund", "Order,Row,Seat,Total,Refund amount\n1,A,1,30,0.00\n2,A,2,30,5\n", "?column Refund amount", "column Refund amount=paid_back", "1 A-1 =30.00 EUR; 2 A-2 =25.00 EUR"},
		{"a fee", "Order,Row,Seat,Price,Fee\n1,A,1,30,2\n", "?column Fee", "column fee=add_to_price", "1 A-1/3200 =32.00 EUR"},
		{"a Spanish fee", "Order,Row,Seat,Price,Comisión\n1,A,1,30,2\n", "?column Comisión", "column Comisión=add_to_price", "1 A-1/3200 =32.00 EUR"},
		{"Spanish handling costs", "Order,Row,Seat,Price,Gastos de gestión\n1,A,1,30,2\n", "?column Gastos de gestión", "column Gastos de gestión=add_to_price", "1 A-1/3200 =32.00 EUR"},
		{"Spanish tax", "Order,Row,Seat,Price,IVA\n1,A,1,30,2\n", "?column IVA", "column IVA=add_to_price", "1 A-1/3200 =32.00 EUR"},
		{"French tax", "Order,Row,Seat,Price,TVA\n1,A,1,30,2\n", "?column TVA", "column TVA=add_to_price", "1 A-1/3200 =32.00 EUR"},
		{"German tax", "Order,Row,Seat,Price,MwSt\n1,A,1,30,2\n", "?column MwSt", "column MwSt=add_to_price", "1 A-1/3200 =32.00 EUR"},
		{"equal totals", "Order,Row,Seat,Total\n1,A,1,25\n1,A,2,25\n", "?column Total", "column Total=line_total", "1 A-1/2500 A-2/2500 =50.00 EUR"},
		{"the order's total", "Order,Row,Seat,Total\n1,A,1,25\n1,A,2,25\n", "?column Total", "column Total=total", "1 A-1 A-2 =25.00 EUR"},
		{name: "totals that differ", file: "Order,Row,Seat,Total\n1,A,1,25\n1,A,2,25\n2,A,3,25\n2,A,4,10\n", want: "1 A-1/2500 A-2/2500 =50.00 EUR; 2 A-3/2500 A-4/1000 =35.00 EUR"},
		{name: "totals that add up", file: "Order,Row,Seat,Price,Total\n1,A,1,25,35\n1,A,2,10,35\n", want: "1 A-1/2500 A-2/1000 =35.00 EUR"},
		{name: "a discount on the order", file: "Order,Row,Seat,Price,Order total\n1,A,1,20,20\n1,A,2,10,20\n", want: "1 A-1/1333 A-2/667 =20.00 EUR"},
		{name: "a total with a refunded line", file: "Order,Row,Seat,Price,Order total,Status\n1,A,1,20,30,\n1,A,2,10,30,refunded\n2,A,3,,30,\n2,A,4,,30,refunded\n", want: "1 A-1/2000 =20.00 EUR; !line 4"},
		{"a price beside a quantity", "Order,Area,Qty,Price\n1,pit,2,10\n", "?column Price", "column Price=unit_price", "1 pit/1000 pit/1000 =20.00 EUR"},
		{name: "the same price for more", file: "Order,Area,Qty,Price\n1,Standing Room,2,10\n2,pit,1,10\n", want: "1 pit/1000 pit/1000 =20.00 EUR; 2 pit/1000 =10.00 EUR"},
		{"two prices", "Order,Row,Seat,Price,Amount\n1,A,1,30,27\n", "?column Amount", "column Amount=price", "1 A-1/2700 =27.00 EUR"},
		{name: "one seat for two", file: "Order,Row,Seat,Quantity\n1,A,1,2\n2,A,2,2\n2,A,3,2\n", want: "2 A-2 A-3; !line 2"},
		{"more people", "Order,Area,Party size\n1,pit,2\n", "?column Party size", "column Party size=quantity", "1 pit pit"},
		{"an unknown product", "Order,Product,Seat ID,Price\n1,Ticket,A-1,20\n1,Backstage,,5\n", "?product Backstage", "product Backstage=extra", "1 A-1/Ticket/2000 =25.00 EUR"},
		{"no place at all", "Order,Quantity\n1,2\n", "?area", "area pit", "1 pit pit"},
		{"two seats in one line", "Order,Seat ID,Row,Seat\n1,A-1,A,2\n", "?column Seat ID", "column Seat ID=metadata", "1 A-2"},
		{"two nights", "Order,Seat,Event,Event date\n1,A1,Hamlet,2030-05-01\n2,A1,Hamlet,2030-05-02\n", "?performance Hamlet 2030-05-02", "performance 2030-05-02=hall:2030-05-02", "1 A-1; 2hall:2030-05-02 A-1"},
		{"another night", "Order,Seat,Date Attending\n1,A1,\"May 2, 2030 at 7:30 PM\"\n", "?performance May 2, 2030 at 7:30 PM", "performance May 2, 2030 at 7:30 PM=" + night, "1 A-1"},
		{"two plays", "Order,Seat,Show\n1,A1,Hamlet\n2,A2,Lear\n", "?performance Hamlet; ?performance Lear", "performance Lear=skip", "?performance Hamlet"},
		{"two dates", "Order,Seat,Order date,Date\n1,A1,,Friday\n2,A2,2025-11-30,Sunday\n", "?column Date", "column Date=ignore", "1 A-1; 2 A-2 2025-11-30 05:00:00"},
		{name: "a heading", file: "Order,Row,Seat\n1,A,1\nSecond night\n2,A,2\n", want: "?"},
		{name: "other columns below", file: "Order,Row,Seat\n1,A,1\nOrder,Seat,Row\n2,2,A\n", want: "?"},
		{name: "around the list", file: "Sales\nOrder,Row,Seat\n(no.),-,-\n1,A,1\nOrder,Row,Seat\n2,A,2\nTotal: 2\nPrinted by Eva\n", want: "1 A-1; 2 A-2"},
		{name: "half an order", file: "Order,Row,Seat,Price\n1,A,1,5\n,A,2,5\n2,A,3,5\n2,A,4,12,50\n", want: "!line 3; !line 5"},
		{"a date in other words", "Order,Seat,Event date\n1,A1,2. Juni 2030\n", "?performance 2. Juni 2030", "performance 2. Juni 2030=" + night, "1 A-1"},
		{name: "a date after a weekday", file: "Order;Seat;Event date\n1;A1;So, 02.06.2030 19:30\n", want: "?performance So, 02.06.2030 19:30"},
		{name: "two readings, both of other days", file: "Order,Seat,Event date\n1,A1,06/07/2030\n", want: "?performance 06/07/2030"},
		{name: "two readings, one of the day", file: "Order,Seat,Event date\n1,A1,05/01/2030\n", want: "1 A-1"},
		{name: "another day in a title", file: "Order;Seat;Show\n1;A1;Hamlet, June 2nd, 2030\n", want: "?performance Hamlet, June 2nd, 2030"},
		{name: "the day in a title", file: "Order;Seat;Show\n1;A1;Hamlet, May 1, 2030\n", want: "1 A-1"},
		{name: "a year in a title, and a time", file: "Order,Seat,Show,Show time\n1,A1,Gala 2030,19:30\n", want: "1 A-1"},
		{"a yes in two columns", "Order,Seat,Status,Cancelled\n1,A1,x,\n2,A2,x,x\n", "?status x", "status x=import", "1 A-1"},
		{"a no in two columns", "Order,Seat,Status,Cancelled\n1,A1,Yes,No\n2,A2,No,No\n", "?status No", "status No=skip", "1 A-1"},
		{"an amount in a void column", "Order,Seat,Total,Refunded\n1,A1,30,0.00\n2,A2,30,5.00\n", "?column Refunded", "column Refunded=paid_back", "1 A-1 =30.00 EUR; 2 A-2 =25.00 EUR"},
		{name: "subtotals", file: "Order,Area,Qty\n1,pit,2\n1 Total,,2\n2,pit,1\n2 Ergebnis,,1\nTotal tickets,,3\nGesamtergebnis,,3\nErgebnis,,3\n", want: "1 pit pit; 2 pit"},
		{name: "perhaps a total", file: "Order,Area,Qty\n1,pit,2\nTotal Saturday,pit,2\n", want: "?"},
		{name: "no total", file: "Order,Seat\nTotal Energies,A1\n", want: "Total Energies A-1"},
		{"paid as 1 and 0", "Order,Seat,Price,Paid\n1,A1,30,1\n2,A2,30,0\n", "?column Paid", "column Paid=status", "?status 1; ?status 0"},
		{"a balance", "Order,Seat,Total,Balance due\n1,A1,30,10\n", "?column Balance due", "column Balance due=paid_back", "1 A-1 =20.00 EUR"},
		{name: "paid as an amount", file: "Order,Seat,Paid\n1,A1,0\n2,A2,30\n", want: "1 A-1 =0.00 EUR; 2 A-2 =30.00 EUR"},
		{"all for another event", "Order,Event,Area\n1,hall:2030-04-01,pit\n", "?performance hall:2030-04-01", "performance hall:2030-04-01=" + night, "1 pit"},
		{name: "some for another event", file: "Order,Event,Area\n1,hall:2030-04-01,pit\n2," + night + ",pit\n", want: "1hall:2030-04-01 pit; 2 pit"},
		{"a ticket with an extra", "Order,Product\n1,Standing Room\n1,GA + Parking\n", "?product GA + Parking", "area pit", "?product GA + Parking"},
		{"a fee that admits", "Order,Product\n1,Pit\n1,Entry fee\n1,Booking fee\n", "?product Entry fee", "product Entry fee=pit", "1 pit/Pit pit/Entry fee"},
		{"only an extra", "Order,Product\n1,Pit\n2,Donation\n", "?product Donation", "product Donation=extra", "1 pit/Pit"},
		{"two kinds of tickets", "Order,Area,Tickets (adult),Tickets (child)\n1,pit,1,1\n2,pit,1,\n", "?column Tickets (child)", "column Tickets (adult)=quantity & Tickets (child)=quantity", "1 pit pit; 2 pit"},
		{"one of two kinds", "Order,Area,Tickets (adult),Tickets (child)\n1,pit,1,1\n", "?column Tickets (child)", "column Tickets (adult)=quantity", "?column Tickets (child)"},
		{"one child", "Order,Area,Adults,Children\n1,pit,2,1\n2,pit,1,0\n", "?column Adults; ?column Children", "column Adults=quantity & Children=quantity", "1 pit pit pit; 2 pit"},
		{"a column for each kind", "Order,Area,Adult,Child\n1,pit,2,3\n", "?column Adult; ?column Child", "column Adult=quantity", "?column Child"},
		{name: "one quantity twice", file: "Order,Area,Qty,Tickets,Child age\n1,pit,2,2,7\n", want: "1 pit pit"},
		{"a state", "Order,Seat,State\n1,A1,paid\n2,A2,unpaid\n", "?column State", "column State=status", "?status unpaid"},
		{name: "an unknown state", file: "Order,Seat,State\n1,A1,paid\n2,A2,open\n", want: "?column State"},
		{name: "a refund as a type", file: "Order,Type,Area\n1,Sale,pit\n1,Refund,pit\n", want: "?column Type"},
		{name: "an address and a parcel", file: "Order,Seat,State,Delivery status\n1,A1,OK,pending\n2,A2,NY,sent\n", want: "1 A-1; 2 A-2"},
		{"refunds of lines", "Order,Seat,Order total,Refund\n1,A1,60,5\n1,A2,60,3\n", "?column Refund", "column Refund=paid_back", "1 A-1 A-2 =52.00 EUR"},
		{"equal refunds", "Order,Seat,Order total,paid_back\n1,A1,60,5\n1,A2,60,5\n", "?column paid_back", "column paid_back=line_paid_back", "1 A-1 A-2 =50.00 EUR"},
		{"the order's refund", "Order,Seat,Order total,paid_back\n1,A1,60,5\n1,A2,60,5\n", "?column paid_back", "column paid_back=order_paid_back", "1 A-1 A-2 =55.00 EUR"},
		{name: "the order's refund without a total", file: "Order,Seat,Price,order_paid_back\n1,A1,30,6\n1,A2,30,6\n", want: "1 A-1/2700 A-2/2700 =54.00 EUR"},
		{"the same price by chance", "Order,Area,Qty,Price\n1,pit,1,20\n2,pit,2,20\n3,pit,2,70\n", "?column Price", "column Price=price", "1 pit/2000 =20.00 EUR; 2 pit/1000 pit/1000 =20.00 EUR; 3 pit/3500 pit/3500 =70.00 EUR"},
		{name: "a price that grows", file: "Order,Area,Qty,Price\n1,pit,1,20\n2,pit,2,40\n3,pit,1,20\n", want: "1 pit/2000 =20.00 EUR; 2 pit/2000 pit/2000 =40.00 EUR; 3 pit/2000 =20.00 EUR"},
		{"paid as a tick", "Order,Seat,Paid\n1,A1,x\n2,A2,\n", "?column Paid", "column Paid=metadata", "1 A-1; 2 A-2"},
		{"a mapping with a typo", "Order,Row,Seat\n1,A,1\n", "1 A-1", "column Sate=number", "?"},
		{"foreign headers", "Zakaz,Mesto\n1,A-1\n", "?column", "column Zakaz=order_reference", "?column"},
		{"a sheet for each night", document(t, "Fri", "Order,Seat\n1,A1", "Sat", "Order,Seat\n2,A1"), "?sheet Sat", "sheet sat", "2 A-1"},
		{name: "typed cells", file: document(t, "Old", "Order,Seat,Price,Order date\n1,A1,float:33.125,float:44592\n2,A2,\"42,50\",\n3,A3,USD:42,"), want: "1 A-1/3313 =33.13 EUR 2026-02-01 05:00:00; 2 A-2/4250 =42.50 EUR; 3 A-3/4200 =42.00 USD"},
	} {
		if got := outcome(t, c.file, ""); got != c.want {
			t.Errorf("%s:\ngot  %s\nwant %s", c.name, got, c.want)
		}
		if got := outcome(t, c.file, c.answer); c.answer != "" && got != c.then {
			t.Errorf("%s, with %s:\ngot  %s\nwant %s", c.name, c.answer, got, c.then)
		}
	}
}

func TestMaxTickets(t *testing.T) {
	for _, file := range []string{"order,area,qty\n1,pit,3\n", "order,seat_id\n1,a\n2,b\n3,c\n"} {
		if _, err := Read([]byte(file), Options{EventID: night, MaxTickets: 2}); !errors.Is(err, ErrTooLong) {
			t.Errorf("%q: %v", file, err)
		}
	}
}

// document returns an .ods file that counts days from 1904. sheets has the name and the CSV of each. A cell such as float:1.5
// or USD:42 is a number.
func document(t *testing.T, sheets ...string) string {
	t.Helper()
	content := `<office:document-content><table:null-date table:date-value="1904-01-01"/>`
	for sheet := range slices.Chunk(sheets, 2) {
		rows, err := csv.NewReader(strings.NewReader(sheet[1])).ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		content += `<table:table table:name="` + sheet[0] + `">`
		for _, row := range rows {
			content += `<table:table-row>`
			for _, cell := range row {
				switch kind, value, _ := strings.Cut(cell, ":"); kind {
				case "float":
					content += `<table:table-cell office:value-type="float" office:value="` + value + `"/>`
				case "USD":
					content += `<table:table-cell office:value-type="currency" office:currency="USD" office:value="` + value + `"/>`
				default:
					content += `<table:table-cell><text:p>` + cell + `</text:p></table:table-cell>`
				}
			}
			content += `</table:table-row>`
		}
		content += `</table:table>`
	}
	var file bytes.Buffer
	w := zip.NewWriter(&file)
	for _, entry := range [][2]string{{"mimetype", "application/vnd.oasis.opendocument.spreadsheet"}, {"content.xml", content + `</office:document-content>`}} {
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
	return file.String()
}
