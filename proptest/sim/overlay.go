package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
)

// The overlay makes Go deterministic: scheduling, time, randomness, the network and the disk all follow from a seed. The
// functions named sim… and Sim… that the patches call are in testdata/overlay.

// patch changes a copy of a file of Go's standard library. The compiler reads the copies through -overlay.
// The package comment says what to do when a patch no longer applies.
type patch struct {
	file     string // below GOROOT/src
	in       string // the function, as declared up to its parameters; "" means the whole file
	old, new string // old is a regular expression that must match. In new, $0 is the match
}

func first(file, function, code string) patch {
	return patch{file, function, `\A.*\{\n`, "${0}" + code + "\n"}
}

func declare(file, code string) patch { return patch{file, "", `\z`, "\n" + code + "\n"} }

// fileCall lets the simulated disk see a system call and replace it. args is the source text of SimFile's arguments, and result
// that of what a replaced call returns.
func fileCall(function, args, result string) patch {
	return first(syscalls, function, fmt.Sprintf("if SimFile != nil { if replaced, err := SimFile(%s); replaced { return %s } }", args, result))
}

const syscalls = "syscall/zsyscall_linux_" + runtime.GOARCH + ".go"

// patches lists all changes to the standard library. The whole simulation runs in one bubble, as in testing/synctest, and a
// simulated process is a numbered set of its goroutines.
var patches = []patch{
	// One seeded run queue. Nothing is preempted, not even in a system call, except where a goroutine locks a mutex.
	first("runtime/proc.go", "runqput", "if gp.bubble != nil { simReady.add(gp); return }"),
	{"runtime/proc.go", "findRunnable", `\n\t// Poll network\.\n`, "\nif gp := simNext(); gp != nil { return gp, false, false }\n"},
	{"runtime/proc.go", "park_m", `\n\tif bubble != nil \{`, "$0 simBusy = false"},
	{"runtime/proc.go", "park_m", `execute\(gp, true\)`, "simBusy = simBusy || bubble != nil; $0"},
	{"runtime/proc.go", "goschedImpl", `if preempted && sched.gcwaiting`,
		"if gp.bubble != nil && !preempted { simBusy = false; simReady.add(gp) } else if gp.bubble == nil && preempted && sched.gcwaiting"},
	first("runtime/proc.go", "goexit0", "if gp.bubble != nil { simBusy = false }"),
	first("runtime/proc.go", "goyield_m", "if gp.bubble != nil { simBusy = false }"),
	first("runtime/proc.go", "retake", "if simOn { return 0 }"),
	{"runtime/debug.go", "NumCPU", `int\(numCPUStartup\)`, "1"},
	{"sync/mutex.go", "", `isync "internal/sync"`, `$0; "runtime"`},
	first("sync/mutex.go", "(m *Mutex) Lock", "runtime.SimLock()"),
	first("sync/mutex.go", "(m *Mutex) TryLock", "if m.mu.TryLock() { runtime.SimCountLocks(1); return true }"),
	first("sync/mutex.go", "(m *Mutex) Unlock", "runtime.SimCountLocks(-1)"),

	// Goroutines and timers belong to the process that made them. A panic, or a fault in mapped memory, ends only that process.
	{"runtime/runtime2.go", "", `\tbubble +\*synctestBubble`, "$0; simProc, simLocks int32"},
	{"runtime/proc.go", "newproc1", `newg.bubble = callergp.bubble`, "$0; newg.simProc, newg.simLocks, newg.paniconfault = callergp.simProc, 0, true"},
	{"runtime/time.go", "", `type timer struct \{`, "$0 simProc int32"},
	{"runtime/time.go", "newTimer", `t.isFake = true`, "$0; t.simProc = getg().simProc"},
	first("runtime/time.go", "(t *timer) unlockAndRun", "getg().simProc = t.simProc; if simProcs[t.simProc].state == simDead { t.period = 0 }"),
	{"runtime/panic.go", "gopanic", `preprintpanics\(&p\)`, "if gp.bubble != nil { SimOnPanic(p.arg) }; $0"},

	// Each process has its own clock. Time passes while goroutines wait for a mutex.
	{"runtime/time.go", "time_runtimeNow", `bubble\.now`, "simLocalNow()"},
	first("runtime/time.go", "timeSleep", "ns = simTrueWait(ns)"),
	first("runtime/time.go", "newTimer", "when, period = simTrueTimer(when, period)"),
	first("runtime/time.go", "resetTimer", "when, period = simTrueTimer(when, period)"),
	{"runtime/runtime2.go", "", `var isIdleInSynctest .*\n`, "$0 waitReasonSyncMutexLock: true, waitReasonSyncRWMutexLock: true, waitReasonSyncRWMutexRLock: true,\n"},
	first("runtime/sema.go", "internal_sync_nanotime", "if b := getg().bubble; b != nil { return b.now }"),

	// All randomness comes from the seed: math/rand, crypto/rand, maps, maphash, select, and the order of timers with one deadline.
	{"runtime/rand.go", "randinit", `globalRand.state.Init\(\*seed\)`, "globalRand.state.Init([32]byte{1})"},
	first("runtime/rand.go", "rand", "if getg() != getg().m.g0 { return SimRand() }"),
	{"runtime/select.go", "", `cheaprandn\(uint32\(norder \+ 1\)\)`, "uint32(SimRand() % uint64(norder+1))"},
	{"runtime/time.go", "", `t.rand = cheaprand\(\)`, "t.rand = uint32(SimRand())"},
	{"crypto/internal/sysrand/rand.go", "", `import \(`, `$0 "runtime"`},
	first("crypto/internal/sysrand/rand.go", "Read", "for i := range b { b[i] = byte(runtime.SimRand()) }; if true { return }"),

	// Nothing depends on the collector or on addresses: pools, finalizers, weak pointers, and maps with pointers as keys.
	{"runtime/mgc.go", "clearpools", `poolcleanup != nil`, "false"},
	first("runtime/mfinal.go", "SetFinalizer", "if simOn { return }"),
	first("runtime/mcleanup.go", "AddCleanup[T, S any]", "if simOn { return Cleanup{} }"),
	first("runtime/mheap.go", "internal_weak_runtime_registerWeakPointer", "simNumber(p)"),
	{"runtime/proc.go", "main", `mainStarted = true`, "$0; simInit()"},
	{"internal/runtime/maps/map.go", "", `typ\.Hasher\(`, "simHash(typ, "},
	{"internal/runtime/maps/runtime.go", "", `typ\.Hasher\(`, "simHash(typ, "},
	{"internal/runtime/maps/runtime_fast64.go", "", `hash = memHash64(AES|Fallback)\(.*`, "hash = simHash(typ, abi.NoEscape(unsafe.Pointer(&key)), m.seed)"},
	{"internal/runtime/maps/table.go", "", `typ\.Hasher\(`, "simHash(typ, "},

	// These only save time. A run is short, so page faults and growing stacks would take much of it.
	{"runtime/mem_linux.go", "sysMapOS", `setVMAName\(p, n, vmaName\)`, "$0; sysHugePageOS(v, n)"},
	{"runtime/stack.go", "", `var startingStackSize uint32 = fixedStack`, "var startingStackSize uint32 = 16 << 10"},
	{"runtime/runtime1.go", "", `debug.adaptivestackstart = 1`, "debug.gcshrinkstackoff = 1"},

	// The network. No socket is ever opened.
	declare("net/dial.go", "var SimDial func(context.Context, string) (Conn, error); var SimListen func(string) (Listener, error)"),
	first("net/dial.go", "(d *Dialer) DialContext", "if SimDial != nil { return SimDial(ctx, address) }"),
	first("net/dial.go", "(lc *ListenConfig) Listen", "if SimListen != nil { return SimListen(address) }"),
	first("net/sock_posix.go", "socket", `if SimDial != nil { panic("the simulator has no real sockets") }`),

	// The disk.
	declare(syscalls, "var SimFile func(op string, fd int, path string, off, n int64) (replaced bool, err error)"),
	fileCall("openat", `"open", dirfd, path, int64(flags), 0`, "-1, err"),
	fileCall("Mkdirat", `"mkdir", dirfd, path, 0, 0`, "err"),
	fileCall("unlinkat", `"unlink", dirfd, path, 0, 0`, "err"),
	fileCall("linkat", `"link", newdirfd, newpath, 0, 0`, "err"),
	fileCall("Renameat", `"unlink", olddirfd, oldpath, 0, 0`, "err"),
	fileCall("Renameat", `"unlink", newdirfd, newpath, 0, 0`, "err"),
	fileCall("write", `"write", fd, "", -1, int64(len(p))`, "0, err"),
	fileCall("pwrite", `"write", fd, "", offset, int64(len(p))`, "0, err"),
	fileCall("Ftruncate", `"truncate", fd, "", length, 0`, "err"),
	fileCall("Truncate", `"truncate", _AT_FDCWD, path, length, 0`, "err"),
	fileCall("Fallocate", `"allocate", fd, "", off, len`, "err"),
	fileCall("Fsync", `"sync", fd, "", 0, 0`, "err"),
	fileCall("Fdatasync", `"sync", fd, "", 0, 0`, "err"),
	fileCall("Flock", `"lock", fd, "", 0, 0`, "err"),
}

// overlay returns the files that replace those on disk in the build, by absolute path. src is Go's source directory, and dir that
// of this package.
func overlay(src, dir string) (map[string][]byte, error) {
	files := map[string][]byte{}
	added := map[string]string{ // with their sources in testdata/overlay
		filepath.Join(src, "runtime/sim.go"):                     "runtime.go",
		filepath.Join(src, "internal/runtime/maps/sim.go"):       "maps.go",
		filepath.Join(dir, "internal/kernel/overlay.go"):         "kernel.go",
		filepath.Join(dir, "internal/world/overlay.go"):          "world.go",
		filepath.Join(dir, "../../engine/enginetest/overlay.go"): "enginetest.go",
		filepath.Join(dir, "../../raftfsm/disk/overlay.go"):      "disk.go",
	}
	var err error
	for path, source := range added {
		files[path], err = os.ReadFile(filepath.Join(dir, "testdata/overlay", source))
		if err != nil {
			return nil, err
		}
	}
	for _, p := range patches {
		path := filepath.Join(src, p.file)
		if files[path] == nil {
			files[path], err = os.ReadFile(path)
			if err != nil {
				return nil, err
			}
		}
		files[path], err = p.apply(files[path])
		if err != nil {
			return nil, fmt.Errorf("%s is different in this release of Go: %w; see go doc ./proptest/sim", p.file, err)
		}
	}
	return files, nil
}

// apply returns the patched text. It relies on the layout that gofmt gives a function.
func (p patch) apply(text []byte) ([]byte, error) {
	from := 0
	to := len(text)
	if p.in != "" {
		from = bytes.Index(text, []byte("\nfunc "+p.in+"(")) + 1
		if from == 0 {
			return nil, fmt.Errorf("it has no function %s", p.in)
		}
		to = from + bytes.Index(text[from:], []byte("\n}\n")) + 1
	}
	old := regexp.MustCompile(p.old)
	if !old.Match(text[from:to]) {
		return nil, fmt.Errorf("%s has nothing that matches %#q", strings.TrimSpace("the code "+p.in), p.old)
	}
	return bytes.Join([][]byte{text[:from], old.ReplaceAll(text[from:to], []byte(p.new)), text[to:]}, nil), nil
}
