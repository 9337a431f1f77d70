//go:build slow && !race

package browser

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/cdproto/tracing"
	"github.com/chromedp/chromedp"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/chance"
	"github.com/usherhq/usher/proptest/process"
)

// A screen is a device. A phone has fingers, a desktop a mouse.
type screen struct {
	name          string
	width, height int64
	density       float64 // device pixels in a CSS pixel
	phone         bool
}

var (
	desktopScreen = screen{"desktop", 1920, 1080, 1, false}
	laptopScreen  = screen{"laptop", 1440, 900, 2, false}
	phoneScreen   = screen{"phone", 390, 844, 3, true}
)

// pitches are the distances of seats, in CSS pixels, at which the map is dragged: sections from afar, the closest sections,
// small seats, names of rows, the most numbers of seats, and the closest zoom.
var pitches = []float64{0.1, 3.4, 6, 15, 22, 46}

// moves is the number of frames in a gesture.
const moves = 16

// ownSeat is the seat of the stands that the buyer chooses and looks at. It is the first of a pair, which the rivals leave alone.
const ownSeat = 20_000

// frameBudget is the main thread's time for a frame at 60 frames a second, milliseconds.
const frameBudget = 16

// TestBrowserFrames drags and zooms the stadium's map with real input while others buy, and logs how much work Chromium's main thread
// has in each frame, until the map is sharp again. The times depend on the machine, so they are only logged.
// USHER_FRAMES_CLAIMS is the number of the others' claims in a second.
func TestBrowserFrames(t *testing.T) {
	path := findBrowser(t)
	claims := chance.FromEnv(t, "USHER_FRAMES_CLAIMS", 50)
	s := openStadium(t, engine.Config{})
	others := &rivals{s: s, seats: s.seats().Seats}
	for _, sc := range []screen{desktopScreen, laptopScreen, phoneScreen} {
		t.Run(sc.name, func(t *testing.T) {
			p := newPage(t, path, s)
			p.emulate(sc)
			p.navigate("/")
			p.until(`seatMap.seats.known && !seatMap.frame`) // the map has finished loading
			trace := p.startTrace()
			stopBuying := others.buy(t, claims)
			var gestures []string
			measure := func(name string, gesture func()) {
				gestures = append(gestures, name)
				evaluate[bool](p, fmt.Sprintf(`console.timeStamp(%q) ?? true`, name))
				gesture()
				p.awaitStillMap()
				evaluate[bool](p, `console.timeStamp('') ?? true`)
			}
			measure("first flight to a seat", func() { evaluate[bool](p, fmt.Sprintf(`seatMap.showSeat(%d) ?? true`, ownSeat)) })
			p.clickSeat(ownSeat) // its mark is drawn in every frame
			for _, pitch := range pitches {
				p.lookAtSeats(pitch)
				measure(fmt.Sprintf("drag, seats %.1f px apart", evaluate[float64](p, `seatMap.view.pitch`)), func() { p.dragMap(sc) })
			}
			measure("zoom out, all the way", func() { p.zoomMap(sc, -1, `seatMap.view.scale <= seatMap.view.minScale`) })
			p.lookAtSeats(2)
			measure("zoom in, all the way", func() { p.zoomMap(sc, 1, `seatMap.view.scale >= seatMap.view.maxScale`) })
			stopBuying()
			p.until(fmt.Sprintf(`seatMap.seats.total[1] > 0 === %v`, claims > 0))
			t.Logf("others hold %d seats by now", evaluate[int](p, `seatMap.seats.total[1]`))

			frames := trace.frames(p)
			var all []float64
			for _, name := range gestures {
				if len(frames[name]) < 2 {
					t.Fatalf("%s: the trace has only %d frames", name, len(frames[name]))
				}
				t.Logf("%-28s %s", name, summary(frames[name]))
				all = append(all, frames[name]...)
			}
			t.Logf("%-28s %s", "all", summary(all))
		})
	}
}

func summary(ms []float64) string {
	slices.Sort(ms)
	at := func(share float64) float64 { return ms[int(math.Ceil(share*float64(len(ms))))-1] }
	within, _ := slices.BinarySearch(ms, frameBudget)
	return fmt.Sprintf("%4d frames: median %5.1f ms, p95 %5.1f ms, max %5.1f ms, %d over %d ms", len(ms), at(0.5), at(0.95), at(1), len(ms)-within, frameBudget)
}

// rivals are the other buyers. They hold pairs of seats all over the stadium, each pair once.
type rivals struct {
	s      *stadium
	seats  []process.SeatStatus
	claims int // made so far
}

// buy makes so many claims a second, until the returned function is called or all seats are taken.
func (r *rivals) buy(t *testing.T, perSecond int) (stop func()) {
	const stride = 7919 // a prime, so that it comes to every pair
	ctx, cancel := context.WithCancel(t.Context())
	var buying sync.WaitGroup
	buying.Go(func() {
		for ; perSecond > 0 && r.claims < len(r.seats)/2 && ctx.Err() == nil; r.claims++ {
			next := time.After(time.Second / time.Duration(perSecond))
			if i := 2 * (r.claims * stride % (len(r.seats) / 2)); i != ownSeat {
				body := reservationBody(r.s.event, fmt.Sprint("rival-", i), r.seats[i].SeatID, r.seats[i+1].SeatID)
				_, _, _ = r.s.call("POST", "/v1/reservations", "application/json", body) // a busy machine may refuse one; the test logs how many seats are held
			}
			<-next
		}
	})
	stop = func() { cancel(); buying.Wait() }
	t.Cleanup(stop)
	return stop
}

// command sends a command of Chromium's protocol.
func command[P, R any](p *browserPage, c cdp.Command[P, R], params P) {
	p.t.Helper()
	if _, err := chromedp.Call(p.ctx, c, params); err != nil {
		p.t.Fatal(err)
	}
}

func (p *browserPage) emulate(sc screen) {
	p.t.Helper()
	command(p, emulation.SetDeviceMetricsOverride, emulation.SetDeviceMetricsOverrideParams{Width: sc.width, Height: sc.height, DeviceScaleFactor: sc.density, Mobile: sc.phone})
	command(p, emulation.SetTouchEmulationEnabled, emulation.SetTouchEmulationEnabledParams{Enabled: sc.phone, MaxTouchPoints: 5})
}

// lookAtSeats puts a seat of the stands into the middle of the map, with its neighbours so many CSS pixels away.
func (p *browserPage) lookAtSeats(pitch float64) {
	p.t.Helper()
	evaluate[bool](p, fmt.Sprintf(`(({ view, chart } = seatMap) => {
		view.set(view.around(chart.x[%[1]d], chart.y[%[1]d], Math.max(view.fitScale(), %[2]v / 10)));
		seatMap.repaint();
	})() ?? true`, ownSeat, pitch))
	p.awaitStillMap()
}

// mapMiddle returns the middle of the map on the page, and half of its shorter side.
func (p *browserPage) mapMiddle() (x, y, reach float64) {
	p.t.Helper()
	at := evaluate[[3]float64](p, `((r) => [r.x + r.width / 2, r.y + r.height / 2, Math.min(r.width, r.height) / 2])(seatMap.host.getBoundingClientRect())`)
	return at[0], at[1], at[2]
}

// touch sends an event of fingers, each given by its x and y.
func (p *browserPage) touch(event input.DispatchTouchEventType, fingers ...[2]float64) {
	p.t.Helper()
	points := []*input.TouchPoint{}
	for i, f := range fingers {
		points = append(points, &input.TouchPoint{X: f[0], Y: f[1], ID: new(float64(i))})
	}
	command(p, input.DispatchTouchEvent, input.DispatchTouchEventParams{Type: event, TouchPoints: points})
}

// wheel turns the wheel down by so many pixels. modifiers are Chromium's bits: 2 is Ctrl.
func (p *browserPage) wheel(x, y, down float64, modifiers int64) {
	p.t.Helper()
	const sideways = 1e-9 // Chromium wants the field, and the library leaves out a 0
	command(p, input.DispatchMouseEvent, input.DispatchMouseEventParams{Type: input.DispatchMouseEventTypeMouseWheel, X: x, Y: y, DeltaX: sideways, DeltaY: down, Modifiers: modifiers})
}

// dragMap drags the map in a circle. Chromium answers each event when a frame has handled it.
func (p *browserPage) dragMap(sc screen) {
	p.t.Helper()
	x, y, reach := p.mapMiddle()
	send := func(k int, mouse input.DispatchMouseEventType, finger input.DispatchTouchEventType) {
		sin, cos := math.Sincos(2 * math.Pi * float64(k) / (moves + 2))
		at := [2]float64{x + 0.5*reach*cos, y + 0.5*reach*sin}
		switch {
		case !sc.phone:
			command(p, input.DispatchMouseEvent, input.DispatchMouseEventParams{Type: mouse, X: at[0], Y: at[1], Button: input.MouseButtonLeft, Buttons: 1, ClickCount: 1})
		case finger == input.DispatchTouchEventTypeTouchEnd:
			p.touch(finger)
		default:
			p.touch(finger, at)
		}
	}
	before := evaluate[float64](p, `seatMap.view.ty`)
	send(0, input.DispatchMouseEventTypeMousePressed, input.DispatchTouchEventTypeTouchStart)
	for k := range moves {
		send(k+1, input.DispatchMouseEventTypeMouseMoved, input.DispatchTouchEventTypeTouchMove)
	}
	send(moves, input.DispatchMouseEventTypeMouseReleased, input.DispatchTouchEventTypeTouchEnd)
	p.until(fmt.Sprintf(`seatMap.view.ty !== %v`, before))
}

// zoomMap turns the wheel, or pinches, until a condition is true. direction is 1 to zoom in, −1 to zoom out.
func (p *browserPage) zoomMap(sc screen, direction float64, done string) {
	p.t.Helper()
	x, y, reach := p.mapMiddle()
	for round := 0; !evaluate[bool](p, done); round++ {
		if round == 10 {
			p.t.Fatalf("the map does not zoom until %s", done)
		}
		for k := range moves {
			if !sc.phone {
				p.wheel(x, y, -70*direction, 0)
				continue
			}
			event, apart := input.DispatchTouchEventTypeTouchMove, reach*(0.35+0.25*direction*(2*float64(k)/moves-1))
			if k == 0 {
				event = input.DispatchTouchEventTypeTouchStart
			}
			p.touch(event, [2]float64{x - apart, y}, [2]float64{x + apart, y})
		}
		if sc.phone {
			p.touch(input.DispatchTouchEventTypeTouchEnd)
		}
	}
}

// A trace collects what Chromium records.
type trace struct {
	mu       sync.Mutex
	raw      [][]byte
	complete chan bool // whether nothing was lost
}

type traceEvent struct {
	Name     string
	Pid, Tid int
	Ts, Dur  float64 // microseconds of the clock
	Tdur     float64 // microseconds in which the thread ran: other programs on the machine do not count
	Args     struct{ Data struct{ Message string } }
}

func (p *browserPage) startTrace() *trace {
	p.t.Helper()
	tr := &trace{complete: make(chan bool, 1)}
	if err := chromedp.Listen(p.ctx, func(ev any) {
		tr.mu.Lock()
		defer tr.mu.Unlock()
		switch ev := ev.(type) {
		case *tracing.EventDataCollected:
			for _, v := range ev.Value {
				tr.raw = append(tr.raw, slices.Clone(v))
			}
		case *tracing.EventTracingComplete:
			tr.complete <- !ev.DataLossOccurred
		}
	}); err != nil {
		p.t.Fatal(err)
	}
	command(p, tracing.Start, tracing.StartParams{TraceConfig: &tracing.TraceConfig{
		IncludedCategories: []string{"devtools.timeline", "disabled-by-default-devtools.timeline"}, ExcludedCategories: []string{"*"},
	}})
	return tr
}

// frames ends the trace. For each name that the page gave to console.timeStamp, it returns the milliseconds of each frame until the next
// stamp. A frame has all tasks of the page's main thread since the frame before it: input, scripts, style, layout, painting and
// garbage collection.
func (tr *trace) frames(p *browserPage) map[string][]float64 {
	p.t.Helper()
	var main *traceEvent
	events := tr.end(p)
	if i := slices.IndexFunc(events, func(e traceEvent) bool { return e.Name == "TimeStamp" }); i >= 0 {
		main = &events[i]
	} else {
		p.t.Fatalf("none of the trace's %d events is a stamp", len(events))
	}
	frames := map[string][]float64{}
	var gesture string
	var work, taskEnd float64
	for _, e := range events {
		switch {
		case e.Pid != main.Pid || e.Tid != main.Tid:
		case e.Name == "TimeStamp":
			gesture, work = e.Args.Data.Message, 0
		case e.Name == "RunTask" && e.Ts >= taskEnd:
			work, taskEnd = work+e.Tdur/1000, e.Ts+e.Dur
		case e.Name == "Commit" && work > 0: // it is within a task, which is counted by now
			frames[gesture], work = append(frames[gesture], work), 0
		}
	}
	return frames
}

// end returns the trace's events in the order in which they began.
func (tr *trace) end(p *browserPage) []traceEvent {
	p.t.Helper()
	command(p, tracing.End, cdp.Empty{})
	select {
	case whole := <-tr.complete:
		if !whole {
			p.t.Fatal("Chromium has lost a part of the trace")
		}
	case <-time.After(process.Timeout):
		p.t.Fatal("the trace does not end")
	}
	tr.mu.Lock()
	defer tr.mu.Unlock()
	events := make([]traceEvent, len(tr.raw))
	for i, raw := range tr.raw {
		_ = json.Unmarshal(raw, &events[i]) // other kinds of events have other arguments, which are skipped
	}
	slices.SortStableFunc(events, func(a, b traceEvent) int { return cmp.Or(cmp.Compare(a.Ts, b.Ts), cmp.Compare(b.Dur, a.Dur)) })
	return events
}
