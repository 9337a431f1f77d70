// Package released checks that a program which follows the manual of the newest release keeps working. The release's commands, flags
// and environment variables, response fields, websocket frames and metrics must all still be there, and the Go code that its manual
// shows must compile and pass its tests. Messages and help texts are not compared. Nodes, gateways and JavaScript clients of the two
// must also work together.
//
//	go test -tags slow ./proptest/product/released
package released
