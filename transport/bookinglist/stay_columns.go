package bookinglist

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// A header alone does not say whether a file lists stays. "From" may be a date or a stop, "Departure" the end of a stay or the start of
// a journey, and "Check-in" a scan at a theatre's door. So the cells and the kind of event decide. What the user has mapped stays.

type layoutOfNights int

const (
	oneEvent layoutOfNights = iota
	byDates                 // a first night, and a departure, a last night or a number of nights
	byStops                 // the legs of a trip from one stop to another
)

var (
	endFields  = []int{colDeparture, colThrough, colNights}
	stayFields = []int{colArrival, colDeparture, colThrough, colNights, colFrom, colTo, colRoom, colRooms}

	onlyClock    = regexp.MustCompile(`(?i)^(1899-12-30 |1904-01-01 )?\d\d?[:h]\d\d(:\d\d)? ?([ap]m|uhr)?$`)
	likeDate     = regexp.MustCompile(`\d{4}|\d[./-]\d|\d[ -]\pL{3,}[ -]\d`)
	perNight     = header(`(night|nacht|nuit|nuitee|noche)\b|nightly|daily|\badr\b`)
	wholeStay    = header(`\d ?(night|nacht|nuit|noche)|overnight|\ball\b`)
	roomType     = header(`room|unit|zimmer|chambre|habitacion`)
	saysOut      = header(`(out|co)(date|day|at|on)?$`)
	mayNameStops = spreadsheet.WordSet("arrival, departure, arrivée, départ, llegada, salida")
)

func (r *reader) reviewColumns() error {
	unknown := r.unknownColumns()
	if !r.Has(stayFields...) && len(unknown) == 0 {
		return nil
	}
	sample, err := r.sampleEvent()
	if err != nil {
		return err
	}
	r.findStayDates(unknown, sample)
	r.tellDatesFromStops(sample)
	if r.Has(colFrom) && r.Has(colTo) && !r.listsNights(sample) {
		r.reviewJourneys(sample)
		r.reviewUnknownOfJourneys(unknown, sample)
		r.reviewRooms(sample)
		return nil
	}
	if err := r.keepEndOfNoStay(sample); err != nil {
		return err
	}
	r.reviewStays(sample)
	r.reviewRooms(sample)
	r.reviewUnknownOfStays(unknown, sample)
	return nil
}

// listsRooms reports whether the headers suggest a hotel. Beside a seat, a room may be the hall of an event.
func (r *reader) listsRooms() bool {
	hasType := r.Has(colArea) && roomType.MatchString(r.phrase(r.At(colArea)))
	hasSeat := r.hasText(colSeat) || r.hasText(colNumber) && !r.hasBareNumber()
	return hasType || r.Has(colRooms) || r.Has(colRoom) && !hasSeat
}

func (r *reader) hasText(field int) bool { return r.Has(field) && r.Columns[r.At(field)].First != "" }

// hasBareNumber finds a column "Number" without a row, which may number anything.
func (r *reader) hasBareNumber() bool {
	at := r.guessed(colNumber)
	return at >= 0 && r.phrase(at) == "number" && !r.Has(colRow)
}

// sampleEvent returns the chosen event, or else the first that is named, or else an event without details.
func (r *reader) sampleEvent() (*event, error) {
	id := r.o.EventID
	for row := range r.Lines() {
		if id != "" {
			break
		}
		name, p := r.performanceOf(row)
		if named := r.eventNamed(name, &p); named != Skip {
			id = named
		}
	}
	if id == "" {
		return &event{places: indexPlaces(nil, nil)}, nil
	}
	return r.event(id)
}

// guessed returns the column of a field if only its header has made it so, and otherwise −1.
func (r *reader) guessed(field int) int {
	if at := r.At(field); at >= 0 && !r.Columns[at].Mapped() {
		return at
	}
	return -1
}

// keep makes metadata of the fields' guessed columns.
func (r *reader) keep(fields ...int) {
	for _, field := range fields {
		for at := r.guessed(field); at >= 0; at = r.guessed(field) {
			r.Keep(at)
		}
	}
}

// askAbout asks what a field's column means. why completes a sentence that begins with the column.
func (r *reader) askAbout(field int, why string, choices ...any) {
	if at := r.At(field); at >= 0 {
		r.askAboutColumn(at, why, choices...)
	}
}

func (r *reader) askAboutColumn(at int, why string, choices ...any) {
	header := r.Columns[at].Header
	args := slices.Concat([]any{spreadsheet.Quote(header)}, choices, []any{spreadsheet.Choice(spreadsheet.Metadata)})
	r.Ask(r.Header.Number, "column", header, "column %s "+why+", or choose %s if it changes nothing", args...)
	r.Keep(at)
}

func (r *reader) tellDatesFromStops(sample *event) {
	moves := map[int]int{}
	for field, other := range map[int]int{colArrival: colTo, colDeparture: colFrom, colFrom: colArrival, colTo: colDeparture} {
		at := r.guessed(field)
		if at < 0 {
			continue
		}
		column := &r.Columns[at]
		isDate := mayBeDate(column.First) || r.hasDates(at, sample)
		isClock := !isDate && r.hasCell(at, onlyClock.MatchString)
		switch {
		case field == colFrom || field == colTo:
			if r.hasCell(at, func(cell string) bool { return mayBeDate(cell) && r.isDate(cell, "day", "month") }) {
				moves[at] = other
			}
		case isDate:
		case !isClock && mayNameStops[spreadsheet.Word(column.Header)] && (sample.mayBeLeg() || r.Has(colFrom, colTo)):
			moves[at] = other
		case column.Weak && (isClock || !sample.isNight() || !r.listsRooms()), isClock && field == colArrival:
			r.Keep(at)
		}
	}
	for at := range r.Columns {
		if field, moved := moves[at]; moved {
			r.Reassign(at, field)
			r.Columns[at].Weak = true
		}
	}
	for _, field := range []int{colArrival, colDeparture, colFrom, colTo} {
		if columns := r.All(field); len(columns) > 1 {
			r.askTwice(field, columns[1])
		}
	}
}

func (r *reader) askTwice(field, at int) {
	header := r.Columns[at].Header
	r.Ask(r.Header.Number, "column", header, "columns %s and %s both give the %s: choose %s for one",
		spreadsheet.Quote(r.Columns[r.At(field)].Header), spreadsheet.Quote(header), fields[field].Name, spreadsheet.Choice(spreadsheet.Metadata))
}

// listsNights reports whether a file's stops are only where a hotel's guests come from.
func (r *reader) listsNights(sample *event) bool {
	return r.guessed(colFrom) >= 0 && r.Has(endFields...) && sample.isNight()
}

// reviewJourneys handles a file with two stops in each line. Its departure is that of the bus.
func (r *reader) reviewJourneys(sample *event) {
	r.keep(colArrival)
	if at := r.guessed(colDeparture); at >= 0 {
		field := colEventDate
		if !r.hasCell(at, mayBeDate) && r.hasCell(at, onlyClock.MatchString) {
			field = colEventTime
		}
		if !r.Has(field) {
			r.Reassign(at, field)
		}
	}
	for _, field := range append([]int{colArrival}, endFields...) {
		r.askAbout(field, "may give the dates of a stay, but the file has stops. Choose its field")
	}
	if sample.known && sample.series == "" && r.guessed(colFrom) >= 0 { // the whole trip is one event
		r.keep(colFrom, colTo)
		return
	}
	r.nights = byStops
	if at := r.guessed(colBookedAt); at >= 0 && r.Columns[at].Weak && !r.Has(colEventDate) {
		r.askAbout(colBookedAt, "may be the day of the trip, or that of the order. Choose %s or %s", spreadsheet.Choice("event_date"), spreadsheet.Choice("booked_at"))
	}
}

func (r *reader) reviewStays(sample *event) {
	r.reviewDeparture(sample)
	isStay := r.Has(endFields...)

	// One stop matters only on a trip.
	if isStay || sample.known && sample.series == "" {
		r.keep(colFrom, colTo)
	}
	for _, field := range []int{colFrom, colTo} {
		r.askAbout(field, "may name a stop, but a journey needs two. Choose %s and %s for their columns", spreadsheet.Choice("from_stop"), spreadsheet.Choice("to_stop"))
	}

	if !isStay {
		if at := r.guessed(colArrival); at >= 0 && r.Columns[at].Weak && isCheckIn(r.Columns[at].Header) && !sample.isNight() {
			r.Keep(at)
		}
		r.askAbout(colArrival, "may give the first night, but no column says how long a stay is. Choose “departure” or “nights” for that column, %s for this one if each line is one night",
			spreadsheet.Choice("event_date"))
		return
	}

	if at := r.At(colEventDate); at >= 0 && !r.Has(colArrival) {
		r.Reassign(at, colArrival)
	}
	r.keep(colEventTime)
	if !r.Has(colArrival, colEvent) && !(r.Has(colDeparture) && r.Has(colNights)) {
		for _, field := range endFields {
			r.askAbout(field, "may say how long a stay is, but no column gives its first night. Choose “arrival” for that column")
		}
		return
	}
	r.nights = byDates
	r.reviewPrices()

	// If the last night were read as the day of departure, it would stay on sale.
	if at := r.guessed(colDeparture); at >= 0 && r.Columns[at].Weak && !r.Has(colNights) && !saysOut.MatchString(spreadsheet.Word(r.Columns[at].Header)) {
		r.askAboutEnd()
	}
}

func (r *reader) askAboutEnd() {
	r.askAbout(colDeparture, "may say when a stay ends. Choose %s if it is the day of departure, %s if it is the last night", spreadsheet.Choice("departure"), spreadsheet.Choice("through"))
}

func isCheckIn(header string) bool {
	word := spreadsheet.Word(header)
	return strings.HasPrefix(word, "checkin") || word == "entrada"
}

// keepEndOfNoStay makes metadata of a guessed departure that is only an event's end or a purchase's checkout.
func (r *reader) keepEndOfNoStay(sample *event) error {
	at := r.guessed(colDeparture)
	if at < 0 || r.Has(colArrival, colNights, colThrough) || r.listsRooms() {
		return nil
	}
	isVague := r.Columns[at].Weak
	start := sample.date
	if sample.isNight() && !isVague { // the chosen event may be any night of the hotel
		s, err := r.seriesOf(sample)
		if err != nil {
			return err
		}
		start = ""
		if s != nil && len(s.ids) > 0 {
			start = r.listed[s.ids[0]].EventDate
		}
	}
	least, most, known := r.daysToDeparture(start)
	isCheckout := strings.HasPrefix(spreadsheet.Word(r.Columns[at].Header), "checkout")
	isSingleEvent := sample.known && sample.series == ""
	mayChooseTrip := !isVague && !isCheckout && !isSingleEvent
	endsSameDay := known && least == 0 && most == 0 && !mayChooseTrip
	isPurchase := known && isCheckout && most <= 0
	if endsSameDay || isPurchase || isVague && isSingleEvent {
		r.Keep(at)
	}
	return nil
}

// reviewDeparture tells a departure from an event's end, and from a visitor's exit scan.
func (r *reader) reviewDeparture(sample *event) {
	at := r.guessed(colDeparture)
	if at < 0 || r.Has(colNights) {
		return
	}
	isVague := r.Columns[at].Weak
	least, days, known := r.daysToDeparture("")
	if !known || least < 0 {
		days = -1
	}
	endsOvernight := days == 1 && !r.Has(colArrival) && !sample.isNight()
	isScan := r.Has(colArrival) && isCheckIn(r.Columns[r.At(colArrival)].Header) && !sample.isNight()
	switch {
	case days == 0 && isScan, isVague && (days == 0 || endsOvernight):
		r.Keep(at)
	case isVague && !sample.isNight():
		r.askAboutEnd()
	}
}

// daysToDeparture returns the range of days from the lines' starts to their departures. otherwise is the start of a line without one.
func (r *reader) daysToDeparture(otherwise string) (least, most int, known bool) {
	orders := []*spreadsheet.Dates{r.Dates("day"), r.Dates("month")}
	listsRooms := r.listsRooms()
	for row := range r.Lines() {
		end := r.Text(row, colDeparture)
		if end == "" || !listsRooms && !mayBeDate(end) {
			continue
		}
		start := cmp.Or(r.Text(row, colArrival), r.Text(row, colEventDate))
		if id := eventIDForm.FindStringSubmatch(r.Text(row, colEvent)); start == "" && id != nil && otherwise != "" {
			start = id[1]
		}
		days, ok := shortestSpan(orders, cmp.Or(start, otherwise), end)
		if !ok {
			return 0, 0, false
		}
		if !known {
			least = days
			most = days
			known = true
		}
		least = min(least, days)
		most = max(most, days)
	}
	return least, most, true
}

// shortestSpan returns the days between two dates. It reads ambiguous dates in the order that makes the span shortest, and
// negative only if it must be.
func shortestSpan(orders []*spreadsheet.Dates, start, end string) (shortest int, ok bool) {
	for _, dates := range orders {
		from, fromErr := dayOf(dates, start, nil)
		to, toErr := dayOf(dates, end, nil)
		if fromErr != nil || toErr != nil {
			continue
		}
		if days := daysBetween(from, to); !ok || days >= 0 && (shortest < 0 || days < shortest) {
			shortest = days
			ok = true
		}
	}
	return shortest, ok
}

// reviewPrices makes sure that a price is multiplied by the nights only if it is that of one night.
func (r *reader) reviewPrices() {
	isPerNight := func(at int) bool { return perNight.MatchString(r.phrase(at)) && !wholeStay.MatchString(r.phrase(at)) }
	if at := r.guessed(colUnitPrice); at >= 0 && !isPerNight(at) && r.Columns[at].Header != fields[colUnitPrice].Name && !r.Has(colTotal, colLineTotal) {
		r.askAbout(colUnitPrice, "may be the price of one night or of the stay. Choose %s for one place and night, %s for the whole line", spreadsheet.Choice("unit_price"), spreadsheet.Choice("price"))
	}
	if at := r.guessed(colPrice); at >= 0 && isPerNight(at) && !r.Has(colUnitPrice) { // as in "Price (per night)"
		r.Reassign(at, colUnitPrice)
	}
}

// reviewRooms tells a number of rooms from a list of them, and a guest's room from a hall.
func (r *reader) reviewRooms(sample *event) {
	const mostRooms = 99 // 101 is a room
	if at := r.guessed(colRooms); at >= 0 && !r.Has(colRoom) {
		first := r.Columns[at].First
		if _, isCount := spreadsheet.Count(first, mostRooms); !isCount && !spreadsheet.IsBlank(first) {
			r.Reassign(at, colRoom)
		}
	}
	isKnownRoom := func(name string) bool {
		_, _, err := sample.places.room(name)
		return err == nil
	}
	namesRooms := r.Has(colRoom) && r.hasCell(r.At(colRoom), isKnownRoom)
	isHotel := r.nights == byDates || sample.isNight() && namesRooms && !r.Has(colRow)
	if isHotel && r.hasBareNumber() && r.hasText(colNumber) {
		if r.Has(colRoom) {
			r.keep(colNumber)
		} else if r.listsRooms() {
			r.askAbout(colNumber, "may name a room. Choose %s if it does", spreadsheet.Choice("room"))
		}
	}

	at := r.guessed(colRoom)
	if at < 0 {
		return
	}
	hasSeat := r.hasText(colSeat) || r.hasText(colNumber)
	mayBeHall := r.nights == oneEvent && !isKnownRoom(r.Columns[at].First) && !sample.isNight() && (r.Has(colArea, colProduct, colQuantity) || r.o.AreaID != "")
	switch {
	case hasSeat && isHotel && r.roomContradictsSeat(sample):
		r.askAbout(colRoom, "names another room than the column of the seats. Choose %s for it if it counts", spreadsheet.Choice("room"))
	case hasSeat, mayBeHall:
		r.Keep(at)
	}
}

func (r *reader) roomContradictsSeat(sample *event) bool {
	for row := range r.Lines() {
		room := r.Text(row, colRoom)
		named := cmp.Or(r.Text(row, colSeat), r.Text(row, colNumber))
		if room == "" || room == named {
			continue
		}
		seat, _, err := sample.places.room(room)
		other, _, _ := sample.places.room(named)
		if err == nil && seat != other {
			return true
		}
	}
	return false
}
