// Package command encodes and decodes the entries of a Raft group's log. The commands themselves belong to the state machines that
// apply them: see package shard/opcode.
//
// An entry consists of a head, commands and a checksum. To write one, call Begin, Encode for each command, then End. Reader decodes
// the commands, and allocates nothing for the frequent ones. testdata has a golden file for each op, the number that identifies a
// type of command.
//
// An entry may also carry a vector clock, by which a continuous backup orders the entries of different groups: see vector.go.
//
// Begin reading at Encode in command.go.
package command
