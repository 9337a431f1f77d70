package queue

import "github.com/usherhq/usher/waitroom"

// If nothing is slow, an automatic pace below its limit is still ramping up.
var bottleneckNames = [...]string{
	waitroom.NothingSlow: "ramp_up", waitroom.SlowClaims: "usher", waitroom.SlowPayments: "payments", waitroom.SlowShop: "shop",
}

var ReportsNames = [...]string{waitroom.NoReports: "", waitroom.ReportsArriving: "arriving", waitroom.ReportsStopped: "stopped"}

// LimitedBy returns what limits a line's admissions, or "". Whatever has lowered an automatic pace is named even if nobody waits.
func LimitedBy(info *waitroom.RoomInfo) string {
	if !isAdmitting(info) {
		return ""
	}
	waiting := anybodyWaits(info)
	if reason := lackOfSpace(info); waiting && reason != "" {
		return reason
	}

	belowLimit := info.Pace < info.Config.NewPerMinute
	somethingIsSlow := info.Pacing.Bottleneck != waitroom.NothingSlow
	switch {
	case belowLimit && (waiting || somethingIsSlow):
		return bottleneckNames[info.Pacing.Bottleneck]
	case waiting:
		return "new_per_minute"
	}
	return ""
}

func lackOfSpace(info *waitroom.RoomInfo) string {
	if info.Active >= info.Config.MaxActive {
		return "max_active"
	}
	if info.HeldByGuarantee { // the free places are promised to the buyers who are already admitted
		return "guarantee"
	}
	return ""
}

// waitsForPace reports whether a higher pace would admit more people.
func waitsForPace(info *waitroom.RoomInfo) bool {
	return isAdmitting(info) && anybodyWaits(info) && lackOfSpace(info) == ""
}

// anybodyWaits reports whether somebody could be admitted. Buyers who wait only for seats to come back do not count.
func anybodyWaits(info *waitroom.RoomInfo) bool {
	if info.Possible > 0 {
		return true
	}

	// Deferred tickets are kept out of the queue because their network has too many in it.
	anySeatsLeft := info.Left != 0
	return info.Deferred > 0 && anySeatsLeft
}

func isAdmitting(info *waitroom.RoomInfo) bool {
	return info.Phase != waitroom.Before && !IsPaused(info)
}
