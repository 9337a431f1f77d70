package engine_test

import (
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/engine/pricing"
)

func coded(v engine.Voucher, codes ...string) (list []pricing.CodedVoucher) {
	for _, code := range codes {
		list = append(list, pricing.CodedVoucher{Code: code, Voucher: v})
	}
	return list
}

var (
	freeOnce = engine.Voucher{Percent: 100_00, Uses: 1}
	tenOff   = engine.Voucher{Percent: 10_00}
)

func TestGuessableVouchersAreRefusedOnEveryWayIn(t *testing.T) {
	t.Parallel()
	n := openInn(t, 2, nil)
	ctx := t.Context()
	id := n.ids[0]
	for what, list := range map[string][]pricing.CodedVoucher{
		"short":            coded(tenOff, "VIP"),
		"short and free":   coded(freeOnce, "critic"),
		"counted":          coded(freeOnce, "sponsor-0009", "SPONSOR-0010"),
		"without zeros":    coded(freeOnce, "SPONSOR-9", "SPONSOR-10"),
		"in tens":          coded(freeOnce, "SPONSOR-20", "SPONSOR-30"),
		"in the middle":    coded(freeOnce, "TEAM-7-2030", "TEAM-8-2030"),
		"lettered":         coded(freeOnce, "SPONSOR-A", "SPONSOR-B"),
		"for some tickets": coded(engine.Voucher{Amount: new(euros(50_00)), Tickets: 2}, "GIFT-41", "GIFT-42"),
	} {
		addition := engine.VoucherAddition{EventID: id, List: list}
		wantSubcode(t, what+", added", errOf(n.AddVouchers(ctx, addition)), invalid.Guessable)
		wantSubcode(t, what+", previewed", errOf(n.PreviewVouchers(ctx, addition)), invalid.Guessable)
		for _, night := range must(n.ChangeSeries(ctx, engine.SeriesChange{AddVouchers: &addition}))(t).Items {
			wantSubcode(t, what+", in a series", night.Err, invalid.Guessable)
		}

		set := func(s *engine.EventSpec) {
			s.Vouchers = map[string]engine.Voucher{}
			for _, v := range list {
				s.Vouchers[v.Code] = v.Voucher
			}
		}
		wantSubcode(t, what+", in a change", changeSpec(t, n.Engine, id, set), invalid.Guessable)
		spec := innNight(5)
		set(&spec)
		wantSubcode(t, what+", in a new event", errOf(n.CreateEvent(ctx, spec)), invalid.Guessable)
		wantSubcode(t, what+", in a copy", errOf(copyEvent(t, n.Engine, id, func(s *engine.EventSpec) { set(s); s.EventDate = dateOf(6) })), invalid.Guessable)
	}
	n.same("has vouchers", readCounts(t, n.Engine, id).HasVouchers, false)
}

func TestVoucherBecomesGuessableByALaterRequest(t *testing.T) {
	t.Parallel()
	e, id := voucherHouse(t, engine.Config{}, map[string]engine.Voucher{"REVIEWER-4": freeOnce, "SAVE10": tenOff, "SAVE20": {Percent: 20_00}})
	add := func(v engine.Voucher, codes ...string) error {
		return errOf(e.AddVouchers(t.Context(), engine.VoucherAddition{EventID: id, List: coded(v, codes...)}))
	}
	noError(t, add(freeOnce, "SPONSOR-1"))
	wantSubcode(t, "after a code of the list", add(freeOnce, "SPONSOR-2"), invalid.Guessable)
	wantSubcode(t, "before a code of the settings", add(freeOnce, "REVIEWER-3"), invalid.Guessable)
	wantSubcode(t, "in the settings", changeSpec(t, e, id, func(s *engine.EventSpec) { s.Vouchers["SPONSOR-2"] = freeOnce }), invalid.Guessable)
	wantSubcode(t, "an advertised code that becomes free", add(freeOnce, "SAVE10"), invalid.Guessable)
	wantSubcode(t, "the same in the settings", changeSpec(t, e, id, func(s *engine.EventSpec) { s.Vouchers["SAVE10"] = freeOnce }), invalid.Guessable)
	noError(t, add(tenOff, "SAVE11"))
}

func TestGuessableInvitationsAreRefused(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{}, engine.EventSpec{WaitingRoom: waitingRoom(invitedOnly)})
	request := func(codes ...string) engine.InviteRequest {
		return engine.InviteRequest{EventID: ids[0], List: invitationsOf(codes)}
	}
	must(e.Rooms().Invite(t.Context(), request("member 1041", "")))(t)
	for what, r := range map[string]engine.InviteRequest{
		"short":            request("AB-12-CD"),
		"counted":          request("FRIEND-01", "friend 02"),
		"after an old one": request("MEMBER-1042"),
	} {
		wantSubcode(t, what, errOf(e.Rooms().Invite(t.Context(), r)), invalid.Guessable)
	}
	if got := listInvitations(t, e, ids[0]); len(got) != 2 {
		t.Errorf("the room has %v", got)
	}
	allowed := request("MEMBER-1042", "AB-12-CD")
	allowed.AllowGuessable = true
	must(e.Rooms().Invite(t.Context(), allowed))(t)
	must(e.Rooms().Invite(t.Context(), request("MEMBER-1042", "AB-12-CD")))(t) // only changes them
}

func invitationsOf(codes []string) (list []engine.Invitation) {
	for _, code := range codes {
		list = append(list, engine.Invitation{Code: code})
	}
	return list
}

func TestKeyOfOneChannelDoesNotLeadToAnother(t *testing.T) {
	t.Parallel()
	fans := engine.Channel{Key: "presale-1", SeatIDs: []string{"101"}}
	press := engine.Channel{Key: "presale-2", SeatIDs: []string{"102"}}
	n := openInn(t, 1, func(_ int, s *engine.EventSpec) { s.Channels = map[string]engine.Channel{"fans": fans} })
	ctx := t.Context()
	spec := innNight(5)
	spec.Channels = map[string]engine.Channel{"fans": fans, "press": press}
	wantSubcode(t, "a new event", errOf(n.CreateEvent(ctx, spec)), invalid.Guessable)
	wantSubcode(t, "a change", changeSpec(t, n.Engine, n.ids[0], func(s *engine.EventSpec) { s.Channels["press"] = press }), invalid.Guessable)
	allotment := engine.BlockRequest{EventID: n.ids[0], SeatIDs: press.SeatIDs, Channel: "press", ChannelKey: press.Key}
	wantSubcode(t, "an allotment", errOf(n.Block(ctx, allotment)), invalid.Guessable)

	// Whoever has a leaked key would try the next one.
	replace := func(s *engine.EventSpec) { s.Channels["fans"] = engine.Channel{Key: press.Key} }
	wantSubcode(t, "a new key", changeSpec(t, n.Engine, n.ids[0], replace), invalid.Guessable)

	spec.AllowGuessable = true
	must(n.CreateEvent(ctx, spec))(t)
	allotment.AllowGuessable = true
	must(n.Block(ctx, allotment))(t)
	allotment.AllowGuessable = false
	must(n.Block(ctx, allotment))(t) // the channel has this key already
}

func TestAllowedVouchersStayUsable(t *testing.T) {
	t.Parallel()
	shared := engine.Voucher{Percent: 100_00}
	n := openInn(t, 2, func(_ int, s *engine.EventSpec) {
		s.Vouchers = map[string]engine.Voucher{"CREW": shared}
		s.AllowGuessable = true
	})
	ctx := t.Context()
	id := n.ids[0]
	addition := engine.VoucherAddition{EventID: id, List: coded(shared, "BAND1", "BAND2"), AllowGuessable: true}
	n.same("rejected nights", must(n.ChangeSeries(ctx, engine.SeriesChange{AddVouchers: &addition}))(t).Rejected, 0)
	must(n.ChangeEvent(ctx, engine.EventChange{EventID: id, Change: func(s *engine.EventSpec) error {
		s.AllowGuessable = true
		s.Vouchers["CAST"] = shared
		return nil
	}}))(t)

	// Nothing that follows needs the permission again.
	addition.AllowGuessable = false
	must(n.AddVouchers(ctx, addition))(t)
	noError(t, changeSpec(t, n.Engine, id, func(s *engine.EventSpec) { s.Vouchers["CREW"] = engine.Voucher{Percent: 90_00} }))
	copied := must(copyEvent(t, n.Engine, id, toNight(2)))(t)
	for _, code := range []string{"CREW", "CAST", "BAND2"} {
		claim(t, n.Engine, withVoucher(copied.EventID, code))
	}
}
