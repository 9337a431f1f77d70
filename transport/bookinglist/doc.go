// Package bookinglist reads bookings of other systems from spreadsheets as people have them: CSV in any usual encoding, XLSX
// and ODS. docs/reference/booking-files.md says which columns it understands.
package bookinglist
