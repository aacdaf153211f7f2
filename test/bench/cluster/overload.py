"""Counts false detections at the shortest supported detection timeout, on an overloaded host and in a large change."""
import contextlib, os, signal, subprocess, time

from clusters import new_cluster
from failover import SUBSECOND_MS
from holdfast_cluster import dummies_text

BUSY = 'while :; do :; done'
FORKING = 'while :; do /bin/true; done'
SYNCING = 'while :; do dd if=/dev/zero of="$1" bs=4k count=256 oflag=dsync status=none; done'


@contextlib.contextmanager
def competing_work(directory):
    """Each loop has a session of its own, so that a kernel with autogroups does not treat them all as one."""
    loops = [subprocess.Popen(['sh', '-c', script, 'sh', '%s/load-%d' % (directory, number)], start_new_session=True)
             for number, script in enumerate([BUSY] * 40 + [FORKING] * 30 + [SYNCING] * 30)]
    try: yield
    finally:
        for loop in loops: os.killpg(loop.pid, signal.SIGKILL)
        for loop in loops: loop.wait()


def disturbances(c, since):
    """A detection counts even if it had no consequence. The pause is the longest that any daemon logged."""
    records = [r for name in c.names for r in c.records(name, since)]
    count = lambda event: sum(r.get('event') == event for r in records)
    pauses = [r['durationMs'] for r in records if r.get('event') == 'tick-late']
    return {'detections': [count('peer-lost')], 'leader_changes': [count('leader-changed')],
            'fencings': [len(c.fences)], 'longest_pause': [max(pauses, default=0)]}


def busy_host(side, minutes):
    c = new_cluster(side, fencing=True, vip='vip', detection_ms=SUBSECOND_MS)
    try:
        began = time.time()
        with competing_work(c.dir):
            for minute in range(minutes):
                time.sleep(60)
                print('  %d of %d minutes' % (minute + 1, minutes), flush=True)
        return disturbances(c, began)
    finally: c.down()


def large_change(side, count=2000):
    c = new_cluster(side, fencing=True, vip='vip', dummies=0, detection_ms=SUBSECOND_MS)
    try:
        began = time.time()
        c.configure(dummies_text(count, interval='60s'))
        c.probe.wait(lambda: c.fences or sum(map(len, c.probe.files.values())) == count, 900, '%d starts' % count)
        c.settle(timeout=600)
        return disturbances(c, began)
    finally: c.down()
