//go:build slow

package shard

import "testing"

func TestNobodySeesWhatIsArchivedInManySeasons(t *testing.T) { compareWithArchive(t, 6) }
