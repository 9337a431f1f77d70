// Package mirror keeps copies of a node's public state in a gateway's memory. A gateway serves its clients from these mirrors, so that
// many readers cost the nodes little. The mirrors have the engine's methods for reading, so a gateway runs the same HTTP routes and
// websocket code as a node.
//
// [Seats] has the seats, the settings and the heat (how contested each seat is) of published events. It loads an event when that is first
// read, and then follows it with one long poll. At the other end, a [BackendSource] answers those polls from a node's engine or from
// another mirror, so gateways can form a chain. Start with protocol.go, then follow.go. Heat is in the heat*.go files.
//
// [Rooms] has the waiting rooms, and reads from a [RoomSource]. Start with rooms.go.
package mirror
