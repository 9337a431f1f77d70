// Package mirror keeps copies of a node's public state in a gateway's memory. The mirrors have the engine's methods for reading,
// so the node's hubs and routes run on them.
//
// [Seats] has the seats, the settings and the heat of published events. It loads an event when that is first read, and then follows
// it with one long poll. A [BackendSource] serves those polls with the same methods, so its backend can be an engine or another
// mirror. Start with protocol.go, then follow.go. Heat is in the heat*.go files.
//
// [Rooms] has the waiting rooms, and reads from a [RoomSource]. Start with rooms.go.
package mirror
