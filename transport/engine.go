package transport

import (
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/engineapi"
	"github.com/usherhq/usher/transport/internal/backend"
)

// Engine lists the engine's methods that every Server needs. [engine.Engine] says what they do and return. They are
// called from many goroutines at once.
//
// No method will be added here, because that would break applications that implement Engine. Newer routes need further
// methods of [engine.Engine]. The Server has these routes if its engine has the methods. Engines made by [View] have
// all.
//
// An Engine may wrap another one, for example for tracing. [New] then needs the [engine.Engine] behind the wrapper, for its API keys.
// It searches the wrapper's fields. If that fails, it calls the wrapper's method Stale once, to see which engine the call reaches. If
// neither finds an engine, or if there are several, the wrapper must have the method Access() *access.Access to say whose keys count.
//
// A newer method is called on the outermost wrapper if the wrapper has it, and otherwise directly on the engine behind it.
type Engine = engineapi.Engine

// View creates an [Engine] from an [engine.Engine].
func View(e *engine.Engine) Engine { return backend.View(e) }

// Watcher signals that an event has changed. The Server then reads the changes.
type Watcher = engineapi.Watcher

// HeatViewer is a client that is viewing an event; see [engine.HeatViewer]. It is used by one goroutine at a time.
type HeatViewer = engineapi.HeatViewer

// HeatFrames gives the heat of an event, frame by frame; see [engine.HeatFrames]. It is used by one goroutine at a
// time.
type HeatFrames = engineapi.HeatFrames

// Line is a waiting room as this replica has it; see [engine.Line]. Values for the same waiting room must be equal. It
// is called from many goroutines at once.
type Line = engineapi.Line

// LineView is a waiting room at one moment.
type LineView = engineapi.LineView
