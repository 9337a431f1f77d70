package queue

import (
	"math"
	"testing"
	"time"

	"github.com/usherhq/usher/waitroom"
)

func TestETA(t *testing.T) {
	line := estimateInput{Position: 600, Waiting: 1000, Possible: 1000, Admitted: 600, Measured: time.Minute, PerMin: 6000, Turnover: 6000}
	with := func(change func(*estimateInput)) estimateInput {
		f := line
		change(&f)
		return f
	}
	for name, c := range map[string]struct {
		f         estimateInput
		low, high int
	}{
		"as measured":         {line, 54, 71}, // 600 tickets at 10 a second
		"next":                {with(func(f *estimateInput) { f.Position = 1 }), 0, 6},
		"half is passed over": {with(func(f *estimateInput) { f.Possible = 500 }), 27, 38},
		"measured for a moment": {with(func(f *estimateInput) {
			f.Admitted = 100
			f.Measured = 10 * time.Second
		}), 45, 105},
		"not measured yet": {with(func(f *estimateInput) {
			f.Admitted = 40
			f.Measured = 4 * time.Second
		}), 4, 24},
		"nobody was admitted": {with(func(f *estimateInput) {
			f.Admitted = 0
			f.Turnover = 600
		}), 45, 105},
		"as many as are free come at the pace": {with(func(f *estimateInput) {
			f.Admitted = 0
			f.Turnover = 60
			f.Free = 100
			f.Position = 160
		}), 45, 107},
		"before it opens": {with(func(f *estimateInput) { f.Base = 90 * time.Second }), 144, 161},
	} {
		if got := c.f.eta(); got == nil || *got != (Span{Low: c.low, High: c.high}) {
			t.Errorf("%s: %v, want %d…%d", name, got, c.low, c.high)
		}
	}
	if got := with(func(f *estimateInput) { f.Possible = 0 }); got.eta() != nil {
		t.Errorf("nothing is left: %v", got.eta())
	}
	if got := with(func(f *estimateInput) {
		f.Admitted = 0
		f.PerMin = 0
	}); got.eta() != nil {
		t.Errorf("nobody is admitted: %v", got.eta())
	}
}

// TestETAContention: tickets that give up shorten the wait. The result matches a simulation of the
// line in small steps.
func TestETAContention(t *testing.T) {
	for _, gaveUp := range []int{1, 60, 600, 6000} {
		f := estimateInput{Position: 9000, Waiting: 20_000, Possible: 20_000, Near: 10_000, Admitted: 600, GaveUp: gaveUp, Measured: time.Minute}
		left := 9000.0
		seconds := 0.0
		g := float64(gaveUp) / 60 / 10_000
		for ; left > 0; seconds += 0.01 {
			left -= (10 + g*left) * 0.01
		}
		want := Span{Low: int(math.Floor(0.9 * seconds)), High: int(math.Ceil(1.1*seconds + 5))}
		if got := f.eta(); got == nil || max(got.Low-want.Low, want.Low-got.Low, got.High-want.High, want.High-got.High) > 1 {
			t.Errorf("%d give up in a minute: %v, the line takes %v", gaveUp, got, want)
		}
	}
}

func TestETAOfTicket(t *testing.T) {
	s := TicketView{
		Ticket: waitroom.TicketInfo{State: waitroom.Waiting, Position: 601, Possible: true},
		Room: waitroom.RoomInfo{
			Waiting: 1000, Possible: 1000, AdmittedMinute: 600, WindowMS: 60_000, Pace: 600, Phase: waitroom.Opened, InShop: 1000, Active: 1000, Over: 600,
			Config: waitroom.Config{MaxActive: 1000, Session: 60_000, OpensAt: 90_000},
		},
		Now: 60_000,
	}
	if got := Estimate(&s); got == nil || *got != (Span{Low: 54, High: 72}) {
		t.Errorf("in line: %v", got)
	}
	for _, state := range []waitroom.State{waitroom.Paused, waitroom.Closed} {
		stopped := s
		stopped.Room.State = state
		if Estimate(&stopped) != nil {
			t.Errorf("state %d: %v", state, Estimate(&stopped))
		}
	}
	gone := s
	gone.Ticket.Possible = false
	if Estimate(&gone) != nil {
		t.Error("nothing is left, and there is an estimate")
	}
	in := s
	in.Ticket.State = waitroom.InShop
	if Estimate(&in) != nil {
		t.Error("who is in the shop waits")
	}
	lobby := s
	lobby.Ticket.State = waitroom.InLobby
	lobby.Ticket.Position = 0
	lobby.Room.Phase = waitroom.Before
	lobby.Room.InLobby = 601
	lobby.Room.AdmittedMinute = 0
	lobby.Room.WindowMS = 0
	lobby.Room.InShop = 0
	lobby.Room.Active = 0
	lobby.Room.Waiting = 0
	if got := Estimate(&lobby); got == nil || *got != (Span{Low: 30, High: 136}) {
		t.Errorf("lobby: %v, want 30 s until it opens and up to 90 s more", got)
	}
}

func TestETAOfStandaloneRoom(t *testing.T) {
	for name, c := range map[string]struct {
		size, inside, waiting, over, admitted uint32
		perMinute                             int
		wait                                  Span // of the last in line
	}{
		"empty":                {size: 1000, perMinute: 600},
		"quiet, then a burst":  {size: 1000, inside: 20, over: 500, admitted: 3, waiting: 100, perMinute: 600, wait: Span{Low: 7, High: 30}},
		"filling":              {size: 1200, inside: 600, admitted: 600, waiting: 720, perMinute: 600, wait: Span{Low: 90, High: 195}},
		"just filled":          {size: 600, inside: 600, admitted: 600, waiting: 600, perMinute: 60, wait: Span{Low: 450, High: 915}},
		"one place":            {size: 1, inside: 1, waiting: 1, wait: Span{Low: 450, High: 915}},
		"visitors come and go": {size: 1000, inside: 1000, over: 500, admitted: 300, waiting: 300, perMinute: 300, wait: Span{Low: 54, High: 71}},
	} {
		info := waitroom.RoomInfo{
			Config: waitroom.Config{Standalone: true, MaxActive: c.size, Session: time.Hour.Milliseconds()},
			Phase:  waitroom.Opened, Pace: 600, WindowMS: 60_000,
			InShop: c.inside, Active: c.inside, Waiting: c.waiting, Possible: c.waiting, Over: uint64(c.over), AdmittedMinute: c.admitted,
		}
		perMinute := PerMinute(&info)
		wait := LongestWait(&info)
		if perMinute != c.perMinute || c.waiting > 0 && *wait != c.wait {
			t.Errorf("%s: %d a minute and a wait of %v, want %d and %v", name, perMinute, wait, c.perMinute, c.wait)
		}
	}
}

// Each room has 1,000 places and sessions of ten minutes, and the ticket is the last of 30,000.
func TestNoWaitIsShownUntilItIsMeasured(t *testing.T) {
	for name, c := range map[string]struct {
		window                 time.Duration
		inside, admitted, over uint32
		perMinute              int // 0: unknown
	}{
		"just opened":                       {window: time.Second, inside: 100, admitted: 100},
		"just filled":                       {window: 10 * time.Second, inside: 1000, admitted: 1000},
		"the first have left":               {window: 20 * time.Second, inside: 1000, admitted: 1020, over: 20},
		"many have left the lobby":          {window: 20 * time.Second, inside: 1000, admitted: 1020, over: 5000},
		"few have left after a minute":      {window: time.Minute, inside: 1000, admitted: 80, over: 80},
		"a rush after a quiet hour":         {window: time.Minute, inside: 200, admitted: 100, over: 5000},
		"the rush is still inside":          {window: time.Minute, inside: 1000, admitted: 5, over: 5000},
		"half of the places have changed":   {window: 15 * time.Second, inside: 1000, admitted: 1500, over: 500, perMinute: 6000},
		"buyers come and go":                {window: time.Minute, inside: 1000, admitted: 300, over: 5000, perMinute: 300},
		"the pace keeps the shop half full": {window: time.Minute, inside: 500, admitted: 5900, over: 50_000, perMinute: 5900},
	} {
		for _, standalone := range []bool{false, true} {
			view := TicketView{
				Ticket: waitroom.TicketInfo{State: waitroom.Waiting, Position: 30_000, Possible: true},
				Room: waitroom.RoomInfo{
					Config: waitroom.Config{Standalone: standalone, MaxActive: 1000, Session: 600_000, FirstUse: 120_000},
					Phase:  waitroom.Opened, Pace: 6000, WindowMS: c.window.Milliseconds(), Waiting: 30_000, Possible: 30_000,
					InShop: c.inside, Active: c.inside, AdmittedMinute: c.admitted, Over: uint64(c.over),
				},
			}
			doc := newDocument(&view.Room, 0)
			wait := Estimate(&view)
			isKnown := c.perMinute > 0
			if (wait != nil) != isKnown || (doc.Pace.Wait(30_000, 0) != nil) != isKnown || doc.RatePerMinute != c.perMinute {
				t.Errorf("%s, standalone %v: a wait of %v at %d a minute, want %d a minute", name, standalone, wait, doc.RatePerMinute, c.perMinute)
			}
		}
	}
}

func TestAdmissionsAboveAShareTakeNoFreePlace(t *testing.T) {
	info := waitroom.RoomInfo{Config: waitroom.Config{MaxActive: 100, Session: 60_000}, Phase: waitroom.Opened, Pace: 600, InShop: 100, Active: 60, Waiting: 30}
	if in := inputOf(&info); in.Free != 40 || !in.AllFit {
		t.Errorf("%+v", in)
	}
}
