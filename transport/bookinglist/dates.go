package bookinglist

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"
)

// dayOrder says how a file writes dates such as 03/04/2029.
type dayOrder int

const (
	dayUnknown dayOrder = iota
	dayFirst
	monthFirst
)

// dateForms are the unambiguous date formats.
var dateForms = []string{
	"2006-1-2", "2006/1/2", "2006.1.2", "20060102", "2 Jan 2006", "2 January 2006", "2. Jan 2006", "2. January 2006", "2-Jan-2006", "2-Jan-06", "Jan 2, 2006", "January 2, 2006",
}

// clockForms are what may follow a date.
var clockForms = func() []string {
	forms := []string{""}
	for _, before := range []string{" ", "T", ", "} {
		for _, clock := range []string{"15:04", "15:04:05", "3:04 PM", "3:04:05 PM", "3:04PM"} {
			for _, zone := range []string{"", "Z07:00", "Z0700", "Z07", " Z07:00", " Z0700", " MST"} {
				forms = append(forms, before+clock+zone)
			}
		}
	}
	return forms
}()

// readDate reads a date in the time zone. A date of three numbers, such as 03.04.2029, is read in the given order.
func readDate(text string, order dayOrder, zone *time.Location) (time.Time, error) {
	if days, err := strconv.ParseFloat(text, 64); err == nil && days >= 10_000 && days < 100_000 { // days since 1899-12-30, as spreadsheets store them
		seconds := math.Round((days - math.Floor(days)) * 86_400)
		return time.Date(1899, 12, 30+int(days), 0, 0, int(seconds), 0, zone), nil
	}
	plain, forms := strings.ToUpper(norm.NFKC.String(text)), dateForms
	if a, b, ok := threeNumbers(plain); ok {
		if order == dayUnknown && a <= 12 && b <= 12 && a != b {
			return time.Time{}, fmt.Errorf("the date %q is ambiguous: use --dates to say whether the day or the month comes first", text)
		}
		mark := string(plain[strings.IndexAny(plain, "./-")])
		form := "2" + mark + "1" + mark
		if order == monthFirst || order == dayUnknown && b > 12 {
			form = "1" + mark + "2" + mark
		}
		forms = []string{form + "2006", form + "06"}
	}
	for _, clock := range clockForms {
		for _, form := range forms {
			t, err := time.ParseInLocation(form+clock, plain, zone)
			if err != nil {
				continue
			}
			// Package time treats an abbreviation that the zone does not know as UTC.
			if name, _ := t.Zone(); strings.HasSuffix(clock, "MST") && t.Location() != zone && name != "UTC" && name != "GMT" {
				return time.Time{}, fmt.Errorf("%q is in the time zone %s: specify that zone with --timezone, e.g. Europe/Berlin", text, name)
			}
			return t, nil
		}
	}
	return time.Time{}, fmt.Errorf("%q is not a date, such as 2029-11-30 18:05", text)
}

// threeNumbers returns the first two numbers of a date such as 30.11.2029 or 11/30/29.
func threeNumbers(text string) (a, b int, ok bool) {
	if i := strings.IndexAny(text, " ,"); i >= 0 {
		text = text[:i]
	}
	parts := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune("./-", r) })
	if len(parts) != 3 || len(parts[0]) > 2 || len(parts[1]) > 2 {
		return 0, 0, false
	}
	a, errA := strconv.Atoi(parts[0])
	b, errB := strconv.Atoi(parts[1])
	_, errC := strconv.Atoi(parts[2])
	return a, b, errA == nil && errB == nil && errC == nil
}

// orderOf returns the day and month order of a column's dates, if any of them is unambiguous.
func orderOf(dates []string) (order dayOrder) {
	for _, text := range dates {
		a, b, ok := threeNumbers(text)
		switch {
		case ok && a > 12:
			return dayFirst
		case ok && b > 12:
			return monthFirst
		case ok && strings.Contains(strings.Fields(text)[0], "."): // dates with dots never put the month first
			return dayFirst
		}
	}
	return dayUnknown
}
