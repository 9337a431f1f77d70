// Package commands holds the commands that call a running server. A command is a struct of flags with a method Run, in a file that
// is named after it: usher event create is in event_create.go. resale.go is a short example, and package client makes the calls.
//
//   - Setting up a sale: chart, event, stock, venue and verify-draw.
//   - The box office: holds, bookings, till, resale, waitlist, report, feed and erase.
//   - The doors: tickets and checkin.
//   - Operations: audit, cluster, doctor, hooks, key, session and payments. These call the operations listener.
//
// The commands that run a server or work on its files are in package main.
package commands
