// Package mirror keeps copies of a node's public state in a gateway's memory, so that many readers cost the nodes little. The
// mirrors have the engine's methods for reading, so a gateway runs the same routes and websocket code as a node.
//
// [Seats] has the seats, settings and heat (how contested each seat is) of published events. It loads an event when that is first
// read, and follows it with one long poll. A [BackendSource] serves those polls from an engine or from another mirror, so
// gateways can form a chain. Start with protocol.go, then follow.go.
//
// [Rooms] has the waiting rooms, and reads from a [RoomSource].
package mirror
