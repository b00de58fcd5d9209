#!/usr/bin/env python3
"""Reference model of the rules in docs/school/letters.md and docs/integrate/rules.md.

It reads one person's facts from each line of standard input, and writes the marks of the day as one line.
model_test.go has the formats. Times of sessions are minutes of their day; instants are local minutes since 1970.
"""
import itertools
import json
import sys
from types import SimpleNamespace

DAY = 1440
PRESENT, LATE, SICK, EXCUSED, ON_DUTY, ABSENT, NOT_YET, NO_SCHOOL = range(1, 9)
APPROVED = 2
IN, OUT = 1, 2  # also the parts of a correction
CODE_PART, DISCARDS_PART = 4, 8
KEEP_CLASS, REPLACE_CLASS = 1, 2
OFFICIAL_TRAVEL, SENT_HOME, PERMIT = 2, 3, 4


def groups_on(f, day):
    return {m.Group for m in f.memberships if m.Since <= day < m.Until}


def followed(f, day, fact):
    """Return the groups through which a fact can reach the person: not departments, if it keeps a class's week."""
    other_kind = {m.Group for m in f.other_kinds if m.Since <= day < m.Until}
    classes = groups_on(f, day) - (set(f.departments) ^ other_kind)
    return classes if classes and fact.ClassWeek == KEEP_CLASS else groups_on(f, day)


def schedule_on(f, day, assignments):
    """Person before placement before group before site, then the later since, then the higher seq."""
    candidates = [
        ((bool(a.UserID), a.ClassWeek == REPLACE_CLASS, bool(a.GroupID), a.Since, seq, v.Since, n), v)
        for seq, a in enumerate(assignments)
        if a.Since <= day < a.Until and (not a.GroupID or a.GroupID in followed(f, day, a))
        for n, v in enumerate(f.versions)
        if v.Schedule == a.ScheduleID and v.Since <= day
    ]
    return max(candidates)[1] if candidates else None


def usual_start(version, day):
    days = [version.Week[(day + 3) % 7], *version.Week] if version else []
    return next((sessions[0].Start for sessions in days if sessions), None)


def meant_for(f, day, special):
    if special.Groups:
        return bool(followed(f, day, special) & set(special.Groups))
    own = schedule_on(f, day, f.assignments)
    site = schedule_on(f, day, [a for a in f.assignments if not a.GroupID and not a.UserID])
    if not special.Sessions or own is site:
        return True
    start, others = usual_start(own, day), usual_start(site, day)
    return start is not None and abs(start - (special.Sessions[0].Start if others is None else others)) <= 180


def sessions_of(f, day):
    """Group before all, then the higher seq."""
    def first(specials):
        if not specials:
            version = schedule_on(f, day, f.assignments)
            return version and version.Week[(day + 3) % 7]
        s = specials[0][-1]
        return None if s.KeepDaysOff and not first(specials[1:]) else s.Sessions

    if day < f.counts_from:
        return []
    return first(sorted(
        ((bool(s.Groups), seq, s) for seq, s in enumerate(f.specials)
         if s.First <= day <= s.Last and meant_for(f, day, s)),
        reverse=True)) or []


def standing(f, day, n):
    """The last whole correction, and then each partial one in the order of entry. A time is None, -1 or a minute."""
    fixes = [x for x in f.fixes if (x.Day, x.Session) == (day, n)]
    r = SimpleNamespace(exists=bool(fixes), code=0, coded=0, discards=[], time={IN: None, OUT: None}, seq={},
                        final=set())
    for x in [x for x in fixes if not x.After][-1:]:
        r.code, r.coded, r.final, r.seq = x.Code, x.Seq, {IN, OUT}, {IN: x.Seq, OUT: x.Seq}
        r.time = {IN: x.In.At if x.In.Set else None, OUT: x.Out.At if x.Out.Set else None}
    for x in sorted((x for x in fixes if x.After), key=lambda x: x.After):
        if x.Clears & CODE_PART or (x.In.Set and x.In.At not in (-1, r.time[IN])):
            r.code = 0
        if x.Code:
            r.code, r.coded = x.Code, x.After
        r.discards = ([] if x.Clears & DISCARDS_PART else r.discards) + [(d.Kind, d.At) for d in x.Discards or []]
        for kind, named in (IN, x.In), (OUT, x.Out):
            if named.Set and named.At >= 0:
                r.time[kind], r.seq[kind] = named.At, x.After
                r.final.discard(kind)
            elif x.Clears & kind or (named.Set and r.time[kind] != -1):
                r.time[kind] = None
    return r


def near_sessions(f):
    """Return the sessions of three days, with their times as instants."""
    near = [
        SimpleNamespace(day=d, n=n, hours=s, fix=standing(f, d, n), start=d * DAY + s.Start, end=d * DAY + s.End,
                        opens=d * DAY + s.Start + s.Opens, closes=d * DAY + s.End + s.Closes)
        for d in range(f.day - 1, f.day + 2) for n, s in enumerate(sessions_of(f, d), 1)
    ]
    for s in near:
        overtime = max(s.day * DAY + DAY + 179, s.end + 720)
        s.last_out = max(s.closes, min([overtime] + [x.opens - 1 for x in near if x.day > s.day]))
    return near


def session_of_arrival(near, t):
    """Of the sessions whose start+opens … end holds it, the one that starts nearest; else the next one of that day."""
    hits = [i for i, s in enumerate(near) if s.opens <= t <= s.end]
    hits = hits or [i for i, s in enumerate(near) if s.day == t // DAY and s.start > t]
    return min(hits, key=lambda i: abs(t - near[i].start), default=None)


def arrivals(near, steps, i):
    return [x for x in steps if x.kind == IN and i in x.of and (x.t <= near[i].end or x.fixes == i)]


def in_overtime(near, t):
    return set([i for i, s in enumerate(near) if s.start <= t <= s.last_out][-1:])


def end_stay(near, before, out):
    """Return the sessions of the stay that a departure ends. Proof of a longer or shorter stay changes its arrivals."""
    stay = list(itertools.takewhile(lambda x: x.kind == IN, reversed(before)))
    if not stay or not stay[0].of:
        return set()
    i = max(stay[0].of)
    s = near[i]
    for then in near[i + 1:i + 2]:
        if ((then.day == s.day or then.start <= s.closes)
                and stay[0].t <= then.start and then.start + then.hours.Tolerance < out.t <= then.last_out):
            stay[0].of.add(i + 1)
            return set(stay[0].of)
    if out.t > s.last_out:
        return set()
    early = list(itertools.takewhile(lambda x: i in x.of and x.fixes is None, stay))
    if (i and early and out.t < s.start and near[i - 1].start <= early[-1].t <= near[i - 1].end
            and (out.fixes is None or (out.fixes == i - 1 and not arrivals(near, before, i - 1)))):
        for x in early:
            x.of = {i - 1}
    return set(stay[0].of)


def stays(steps: list[SimpleNamespace], until: int) -> int:
    return sum(x.kind == IN and x.t <= until for x in steps)


def attribute(near, steps):
    """Sort the steps, and give each the indexes of its sessions."""
    steps.sort(key=lambda x: (x.t, x.kind, (x.kind == OUT) == (x.fixes is not None)))
    for k, x in enumerate(steps):
        came = {i for i in range(len(near)) if arrivals(near, steps[:k], i)}
        if x.kind == OUT:
            hits = [i for i, s in enumerate(near) if s.opens <= x.t <= s.closes]
            hits = [i for i in hits if i in came] or hits
            x.of = end_stay(near, steps[:k], x)
            if x.fixes is not None and x.fixes not in x.of:
                x.of = {x.fixes}
            x.of = x.of or set(hits[-1:]) or in_overtime(near, x.t)
        elif x.fixes is not None:
            x.of = {x.fixes}
        elif (i := session_of_arrival(near, x.t)) is None:
            x.of = in_overtime(near, x.t)
        else:
            x.of = {i - 1, i} if i - 1 in came and x.t <= near[i - 1].end else {i}


def borrowed(near, x, i):
    """Report whether a step is the arrival for the session before i, or a departure from the one after it."""
    if x.fixes is not None:
        return x.fixes != i
    if x.kind == IN:
        return session_of_arrival(near, x.t) == i - 1
    return any(x.t > then.start + then.hours.Tolerance for then in near[i + 1:i + 2])


def sequence(near, taps):
    def step(kind, t, seq, fixes=None):
        return SimpleNamespace(kind=kind, t=t, seq=seq, fixes=fixes, of=set())

    def discarding(x):
        return [i for i, s in enumerate(near) if (x.kind, x.t) in s.fix.discards]

    steps = [x for x in itertools.starmap(step, taps) if all(borrowed(near, x, i) for i in discarding(x))]
    for i, s in enumerate(near):
        if (time := s.fix.time[IN]) is not None:
            t, seq = s.day * DAY + time, s.fix.seq[IN]
            own = [x for x in steps if x.kind == IN and x.fixes is None and session_of_arrival(near, x.t) == i]
            steps = [x for x in steps if x not in own or (x.seq > seq if time < 0 else x.t > t)]
            steps += [step(IN, t, seq, i)] if time >= 0 else []
    attribute(near, steps)
    for i, s in enumerate(near):
        if (time := s.fix.time[OUT]) is not None:
            t, seq = s.day * DAY + time, s.fix.seq[OUT]
            own = [x for x in steps if x.kind == OUT and x.fixes is None and max(x.of, default=None) == i]
            kept = [x for x in own if (x.seq > seq if time < 0 else stays(steps, x.t) != stays(steps, t))]
            steps = [x for x in steps if x not in own or x in kept]
            steps += [step(OUT, t, seq, i)] if time >= 0 else []
            attribute(near, steps)
    for x in steps:
        x.of -= {i for i in discarding(x) if borrowed(near, x, i)}
    return steps


def departure(steps):
    return steps[-1].t if steps and steps[-1].kind == OUT else 0


def rank(note):
    return note.Rank or note.Seq


def bounds(f, s, note):
    """Return the start and the end that a note has in a session, as instants, each None for an open side."""
    first, last = (note.First, note.Last) if note.Continuous else (f.day, f.day)
    start = first * DAY + note.From.At if note.From.Set else None
    end = last * DAY + note.Until.At if note.Until.Set else None
    began_earlier = start is not None and start <= f.day * DAY if note.Continuous else note.Reason == SENT_HOME
    if f.day > note.First and began_earlier:
        start = None
    if f.day < last and end is not None and end >= s.end:
        end = None
    return [start, end]


def has_hours(f, s, note):
    return bounds(f, s, note) != [None, None]


def hours_of(f, near, s, note):
    """Return the instants of a note. Daily times that only the next morning of its sessions has are then."""
    own = [x for x in near if x.day == f.day and note.Session in (0, x.n)]
    start, end = bounds(f, s, note)
    times = [at for at in (start, end) if at is not None]
    too_early = times and times[0] < own[0].opens and (end is None or times[-1] <= own[0].start)
    if too_early and not note.Continuous and times[0] + DAY <= own[-1].end:
        times = [t + DAY for t in times]
    return range(0 if start is None else times[0], sys.maxsize if end is None else times[-1])


def notes_in(f, near, s):
    """Return the approved notes of a session with their instants. A minute belongs to the first that has it."""
    def precedence(note):
        return (2, rank(note)) if note.Yields else (int(has_hours(f, s, note)), -rank(note))

    def reaches(note):
        """A span that begins after midnight also reaches into the night before."""
        return note.First - (note.Continuous and note.From.Set) <= f.day <= note.Last

    notes = [(x, hours_of(f, near, s, x)) for x in sorted(reversed(f.notes), key=precedence)
             if x.State == APPROVED and x.Code != LATE and reaches(x) and x.Session in (0, s.n)]
    return [(x, hours) for x, hours in notes if hours and hours.start < s.end and s.start < hours.stop]


def longest(s, notes):
    """Return the first note of the letter and reason that have most minutes."""
    owners = [next(((x.Code, x.Reason) for x, hours in notes if t in hours), None) for t in range(s.start, s.end)]
    return max((x for x, _ in notes), key=lambda x: owners.count((x.Code, x.Reason)))


def mark(f, near, i, steps):
    s, fix, own, ins = near[i], near[i].fix, [x for x in steps if i in x.of], arrivals(near, steps, i)
    fixed = {kind: 0 if time < 0 else s.day * DAY + time for kind, time in fix.time.items() if time is not None}
    rest = own[max((k for k, x in enumerate(own) if x in ins), default=-1) + 1:]
    came = fixed.get(IN, ins[0].t if ins else 0)
    went, gone = departure(own), departure(list(itertools.takewhile(lambda x: x.kind == OUT, rest)))
    if OUT in fixed and OUT in fix.final:
        went = gone = fixed[OUT]
    notes = notes_in(f, near, s)
    hourly = [(x, hours) for x, hours in notes if has_hours(f, s, x)]
    whole = [x for x, _ in notes if not has_hours(f, s, x)]
    leave = {t for _, hours in hourly for t in range(max(hours.start, s.start), min(hours.stop, s.end))}
    owed = [t for t in range(s.start, s.end) if t not in leave] if leave else range(s.start, s.end)
    due = [*owed[s.hours.AbsentFrom - s.hours.Start:][:1], s.end][0]
    excuse = longest(s, notes) if whole or (due == s.end and len(leave) > len(owed)) else None
    late = 0 if excuse else came - s.start - sum(t < came for t in leave)
    visits = (whole or not owed) and came - s.start >= s.end - came
    home, sent = next(((x, hours.start) for x, hours in hourly if x.Reason == SENT_HOME), (None, 0))
    if home and home.Yields and excuse and rank(excuse) != rank(home):
        home = None
    m = dict(came=came, went=went, early=0, called=0, leave=len(leave), flags={"on_leave"} if leave else set())
    if (home and (sent >= s.start or 0 < came <= sent)
            and (not fix.code or (fix.code in (PRESENT, LATE) and rank(home) > fix.coded))):
        m["code"], m["flags"] = home.Code, {"sent_home"}
    elif fix.code == ABSENT and excuse and not excuse.Yields and rank(excuse) > fix.coded:
        m["code"] = excuse.Code
    elif fix.code:
        m["code"] = fix.code
    elif came and not visits and not (excuse and excuse.Reason == OFFICIAL_TRAVEL):
        m["code"] = LATE if late > s.hours.Tolerance else PRESENT
    elif excuse:
        m["code"] = excuse.Code
    elif f.as_of < due:
        m["code"], m["due"] = NOT_YET, due
    else:
        m["code"] = ABSENT
    if m["code"] == LATE:
        m["late"] = max(0, late)
    if fix.exists:
        m["flags"].add("corrected")
    early = s.end - gone - sum(t >= gone for t in leave)
    left_early = gone and early > s.hours.EarlyTolerance and (came or gone >= s.start)
    if (came and not visits and not fix.code and not left_early and "sent_home" not in m["flags"]
            and any(all(rank(note) <= x.seq for x in ins) for note in whole)):
        m["flags"].add("came_although_excused")
    if m["code"] not in (PRESENT, LATE) or excuse:
        return m
    if left_early:
        m["awaited"] = any(x.Reason == PERMIT and f.as_of in hours and hours.stop < s.end for x, hours in hourly)
        m["early"] = early
        m["flags"].add("left_early")
    if not fix.code and not went and f.as_of > s.closes and all(t + 1 + s.hours.EarlyTolerance < s.end for t in leave):
        m["flags"].add("no_check_out")
    for day, n, at in f.missed:
        away = departure([x for x in own if x.t <= at]) or min(max(at, s.start), s.end - 1) in leave
        if (day, n) == (s.day, s.n) and (came or m["code"] == PRESENT) and came <= at and not away:
            m["called"] = max(m["called"], at)
            m["flags"].add("not_in_class")
    return m


def marks(f, near, taps):
    steps = sequence(near, taps)
    visit = [x for x in steps if x.t // DAY == f.day and x.fixes is None]
    came = next((x.t for x in visit if x.kind == IN), 0)
    no_school = dict(code=NO_SCHOOL, came=came, went=departure(visit), early=0, flags=set())
    return [mark(f, near, i, steps) for i, s in enumerate(near) if s.day == f.day] or [no_school]


def gains(kind, without, claimed, delivered):
    """Report whether a claim gains anything over a check-in at its delivery."""
    if claimed["came"] != without["came"]:
        return delivered["came"] == without["came"] or delivered["code"] != claimed["code"]
    t = "early" if kind == IN else "went"
    return claimed[t] != without[t] == delivered[t] and (kind == IN or without[t] != 0)


def judge(f):
    if not groups_on(f, f.day):
        return []
    near, taps, doubted = near_sessions(f), list(f.taps), []
    for kind, at, delivered, seq in f.claims:
        extras = ([], [(kind, at, seq)], [(kind, delivered, seq)])
        variants = zip(*(marks(f, near, taps + extra) for extra in extras), strict=True)
        (doubted if any(gains(kind, *v) for v in variants) else taps).append((kind, at, seq))
    result = marks(f, near, taps)
    for claim in doubted:
        for m, changed in zip(result, marks(f, near, taps + [claim]), strict=True):
            if changed["code"] != m["code"]:
                m["flags"].add("claim_pending")
    for m in result:
        if m.pop("awaited", False):
            m["early"] = 0
            m["flags"].remove("left_early")
    for m in [m for m in result if "due" in m][1:]:
        del m["due"]
    return [m | dict(flags=sorted(m["flags"])) for m in result]


for line in sys.stdin:
    print(json.dumps(judge(json.loads(line, object_hook=lambda fields: SimpleNamespace(**fields)))))
