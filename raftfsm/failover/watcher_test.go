package failover

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// slack covers the intervals of polls, in virtual time.
const slack = 30 * time.Millisecond

func TestCrashedLeaderIsReplacedAfterTheVoteHold(t *testing.T) {
	for _, voters := range []int{3, 5} {
		t.Run(fmt.Sprint(voters), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, voters)
				for range voters / 2 {
					old := c.leader()
					term := old.Raft.CurrentTerm()
					stands := c.stands.Load()
					commit(t, old)
					old.stop()
					next, took := c.awaitLeader(old.Node)
					if took < voteHold || took > voteHold+slack {
						t.Errorf("the failover took %v, want %v", took, voteHold)
					}
					if got, stood := next.Raft.CurrentTerm(), c.stands.Load()-stands; got != term+1 || stood != 1 {
						t.Errorf("%d voters stood, and the term rose from %d to %d", stood, term, got)
					}
					time.Sleep(slack)
					if cause, _ := c.replaced.Load(next.Node); cause != Unreachable {
						t.Errorf("the cause is %q", cause)
					}
				}
			})
		})
	}
}

// The Raft of a fenced leader goes on believing that it leads, and its node still responds.
func TestFencedLeaderIsReplacedAfterTheVoteHold(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 3)
		old := c.leader()
		commit(t, old)
		old.Transport.Fence(errors.New("the disk has failed"))
		if _, took := c.awaitLeader(old.Node); took < voteHold || took > voteHold+slack {
			t.Errorf("the failover took %v, want %v", took, voteHold)
		}
	})
}

func commit(t *testing.T, leader *replica) {
	t.Helper()
	if err := leader.Raft.Apply([]byte("x"), 0).Error(); err != nil {
		t.Fatal(err)
	}
}

func TestSilentLeaderIsReplacedAfterRaftsTimeout(t *testing.T) {
	var times []time.Duration
	for range 5 { // Raft's own random timer may fire at the same moment, and then it decides
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, 3)
			old := c.leader()
			commit(t, old)
			c.isolate(old.Node)
			_, took := c.awaitLeader(old.Node)
			times = append(times, took)
		})
	}
	slices.Sort(times)
	if times[0] < timeout || times[len(times)/2] > timeout+slack {
		t.Errorf("the failovers took %v, want %v", times, timeout)
	}
}

func TestMostAdvancedLogStands(t *testing.T) {
	for behind := range 2 {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, 3)
			old := c.leader()
			followers := c.followers()
			c.drop(old.Node, followers[behind])
			commit(t, old)
			old.stop()
			if next, took := c.awaitLeader(old.Node); next.Node == followers[behind] || took > voteHold+slack {
				t.Errorf("%s leads after %v, and %s was behind", next.Node, took, followers[behind])
			}
		})
	}
}

// An election on a slow disk outlasts the vote hold several times. It must not be overtaken by another.
func TestSlowElectionIsLeftAlone(t *testing.T) {
	for name, end := range map[string]func(*replica){
		"crash":    func(r *replica) { r.stop() },
		"transfer": func(r *replica) { r.Raft.LeadershipTransfer() },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, 3)
				c.fsync.Store(int64(200 * time.Millisecond))
				old := c.leader()
				term := old.Raft.CurrentTerm()
				end(old)
				time.Sleep(3 * timeout)
				if got := c.leader().Raft.CurrentTerm(); got != term+1 {
					t.Errorf("the term rose from %d to %d", term, got)
				}
			})
		})
	}
}

func TestLivingLeaderStays(t *testing.T) {
	for name, disturb := range map[string]func(*cluster){
		"connections are reset": func(c *cluster) {
			for range 20 {
				c.reset()
				time.Sleep(rand.N(2 * voteHold))
			}
		},
		"it stalls for most of the timeout": func(c *cluster) {
			c.isolate(c.leader().Node)
			time.Sleep(timeout * 6 / 10)
			c.reset()
		},
		"new connections are reset too": func(c *cluster) {
			c.resetting.Store(true)
			c.isolate(c.leader().Node)
			time.Sleep(timeout * 6 / 10)
			c.reset()
		},
		"a firewall rejects one follower": func(c *cluster) {
			c.fake.Store(true)
			c.drop(c.leader().Node, c.followers()[0])
			time.Sleep(5 * timeout)
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, 3)
				disturb(c)
				time.Sleep(timeout)
				if stood := c.stands.Load(); stood != 0 {
					t.Errorf("%d voters stood", stood)
				}
			})
		})
	}
}

// Every sign is faked, links are cut at random, and replicas stand for no reason. Still no replica may be elected while
// another leads and has committed an entry that it proposed less than the vote hold ago.
func TestNoElectionDuringALease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 3)
		c.fake.Store(true)
		var leases sync.Map // node → lease
		type lease struct {
			term uint64
			end  time.Time
		}
		elections := map[uint64]bool{}
		var commits sync.WaitGroup
		run := func(d time.Duration) {
			for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
				synctest.Wait()
				for _, r := range c.replicas {
					if r.Raft.State() != raft.Leader {
						continue
					}
					mine := lease{r.Raft.CurrentTerm(), time.Now().Add(voteHold)}
					elections[mine.term] = true
					for id, old := range c.replicas {
						stored, _ := leases.Load(id)
						l, _ := stored.(lease)
						if l.term < mine.term && l.term == old.Raft.CurrentTerm() && old.Raft.State() == raft.Leader && time.Now().Before(l.end) {
							t.Fatalf("%s leads in term %d, and the lease of %s in term %d has %v left", r.Node, mine.term, id, l.term, time.Until(l.end))
						}
					}
					commits.Go(func() {
						if r.Raft.Apply(nil, 0).Error() == nil {
							leases.Store(r.Node, mine)
						}
					})
				}
			}
		}
		for range 30 {
			leader := c.leader().Node
			followers := c.followers()
			rand.Shuffle(2, func(i, j int) { followers[i], followers[j] = followers[j], followers[i] })
			for _, node := range followers {
				run(rand.N(2 * voteHold))
				c.drop(leader, node)
			}
			run(rand.N(voteHold / 2))
			c.replicas[followers[rand.N(2)]].Transport.Stand()
			run(2 * voteHold)
			c.reset()
			run(voteHold)
		}
		commits.Wait()
		if len(elections) < 10 {
			t.Errorf("only %d leaders were elected: too few to test anything", len(elections))
		}
	})
}
