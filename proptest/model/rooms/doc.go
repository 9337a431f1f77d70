// Package rooms compares waiting rooms with a model of them.
//
// [Model] describes what a waiting room must do. It has a list of queue tickets, and the times of recent admissions. Each ticket waits
// in a lane, the general one or a priority tier's, and the lanes are served one admission at a time. The model makes its own draw, the
// lottery that orders the people who came before the opening.
//
// A [Run] has real waiting rooms, a replica that crashes at other times, and the model. A separate watcher checks without a model that
// nobody is admitted too early, and that the limits on admissions are kept.
//
// [Stock] stands in for the seats. It records each offer, the hold that a room makes on admission for a buyer who has requested seats.
// The rooms must make the same offers as the model, in the same order.
//
//	TestRoomsAgainstModel, TestRoomsFromSeeds, FuzzRooms
//
// Begin with run.go.
package rooms
