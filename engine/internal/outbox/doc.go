// Package outbox tells shops about changes of bookings. Reader reads the feed of all groups, and
// Outbox delivers it to the receivers of webhooks. Waiters wakes the readers that wait for more.
//
// A group's feed lists its bookings in the order of their last change (shard/feed.go). For each
// receiver and group there is one delivery at a time, in the feed's order, on the node that leads
// the group. All deliveries to one receiver share its gate. While the receiver is down, only one of
// them tries at a time. This does not delay other receivers.
//
// A receiver's position is stored in the group's log, but not after every delivery. After a failover or a crash some
// messages are therefore sent again, and receivers recognize them by their ids. A new leader always continues from the
// position in the log. A message that is rejected permanently is dead-lettered in the log, until operators have it sent
// again.
//
// A hook that is no longer configured keeps its position in the logs. If it comes back, it
// continues from there, and the nodes need not get a new hook at the same moment. If a log has no
// room for another hook, the leader deletes those that it is not configured with.
//
// The webhooks of venues come from the directory (venues.go), and are delivered in the same way. A
// fanout for each group wakes only those that have work.
//
// Config.Message makes the message for a change. Start reading at outbox.go.
package outbox
