// Package docs lints the documentation: links, diagrams, doc comments, and the tests, files and alerts that pages name.
// Any move or rename can fail these checks, so they have the build tag slow and run in the docs step of .ci/run:
//
//	go test -tags slow ./proptest/product/docs
//	go test -tags slow ./cmd/usher -run ManualNames    flags and metrics, which only that package can list
//
// After changing a Mermaid diagram, render it with go generate. That needs npm and Chromium.
package docs

//go:generate go test -tags slow -run ^TestDiagrams$ -update .
