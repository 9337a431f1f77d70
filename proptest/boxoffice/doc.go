// Package boxoffice compares everything that a box office does with an event with a model, all mixed: sales with vouchers, imports,
// moves, resale, the waiting list and the queue before it, check-ins, erasures, and changes of prices, of the chart and of the end of the sale, up to a cancellation.
//
// A [House] applies commands to two replicas of a group, as a log would. The second one is now and then restored from a snapshot,
// and archives the event as soon as it can. The model knows each ticket, with its price, its name and whether somebody has come in
// with it. It says beforehand what each command will answer, and after each step both replicas must show what it has. A simulated
// provider takes and returns the money, and sometimes declines or fails. At the end all payments are completed. Then the money that
// was kept must be what the model's tickets have cost: no cent and no seat is lost or doubled.
//
// Which seats are free, and when holds end, is tested by package seats, and is read from the replica here.
//
// Begin with house.go and model.go. The files that begin with steps have what can happen.
package boxoffice
