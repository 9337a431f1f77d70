package api

func (r *joinRequest) Exposed() any { return &r.JoinRequest }
