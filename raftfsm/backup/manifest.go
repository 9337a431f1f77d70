package backup

import (
	"fmt"
	"time"

	"github.com/usherhq/usher/raftfsm/machine"
)

// Manifest describes the content of a backup. It is stored as JSON at the beginning of the file.
type Manifest struct {
	ClusterID string                  `json:"cluster_id,omitempty"`
	MadeAt    time.Time               `json:"made_at"`
	Usher     string                  `json:"usher"`  // version of the release that made the backup
	Groups    []machine.GroupManifest `json:"groups"` // by group number; the first is the directory
}

// A backup holds the directory and at least one shard group.
const (
	maxShardGroups = 64
	minGroups      = 2
	maxGroups      = 1 + maxShardGroups
)

func (m *Manifest) check() error {
	if len(m.Groups) < minGroups || len(m.Groups) > maxGroups {
		return fmt.Errorf("%d groups: want 2 to %d, including the directory group", len(m.Groups), maxGroups)
	}
	for position, group := range m.Groups {
		if group.Group != position || group.Index == 0 {
			return fmt.Errorf("group %d at entry %d is listed where group %d should be", group.Group, group.Index, position)
		}
	}
	return nil
}
