"""The scenarios for speed and cost without failures. Each returns {figure: [values]}; times are in milliseconds."""
import collections, contextlib, os, re, subprocess, time

from clusters import NODES, build, new_cluster
from holdfast_cluster import CLI, HERE, PEERS, SOCKET, bench, dummies_text

VIP = bench.VIP


def cold(side, reps):
    """All three nodes have their configuration on disk, and their daemons start at once."""
    times = []
    for _ in range(reps):
        if side == 'pacemaker': c = bench.Cluster(NODES, 1000, resources=bench.vip_xml() + bench.dummies(2))
        else: c = new_cluster(side, unsafe=True)
        try:
            for x in list(c.pid): c.kill(x)
            for x in c.names: c.reap(x); c.prepare(x)
            c.probe.reset()
            t0 = c.launch(c.names)
            started = c.probe.wait(lambda: c.probe.first(t0, 'addr+', VIP) or c.probe.first(t0, 'file+'), 120, 'a start')
            times.append((started[0] - t0) * 1e3)
        finally: c.down()
    return {'first_resource': times}


def batch(side, reps, count=100):
    peer = side == 'pacemaker'
    c = new_cluster(side, vip=None, dummies=0, unthrottled=True)
    out = {'all_started': [], 'cpu': []}
    try:
        for r in range(reps):
            share = bench.Share(c)
            with share:
                c.probe.reset(); t0 = time.time()
                if peer: c.load('resources', bench.dummies(count, pre='r%d-' % r))
                else: c.configure(dummies_text(count, pre='r%d-' % r))
                c.probe.wait(lambda: sum(map(len, c.probe.files.values())) == count, 600, '%d started' % count)
                out['all_started'].append((time.time() - t0) * 1e3)
                c.settle(timeout=600)
            out['cpu'].append(share.cl * 1e3)
            if r + 1 < reps:
                if peer: c.load('resources', '')
                else: remove_dummies(c, count, 'r%d-' % r)
                c.probe.wait(lambda: not any(c.probe.files.values()), 600, 'removed'); c.settle(timeout=600)
        return out
    finally: c.down()


def remove_dummies(c, count, pre):
    ops = [dict(kind='delete', entityKind='resource', id='%s%d' % (pre, i)) for i in range(1, count + 1)]
    c.api(c.any(), 'POST', '/v1/configuration', dict(change=dict(operations=ops), origin='bench'))


def cpu_ms(c, name):
    """Returns the CPU time of all processes of a node so far, including agents."""
    return int(open(c.cg + '/' + name + '/cpuacct.usage').read()) / 1e6


def alone(c, name):
    """Returns the MiB that a node needs on a host of its own: each page of a file counts once, in full. PSS would
    divide those pages among the three nodes."""
    anonymous, files = 0, {}
    for pid in open(c.cg + '/' + name + '/cgroup.procs').read().split():
        with contextlib.suppress(OSError):
            if open('/proc/%s/comm' % pid).read().strip() in ('bash', 'sleep', 'unshare'): continue
            key = None
            for line in open('/proc/%s/smaps' % pid):
                head = re.match(r'[0-9a-f]+-[0-9a-f]+ \S+ (\S+) \S+ (\d+)', line)
                if head: key = head.groups() if head.group(2) != '0' else None
                elif line.startswith('Rss:'):
                    kib = int(line.split()[1])
                    if key is None: anonymous += kib
                    else: files[key] = max(files.get(key, 0), kib)
    return (anonymous + sum(files.values())) / 1024


def idle(side, reps, settle_s=30, sample_s=10):
    """A sample is the mean of the three nodes, and lasts one monitor interval."""
    out = collections.defaultdict(list)
    for count in (0, 100):
        c = new_cluster(side, vip=None, dummies=count, unthrottled=True)
        mean = lambda measure: sum(measure(c, x) for x in c.names) / NODES
        try:
            c.probe.wait(lambda: sum(map(len, c.probe.files.values())) == count, 200, 'started')
            c.settle(); time.sleep(settle_s)
            for _ in range(reps):
                before, t0 = mean(cpu_ms), time.time()
                time.sleep(sample_s)
                out['%d.cpu' % count].append((mean(cpu_ms) - before) * 60 / (time.time() - t0))
                out['%d.memory' % count].append(mean(alone))
        finally: c.down()
    return out


def run_on_last_node(c, command):
    node = c.names[-1]
    join = lambda: open(c.cg + '/' + node + '/cgroup.procs', 'w').write('0')
    p = c.popen(node, ['sh', '-c', command], stdout=subprocess.DEVNULL, preexec_fn=join)
    if p.wait(): raise RuntimeError('%s: exit code %d' % (command, p.returncode))


def repeat_command(c, command, count):
    """Returns the duration of one call, and its CPU time on all nodes together, including that of the daemons."""
    total = lambda: sum(cpu_ms(c, x) for x in c.names)
    before, t0 = total(), time.time()
    run_on_last_node(c, 'i=0; while [ $i -lt %d ]; do i=$((i + 1)); %s || exit 1; done' % (count, command))
    return {'duration': (time.time() - t0) * 1e3 / count, 'cpu': (total() - before) / count}


def status(side, reps, count=20):
    c = new_cluster(side, fencing=True)
    try:
        command = 'crm_mon -1' if side == 'pacemaker' else CLI[0] + ' status'
        repeat_command(c, command, 1); time.sleep(2)
        rounds = [repeat_command(c, command, count) for _ in range(reps)]
        return {name: [each[name] for each in rounds] for name in rounds[0]}
    finally: c.down()


CALLS = {
    'node_name': 'crm_node -n',
    'read_attribute': 'crm_attribute -l reboot -n called -G -q',
    'write_attribute': 'crm_attribute -l reboot -n called -v $i',
    'read_stored': 'crm_attribute -l forever -n stored -G -q',
    'monitor': 'crm_mon -1 --output-as=xml',
}


def calls(side, reps, count=200):
    """Runs the commands that agents call, one after the other in a shell."""
    c = new_cluster(side, vip=None, dummies=3)
    out = collections.defaultdict(list)
    path = '' if side == 'pacemaker' else '/var/lib/holdfast/commands/'
    try:
        for lifetime, name in (('reboot', 'called'), ('forever', 'stored')):
            run_on_last_node(c, '%scrm_attribute -l %s -n %s -v 1' % (path, lifetime, name))
        time.sleep(2)
        for name, command in CALLS.items():
            for _ in range(reps):
                for figure, value in repeat_command(c, path + command, count).items():
                    out['%s.%s' % (name, figure)].append(value)
        return out
    finally: c.down()


CIB_WRITE, API_WRITE = HERE + '/dist/cib_write', HERE + '/dist/api_write'


def start_client(c, node, count, tag):
    """One client that changes one option again and again over one connection; it waits for the word to begin."""
    path = '/proc/%d/root%s' % (c.pid[node], SOCKET)
    p = subprocess.Popen([API_WRITE, path, str(count), tag], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
    p.stdout.readline()
    return p


def write_round(c, peer, leader, clients, count):
    """Lets the clients write `count` times each, all at once, and returns the writes per second of all together."""
    if peer:
        ps = [c.popen(leader, [CIB_WRITE, str(count), 'w%d' % k], stdout=subprocess.PIPE, text=True) for k in range(clients)]
        t0 = time.time(); values = [float(y) for x in ps for y in x.communicate()[0].split()]; el = time.time() - t0
    else:
        ps = [start_client(c, leader, count, 'w%d' % k) for k in range(clients)]
        t0 = time.time()
        for x in ps: x.stdin.write('\n'); x.stdin.flush()
        values = [float(y) for x in ps for y in x.communicate()[0].split()]; el = time.time() - t0
        if len(values) != clients * count: raise RuntimeError('%d of %d writes' % (len(values), clients * count))
    return len(values) / el


def writes(side, reps, seconds=3):
    """A first round of 300 writes warms the daemons up, and shows how many writes fill the seconds of a round."""
    peer = side == 'pacemaker'
    flags = '-I/usr/include/pacemaker $(pkg-config --cflags --libs glib-2.0 libxml-2.0) -lcib -lcrmcommon'
    if peer: build(CIB_WRITE, PEERS + '/cib_write.c', flags)
    else: build(API_WRITE, HERE + '/api_write.c')
    out = collections.defaultdict(list)
    c = new_cluster(side, vip=None, dummies=3, unthrottled=True)
    try:
        leader = c.settle()
        for name, clients in (('1_client', 1), ('4_clients', 4)):
            rate = write_round(c, peer, leader, clients, 300 // clients)
            out[name + '.first_300'].append(rate)
            for _ in range(reps):
                c.settle()
                rate = write_round(c, peer, leader, clients, int(rate * seconds / clients) + 1)
                out[name].append(rate)
        return out
    finally: c.down()
