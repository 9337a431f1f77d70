// Package machine has the state machines that apply a group's log. FSM connects raft to them: it decodes entries and passes each
// command to the group's Machine, which decides. Seats wraps the state machine of a shard group (package shard/group),
// and Directory that of group 0 (package directory).
//
// Begin reading at FSM in fsm.go and at Machine in machine.go.
package machine
