// Package bookinglist imports other systems' bookings from spreadsheets: CSV in any common encoding, XLSX and ODS.
// docs/reference/booking-files.md lists the supported columns.
package bookinglist
