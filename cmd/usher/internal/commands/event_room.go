package commands

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
)

// roomFlags are the settings of a waiting room, except its size and its admissions a minute.
type roomFlags struct {
	Scope       string   `placeholder:"SCOPE" help:"Scope of the waiting room: event, or series for one that all events of the series share (series, if the event is part of one)."`
	Session     int      `placeholder:"SECONDS" help:"How long people may shop once they are admitted, 1 to 86400 (600)."`
	FirstUse    int      `placeholder:"SECONDS" help:"How soon people must start shopping once they are admitted, 1 to 604800 (120). Above 300, they can be told by mail, as in a ballot."`
	Tier        []string `sep:"none" placeholder:"NAME=A:B" help:"A priority tier with its own line: B of its people are admitted for every A others, e.g. gold=3:1. Repeatable."`
	Pace        string   `placeholder:"PACE" help:"Pace of admissions: fixed, or auto, which admits fewer people while Usher, payments or the shop are slow (fixed)."`
	NoLobby     bool     `help:"No draw: people who come before sales open stand in line by arrival."`
	InvitedOnly bool     `help:"Only people with an invitation code may join. See usher event invite."`
	ReturnURL   []string `sep:"none" placeholder:"URL" help:"URL to which people may be sent back with their admission. Repeatable."`
	PerHolder   int      `placeholder:"N" help:"Most places that one buyer may have in all events of the waiting room together."`
	Guarantee   bool     `help:"Admit a buyer only while the free places cover everybody inside. Needs a limit per holder, and a room of one event."`
	Standalone  bool     `help:"The event is only a queue for another shop: it has no chart, no stock and no default end."`
}

// tierStart matches the beginning of a value of --room-tier.
var tierStart = regexp.MustCompile(`^[^,=]+=[0-9]+:[0-9]`)

func (f *roomFlags) isGiven() bool { return !reflect.ValueOf(*f).IsZero() }

// addRoom adds the given flags to body. size is the value of --waiting-room, and may be empty.
func (f *roomFlags) addRoom(body object, size string) (err error) {
	if size == "" && !f.isGiven() {
		return nil
	}
	room := new(engine.WaitingRoom)
	if size != "" {
		room, err = parseRoom(size)
		if err != nil {
			return err
		}
	}
	if err := f.fill(room); err != nil {
		return err
	}

	// Merge the room into what --settings gave. Without --waiting-room, the two limits are 0, and must not overwrite the real ones.
	var given object
	text, err := json.Marshal(room)
	if err := cmp.Or(err, client.Decode(text, &given)); err != nil {
		return err
	}
	if size == "" {
		delete(given, "max_active")
		delete(given, "new_per_minute")
	}
	maps.Copy(nestedObject(body, "waiting_room"), given)
	return nil
}

func (f *roomFlags) fill(room *engine.WaitingRoom) error {
	room.Scope = f.Scope
	room.SessionSeconds = f.Session
	room.FirstUseSeconds = f.FirstUse
	room.Pace = f.Pace
	room.ReturnURLs = cli.URLList(f.ReturnURL)
	room.InvitedOnly = f.InvitedOnly
	room.PerHolder = f.PerHolder
	room.Guarantee = f.Guarantee
	room.Standalone = f.Standalone
	if f.NoLobby {
		room.Lobby = new(false)
	}

	// The server checks the ratio.
	for _, text := range cli.ValueList(f.Tier, tierStart.MatchString) {
		i := strings.LastIndexByte(text, '=')
		if i < 1 {
			return fmt.Errorf("--room-tier %q: want NAME=A:B, e.g. gold=3:1", text)
		}
		name, ratio := text[:i], text[i+1:]
		if _, twice := room.Tiers[name]; twice {
			return fmt.Errorf("--room-tier: %q is given twice", name)
		}
		if room.Tiers == nil {
			room.Tiers = map[string]string{}
		}
		room.Tiers[name] = ratio
	}
	return nil
}

func printRoomSettings(t *cli.Term, e *engine.Event) {
	room := e.WaitingRoom
	t.Printf("waiting room of the %s: pace %s, sessions of %d s\n", room.Scope, room.Pace, room.SessionSeconds)
	for _, url := range room.ReturnURLs {
		t.Printf("returns to %s\n", url)
	}
}

var roomSize = regexp.MustCompile(`^([0-9]{1,9}),([0-9]{1,9})$`)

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

type eventRoomCmd struct {
	Event           string  `arg:"" placeholder:"ID" help:"The event. A change applies to all events that share its waiting room."`
	PerMinute       *int    `placeholder:"N" help:"Admit at most N people a minute."`
	MaxActive       *int    `placeholder:"N" help:"Let at most N people be inside at once."`
	State           *string `enum:"open,paused,draining,closed" placeholder:"STATE" help:"open; paused: nobody is admitted; draining: nobody can join; closed: both."`
	Notice          string  `placeholder:"TEXT" help:"With paused or closed: what buyers are told, at most 200 bytes."`
	Message         *string `xor:"message" placeholder:"TEXT" help:"Show this to everybody who waits, also to those who join later. At most 500 bytes."`
	WithdrawMessage bool    `xor:"message" help:"Stop showing the message."`
	Line            string  `env:"-" placeholder:"CHANNEL|ID" help:"Change only this line, e.g. that of a presale. Default: all lines."`
	client.WriteFlags
}

func (c *eventRoomCmd) Validate() error {
	changesAdmissions := c.PerMinute != nil || c.MaxActive != nil || c.State != nil
	changesMessage := c.Message != nil || c.WithdrawMessage
	if !changesAdmissions && !changesMessage {
		return errors.New("give --per-minute, --max-active, --state, --message or --withdraw-message; usher event onsale shows the waiting room")
	}
	return nil
}

func (c *eventRoomCmd) Run(ctx context.Context, t *cli.Term) error {
	if c.WithdrawMessage {
		c.Message = new("") // an empty message removes the current one
	}
	body := struct {
		PerMinute *int    `json:"new_per_minute,omitempty"`
		MaxActive *int    `json:"max_active,omitempty"`
		State     *string `json:"state,omitempty"`
		Reason    string  `json:"reason,omitempty"`
		Message   *string `json:"message,omitempty"`
	}{c.PerMinute, c.MaxActive, c.State, c.Notice, c.Message}
	line, err := lineQuery(ctx, c.ServerFlag, c.Event, c.Line)
	if err != nil {
		return err
	}
	return client.Show(ctx, t, c, client.Patch(line.On(client.EventPath(c.Event)+"/room"), body), func(t *cli.Term, r *engine.Room) { printRoom(t, c.Event, r) })
}

// lineQuery selects a line by its channel's name or its id, or the general line if line is empty. With an error, it also returns
// a query that treats line as an id.
func lineQuery(ctx context.Context, server client.Target, eventID, line string) (client.Query, error) {
	if line == "" {
		return nil, nil
	}
	var room engine.Room
	_, err := client.Send(ctx, server, client.Get(client.EventPath(eventID)+"/room"), &room)
	if i := slices.IndexFunc(room.Lines, func(l engine.ChannelLine) bool { return l.Channel == line }); i >= 0 {
		line = room.Lines[i].LineID
	}
	return client.Query{"line": line}, err
}
