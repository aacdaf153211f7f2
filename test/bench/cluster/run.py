#!/usr/bin/env python3
"""Measures Holdfast, Pacemaker/Corosync and keepalived on this host in one run, and prints the comparison.

Needs root, the Debian packages of .ci/run, and the Pacemaker harness (HOLDFAST_PEERS, or else
../shared/peers/pacemaker-netns beside the repository). test/bench/README.md describes the scenarios.
"""
import argparse, atexit, json, os, sys, time, traceback

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, HERE)
sys.dont_write_bytecode = True
import cost, failover, large, overload
from holdfast_cluster import bench
from table import tables

# Each scenario with its peer, and the function that runs it on one side.
SCENARIOS = {
    'crash': ('pacemaker', lambda side, a: failover.crash(side, a.reps)),
    'subsecond': ('keepalived', lambda side, a: failover.subsecond(side, a.reps)),
    'move': ('pacemaker', lambda side, a: failover.move(side, a.reps)),
    'cold': ('pacemaker', lambda side, a: cost.cold(side, a.reps)),
    'writes': ('pacemaker', lambda side, a: cost.writes(side, a.reps)),
    'batch': ('pacemaker', lambda side, a: cost.batch(side, a.reps)),
    'idle': ('pacemaker', lambda side, a: cost.idle(side, a.reps)),
    'status': ('pacemaker', lambda side, a: cost.status(side, a.reps)),
    'large-change': (None, lambda side, a: overload.large_change(side)),
    'busy-host': (None, lambda side, a: overload.busy_host(side, a.minutes)),
}
# These run only when they are named.
EXTRA_SCENARIOS = {
    'crash-unsafe': ('pacemaker', lambda side, a: failover.crash(side, a.reps, fencing=False)),
    'partition': ('pacemaker', lambda side, a: failover.partition(side, a.reps)),
    'large': ('pacemaker', lambda side, a: large.large(side, a.nodes, a.reps, a.token_coefficient, a.settle)),
    'calls': ('pacemaker', lambda side, a: cost.calls(side, a.reps)),
}


def raise_share(shares):
    """Gives this program and both clusters more CPU time than other work on the host."""
    group = '/sys/fs/cgroup/cpu/holdfast-bench'
    os.makedirs(group, exist_ok=True)
    open(group + '/cpu.shares', 'w').write(str(shares))
    open(group + '/cgroup.procs', 'w').write('0')


def read_arguments(known):
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('scenarios', nargs='*', metavar='SCENARIO', help=' '.join(known))
    parser.add_argument('--reps', type=int, default=5, help='repetitions of each measurement')
    parser.add_argument('--minutes', type=int, default=10, help='duration of busy-host')
    parser.add_argument('--nodes', type=int, default=32, help='size of the cluster in large')
    parser.add_argument('--settle', type=int, default=30, help='seconds that large waits before it measures the cost')
    parser.add_argument('--token-coefficient', type=int, default=0, help="Corosync's token_coefficient in large")
    parser.add_argument('--only', choices=['holdfast', 'peer'])
    parser.add_argument('--out', default=HERE + '/dist', help='directory for results.json and TABLE.md')
    parser.add_argument('--shares', type=int, default=0, help='CPU weight of the clusters on a host with other work')
    arguments = parser.parse_args()
    for name in set(arguments.scenarios) - set(known): parser.error('unknown scenario: ' + name)
    if os.geteuid() != 0: parser.error('network namespaces need root')
    return arguments


def main():
    known = {**SCENARIOS, **EXTRA_SCENARIOS}
    a = read_arguments(known)
    atexit.register(lambda: [c.down() for c in bench.CLUSTERS])
    if a.shares: raise_share(a.shares)
    results, failed = {'holdfast': {}, 'pacemaker': {}, 'keepalived': {}}, []
    os.makedirs(a.out, exist_ok=True)
    for name in a.scenarios or SCENARIOS:
        peer, run = known[name]
        for side in filter(None, [a.only != 'peer' and 'holdfast', a.only != 'holdfast' and peer]):
            began = time.time()
            try: results[side].update({'%s.%s' % (name, k): [round(x, 2) for x in v] for k, v in run(side, a).items()})
            except Exception:
                traceback.print_exc(); failed.append('%s on %s' % (name, side))
                for c in bench.CLUSTERS: c.down()
            print('%s on %s took %.0f s' % (name, side, time.time() - began), flush=True)
            with open(a.out + '/results.json', 'w') as file: json.dump(results, file, indent=1)
            with open(a.out + '/TABLE.md', 'w') as file: file.write(tables(results))
    print(tables(results))
    if failed: sys.exit('run.py: these scenarios failed: ' + ', '.join(failed))


main()
