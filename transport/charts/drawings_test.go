package charts

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/chart"
)

// checkDrawings checks a chart's drawings, each in its canonical form without the braces and quotes.
func checkDrawings(t *testing.T, r *Reading, want ...string) {
	t.Helper()
	var got []string
	for _, d := range r.Chart.Drawings {
		text, _ := d.MarshalJSON()
		got = append(got, strings.NewReplacer(`{"x":`, "", `,"y":`, "/", `"`, "", "{", "", "},", " ", "}", "").Replace(string(text)))
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	sameBytes(t, r.Chart)
}

// checkWarned checks that there are exactly these warnings, each written as "where: words of the warning".
func checkWarned(t *testing.T, r *Reading, want ...string) {
	t.Helper()
	if !slices.EqualFunc(r.Warnings, want, func(p chart.Problem, want string) bool {
		where, words, _ := strings.Cut(want, ": ")
		return p.Where == where && strings.Contains(p.Problem, words)
	}) {
		t.Errorf("got %q\nwant %q", r.Warnings, want)
	}
}

func TestDrawingsOfRealSeatsioCharts(t *testing.T) {
	read := func(name string) *Reading { return mustRead(t, file(t, "seatsio-sampleChart"+name+".json")) }
	checkDrawings(t, read(""),
		"kind:rect,role:stage,x:218.94/30.56,width:245.56,height:61.11,corner_radius:8,fill:#d0d1d2,text:Stage,text_size:16",
		"kind:ellipse,role:area,area_id:GA1,x:53.22/139.45,width:104.44,height:91.11",
		"kind:ellipse,role:area,area_id:GA2,x:389.22/139.45,width:104.44,height:91.11")
	checkDrawings(t, read("WithSections"), // its focal point is not a stage
		"kind:polygon,role:section,section:Section A,points:[0.75/0.75 0.75/240.75 132.75/240.75 132.75/0.75]",
		"kind:polygon,role:section,section:Section B,points:[190.69/0.75 190.69/240.75 302.69/240.75 302.69/0.75]")
	checkDrawings(t, read("WithFloors"), // the second floor lies 163.11 lower, as its seats do
		"kind:polygon,role:section,floor:Floor 1,section:S1,points:[1/1 77.67/1 77.67/62.11 1/62.11]",
		"kind:polygon,role:section,floor:Floor 2,section:S2,points:[1243.22/176.33 1293.22/176.33 1293.22/216.33 1243.22/216.33]")
	tables := read("WithTables")
	checkDrawings(t, tables,
		"kind:ellipse,role:table,section:Main,row:T1,x:35.74/39.87,width:47.75,height:47.75",
		"kind:ellipse,role:table,section:Main,row:T2,x:35.74/39.87,width:47.75,height:47.75")
	checkWarned(t, tables, `subChart.tables[1].seats[0]: 6 seats of section "Main" hide others`)
	if kind := tables.Chart.Sections[0].Rows[1].Kind; kind != chart.RowTable {
		t.Errorf("T2 is a %q", kind)
	}
}

// seatsioWith returns a chart of one seat at 0, 0 whose sub-chart has further fields.
func seatsioWith(fields string) string {
	return `{"categories":{"list":[{"key":1,"label":"c"}]},"zones":{"list":[{"key":"n","label":"North"}]},
		"subChart":{"rows":[{"label":"A","seats":[{"label":"1","x":0,"y":0,"categoryKey":1}]}],` + fields + `}}`
}

const seatsioScenery = `
	"backgroundImage":{"backgroundImageUrl":"https://example.com/a.png","backgroundImageWidth":100,"backgroundImageHeight":50,"backgroundImageZoom":200,"origin":{"x":50,"y":25},"opacity":0.5},
	"texts":[{"text":"Way\nout","centerX":500,"centerY":5,"rotationAngle":450,"fontSize":12,"textColor":"rgb(0, 0, 0)"},{"text":"On it","centerX":50,"centerY":50,"textColor":"#fff"}],
	"icons":[{"center":{"x":-9,"y":-9},"size":20,"content":"emergencyExit","fillColor":"#00aa00","opacity":50}],
	"shapes":[{"type":"circle","center":{"x":50,"y":50},"radius1":30,"radius2":20,"fillColor":"#003","strokeWidth":2,"strokeColor":"red","label":"Bar","labelSize":10,"icon":"bar-beer"}],
	"booths":[{"label":"B1","categoryKey":1,"center":{"x":7,"y":70},"width":8,"height":6,"rotationAngle":30}],
	"sections":[{"label":"S","displayLabel":"Süd","zone":"n","categoryKey":1,"topLeft":{"x":100,"y":100},"points":[{"x":100,"y":100},{"x":164,"y":100},{"x":164,"y":140}],"subChart":{
		"tables":[{"label":"T","type":"rectangular","center":{"x":20,"y":10},"width":10,"height":4,"seats":[{"label":"1","x":20,"y":4}]}],
		"generalAdmissionAreas":[{"label":"Stehplätze","capacity":5,"type":"polygon","center":{"x":1,"y":1},"points":[{"x":0,"y":0},{"x":3,"y":0},{"x":3,"y":3}]}]}},
		{"label":"Closed","labelSize":5,"points":[{"x":200,"y":0},{"x":220,"y":0},{"x":220,"y":10}],"subChart":{}}]`

func TestSeatsioDrawings(t *testing.T) {
	r := mustRead(t, []byte(seatsioWith(seatsioScenery)))
	checkDrawings(t, r,
		"kind:image,x:100/50,width:200,height:100,opacity:0.5,url:https://example.com/a.png",
		"kind:ellipse,x:50/50,width:60,height:40,fill:#000033,stroke:#ff0000,stroke_width:2",
		"kind:text,x:50/59,text:Bar,text_size:10",
		"kind:polygon,points:[200/0 220/0 220/10]",
		"kind:text,x:210/5,text:Closed,text_size:5",
		"kind:polygon,role:section,section:Süd,points:[100/100 164/100 164/140]",
		"kind:rect,role:table,section:Main,row:B1,x:7/70,width:8,height:6,rotation:30",
		"kind:rect,role:table,section:Süd,row:T,x:120/110,width:10,height:4",
		"kind:polygon,role:area,area_id:S-Stehplatze,points:[100/100 103/100 103/103]",
		"kind:icon,x:50/44,width:15,height:15,icon:bar",
		"kind:icon,x:-9/-9,width:20,height:20,fill:#00aa00,opacity:0.5,icon:exit",
		"kind:text,x:500/5,rotation:90,text:Way out,text_size:12,text_color:#000000",
		"kind:text,x:50/50,text:On it,text_color:#ffffff",
		"kind:text,x:132/96.5,text:North,text_size:2")
	checkWarned(t, r)
	if s := r.Chart.Sections; !s[0].Unnamed || s[1].Unnamed || s[0].Rows[0].Kind != chart.RowOrdinary || s[0].Rows[1].Kind != chart.RowBooth {
		t.Errorf("%+v", s)
	}
}

func TestBluntCornersAreRounded(t *testing.T) {
	r := mustRead(t, []byte(seatsioWith(`"shapes":[{"type":"polygon","cutoffAngle":150,"points":[{"x":0,"y":0},{"x":128,"y":-25.6},{"x":256,"y":0},{"x":128,"y":99}]}]`)))
	checkDrawings(t, r, "kind:polygon,points:[0/0 80/-15.6 112/-18.8 144/-18.8 176/-15.6 256/0 128/99]")
}

func TestStageWithoutAFocalPoint(t *testing.T) {
	const hall = `{"categories":[{"name":"a"}],"sections":[{"name":"S","rows":[{"name":"A","seats":[{"seat_id":"1","number":"1","category":"a","x":0,"y":40}]}]}],` +
		`"drawings":[{"kind":"rect","role":"stage","x":0,"y":0,"width":50,"height":10}]`
	checkWarned(t, mustRead(t, []byte(hall+`}`)), "drawings[0]: focal_points")
	checkWarned(t, mustRead(t, []byte(hall+`,"focal_points":[{"x":0,"y":0}]}`)))
}

// pretixWith returns a plan whose zone lies at 100, 10. Row 1 is straight, and row 2 stands around 200, 200 of the zone.
func pretixWith(areas string) string {
	var rows []string
	for j, positions := range [][][2]int{{{0, 0}, {25, 0}, {50, 0}}, {{165, 200}, {200, 165}, {235, 200}, {200, 235}}} {
		var seats []string
		for k, p := range positions {
			seats = append(seats, fmt.Sprintf(`{"seat_guid":"%d-%d","seat_number":"%d","category":"c","position":{"x":%d,"y":%d}}`, j, k, k+1, p[0], p[1]))
		}
		rows = append(rows, fmt.Sprintf(`{"row_number":"%d","seats":[%s]}`, j+1, strings.Join(seats, ",")))
	}
	return `{"categories":[{"name":"c"}],"zones":[{"name":"S","position":{"x":100,"y":10},"areas":[` + areas + `],"rows":[` + strings.Join(rows, ",") + `]}]}`
}

const pretixAreas = `
	{"shape":"rectangle","position":{"x":0,"y":-100},"rotation":90,"rectangle":{"width":80,"height":20},"color":"#EEE","text":{"text":"Bühne","position":{"x":40,"y":10}}},
	{"shape":"rectangle","position":{"x":-12,"y":-12},"rectangle":{"width":74,"height":24},"color":"rgba(255,0,0,0.25)"},
	{"shape":"circle","position":{"x":200,"y":200},"circle":{"radius":20},"color":"#ccc","text":{"text":"2","position":{"x":0,"y":0}}},
	{"shape":"ellipse","position":{"x":400,"y":0},"rotation":-30,"ellipse":{"radius":{"x":40,"y":20}},"text":{"text":"Spielfeld","size":9,"position":{"x":0,"y":0}}},
	{"shape":"polygon","position":{"x":500,"y":0},"rotation":180,"polygon":{"points":[{"x":0,"y":0},{"x":10,"y":0},{"x":10,"y":5}]},"border_color":"#00f"},
	{"shape":"rectangle","position":{"x":600,"y":0},"rectangle":{"width":10,"height":4},"color":"transparent","border_color":"#00f"},
	{"shape":"text","position":{"x":700,"y":0},"rotation":90,"text":{"text":"<Foyer>","color":"#333333","position":{"x":10,"y":0}}}`

func TestPretixDrawings(t *testing.T) {
	for _, plan := range []string{pretixWith(pretixAreas), `{"id":1,"layout":` + pretixWith(pretixAreas) + `}`} {
		r := mustRead(t, []byte(plan))
		checkDrawings(t, r,
			"kind:rect,role:stage,x:90/-50,width:80,height:20,rotation:90,fill:#eeeeee,text:Bühne,text_size:16",
			"kind:rect,x:125/10,width:74,height:24,fill:#ff0000,opacity:0.25", // behind a row, so not a table
			"kind:ellipse,role:table,section:S,row:2,x:300/210,width:40,height:40,fill:#cccccc",
			"kind:ellipse,x:500/10,width:80,height:40,rotation:-30,text:Spielfeld,text_size:9", // of any sport
			"kind:polygon,points:[600/10 590/10 590/5],stroke:#0000ff",
			"kind:line,points:[700/10 710/10 710/14 700/14 700/10],stroke:#0000ff",
			`kind:text,x:800/20,rotation:90,text:<Foyer>,text_size:16,text_color:#333333`)
		checkWarned(t, r)
		if rows := r.Chart.Sections[0].Rows; rows[0].Kind != chart.RowOrdinary || rows[1].Kind != chart.RowTable {
			t.Errorf("row 1 is a %q, row 2 a %q", rows[0].Kind, rows[1].Kind)
		}
	}
	checkWarned(t, mustRead(t, []byte(pretixWith(`{"shape":"star"},{"shape":"circle"},{"text":"Bar"}`))),
		`zones[0].areas[0]: shape "star"`, "zones[0].areas[1]: width is missing", "zones[0].areas[2].text: must be an object")
}

func TestDisplayNamesInASpreadsheet(t *testing.T) {
	r := mustRead(t, []byte("Section,Table,Seat,Category,Section display name,Category Display Name\nn,1,1,c1,North,\nn,1,2,c1,Nord,Gold\ns,2,1,c2,,\n"))
	checkWarned(t, r, `line 3: "Nord" was ignored`)
	c := r.Chart
	got := fmt.Sprintf("%q", []any{c.Sections[0].DisplayName, c.Sections[1].DisplayName, c.Categories[0].DisplayName, c.Categories[1].DisplayName, c.Sections[1].Rows[0].Kind})
	if got != `["North" "" "Gold" "" "table"]` || c.Sections[0].Rows[0].Seats[0].SeatID != "n-1-1" {
		t.Errorf("%s in %s", got, c.Encode())
	}
	if c := mustRead(t, []byte("row,seat,category\nA,1,c\n")).Chart; c.HasPresentation() {
		t.Errorf("a table without sections has another hash: %s", c.Encode())
	}
	if s := mustRead(t, []byte("row,seat,category\nA,1,c\nBalcony,,\nA,1,c\n")).Chart.Sections; !s[0].Unnamed || s[1].Unnamed {
		t.Errorf("%+v", s)
	}
}

func TestOverlappingSectionsGetOneWarning(t *testing.T) {
	csv := "section,row,number,category,x,y\n"
	for k := range 248 {
		csv += fmt.Sprintf("Block D,A,%d,c,%d,0\nBlock E,A,%[1]d,c,%[2]d,0\n", k+1, k)
	}
	checkWarned(t, mustRead(t, []byte(csv)), `line 3: section "Block E" overlaps section "Block D": 248 seats`)
}
