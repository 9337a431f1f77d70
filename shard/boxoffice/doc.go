// Package boxoffice manages events beyond the sale of seats: it changes and cancels them, stores prices, vouchers and orders,
// moves bookings, serves waiting lists, resells tickets and checks them in.
//
// Each group has one [Office]. Package group joins it to the seats of package shard, so that one command can change both. Like
// package shard it is deterministic: no clock, goroutine, random source or I/O.
//
// # Shape
//
// An [Office] keeps a "file" for each event about which there is something to store. A file has a "ledger" for each kind of
// record: a table that stores records by number, in pages that snapshots share, with its own indexes. When an ended event is
// evicted, its file follows it to the archive.
//
// Commands are defined as package opcode describes. They have variable-length fields, so a new field can be added at the end.
//
// An office that was never used is left out of snapshots and of the digest.
//
// Start reading at office.go and file.go, then at any command, such as [ChangeEvent].
package boxoffice
