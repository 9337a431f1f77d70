//go:build !linux

package testkit

// reserve returns an address whose port no other test gets until free is called. Outside Linux, it picks a port below
// the range that the system assigns automatically.
func reserve() (addr string, free func(), err error) { return reserveLow() }
