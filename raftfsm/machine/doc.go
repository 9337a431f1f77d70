// Package machine has the state machines that apply a group's log. FSM connects raft to them: it decodes entries and hands each
// command to the group's Machine, which decides. Seats wraps the state machine of a shard group (package shard/group),
// and Directory that of group 0 (package directory).
//
// A panic halts the FSM (panic.go). It resumes (resume.go) with a replay of the log that skips the command (replay.go).
// Ended events are evicted from memory to an archive on disk (archive.go).
//
// Begin reading at FSM in fsm.go and at Machine in machine.go.
package machine
