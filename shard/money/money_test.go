package money

import (
	"slices"
	"testing"

	"pgregory.net/rapid"
)

func TestDivide(t *testing.T) {
	// A sale, and surcharges for the request's night, for another night, and for the request's night again.
	plain := []Payment{{Refundable: 100}, {Refundable: 20, ForNight: true}, {Refundable: 30}, {Refundable: 10, ForNight: true}}
	disputed := []Payment{{Refundable: 100, Disputed: 90}, {Refundable: 20, ForNight: true}}
	season := []Payment{{Refundable: 100, ByNight: []int64{0, 0}}, {Refundable: 30, ByNight: []int64{0, 30}}}
	for name, c := range map[string]struct {
		Request
		payments []Payment
		balances []int64
		want     []Share
	}{
		"a refund begins with the newest payment": {Request{40, 1, false}, plain, nil, []Share{{3, 1, 10}, {1, 1, 20}, {0, 1, 10}}},
		"keeping begins with the oldest":          {Request{125, 1, true}, plain, nil, []Share{{0, 1, 100}, {1, 1, 20}, {3, 1, 5}}},
		"the sale refunds what nobody has":        {Request{170, 1, false}, plain, nil, []Share{{3, 1, 10}, {1, 1, 20}, {0, 1, 110}, {2, 1, 30}}},
		"disputed money is refunded first":        {Request{95, 0, false}, disputed, nil, []Share{{1, 0, 5}, {0, 0, 90}}},
		"disputed money is kept last":             {Request{35, 0, true}, disputed, nil, []Share{{0, 0, 15}, {1, 0, 20}}},
		"a surcharge refunds its own night":       {Request{130, EveryNight, false}, season, []int64{50, 80}, []Share{{1, 1, 30}, {0, 0, 50}, {0, 1, 50}}},
		"a journal without nights has night 0":    {Request{15, EveryNight, false}, plain, nil, []Share{{3, 0, 10}, {2, 0, 5}}},
	} {
		if got := Divide(c.Request, c.payments, c.balances); !slices.Equal(got, c.want) {
			t.Errorf("%s: the shares are %v, want %v", name, got, c.want)
		}
	}
}

// division is a random request with its result.
type division struct {
	Request
	payments  []Payment
	balances  []int64
	shares    []Share
	byPayment []int64 // the sums of shares
	byNight   []int64
}

func drawDivision(t *rapid.T) *division {
	const nights = 3
	amounts := rapid.SliceOfN(rapid.Int64Range(-5, 40), nights, nights)
	d := &division{balances: amounts.Draw(t, "balances"), byNight: make([]int64, nights)}
	d.Amount = rapid.Int64Range(0, 120).Draw(t, "amount")
	d.Night = rapid.SampledFrom([]int{0, 2, EveryNight}).Draw(t, "night")
	d.Keep = rapid.Bool().Draw(t, "keep")
	for range rapid.IntRange(1, 4).Draw(t, "payments") {
		d.payments = append(d.payments, Payment{
			Refundable: rapid.Int64Range(0, 40).Draw(t, "refundable"), Disputed: rapid.Int64Range(-10, 50).Draw(t, "disputed"),
			ForNight: rapid.Bool().Draw(t, "for the night"), ByNight: amounts.Draw(t, "by night"),
		})
	}

	balances := slices.Clone(d.balances)
	d.shares = Divide(d.Request, d.payments, balances)
	if !slices.Equal(balances, d.balances) {
		t.Fatalf("the balances have become %v", balances)
	}
	d.byPayment = make([]int64, len(d.payments))
	for _, s := range d.shares {
		d.byPayment[s.Payment] += s.Amount
		d.byNight[s.Night] += s.Amount
	}
	return d
}

func TestSharesAddUpWithinTheirBounds(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		d := drawDivision(t)
		var total, refundable, inNights int64
		for i, p := range d.payments {
			total += d.byPayment[i]
			refundable += p.Refundable
		}
		for _, balance := range d.balances {
			inNights += max(balance, 0)
		}
		want := d.Amount
		if d.Keep {
			want = min(want, refundable)
		}
		if total != want {
			t.Fatalf("%v add up to %d, want %d", d.shares, total, want)
		}

		// Only the sale and the first night may give more than they have, and only what all together lack.
		for i, p := range d.payments {
			excess := max(d.byPayment[i]-p.Refundable, 0)
			if i == 0 && excess != max(total-refundable, 0) || i > 0 && excess > 0 {
				t.Fatalf("payment %d gives %d too much: %v", i, excess, d.shares)
			}
		}
		for night, balance := range d.balances {
			excess := max(d.byNight[night]-max(balance, 0), 0)
			isWrong := night == 0 && excess != max(total-inNights, 0) || night > 0 && excess > 0
			if d.Night == EveryNight && isWrong {
				t.Fatalf("night %d gives %d too much: %v", night, excess, d.shares)
			}
		}
		for _, s := range d.shares {
			if s.Amount <= 0 || d.Night != EveryNight && s.Night != d.Night {
				t.Fatalf("there is the share %v", s)
			}
		}
	})
}

// precedes reports whether payment a gives its money before payment b gives money of the same kind.
func (d *division) precedes(a, b int) bool {
	isOwn := func(i int) bool { return i == 0 || d.Night == EveryNight || d.payments[i].ForNight }
	if isOwn(a) != isOwn(b) {
		return isOwn(a)
	}
	return a != b && (a < b) == d.Keep
}

// preferred returns how much of a payment's money is of the kind that the request takes first.
func (d *division) preferred(i int) int64 {
	p := d.payments[i]
	disputed := min(max(p.Disputed, 0), p.Refundable)
	if d.Keep {
		return p.Refundable - disputed
	}
	return disputed
}

func TestPaymentsGiveInOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		d := drawDivision(t)
		for a, p := range d.payments {
			for b := range d.payments {
				var least int64 // what a must have given, since b has given so much
				switch givesOtherKind := d.byPayment[b] > d.preferred(b); {
				case givesOtherKind && d.precedes(a, b):
					least = p.Refundable
				case givesOtherKind, d.byPayment[b] > 0 && d.precedes(a, b):
					least = d.preferred(a)
				}
				if d.byPayment[a] < least {
					t.Fatalf("payment %d gives money before payment %d: %v", b, a, d.shares)
				}
			}
		}
		for i := 1; i < len(d.shares); i++ {
			a, b := d.shares[i-1], d.shares[i]
			isLaterNight := a.Payment == b.Payment && a.Night < b.Night
			if !isLaterNight && !d.precedes(a.Payment, b.Payment) {
				t.Fatalf("%v are out of order", d.shares)
			}
		}
	})
}

func TestFillRaisesSharesRoundByRound(t *testing.T) {
	shares := []int64{0, 7, 1}
	if rest := Fill(shares, 9, []int64{2, 5, 4}, []int64{5, 9, 9}); rest != 0 || !slices.Equal(shares, []int64{5, 8, 4}) {
		t.Errorf("the shares are %v, and %d is left", shares, rest)
	}
	if rest := Fill(shares, 9, []int64{5, 9, 5}); rest != 7 {
		t.Errorf("%d is left", rest)
	}
}
