// Package command encodes and decodes the entries of a Raft group's log. The commands belong to the state machines that apply
// them: see package shard/opcode.
//
// To write an entry, call Begin, Encode for each command, then End. Reader decodes the commands, and allocates nothing for the
// frequent ones. testdata has a golden file for each op, the number of a type of command.
//
// Begin reading at Encode.
package command
