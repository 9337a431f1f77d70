// Package clock keeps the time of a Raft group, by which the holds on its seats expire. Clock reads the machine's clocks. Logical
// turns them into the group's time: milliseconds that never go back, whichever node leads. Keeper saves that time beside the log
// once a second, and Load continues from it after a restart. Boot measures how long ago something was, even on a machine that slept
// or was paused: how long a leader may serve from memory depends on it.
//
// Begin reading at Clock and Logical in clock.go.
package clock
