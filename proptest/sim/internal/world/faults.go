//go:build linux

package main

import (
	"context"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
	"github.com/usherhq/usher/proptest/sim/internal/plan"
)

var (
	// outages counts the faults that keep each outside service down.
	outages = map[plan.Kind]int{}

	// faulted lists a server once for each fault that it is under.
	faulted []*server
)

// injectFaults returns when all faults have ended. A fault draws no random number before its time, so leaving it out of a script does
// not change what happens before then.
func injectFaults() {
	var active sync.WaitGroup
	start := kernel.Now()
	for _, f := range script.Faults {
		time.Sleep(start + f.At - kernel.Now())
		switch f.Kind {
		case plan.ProviderDown, plan.StoreDown, plan.ReceiverDown:
			active.Go(func() {
				announce(f, "")
				outages[f.Kind]++
				time.Sleep(f.For)
				outages[f.Kind]--
			})
		case plan.LoseObject, plan.CorruptObject:
			active.Go(func() { damageBackup(f) })
		case plan.Join:
			join(f)
		default:
			for _, s := range targets(f.Target) {
				active.Go(func() { harm(s, f) })
			}
		}
	}
	active.Wait()
}

func hasFault(kinds ...plan.Kind) bool {
	return slices.ContainsFunc(script.Faults, func(f plan.Fault) bool { return slices.Contains(kinds, f.Kind) })
}

func announce(f plan.Fault, target string) {
	count(plan.Faults)

	// The check of the mail excuses a duplicate close to one of these times.
	upsets = append(upsets, kernel.Now())
	count(string(f.Kind))
	note("FAULT %s for %v", strings.TrimSpace(string(f.Kind)+" "+target), f.For)
}

func targets(target string) (all []*server) {
	if target == "gateway" && gateway != nil {
		return []*server{gateway}
	}
	role, group, _ := strings.Cut(target, ":")
	for _, n := range members() {
		leads := leaders[group] == n.Name
		var isTarget bool
		switch role {
		case "leader":
			isTarget = leads
		case "follower": // only the first one
			isTarget = !leads && all == nil
		default:
			isTarget = target == "all" || target == n.Name
		}
		if isTarget {
			all = append(all, &n.server)
		}
	}
	return all
}

func otherServers(s *server) []*server {
	return slices.DeleteFunc(append(targets("all"), targets("gateway")...), func(o *server) bool { return o == s })
}

func nodeOf(s *server) *node {
	return nodes[slices.IndexFunc(nodes, func(n *node) bool { return &n.server == s })]
}

func harm(s *server, f plan.Fault) {
	// A fault that destroys data is skipped unless the cluster can afford it now.
	switch f.Kind {
	case plan.FlipBit, plan.FlipInSnapshot, plan.LoseDisk, plan.Leave:
		if !beginRisk(nodeOf(s), f.Kind) {
			return
		}
	case plan.NewAddress, plan.CrashToNewAddress:
		if !mayReaddress() {
			return
		}
	}
	announce(f, s.Name)
	faulted = append(faulted, s)
	switch f.Kind {
	case plan.Isolate, plan.Mute, plan.Deaf, plan.CutLink, plan.Firewall, plan.Delay, plan.Reset:
		s.harmNetwork(f)
	case plan.Pause, plan.Kill, plan.PowerLoss:
		s.harmProcess(f)
	default:
		nodeOf(s).harm(f)
	}
	i := slices.Index(faulted, s)
	faulted = slices.Delete(faulted, i, i+1)
	kernel.Trace("%s of %s ends", f.Kind, s.Name)
}

func (s *server) harmNetwork(f plan.Fault) {
	others := otherServers(s)
	switch f.Kind {
	case plan.Delay:
		s.Latency += f.For / 20
		time.Sleep(f.For)
		s.Latency -= f.For / 20
		return
	case plan.Reset:
		for _, o := range others {
			s.Reset(o.Host)
		}
		return
	case plan.CutLink:
		others = []*server{others[rand.N(len(others))]}
		note("the link between %s and %s is cut", s.Name, others[0].Name)
	}

	reject := f.Kind == plan.Firewall
	for _, o := range others {
		if reject {
			s.Reset(o.Host)
		}
		if f.Kind != plan.Deaf {
			defer s.Block(o.Host, reject)()
		}
		if f.Kind != plan.Mute {
			defer o.Block(s.Host, reject)()
		}
	}
	time.Sleep(f.For)
}

func (s *server) harmProcess(f plan.Fault) {
	if f.Kind != plan.Pause {
		awaitRestart := s.crash(f.Kind == plan.PowerLoss, f.For)
		awaitRestart()
		return
	}
	if s != gateway {
		nodeOf(s).stall(f.For)
	}
	if p := s.process; p != nil {
		p.Pause()
		defer p.Resume()
	}
	time.Sleep(f.For)
}

const (
	byKill      = false
	byPowerLoss = true
)

// crash kills the server's process without blocking. await waits for d, and then lets the server start.
func (s *server) crash(power bool, d time.Duration) (await func()) {
	s.keptDown++
	if power {
		s.poweroff++
		s.PowerOff()
	} else if s.process != nil {
		s.process.Kill()
	}
	return func() {
		time.Sleep(d)
		s.keptDown--
		if power {
			s.poweroff--
			if s.poweroff == 0 {
				s.PowerOn()
			}
		}
	}
}

func (s *server) killFor(d time.Duration) {
	awaitRestart := s.crash(byKill, d)
	awaitRestart()
}

// stall excuses the node for stopping itself because of a stalled disk during d.
func (n *node) stall(d time.Duration) { n.stalledUntil = max(n.stalledUntil, kernel.Now()+d) }

func (n *node) harm(f plan.Fault) {
	d := n.Disk
	switch f.Kind {
	case plan.Restart:
		n.restart(f.For)
	case plan.NewAddress, plan.CrashToNewAddress:
		n.readdress(f)
	case plan.KillInSync, plan.PowerInSync:
		const oneFsyncIn = 8
		within := min(f.For/2, time.Second)
		n.crashInSync(f.Kind == plan.PowerInSync, oneFsyncIn, within, f.For/2)
	case plan.CrashInInstall:
		// Keep the node down until it needs a snapshot, and crash it again while it installs that snapshot.
		n.killFor(f.For)
		received := make(chan struct{})
		n.onInstall = sync.OnceFunc(func() { close(received) })
		select {
		case <-received:
			count("crash in an install")
			const oneFsyncIn, downtime = 5, 0
			losesPower := kernel.OneIn(2)
			n.crashInSync(losesPower, oneFsyncIn, time.Second, downtime)
		case <-time.After(recoveryLimit): // it has caught up from the log
		}
	case plan.SlowDisk:
		n.stall(f.For)
		d.Delay += f.For / 10
		time.Sleep(f.For)
		d.Delay -= f.For / 10
	case plan.HungDisk:
		n.stall(f.For)
		d.HangsUntil = max(d.HangsUntil, kernel.Now()+f.For)
		time.Sleep(f.For)
	case plan.FullDisk, plan.LowDisk:
		n.lowDisk++
		if f.Kind == plan.FullDisk {
			n.fill(f.For)
		}
		time.Sleep(f.For)
		n.lowDisk--
	case plan.FullInWrite:
		n.fillInWrite(f.For)
	case plan.FullInTruncation:
		n.fillInTruncation(f.For)
	case plan.FailedSync:
		d.SyncFails = true
		time.Sleep(f.For)
		d.SyncFails = false
	case plan.FlipBit:
		n.flipAnyBit()
		time.Sleep(f.For)
		n.killFor(0)
	case plan.FlipInSnapshot:
		await := n.crash(byKill, f.For)
		n.flipSnapshotNumber()
		await()
	case plan.LoseDisk:
		await := n.crash(byPowerLoss, f.For)
		replaceDisk(n)
		await()
	case plan.Leave:
		go remove(n)
	case plan.ClockJump:
		jump := kernel.Between(-10*time.Minute, 10*time.Minute)
		n.Skew += jump
		time.Sleep(f.For)
		n.Skew -= jump
	case plan.Transfer:
		for group := range script.Groups + 1 {
			if only, ok := strings.CutPrefix(f.Target, "follower:"); !ok || only == strconv.Itoa(group) {
				go n.transferTo(group)
			}
		}
	}
}

// crashInSync gives each fsync in the period within a chance of 1 in oneIn to crash the node. down is how long it then stays down.
func (n *node) crashInSync(power bool, oneIn int, within, down time.Duration) {
	await := func() {}
	n.Disk.OnSync = func() {
		if kernel.OneIn(oneIn) {
			note("%s dies in an fsync", n.Name)
			await = n.crash(power, down)
			n.Disk.OnSync = nil
		}
	}
	time.Sleep(within)
	n.Disk.OnSync = nil
	await()
}

// transferTo asks any node to make this one lead a group, which may well fail.
func (n *node) transferTo(group int) {
	_, err := attempt(anyNode(), func(ctx context.Context, e *engine.Engine) ([]int, error) {
		return e.Admin().TransferLead(ctx, group, "", n.id())
	})
	note("transfer of group %d to %s: %v", group, n.Name, err)
}

func (n *node) restart(d time.Duration) {
	n.keptDown++
	if n.stop != nil {
		n.stop()
		<-n.process.Ended()
	}
	time.Sleep(d)
	n.keptDown--
}
