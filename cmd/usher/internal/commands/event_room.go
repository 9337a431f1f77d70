package commands

import (
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"strconv"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
)

// roomFlags are the settings of a waiting room, except its size and its admissions a minute.
type roomFlags struct {
	Scope       string   `placeholder:"SCOPE" help:"Scope of the waiting room: event, or series for one that all events of the series share (series, if the event is part of one)."`
	Session     int      `placeholder:"SECONDS" help:"How long people may shop once they are admitted, 1 to 86400 (600)."`
	FirstUse    int      `placeholder:"SECONDS" help:"How soon people must start shopping once they are admitted, 1 to 300 (120)."`
	Tier        []string `sep:"none" placeholder:"NAME=A:B" help:"A priority tier with its own line: B of its people are admitted for every A others, e.g. gold=3:1. Repeatable."`
	Pace        string   `placeholder:"PACE" help:"Pace of admissions: fixed, or auto, which admits fewer people while claims are slow (fixed)."`
	NoLobby     bool     `help:"No draw: people who come before sales open stand in line by arrival."`
	InvitedOnly bool     `help:"Only people with an invitation code may join. See usher event invite."`
	ReturnURL   []string `sep:"none" placeholder:"URL" help:"URL to which people may be sent back with their admission. Repeatable."`
}

// tier matches the beginning of a value of --room-tier.
var tier = regexp.MustCompile(`^[^,=]+=[0-9]+:[0-9]`)

var errNoRoom = errors.New("--room-… needs --waiting-room")

// fill copies the flags into room, which is nil if the event has no waiting room.
func (f *roomFlags) fill(room *engine.WaitingRoom) error {
	if room == nil {
		if !reflect.ValueOf(*f).IsZero() {
			return errNoRoom
		}
		return nil
	}
	room.Scope, room.SessionSeconds, room.FirstUseSeconds, room.Pace, room.ReturnURLs = f.Scope, f.Session, f.FirstUse, f.Pace, cli.URLList(f.ReturnURL)
	room.InvitedOnly = f.InvitedOnly
	if f.NoLobby {
		room.Lobby = new(bool)
	}
	for _, text := range cli.ValueList(f.Tier, tier.MatchString) {
		i := strings.LastIndexByte(text, '=')
		if i < 1 {
			return fmt.Errorf("--room-tier %q: want NAME=A:B, e.g. gold=3:1", text)
		}
		if _, twice := room.Tiers[text[:i]]; twice {
			return fmt.Errorf("--room-tier: %q is given twice", text[:i])
		}
		if room.Tiers == nil {
			room.Tiers = map[string]string{}
		}
		room.Tiers[text[:i]] = text[i+1:]
	}
	return nil
}

var roomSize = regexp.MustCompile(`^([0-9]{1,9}),([0-9]{1,9})$`)

// parseRoom reads MAX,PER-MINUTE.
func parseRoom(text string) (*engine.WaitingRoom, error) {
	m := roomSize.FindStringSubmatch(text)
	if m == nil {
		return nil, fmt.Errorf("--waiting-room %q: want MAX,PER-MINUTE, e.g. 5000,1200", text)
	}
	room := &engine.WaitingRoom{}
	room.MaxActive, _ = strconv.Atoi(m[1]) // no error possible: at most nine digits
	room.NewPerMinute, _ = strconv.Atoi(m[2])
	return room, nil
}
