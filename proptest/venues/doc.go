// Package venues compares with a model who owns charts, drafts and series, what quotas allow, and what deletions leave behind.
//
// A [World] applies commands to two replicas of a directory and of one shard group. The second ones are now and then restored from
// their snapshots. Several organizers store and delete charts and drafts, and create, sell and delete events. Each creation and each deletion
// takes several steps, which other commands come between, and old commands arrive again at any time.
//
// Begin with world.go, then steps.go and drafts.go.
package venues
