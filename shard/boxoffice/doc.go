// Package boxoffice is what a box office does with events, besides selling seats: it changes and cancels them, keeps prices and
// orders, moves bookings, serves waiting lists, resells tickets and checks them in. Package machine joins it to the seats of its
// group, so that one command can change both.
//
// Like package shard it is deterministic: no clock, goroutine, random source or I/O.
//
// # Shape
//
// An [Office] has a file for each event about which there is something to store. A file has a ledger for each kind of record.
// A ledger stores records by number, in pages that snapshots share, and keeps its own indexes. When an ended event leaves memory,
// its file follows it to the archive.
//
// A command is a type with two methods: Fields lists its fields for the log, and apply applies it. The table commands
// gives each kind its number.
//
// A group in which nobody has used any of this has an empty office, which is in no snapshot and no digest.
//
// Start reading at office.go and file.go, then at any command, such as [ChangeEvent].
package boxoffice
