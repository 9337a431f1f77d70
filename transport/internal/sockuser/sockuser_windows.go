package sockuser

import (
	"bytes"
	"encoding/binary"
	"net/netip"
	"unsafe"

	"golang.org/x/sys/windows"
)

var getExtendedTCPTable = windows.NewLazySystemDLL("iphlpapi.dll").NewProc("GetExtendedTcpTable")

const (
	ownerModuleConnections = 7 // TCP_TABLE_OWNER_MODULE_CONNECTIONS
	established            = 5 // MIB_TCP_STATE_ESTAB
)

type owner struct {
	PID     uint32
	Created int64 // when the socket was bound, as a FILETIME
	_       [16]uint64
}

// row4 is MIB_TCPROW_OWNER_MODULE. A port is in its field's first two bytes, in network byte order.
type row4 struct {
	State                                uint32
	Local, LocalPort, Remote, RemotePort [4]byte
	Owner                                owner
}

// row6 is MIB_TCP6ROW_OWNER_MODULE.
type row6 struct {
	Local      [16]byte
	_          uint32 // the scope
	LocalPort  [4]byte
	Remote     [16]byte
	_          uint32
	RemotePort [4]byte
	State      uint32
	Owner      owner
}

func (c connection) check() error {
	if c.client.Addr().Is4() {
		rows, err := table[row4](windows.AF_INET)
		if err != nil {
			return err
		}
		for _, r := range rows {
			if r.State == established && c == (connection{end(r.Local[:], r.LocalPort), end(r.Remote[:], r.RemotePort)}) {
				return r.Owner.check()
			}
		}
	}
	rows, err := table[row6](windows.AF_INET6)
	if err != nil {
		return err
	}
	for _, r := range rows {
		if r.State == established && c == (connection{end(r.Local[:], r.LocalPort), end(r.Remote[:], r.RemotePort)}) {
			return r.Owner.check()
		}
	}
	return ErrUnknown
}

func end(address []byte, port [4]byte) netip.AddrPort {
	addr, _ := netip.AddrFromSlice(address)
	return plain(netip.AddrPortFrom(addr, binary.BigEndian.Uint16(port[:])))
}

func table[Row any](family uintptr) ([]Row, error) {
	const unsorted, reserved = 0, 0
	const firstRow = 8 // bytes: the number of rows, and padding
	for size := uint32(64 << 10); ; size *= 2 {
		buffer := make([]byte, size)
		code, _, _ := getExtendedTCPTable.Call(uintptr(unsafe.Pointer(&buffer[0])), uintptr(unsafe.Pointer(&size)), unsorted, family, ownerModuleConnections, reserved)
		switch err := windows.Errno(code); err {
		case windows.ERROR_INSUFFICIENT_BUFFER: // size is what was needed, but the table may grow
		case windows.ERROR_SUCCESS:
			rows := make([]Row, binary.LittleEndian.Uint32(buffer))
			return rows, binary.Read(bytes.NewReader(buffer[firstRow:]), binary.LittleEndian, rows)
		default:
			return nil, err
		}
	}
}

func (o owner) check() error {
	process, err := windows.OpenProcess(windows.PROCESS_QUERY_LIMITED_INFORMATION, false, o.PID)
	if err != nil {
		return ErrUnknown
	}
	defer windows.CloseHandle(process)

	// A socket can outlive its process, whose id may then be given to another user's process.
	var started, unused windows.Filetime
	if err := windows.GetProcessTimes(process, &started, &unused, &unused, &unused); err != nil {
		return err
	}
	startedAt := int64(started.HighDateTime)<<32 | int64(started.LowDateTime)
	if o.Created != 0 && startedAt > o.Created {
		return ErrUnknown
	}

	var token windows.Token
	if err := windows.OpenProcessToken(process, windows.TOKEN_QUERY, &token); err != nil {
		return ErrUnknown
	}
	defer token.Close()
	theirs, err := token.GetTokenUser()
	if err != nil {
		return err
	}
	ours, err := windows.GetCurrentProcessToken().GetTokenUser()
	if err != nil {
		return err
	}
	if !theirs.User.Sid.Equals(ours.User.Sid) && !token.IsElevated() {
		return ErrOtherUser
	}
	return nil
}
