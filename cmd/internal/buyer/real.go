package buyer

import (
	"fmt"
	"strconv"
	"time"

	"github.com/golang-jwt/jwt/v5"
)

// The throughput benchmarks of Usher, Redis and PostgreSQL share these rules and claims, so that all systems do the same work.

// real.lua and real.sql in cmd/compare repeat the rules that they need.
const (
	RowSeats      = 30 // seats in a row; even, so that pairs leave no single seat over
	PerHolder     = 6  // the most seats that one buyer may hold
	ChildTicket   = "child"
	AdmissionTime = 5 * time.Minute // how long an admitted buyer has for the first claim; the most that a waiting room allows
	HoldTTL       = time.Hour       // longer than any run, so that no hold expires during one
)

func Names(no int) (holder, key string) {
	n := strconv.Itoa(no)
	return "buyer-" + n, "order-" + n
}

// Pairs assigns a pair of adjacent seats to each buyer of an event. No two buyers get the same pair, and consecutive buyers get
// pairs that are far apart.
type Pairs struct {
	count  int
	stride int // the step from one buyer's pair to the next buyer's; coprime to count
}

func PairsOf(seats int) Pairs { return Pairs{count: seats / 2, stride: Coprime(seats / 2)} }

// Buyers returns how many buyers the event gets: enough for four fifths of its seats, so that every claim can win.
func (p Pairs) Buyers() int { return p.count * 4 / 5 }

// Seat returns the first seat of the i-th buyer's pair.
func (p Pairs) Seat(i int) int { return 2 * (i * p.stride % p.count) }

// Coprime returns a step that is coprime to n, so that adding it modulo n visits each of n positions once. The step is near n times
// 0.618, the golden ratio, which spreads consecutive positions evenly.
func Coprime(n int) int {
	for s := n*618/1000 + 1; ; s++ {
		if gcd(s, n) == 1 {
			return s
		}
	}
}

func gcd(a, b int) int {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}

func ClaimBody(eventID, holder, seat, neighbor string) string {
	return fmt.Sprintf(`{"event_id":"%s","seats":[{"seat_id":"%s","ticket_type":"%s"},{"seat_id":"%s"}],"holder_id":"%s","ttl_seconds":%d}`,
		eventID, seat, ChildTicket, neighbor, holder, int(HoldTTL.Seconds()))
}

// Token signs a token for one holder and one event. The token outlasts any run.
func Token(keyID, signingKey, holder, eventID string) string {
	now := time.Now()
	token := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{
		"sub": holder, "events": []string{eventID}, "iat": now.Unix(), "exp": now.Add(12 * time.Hour).Unix(),
	})
	token.Header["kid"] = keyID
	signed, _ := token.SignedString([]byte(signingKey)) // HMAC takes any bytes as its key
	return signed
}
