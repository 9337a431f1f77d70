// Package browser has tests that use the page as a buyer does, in a real browser. Other tests
// compare the map that a crowd of clients sees with the server's. USHER_SHOTS names a directory for pictures of the page.
// The package exports nothing. Begin reading at browser_test.go.
package browser
