package backend

import "github.com/usherhq/usher/transport/engineapi"

// The interfaces of an engine. They are frozen, so newer methods go into [Optional].
type (
	Engine     = engineapi.Engine
	Reader     = engineapi.Reader
	Watcher    = engineapi.Watcher
	HeatViewer = engineapi.HeatViewer
	HeatFrames = engineapi.HeatFrames
	Line       = engineapi.Line
	LineView   = engineapi.LineView
)
