// Package queue gives access to the waiting rooms. Package waitroom keeps a room's state in its group's log. This package sends
// the commands and reads the results:
//
//   - Queues finds rooms by event or queue ticket, and adjusts their pace.
//   - Room.Join gives a buyer a position. Joins that arrive together share one command.
//   - Room.Token makes an admission token, and Room.Read verifies one.
//   - Estimate tells how long a ticket will wait.
//
// The package knows groups and events only by number. Start reading at room.go.
package queue
