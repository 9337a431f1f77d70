// Package testhook gives package enginetest access to an engine's internals. Package engine sets the functions, whose arguments
// are untyped because it imports this package.
//
// Only packages below engine can import it, so no application can open an engine that forgets what it sold.
package testhook

import (
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/jobs"
)

var (
	// InMemory makes an *engine.Config keep its logs only in memory.
	InMemory func(config any)
	// Tune gives an *engine.Config the settings that only tests change.
	Tune func(config any, t raftfsm.Tuning)
	// Jobs takes an *engine.Engine.
	Jobs func(engine any) *jobs.Scheduler
	// Groups returns all replicas of all groups of an *engine.Engine.
	Groups func(engine any) []Group
)

type Group interface {
	Check() error
	Snapshot() error
}
