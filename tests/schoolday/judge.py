#!/usr/bin/env python3
"""Reference model of the rules in docs/school/letters.md.

It reads one person's facts from each line of standard input, and writes the marks of the day as one line.
model_test.go has the formats. Times of sessions are minutes of their day; instants are local minutes since 1970.
"""
import json
import sys
from types import SimpleNamespace

DAY = 1440
PRESENT, LATE, SICK, EXCUSED, ON_DUTY, ABSENT, NOT_YET, NO_SCHOOL = range(1, 9)
APPROVED = 2
IN, OUT = 1, 2


def groups_on(f, day):
    return {m.Group for m in f.memberships if m.Since <= day < m.Until}


def week_on(f, day):
    """Person before group before site, then the later since, then the higher seq."""
    candidates = [
        ((bool(a.UserID), bool(a.GroupID), a.Since, seq, v.Since, n), v.Week)
        for seq, a in enumerate(f.assignments)
        if a.Since <= day < a.Until and (not a.GroupID or a.GroupID in groups_on(f, day))
        for n, v in enumerate(f.versions)
        if v.Schedule == a.ScheduleID and v.Since <= day
    ]
    return max(candidates)[1][(day + 3) % 7] if candidates else None


def sessions_of(f, day):
    """Group before all, then the higher seq."""
    def first(specials):
        if not specials:
            return week_on(f, day)
        s = specials[0][-1]
        return None if s.KeepDaysOff and not first(specials[1:]) else s.Sessions

    return first(sorted(
        ((bool(s.Groups), seq, s) for seq, s in enumerate(f.specials)
         if s.First <= day <= s.Last and (not s.Groups or groups_on(f, day) & set(s.Groups))),
        reverse=True)) or []


def attribute(taps, near):
    """Return the taps of each (day, number) of a session.

    in:  of the sessions whose start+opens … end holds it, the one that starts nearest; else the next one of that day.
    out: of those whose start+opens … end+closes holds it, the latest one to which the person had come; else the latest.
    """
    owner = {}
    at = lambda x, minute: x[0] * DAY + minute
    for t in (t for kind, t in taps if kind == IN):
        hits = [x for x in near if at(x, x[2].Start + x[2].Opens) <= t <= at(x, x[2].End)]
        hits = hits or [x for x in near if x[0] == t // DAY and at(x, x[2].Start) > t]
        if hits:
            owner.setdefault(min(hits, key=lambda x: (abs(t - at(x, x[2].Start)), x[:2]))[:2], []).append((IN, t))
    came = {k: min(t for _, t in ts) for k, ts in owner.items()}
    for t in (t for kind, t in taps if kind == OUT):
        hits = [x for x in near if at(x, x[2].Start + x[2].Opens) <= t <= at(x, x[2].End + x[2].Closes)]
        hits = [x for x in hits if came.get(x[:2], t) < t] or hits
        if hits:
            owner.setdefault(max(x[:2] for x in hits), []).append((OUT, t))
    return owner


def stay(taps):
    return min((t for k, t in taps if k == IN), default=0), max((t for k, t in taps if k == OUT), default=0)


def mark(f, n, s, taps):
    base, (came, went) = f.day * DAY, stay(taps)
    fix = next((x for x in reversed(f.fixes) if x.Day == f.day and x.Session == n), None)
    note = next((x for x in reversed(f.notes)
                 if x.State == APPROVED and x.Code != LATE and x.First <= f.day <= x.Last and x.Session in (0, n)), None)
    if fix and fix.In.Set:
        came = 0 if fix.In.At < 0 else base + fix.In.At
    if fix and fix.Out.Set:
        went = 0 if fix.Out.At < 0 else base + fix.Out.At
    m = dict(came=came, went=went, flags=[])
    if fix and fix.Code:
        m["code"] = fix.Code
    elif came:
        m["code"] = LATE if came - base - s.Start > s.Tolerance else PRESENT
        if went and went < base + s.End - s.EarlyTolerance:
            m["early"] = base + s.End - went
            m["flags"].append("left_early")
        if not went and f.as_of > base + s.End + s.Closes:
            m["flags"].append("no_check_out")
        if note:
            m["flags"].append("came_although_excused")
    elif note:
        m["code"] = note.Code
    else:
        m["code"] = NOT_YET if f.as_of < base + s.AbsentFrom else ABSENT
    if m["code"] == LATE:
        m["late"] = max(0, came - base - s.Start)
    if fix:
        m["flags"].append("corrected")
    return m


def marks(f, near, taps):
    owner = attribute(taps, near)
    came, went = stay([(kind, t) for kind, t in taps if t // DAY == f.day])
    no_school = dict(code=NO_SCHOOL, came=came, went=went, flags=[])
    return [mark(f, n, s, owner.get((d, n), [])) for d, n, s in near if d == f.day] or [no_school]


def judge(f):
    if not groups_on(f, f.day):
        return []
    near = [(d, n, s) for d in range(f.day - 1, f.day + 2) for n, s in enumerate(sessions_of(f, d), 1)]
    taps, doubted = list(f.taps), []
    for kind, at, delivered in f.claims:
        variants = zip(*(marks(f, near, taps + extra) for extra in ([], [(kind, at)], [(kind, delivered)])))
        t = "came" if kind == IN else "went"
        harmless = all((kind == OUT and not without[t]) or (late[t] != without[t] and late["code"] == claimed["code"])
                       for without, claimed, late in variants if claimed[t] != without[t])
        (taps if harmless else doubted).append((kind, at))
    result = marks(f, near, taps)
    for i, m in enumerate(result):
        if any(marks(f, near, taps + [claim])[i]["code"] != m["code"] for claim in doubted):
            m["flags"].append("claim_pending")
        came = m["code"] == PRESENT or (m["code"] == LATE and m["came"])
        m["called"] = max((at for day, n, at in f.missed if (day, n) == (f.day, i + 1) and came
                           and m["came"] <= at and not 0 < m["went"] <= at), default=0)
        if m["called"]:
            m["flags"].append("not_in_class")
    return result


for line in sys.stdin:
    print(json.dumps(judge(json.loads(line, object_hook=lambda fields: SimpleNamespace(**fields)))))
