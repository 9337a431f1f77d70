//go:build linux

package load

import (
	"bytes"
	"context"
	"net"
	"time"
)

// startRelay runs a TCP proxy until ctx ends. It delays each direction to simulate a network between zones, and needs no privileges.
func startRelay(ctx context.Context, target string, delay time.Duration) (addr string, _ error) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	context.AfterFunc(ctx, func() { ln.Close() })
	go func() {
		for {
			caller, err := ln.Accept()
			if err != nil {
				return
			}
			callee, err := net.Dial("tcp", target)
			if err != nil {
				caller.Close()
				continue
			}
			go copyLate(ctx, callee, caller, delay)
			go copyLate(ctx, caller, callee, delay)
		}
	}()
	return ln.Addr().String(), nil
}

// copyLate copies with a delay. It keeps reading while packets wait, because a real network has many packets in flight.
func copyLate(ctx context.Context, to, from net.Conn, delay time.Duration) {
	defer to.Close()
	ctx, stop := context.WithCancel(ctx)
	defer stop()

	alarm, err := newAlarm(ctx)
	if err != nil {
		return
	}
	for p := range readPackets(ctx, from, delay) {
		if alarm.sleepUntil(p.due) != nil {
			return
		}
		if _, err := to.Write(p.data); err != nil {
			return
		}
	}
}

type packet struct {
	data []byte
	due  time.Time
}

func readPackets(ctx context.Context, from net.Conn, delay time.Duration) <-chan packet {
	const maxUnderWay = 1024
	packets := make(chan packet, maxUnderWay)
	go func() {
		defer close(packets)
		buffer := make([]byte, connBuffer)
		for {
			n, err := from.Read(buffer)
			if err != nil {
				return
			}
			select {
			case packets <- packet{bytes.Clone(buffer[:n]), time.Now().Add(delay)}:
			case <-ctx.Done():
				return
			}
		}
	}()
	return packets
}
