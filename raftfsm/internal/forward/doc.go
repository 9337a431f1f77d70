// Package forward sends commands to the leader of their group, in one hop, and returns their results.
//
// Forwarder.Propose packs the commands of many callers into batches, with a queue, called a lane, for each destination node and
// group. On the leader, ReadBatch decodes a batch, and Batch.Answer proposes its commands together. Forwarder.ReadIndex asks a
// leader for the index that a replica must reach before it serves a read.
//
// Begin reading at Forwarder.
package forward
