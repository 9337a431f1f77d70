package boxoffice

import (
	"encoding/hex"
	"reflect"
	"strings"
	"testing"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
)

// encodings has each kind of command as it is in logs. An encoding may only grow, by new fields at its end.
var encodings = []struct {
	command Command
	hex     string
}{
	{&Step{Limit: 4096}, "8020"},
	{&Adjust{Nights: []AdjustNight{{1, 2, []AdjustLine{{AreaDelta{3, -4}, true, 5}}}}, Reason: "a", By: "b", Override: true, Key: inventory.Key{Hash: [16]byte{6}}}, "0101020103070105016101620106"},
	{&Adjust{AnyCaller: inventory.Key{Hash: [16]byte{1}}}, strings.Repeat("00", 52) + "01"},
	{&CancelEvent{Event: 1, Reason: "ill", Refund: true}, "0103696c6c01"},
	{&EndEvents{Events: []uint32{1, 2}}, "020102"},
	{&Assign{Event: 1, Booking: 2, Revision: 3, Previous: &UnitNight{4, 5}, Nights: []UnitNight{{6, 7}}, Named: true, Units: []string{"u"}}, "01020301040a01060e01010175"},
	{&ChangeNights{Span: []UnitNight{{1, 2}}}, strings.Repeat("00", 66) + "010104"},
	{&StartRenewals{Event: 1, Campaign: Campaign{Package: "a", Nights: []uint32{1, 2}, FromGroup: 3, FromEvent: 4, FromPackage: "b", Channel: "c", Deadline: 5}}, "0100000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000001610201020304016201630a"},
	{&Renew{Campaign: 1, Round: 2, Status: CampaignDone, Terms: Terms{[]EventTerms{{Event: 3}}}, Subscribers: []Subscriber{
		{Subscription{4, 5, 6}, []byte("a"), []WantedPlace{{MissedPlace{"b", true, MissUnpriced, 7}, []uint32{8}, "c"}}, true},
	}}, "01020104050601610101620102070108016301010103"},
	{&ChangeEvent{Event: 1, IfVersion: 2, Meta: []byte("{}"), OnsaleAt: 3, OffsaleAt: 4, Rules: inventory.Rules{PerHolder: 5, Orphans: seating.OrphansForbid, Gated: true}, Priced: true, Key: inventory.Key{Hash: [16]byte{6}, Print: [32]byte{7}}}, "0102027b7d06080502010106000000000000000000000000000000" + "07"},
	{&ChangeChart{Event: 1, IfVersion: 2, From: [32]byte{3}, Chart: [32]byte{4}, Plan: [32]byte{5}, Epoch: [16]byte{6}, Meta: []byte("{}"), Priced: true, Key: inventory.Key{Hash: [16]byte{7}}}, "010203000000000000000000000000000000000000000000000000000000000000000400000000000000000000000000000000000000000000000000000000000000050000000000000000000000000000000000000000000000000000000000000006000000000000000000000000000000027b7d0107"},
	{&ChangeChart{RenamedBits: []byte{5, 1}, RenamedShift: 2}, strings.Repeat("00", 166) + "02050102"},
	{&ChangeChart{Merged: []MergedCategory{{3, 1}}}, strings.Repeat("00", 168) + "010301"},
	{&MoveBooking{
		Event: 1, Booking: 2, Hold: 3, Settings: 4, Exchange: Exchange{[]Pair{{5, 6}}, []Place{{Seat: 6, Type: "child", Amount: 800, Off: 1}}}, Refund: 7,
		Key: inventory.Key{Hash: [16]byte{8}, Print: [32]byte{9}}, Payment: Payment{Amount: 10, Currency: [3]byte{'E', 'U', 'R'}, Method: []byte("bank"), Options: []byte("{}"), Grace: 11, TTL: 12},
	}, "010203040105060106c00c056368696c64020e08000000000000000000000000000000090000000000000000000000000000000000000000000000000000000000000014" + "4555520462616e6b027b7d1618"},
	{&JoinWaitlist{Event: 1, Wish: Wish{Quantity: 2, Category: 3, Accessible: 1, Companion: 1, Apart: true}, Holder: []byte("ann"), Offer: 900_000, Key: inventory.Key{Hash: [16]byte{4}, Print: [32]byte{5}}}, "01020301010103616e6ec0ee6d0400000000000000000000000000000005"},
	{&JoinWaitlist{Event: 1, Entrant: [16]byte{6}, Invitation: "CODE"}, "0100000000000000" + strings.Repeat("00", 48) + "06000000000000000000000000000000" + "04434f4445"},
	{&CancelPlaces{Cancel: shard.CancelSeats{Event: 1, Booking: 2, Seats: []uint32{3}, Refund: 4, Key: inventory.Key{Hash: [16]byte{7}}}, Has: []uint32{3, 5}}, "010201030802030507"},
	{&DeleteEvent{ID: "a", Placement: [16]byte{1}, Key: [16]byte{2}}, "0161" + "01000000000000000000000000000000" + "02"},
	{&LimitHolds{Event: 1, IfVersion: 2, Limits: inventory.HoldLimits{Life: 3, BuyerSeats: 4}}, "01020304"},
	{&DropCharts{Sums: shard.Sums{{3}}}, "0103"},
	{&ChangeVouchers{Event: 1, IfVersion: 2, Limit: 3, List: []Voucher{{Code: "A", InSettings: true, Withdrawn: true, Uses: 4, Percent: 5, Amount: 6, Currency: [3]byte{'E', 'U', 'R'}}}, Key: inventory.Key{Hash: [16]byte{7}}}, "010203010a0000000141010104050c45555207"},
	{&PayOut{Event: 1, Booking: 2, Payouts: []shard.JournalEntry{{Payment: 2, Kind: shard.JournalPayout, Reason: shard.TenderCash, Amount: 4, From: 5, By: "a"}}, Key: inventory.Key{Hash: [16]byte{6}}}, "01020102030408000a016106"},
	{&PayOut{Event: 1, Booking: 2, Payouts: []shard.JournalEntry{{Payment: 2, Kind: shard.JournalPayout, Amount: 4, From: 5, By: "a"}}, Key: inventory.Key{Hash: [16]byte{6}}}, "01020102030008000a016106"},
	{&PayOut{Event: 1, Booking: 2, By: "a", With: shard.TenderCash, Ranges: []PaidRange{{Payment: 2, From: 5, Amount: 4}}}, "010200" + strings.Repeat("00", 48) + "016104" + "01020a08"},
	{&CorrectLedger{Event: 1, Booking: 2, Entries: []shard.JournalEntry{{Payment: 2, Kind: shard.JournalRefund, Reason: shard.RefundOfKept, Amount: 4, From: 5, By: "a"}}, Key: inventory.Key{Hash: [16]byte{6}}}, "01020102010608000a016106"},
	{&NoteMail{Event: 1, Booking: 2, Mail: Mail{Kind: 3, Content: MailContent{4, 5, 6, 7}, Reply: 8}}, "0102030405060708"},
	{&SettleResales{Event: 1, Buyer: 2}, "0102"},
	{&AnnounceBooking{Event: 1, Booking: 2, Key: inventory.Key{Hash: [16]byte{3}}}, "010203"},
	{&QueueMail{Event: 1, Bookings: []uint32{2}, Resend: true, Key: inventory.Key{Hash: [16]byte{3}}}, "0101020103"},
	{&ChangeVouchers{List: []Voucher{{Code: "A", Limits: VoucherLimits{Until: 1, Tickets: 3, PerUse: 4}}}}, "000000010d00000001410000000000000000020304"},
	{&SetPartyTerms{Event: 1, Party: 2, Terms: Terms{Events: []EventTerms{{
		Event: 1, Settings: 3, Types: []TicketType{{Name: "c", Count: 4}}, Voucher: "V", Discount: Discount{Listed: true, Percent: 6},
		VoucherUses: 5, Limits: VoucherLimits{Until: 1, Tickets: 7, PerUse: 8}, Tickets: 9,
	}}}}, "0102" + strings.Repeat("00", 48) + "010103" + "010163040000" + "01560500" + "010006" + "02070809"},
	{&ChangeTickets{
		Event: 1, Booking: 2, Action: ActionExchange, Settings: 3, Hold: 4,
		From:    Tickets{SoldAs: 5, List: TicketList{{Key: 6, Code: 6, Seat: 6, Type: "a", Amount: 7, Off: 1, Ended: true, Revoked: 3, Reissue: 4, ReissuedAt: 5}}},
		Changes: []TicketChange{{Unused: true, Seat: 8, Type: "b", Amount: 9, Off: 2}}, Resales: []uint32{10}, Refund: 11, Key: inventory.Key{Hash: [16]byte{12}},
		Override: true, Keep: 13, Payment: Payment{Amount: 14, Seller: "s"},
	}, "01020203040005" + "0106060601610e020103040a" + "0100010801621204" + "010a" + "16" + "0c" + strings.Repeat("00", 47) + "011a" + "1c000000000000000173"},
	{&ChangeHold{
		Hold: 2, Token: 3, Seats: []uint32{4}, Buyer: true, Long: true, Admitted: true, Room: 11, Ticket: 12, Channel: [16]byte{13},
		Terms: EventTerms{
			Event: 1, Settings: 5, HoldTerms: HoldTerms{Types: []TicketType{{Name: "c", Count: 6}}, Voucher: "V", Discount: Discount{Listed: true, Percent: 8}},
			VoucherUses: 7, Limits: VoucherLimits{Until: 1, Tickets: 9, PerUse: 10},
		},
	}, "010203" + strings.Repeat("00", 48) + "010405" + "010163060000" + "015607" + "010008" + "02090a" + "0101010b0c0d"},
	{&ChangeHold{Shrink: true, AllowOrphans: true}, strings.Repeat("00", 83) + "0101"},
	{&ChangeTickets{Channel: "c", FromChannel: 2}, strings.Repeat("00", 70) + "016302"},
	{&LeaveWaitlist{Event: 1, Party: 2}, "0102"},
	{&ChangeEvent{Limits: inventory.HoldLimits{Life: 1, BuyerSeats: 2}, DropOverrides: true, Vouchers: []Voucher{{Code: "A"}}}, strings.Repeat("00", 58) + "0102" + "01" + "01020000000141"},
	{&ChangeEvent{Limits: inventory.HoldLimits{Types: &inventory.TypeLimits{{Name: "e", From: 1, Until: 2, Tickets: 3}}}}, strings.Repeat("00", 62) + "010165020403"},
	{&LimitHolds{Limits: inventory.HoldLimits{Types: &inventory.TypeLimits{{Name: "e", Tickets: 3}}}}, "00000000" + "010165000003"},
	{&LimitHolds{Limits: inventory.HoldLimits{
		Presales: &[]inventory.Presale{{Channel: "c", From: 1, Until: 2, AllSeats: true}},
		Offers: &inventory.OfferRules{
			HoldSeconds: 3, Min: 4, Max: 5, Hidden: true, Paired: true, Categories: []inventory.NamedCategory{{Name: 6, Number: 7}}, Types: []string{"t"},
			Lists: []inventory.OfferList{{Channel: 8, Hidden: 9, Prices: []int64{10}}},
		},
	}}, "0000000000" + "010163020401" + "010304050101" + "010607" + "010174" + "0108090114"},
	{&ChangeEvent{Limits: inventory.HoldLimits{Offers: &inventory.OfferRules{HoldSeconds: 3}}}, strings.Repeat("00", 64) + "0103"},
	{&ChangeChart{Offers: &inventory.OfferRules{HoldSeconds: 3}}, strings.Repeat("00", 169) + "0103"},
	{&ChangeChart{KeepBlocks: true}, strings.Repeat("00", 172) + "01"},
	{&ChangeChart{Products: &inventory.ProductLimits{{}, {Product: 1, Places: 3}}}, strings.Repeat("00", 171) + "01" + "0200000103"},
	{&ChangeEvent{Limits: inventory.HoldLimits{Products: &inventory.ProductLimits{{Places: 3}}}}, strings.Repeat("00", 72) + "01" + "010003"},
	{&LimitHolds{Limits: inventory.HoldLimits{Products: &inventory.ProductLimits{{Places: 3}}}}, strings.Repeat("00", 10) + "01" + "010003"},
	{&WriteOff{Whole: &shard.CancelSeats{Event: 1, Booking: 2, Keep: 3, KeepByNight: []int64{3}, Key: inventory.Key{Hash: [16]byte{4}}}, Reason: "r", By: "b"},
		"010102060106" + "04" + strings.Repeat("00", 47) + "0000" + "01720162"},
	{&WriteOff{Tickets: &ChangeTickets{Event: 1, Booking: 2, Action: ActionCancel}}, "0001" + "03000000" + "010201"},
	{&WriteOff{Nights: &ChangeNights{Event: 1, Booking: 2}}, "000001" + "02000000" + "0102"},
	{&ChangeHold{ByLine: true}, strings.Repeat("00", 86) + "01"},
	{&JoinWaitlist{Wish: Wish{Fallbacks: [3]uint32{1, 2, 3}, Among: 4}, MaxPrice: new(int64(5))}, strings.Repeat("00", 76) + "01020304010a"},
	{&ChangeTickets{Tax: "[]"}, strings.Repeat("00", 72) + "025b5d"},
	{&CancelEvent{Series: []uint32{1, 2}}, "000000020102"},
	{&ChangeNights{
		Event: 1, Booking: 2, Nights: []ChangeTickets{{Event: 3, Action: ActionCancel}}, Keep: 4, Payment: Payment{Amount: 5},
		To: &Arrival{Night: ChangeTickets{Event: 6, Action: ActionExchange}, Transfer: 7, Tax: "[]", Counter: &CounterSale{}},
	}, "01020103000000030001080a" + strings.Repeat("00", 56) + "01030000000600020e025b5d01"},
	{&ChangeNights{To: &Arrival{
		Night: ChangeTickets{Action: ActionExchange}, Origins: []Origin{{Night: 1, Voucher: "v", Channel: "c", Fees: "{}", Tickets: []Descent{{Index: 2, Sold: 3}}}},
	}}, strings.Repeat("00", 61) + "0103000000000002000000010101760163027b7d00010203"},
	{&ChangeNights{Order: &OrderSeen{Events: 1, Reschedules: 2, Series: []byte("s"), From: 3, To: 4, Near: []uint32{5}, FirstDate: "a", LastDate: "b"}}, strings.Repeat("00", 65) + "01" + "0102017306080105" + "01610162"},
	{&ChangeEvent{UndoScansBefore: 1}, strings.Repeat("00", 70) + "02"},
	{&ChangeEvent{Reschedule: &Reschedule{
		Seen: OrderSeen{Events: 1}, Position: 2, Start: 3, Passes: true, ByPosition: Sides{[]uint32{4}, []uint32{5}}, ByStart: Sides{[]uint32{6}, []uint32{7}}, Allowed: 8,
	}}, strings.Repeat("00", 71) + "01" + "0100000000000000" + "040601" + "0104010501060107" + "08"},
	{&ChangeNights{Revisions: []uint32{0, 7}}, strings.Repeat("00", 62) + "020007"},
	{&ChangeNights{Revision: 1, Stay: &Stay{
		Added:     []AddedNight{{Night: ChangeTickets{Action: ActionExchange}, Model: 2, Copies: []Model{{Key: 3, Pass: 4}}}},
		Transfers: []int64{5}, Fees: 6, Issue: 8,
	}}, strings.Repeat("00", 63) + "010101" + "03000000000002" + "00000000" + "02010304" + "010a0c08"},
	{&ChangeNights{Stay: &Stay{Vouchers: []StayVoucher{{Event: 1, Booking: 2, Tickets: 3, Voucher: Voucher{Code: "v"}}}}},
		strings.Repeat("00", 64) + "01" + "00000000" + "01010203" + "020000000176"},
	{&ChangeNights{Stay: &Stay{Added: []AddedNight{{Night: ChangeTickets{Action: ActionExchange}, Edit: &NightEdit{
		Exchanged: []TicketChange{{Index: 1, Seat: 2}}, Ended: []TicketChange{{Index: 3}}, Transfer: 4, Refund: 5, Tax: "t",
	}}}}}, strings.Repeat("00", 64) + "0101" + "03000000000002" + "00000000" + "0000" + "00000000" + "0000" + "01" + "01010002000000" + "01030000000000" + "080a0174"},
	{&ChangePackageHold{Event: 1, Hold: 2, Token: 3, Nights: []ChangeHold{{Hold: 4, Terms: EventTerms{
		HoldTerms: HoldTerms{Package: &PackageShare{Name: "p", Nights: 5, First: true}}, Limits: VoucherLimits{Series: 6}, OtherNights: 7,
	}}}}, "010203" + strings.Repeat("00", 48) + "015c0000000004" + strings.Repeat("00", 83) + "06017005010607"},
	{&ReissueSeason{Event: 1, Booking: 2, Scope: 1, Nights: []SeasonNight{{Event: 3, Booking: 4, Hold: 5, Changes: []TicketChange{{Index: 6}}}}}, "010201010304050000000106"},
	{&StartRenewals{Campaign: Campaign{Package: "p", Nights: []uint32{1}, FromGroup: 2, FromEvent: 3, FromPackage: "q", Channel: "c", Deadline: 4}}, strings.Repeat("00", 49) + "0170010102030171016308"},
	{&Renew{Campaign: 1, Round: 2, Status: 1, Subscribers: []Subscriber{
		{From: Subscription{3, 4, 5}, Holder: []byte("h"), Places: []WantedPlace{{Codes: []uint32{6}, Type: "t"}}, TypesDropped: true},
	}}, "01020103040501680100000000010601740101"},
	{&ChangeHold{Terms: EventTerms{HoldTerms: HoldTerms{Counter: &CounterSale{}}}}, strings.Repeat("00", 85) + "01"},
	{&SetPartyTerms{Terms: Terms{Events: []EventTerms{{Counter: &CounterSale{Waived: []string{"f"}}}}}}, strings.Repeat("00", 50) + "01" + strings.Repeat("00", 13) + "01010166"},
	{&GiveBack{Event: 1, Booking: 2, Seats: []uint32{3}, Has: []Place{{Seat: 3, Amount: 4000}}, Key: inventory.Key{Hash: [16]byte{6}, Print: [32]byte{7}}}, "010201030103c03e00000600000000000000000000000000000007"},
	{&TakeBack{Event: 1, Booking: 2, Seats: []uint32{3, inventory.AreaCode(0, 2)}, Key: inventory.Key{Hash: [16]byte{6}, Print: [32]byte{7}}}, "0102020382808080080600000000000000000000000000000007"},
	{&CheckIn{Ticket: TicketRef{Event: 1, Booking: 2, Code: 3}, Door: "north", At: 4, Once: [16]byte{5}}, "010203056e6f7274680805"},
	{&CheckOut{CheckIn{Ticket: TicketRef{Event: 1, Booking: 2, Code: 3}, Door: "north", At: 4, Once: [16]byte{5}}}, "010203056e6f7274680805"},
	{&UndoCheckIn{Event: 1, Checkin: 2, Booking: 3}, "010203"},
	{&PayPrepaid{Payment: []byte("p"), FirstTryOnly: true, PayOrder: PayOrder{Pay: shard.Pay{Event: 1, Hold: 2}}}, "0170010102"},
	{&Confirm{Confirmation: shard.Confirmation{Event: 1, Hold: 2, Reference: []byte("r"), Amount: 3, Currency: [3]byte{'E', 'U', 'R'}, Seller: "s", Token: 4, Parts: []int64{3}, Anew: 5}, Refuse: true, Order: Order{Reference: "o"}}, "010201720645555201730401060501016f"},
	{&NoteMail{LocalDates: 1, Reissues: 2}, "000000000000000000000102"},
	{&NoteMail{Money: 3, Entries: []byte{0, 4}}, "00000000000000000000000003020004"},
	{&SettleImport{Attempt: 1, ImportDecision: ImportDecision{Commit: true, Refused: []uint32{2}}}, "01010102"},
	{&ImportBookings{Attempt: ImportAttempt{ID: 1, Home: 2}}, "0000000102"},
	{&PauseMail{Call: 1, Subject: 2, End: true}, "010201"},
	{&CountMail{Network: 1, Recipient: 2, Message: 3, PerRecipient: 4, PerNetwork: 5}, "0102030405"},
	{&PayOrder{Pay: shard.Pay{Event: 1, Hold: 2, Token: 3, Amount: 4, Currency: [3]byte{'E', 'U', 'R'}, Parts: []int64{4}, Method: []byte("m"), Options: []byte("{}"), Grace: 5, Key: inventory.Key{Hash: [16]byte{6}, Print: [32]byte{7}}}, Order: Order{Reference: "r", Email: "e", Names: []SeatName{{Part: 8, Seat: 9, Name: "n"}}, Free: []OrderField{{Key: "k", Kind: FreeJSON, Value: "1"}}}}, "010203084555520108016d027b7d0a06000000000000000000000000000000070000000000000000000000000000000000000000000000000000000000000001720165010809016e01016b020131"},
	{&ChangeOrder{Event: 1, Booking: 2, Change: OrderChange{SetReference: true, SetEmail: true, NoNames: true, NoFree: true, Order: Order{Reference: "r"}}, Key: inventory.Key{Hash: [16]byte{6}, Print: [32]byte{7}}}, "01020101010101720000000600000000000000000000000000000007"},
	{&PayOrder{Order: Order{BuyerName: "b", Terms: []string{"/t"}}}, "00000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000016201022f74"},
	{&PayOrder{Order: Order{BuyerName: "b", Terms: []string{"/t"}}, CopiedFrom: "h"}, "00000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000016201022f7400000168"},
	{&ChangeOrder{Change: OrderChange{SetBuyerName: true, Order: Order{BuyerName: "b"}}}, "00000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000010162"},
	{&ImportBookings{Event: 1, Items: []ImportedBooking{{Seats: []uint32{2, 3}, Holder: []byte("h"), Sale: inventory.Sale{Amount: 4, Currency: [3]byte{'E', 'U', 'R'}, Payment: []byte("p")}, BookedAt: 5, Order: Order{Reference: "r"}}}}, "010102020301680a0845555201700172"},
	{&ImportBookings{Event: 1, Firsts: []uint32{2}, Items: []ImportedBooking{{
		Seats: []uint32{2}, Later: []shard.ImportPart{{Event: 3, Seats: []uint32{4}, Amount: 5}}, Fees: 6, LaterPlaces: [][]Place{{{Seat: 4, Amount: 5}}},
		Span: true, Seen: &OrderSeen{Events: 7}, Step: ImportReserve, Reserved: 8,
	}}}, "01010102000000000000000000000000000000000001020108010301040a0101040a00000c010107"},
}

func TestEncodingsDoNotChange(t *testing.T) {
	seen := make(map[uint8]bool)
	for _, e := range encodings {
		seen[e.command.Op().Number] = true
		data, err := hex.DecodeString(e.hex)
		if err != nil {
			t.Fatal(err)
		}
		if got := hex.EncodeToString(fields.Append(nil, e.command)); got != e.hex {
			t.Errorf("%T is written as %s, and was %s", e.command, got, e.hex)
		}
		if c, err := read(e.command.Op().Number, data); err != nil || !reflect.DeepEqual(c, e.command) {
			t.Errorf("%s reads as %+v: %v", e.hex, c, err)
		}
	}
	for _, op := range opcode.All() {
		if op.Office && !seen[op.Number] {
			t.Errorf("%T has no encoding", op.New())
		}
	}
}

// read decodes the command with this number.
func read(number uint8, data []byte) (Command, error) {
	op := opcode.Find(number, true)
	if op == nil {
		return nil, fields.ErrCorrupt
	}
	c := op.New().(Command)
	return c, fields.Read(data, c)
}
