// Package bookinglist reads other systems' bookings from spreadsheets: CSV in any common encoding, XLSX and ODS.
// docs/reference/files.md#bookings lists the supported columns.
//
// [Read] does not guess. If a column or a value could change which seats are booked, for which event, for how much, or whether an
// order is valid, and Read does not understand it, the error is an [UnclearError]. The mappings in [Options] answer its
// questions.
//
// The col constants are fields, the meanings that a column can have. An order is all lines with one order number. Start reading
// at read.go, which walks the lines. money.go then settles the amounts, which takes all lines of an order.
package bookinglist
