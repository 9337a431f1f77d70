package bookinglist

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// Some columns matter only at a hotel or on a trip. At a theatre, "Hotel" is where a visitor sleeps and "C/O" part of an address, so
// neither can be a field's header or a risk.

const monthName = `(jan(uary?|vier)?|ene(ro)?|feb(ruary?|rero)?|f[eé]v(r|rier)?|m[aä]r(ch|s|z|zo)?|apr(il)?|a[bv]r(il)?|ma[iy]|mayo|jun(e|i|io)?|juin|jul(y|i|io)?|juil(let)?|` +
	`aug(ust)?|ao[uû]t|ago(sto)?|sep(t|tember|tembre|tiembre)?|o[ck]t(ober|obre|ubre)?|nov(ember|embre|iembre)?|d[eéi][cz](ember|embre|iembre)?)`

var (
	dayAndMonth = regexp.MustCompile(`(?i)\b\d\d?(st|nd|rd|th|er|\.)?[ -]?(de |of )?` + monthName + `\b|\b` + monthName + `\.?[ -]?\d\d?(st|nd|rd|th)?\b`)
	dateInText  = regexp.MustCompile(`\b(\d{4}-\d\d-\d\d|\d\d?[./-]\d\d?[./-](20)?\d\d\b)|^\d\d?(/\d\d?|\.\d\d?\.)$`)

	// These match a header's Word.
	stayBegins = header(`^(date|day|reservation|booking|stay)?(in|ci|checkin|starts?|begins?)(date|day|at|on)?$`)
	stayEnds   = header(`^(date|day|reservation|booking|stay)?(out|co|checkout|ends?)(date|day|at|on)?$`)

	// These match its Phrase.
	otherMoment = header(`\b(birth\w*|born|dob|paid|payment|purchased?|order(ed)?|created|updated|modified|changed|print(ed)?|issued?|invoiced?|sent|exported|scan(ned)?|checked in|` +
		`registered|registration|consent|accepted|expiry|event end|phone|mobile|tel|zip|post ?code|postal|plz|naissance|paiement|nacimiento|pago)\b|geburt|zahlung|rechnung|geandert|erstellt|telefon`)
	departureTime = header(`^((departure|depart|dep|travel|trip|journey) ?time|time of departure|abfahrt(szeit)?|heure de depart|hora de salida)$`)
	arrivalTime   = header(`arriv|\barr\b|ankunft|llegada|duration|dauer|duree|duracion`)
	wayBack       = header(`\b(return|inbound|round ?trip|retour|vuelta|regreso)\b|ruck(fahrt|reise)`)
	house         = header(`\b(property|hotel|hostel|listing|accomm?odation|lodging|resort|campsite|etablissement|hebergement|propriete|logement|alojamiento|propiedad|establecimiento)\b|` +
		`unterkunft|^(hotel|property)|^(house|building|site|location|branch|haus|objekt)( ?(name|id|code))?$`)
)

// mayBeDate reports whether a cell could be a date, even one that cannot be read.
func mayBeDate(cell string) bool {
	return !onlyClock.MatchString(cell) && (likeDate.MatchString(cell) || dayAndMonth.MatchString(cell))
}

// isLikelyDate is stricter than mayBeDate, for a column whose header says nothing. A bare number counts only as a day near the event.
func (r *reader) isLikelyDate(cell string, e *event) bool {
	const nearDays = 2 * 365
	if !mayBeDate(cell) {
		return false
	}
	if _, err := strconv.ParseFloat(cell, 64); err == nil {
		day, dayErr := dayOf(r.dates, cell, nil)
		eventDay, _ := time.Parse(time.DateOnly, e.date)
		days := daysBetween(eventDay, day)
		return dayErr == nil && -nearDays < days && days < nearDays
	}
	isSentence := strings.Count(cell, " ") > 6
	return !isSentence && (dateInText.MatchString(cell) || dayAndMonth.MatchString(cell)) || r.isDate(cell, "day", "month")
}

func (r *reader) hasCell(at int, is func(cell string) bool) bool {
	for row := range r.Lines() {
		if cell := row.Cell(at); cell != "" && is(cell) {
			return true
		}
	}
	return false
}

func (r *reader) hasDates(at int, e *event) bool {
	return r.hasCell(at, func(cell string) bool { return r.isLikelyDate(cell, e) })
}

func (r *reader) phrase(at int) string { return spreadsheet.Phrase(r.Columns[at].Header) }

func (r *reader) unknownColumns() (all []int) {
	for at := range r.Columns {
		if c := &r.Columns[at]; c.Extra && !c.Mapped() && (c.Field < 0 || c.Weak) {
			all = append(all, at)
		}
	}
	return all
}

func (r *reader) findStayDates(unknown []int, sample *event) {
	if !sample.isNight() || !r.listsRooms() {
		return
	}
	for _, at := range unknown {
		field := colDeparture
		switch word := spreadsheet.Word(r.Columns[at].Header); {
		case stayBegins.MatchString(word) && !r.Has(colEventDate):
			field = colArrival
		case !stayEnds.MatchString(word) || r.Has(colThrough):
			continue
		}
		if !r.Has(field) && r.hasDates(at, sample) {
			r.Reassign(at, field)
			r.Columns[at].Weak = true
		}
	}
}

func (r *reader) reviewUnknownOfStays(unknown []int, sample *event) {
	unknown = slices.DeleteFunc(unknown, func(at int) bool { return !r.Columns[at].Extra })
	isHotel := r.nights == byDates || sample.series != "" && r.listsRooms()
	hasEventIDs := r.Has(colEvent) && eventIDForm.MatchString(r.Columns[r.At(colEvent)].First)
	for _, at := range unknown {
		isOther := func(cell string) bool { return cell != r.Columns[at].First && !hasCents.MatchString(cell) }
		if isHotel && !hasEventIDs && house.MatchString(r.phrase(at)) && r.hasCell(at, isOther) {
			r.askAboutColumn(at, "may name several hotels. Choose %s for it and map each to one of its nights", spreadsheet.Choice("event_id"))
		}
	}
	if r.nights != oneEvent || !isHotel && !sample.isNight() {
		return
	}

	// Without rooms or areas, the events may be the days of a festival, and it takes two dates to suggest a stay.
	dated := slices.DeleteFunc(unknown, func(at int) bool { return otherMoment.MatchString(r.phrase(at)) || !r.hasDates(at, sample) })
	if isHotel || r.Has(colArea) || len(dated) > 1 {
		for _, at := range dated {
			r.askAboutColumn(at, "may say when a stay begins or ends. Choose %s or %s", spreadsheet.Choice("arrival"), spreadsheet.Choice("departure"))
		}
	}
	if at := r.guessed(colBookedAt); isHotel && at >= 0 && r.Columns[at].Weak && !r.Has(colEvent, colEventDate) && len(r.Questions) == 0 {
		r.askAboutColumn(at, "may be the night, or the day of the order. Choose %s or %s", spreadsheet.Choice("event_date"), spreadsheet.Choice("booked_at"))
	}
}

func (r *reader) reviewUnknownOfJourneys(unknown []int, sample *event) {
	for _, at := range unknown {
		if r.nights != byStops || !departureTime.MatchString(r.phrase(at)) {
			continue
		}
		field := colEventTime
		if r.hasDates(at, sample) {
			field = colEventDate
		}
		if !r.Has(field) {
			r.Reassign(at, field)
		}
	}
	hasTime := r.Has(colEventTime) || r.Has(colEventDate) && strings.Contains(r.Columns[r.At(colEventDate)].First, ":")
	for _, at := range unknown {
		switch phrase := r.phrase(at); {
		case !r.Columns[at].Extra:
		case wayBack.MatchString(phrase) && r.hasCell(at, func(cell string) bool { return !spreadsheet.IsBlank(cell) }):
			r.askAboutColumn(at, "may book a way back. Give each direction a line of its own and delete the column")
		case r.nights != byStops, otherMoment.MatchString(phrase), arrivalTime.MatchString(phrase):
		case r.hasDates(at, sample), !hasTime && r.hasCell(at, onlyClock.MatchString):
			r.askAboutColumn(at, "may say which trip is meant. Choose %s or %s", spreadsheet.Choice("event_date"), spreadsheet.Choice("event_time"))
		}
	}
}
