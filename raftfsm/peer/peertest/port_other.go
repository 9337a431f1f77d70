//go:build !linux

package peertest

func reserve() (addr string, free func(), err error) { return reserveLow() }
