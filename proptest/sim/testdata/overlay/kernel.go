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
	rt.process, rt.enter, rt.setState, rt.setDrift = runtime.SimProcess, runtime.SimEnter, runtime.SimSetState, runtime.SimSetDrift
	rt.install = func(h hooks) {
		runtime.SimOnLock, runtime.SimOnPanic = h.onLock, h.onPanic
		net.SimDial, net.SimListen, syscall.SimFile = h.dial, h.listen, h.onFileCall
	}
}
