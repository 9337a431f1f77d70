package propose

import (
	"testing"
	"time"
)

// look calls w.Look n times. It returns each advice other than DoNothing, by the number of the call.
func look(w *Watchdog, n int, leads bool, p *Progress, each func()) map[int]Advice {
	out := make(map[int]Advice)
	for i := 1; i <= n; i++ {
		if each != nil {
			each()
		}
		if a := w.Advise(leads, *p); a != DoNothing {
			out[i] = a
		}
	}
	return out
}

func newWatchdog() *Watchdog { return &Watchdog{Limit: 20 * time.Second, Step: time.Second} }

func TestWatchdogEndsALeaderThatHangs(t *testing.T) {
	t.Parallel()
	var p Progress
	w := newWatchdog()
	p.InFlight++
	if got := look(w, 40, true, &p, nil); len(got) < 2 || got[20] != GiveLeadAway || got[30] != EndNode || got[29] != DoNothing {
		t.Errorf("advised %v", got)
	}
	if got := look(w, 1, false, &p, nil); len(got) != 0 || w.Stuck != 0 {
		t.Errorf("it leads no more: advised %v", got)
	}
}

func TestWatchdogEndsALeaderThatCannotTransfer(t *testing.T) {
	t.Parallel()
	p := Progress{InFlight: 1}
	w := newWatchdog()
	look(w, 20, true, &p, nil)
	w.TransferFailed()
	if got := w.Advise(true, p); got != EndNode {
		t.Errorf("advised %v", got)
	}
}

// TestWatchdogEndsALeaderThatRefuses tests a leader whose raft refuses every entry at once.
func TestWatchdogEndsALeaderThatRefuses(t *testing.T) {
	t.Parallel()
	var p Progress
	got := look(newWatchdog(), 30, true, &p, func() { p.Refused++ })
	if got[20] != GiveLeadAway || got[30] != EndNode {
		t.Errorf("advised %v", got)
	}
}

func TestWatchdogLeavesOthersAlone(t *testing.T) {
	t.Parallel()
	for name, each := range map[string]func(p *Progress){
		"idle, or deposed": func(*Progress) {},
		"busy":             func(p *Progress) { p.Done++; p.Refused++ },
	} {
		var p Progress
		if got := look(newWatchdog(), 100, true, &p, func() { each(&p) }); len(got) != 0 {
			t.Errorf("%s: advised %v", name, got)
		}
	}
	var p Progress
	w := newWatchdog()
	p.InFlight++
	if got := look(w, 19, true, &p, nil); len(got) != 0 {
		t.Errorf("advised %v", got)
	}
	p.Done++
	if got := look(w, 20, true, &p, nil); len(got) != 0 {
		t.Errorf("one was committed in between: advised %v", got)
	}
}
