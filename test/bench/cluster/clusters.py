"""Starts a three-node cluster of any of the compared kinds."""
import os, subprocess

from holdfast_cluster import (HERE, NATIVE_VIP_TEXT, VIP_TEXT, HoldfastCluster, bench, dummies_text, fence_text,
                              property_text)
from keepalived_cluster import KeepalivedCluster

NODES = 3


def build(program, source, flags=''):
    """Compiles a small C program, so that the cluster is measured and not an interpreter."""
    if os.path.exists(program): return
    os.makedirs(HERE + '/dist', exist_ok=True)
    subprocess.run(['sh', '-c', 'gcc -D_GNU_SOURCE -O2 -o "$1" "$2" ' + flags, 'sh', program, source], check=True)


def new_cluster(side, fencing=False, vip='IPaddr2', dummies=2, unthrottled=False, unsafe=False, detection_ms=1000):
    """Returns a cluster that is up and idle. `vip` is the agent of the virtual IP: IPaddr2, vip, or None for none.
    `fencing` is False, True for the harness's agent, or 'instant'."""
    if side == 'keepalived':
        c = KeepalivedCluster(NODES, detection_ms)
        c.up()
    elif side == 'pacemaker':
        props = {'stonith-enabled': 'true' if fencing else 'false', **(bench.UNTHROTTLED if unthrottled else {})}
        resources = (bench.vip_xml() if vip else '') + bench.dummies(dummies)
        c = bench.Cluster(NODES, detection_ms, props=props, resources=resources)
        if fencing: c.resources += bench.fence_xml(c.names)
        c.up()
    else:
        c = HoldfastCluster(NODES, detection_ms)
        props = {'fencing_enabled': 'true' if fencing else 'false'}
        if unsafe: props['unsafe_recovery'] = 'true'
        if unthrottled: props['node_action_limit'] = '100'
        c.text = property_text(**props) + {'IPaddr2': VIP_TEXT, 'vip': NATIVE_VIP_TEXT, None: ''}[vip]
        c.text += dummies_text(dummies)
        if fencing == 'instant':
            build(HERE + '/dist/fence_instant', HERE + '/fence_instant.c')
            c.text += fence_text(c.names, 'fence_instant')
        elif fencing: c.text += fence_text(c.names)
        c.form()
    c.settle(c.names)
    return c
