// Package forward sends commands to the node that leads their group, in one hop, and returns their results.
//
// Forwarder.Propose packs the commands of many callers into batches. There is a lane for each node and group. On the leader, ReadBatch
// decodes a batch, and Batch.Answer proposes its commands together. Forwarder.ReadIndex asks a leader for the index of its group; many
// readers share one request.
//
// Begin reading at Forwarder. The formats are in batch.go and result.go.
package forward
