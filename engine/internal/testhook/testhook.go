// Package testhook gives package enginetest the access to an engine that no application has. Package engine sets the
// functions; their arguments are untyped because it imports this package.
//
// Only packages below engine can import this one. So no flag, and no Config without a directory, opens an engine that
// forgets what it sold.
package testhook

import (
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/jobs"
)

var (
	// InMemory makes an *engine.Config open an engine that keeps its logs only in memory.
	InMemory func(config any)
	// Tune gives an *engine.Config the settings that only tests change.
	Tune func(config any, t raftfsm.Tuning)
	// Jobs returns the scheduler of an *engine.Engine's background work.
	Jobs func(engine any) *jobs.Scheduler
	// Groups returns all replicas of all groups of an *engine.Engine.
	Groups func(engine any) []Group
)

// Group is a replica of a group.
type Group interface {
	Check() error
	Snapshot() error
}
