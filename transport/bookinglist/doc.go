// Package bookinglist reads other systems' bookings from spreadsheets: CSV in any common encoding, XLSX and ODS.
// docs/reference/booking-files.md lists the supported columns.
//
// [Read] does not guess. If a column or a value could change which seats are booked, for which event, for how much, or
// whether an order is valid, and Read does not understand it, the error is an [UnclearError]. The mappings in [Options]
// answer its questions.
//
// columns.go has the headers of other systems. read.go walks the lines, and asks status.go, events.go, places.go,
// attendees.go and charge.go about each. For stays and journeys, stay_columns.go decides what the columns mean, stays.go
// finds the nights of a line, and bookings.go joins lines to bookings.
// money.go then settles the amounts, which takes all lines of an order, and
// ambiguous.go decides what an unclear column of amounts means.
package bookinglist
