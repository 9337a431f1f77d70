//go:build race

package process

// Tests that run under the race detector start nodes that have it too.
func init() { buildFlags = []string{"-race"} }
