//go:build !linux

package testkit

func reserve() (addr string, free func(), err error) { return reserveLow() }
