// Package rooms compares waiting rooms with a [Model] of them.
//
// A [Run] applies each command to real waiting rooms, to a replica that crashes at other times, and to the model, which makes its
// own draw. A nil *Model stands for a room that does not exist. A separate watcher checks, without a model, that nobody is
// admitted too early and that the limits on admissions are kept.
//
// [Stock] stands in for the seats. It records each offer, the hold that a room makes when it admits a buyer with a request. The
// rooms must make the same offers as the model, in the same order.
//
// Begin with run.go.
package rooms
