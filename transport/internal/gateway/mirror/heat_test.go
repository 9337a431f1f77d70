package mirror

import (
	"errors"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/backend"
)

func (g *gateway) look(at heat.Sight) serving.HeatViewer {
	v := must(g.HeatViewer(bg, show))
	return must(v, v.Look(at))
}

func onSeats(ids ...string) heat.Sight { return heat.Sight{SeatIDs: ids} }

// followHeat waits for the heat as a hub does.
func (g *gateway) followHeat() serving.HeatFrames {
	w := must(g.Signals(bg, show, ""))
	defer w.Close()
	for ; ; <-w.Signal() {
		if f, err := g.HeatFrames(asHub, show); !errors.Is(err, backend.ErrHeatPending) {
			return must(f, err)
		}
	}
}

func (n *node) viewers() int { return must(n.Heat(bg, show, 0)).Viewers }

// checkHeat reads frames for some seconds, and then compares them with the node's.
func (n *node) checkHeat(f serving.HeatFrames, viewers int, foci ...heat.Focus) {
	n.t.Helper()
	classes := f.Classes()
	for range 8 {
		advance(heatInterval)
		c := f.Next()
		equal(n.t, "the frame is bounded", len(c.Seats) <= heat.FrameSeats, true)
		classes = heat.Snapshot{Seats: withClasses(classes.Seats, c.Seats), Sections: withClasses(classes.Sections, c.Sections)}
	}
	own := must(serving.Of(n.Engine).HeatFrames(bg, show))
	equal(n.t, "classes", classes, own.Classes())
	got, gotViewers, err := f.Looks(foci)
	want, wantViewers, ownErr := own.Looks(foci)
	equal(n.t, "looks", must(got, err), must(want, ownErr))
	equal(n.t, "viewers", []int{gotViewers, wantViewers}, []int{viewers, viewers})
}

func TestHeatThroughAChain(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node, g *gateway) {
		edge := newGateway(t, g.b)
		start := time.Now()
		f := edge.followHeat()
		crowd := []serving.HeatViewer{edge.look(heat.Sight{Section: "S1"}), g.look(onSeats("A-2"))}
		for range 1000 {
			crowd = append(crowd, edge.look(onSeats("A-2", "A-1")))
		}
		n.checkHeat(f, 1002, crowd[0].Focus(), crowd[2].Focus())
		equal(t, "the node's sights", g.link.source().sights, 3)
		if reports, took := g.link.heats.Load(), time.Since(start); reports > 2+int64(took/heatInterval) {
			t.Errorf("%d reports in %v", reports, took)
		}

		g.link.connect(nil)
		equal(t, "viewers without the link", n.viewers(), 0)
		wantErr(t, crowd[2].Look(onSeats("C-1")), nil)
		g.link.connect(n.b)
		n.checkHeat(f, 1002, crowd[2].Focus(), crowd[3].Focus())

		n.moveTo("larger", 400)
		advance(2 * time.Second)
		wantErr(t, crowd[2].Look(onSeats("AN-1")), nil)
		n.checkHeat(edge.followHeat(), 1, crowd[2].Focus())

		for _, v := range crowd {
			v.Close()
		}
		advance(3 * heatExpiry)
		equal(t, "viewers", n.viewers(), 0)
		g.link.heats.Store(0)
		advance(heatExpiry)
		equal(t, "reports without viewers", g.link.heats.Load(), 0)
	})
}

func TestViewersOfASilentGatewayExpire(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node, g *gateway) {
		g.look(onSeats("A-1"))
		advance(2 * heatExpiry)
		equal(t, "viewers", n.viewers(), 1)
		g.Close()
		advance(heatExpiry)
		equal(t, "viewers", n.viewers(), 0)
	})
}

func TestRareSightsCountInTheirSections(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node, g *gateway) {
		const seats = 3000
		n.moveTo("larger", seats)
		f := g.followHeat()
		x := must(g.SeatMap(bg, show, 0)).Chart
		var foci []heat.Focus
		for i := range uint32(seats) {
			foci = append(foci, g.look(onSeats(x.ID(i))).Focus())
		}
		g.look(onSeats(x.ID(0)))
		n.checkHeat(f, seats+1, foci[:exactSights]...)
		equal(t, "the node's sights", g.link.source().sights, exactSights+20)
		equal(t, "the last section's viewers", must(n.Heat(bg, show, 0)).Sections[29].Viewers, 100)
		must(n.Block(bg, engine.BlockRequest{EventID: show, SeatIDs: []string{x.ID(seats - 1)}}))
		advance(2 * heatInterval)
		looks, _, err := f.Looks(foci[seats-2:])
		equal(t, "estimates", must(looks, err), []heat.Look{{Viewers: 1, Chance: 0.99}, {Viewers: 1}})
	})
}

func TestInvalidSights(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node, g *gateway) {
		here, there := must(g.HeatViewer(bg, show)), must(serving.Of(n.Engine).HeatViewer(bg, show))
		for _, at := range []heat.Sight{onSeats("none"), onSeats("A-1", "A-1"), {Section: "none"}} {
			equal(t, "error", here.Look(at).Error(), there.Look(at).Error())
		}
		for i, sights := range [][]Sight{
			{{Section: 1}},
			{{Section: 5, Viewers: 1}},
			{{Seats: []uint32{301}, Viewers: 1}},
			{{Section: 1, Viewers: 1}, {Seats: []uint32{1, 1}, Viewers: 1}},
			{{Section: 1, Viewers: maxViewers}, {Section: 2, Viewers: 1}},
			make([]Sight, maxSights+1),
		} {
			_, err := g.link.Heat(bg, HeatRequest{EventID: show, Epoch: must(n.SeatVersion(bg, show)).Epoch, Sights: sights})
			if _, ok := errors.AsType[*engine.InvalidError](err); !ok || n.viewers() != 0 {
				t.Errorf("report %d: error %v, %d viewers", i, err, n.viewers())
			}
		}
	})
}
