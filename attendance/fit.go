package attendance

// While a cluster is upgraded, it runs at [MinLevel], and some of its nodes would stop at a feature of [Level]. The
// bodies that have such features say so through the interfaces in this file, and [Command.Fit] applies the one rule.

// NewBody is implemented by a body that has gained a feature at [Level], or is new itself. After the release, when
// [MinLevel] has risen, its methods are deleted.
type NewBody interface {
	Body
	// IsNew reports whether this value uses such a feature.
	IsNew() bool
}

// ReducibleBody is a [NewBody] that must never wait for an upgrade: a check-in, a sign-in, a closing, or a roll
// call, also in a lesson. Its new fields are optional.
type ReducibleBody interface {
	NewBody
	// Reduced returns the body without its optional new fields. It must have the same [Command.BodyHash], because a
	// retry may arrive after the level has risen.
	Reduced() Body
}

// Level returns the lowest command level at which the command may be proposed.
func (c Command) Level() uint32 {
	if c.isNew() {
		return Level
	}
	return MinLevel
}

func (c Command) isNew() bool {
	body, ok := c.Body.(NewBody)
	return ok && body.IsNew() || c.Basis != nil
}

// Fit returns the command in the form that a cluster at the given level can apply, and reports whether there is one.
func (c Command) Fit(level uint32) (Command, bool) {
	if level >= Level {
		return c, true
	}
	c.Basis = nil // The command takes effect even if the state has changed since its check.
	if body, ok := c.Body.(ReducibleBody); ok {
		c.Body = body.Reduced()
	}
	if c.isNew() {
		return Command{}, false
	}
	return c, true
}
