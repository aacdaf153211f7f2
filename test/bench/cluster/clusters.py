"""Starts a three-node cluster of any of the compared kinds."""
from holdfast_cluster import (NATIVE_VIP_TEXT, VIP_TEXT, HoldfastCluster, bench, dummies_text, fence_text,
                              property_text)
from keepalived_cluster import KeepalivedCluster

NODES = 3


def new_cluster(side, fencing=False, vip='IPaddr2', dummies=2, unthrottled=False, unsafe=False, detection_ms=1000):
    """Returns a cluster that is up and idle. `vip` is the agent of the virtual IP: IPaddr2, vip, or None for none."""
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
        c.text += dummies_text(dummies) + (fence_text(c.names) if fencing else '')
        c.form()
    c.settle(c.names)
    return c
