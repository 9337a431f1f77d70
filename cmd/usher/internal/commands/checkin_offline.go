package commands

import (
	"bufio"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/internal/keyboard"
)

const (
	keysFile  = "keys.json"      // the response of GET /v1/events/{event_id}/ticket-keys
	listFile  = "tickets.ndjson" // the response of GET /v1/events/{event_id}/tickets
	eventFile = "event.json"     // the response of GET /v1/events/{event_id}
	lostFile  = "lost.json"      // the first page of GET /v1/events/{event_id}/door-list, for its field lost; optional
	scansFile = "scans.ndjson"
)

// offlineScan is one line of scansFile.
type offlineScan struct {
	Ticket string    `json:"ticket"`
	Door   string    `json:"door,omitempty"`
	At     time.Time `json:"scanned_at"`
	Exit   bool      `json:"exit,omitempty"`
	// Listed is the ticket's entry in the downloaded list. Scans by older releases lack it.
	Listed engine.Ticket `json:"listed,omitzero"`
}

// offlineScanner checks the tickets of one event without a network, from a directory that usher tickets download has written. It
// reads signed JWTs, typed ticket ids and passes, and appends each scan to a file, which usher checkin send uploads later.
type offlineScanner struct {
	keys    map[string]ed25519.PublicKey
	tickets map[string]*boxoffice.Guest // by ticket id; scans update their check-in state
	passes  map[string]string           // from boxoffice.PassHash to ticket id
	lost    []boxoffice.TicketRange     // tickets whose sale was lost in a restore

	scans *os.File
	local func(time.Time) time.Time
	now   func() time.Time
}

func openScanner(folder string) (*offlineScanner, error) {
	s := &offlineScanner{keys: map[string]ed25519.PublicKey{}, tickets: map[string]*boxoffice.Guest{}, passes: map[string]string{}, now: time.Now, local: venueTime(folder)}
	if err := errors.Join(s.readKeys(filepath.Join(folder, keysFile)), s.readList(filepath.Join(folder, listFile))); err != nil {
		return nil, err
	}
	var list boxoffice.DoorList
	if data, err := os.ReadFile(filepath.Join(folder, lostFile)); err == nil && json.Unmarshal(data, &list) == nil {
		s.lost = list.Lost // if the file is missing, a lost ticket is refused as not being in the list
	}

	// Replay this door's earlier scans, so that a restart does not admit a ticket twice.
	scans, err := readScans(folder)
	if err != nil {
		return nil, err
	}
	for _, scan := range scans {
		if id, err := s.idIn(scan.Ticket); err == nil && s.tickets[id] != nil {
			s.enter(s.tickets[id], scan)
		}
	}
	s.scans, err = os.OpenFile(filepath.Join(folder, scansFile), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	return s, err
}

// CheckIn lets somebody in or out, or returns a *refusedScanError. Other errors mean that the scan could not be stored.
func (s *offlineScanner) CheckIn(text, door string, exit bool) (*engine.Checkin, error) {
	// A barcode scanner types like a keyboard, and the wrong layout garbles the text.
	text, fault := keyboard.Recover(strings.TrimSpace(text))
	entry, err := s.admit(text, door, exit)
	switch refused, ok := errors.AsType[*refusedScanError](err); {
	case ok && fault != "":
		return nil, &refusedScanError{fmt.Sprintf("%s; %s", refused.Why, fault)}
	case err != nil:
		return nil, err
	}
	return &engine.Checkin{Ticket: entry.Ticket, Exit: exit, ScannerFault: string(fault)}, nil
}

func (s *offlineScanner) admit(text, door string, exit bool) (*boxoffice.Guest, error) {
	// For a pass, store the id of its ticket for this event, because the pass would admit to other nights too.
	if pass, ok := boxoffice.PassID(text); ok {
		text = s.passes[boxoffice.PassHash(pass)]
		if text == "" {
			return nil, &refusedScanError{"the pass is not in the list: it does not include this event, or no longer, or was issued after the list was made"}
		}
	}
	id, err := s.idIn(text)
	if err != nil {
		return nil, err
	}
	entry := s.tickets[id]

	// Anybody could type an id from the ranges in s.lost, so the door is told that a sale was lost only for a signed JWT, which
	// proves that the ticket was sold.
	isSigned := strings.Contains(text, ".")
	wasLost := slices.ContainsFunc(s.lost, func(r boxoffice.TicketRange) bool { return r.From < id && id < r.To })
	switch {
	case isSigned && wasLost:
		return nil, &refusedScanError{"the ticket is genuine, but its sale was lost when a backup was restored: send the guest to the box office"}
	case entry == nil:
		return nil, &refusedScanError{"the ticket is not in the list: it was cancelled or moved, or sold after the list was made"}
	case !exit && isInside(entry):
		where := ""
		if entry.Door != "" {
			where = " at " + entry.Door
		}
		return nil, &refusedScanError{fmt.Sprintf("already checked in%s, %s", where, engine.FormatTime(s.local(*entry.CheckedInAt)))}
	}

	// Store the scan before it takes effect.
	scan := offlineScan{Ticket: text, Door: door, At: s.now().UTC(), Exit: exit, Listed: entry.Ticket}
	line, err := json.Marshal(scan)
	if err != nil {
		return nil, err
	}
	if _, err := s.scans.Write(append(line, '\n')); err != nil {
		return nil, err
	}
	s.enter(entry, scan)
	return entry, nil
}

func isInside(entry *boxoffice.Guest) bool { return entry.CheckedInAt != nil && entry.LeftAt == nil }

// idIn verifies a JWT, and returns its ticket id. Text without a dot is taken for a typed id.
func (s *offlineScanner) idIn(text string) (string, error) {
	if !strings.Contains(text, ".") {
		return strings.ToLower(text), nil
	}
	var claims jwt.RegisteredClaims
	_, err := jwt.NewParser(jwt.WithValidMethods([]string{"EdDSA"})).ParseWithClaims(text, &claims, func(t *jwt.Token) (any, error) {
		id, _ := t.Header["kid"].(string)
		if key := s.keys[id]; key != nil {
			return key, nil
		}
		return nil, errors.New("unknown key")
	})
	switch {
	// The scanner has only the keys of its own event. The audience names the ticket's event.
	case errors.Is(err, jwt.ErrTokenUnverifiable) && len(claims.Audience) == 1:
		return "", &refusedScanError{"the ticket is for another event: " + claims.Audience[0]}
	case err != nil:
		return "", &refusedScanError{"this is not a ticket for the event"}
	}
	return claims.ID, nil
}

func (s *offlineScanner) enter(entry *boxoffice.Guest, scan offlineScan) {
	if scan.Exit {
		entry.LeftAt = &scan.At
	} else {
		entry.CheckedInAt = &scan.At
		entry.Door = scan.Door
		entry.LeftAt = nil
	}
}

type refusedScanError struct{ Why string }

func (e *refusedScanError) Error() string { return e.Why }

// venueTime converts to the time zone of the directory's event. Earlier releases did not download the event, so it falls back to
// the zone of this machine, which stands at the venue's door.
func venueTime(folder string) func(time.Time) time.Time {
	event := downloadedEvent(folder)
	if event.EventID == "" {
		return time.Time.Local
	}
	return event.Local
}

// downloadedEvent returns the zero value if the directory has no event.
func downloadedEvent(folder string) (event engine.Event) {
	data, err := os.ReadFile(filepath.Join(folder, eventFile))
	if err != nil || json.Unmarshal(data, &event) != nil {
		return engine.Event{}
	}
	return event
}

func (s *offlineScanner) Close() error { return s.scans.Close() }

func (s *offlineScanner) readKeys(path string) error {
	data, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	var set struct{ Keys []engine.TicketKey }
	if err := json.Unmarshal(data, &set); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	for _, key := range set.Keys {
		public, err := base64.RawURLEncoding.DecodeString(key.X)
		if err != nil || len(public) != ed25519.PublicKeySize {
			return fmt.Errorf("%s: the key %s is not an Ed25519 key", path, key.KeyID)
		}
		s.keys[key.KeyID] = public
	}
	if len(s.keys) == 0 {
		return fmt.Errorf("%s has no keys", path)
	}
	return nil
}

func (s *offlineScanner) readList(path string) error {
	return eachLine(path, func(entry *boxoffice.Guest) {
		s.tickets[entry.TicketID] = entry
		s.passes[entry.PassHash] = entry.TicketID
	})
}

func readScans(folder string) (all []offlineScan, err error) {
	err = eachLine(filepath.Join(folder, scansFile), func(scan *offlineScan) { all = append(all, *scan) })
	if errors.Is(err, os.ErrNotExist) {
		err = nil
	}
	return all, err
}

func eachLine[T any](path string, do func(*T)) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	lines := bufio.NewScanner(f)
	for n := 1; lines.Scan(); n++ {
		v := new(T)
		if err := json.Unmarshal(lines.Bytes(), v); err != nil {
			return fmt.Errorf("%s, line %d: %w", path, n, err)
		}
		do(v)
	}
	return lines.Err()
}
