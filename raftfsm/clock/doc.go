// Package clock keeps the time of a Raft group, by which holds expire. Clock reads the machine's clocks, and Logical turns them
// into the group's time. Keeper saves that time, and Load continues from it after a restart. Boot measures the age of a leader
// lease, even on a machine that slept.
//
// Begin reading at Clock and Logical.
package clock
