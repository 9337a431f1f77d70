// Package failover replaces a lost leader sooner than Raft's own timeouts do. Those are long, so that a slow disk does not start
// an election, and randomized, so that candidates do not split the vote. A Watcher asks instead of waiting:
//
//  1. A follower withholds its vote for a short time, the vote hold, after each message from its leader. If it has heard
//     nothing for that long, it calls the leader's node. The call needs no disk, and does not pass through Raft's main loop.
//  2. It gives up on the leader if the node refuses connections, as after a crash, or says that it no longer leads. It
//     also does so if there is no response until the silence has lasted Raft's timeout, by when a leader that
//     a majority cannot hear steps down anyway.
//  3. It polls the other voters. If a majority has given up, the voter with the most advanced log stands for election.
//
// A leader is replaced this way at most once. If anything is unclear, nobody stands, and Raft's timeouts decide.
//
// Nothing here is needed for safety, so every sign may be wrong. Raft keeps the log safe in any election, and raftnet.Transport
// withholds votes while a leader lease may be valid.
//
// Begin reading at Watcher.Run.
package failover
