package waitroom

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/opcode"
)

// family is a general room with the rooms of two channels, which open at the same time.
type family struct{ *crowd }

func newFamily(t *testing.T, cfg Config, version uint32, people int, mark network.Mark) family {
	f := family{newCrowd(t, cfg)}
	f.version = version
	f.rs.SetSeller(f.inv)
	f.must(&Set{Mask: SetState, State: Paused})
	f.must(&OpenChannel{Channel: "fans"})
	f.must(&OpenChannel{Channel: "bank"})
	for room := range uint32(3) {
		join := &Join{Room: room, Marked: true}
		for i := range uint64(people) {
			join.Entrants = append(join.Entrants, Entrant{ID: ident(i), Mark: mark})
		}
		f.must(join)
	}
	f.must(&Set{Mask: SetState, State: Open})
	return f
}

func (f family) must(c Command) {
	f.Helper()
	if err := f.rs.Apply(f.now, c).Err; err != nil {
		f.Fatalf("%T: %v", c, err)
	}
}

// run lets time pass, and returns how many tickets each room has ever admitted.
func (f family) run(ms int64, check func(inside, lastMinute uint32)) (admitted [3]uint64) {
	for end := f.now + ms; f.now < end; {
		f.now += 100
		for f.rs.Due(f.now) {
			f.rs.Step(f.now, 100)
		}
		var inside, lastMinute uint32
		for no := range uint32(3) {
			info := f.rs.Room(no).Info(f.now)
			inside += info.Admitted
			lastMinute += info.AdmittedMinute
			admitted[no] = info.Over + uint64(info.Admitted)
		}
		check(inside, lastMinute)
	}
	f.reload()
	f.rs.SetSeller(f.inv)
	return admitted
}

func TestLinesShareTheLimitsOfTheirRoom(t *testing.T) {
	for _, cfg := range []Config{
		{MaxActive: 1, NewPerMinute: 6000}, {MaxActive: 10, NewPerMinute: 6000},
		{MaxActive: 1000, NewPerMinute: 2}, {MaxActive: 1000, NewPerMinute: 120}, {MaxActive: 1000, NewPerMinute: 120, Auto: true},
	} {
		t.Run(fmt.Sprint(cfg.MaxActive, cfg.NewPerMinute, cfg.Auto), func(t *testing.T) {
			cfg.FirstUse = 10_000
			cfg.Session = 10_000
			f := newFamily(t, cfg, opcode.Newest, 500, 0)
			admitted := f.run(299_000, func(inside, lastMinute uint32) {
				if inside > cfg.MaxActive || lastMinute > cfg.NewPerMinute {
					t.Fatalf("%d are inside, and %d were admitted in a minute", inside, lastMinute)
				}
			})
			possible := uint64(min(30*cfg.MaxActive, 5*cfg.NewPerMinute))
			for no, count := range admitted {
				if 4*count < possible {
					t.Errorf("room %d got too few of %d turns: %v", no, possible, admitted)
				}
			}
		})
	}
}

func TestLinesKeepTheRoomsPaceTogether(t *testing.T) {
	f := newFamily(t, Config{MaxActive: 1000, NewPerMinute: 60, FirstUse: minuteMS, Session: minuteMS}, opcode.Newest, 100, 0)
	f.run(10_000, func(inside, _ uint32) {
		if int64(inside) > 1+f.now/1000 {
			t.Fatalf("%d are inside after %d ms", inside, f.now)
		}
	})
}

func TestLineLeavesWhatItCannotUse(t *testing.T) {
	f := newFamily(t, Config{MaxActive: 30, NewPerMinute: 60, FirstUse: minuteMS, Session: minuteMS}, opcode.Newest, 100, 0)
	f.must(&Set{Mask: SetNewPerMinute, NewPerMinute: 6000})
	f.must(&Set{Room: 1, Mask: SetMaxActive, MaxActive: 2})
	f.must(&Set{Room: 2, Mask: SetState, State: Paused})
	if got := f.run(10_000, func(_, _ uint32) {}); got[0]+got[1]+got[2] != 30 || got[1] != 2 {
		t.Errorf("the rooms have admitted %v", got)
	}
	if info := f.rs.Room(2).Info(f.now); info.Active != 30 {
		t.Errorf("a line of a full room counts %d against its limit", info.Active)
	}
}

func TestNetworkFillsOnlyHalfOfAllLines(t *testing.T) {
	f := newFamily(t, Config{MaxActive: 100, NewPerMinute: 6000, FirstUse: minuteMS, Session: minuteMS}, opcode.Newest, 80, script)
	if got := f.run(10_000, func(_, _ uint32) {}); got[0]+got[1]+got[2] != 50 {
		t.Errorf("the rooms have admitted %v", got)
	}
}

func TestLinesOfAnOlderClusterHaveTheirOwnLimits(t *testing.T) {
	f := newFamily(t, Config{MaxActive: 10, NewPerMinute: 6000, FirstUse: minuteMS, Session: minuteMS}, ShareTurnsVersion, 100, 0)
	if got := f.run(1000, func(_, _ uint32) {}); got != [3]uint64{10, 10, 10} {
		t.Errorf("the rooms have admitted %v", got)
	}
}
