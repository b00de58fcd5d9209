package checkin

// BadgeOf is badgeOf, for the tests.
var BadgeOf = badgeOf
