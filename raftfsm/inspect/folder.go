package inspect

import (
	"context"
	"fmt"
	"strings"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/shard/boxoffice"
)

// Folder is the data directory of one stopped node, with the state of each of its groups. It is locked until Close.
type Folder struct {
	ReplicaReport
	Machines []machine.Machine // by group, each at its GroupReport.Applied
	Warnings []string          // about entries that were left out
	in       *inspection
}

// Replay locks one data directory, verifies its files, and replays each group's log. If the node had halted with a panic, the
// state is the one before that entry. A problem in the data is an error that wraps disk.ErrDamaged. Other errors are as for
// Folders.
func Replay(ctx context.Context, dir string) (*Folder, error) {
	return replay(ctx, dir, &inspection{})
}

// ReplayPartial is Replay, but a log whose end is corrupt or missing is replayed up to there, with a warning.
func ReplayPartial(ctx context.Context, dir string) (*Folder, error) {
	return replay(ctx, dir, &inspection{partial: true})
}

func replay(ctx context.Context, dir string, in *inspection) (*Folder, error) {
	in.report = &Report{Problems: []string{}}
	in.salvage = true
	folder, err := in.readFolder(ctx, dir)
	if err != nil {
		in.close()
		return nil, err
	}
	return folder, nil
}

func (in *inspection) readFolder(ctx context.Context, dir string) (*Folder, error) {
	if err := in.open(dir); err != nil {
		return nil, err
	}
	if err := in.readReplica(ctx, in.replicas[0]); err != nil {
		return nil, err
	}
	if p := in.report.Problems; len(p) > 0 {
		return nil, fmt.Errorf("%w: %s: %s", disk.ErrDamaged, dir, strings.Join(p, "; "))
	}
	folder := &Folder{ReplicaReport: in.report.Replicas[0], in: in}
	for _, g := range in.replicas[0].groups {
		folder.Machines = append(folder.Machines, g.m)
		folder.Warnings = append(folder.Warnings, g.warnings...)
	}
	return folder, nil
}

// Close unlocks the directory. The report and the machines stay valid.
func (r *Folder) Close() { r.in.close() }

// DropMissingEvents deactivates the events that their groups lack, because a node's groups may be at different moments. It
// returns a warning for each.
func (r *Folder) DropMissingEvents() (warnings []string) {
	group0, ok := r.Machines[0].(*machine.Directory)
	if !ok {
		return nil
	}
	for _, event := range group0.Dir.Events() {
		placement := group0.Dir.Placement(event.ID)
		if placement.Active && r.in.isMissing(group0.Dir, placement) {
			group0.Dir.Deactivate(placement.Create.ID)
			warnings = append(warnings, fmt.Sprintf("event %s belongs to group %d, which does not have it: the event starts again with all seats free, and its sales are lost", placement.Create.ID, placement.Group))
		}
	}
	return warnings
}

// FinishDeletions deletes the events that the directory has removed, but that their groups still have. It returns a warning for
// each that cannot be deleted.
func (r *Folder) FinishDeletions() (warnings []string) {
	group0, ok := r.Machines[0].(*machine.Directory)
	if !ok {
		return nil
	}
	for _, deletion := range group0.Dir.Freeze().Deletions {
		for group, other := range r.Machines {
			seats, ok := other.(*machine.Seats)
			if !ok {
				continue
			}

			eventNo, found := seats.State.Find(deletion.EventID)
			if !found || seats.State.Head(eventNo).CreatedAt() > deletion.At {
				continue
			}

			// The clocks of groups differ, so the time alone does not tell the deleted event from a successor with its id.
			placement := group0.Dir.Placement(deletion.EventID)
			isListedInGroup := placement != nil && int(placement.Group) == group
			if isListedInGroup && group0.Dir.HasSecretOf(placement, seats.State.Head(eventNo)) {
				continue
			}

			var out command.Result
			seats.Apply(seats.Now(), &command.Envelope{Cmd: &boxoffice.DeleteEvent{ID: deletion.EventID, Placement: deletion.Epoch}}, &out)
			if out.Err != nil {
				warnings = append(warnings, fmt.Sprintf("event %s was deleted, but group %d has an earlier state of it: %v", deletion.EventID, group, out.Err))
			}
		}
	}
	return warnings
}
