package bookinglist

import "testing"

func TestLinesThatContradictEachOtherStopTheImport(t *testing.T) {
	for _, c := range []struct{ name, file, answer, want string }{
		{"a sale and its refund", "Order,Seat,Status\n1,A1,paid\n1,A1,refunded\n", "", "?"},
		{"the refund first", "Order,Row,Seat,Status\n1,A,1,refunded\n2,A,2,paid\n1,A,1,paid\n", "", "?"},
		{"the refund of one of several seats", "Order,Seats,Status\n1,\"A-1, A-2\",paid\n1,A-2,refunded\n", "", "?"},
		{"a negative price", "Order,Area,Status,Price\n1,pit,paid,€10\n1,pit,refunded,€-10\n", "", "?"},
		{"an accountant's negative price", "Order,Seat,Status,Price\n1,A1,paid,10\n1,,refunded,(10.00)\n", "", "?"},
		{"a negative quantity", "Order,Area,Qty,Status\n1,pit,3,paid\n1,pit,-1,cancelled\n", "", "?"},
		{"another seat's refund", "Order,Seat,Status,Price\n1,A1,paid,10\n1,A2,refunded,-10\n", "", "1 A-1/1000 =10.00 EUR"},
		{"another order's refund", "Order,Seat,Status\n1,A1,refunded\n2,A1,paid\n", "", "2 A-1"},
		{"another night's refund", "Order,Event,Seat,Status\n1,hall:2030-04-01,A1,refunded\n1," + night + ",A1,paid\n", "", "1 A-1"},

		{"a status in first lines only", "Order,Seat,Status\n1,A1,cancelled\n1,A2,\n2,A3,paid\n2,A4,\n", "", "?"},
		{"the order's status in its last line", "Order,Seat,Order cancelled\n1,A1,\n1,A2,yes\n", "", "?"},
		{"a status for ended lines only", "Order,Seat,Status\n1,A1,cancelled\n1,A2,\n2,A3,\n", "", "1 A-2; 2 A-3"},
		{"a status in each line", "Order,Seat,Status\n1,A1,cancelled\n1,A2,paid\n", "", "1 A-2"},

		{"a ticket twice", "Order,Area,Attendee #\n1,pit,77\n1,pit,77\n", "", "?column Attendee #"},
		{"a ticket and its refund", "Order,Area,Barcode,Status\n1,pit,77,paid\n1,pit,77,refunded\n", "", "?column Barcode"},
		{"the id of a ticket type", "Order,Area,Ticket ID\n1,pit,77\n1,pit,77\n", "column Ticket ID=metadata", "1 pit pit"},
		{"numbers within orders", "Order,Area,Ticket no\n1,pit,1\n1,pit,2\n2,pit,1\n", "", "1 pit pit; 2 pit"},
	} {
		if got := outcome(t, c.file, c.answer); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
