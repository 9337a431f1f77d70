// Package forward sends commands to the node that leads their Raft group, in one hop, and returns their results. Any node accepts
// requests, but only a group's leader can append to its log.
//
// Forwarder.Propose packs the commands of many callers into batches. It keeps a queue, called a lane, for each destination node and
// group. On the leader, ReadBatch decodes a batch, and Batch.Answer proposes its commands together. Forwarder.ReadIndex asks a
// leader for the log index up to which a replica must catch up before it serves a read. Many readers share one such request.
//
// Begin reading at Forwarder. The formats are in batch.go and result.go.
package forward
