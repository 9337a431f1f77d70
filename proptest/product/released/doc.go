// Package released compares this source with the newest release, because what users have built on that release must keep
// working. Everything that the release has must still be there: commands, flags and environment variables; responses with their
// fields; websocket frames; metrics; and the exported names of Go packages. This source may have more of each. Messages and
// help texts are not compared. Nodes, gateways and JavaScript clients of the two must also work together.
//
//	go test -tags slow ./proptest/product/released
package released
