// Package machine has the state machines that apply Raft logs. FSM decodes entries and hands each command to the group's Machine,
// which decides. Seats is the Machine of a shard group, which holds events, and Directory is that of group 0.
//
// A panic halts the FSM. If an operator skips the command that panicked, the FSM resumes by replaying the log without it. Ended
// events are evicted from memory to an archive on disk.
//
// Begin reading at FSM and Machine.
package machine
