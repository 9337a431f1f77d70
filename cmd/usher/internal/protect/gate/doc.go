// Package gate is a generated copy of transport/client/gate. Read and change the code there.
//
// That package belongs to the client's module. Importing it would need a replace directive in go.mod, which `go install` refuses and
// the modules of embedders ignore.
package gate

//go:generate go test -run ^TestCopyIsCurrent$ -update .
