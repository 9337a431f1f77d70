package chart

// Contents summarizes a chart in numbers.
type Contents struct {
	SeatCount
	Rows       int                `json:"rows"`
	Sections   []SectionContents  `json:"sections"` // all lists are in chart order and never nil
	Categories []CategoryContents `json:"categories"`
	Areas      []AreaContents     `json:"areas"`
	Drawings   int                `json:"drawings,omitempty"`
}

// SeatCount counts Seats, and how many of them are Accessible, Companion and RestrictedView ones.
type SeatCount struct {
	Seats          int `json:"seats"`
	Accessible     int `json:"accessible"`
	Companion      int `json:"companion"`
	RestrictedView int `json:"restricted_view"`
}

// SectionContents counts the rows and seats of a section.
type SectionContents struct {
	Name string `json:"name"`
	Rows int    `json:"rows"` // of this section
	SeatCount
}

// CategoryContents counts the seats and standing places of a category.
type CategoryContents struct {
	Name string `json:"name"`
	SeatCount
	Standing int `json:"standing"` // places in areas
}

// AreaContents is a standing area with its capacity.
type AreaContents struct {
	AreaID   string `json:"area_id"`
	Name     string `json:"name"`
	Category string `json:"category"`
	Capacity int    `json:"capacity"`
}

// Contents returns the summary of a valid chart.
func (c *Chart) Contents() Contents {
	all := Contents{
		Sections:   make([]SectionContents, len(c.Sections)),
		Categories: make([]CategoryContents, len(c.Categories)),
		Areas:      make([]AreaContents, len(c.Areas)),
		Drawings:   len(c.Drawings),
	}
	categories := make(map[string]*CategoryContents, len(c.Categories))
	for i := range c.Categories {
		all.Categories[i].Name = c.Categories[i].Name
		categories[c.Categories[i].Name] = &all.Categories[i]
	}
	for i := range c.Sections {
		s := &all.Sections[i]
		s.Name = c.Sections[i].Name
		s.Rows = len(c.Sections[i].Rows)
		all.Rows += s.Rows
		for _, row := range c.Sections[i].Rows {
			for k := range row.Seats {
				seat := &row.Seats[k]
				s.add(seat)
				all.add(seat)
				if in := categories[seat.Category]; in != nil {
					in.add(seat)
				}
			}
		}
	}
	for i, a := range c.Areas {
		all.Areas[i] = AreaContents{AreaID: a.AreaID, Name: a.Name, Category: a.Category, Capacity: a.Capacity}
		if in := categories[a.Category]; in != nil {
			in.Standing += a.Capacity
		}
	}
	return all
}

func (n *SeatCount) add(s *Seat) {
	n.Seats++
	if s.Accessible {
		n.Accessible++
	}
	if s.Companion {
		n.Companion++
	}
	if s.RestrictedView {
		n.RestrictedView++
	}
}
