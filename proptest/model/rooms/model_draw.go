package rooms

import (
	"crypto/sha256"
	"math/big"
	"math/rand/v2"
	"slices"

	"github.com/usherhq/usher/waitroom"
)

// The draw is modelled from the documentation, independently of package waitroom. The real room spreads its draw over several
// steps, so positions become known gradually.

// openIfDue opens the room when its time has come. It only reserves the positions of the draw, which shuffle gives out.
func (m *Model) openIfDue(now int64) {
	if m.Phase != waitroom.Before || now < m.Cfg.OpensAt {
		return
	}
	if m.isAdmitting() {
		m.Since = now
	}
	m.Phase = waitroom.Opened
	for _, t := range m.Tickets {
		if t.State == waitroom.InLobby {
			m.Listed = append(m.Listed, t.No)
		}
	}
	if len(m.Listed) == 0 {
		return
	}

	m.Phase = waitroom.Drawing
	m.DrawAt = now
	m.Order = m.Listed
	for i := range m.Lanes {
		m.beginWaiting(i)
	}
	for _, n := range m.Listed {
		lane := m.Lanes[m.ticket(n).Lane]
		lane.Line = append(lane.Line, n)
	}
}

// shuffle makes the whole draw in the first step after the lobby has closed.
func (m *Model) shuffle(entropy waitroom.Entropy) {
	if m.Phase != waitroom.Drawing || m.Shuffled {
		return
	}
	m.Shuffled = true
	m.Entropy = entropy
	var ids [][16]byte
	for _, n := range m.Listed {
		ids = append(ids, m.ticket(n).ID)
	}
	order, digest := DrawOrder(m.Seed, entropy.Bytes(), ids)
	m.Digest = digest
	m.Order = nil
	filled := make([]int, len(m.Lanes))
	for _, i := range order {
		t := m.ticket(m.Listed[i])
		m.Order = append(m.Order, t.No)
		m.Lanes[t.Lane].Line[filled[t.Lane]] = t.No
		filled[t.Lane]++
	}
}

// DrawOrder repeats a draw as the documentation describes it. It returns the ids' indexes in the order of the draw, and their digest.
func DrawOrder(seed [32]byte, entropy []byte, ids [][16]byte) (order []int, digest [32]byte) {
	var text []byte
	order = make([]int, len(ids))
	for i, id := range ids {
		text = append(text, id[:]...)
		order[i] = i
	}
	digest = sha256.Sum256(text)
	generator := rand.NewChaCha8(sha256.Sum256(slices.Concat([]byte("usher draw 1\n"), seed[:], digest[:], entropy)))
	for i := range order {
		k := i + below(generator.Uint64, len(order)-i)
		order[i], order[k] = order[k], order[i]
	}
	return order, digest
}

// below returns a uniform number from 0 to n-1, by multiplication with rejection of the biased range.
func below(next func() uint64, n int) int {
	range64 := new(big.Int).Lsh(big.NewInt(1), 64)
	biasedBelow := new(big.Int).Mod(range64, big.NewInt(int64(n)))
	for {
		product := new(big.Int).Mul(new(big.Int).SetUint64(next()), big.NewInt(int64(n)))
		high, low := new(big.Int).DivMod(product, range64, new(big.Int))
		if low.Cmp(biasedBelow) >= 0 {
			return int(high.Int64())
		}
	}
}

func (m *Model) revealPositions(drawn int) {
	for ; m.Drawn < drawn; m.Drawn++ {
		t := m.ticket(m.Order[m.Drawn])
		t.Position = uint32(slices.Index(m.Lanes[t.Lane].Line, t.No)) + 1
		if t.State == waitroom.InLobby {
			t.State = waitroom.Waiting
		}
	}
	if m.Phase == waitroom.Drawing && m.Drawn == len(m.Order) {
		m.Phase = waitroom.Opened
	}
}

func (m *Model) drawn(n uint32) bool { return slices.Contains(m.Order[:m.Drawn], n) }

// isUndrawn reports whether some positions of a lane are still unknown, including those of holders who have left.
func (m *Model) isUndrawn(lane int) bool {
	return slices.ContainsFunc(m.Order[m.Drawn:], func(n uint32) bool { return int(m.ticket(n).Lane) == lane })
}
