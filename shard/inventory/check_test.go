package inventory

import (
	"strings"
	"testing"
)

// planted has violations of every invariant, each written directly into an event. The event's
// seats are: 0 and 1 booked (hold 1, booking 1), 2 held (hold 2), 3 held with an idempotency
// key (hold 3), 4 blocked with a reason, 5 free.
var planted = map[string]struct {
	plant func(e *Event)
	want  string
}{
	"seat sold twice": {func(e *Event) {
		e.pageOf(2).seatsOf(1)[0] = 0
	}, "seat 0"},
	"seat held twice": {func(e *Event) {
		e.pageOf(3).seatsOf(2)[0] = 2
	}, "seat 2 is allocated twice: to hold 2 and to hold 3"},
	"one hold booked twice": {func(e *Event) {
		e.lastBooking++
		e.bookingPages[0].records = append(e.bookingPages[0].records, e.bookingPages[0].records[0])
		e.bookingPages[0].used++
		e.sum += e.bookingPages[0].sum(1, 2)
	}, "booking 2 is of hold 1"},
	"held seat says free":       {func(e *Event) { e.seatPages[0].packed[0] &^= 3 << 4 }, "seat 2"},
	"free seat says held":       {func(e *Event) { e.seatPages[0].packed[1] |= 1 << 2 }, "seat 5"},
	"free seat says booked":     {func(e *Event) { e.seatPages[0].packed[1] |= 2 << 2 }, "seat 5"},
	"wrong owner":               {func(e *Event) { e.seatPages[0].last[2].owner = 1 }, "seat 2"},
	"counts":                    {func(e *Event) { e.counts.Available++ }, "counts"},
	"seat ahead of its event":   {func(e *Event) { e.seatPages[0].last[2].setVersion(99) }, "version 99"},
	"two seats at one version":  {func(e *Event) { e.seatPages[0].last[2].half = e.seatPages[0].last[3].half }, "both changed"},
	"version nobody changed at": {func(e *Event) { e.version++ }, "newest"},
	"digest":                    {func(e *Event) { e.sum++ }, "digest"},
	"holder's name":             {func(e *Event) { e.pageOf(1).text[0] ^= 1 }, "digest"},
	"payment":                   {func(e *Event) { e.bookingPages[0].text[4] ^= 1 }, "digest"},
	"amount":                    {func(e *Event) { e.bookingPages[0].records[0].Amount++ }, "digest"},
	"reason":                    {func(e *Event) { e.reasons[0].text[4] = "other" }, "digest"},
	"reason without block":      {func(e *Event) { e.reasons[0].text[9] = "x" }, "not blocked"},
	"hold's state":              {func(e *Event) { e.pageOf(2).state[1] = 9 }, "state 9"},
	"hold's end":                {func(e *Event) { e.pageOf(2).expires[1]++ }, "digest"},
	"hold ended, seat kept": {func(e *Event) {
		p := e.pageOf(2)
		p.state[1] = HoldReleased
		p.expires[1] = p.lastEnded
		p.active--
	}, "seat 2"},
	"page counts an ended hold": {func(e *Event) { e.pageOf(2).state[1] = HoldReleased }, "active"},
	"active holds":              {func(e *Event) { e.pageOf(2).active++ }, "active"},
	"page too short":            {func(e *Event) { e.pageOf(2).used-- }, "page of hold 1"},
	"page's last end":           {func(e *Event) { e.pageOf(2).lastEnded++ }, "ended"},
	"page due too late":         {func(e *Event) { e.pageOf(2).due = never }, "due"},
	"block due too late":        {func(e *Event) { e.holdBlocks[0].due = never }, "due"},
	"event due too late":        {func(e *Event) { e.due = never }, "due"},
	"newest hold lost":          {func(e *Event) { e.lastHold = 9000 }, "beyond"},
	"hold of a lost seat":       {func(e *Event) { e.pageOf(4).seatsOf(3)[0] = 6 }, "no such seat"},
	"booking of no hold":        {func(e *Event) { e.bookingPages[0].records[0].Hold = 77 }, "hold 77"},
	"booking of another's hold": {func(e *Event) { e.bookingPages[0].records[0].Hold = 2 }, "booking 1"},
	"booking's state":           {func(e *Event) { e.bookingPages[0].records[0].State = 7 }, "state 7"},
	"booking's seats":           {func(e *Event) { e.bookingPages[0].seats[1] = 5 }, "booking 1"},
	"hold of no booking":        {func(e *Event) { e.pageOf(1).expires[0] = 5 }, "booking 5"},
	"key not indexed":           {func(e *Event) { *e.keys.index = hashIndex{} }, "key"},
	"key indexed elsewhere":     {func(e *Event) { e.keys.reindex(&[16]byte{1}, 1) }, "key"},
	"key too many":              {func(e *Event) { e.keys.reindex(&[16]byte{2}, 0) }, "index"},
	"key's answer":              {func(e *Event) { e.keys.at(0).token++ }, "digest"},
	"key's time":                {func(e *Event) { e.keys.at(0).at -= Retention }, "due"},
	"key's page":                {func(e *Event) { e.keys.base++ }, "base"},
	"keys out of order": {func(e *Event) {
		e.keys.next++
		e.keys.pages[0].records = append(e.keys.pages[0].records, *e.keys.at(0))
		e.keys.at(1).at--
		e.keys.reindex(&[16]byte{1}, 1)
	}, "older"},
	"holders not counted": {func(e *Event) { e.rules.PerHolder = 9 }, "holders"},
	"holder's count": {func(e *Event) {
		e.ChangeSettings(nil, 0, 0, Rules{PerHolder: 9})
		e.holders.list[0].seats++
	}, "counted with 5"},
	"first era's hold": {func(e *Event) { e.era.Hold = 1 }, "first era"},
	"era with a low base": {func(e *Event) {
		e.pastEras = e.Eras()
		e.era = Era{Hold: 1, Booking: 1, Base: 1<<32 - 1}
	}, "era 1"},
	"era of holds to come": {func(e *Event) {
		e.pastEras = e.Eras()
		e.era = Era{Hold: 6, Booking: 1, Base: 1 << 32}
	}, "era 1"},
	"era of books to come": {func(e *Event) {
		e.pastEras = e.Eras()
		e.era = Era{Hold: 1, Booking: 3, Base: 1 << 32}
	}, "era 1"},
	"era without tokens": {func(e *Event) {
		e.pastEras = e.Eras()
		e.era = Era{Hold: 1, Booking: 1, Base: MaxToken - 1<<32 + 2}
	}, "era 1"},
}

// pageOf returns the page of a hold, so that a test can damage it.
func (e *Event) pageOf(n uint32) *holdPage {
	p, _ := e.hold(n)
	return p
}

func TestCheckFindsWhatWasPlanted(t *testing.T) {
	for name, tc := range planted {
		t.Run(name, func(t *testing.T) {
			e := plantable(t)
			if err := e.Check(); err != nil {
				t.Fatalf("before: %v", err)
			}
			tc.plant(e)
			if err := e.Check(); err == nil || !strings.Contains(err.Error(), tc.want) {
				t.Fatalf("Check says %v, want something about %q", err, tc.want)
			}
		})
	}
}

func plantable(t *testing.T) *Event {
	d := &desk{t, newEvent(6), start}
	d.e.Sell(d.now, d.ok(d.hold(0, 1)).Number, &Sale{Amount: 12_50, Currency: [3]byte{'E', 'U', 'R'}, Payment: []byte("pay_1")})
	d.ok(d.hold(2))
	d.ok(d.holdWith(key(1, 1), 3))
	d.e.EndHold(d.now, d.ok(d.hold(5)).Number, HoldReleased)
	d.e.Block([]uint32{4}, []byte("camera"))
	return d.e
}
