// Package machine has the state machines that apply Raft logs. A cluster has several logs, and each log with its state is called a
// group. Group 0, the directory, holds the cluster's metadata. Every other group is a shard group, which holds some of the events.
//
// FSM connects raft to a group's state: it decodes entries and hands each command to the group's Machine, which decides. Seats is
// the Machine of a shard group (package shard/group), and Directory is the Machine of group 0 (package directory).
//
// A panic halts the FSM (panic.go). If an operator skips the command that panicked, the FSM resumes (resume.go) by replaying the log
// without that command (replay.go). Ended events are evicted from memory to an archive on disk (archive.go).
//
// Begin reading at FSM in fsm.go and at Machine in machine.go.
package machine
