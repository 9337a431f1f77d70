package engine_test

import (
	"crypto/sha256"
	"encoding/binary"
	"reflect"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/shard/inventory"
)

// goldenSum is the SHA-256 of fields, each preceded by its length.
func goldenSum(fields ...string) [32]byte {
	var b []byte
	for _, f := range fields {
		b = append(binary.LittleEndian.AppendUint32(b, uint32(len(f))), f...)
	}
	return sha256.Sum256(b)
}

// TestClaimFingerprints pins what the fingerprints of claims cover. They stay in the log for 24 hours, so a retry across an upgrade
// would fail with ErrIdempotencyMismatch if one changed. Never edit a value here.
func TestClaimFingerprints(t *testing.T) {
	t.Parallel()
	eur := func(amount int64) *engine.Money { return &engine.Money{Amount: amount, Currency: "EUR"} }
	priced := engine.PriceSettings{
		TicketTypes: map[string]map[string]engine.Money{"child": {"stalls": *eur(500)}},
		Vouchers:    map[string]engine.Voucher{"SPRING": {Amount: eur(100)}},
		Fees:        map[string]engine.Fee{"service": {Per: engine.PerTicket, Amount: eur(50)}},
	}
	e, ids := openHouse(t, engine.Config{Groups: 1},
		engine.EventSpec{}, engine.EventSpec{PriceSettings: priced}, engine.EventSpec{WaitingRoom: waitingRoom(nil)})
	plain := ids[0]
	billed := ids[1]
	gated := ids[2]
	token := admittedTo(t, e, gated, "ada").AdmissionToken
	version := uint64(1000)
	const (
		nothingMore = `"Expected":null,"IfVersion":null,"ChannelKey":""`
		onlySeats   = `"Areas":null,"Best":null,` + nothingMore
		usualEnd    = `}],false,false,"","","",0,"ada"]`
	)
	for name, c := range map[string]struct {
		r    engine.HoldRequest
		want []string
	}{
		"named seats":   {engine.HoldRequest{EventID: plain, SeatIDs: []string{"A-2", "A-1"}}, []string{"ada", "0", "A-2", "A-1"}},
		"a lease":       {engine.HoldRequest{EventID: plain, SeatIDs: []string{"A-3"}, Mode: engine.ModeLease, TTL: time.Minute}, []string{"ada", "60000000000", "A-3", "lease"}},
		"with a fee":    {engine.HoldRequest{EventID: billed, SeatIDs: []string{"A-1"}, Accept: engine.AcceptExact}, []string{"ada", "0", "A-1"}},
		"with channels": {engine.HoldRequest{EventID: plain, SeatIDs: []string{"A-4"}, Channels: []string{"press"}}, []string{"ada", "0", "A-4"}},
		"admitted":      {engine.HoldRequest{EventID: gated, SeatIDs: []string{"A-1"}, AdmissionToken: token, Mode: engine.ModeQueue}, []string{"ada", "0", "A-1"}},
		"substitutes": {
			engine.HoldRequest{EventID: plain, SeatIDs: []string{"A-5"}, Mode: engine.ModeSkipLocked, Accept: engine.AcceptSubstitute, Orphans: engine.OrphansAllow, TTL: time.Second * 90},
			[]string{`[[{"EventID":"house:2099-06-01","SeatIDs":["A-5"],` + onlySeats + `}],false,false,"skip_locked","substitute","allow",90000000000,"ada"]`},
		},
		"tickets and a voucher": {
			engine.HoldRequest{
				EventID: billed, SeatIDs: []string{"A-3", "A-2"}, Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 3}}, Voucher: " spring",
				Tickets: []engine.TicketRequest{{Type: "child", SeatID: "A-2"}, {Type: "child ", AreaID: "pit", Count: 2}},
			},
			[]string{`[[{"EventID":"house:2099-06-02","SeatIDs":["A-3","A-2"],"Areas":[{"area_id":"pit","quantity":3}],"Best":null,` + nothingMore +
				`,"Tickets":[{"Type":"child","SeatID":"A-2","AreaID":"","Count":0},{"Type":"child ","SeatID":"","AreaID":"pit","Count":2}],"Voucher":" spring"` + usualEnd},
		},
		"empty lists": {
			engine.HoldRequest{EventID: plain, SeatIDs: []string{}, Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 1}}, Tickets: []engine.TicketRequest{}},
			[]string{`[[{"EventID":"house:2099-06-01","SeatIDs":[],"Areas":[{"area_id":"pit","quantity":1}],"Best":null,` + nothingMore + usualEnd},
		},
		"best available": {
			engine.HoldRequest{EventID: gated, AdmissionToken: token, Best: &engine.BestRequest{Quantity: 2, Category: "stalls", Near: "C-5"}},
			[]string{`[[{"EventID":"house:2099-06-03","SeatIDs":null,"Areas":null,"Best":{"Quantity":2,"Category":"stalls","Section":"","Near":"C-5",` +
				`"NearPoint":null,"Apart":false,"AcrossAisle":false,"Accessible":0,"Companion":0},` + nothingMore + usualEnd},
		},
		"near a point, and text that JSON escapes": {
			engine.HoldRequest{EventID: gated, AdmissionToken: admittedTo(t, e, gated, `<"Zoë" & \>`).AdmissionToken, HolderID: `<"Zoë" & \>`,
				Best: &engine.BestRequest{Quantity: 1, NearPoint: &engine.Point{X: 900.5, Y: -1e-7}, Apart: true, AcrossAisle: true}},
			[]string{`[[{"EventID":"house:2099-06-03","SeatIDs":null,"Areas":null,"Best":{"Quantity":1,"Category":"","Section":"","Near":"",` +
				`"NearPoint":{"X":900.5,"Y":-1e-7},"Apart":true,"AcrossAisle":true,"Accessible":0,"Companion":0},` + nothingMore +
				`}],false,false,"","","",0,"\u003c\"Zoë\" \u0026 \\\u003e"]`},
		},
		"versions": {
			engine.HoldRequest{EventID: plain, SeatIDs: []string{"B-1"}, Expected: []engine.SeatVersion{{SeatID: "B-1"}}, IfVersion: &version},
			[]string{`[[{"EventID":"house:2099-06-01","SeatIDs":["B-1"],"Areas":null,"Best":null,"Expected":[{"seat_id":"B-1","version":0}],"IfVersion":1000,"ChannelKey":""` + usualEnd},
		},
		"one of two events": {
			engine.HoldRequest{Items: items(ids[:2], "B-5"), AnyOf: true},
			[]string{`[[{"EventID":"house:2099-06-01","SeatIDs":["B-5"],` + onlySeats + `},{"EventID":"house:2099-06-02","SeatIDs":["B-5"],` + onlySeats + `}],true,false,"","","",0,"ada"]`},
		},
	} {
		c.r.IdempotencyKey = name
		if c.r.HolderID == "" {
			c.r.HolderID = "ada"
		}
		h, err := e.Hold(engine.WithCaller(t.Context(), engine.Caller{Name: "shop"}), c.r)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		hash := goldenSum("shop", "hold", h.EventID, name)
		if known, same := e.KnowsKey(h.EventID, inventory.Key{Hash: [16]byte(hash[:]), Print: goldenSum(c.want...)}); !known || !same {
			t.Errorf("%s: the key's hash is the same: %v; its fingerprint: %v", name, known, same)
		}
	}
}

// TestBookFingerprints does the same for Book. Never edit a value here.
func TestBookFingerprints(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 1}, engine.EventSpec{}, engine.EventSpec{})
	for name, c := range map[string]struct {
		hold  engine.HoldRequest
		order engine.OrderDetails
		want  []string
	}{
		"no order":   {engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-1"}}, engine.OrderDetails{}, nil},
		"an address": {engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-2"}}, engine.OrderDetails{Email: " ada@example.org"}, []string{"{ ada@example.org [] []}"}},
		"all fields": {
			engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-3", "A-4", "A-5"}},
			engine.OrderDetails{
				OrderReference: "No.  7", Email: "zoe@example.org", Names: map[string]string{"A-5": "Zoe\u0308\u00a0 Ng ", "A-3": "Al", "A-4": ""},
				Metadata: map[string]any{"vip": true, "crm": 4711, "note": "a  b", "old": nil},
			},
			[]string{"{No. 7 zoe@example.org [{0 2 Al} {0 3 } {0 4 Zo\u00eb Ng}] [{crm 2 4711} {note 1 a  b} {old 0 } {vip 2 true}]}"},
		},
		"two events": {
			engine.HoldRequest{Items: items(ids, "A-6")}, engine.OrderDetails{Names: map[string]string{"A-6": "Al"}},
			[]string{"{  [{0 5 Al} {1 5 Al}] []}"},
		},
	} {
		c.hold.HolderID = "ada"
		h := claim(t, e, c.hold)
		const options = `{"method":"sandbox"}`
		_, err := e.Book(engine.WithCaller(t.Context(), engine.Caller{Name: "shop"}), engine.BookRequest{
			HoldID: h.HoldID, FencingToken: h.FencingToken, PaymentMethod: "sandbox", PaymentOptions: []byte(options), IdempotencyKey: name, OrderDetails: c.order,
		})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		hash := goldenSum("shop", "book", h.EventID, name)
		want := append([]string{h.HoldID, strconv.FormatUint(h.FencingToken, 10), "sandbox", options}, c.want...)
		if known, same := e.KnowsKey(h.EventID, inventory.Key{Hash: [16]byte(hash[:]), Print: goldenSum(want...)}); !known || !same {
			t.Errorf("%s: the key's hash is the same: %v; its fingerprint: %v", name, known, same)
		}
	}
}

// TestRetryListsSeatsAsAtFirst: a retry has the seats and their prices in the order of the first response.
func TestRetryListsSeatsAsAtFirst(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 1}, engine.EventSpec{})
	r := engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"B-2", "A-1", "B-1"}, HolderID: "ada", IdempotencyKey: "once"}
	first, err := e.Hold(t.Context(), r)
	again, errAgain := e.Hold(t.Context(), r)
	if err != nil || errAgain != nil || !slices.Equal(again.SeatIDs, first.SeatIDs) || !reflect.DeepEqual(again.Price(), first.Price()) {
		t.Errorf("first %v %+v, %v; again %v %+v, %v", first.SeatIDs, first.Price(), err, again.SeatIDs, again.Price(), errAgain)
	}
}
