"""Many nodes without resources, beside Corosync alone. Returns {figure: [values]}; times are in milliseconds."""
import collections, http.client, re, time

from cost import cpu_ms
from holdfast_cluster import HoldfastCluster, bench, property_text

VOTERS = 5
SAMPLE_S = 10
POLL_S = 0.25


def wait_for(c, what, find):
    """Returns the first true result of `find`."""
    end = time.time() + c.patience
    while time.time() < end:
        found = find()
        if found: return found
        time.sleep(POLL_S)
    raise TimeoutError('%s did not happen within %d s' % (what, c.patience))


class LargeHoldfast(HoldfastCluster):
    def create(self):
        """Starts and joins one node at a time, as an operator would."""
        first = self.names[0]
        for at, name in enumerate(self.names):
            self.up([name])
            if name == first:
                self.patiently(lambda: self.api(first, 'POST', '/v1/init', dict(clusterName='bench')), self.patience)
                continue
            body = dict(name=name, voter=at < VOTERS, origin='bench')
            token = self.patiently(lambda: self.api(first, 'POST', '/v1/token', body), self.patience)['token']
            self.patiently(lambda: self.api(name, 'POST', '/v1/join', dict(token=token)), self.patience)
        self.settle(self.names, self.patience)
        self.configure(property_text(fencing_enabled='false'))
        wait_for(self, 'the promotion of the voters', lambda: self.status()['votes']['total'] == min(VOTERS, self.n))
        self.incarnations = self.online()

    def events(self, event, since):
        return [r for name in self.names[:VOTERS] for r in self.records(name, since) if r.get('event') == event]

    def online(self):
        """The incarnation of each node that is online, or nothing while there is no leader."""
        try: status = self.status(self.names[0])
        except (OSError, RuntimeError, http.client.HTTPException): return {}
        return {n['name']: n['incarnation'] for n in status['nodes'] if n['state'] == 'online' and status['leader']}

    def formed_at(self, _since, names):
        """Polls the status, because an admission that is committed across a change of leader has no log record."""
        online = self.online()
        if not all(online.get(name, 0) > self.incarnations[name] for name in names): return None
        self.incarnations.update(online)
        return time.time()

    def lost_at(self, since, victim):
        return min((r['time'] / 1e3 for r in self.events('member-lost', since) if r['node'] == victim), default=None)

    def losses(self, since):
        return len(self.events('member-lost', since))

    def roles(self):
        leader = self.settle(self.names, self.patience)
        voters = [name for name in self.names[:VOTERS] if name != leader]
        return {'leader': [leader], 'voter': voters, 'other': self.names[VOTERS:]}


class LargeCorosync(bench.Cluster):
    def corosync_conf(self):
        """By default the token timeout grows by 650 ms with each node, to 20 s at 32 nodes."""
        return super().corosync_conf().replace('totem {\n', 'totem {\n token_coefficient: %d\n' % self.coefficient)

    def create(self):
        t0 = self.up()
        wait_for(self, 'the first membership', lambda: self.formed_at(t0, self.names))

    def memberships(self, name, since):
        lines = re.findall(r'^(.*)\[QUORUM\] Members\[(\d+)\]', self.logs(name, 'corosync/corosync.log'), re.M)
        return [(at, int(count)) for at, count in ((bench.log_time(line), count) for line, count in lines) if at >= since]

    def complete_at(self, since, count):
        """When the last running node installed a membership of this size."""
        latest = [(self.memberships(name, since) or [(0, 0)])[-1] for name in list(self.pid)]
        return all(size == count for _, size in latest) and max(at for at, _ in latest)

    def formed_at(self, since, _names): return self.complete_at(since, self.n)

    def lost_at(self, since, _victim): return self.complete_at(since, self.n - 1)

    def losses(self, since):
        sizes = [self.n] + [size for _, size in self.memberships(self.names[1], since)]
        return sum(max(0, before - after) for before, after in zip(sizes, sizes[1:]))

    def roles(self):
        """Corosync has no leader. The node with the lowest ID is the representative of the ring."""
        return {'leader': self.names[:1], 'voter': self.names[1:VOTERS], 'other': self.names[VOTERS:]}


def sent_packets(c, name):
    line = next(each for each in open('/proc/%d/net/dev' % c.pid[name]) if 'eth0:' in each)
    return int(line.split(':')[1].split()[9])


def sample_cost(c, out):
    roles = c.roles()
    meters = {'packets_per_s': (sent_packets, 1), **({'cpu_per_min': (cpu_ms, 60)} if c.cg else {})}
    read = lambda: {(figure, name): meter(c, name) for figure, (meter, _) in meters.items() for name in c.names}
    before, t0 = read(), time.time()
    time.sleep(SAMPLE_S)
    after, seconds = read(), time.time() - t0
    for role, names in roles.items():
        for figure, (_, scale) in meters.items():
            used = sum(after[figure, name] - before[figure, name] for name in names)
            out['%s.%s' % (figure, role)].append(used / len(names) / seconds * scale)


def start(c, names):
    for name in names: c.reap(name); c.prepare(name)
    t0 = c.launch(names)
    return (wait_for(c, 'the start of %d nodes' % len(names), lambda: c.formed_at(t0, names)) - t0) * 1e3


def large(side, nodes, reps, coefficient, settle_s):
    if not VOTERS < nodes < 200: raise ValueError('--nodes must be from %d to 199' % (VOTERS + 1))
    c = LargeHoldfast(nodes) if side == 'holdfast' else LargeCorosync(nodes, 1000, pacemaker=False)
    c.patience, c.coefficient = 60 + 6 * nodes, coefficient
    out = collections.defaultdict(list)
    try:
        c.create()
        for _ in range(reps):
            for name in c.names: c.kill(name)
            time.sleep(1)
            out['formation'].append(start(c, c.names))
        time.sleep(settle_s)
        since = time.time()
        for _ in range(reps): sample_cost(c, out)
        for _ in range(reps):
            for role, figure in (('other', 'node_lost'), ('leader', 'leader_lost')):
                victim = c.roles()[role][-1]
                t0 = c.kill(victim)
                out[figure].append((wait_for(c, 'the loss of ' + victim, lambda: c.lost_at(t0, victim)) - t0) * 1e3)
                start(c, [victim])
                # A node that has just started gets a grace period.
                time.sleep(min(settle_s, 11))
        out['false_losses'].append(c.losses(since) - 2 * reps)
        return out
    finally: c.down()
