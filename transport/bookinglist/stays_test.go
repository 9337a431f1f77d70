package bookinglist

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"strconv"
	"strings"
	"testing"
	"time"
)

func TestStaysAreReadOrRefused(t *testing.T) {
	n := openInn(t)
	const ada = "R1 03..05 101"
	for _, c := range []struct{ file, answer, want string }{
		// The columns that say when a stay begins and how long it lasts.
		{"Booking,Room,Arrival,Departure\nR1,101,2030-05-03,2030-05-06", "", ada},
		{"Booking,Room no.,Check-in,Check-out,Adults,Children\nR1,Room 101,2030-05-03,2030-05-06,2,1", "", ada},
		{"Booking,Room,Arrival,Nights\nR1,101,2030-05-03,3 nights", "", ada},
		{"Booking,Room,Departure,# of nights\nR1,101,2030-05-06,3", "", ada},
		{"Booking,Room,First night,Last night\nR1,101,2030-05-03,2030-05-05", "", ada},
		{"Booking,Room,From,To\nR1,101,2030-05-03,2030-05-06\nR2,102,2030-05-03,2030-05-03", "", "?column To"},
		{"Booking,Room,Arrival,Departure,Origin\nR1,101,2030-05-03,2030-05-06,Web", "", ada},
		{"order,seat_id,event_id,through\nR1,101,inn:2030-05-03,inn:2030-05-05", "inn:2030-05-03", ada},
		{"order,seat_id,event_id,nights\nR1,101,inn:2030-05-03,3", "inn:2030-05-03", ada},
		{"Buchungsnummer;Zimmer;Anreise;Abreise;Nächte\nR1;101;03.05.2030;06.05.2030;3", "", ada},
		{"Réservation;Chambre;Date d'arrivée;Date de départ\nR1;101;3 mai 2030;6 mai 2030", "", ada},
		{"Réservation;Chambre;Arrivée;Nuitées\nR1;101;2030-05-03;3", "", ada},
		{"Reserva;Habitación;Entrada;Salida\nR1;101;3 de mayo de 2030;6 de mayo de 2030", "", ada},
		{"Reserva;Habitación;Llegada;Noches\nR1;101;2030-05-03;3", "", ada},

		// Rooms.
		{"Booking,Room type,Rooms,Arrival,Nights\nR1,Double,2,2030-05-03,2", "", "R1 03..04 2×double"},
		{"Buchung,Zimmertyp,Anzahl Zimmer,Anreise,Nächte\nR1,Double,2,2030-05-03,2", "", "R1 03..04 2×double"},
		{"Booking,Room type,Rooms\nR1,Double,2", "", "R1 01 2×double"},
		{"Booking,Room,Arrival,Nights\nR1,202,2030-05-03,2", "", "R1 03..04 1×double"},
		{"Booking;Rooms;Arrival;Nights\nR1;101, 102;2030-05-03;2", "", "R1 03..04 101 102"},
		{"Booking,Room,Rooms,Arrival,Nights\nR1,101,2,2030-05-03,2", "", "!2"},
		{"Buchung,Zimmertyp,Zimmer,Anreise,Nächte\nR1,Double,2,2030-05-03,2", "", "!2"},
		{"Booking,Room type,Beds,Arrival,Nights\nR1,Double,2,2030-05-03,2", "", "?column Beds"},

		// Several lines of an order.
		{"Booking,Room,Arrival,Nights\nR1,101,2030-05-03,2\nR1,102,2030-05-03,2", "", "R1 03..04 101 102"},
		{"Booking,Room,Arrival,Nights\nR1,103,2030-05-05,1\nR1,101,2030-05-03,1\nR1,102,2030-05-04,1", "", "R1 03..05 101 +04 102 +05 103"},
		{"Booking,Room,Arrival,Nights\nR1,101,2030-05-03,2\nR2,102,2030-05-03,1\nR1,101,2030-05-10,1", "", "R1 03..04 101; R1 10..10 101; R2 03..03 102"},
		{"order,event_id,seat_id\nR1,inn:2030-05-01,101\nR1,inn:2030-05-02,101", "", "R1 01..02 101 +02 101"},
		{"order,event_id,seat_id\nR1,inn:2030-05-01,101\nR1,inn:2030-05-03,101", "", "R1 01 101; R1 03 101"},
		{"Booking,Room,Arrival,Nights\nR1,101,2030-05-03,2\nR1,999,2030-05-10,1", "", "!3"},
		{"Booking,Room,Arrival,Nights\nR1,101,2030-05-03,2\nR2,101,2030-05-04,1\nR3,101,2030-05-05,1", "", "R1 03..04 101; R3 05..05 101; !3"},

		// Amounts.
		{"Booking,Room type,Rooms,Arrival,Nights,Price per night\nR1,Double,2,2030-05-03,3,90", "", "R1 03..05 2×double =54000"},
		{"Booking,Room,Arrival,Nights,Amount (per night)\nR1,101,2030-05-03,3,90", "", "?column Amount (per night)"},
		{"Booking,Room,Arrival,Nights,Price\nR1,101,2030-05-03,3,90", "", "?column Price"},
		{"Booking,Room,Arrival,Nights,Einzelpreis\nR1,101,2030-05-03,3,90", "", "?column Einzelpreis"},
		{"Booking,Room,Arrival,Nights,Rate\nR1,101,2030-05-03,3,90", "", "?column Rate"},
		{"Booking,Room,Arrival,Nights,Rate,Total\nR1,101,2030-05-03,3,90.00,280.00", "", ada + " =28000"},

		// What is unclear or wrong.
		{"Booking,Room,Arrival,Departure\nR1,101,03/05/2030,06/05/2030", "", "?dates"},
		{"Booking,Room,Arrival,Departure\nR1,101,03/05/2030,06/05/2030\nR2,102,05/13/2030,05/14/2030\nR3,102,15/05/2030,16/05/2030", "", "?"},
		{"Booking,Room,Arrival\nR1,101,2030-05-03", "", "?column Arrival"},
		{"Booking,Room,Check-in\nR1,101,2030-05-03", "", "?column Check-in"},
		{"Booking,Room,Date,Nights\nR1,101,2030-05-03,2", "", "?column Nights"},
		{"Booking,Room,Departure\nR1,101,2030-05-03", "", "?column Departure"},
		{"Booking,Room,Stay\nR1,101,3.5.2030 - 6.5.2030", "", "?column Stay"},
		{"Booking,Room,Duration\nR1,101,3", "", "?column Duration"},
		{"Booking,Room,Arrival,Departure,Actual departure\nR1,101,2030-05-03,2030-05-06,2030-05-05", "", "?column Actual departure"},
		{"Booking,Room,Arrival,Departure,Nights\nR1,101,2030-05-03,2030-05-06,2", "", "!2"},
		{"Booking,Room,Arrival,Departure\nR1,101,2030-05-06,2030-05-03\nR2,102,2030-05-03,2030-05-03\nR3,103,2030-05-03,", "", "!2; !3; !4"},
		{"Booking,Room,Arrival,Departure\nR1,101,2030-05-19,2030-05-22", "", "!2"},
		{"Booking,Room,Arrival,Nights\nR1,101,2030-05-03T23:30:00Z,2", "", "!2"},

		// Journeys.
		{"Booking,Seat,From,To\nR1,101,Bern,Liestal\nR2,101,liestal,BASEL\nR3,102,Basel,Bern", legs[0], "R1 08:00..09:10 101; R2 10:30..10:30 101; !4"},
		{"Booking,Seat,Departure,Arrival\nR1,101,Olten,Basel", legs[0], "R1 09:10..10:30 101"},
		{"Buchung,Platz,von,nach,Einzelpreis\nR1,101,Olten,Basel,16", legs[0], "R1 09:10..10:30 101 =1600"},
		{"Booking,Seat,Origin,Destination,Departure\nR1,101,Bern,Olten,2030-05-03 08:00\nR2,101,Olten,Basel,2030-05-03 09:10", legs[0], "R1 08:00..08:00 101; R2 09:10..10:30 101"},
		{"Booking,Seat,From,To,Departure\nR1,101,Bern,Olten,2030-05-04 08:00", legs[0], "?performance 2030-05-04 08:00"},
		{"Booking,Seat,From,To,Date\nR1,101,Bern,Olten,2030-05-04", legs[0], "?column Date"},
		{"Booking,Seat,Destination\nR1,101,Olten", legs[0], "?column Destination"},
		{"Booking,Seat,From,To\nR1,101,Bern,Olten", "", "?column From"},

		// Events that are no nights keep their ends and their scans as metadata.
		{"Order,Seat,Start date,End date\nR1,101,2030-05-03 08:00,2030-05-03 09:00", legs[0], "R1 08:00 101"},
		{"Order,Seat,Check-in,Check-out\nR1,101,2030-05-03 07:50,2030-05-03 09:00", legs[0], "R1 08:00 101"},
		{"Order,Seat,Check-in date,Room\nR1,101,2030-05-03 07:50,Main hall", legs[0], "R1 08:00 101"},
		{"Order,Seat,Start date,End date\nR1,101,2030-05-03,2030-05-06", legs[0], "?column End date"},

		// Cells that are no dates do not hide a stay.
		{"Order,Seat,Check-in\nR1,101,yes", "", "R1 01 101"},

		// Headers that mean something only at a hotel.
		{"Booking,Room,Date in,Date out\nR1,101,2030-05-03,2030-05-06", "", ada},
		{"Booking,Room,DateIn,DateOut\nR1,101,2030-05-03,2030-05-06", "", ada},
		{"Booking,Room,In,Out\nR1,101,2030-05-03,2030-05-06", "", ada},
		{"Booking,Room,C/I,C/O\nR1,101,2030-05-03,2030-05-06", "", ada},
		{"Booking,Room,Aankomst,Vertrek\nR1,101,2030-05-03,2030-05-06", "", "?column Aankomst; ?column Vertrek"},
		{"Booking,Seat,Aankomst,Vertrek\nR1,101,2030-05-03,2030-05-06", "", "?column Aankomst; ?column Vertrek"},
		{"Booking,Room type,Aankomst\nR0,Double,-\nR1,Double,47606", "", "?column Aankomst"},
		{"Booking,Room,Date\nR1,101,2030-05-03", "", "?column Date"},
		{"Booking,Room,Date of birth,Payment date,Phone,Postcode,C/O\nR1,101,1980-02-02,2030-04-01,0664 1234567,10115,Ben", "", "R1 01 101"},
		{"Booking,Room,Street\nR1,101,12 Market Street", "", "R1 01 101"},
		{"Booking,Area,Aankomst\nR1,Double,2030-05-03", "", "?column Aankomst"},
		{"Booking,Room,Start date,Nts\nR1,101,2030-05-03,3", "", ada},
		{"Booking,Room type,Rms,Arrival,Nights\nR1,Double,2,2030-05-03,2", "", "R1 03..04 2×double"},
		{"Booking,Property,Room,Arrival,Nights\nR1,Inn,101,2030-05-03,3\nR2,Lodge,102,2030-05-03,3", "", "?column Property"},
		{"Booking,Hotel name,Room,Arrival,Nights\nR1,Inn,101,2030-05-03,3\nR2,Lodge,102,2030-05-03,3", "", "?column Hotel name"},
		{"Booking,Unterkunft,Room,Arrival,Nights\nR1,Inn,101,2030-05-03,3\nR2,Lodge,102,2030-05-03,3", "", "?column Unterkunft"},
		{"Booking,Hébergement,Room,Arrival,Nights\nR1,Inn,101,2030-05-03,3\nR2,Lodge,102,2030-05-03,3", "", "?column Hébergement"},
		{"Booking,Alojamiento,Room,Arrival,Nights\nR1,Inn,101,2030-05-03,3\nR2,Lodge,102,2030-05-03,3", "", "?column Alojamiento"},
		{"Booking,Property,Room,Arrival,Nights\nR1,Inn,101,2030-05-03,3", "", ada},
		{"Order,Seat,Hotel\nR1,101,Inn\nR2,102,Lodge", legs[0], "R1 08:00 101; R2 08:00 102"},
		{"Booking,Number,Room,Arrival,Nights\nR1,102,101,2030-05-03,3", "", ada},
		{"Booking,Number,Room\nR1,102,101", "", "R1 01 101"},
		{"Booking,Number,Room type,Arrival,Nights\nR1,102,Double,2030-05-03,3", "", "?column Number"},
		{"Booking,Seat,Room,Arrival,Nights\nR1,102,101,2030-05-03,3", "", "?column Room"},
		{"Booking,Seat,Room,Arrival,Nights\nR1,101,Room 101,2030-05-03,3", "", ada},
		{"Order,Number,Room\nR1,101,Main hall", "", "R1 01 101"},

		// The day and the time of a journey, and the way back.
		{"Booking,Seat,From,To,Travel date\nR1,101,Bern,Olten,2030-05-03\nR2,102,Bern,Olten,2030-05-04", legs[0], "?performance 2030-05-04"},
		{"Booking,Seat,From,To,Date of travel\nR1,101,Bern,Olten,2030-05-03\nR2,102,Bern,Olten,2030-05-04", legs[0], "?performance 2030-05-04"},
		{"Booking,Seat,From,To,Trip date\nR1,101,Bern,Olten,2030-05-03\nR2,102,Bern,Olten,2030-05-04", legs[0], "?performance 2030-05-04"},
		{"Booking,Seat,From,To,Reisedatum\nR1,101,Bern,Olten,2030-05-03\nR2,102,Bern,Olten,2030-05-04", legs[0], "?performance 2030-05-04"},
		{"Booking,Seat,From,To,Journey date\nR1,101,Bern,Olten,2030-05-03\nR2,102,Bern,Olten,2030-05-04", legs[0], "?performance 2030-05-04"},
		{"Booking,Seat,From,To,Departure date,Departure time\nR1,101,Bern,Olten,2030-05-03,16:00", legs[0], "?performance 2030-05-03 16:00"},
		{"Booking,Seat,From,To,Reisedatum,Abfahrtszeit,Ankunftszeit\nR1,101,Olten,Basel,2030-05-03,09:10,11:00", legs[0], "R1 09:10..10:30 101"},
		{"Booking,Seat,From,To,Reisdatum,Tijd\nR1,101,Bern,Olten,2030-05-04,16:00", legs[0], "?column Reisdatum; ?column Tijd"},
		{"Booking,Seat,From,To,Return date\nR1,101,Bern,Olten,2030-05-04", legs[0], "?column Return date"},
		{"Booking,Seat,From,To,Round trip\nR1,101,Bern,Olten,no\nR2,102,Bern,Olten,yes", legs[0], "?column Round trip"},
		{"Order,Seat,Return customer\nR1,101,yes", legs[0], "R1 08:00 101"},

		// A checkout may be the purchase.
		{"Order,Seat,Checkout date\nR1,101,2030-04-01 10:00", legs[0], "R1 08:00 101"},
		{"Order,Seat,Checkout date\nR1,101,2030-04-01 10:00", may(5), "R1 05 101"},
		{"Order,Seat,Checkout date\nR1,101,2030-05-04", may(5), "?column Checkout date"},
		{"Order,Seat,Checkout\nR1,101,Guest", legs[0], "R1 08:00 101"},
		{"Order,Seat,End date\nR1,101,2030-05-03", legs[0], "R1 08:00 101"},
		{"Order,Seat,Event date,Checkout date\nR1,101,2030-05-03,2030-04-01", legs[0], "R1 08:00 101"},
		{"Order,Seat,Event date,Checkout date\nR1,101,2030-05-03,2030-04-01", may(3), "R1 03 101"},
		{"Order,Seat,Event date,Checkout date\nR1,101,2030-05-03,2030-05-06", "", ada},
		{"Order,Seat,Departure\nR1,101,16:00", legs[0], "?column Departure"},
		{"Order,Seat,Departure date\nR1,101,2030-05-02", legs[0], "?column Departure date"},
	} {
		o := Options{EventID: may(1)}
		if c.answer != "" {
			o.EventID = c.answer
		}
		if got := n.describe(c.file, o); got != c.want {
			t.Errorf("%s\n got %s\nwant %s", c.file, got, c.want)
		}
	}
}

// If the last night were taken for the day of departure, it would stay on sale.
func TestEndOfAStayIsNotGuessed(t *testing.T) {
	n := openInn(t)
	const ada = "R1 03..05 101"
	for _, c := range []struct{ file, asDeparture string }{
		{"Confirmation code,Room,Start date,End date\nR1,101,2030-05-03,2030-05-06", ada},
		{"Booking,Room,From,To\nR1,101,2030-05-03,2030-05-06", ada},
		{"Buchung;Zimmer;von;bis\nR1;101;3. Mai 2030;6. Mai 2030", ada},
		{"Booking,Status,Room,Date from,Date to\nR0,cancelled,103,-,-\nR1,confirmed,101,2030-05-03,2030-05-06", ada},
		{"Booking,Status,Seat,From,To\nR0,cancelled,103,-,-\nR1,confirmed,101,2030-05-03,2030-05-06", ada},
		{"Booking,Room,Check-in,End date\nR0,103,TBC,TBC\nR1,101,2030-05-03,2030-05-06", "R1 03..05 101; !2"},
		{"Booking,Status,Room,Start date,End date\nR0,cancelled,103,2030-05-03,n/a\nR1,confirmed,101,2030-05-03,2030-05-06", ada},
		{"Booking,Room,Check-in,End date\nR1,101,TBC,TBC", "!2"},
		{"Booking,Room,Date from,Date to\nR1,101,10 May,13 May", "!2"},
		{"Booking,Seat,Date from,Date to\nR1,101,May 10,May 13", "!2"},
		{"Booking,Room,starts_at,ends_at\nR1,101,2030-05-03,2030-05-06", ada},
		{"Booking,Room,Reservation start,Reservation end\nR1,101,2030-05-03,2030-05-06", ada},
	} {
		header, _, _ := strings.Cut(c.file, "\n")
		end := header[strings.LastIndexAny(header, ",;")+1:]
		o := Options{EventID: may(1)}
		if got := n.describe(c.file, o); got != "?column "+end {
			t.Errorf("%s\nis read as %s", c.file, got)
		}
		o.Columns = map[string]string{end: "departure"}
		if got := n.describe(c.file, o); got != c.asDeparture {
			t.Errorf("%s\n got %s\nwant %s", c.file, got, c.asDeparture)
		}
	}

	o := Options{EventID: may(1), Columns: map[string]string{"To": "through"}}
	if got := n.describe("Booking,Room,From,To\nR1,101,2030-05-03,2030-05-05", o); got != ada {
		t.Error(got)
	}
}

func TestMessagesNameTheColumnAndItsField(t *testing.T) {
	n := openInn(t)
	for file, want := range map[string]string{
		"Booking,Room,Arrival,Nights,Price (all nights)\nR1,101,2030-05-03,3,300":   "price",
		"Booking,Room,Arrival,Nights,Price (3 night stay)\nR1,101,2030-05-03,3,300": "price",
		"Booking,Room,Arrival,Nights,Price (per night)\nR1,101,2030-05-03,3,100":    "unit_price",
	} {
		list, _ := n.read(file, Options{EventID: may(1)})
		if got := list.Columns[4].Field; got != want {
			t.Errorf("%s\nhas the field %s, want %s", file, got, want)
		}
	}
	list := must(n.read("Booking,Room,Event date,Checkout date\nR1,101,2030-05-03,2030-04-01", Options{EventID: may(1)}))(t)
	if got := fmt.Sprint(list.Problems); !strings.Contains(got, "Checkout date") {
		t.Error(got)
	}
}

func TestHotelsOfAFileCanBeMapped(t *testing.T) {
	o := Options{EventID: may(1), Columns: map[string]string{"Property": "event_id"}, Performances: map[string]string{"Inn": may(1), "Lodge": Skip}}
	if got := openInn(t).describe("Booking,Property,Room,Arrival,Nights\nR1,Inn,101,2030-05-03,3\nR2,Lodge,102,2030-05-03,3", o); got != "R1 03..05 101" {
		t.Error(got)
	}
}

func TestEventInNoSeriesKeepsItsEndAndCheckout(t *testing.T) {
	want := outcome(t, "Order,Seats\nR1,A-1", "")
	for header, cell := range map[string]string{"Checkout date": "2020-12-01 10:00", "Checkout": "Guest", "End date": "2031-01-01"} {
		if got := outcome(t, "Order,Seats,"+header+"\nR1,A-1,"+cell, ""); !strings.HasPrefix(got, want) {
			t.Errorf("%s: %s, want %s", header, got, want)
		}
	}
}

func TestStaysNeedASeries(t *testing.T) {
	if got := outcome(t, "Booking,Seat ID,Arrival,Departure\nR1,A-1,2030-05-01,2030-05-03", ""); got != "?column Departure" {
		t.Error(got)
	}
}

// Each way to write dates is combined with each way to save the file.
func TestReservationsInAllForms(t *testing.T) {
	n := openInn(t)
	vienna := must(time.LoadLocation("Europe/Vienna"))(t)
	dates := map[string]func(time.Time) string{
		"serial":           func(day time.Time) string { return strconv.Itoa(47603 + day.Day()) },
		"serial with time": func(day time.Time) string { return fmt.Sprint(47603.625 + float64(day.Day())) },
		"local midnight in UTC": func(day time.Time) string {
			return time.Date(2030, 5, day.Day(), 0, 0, 0, 0, vienna).UTC().Format(time.RFC3339)
		},
	}
	for _, layout := range []string{
		"2006-01-02", "2006/1/2", "20060102", "02.01.2006", "2.1.06", "02/01/2006", "1/2/06", "02-01-2006", "2 Jan 2006", "02-Jan-06", "Mon, 2 January 2006", "January 2, 2006",
		"2006-01-02 15:04:05", "2006-01-02T15:04:05Z", "2006-01-02 23:59", "1/2/2006 3:04 PM", "2006-01-02T15:04:05.000+02:00",
	} {
		dates[layout] = func(day time.Time) string {
			return strings.Replace(day.Format(strings.Replace(layout, "23:59", "@", 1)), "@", "23:59", 1)
		}
	}
	text := func(separator, newline string) func([][]string) string {
		return func(rows [][]string) (file string) {
			for _, row := range rows {
				file += `"` + strings.Join(row, `"`+separator+`"`) + `"` + newline
			}
			return file
		}
	}
	savers := map[string]func([][]string) string{
		"commas": text(",", "\n"), "tabs": text("\t", "\n"), "bars": text("|", "\n"), "workbook": func(rows [][]string) string { return workbook(t, rows) },
		"Excel":      func(rows [][]string) string { return "\ufeff" + text(";", "\r\n")(rows) },
		"upper case": func(rows [][]string) string { return strings.ToUpper(text(",", "\n")(rows)) },
		"title, empty rows and total": func(rows [][]string) string {
			empty := make([]string, len(rows[0]))
			return text(",", "\n")([][]string{{"Reservations in May"}, empty, rows[0], rows[1], empty, rows[2], rows[0], rows[3], {"Total", "", "", "", "", "800.00"}})
		},
		"spaces": func(rows [][]string) string { return strings.ReplaceAll(text(" ; ", " \n")(rows), `"`, "") },
	}
	const want = "R1 03..05 101 =30000; R2 06..06 101 =10000; R3 12..13 102 103 =40000"
	for form, write := range dates {
		on := func(day int) string { return write(time.Date(2030, 5, day, 0, 0, 0, 0, time.UTC)) }
		for way, save := range savers {
			file := save([][]string{
				{"Booking", "Guest", "Room", "Arrival", "Departure", "Total"},
				{"R1", "Ada", "101", on(3), on(6), "300.00"}, {"R2", "Ben", "101", on(6), on(7), "100.00"}, {"R3", "Cem", "102, 103", on(12), on(14), "400.00"},
			})
			if got := n.describe(file, Options{EventID: may(20)}); got != want {
				t.Errorf("%s, %s: %s", form, way, got)
			}
		}
	}
}

// workbook returns an .xlsx file, in which the cells that look like numbers are numbers.
func workbook(t *testing.T, rows [][]string) string {
	sheet := `<worksheet xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"><sheetData>`
	for i, row := range rows {
		sheet += fmt.Sprintf(`<row r="%d">`, i+1)
		for j, cell := range row {
			form := `<c r="%c%d" t="inlineStr"><is><t>%s</t></is></c>`
			if _, err := strconv.ParseFloat(cell, 64); err == nil {
				form = `<c r="%c%d"><v>%s</v></c>`
			}
			sheet += fmt.Sprintf(form, 'A'+j, i+1, cell)
		}
		sheet += `</row>`
	}
	const relationships = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
	relation := func(kind, target string) string {
		return `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships"><Relationship Id="r1" Type="` + relationships + "/" + kind + `" Target="` + target + `"/></Relationships>`
	}
	var file bytes.Buffer
	w := zip.NewWriter(&file)
	for _, entry := range [][2]string{
		{"[Content_Types].xml", `<Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types"/>`},
		{"_rels/.rels", relation("officeDocument", "xl/workbook.xml")},
		{"xl/workbook.xml", `<workbook xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main" xmlns:r="` + relationships + `"><sheets><sheet name="May" sheetId="1" r:id="r1"/></sheets></workbook>`},
		{"xl/_rels/workbook.xml.rels", relation("worksheet", "worksheets/sheet1.xml")},
		{"xl/worksheets/sheet1.xml", sheet + `</sheetData></worksheet>`},
	} {
		must(io.WriteString(must(w.Create(entry[0]))(t), entry[1]))(t)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return file.String()
}

func TestBatchKeepsOrdersTogether(t *testing.T) {
	bookings := make([]Booking, 5)
	for i, reference := range "aabbb" {
		bookings[i].OrderReference = string(reference)
	}
	for limit, want := range map[int]int{1: 2, 2: 2, 4: 2, 5: 5, 9: 5} {
		if got := Batch(bookings, limit); got != want {
			t.Errorf("limit %d: %d bookings, want %d", limit, got, want)
		}
	}
}
