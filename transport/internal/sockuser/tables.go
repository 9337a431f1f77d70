//go:build !windows

package sockuser

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"io"
	"net/netip"
	"os"
	"strconv"
	"strings"
)

func checkUID(uid int) error {
	if uid != os.Geteuid() && uid != 0 {
		return ErrOtherUser
	}
	return nil
}

// The columns of /proc/net/tcp.
const (
	procLocal  = 1
	procRemote = 2
	procUID    = 7
	procInode  = 9
)

func (c connection) userInProc(table io.Reader) (int, error) {
	port := fmt.Appendf(nil, ":%04X ", c.client.Port())
	rows := bufio.NewScanner(table)
	for rows.Scan() {
		if !bytes.Contains(rows.Bytes(), port) {
			continue
		}
		row := strings.Fields(rows.Text())
		// A socket that its process has closed has no inode, and is listed with uid 0. Anybody could pass for root by closing early.
		if len(row) <= procInode || row[procInode] == "0" {
			continue
		}
		if c == (connection{procAddress(row[procLocal]), procAddress(row[procRemote])}) {
			return strconv.Atoi(row[procUID])
		}
	}
	return 0, cmp.Or(rows.Err(), ErrUnknown)
}

// procAddress reads an address such as 0100007F:1F90, which is printed as 32-bit words in the machine's byte order.
func procAddress(text string) netip.AddrPort {
	words, portText, _ := strings.Cut(text, ":")
	raw, addrErr := hex.DecodeString(words)
	port, portErr := strconv.ParseUint(portText, 16, 16)
	if addrErr != nil || portErr != nil {
		return netip.AddrPort{}
	}
	for word := raw; len(word) >= 4; word = word[4:] {
		binary.NativeEndian.PutUint32(word, binary.BigEndian.Uint32(word))
	}
	addr, _ := netip.AddrFromSlice(raw)
	return plain(netip.AddrPortFrom(addr, uint16(port)))
}

// userInLsof reads the output of lsof -nP -F un, in which p begins a process, u is its uid, and n names one of its sockets.
func (c connection) userInLsof(output string) (int, error) {
	socket := "n" + c.client.String() + "->" + c.server.String()
	uid := ""
	for line := range strings.SplitSeq(output, "\n") {
		switch {
		case strings.HasPrefix(line, "p"):
			uid = ""
		case strings.HasPrefix(line, "u"):
			uid = line[1:]
		case line == socket:
			return strconv.Atoi(uid)
		}
	}
	return 0, ErrUnknown
}
