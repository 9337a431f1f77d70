// Package queue gives access to the waiting rooms. Each room belongs to a group, a set of events with one Raft log, and package waitroom
// keeps the room's state in that log. A queue ticket stands for one buyer's position in a room, and an admission is the buyer's
// permission to claim seats. This package sends commands to the logs and reads the results:
//
//   - Queues finds rooms by event or queue ticket, and adjusts their pace.
//   - Room.Join gives a buyer a position. Joins that arrive together share one command.
//   - Room.Token makes an admission token, and Room.Read verifies one.
//   - Estimate tells how long a ticket will wait.
//
// The package knows groups and events only by number. Start reading at room.go.
package queue
