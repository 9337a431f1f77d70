package chart

import (
	"encoding/base64"
	"math"
	"strings"
	"testing"
)

// drawn is a canonical chart with every kind of drawing and every role.
const drawn = `{"name":"Club","categories":[{"name":"a","display_name":"Front","color":""}],"sections":[` +
	`{"name":"Main","unnamed":true,"floor":"Ground","x":1,"y":1,"rows":[{"name":"T1","kind":"table","seats":[{"seat_id":"t","number":"1","category":"a","x":1,"y":1}]}]},` +
	`{"name":"up","display_name":"Gallery","floor":"Upper","x":1,"y":1,"rows":[{"name":"1","seats":[{"seat_id":"u","number":"1","category":"a","x":1,"y":1}]}]}],` +
	`"areas":[{"area_id":"pit","name":"Pit","capacity":9,"category":"a","floor":"Ground","x":5,"y":5}],"focal_points":[{"x":0,"y":0}],"drawings":[` +
	`{"kind":"image","x":0,"y":0,"width":100,"height":80,"opacity":0.5,"url":"data:image/png;base64,iVBORw0KGgo="},` +
	`{"kind":"rect","role":"stage","x":0,"y":-20,"width":40,"height":10,"rotation":-15,"corner_radius":2,"fill":"#112233","stroke":"#ffffff","stroke_width":0.5,"text":"<b>Stage</b>","text_size":4,"text_color":"#ffffff"},` +
	`{"kind":"rect","role":"pitch","x":0,"y":0,"width":105,"height":68},` +
	`{"kind":"ellipse","role":"table","floor":"Ground","section":"Main","row":"T1","x":2,"y":2,"width":3,"height":3},` +
	`{"kind":"ellipse","role":"area","floor":"Ground","area_id":"pit","x":5,"y":5,"width":3,"height":2},` +
	`{"kind":"polygon","role":"section","floor":"Upper","section":"up","points":[{"x":0,"y":0},{"x":2,"y":0},{"x":2,"y":2}]},` +
	`{"kind":"line","points":[{"x":0,"y":0},{"x":2,"y":0}]},{"kind":"text","floor":"Upper","x":1,"y":9,"text":"Bar"},` +
	`{"kind":"icon","x":9,"y":9,"width":2,"height":2,"icon":"exit"}]}`

func decodeDrawn(t *testing.T, replacements ...string) *Chart {
	t.Helper()
	c, err := Decode([]byte(strings.NewReplacer(replacements...).Replace(drawn)))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestDrawingsHaveOneCanonicalForm(t *testing.T) {
	for _, written := range [][]string{
		nil,
		{`"#112233"`, `"#123"`, `"#ffffff"`, `"White"`},
		{`"#ffffff"`, `"#FFFFFF"`},
		{`"icon":"exit"`, `"icon":"exit","opacity":1,"rotation":0.001`},
		{`"role":"table","floor":"Ground"`, `"role":"table"`, `"role":"area","floor":"Ground"`, `"role":"area"`},
	} {
		c := decodeDrawn(t, written...)
		if err := c.Validate(); err != nil {
			t.Fatal(err)
		}
		c.Layout()
		if string(c.Encode()) != drawn {
			t.Errorf("with %q:\n%s", written, c.Encode())
		}
	}
}

func TestBadDrawings(t *testing.T) {
	svg := base64.StdEncoding.EncodeToString([]byte("<svg></svg>"))
	const png = "data:image/png;base64,iVBORw0KGgo="
	for _, c := range [][3]string{
		{`"kind":"line"`, `"kind":"path"`, "drawings[6].kind: not a kind of drawing"},
		{`"kind":"line"`, `"kind":"polygon"`, "drawings[6].points: at least 3"},
		{`"kind":"line"`, `"kind":"line","fill":"red"`, "drawings[6].fill: has no fill"},
		{`"width":105`, `"width":0.004`, "drawings[2].width: missing"},
		{`"width":105`, `"width":-1`, "drawings[2].width: not between 0 and"},
		{`"x":9,`, ``, "drawings[8].x: missing"},
		{`"x":9,`, `"x":1e10,`, "drawings[8].x: finite"},
		{`"rotation":-15`, `"rotation":400`, "drawings[1].rotation: -360 and 360"},
		{`"opacity":0.5`, `"opacity":0`, "drawings[0].opacity: 0.01 and 1"},
		{`"#112233"`, `"url(#a)"`, "drawings[1].fill: not a colour"},
		{`"Bar"`, `"B\nar"`, "drawings[7].text: control character"},
		{`"exit"`, `"unicorn"`, "drawings[8].icon: use one of stage, entrance"},
		{`"pitch"`, `"court"`, "drawings[2].role: not a role"},
		{`"pitch"`, `"pitch","section":"up"`, "drawings[2].section: needs the role"},
		{`"section":"up"`, `"section":"Gallery"`, "drawings[5].section: not the name of a section"},
		{`"row":"T1"`, `"row":"T2"`, "drawings[3].row: not a row"},
		{`"area_id":"pit","x"`, `"area_id":"t","x"`, "drawings[4].area_id: not an area"},
		{`"text","floor":"Upper"`, `"text","floor":"Roof"`, "drawings[7].floor: not the floor of any"},
		{`"section","floor":"Upper"`, `"section","floor":"Ground"`, `drawings[5].floor: on floor "Upper"`},
		{png, "data:image/svg+xml;base64," + svg, "drawings[0].url: such as SVG"},
		{png, "data:image/png;base64," + svg, "drawings[0].url: does not contain"},
		{png, png + "!", "drawings[0].url: base64"},
		{png, "javascript:alert(1)", "drawings[0].url: not an image URL"},
		{png, "//example.com/a.png", "drawings[0].url: not an image URL"},
		{png, "http://example.com/a.png", "drawings[0].url: https://"},
		{`"unnamed":true`, `"unnamed":true,"display_name":"A"`, "sections[0].unnamed: display_name"},
		{`"Front"`, `"` + strings.Repeat("a", 129) + `"`, "categories[0].display_name: at most 128"},
	} {
		t.Run(c[2], func(t *testing.T) { checkProblems(t, decodeDrawn(t, c[0], c[1]).Validate(), c[2]) })
	}
	_, err := Decode([]byte(strings.Replace(drawn, `"kind":"table"`, `"kind":"sofa"`, 1)))
	checkProblems(t, err, "sections[0].rows[0].kind: table, booth or box")
	c := decodeDrawn(t)
	c.Drawings[2].Height = math.NaN()
	c.Drawings[6].Points[1].Y = math.Inf(1)
	checkProblems(t, c.Validate(), "drawings[2].height: NaN", "drawings[6].points: finite")
}

func TestPlain(t *testing.T) {
	c := decodeDrawn(t)
	want := strings.NewReplacer(`"display_name":"Front",`, "", `"display_name":"Gallery",`, "", `"unnamed":true,`, "", `"kind":"table",`, "").
		Replace(drawn[:strings.Index(drawn, `,"drawings"`)] + "}")
	if p := c.Plain(); string(p.Encode()) != want || p.HasPresentation() || string(c.Encode()) != drawn {
		t.Errorf("%s\nof %s", p.Encode(), c.Encode())
	}
	for i, add := range []func(*Chart){
		func(p *Chart) { p.Drawings = c.Drawings }, func(p *Chart) { p.Categories[0].DisplayName = "A" },
		func(p *Chart) { p.Sections[1].DisplayName = "A" }, func(p *Chart) { p.Sections[1].Unnamed = true },
		func(p *Chart) { p.Sections[1].Rows[0].Kind = RowBox },
	} {
		p := c.Plain()
		add(p)
		if !p.HasPresentation() {
			t.Errorf("addition %d would reach nodes that cannot read it", i)
		}
	}
}
