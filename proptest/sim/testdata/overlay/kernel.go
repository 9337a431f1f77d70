// The simulator adds this file to package kernel. It has all references to what the overlay adds to Go, so that the rest of the
// simulator compiles, and can be vetted, without the overlay.

package kernel

import (
	"net"
	"runtime"
	"syscall"
)

func init() {
	rt.run, rt.now = runtime.SimRun, runtime.SimNow
	rt.process = runtime.SimProcess
	rt.enter = runtime.SimEnter
	rt.setState = runtime.SimSetState
	rt.setDrift = runtime.SimSetDrift
	rt.install = func(h hooks) {
		runtime.SimOnLock, runtime.SimOnPanic = h.onLock, h.onPanic
		net.SimDial = h.dial
		net.SimListen = h.listen
		syscall.SimFile = h.onFileCall
	}
}
