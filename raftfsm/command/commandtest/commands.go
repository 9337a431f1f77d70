// Package commandtest builds commands for tests of several packages.
package commandtest

import (
	"crypto/sha256"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// TightRoom admits two people at a time.
func TightRoom() waitroom.Config {
	return waitroom.Config{MaxActive: 2, NewPerMinute: 6000, FirstUse: 60_000, Session: 600_000}
}

// OpenRoom opens an event's waiting room.
func OpenRoom(event uint32, cfg waitroom.Config) command.Envelope {
	return command.Envelope{Cmd: &waitroom.OpenRoom{ID: "series/a", Event: event, Config: cfg, Secret: [32]byte{1}, Seed: [32]byte{2}, Epoch: [16]byte{3}}}
}

// Join enters people into room 0. Their ids are hashes of the numbers.
func Join(people ...byte) command.Envelope {
	j := &waitroom.Join{}
	for _, p := range people {
		sum := sha256.Sum256([]byte{p})
		j.Entrants = append(j.Entrants, waitroom.Entrant{ID: [16]byte(sum[:16])})
	}
	return command.Envelope{Cmd: j}
}

// AdmittedHold returns a hold that presents an admission.
func AdmittedHold(ticket, event uint32, seats ...uint32) command.Envelope {
	return command.Envelope{Cmd: &shard.Hold{Event: event, Seats: seats, TTL: inventory.MaxTTL, Holder: []byte("ann"), Admitted: true}, Admission: waitroom.TicketRef{Ticket: ticket}}
}

// AdmittedClaim returns a claim that presents an admission.
func AdmittedClaim(ticket uint32, items ...inventory.Item) command.Envelope {
	return command.Envelope{Cmd: &shard.Claim{Items: items, TTL: inventory.MaxTTL, Holder: []byte("ann"), Admitted: true}, Admission: waitroom.TicketRef{Ticket: ticket}}
}

// Pay begins the checkout of a hold.
func Pay(event, hold uint32) command.Envelope {
	return command.Envelope{Cmd: &shard.Pay{Event: event, Hold: hold, Amount: 9000, Currency: [3]byte{'E', 'U', 'R'}, Method: []byte("sandbox"), Grace: 30_000}}
}

// Report records the provider's response w.
func Report(checkout uint32, w shard.Report) command.Envelope {
	s := &shard.Settle{Checkout: checkout, Word: w}
	if w == shard.ReportAuthorized || w == shard.ReportCaptured {
		s.Payment = []byte("p1")
		s.Amount = 9000
		s.Currency = [3]byte{'E', 'U', 'R'}
	}
	return command.Envelope{Cmd: s}
}

// Entry returns a log entry with these commands.
func Entry(stamp int64, cmds []command.Envelope) []byte {
	buf := command.Begin(nil)
	for i := range cmds {
		buf = command.AppendCommand(buf, &cmds[i])
	}
	return command.End(buf, command.Head{Stamp: stamp, Count: uint32(len(cmds))})
}

// ReadEntry returns an entry's commands, whose byte slices point into data. The error wraps wire.ErrBadEntry.
func ReadEntry(data []byte) (stamp int64, cmds []command.Envelope, err error) {
	var r command.Reader
	if err := r.Open(data); err != nil {
		return 0, nil, err
	}
	for b := new(command.Buffer); r.Next(b); b = new(command.Buffer) {
		cmds = append(cmds, b.Envelope)
	}
	if r.Err != nil {
		return 0, nil, r.Err
	}
	return r.Head.Stamp, cmds, nil
}

// Fits reports whether a command may be proposed.
func Fits(e command.Envelope) bool {
	_, fits := command.Encode(nil, &e)
	return fits
}
