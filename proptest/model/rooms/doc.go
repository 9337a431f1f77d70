// Package rooms compares waiting rooms with a model of them.
//
// [Model] describes what a waiting room must do. It has a list of tickets, lanes that are served one
// admission at a time, the times of recent admissions, and its own draw. A [Run] has real waiting rooms, a
// replica that crashes at other times, and the model. A separate watcher checks without a model that nobody is
// admitted too early, and not too many are. [Stock] stands in for the seats, and records each offer: the rooms
// must make the same ones as the model, in the same order.
//
//	TestRoomsAgainstModel, TestRoomsFromSeeds, FuzzRooms
//
// Begin with run.go.
package rooms
