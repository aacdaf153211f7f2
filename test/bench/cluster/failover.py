"""The scenarios in which a virtual IP changes its node. Each returns {figure: [values]}; times are in milliseconds."""
import collections, random, time

from clusters import new_cluster
from holdfast_cluster import bench

VIP = bench.VIP
PING_INTERVAL_S = 0.01
SUBSECOND_MS = 300
# A node that has been up for this long no longer counts as having just rejoined.
SETTLED_S = 11
# How long a partition lasts if nothing ends it sooner.
PARTITION_S = 2


def place_on(c, leader):
    """Puts the virtual IP on the leader, or on the follower that has been up longest, and returns that node."""
    for _ in range(4):
        current = c.settle()
        followers = [name for name in c.pid if name != current]
        victim = current if leader else followers[0]
        if (c.place_vip(victim) == victim) == leader: return victim
    raise RuntimeError('the leader keeps changing')


def start_pings(c):
    """Pings the virtual IP for one to two seconds, so that the next event falls at a random point between heartbeats."""
    c.probe.reset(); c.probe.ping_to = VIP
    time.sleep(1 + random.random())


def first_reply(c, sent_after, timeout=30):
    replies = lambda: next((e for e in c.probe.ev if e[2] == 'pong' and e[3] >= sent_after), None)
    reply = c.probe.wait(replies, timeout, 'a reply from the virtual IP')
    c.probe.ping_to = None
    return reply[0]


def power_on(c, name):
    c.reap(name); c.up([name]); c.settle(c.names)


def crash_once(c, side, victim):
    start_pings(c)
    t0 = c.kill(victim)
    added = c.probe.await_ev(t0, 'addr+', VIP, notnode=victim, timeout=90)[0]
    replied = first_reply(c, max(t0 + 0.001, added - 0.05))
    out = {'outage': (replied - t0) * 1e3}
    if side == 'holdfast': out.update(phases(c, victim, t0, added, replied))
    power_on(c, victim)
    return out


def phases(c, victim, t0, added, replied):
    """Divides a failover at the survivors' log records and at the moment when the fence device was called."""
    records = [r for name in c.pid for r in c.records(name, t0)]
    def first(event, since, **fields):
        times = [r['time'] / 1e3 for r in records if r.get('event') == event and fields.items() <= r.items()]
        return min((t for t in times if t >= since), default=since)
    detected = first('peer-lost', t0, peer=victim)
    decided = first('transition', detected)
    fenced = first('fenced', decided, target=victim)
    marks = dict(detection=detected, decision=decided, fencing=fenced, start=added, reply=replied)
    out = {name: (end - begin) * 1e3 for (name, end), begin in zip(marks.items(), [t0, *marks.values()])}
    return {**out, 'after_detection': (replied - detected) * 1e3}


def add(out, case, figures):
    for name, value in figures.items(): out['%s.%s' % (case, name)].append(value)


def crash(side, reps, fencing=True):
    c = new_cluster(side, fencing=fencing, unsafe=not fencing)
    out, joined = collections.defaultdict(list), dict.fromkeys(c.names, time.time())
    def lose(case, victim):
        add(out, case, crash_once(c, side, victim)); joined[victim] = time.time()
    try:
        for _ in range(reps):
            victim = place_on(c, leader=False)
            time.sleep(max(0, joined[victim] + SETTLED_S - time.time()))
            lose('follower', victim)
            c.place_vip(victim)
            lose('again', victim)
            lose('leader', place_on(c, leader=True))
        return out
    finally: c.down()


def overlap_once(c, victim):
    """Cuts off the node that has the virtual IP, and returns for how long two nodes had it."""
    start_pings(c)
    t0 = c.isolate(victim)
    added = c.probe.await_ev(t0, 'addr+', VIP, notnode=victim, timeout=90)[0]
    time.sleep(PARTITION_S)
    c.probe.ping_to = None
    removed = c.probe.first(t0, 'addr-', VIP, node=victim)
    ends = [f[0] for f in c.fences if f[0] >= t0 and f[2] == victim] + ([removed[0]] if removed else [])
    overlap = max(0, min(ends, default=time.time()) - added)
    if victim in c.pid: c.heal(victim); time.sleep(1); c.settle(c.names, timeout=120)
    else: power_on(c, victim)
    return {'overlap': overlap * 1e3, 'takeover': (added - t0) * 1e3}


def subsecond(side, reps):
    """keepalived has no leader, so it runs the same crashes for both cases."""
    c = new_cluster(side, fencing='instant', vip='vip', dummies=0, detection_ms=SUBSECOND_MS)
    victim = lambda leader: place_on(c, leader or side == 'keepalived')
    out = collections.defaultdict(list)
    try:
        for rep in range(reps):
            add(out, 'follower', crash_once(c, side, victim(False)))
            add(out, 'leader', crash_once(c, side, victim(True)))
            add(out, 'partition', overlap_once(c, victim(rep % 2 == 1)))
        return out
    finally: c.down()


def partition(side, reps):
    c = new_cluster(side, unsafe=True)
    out = collections.defaultdict(list)
    try:
        for _ in range(reps):
            add(out, 'follower', overlap_once(c, place_on(c, leader=False)))
            add(out, 'leader', overlap_once(c, place_on(c, leader=True)))
        return out
    finally: c.down()


def move(side, reps):
    """The outage is the longest time between two pings that were answered, less the interval of the pings."""
    c = new_cluster(side, fencing=True, vip='vip', dummies=0)
    outages = []
    try:
        for _ in range(reps):
            target = c.names[(c.names.index(c.vip_node()) + 1) % len(c.names)]
            start_pings(c)
            c.place_vip(target)
            first_reply(c, time.time())
            sent = sorted(e[3] for e in c.probe.ev if e[2] == 'pong')
            outages.append((max(b - a for a, b in zip(sent, sent[1:])) - PING_INTERVAL_S) * 1e3)
        return {'outage': outages}
    finally: c.down()
