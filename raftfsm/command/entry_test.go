package command

import (
	"bytes"
	"encoding/hex"
	"errors"
	"flag"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/wire"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/audit"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
	"github.com/usherhq/usher/waitroom"
)

var update = flag.Bool("update", false, "write the golden files anew")

func checksum(b []byte) uint32 { return crc32.Checksum(b, castagnoli) }

// everyCommand returns a command of each kind, with all fields set.
func everyCommand() []Envelope {
	carried := audit.Entry{ID: audit.ID{Origin: 1, Sequence: 2}, At: 3, Share: 4, Routine: true, Action: "{}"}
	key := inventory.Key{Hash: [16]byte{1, 2}, Print: [32]byte{3, 4}}
	create := shard.CreateEvent{
		ID: "wembley:2024-08-16:19:30", Chart: [32]byte{5}, Epoch: [16]byte{6}, Secret: [32]byte{7},
		TokenBase: 8, OnsaleAt: 1_700_000_000_000, MaxKeys: 9, Meta: []byte(`{"name":"x"}`),
	}
	erasure := directory.PutErasure{
		ID: [16]byte{1}, KeyID: [8]byte{2}, Kind: directory.OfEvent, Subject: [16]byte{3}, EventID: "a:1", Venues: directory.Scope{"a"}, At: 4, Deadline: 5, Until: []int64{6, 7},
	}
	attempt := directory.Attempt{Key: [16]byte{1}, Nonce: 2, EventID: "a:1"}
	found := directory.Found{Bookings: 1, Holds: 2, Parties: 3, Invitations: 4, AuditEntries: 5}
	payments := []directory.CheckoutAt{{Group: 1, Number: 2}}
	ruled := create
	ruled.Plan = [32]byte{1}
	ruled.Rules = inventory.Rules{PerHolder: 8, Orphans: seating.OrphansAvoid, Gated: true}
	until := ruled
	until.OffsaleAt = 1_800_000_000_000
	asking := waitroom.Entrant{ID: [16]byte{2}, Lane: 4, Wanted: waitroom.Nights{Low: 0x00210005}, Request: waitroom.PackedRequest{1, 2, 9: 3}}
	wide := waitroom.Entrant{Wanted: waitroom.Nights{Low: 15 << 16, High: 1<<63 | 3}, Request: asking.Request}
	footprint := directory.EventFootprint{ID: "a:1", Placement: [16]byte{1}, Footprint: directory.Footprint{
		Version: 2, Seats: 3, Settings: 4, Charts: []directory.ChartUse{{ChartID: "a", Sum: [32]byte{5}, Plan: [32]byte{6}, Changed: true}}, Archived: true,
	}}
	return []Envelope{
		{Cmd: &shard.Hold{Event: 1, Seats: []uint32{2, 70_000}, TTL: 480_000, Holder: []byte("ada"), Key: key}},
		{Cmd: &shard.Hold{Event: 1, Seats: []uint32{3}, TTL: 1000, Holder: []byte("b")}},
		{Cmd: &shard.Extend{Event: 1, Hold: 2, Token: 1 << 40, TTL: 60_000, Key: key}},
		{Cmd: &shard.Release{Event: 1, Hold: 2, Token: 3, Declined: true, Key: key}},
		{Cmd: &shard.Book{Event: 1, Hold: 2, Token: 3, Amount: 9000, Currency: [3]byte{'E', 'U', 'R'}, Payment: []byte("sandbox:1"), Key: key}},
		{Cmd: &shard.Cancel{Event: 1, Booking: 2, Key: key}},
		{Cmd: &shard.Block{Event: 1, Unblock: true, Reason: []byte("camera"), Seats: []uint32{1, 2, 3}, Key: key}},
		{Cmd: &shard.Expire{Limit: 4096}},
		{Cmd: &create},
		{Cmd: &shard.ChartChunk{Sum: [32]byte{1}, Blob: [32]byte{2}, Seats: 3, Size: 4, Offset: 1, Data: []byte{5, 6}}},
		{Cmd: &shard.Tick{}},
		{Cmd: &directory.NameChart{ChartID: "wembley", Sum: [32]byte{1}}},
		{Cmd: &directory.PlaceEvent{Series: "tour", ChartID: "wembley", Create: create}},
		{Cmd: &directory.ActivateEvent{EventID: create.ID}},
		{Cmd: &shard.Hold{Event: 1, Seats: []uint32{3}, TTL: 1000, Holder: []byte("b"), Lease: true, Admitted: true, Key: key}},
		{Cmd: &shard.Claim{
			Items: []inventory.Item{
				{Event: 1, Seats: []uint32{2, inventory.AreaCode(0, 3)}, Versions: []uint64{5, 1 << 40}, Since: 6, IfSince: true, IfGone: inventory.GoneReplace, Orphans: seating.OrphansForbid, Channel: [16]byte{7}},
				{Event: 2, Best: &seating.Best{Quantity: 4, Category: 1, Section: 2, NearSeat: 3, NearPoint: true, X: 4, Y: 5, Apart: true, AcrossAisle: true, Accessible: 1, Companion: 2}},
			},
			Any: true, Same: true, Lease: true, Admitted: true, TTL: 1000, Holder: []byte("b"), Key: key,
		}},
		{Cmd: &shard.Claim{Items: []inventory.Item{{Event: 1, Seats: []uint32{2}}}, TTL: 1000, Holder: []byte("b"), Txn: shard.Txn{Home: 3, Bundle: 4}}},
		{Cmd: &shard.Begin{Event: 1, Groups: []uint16{2, 3}, Wait: 10_000, Key: key}},
		{Cmd: &shard.Decide{Bundle: 1, Commit: true, Late: true, TTL: 1000, Parts: []shard.Part{{Event: 1, Hold: 2}, {Group: 3, Event: 4, Hold: 5, Booking: 6, Amount: 7}}}},
		{Cmd: &shard.Resolve{Txn: shard.Txn{Home: 3, Bundle: 4}, State: shard.BundleBooked, Expired: true, Currency: [3]byte{'E', 'U', 'R'}, Payment: []byte("sandbox:1"), Parts: []shard.Part{{Event: 4, Hold: 5, Amount: 7}}}},
		{Cmd: &shard.Ack{Bundle: 1, Group: 2, State: shard.BundleHeld}},
		{Cmd: &shard.Book{Event: 1, Hold: 2, Token: 3, Amount: 9000, Currency: [3]byte{'E', 'U', 'R'}, Payment: []byte("sandbox:1"), Parts: []int64{9000, 1}, Key: key}},
		{Cmd: &shard.Allot{Event: 1, Seats: []uint32{1, 2}, Name: []byte("fans"), Hash: [16]byte{1}, Reason: []byte("club"), Key: key}},
		{Cmd: &ruled},
		{Cmd: &directory.PlaceEvent{Series: "tour", ChartID: "wembley", Create: ruled}},
		{Cmd: &shard.Checksum{}},
		{Cmd: &directory.CreateCluster{Cluster: directory.ID128{1}, Voters: 3, Members: []directory.Member{directory.Member{NodeID: "n1", Incarnation: directory.ID128{1}, Addr: "10.0.0.1:7000", API: "http://10.0.0.1:8080", Zone: "a", ReadReplica: true, Version: 2, State: directory.MemberDraining, Urgent: true, Since: 5}, {NodeID: "n2", State: directory.MemberActive}}}},
		{Cmd: &directory.PutMember{Member: directory.Member{NodeID: "n1", Incarnation: directory.ID128{1}, Addr: "10.0.0.1:7000", API: "http://10.0.0.1:8080", Zone: "a", ReadReplica: true, Version: 2, State: directory.MemberDraining, Urgent: true, Since: 5}}},
		{Cmd: &directory.SetMember{NodeID: "n1", State: directory.MemberRemoved, Urgent: true}},
		{Cmd: &directory.PlaceVoters{Group: 3, Voters: []string{"n1", "n2"}, Was: []string{"n1"}}},
		{Cmd: &directory.RaiseVersion{Version: 2}},
		{Cmd: &waitroom.OpenRoom{
			ID: "series/tour", Event: 1, Secret: [32]byte{2}, Seed: [32]byte{3}, Epoch: [16]byte{4},
			Config: waitroom.Config{
				MaxActive: 5, NewPerMinute: 6, FirstUse: 7, Session: 8, OpensAt: 1_700_000_000_000, Lobby: true, Auto: true,
				Tiers: []waitroom.Tier{{Name: "fans", General: 9, Lane: 10}, {Name: "members", General: 11, Lane: 12}},
			},
		}},
		{Cmd: &waitroom.Join{Room: 1, Entrants: []waitroom.Entrant{{ID: [16]byte{2, 15: 3}, Lane: 4, Wanted: waitroom.Nights{Low: 0x00210005}}, {ID: [16]byte{6}}}}},
		{Cmd: &waitroom.Leave{Room: 1, Ticket: 2}},
		{Cmd: &waitroom.Enter{Room: 1, Ticket: 2, Event: 3}},
		{Cmd: &waitroom.Set{Room: 1, Mask: 31, MaxActive: 2, NewPerMinute: 3, Pace: 4, State: waitroom.Draining, Reason: "a storm"}},
		{Cmd: &waitroom.Admit{Limit: 4096}},
		{Cmd: &shard.Hold{Event: 1, Seats: []uint32{3}, TTL: 1000, Holder: []byte("b"), Admitted: true, Key: key}, Admission: waitroom.TicketRef{Room: 1, Ticket: 2}},
		{Cmd: &shard.Claim{Items: []inventory.Item{{Event: 1, Seats: []uint32{2}}}, Admitted: true, TTL: 1000, Holder: []byte("b")}, Admission: waitroom.TicketRef{Ticket: 1}},
		{Cmd: &shard.Pay{
			Event: 1, Hold: 2, Token: 1 << 40, Amount: 9000, Currency: [3]byte{'E', 'U', 'R'}, Parts: []int64{8999, 1}, Method: []byte("sandbox"),
			Options: []byte(`{"card":"4242"}`), Grace: 30_000, Key: key,
		}},
		{Cmd: &shard.Settle{
			Checkout: 1, Word: shard.ReportCaptured, Payment: []byte("pi_1"), Amount: 9000, Currency: [3]byte{'E', 'U', 'R'}, Step: 5,
			Reason: []byte("late"), Anew: 7, Gone: true, Key: key,
		}},
		{Cmd: &shard.CancelSeats{Event: 1, Booking: 2, Seats: []uint32{3, inventory.AreaCode(0, 4)}, Refund: 5, Key: key}},
		{Cmd: &shard.Deliver{Subscriber: [16]byte{1}, Seq: 1 << 40, Gone: true}},
		{Cmd: &shard.EndPayment{Checkout: 1, Step: 1 << 40, By: []byte("ann"), Reason: []byte("paid back by bank transfer")}},
		{Cmd: &shard.SetAside{Subscriber: [16]byte{1}, Seq: 1 << 40, Step: shard.AsideSet, Status: 422}},
		{Cmd: &until},
		{Cmd: &directory.PlaceEvent{Series: "tour", ChartID: "wembley", Create: until}},
		{Cmd: &directory.PutKey{ID: "key_a", Name: "web-shop", Role: "shop", Venues: []string{"wembley", "o2"}, Secret: [32]byte{1}, Signing: "usig_b", Created: 2, Expires: 3, Revoked: 4}},
		{Cmd: &directory.RevokeKey{ID: "key_a"}},
		{Cmd: &directory.Audit{Record: []byte(`{"key_id":"key_a"}`)}},
		{Cmd: &directory.NoteKeyless{At: 1_700_000_000_000}},
		{Cmd: &waitroom.OpenRoom{ID: "event/a", Config: waitroom.Config{MaxActive: 5, NewPerMinute: 6, FirstUse: 7, Session: 8, Invited: true}}},
		{Cmd: &waitroom.Invite{Room: 1, List: []waitroom.Invitation{{Code: "ACDE-FGHJ-KMNP", Seats: 4}, {Code: "season 17"}}}},
		{Cmd: &waitroom.Withdraw{Room: 1, Code: "season 17"}},
		{Cmd: &waitroom.JoinInvited{Room: 1, Invitees: []waitroom.Invitee{
			{Entrant: waitroom.Entrant{ID: [16]byte{2}, Lane: 4, Wanted: waitroom.Nights{Low: 0x00210005}}, Code: "season17", Holder: "ada"},
			{Entrant: waitroom.Entrant{ID: [16]byte{3}}, Code: "ACDEFGHJKMNP", Holder: strings.Repeat("x", waitroom.MaxHolder)},
		}}},
		{Cmd: &shard.Hold{Event: 1, Seats: []uint32{3}, TTL: 1000, Holder: []byte("b"), Key: key}, FormerKey: &[16]byte{9}},
		{Cmd: &shard.Hold{Event: 1, Seats: []uint32{3}, TTL: 1000, Holder: []byte("b"), Admitted: true, Key: key}, Admission: waitroom.TicketRef{Room: 1, Ticket: 2}, FormerKey: &[16]byte{9}},
		{Cmd: &shard.Pay{Event: 1, Hold: 2, Method: []byte("sandbox"), Parts: []int64{0}, Options: []byte("{}"), Key: key}, FormerKey: &[16]byte{9}},
		{Cmd: &boxoffice.Step{Limit: 9}},
		{Cmd: &shard.Hold{Event: 1, Seats: []uint32{3}, TTL: 1000, Holder: []byte("b"), Key: key}, Terms: reduced, FormerKey: &[16]byte{9}},
		{Cmd: &shard.Hold{Event: 1, Seats: []uint32{3}, TTL: 1000, Holder: []byte("b"), Admitted: true}, Terms: reduced, Admission: waitroom.TicketRef{Room: 1, Ticket: 2}},
		{Cmd: &shard.CreateEvent{ID: "a", Meta: []byte("{}"), Channels: inventory.ChannelChanges{
			{Name: "fans", Hash: [16]byte{7}, SetSeats: true, Seats: inventory.RunsOf([]uint32{3, 4, 9}), IfFree: inventory.SeatRuns{{First: 200, Count: 300}}},
		}}},
		{Cmd: &shard.Upgrade{Version: shard.IsolationVersion}},
		{Cmd: &apikey.Revoke{Key: apikey.Of("key_a")}},
		{Cmd: &shard.Hold{Event: 1, Seats: []uint32{3}, TTL: 1000, Holder: []byte("b"), Key: key}, FormerKey: &[16]byte{9}, APIKey: apikey.Of("key_a")},
		{Cmd: &directory.BeginAudit{Share: 1 << 40, Routine: true, Action: `{"d":"POST /v1/bookings"}`}},
		{Cmd: &directory.EndAudit{Number: 7, Rejected: true, Result: `{"s":404}`}},
		{Cmd: &shard.Hold{Event: 1, Seats: []uint32{3}, TTL: 1000, Holder: []byte("b"), Buyer: true, Key: key}},
		{Cmd: &shard.Claim{Items: []inventory.Item{{Event: 1, Seats: []uint32{3}}}, TTL: 1000, Holder: []byte("b"), Buyer: true}},
		{Cmd: &shard.Extend{Event: 1, Hold: 2, Token: 3, TTL: 4000, BuyerTTL: 5000, Key: key}},
		{Cmd: &shard.Decide{Bundle: 1, Commit: true, TTL: 2000, Parts: []shard.Part{{Event: 3, Hold: 4}}, Life: inventory.Life{Buyer: 5, Others: 6}}},
		{Cmd: &shard.CreateEvent{ID: "a", Meta: []byte("{}"), Limits: inventory.HoldLimits{Life: 600, BuyerSeats: 200}}},
		{Cmd: &shard.KeyFeed{Secret: [16]byte{1, 2}}},
		{Cmd: &directory.PutWebhook{Replaces: 1, Webhook: directory.Webhook{
			ID: [10]byte{1}, Venue: "hall", URL: "https://shop.example/usher", OtherVenues: []string{"foyer"}, News: true, Imported: true,
			Secret: "whsec_b", OldSecret: "whsec_a", OldUntil: 3, Rotation: [16]byte{4}, Created: 5, Revision: 2,
		}}},
		{Cmd: &directory.DeleteWebhook{ID: [10]byte{1}, Venue: "hall"}},
		{Cmd: &directory.SetOrigins{Venue: "hall", Origins: []string{"https://shop.example"}}},
		{Cmd: &directory.NameChart{ChartID: "a.b", Sum: [32]byte{1}, By: directory.Scope{"a"}}},
		{Cmd: &directory.PlaceEvent{Series: "run", ChartID: "a", Create: until, By: directory.Scope{"a", "b"}, SeriesNo: 2}},
		{Cmd: &directory.DeleteChart{ChartID: "a", By: directory.Scope{"a"}, OldVersions: true, Key: [16]byte{1}}},
		{Cmd: &directory.DropCharts{Sums: shard.Sums{{1}, {2}}}},
		{Cmd: &directory.RemoveEvent{ID: "a:1", Placement: [16]byte{1}, Key: [16]byte{2}}},
		{Cmd: &directory.Deletion{Venue: "a", Key: [16]byte{1}, At: 2, EventID: "a:1", Epoch: [16]byte{3}}},
		{Cmd: &directory.Reserve{EventFootprint: footprint, By: directory.Scope{"a"}}},
		{Cmd: &directory.Measure{Events: []directory.EventFootprint{footprint}}},
		{Cmd: &directory.StoredFootprint{EventFootprint: footprint, ReservedAt: 9}},
		{Cmd: &directory.SetQuota{Venue: "a", Limits: directory.Amounts{1, directory.Default, directory.Unchanged, 4, 5, 6}}},
		{Cmd: &waitroom.Admit{Limit: 9, Shared: true}},
		{Cmd: &directory.ActivateEvent{EventID: "a:1", Placement: [16]byte{1}}},
		{Cmd: &directory.Tombstones{Group: 1, Count: 2}},
		{Cmd: &shard.CancelSeats{Event: 1, Booking: 2, Keep: 3, Key: key}},
		{Cmd: &shard.Pay{Event: 1, Hold: 2, Method: []byte("cash"), Options: []byte("{}"), Seller: "till 2", Key: key}},
		{Cmd: &shard.Reject{Event: 1, Key: key, Reason: []byte("taken")}, FormerKey: &[16]byte{9}},
		{Cmd: &shard.RecordDispute{Event: 1, Booking: 2, ID: "dp_1", Status: dispute.Lost, Amount: 3, Reason: "fraudulent", Cancel: true, Key: key}},
		{Cmd: &Skip{Index: 1 << 40, Position: 2, Term: 3}},
		{Cmd: &directory.SetBackupID{ID: directory.ID128{1, 2}}},
		{Cmd: &group.Erase{Event: 1, Items: []group.EraseItem{{Kind: group.EraseBooking, Number: 2, Holder: group.Pseudonym{3}}}}},
		{Cmd: &group.Filler{}},
		{Cmd: &erasure},
		{Cmd: &directory.Erasure{ErasureSpec: directory.ErasureSpec(erasure), Number: 1, Found: found, Erased: true, Payments: payments, Sequence: 2, FinishedAt: 3}},
		{Cmd: &directory.AdvanceErasure{ID: [16]byte{1}, Erased: true, Found: found, Payments: payments}},
		{Cmd: &directory.SetErasureKey{Key: [32]byte{1}}},
		{Cmd: &directory.RedactAudit{Number: 1, Action: "{}"}},
		{Cmd: &directory.NotePurged{NodeID: "n1", Groups: []directory.Purged{{Erasures: 1, Removals: 2}}}},
		{Cmd: &directory.PlaceEvent{ChartID: "a", Create: until, Avoid: 1<<63 | 2}},
		{Cmd: &waitroom.Set{Room: 1, Mask: waitroom.SetState, State: waitroom.Paused, Announce: true, Message: "a storm"}},
		{Cmd: &directory.PutSession{ID: "ses_a", Name: "ada", Role: "door", Venues: []string{"o2"}, KeyID: "key_a", Subject: "7", Link: true, Secret: [32]byte{1}, Created: 2, Started: 3, Length: 4, Expires: 5, Revoked: 6}},
		{Cmd: &directory.UseLink{ID: "ses_a", Token: [32]byte{1}, Secret: [32]byte{2}, At: 3}},
		{Cmd: &directory.RevokeSession{ID: "ses_a"}},
		{Cmd: &apikey.RevokeExpiring{Keys: []apikey.Expiring{{Key: 1, Until: 2}}, At: 3}},
		{Cmd: &shard.Restrict{Event: 1, Seats: []uint32{2}, Places: []uint32{inventory.AreaCode(3, 4)}, Label: inventory.Label{Channel: "fans", Reason: "presale", Until: 5}, Hash: [16]byte{6}, Key: key}},
		{Cmd: &directory.SaveDraft{ChartID: "a", By: directory.Scope{"a"}, Revision: 1 << 63, IfRevision: 2, Key: [16]byte{3}, KeepPictures: true, DraftContent: design}},
		{Cmd: &directory.DeleteDraft{ChartID: "a", By: directory.Scope{"a"}, IfRevision: 1, Key: [16]byte{2}}},
		{Cmd: &directory.Draft{ChartID: "a.b", Venue: "a", Revision: 1, Replaced: 2, Origin: [16]byte{3}, SavedAt: 4, DraftContent: design}},
		{Cmd: &directory.NameChart{ChartID: "a", Sum: [32]byte{1}, By: directory.Scope{"a"}, Dated: true, Conditional: true, If: [32]byte{2}}},
		{Cmd: &directory.ChartVersion{ChartID: "a.b", Sum: [32]byte{1}, Venue: "a", StoredAt: 2}},
		{Cmd: &directory.SetAncestry{Replaced: directory.ClusterNames{Clusters: [][16]byte{{1}}, Secrets: [][16]byte{{2}, {3}}}, At: 4, CopyOf: [][16]byte{{5}}}},
		{Cmd: &directory.NoteErased{ID: [16]byte{1}, Records: []directory.ErasedRecord{{Group: 2, Kind: 3, Event: 4, Number: 5, Tag: 6}}}},
		{Cmd: &directory.PutGuestSecret{GuestSecret: directory.GuestSecret{Identity: [32]byte{1}, Signing: [32]byte{2}, Old: [32]byte{3}, OldUntil: 4, Rotation: [16]byte{5}, Created: 6, Revision: 8}, Replaces: 7}},
		{Cmd: &directory.SetProfile{Profile: directory.Profile{Venue: "hall", Details: "{}", Logo: "\x89PNG"}, SetDetails: true, SetLogo: true}},
		{Cmd: &directory.PutStaff{Staff: directory.Staff{ID: "stf_a", Email: "a@example.org", Name: "ada", Role: "door", Venues: []string{"o2"}, Created: 1, Revision: 3}, Replaces: 2}},
		{Cmd: &directory.RemoveStaff{ID: "stf_a"}},
		{Cmd: &directory.PutStaffLink{Session: directory.Session{ID: "ses_a", Name: "ada", Role: "door", Venues: []string{"o2"}, Subject: "stf_a", Link: true, Expires: 1}, Revision: 2}},
		{Cmd: &directory.PutErasure{ID: [16]byte{1}, Kind: directory.OfEmail, Subject: [16]byte{2}, Guest: [32]byte{3}, Venues: directory.Scope{"a"}, Until: []int64{4}}},
		{Cmd: &waitroom.AllowRequests{Room: 1, Names: waitroom.Names{Categories: []uint64{2, 1 << 63}, Types: []uint64{3}}}},
		{Cmd: &waitroom.SetRequest{TicketRef: waitroom.TicketRef{Room: 1, Ticket: 2}, Request: asking.Request}},
		{Cmd: &waitroom.SetContact{TicketRef: waitroom.TicketRef{Room: 1, Ticket: 2}, Contact: waitroom.Contact{Holder: "ada", Email: "a@example.org", Language: "de"}}},
		{Cmd: &waitroom.OpenChannel{Event: 1, Channel: "fans"}},
		{Cmd: &waitroom.Join{Room: 1, Requests: true, Entrants: []waitroom.Entrant{asking, {ID: [16]byte{6}}}}},
		{Cmd: &waitroom.JoinInvited{Room: 1, Requests: true, Invitees: []waitroom.Invitee{{Entrant: asking, Code: "season17", Holder: "ada"}}}},
		{Cmd: &group.Accept{Event: 1, Hold: 2, Holder: []byte("ada")}},
		{Cmd: &group.IndexHolders{Room: 1}},
		{Cmd: &shard.Claim{Items: []inventory.Item{{Event: 1, Seats: []uint32{3}}}, TTL: 1000, Holder: []byte("b"), ByLine: true}},
		{Cmd: &shard.CreateEvent{ID: "a", Meta: []byte("{}"), Limits: inventory.HoldLimits{Offers: &inventory.OfferRules{HoldSeconds: 1}}}},
		{Cmd: &waitroom.Join{Room: 1, Wide: true, Entrants: []waitroom.Entrant{wide}}},
		{Cmd: &waitroom.JoinInvited{Room: 1, Wide: true, Invitees: []waitroom.Invitee{{Entrant: wide, Code: "season17", Holder: "ada"}}}},
		{Cmd: &directory.Isolate{}},
		{Cmd: &shard.Hold{Event: 1, Seats: []uint32{3}, TTL: 1000, Holder: []byte("b"), Buyer: true, Mark: marked.Mark, Key: key}},
		{Cmd: &shard.Claim{Items: []inventory.Item{{Event: 1, Seats: []uint32{3}}}, TTL: 1000, Holder: []byte("b"), Buyer: true, Mark: marked.Mark}},
		{Cmd: &shard.CreateEvent{ID: "a", Meta: []byte("{}"), Limits: inventory.HoldLimits{Guests: network.Rules{Percent: 7, NoAnonymous: true}}}},
		{Cmd: &waitroom.Join{Room: 1, Marked: true, Entrants: []waitroom.Entrant{marked, {ID: [16]byte{6}}}}},
		{Cmd: &waitroom.JoinInvited{Room: 1, Marked: true, Wide: true, Invitees: []waitroom.Invitee{{Entrant: marked, Code: "season17", Holder: "ada"}}}},
		{Cmd: &shard.CancelSeats{Event: 1, Booking: 2, Keep: 3, KeepByNight: []int64{1, 0, 2}, Key: key}},
		{Cmd: &waitroom.OpenRoom{ID: "a", Event: 1, Config: waitroom.Config{Standalone: true, PerHolder: 2, Guarantee: true}}},
		{Cmd: &waitroom.Visit{Room: 1, Ticket: 2, Event: 3, Session: 4, Idle: 5}},
		{Cmd: &boxoffice.ChangeEvent{Event: 1, Room: &boxoffice.RoomChange{
			Open: []byte("a"), Others: []boxoffice.RoomEvent{{Event: 2, IfVersion: 3, From: 4, To: 5, PerHolder: 6}}, Text: []byte("b"),
		}}},
		{Cmd: &shard.Claim{Items: []inventory.Item{{Event: 1, Seats: []uint32{3}}}, TTL: 1000, Holder: []byte("b"), Override: true}},
		{Cmd: &shard.Restrict{Event: 1, Seats: []uint32{2}, Override: true}},
		{Cmd: &waitroom.AdjustPace{Room: 1, From: 2, To: 3, Bottleneck: waitroom.SlowShop, Reports: waitroom.ReportsStopped}},
		{
			Cmd:   &shard.Claim{Items: []inventory.Item{{Event: 1, Best: &seating.Best{Quantity: 1}}}, TTL: 1000, Holder: []byte("b"), Same: true, Adjacent: []uint32{2, 3}},
			Terms: &boxoffice.Terms{Events: []boxoffice.EventTerms{{Event: 1, Package: &boxoffice.PackageShare{First: true, Off: 4, Total: 5}}}},
		},
		{Cmd: &directory.Isolate{Provisional: true}},
		{Cmd: &waitroom.Admit{Limit: 9, Shared: true, Entropy: waitroom.Entropy{1, 31: 2}}},
		{Cmd: &shard.Hold{Event: 1, Seats: []uint32{2}, Holder: []byte("ann")}, APIKey: 3, Audit: &carried},
		{Cmd: &audit.Trim{End: 1}},
		{Cmd: &directory.FileAudit{Entries: []directory.AuditFiling{{Entry: carried, Rejected: true, Result: "{}"}}}},
		{Cmd: &directory.AuditOrigin{Origin: 1, Filed: []directory.SequenceRange{{First: 2, Last: 3}}}},
		{Cmd: &directory.AuditEntries{Last: 2, Entries: []*directory.AuditEntry{{Number: 1, Pending: true, ID: carried.ID, Action: "{}"}}}},
		{Cmd: &shard.Claim{
			Items:    []inventory.Item{{Event: 1, Seats: []uint32{3}}, {Event: 200, Seats: []uint32{3}}, {Event: 2, Seats: []uint32{4}}},
			Settings: []uint32{1, 300, 1}, TTL: 1000, Holder: []byte("b"), Override: true,
		}},
		{Cmd: &group.TakeOver{Event: 1, From: "a", To: "b", Confirmed: true, Email: "b@example.org"}},
		{Cmd: &shard.Relay{Txn: shard.Txn{Home: 1, Bundle: 2}, Kind: inventory.ChangeCheckedIn}},
		{Cmd: &shard.Relayed{Bundle: 1, Seq: 2}},
		{Cmd: &directory.BeginAttempt{Attempt: attempt, Caller: 4}},
		{Cmd: &directory.EndAttempt{Attempt: attempt, Applied: true, Reason: []byte("taken"), Subject: 4}},
		{Cmd: &directory.Request{
			Key: [16]byte{1}, Caller: 2, At: 3, Open: []uint64{4, 5}, Uncertain: true, Applied: true, Reason: []byte("taken"), Subject: 6, Superseded: true, Placement: [16]byte{7},
		}},
		{Cmd: &directory.WithdrawEvent{EventID: "a:1", Placement: [16]byte{1}}},
		{Cmd: &shard.RecordFailedRefund{
			Event: 1, Booking: 2, Hold: 3, Try: 4, From: 5, Amount: 7, Replaced: 6, Currency: [3]byte{'E', 'U', 'R'}, FailedAt: 8,
			ID: "re_1", Method: "stripe", PaymentID: "pi_1", Reason: "declined",
		}},
		{Cmd: &shard.EndFailedRefund{Event: 1, Number: 2, By: "ann", Reason: "cash"}},
		{Cmd: &directory.PutCreations{List: []directory.Creation{{Creator: 1, Made: 1 << 60}}}},
		{Cmd: &directory.EndAccess{Kind: directory.OfStaff, ID: "stf_a", Cascade: true, Caller: 1 << 60}},
		{Cmd: &directory.Isolate{Provisional: true, CopiedAt: 1 << 40}},
		{Cmd: &shard.CancelSeats{Event: 1, Booking: 2, Keep: 3, KeepByNight: []int64{1, 2}, IfStamp: 4, Key: key}},
		{Cmd: &boxoffice.WriteOff{Whole: &shard.CancelSeats{Event: 1, Booking: 2, IfStamp: 3}}},
		{Cmd: &boxoffice.ChangeOrder{Event: 1, Booking: 2, IfStamp: 3}},
		{Cmd: &directory.SetProfile{Profile: directory.Profile{Venue: "hall", Details: "{}"}, SetDetails: true, If: [32]byte{1}}},
	}
}

// marked is a guest who joins a waiting room.
var marked = waitroom.Entrant{ID: [16]byte{1}, Mark: network.NewMark(0x1234567, true)}

// design is the content of a draft.
var design = directory.DraftContent{
	Base: [32]byte{1}, Name: "Hall", Seats: 2, Edited: true, SavedBy: "ada",
	Design: directory.DraftDocument{Sum: [32]byte{3}, Bytes: 4}, Pictures: directory.DraftDocument{Sum: [32]byte{5}, Bytes: 6},
}

// reduced is the terms of a claim for a child.
var reduced = &boxoffice.Terms{Events: []boxoffice.EventTerms{{Event: 1, Settings: 2, Types: []boxoffice.TicketType{{Name: "child", Count: 1, OfSeat: true, Seat: 3}}}}}

func entryOf(cmds ...Envelope) []byte {
	buf := Begin(nil)
	for i := range cmds {
		buf = AppendCommand(buf, &cmds[i])
	}
	return End(buf, Head{Stamp: 1_700_000_000_123, Origin: 0x1122334455667788, Sequence: 42, Count: uint32(len(cmds))})
}

// readEntry returns the commands of an entry, each in memory of its own.
func readEntry(data []byte) (cmds []Envelope, err error) {
	var r Reader
	if err := r.Open(data); err != nil {
		return nil, err
	}
	for b := new(Buffer); r.Next(b); b = new(Buffer) {
		cmds = append(cmds, b.Envelope)
	}
	return cmds, r.Err
}

func fits(e *Envelope) bool { return (&Buffer{Envelope: *e}).Prepare() }

// numberOf returns the byte that follows a command's prefixes.
func numberOf(e Envelope) uint8 { return AppendCommand(nil, &Envelope{Cmd: e.Cmd})[0] }

// TestEntryGolden checks that the encoding of version 1 has not changed, and is still decoded to the same commands.
func TestEntryGolden(t *testing.T) {
	for i, want := range everyCommand() {
		name := filepath.Join("testdata", fmt.Sprintf("entry_v1_%02d_op%d.hex", i, numberOf(want)))
		made := hex.EncodeToString(entryOf(want)) + "\n"
		if *update {
			if err := os.MkdirAll("testdata", 0o755); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(name, []byte(made), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		golden, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if string(golden) != made {
			t.Errorf("command %d is written as\n%sand was\n%s", numberOf(want), made, golden)
		}
		raw, err := hex.DecodeString(strings.TrimSpace(string(golden)))
		if err != nil {
			t.Fatal(err)
		}
		var r Reader
		var got Buffer
		if err := r.Open(raw); err != nil || !r.Next(&got) || r.Next(&Buffer{}) || r.Err != nil {
			t.Fatalf("%s: %v, %v", name, err, r.Err)
		}
		if !reflect.DeepEqual(got.Envelope, want) {
			t.Errorf("%s is read as\n%+v, was\n%+v", name, got, want)
		}
		if r.Head != (Head{Stamp: 1_700_000_000_123, Origin: 0x1122334455667788, Sequence: 42, Count: 1}) {
			t.Errorf("head is %+v", r.Head)
		}
	}
}

// TestEntryFlips checks that every flipped bit and every missing byte of an entry is detected.
func TestEntryFlips(t *testing.T) {
	data := entryOf(everyCommand()...)
	for i := range data {
		for bit := range 8 {
			data[i] ^= 1 << bit
			if err := CheckEntry(data); !errors.Is(err, wire.ErrBadEntry) {
				t.Fatalf("byte %d, bit %d: %v", i, bit, err)
			}
			data[i] ^= 1 << bit
		}
		if err := CheckEntry(data[:i]); !errors.Is(err, wire.ErrBadEntry) {
			t.Fatalf("cut off at %d: %v", i, err)
		}
	}
	if err := CheckEntry(data); err != nil {
		t.Fatal(err)
	}
}

// FuzzEntry checks that decoding ends for any input, and that a decoded command which is encoded
// again is decoded to the same command.
func FuzzEntry(f *testing.F) {
	for _, c := range everyCommand() {
		f.Add(entryOf(c))
	}
	f.Add(entryOf(everyCommand()...))
	f.Fuzz(func(t *testing.T, data []byte) {
		if len(data) >= entryHeader+EntryTrailer { // correct the checksum, so that the commands are decoded
			data = wire.PutU32(bytes.Clone(data[:len(data)-EntryTrailer]), checksum(data[:len(data)-EntryTrailer]))
		}
		var r Reader
		if r.Open(data) != nil {
			return
		}
		for b := (Buffer{}); r.Next(&b); {
			c := b.Envelope
			if !fits(&c) {
				continue // the state machine refuses it
			}
			var again Reader
			var got Buffer
			if err := again.Open(entryOf(c)); err != nil || !again.Next(&got) {
				t.Fatalf("%+v cannot be read again: %v, %v", c, err, again.Err)
			}
			if !bytes.Equal(entryOf(got.Envelope), entryOf(c)) {
				t.Fatalf("command %d: %x became %x", c.Cmd.Op().Number, entryOf(c), entryOf(got.Envelope))
			}
		}
	})
}

// TestJoinsAreRead checks that NextBlock decodes joins without allocations, that Next returns each in its own memory,
// and that a join with too many entrants is refused.
func TestJoinsAreRead(t *testing.T) {
	full := Envelope{Cmd: &waitroom.Join{Room: 1, Entrants: make([]waitroom.Entrant, waitroom.MaxJoin)}}
	for i := range full.Cmd.(*waitroom.Join).Entrants {
		full.Cmd.(*waitroom.Join).Entrants[i] = waitroom.Entrant{ID: [16]byte{byte(i), byte(i >> 8)}, Lane: byte(i % 5), Wanted: waitroom.Nights{Low: uint32(i)}}
	}
	small := Envelope{Cmd: &waitroom.Join{Entrants: []waitroom.Entrant{{ID: [16]byte{1}}, {ID: [16]byte{2}}}}}
	raw := entryOf(full, small, full)
	if n := len(AppendCommand(nil, &full)); n > MaxCommand || !fits(&full) {
		t.Errorf("the largest join has %d bytes", n)
	}
	var r Reader
	var last Command
	read := func() {
		if err := r.Open(raw); err != nil {
			t.Fatal(err)
		}
		for block := r.NextBlock(); len(block) > 0; block = r.NextBlock() {
			last = block[0].Cmd
		}
	}
	read()
	if r.Err != nil || !reflect.DeepEqual(last, full.Cmd) {
		t.Fatalf("the last join was read as another: %v", r.Err)
	}
	if n := testing.AllocsPerRun(10, read); n > 0 {
		t.Errorf("%v allocations", n)
	}
	cmds, err := readEntry(raw)
	if err != nil || !reflect.DeepEqual(cmds, []Envelope{full, small, full}) {
		t.Errorf("%v: %d commands were read as others", err, len(cmds))
	}
	over := entryOf(full)
	over[entryHeader+5]++ // a count of 4,097
	if _, err := readEntry(wire.PutU32(over[:len(over)-EntryTrailer], checksum(over[:len(over)-EntryTrailer]))); !errors.Is(err, wire.ErrBadEntry) {
		t.Errorf("too many entrants: %v", err)
	}
}

// TestPassIsOneCommands checks that an admission does not stay in a reused Command when the next command is decoded
// into it.
func TestPassIsOneCommands(t *testing.T) {
	hold := Envelope{Cmd: &shard.Hold{Seats: []uint32{2}, Holder: []byte("ann"), Admitted: true}, Admission: waitroom.TicketRef{Ticket: 1}}
	claim := Envelope{Cmd: &shard.Claim{Items: []inventory.Item{{Seats: []uint32{3}}}, Admitted: true}, Admission: waitroom.TicketRef{Ticket: 2}}
	bare := Envelope{Cmd: hold.Cmd}
	var r Reader
	var c Buffer
	if err := r.Open(entryOf(hold, bare, claim, Envelope{Cmd: &shard.Tick{}})); err != nil {
		t.Fatal(err)
	}
	for i, want := range []uint32{1, 0, 2, 0} {
		if !r.Next(&c) || c.Admission.Ticket != want {
			t.Errorf("command %d has the admission %+v, want ticket %d; %v", i, c.Admission, want, r.Err)
		}
	}
	for _, bad := range [][]byte{
		AppendCommand(appendAdmission(nil, &Envelope{Admission: waitroom.TicketRef{Ticket: 1}}), &hold), // twice
		append([]byte{opcode.PrefixAdmission, 0, 0, 0, 0, 0, 0, 0, 0}, AppendCommand(nil, &bare)...),    // of zeros
		AppendCommand(appendAdmission(nil, &Envelope{Admission: waitroom.TicketRef{Ticket: 1}}), &Envelope{Cmd: &shard.Tick{}}),
		AppendCommand(appendAdmission(nil, &Envelope{Admission: waitroom.TicketRef{Ticket: 1}}), &Envelope{Cmd: &shard.Hold{}}),
	} {
		raw := End(append(Begin(nil), bad...), Head{Count: 1})
		if _, err := readEntry(raw); !errors.Is(err, wire.ErrBadEntry) {
			t.Errorf("%x: %v", bad, err)
		}
	}
}

// TestLongestInvitedJoins checks that commands about invitations stay within MaxCommand with the longest texts, and
// that longer lists may not be proposed.
func TestLongestInvitedJoins(t *testing.T) {
	invitee := waitroom.Invitee{Code: strings.Repeat("c", waitroom.MaxCode), Holder: strings.Repeat("h", waitroom.MaxHolder)}
	joins := Envelope{Cmd: &waitroom.JoinInvited{}}
	for fits(&joins) {
		joins.Cmd.(*waitroom.JoinInvited).Invitees = append(joins.Cmd.(*waitroom.JoinInvited).Invitees, invitee)
	}
	joins.Cmd.(*waitroom.JoinInvited).Invitees = joins.Cmd.(*waitroom.JoinInvited).Invitees[1:]
	invites := Envelope{Cmd: &waitroom.Invite{}}
	for range waitroom.MaxInvite {
		invites.Cmd.(*waitroom.Invite).List = append(invites.Cmd.(*waitroom.Invite).List, waitroom.Invitation{Code: invitee.Code, Seats: waitroom.MaxSeats})
	}
	for _, c := range []Envelope{joins, invites} {
		if n := len(AppendCommand(nil, &c)); n > MaxCommand || !fits(&c) {
			t.Errorf("command %d has %d bytes", c.Cmd.Op().Number, n)
		}
		if cmds, err := readEntry(entryOf(c)); err != nil || !reflect.DeepEqual(cmds, []Envelope{c}) {
			t.Errorf("command %d is not read again: %v", c.Cmd.Op().Number, err)
		}
	}
	invites.Cmd.(*waitroom.Invite).List = append(invites.Cmd.(*waitroom.Invite).List, waitroom.Invitation{Code: "one more"})
	if fits(&invites) {
		t.Error("too many invitations fit")
	}
}

func TestLimitsOfRequests(t *testing.T) {
	for more := range 2 {
		lists := []inventory.OfferList{{Prices: make([]int64, inventory.MaxOfferPrices)}, {Prices: make([]int64, more)}}
		for _, c := range []Command{
			&waitroom.Join{Requests: true, Entrants: make([]waitroom.Entrant, waitroom.MaxJoinRequests+more)},
			&waitroom.Join{Marked: true, Wide: true, Entrants: make([]waitroom.Entrant, waitroom.MaxJoinMarked+more)},
			&boxoffice.LimitHolds{Limits: inventory.HoldLimits{Offers: &inventory.OfferRules{Lists: lists}}},
		} {
			if _, err := readEntry(entryOf(Envelope{Cmd: c})); fits(&Envelope{Cmd: c}) != (more == 0) || (err == nil) != (more == 0) {
				t.Errorf("%T with %d above its limit: %v", c, more, err)
			}
		}
	}
}

// TestFormerKeyIsOneCommands checks that a former key does not stay in a reused Command, that a hold's bytes are the
// same whichever function writes them, and that no command without an idempotency key has a former one.
func TestFormerKeyIsOneCommands(t *testing.T) {
	key := inventory.Key{Hash: [16]byte{1}, Print: [32]byte{2}}
	repeated := Envelope{Cmd: &shard.Hold{Seats: []uint32{2}, Holder: []byte("ann"), Key: key}, FormerKey: &[16]byte{9}}
	plain := Envelope{Cmd: repeated.Cmd}
	var r Reader
	var c Buffer
	if err := r.Open(entryOf(repeated, plain, repeated, Envelope{Cmd: &shard.Tick{}})); err != nil {
		t.Fatal(err)
	}
	for i, want := range []bool{true, false, true, false} {
		if !r.Next(&c) || (c.FormerKey != nil) != want {
			t.Errorf("command %d has the former key %v; %v", i, c.FormerKey, r.Err)
		}
	}
	prefix := appendKeys(nil, &repeated)
	for _, bad := range [][]byte{
		AppendCommand(bytes.Clone(prefix), &repeated), // twice
		AppendCommand(appendKeys(nil, &Envelope{FormerKey: &[16]byte{}}), &plain),
		AppendCommand(bytes.Clone(prefix), &Envelope{Cmd: &shard.Tick{}}),
		AppendCommand(bytes.Clone(prefix), &Envelope{Cmd: &shard.Hold{}}),
		AppendCommand(bytes.Clone(prefix), &Envelope{Cmd: &shard.Claim{}}),
		appendKeys(appendAdmission(nil, &Envelope{Admission: waitroom.TicketRef{Ticket: 1}}), &repeated),
	} {
		raw := End(append(Begin(nil), bad...), Head{Count: 1})
		if _, err := readEntry(raw); !errors.Is(err, wire.ErrBadEntry) {
			t.Errorf("%x: %v", bad, err)
		}
	}
}
