// Package jobs runs an engine's background work, so that all of it stops on time, follows the engine's clock, and can be drained
// by a test.
//
// A [Runner] starts jobs, and cancels them together. [Runner.WhileLeading] gives each term of leadership a Runner of its own.
// There are two kinds of job:
//
//   - A periodic job ([Runner.Poll], [Runner.Every]) reads the replicated state and proposes what is due. It calls
//     nothing outside the cluster, so a test may run it synchronously.
//   - A task ([Runner.Go]) is a goroutine that may call a payment provider or a webhook. It must do its waiting through
//     the [Scheduler], which therefore knows when it is idle.
//
// All Runners of an engine share one Scheduler. A test may move the Scheduler's clock forward, and call [Scheduler.CatchUp]
// instead of waiting.
package jobs
