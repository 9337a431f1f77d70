package spreadsheet

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"
)

type dayOrder int

const (
	dayUnknown dayOrder = iota
	dayFirst
	monthFirst
)

// dateForms are the unambiguous date formats.
var dateForms = []string{
	"2006-1-2", "2006/1/2", "2006.1.2", "20060102", "2 Jan 2006", "2 January 2006", "2. Jan 2006", "2. January 2006", "2-Jan-2006", "2-Jan-06", "Jan 2, 2006", "Jan 2 2006", "January 2, 2006",
	"January 2 2006", "2 Jan 06",
}

// clockForms are what may follow a date.
var clockForms = func() []string {
	var forms []string
	for _, before := range []string{" ", "T", ", "} {
		for _, clock := range []string{"15:04", "15:04:05", "3:04 PM", "3:04:05 PM", "3:04PM"} {
			for _, zone := range []string{"", "Z07:00", "Z0700", "Z07", " Z07:00", " Z0700", " MST"} {
				forms = append(forms, before+clock+zone)
			}
		}
	}
	return forms
}()

// Dates reads the dates of a file. 03/04/2029 is ambiguous, so Learn should see every cell before Read converts any.
type Dates struct {
	order   dayOrder
	day0    int    // days from 1899-12-30 to the workbook's day 0
	learned string // the order, if Learn has found it
}

// Dates returns a reader of the sheet's dates. first is "day", "month", or empty if Learn must find the order.
func (s *Sheet) Dates(first string) *Dates {
	d := &Dates{order: map[string]dayOrder{"day": dayFirst, "month": monthFirst}[first]}
	if s.Date1904 {
		d.day0 = 1462 // to 1904-01-01
	}
	return d
}

func (d *Dates) Learn(text string) {
	if d.order != dayUnknown {
		return
	}
	switch first, second, ok := threeNumbers(text); {
	case ok && first > 12:
		d.order = dayFirst
		d.learned = "day"
	case ok && second > 12:
		d.order = monthFirst
		d.learned = "month"
	case ok && strings.Contains(strings.Fields(text)[0], "."): // dates with dots never put the month first
		d.order = dayFirst
		d.learned = "day"
	}
}

var ErrAmbiguous = Needs("dates", "is ambiguous: choose whether the day or the month comes first")

// ErrOtherZone is the error for an abbreviation that the zone does not have. The time that comes with it has the text's date,
// clock and abbreviation, but not its offset.
var ErrOtherZone = Needs("timezone", "choose that zone by its name, such as Europe/Berlin")

// Read parses a date, with or without a time of day. The result is in the given zone, unless the text names another.
func (d *Dates) Read(text string, zone *time.Location) (time.Time, error) {
	// Spreadsheets store a date as a number of days, with the time of day as its fraction. Five digits cover 1927 to 2173.
	if days, err := strconv.ParseFloat(text, 64); err == nil && days >= 10_000 && days < 100_000 {
		seconds := math.Round((days - math.Floor(days)) * 86_400)
		in := func(zone *time.Location) time.Time {
			return time.Date(1899, 12, 30+d.day0+int(days), 0, 0, int(seconds), 0, zone)
		}
		return notBefore(in(zone), in(time.UTC)), nil
	}

	plain := strings.ToUpper(norm.NFKC.String(text[:min(len(text), maxDate)]))
	plain = strings.TrimSuffix(strings.Replace(weekday.ReplaceAllString(plain, ""), " AT ", " ", 1), " UHR")

	plain = withEnglishMonth(plain)

	forms, ambiguous := d.formsOf(plain)
	if ambiguous {
		return time.Time{}, fmt.Errorf("the date %s %w", Quote(text), ErrAmbiguous)
	}

	day := plain
	clocks := []string{""}
	if at := clockStart.FindStringIndex(plain); at != nil {
		day = plain[:at[0]]
		clocks = clockForms
	}
	fitsDay := func(form string) bool {
		_, err := time.Parse(form, day)
		return err == nil
	}
	if i := slices.IndexFunc(forms, fitsDay); i >= 0 {
		for _, clock := range clocks {
			t, err := time.ParseInLocation(forms[i]+clock, plain, zone)
			if err != nil {
				continue
			}
			if !strings.HasSuffix(clock, "MST") {
				written, _ := time.Parse(forms[i]+clock, plain) // it has just been parsed
				return notBefore(t, written), nil
			}
			if name, _ := t.Zone(); hasUnknownAbbreviation(t, zone) {
				return t, fmt.Errorf("%s is in the time zone %s: %w", Quote(text), name, ErrOtherZone)
			}
			return t, nil
		}
	}
	return time.Time{}, fmt.Errorf("%s is not a date, such as 2029-11-30 18:05", Quote(text))
}

// notBefore moves t forward if its clock shows an earlier time than that of written. Package time may choose such a time for one that
// daylight saving skips, which puts a date without a midnight on the day before.
func notBefore(t, written time.Time) time.Time {
	clock := func(t time.Time) time.Time {
		return time.Date(t.Year(), t.Month(), t.Day(), t.Hour(), t.Minute(), t.Second(), 0, time.UTC)
	}
	return t.Add(max(clock(written).Sub(clock(t)), 0))
}

var (
	// namedMonth matches the beginning of 3. MAI 2030, 1ER JUIL. 2030, 3 DE MAYO DE 2030 and 3-MAI-30.
	namedMonth = regexp.MustCompile(`^(\d\d?)(?:\.|ER|ST|ND|RD|TH)?[ -](?:DE )?(\pL{3,})\.?,?[ -](?:DE )?(\d\d)`)
	months     = [12]map[string]bool{
		WordSet("jan, january, Januar, Jänner, janv, janvier, ene, enero"), WordSet("feb, february, Februar, févr, février, febrero"),
		WordSet("mar, march, Mrz, März, mars, marzo"), WordSet("apr, april, avr, avril, abr, abril"), WordSet("may, Mai, mayo"),
		WordSet("jun, june, Juni, juin, junio"), WordSet("jul, july, Juli, juil, juillet, julio"), WordSet("aug, august, août, ago, agosto"),
		WordSet("sep, sept, september, septembre, septiembre"), WordSet("oct, october, Okt, Oktober, octobre, octubre"),
		WordSet("nov, november, novembre, noviembre"), WordSet("dec, december, Dez, Dezember, décembre, dic, diciembre"),
	}
)

func withEnglishMonth(text string) string {
	found := namedMonth.FindStringSubmatch(text)
	if found == nil {
		return text
	}
	for i, names := range months {
		if names[Word(found[2])] {
			return found[1] + " " + time.Month(i + 1).String()[:3] + " " + found[3] + text[len(found[0]):]
		}
	}
	return text
}

// formsOf returns the layouts that a date may have. ambiguous is true if the order of day and month matters and is unknown.
func (d *Dates) formsOf(text string) (forms []string, ambiguous bool) {
	first, second, ok := threeNumbers(text)
	if !ok {
		return dateForms, false
	}
	order := d.order
	if order == dayUnknown {
		switch {
		case second > 12:
			order = monthFirst
		case first > 12, first == second:
			order = dayFirst
		default:
			return nil, true
		}
	}
	separator := string(text[strings.IndexAny(text, "./-")])
	form := "2" + separator + "1" + separator
	if order == monthFirst {
		form = "1" + separator + "2" + separator
	}
	return []string{form + "2006", form + "06"}, false
}

// hasUnknownAbbreviation reports whether t was parsed from an abbreviation such as CET that zone does not know. Package time then
// gives t a location of its own with offset 0, which is right only for UTC and GMT.
func hasUnknownAbbreviation(t time.Time, zone *time.Location) bool {
	name, _ := t.Zone()
	isUniversal := name == "UTC" || name == "GMT"
	return t.Location() != zone && !isUniversal
}

const maxDate = 80

var (
	clockStart = regexp.MustCompile(`(T| |, )\d\d?:`)
	weekday    = regexp.MustCompile(`^(MON|TUES?|WED(NES)?|THU(RS)?|FRI|SAT(UR)?|SUN)(DAY)?,? `)
)

// WithClock joins a date and a time of day from two columns. A workbook has a time of day as a time on its day 0.
func WithClock(date, clock string) string {
	if day, rest, _ := strings.Cut(clock, " "); day == "1899-12-30" || day == "1904-01-01" {
		clock = rest
	}
	if date == "" || clock == "" || strings.Contains(date, ":") {
		return date
	}
	return date + " " + clock
}

// threeNumbers returns the first two numbers of a date such as 30.11.2029 or 11/30/29.
func threeNumbers(text string) (a, b int, ok bool) {
	if i := strings.IndexAny(text, " ,"); i >= 0 {
		text = text[:i]
	}
	fields := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune("./-", r) })
	if len(fields) != 3 || len(fields[0]) > 2 || len(fields[1]) > 2 {
		return 0, 0, false
	}
	a, errA := strconv.Atoi(fields[0])
	b, errB := strconv.Atoi(fields[1])
	_, errC := strconv.Atoi(fields[2])
	return a, b, errA == nil && errB == nil && errC == nil
}
