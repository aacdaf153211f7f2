"""Three keepalived nodes with one virtual IP, on the same hosts and under the same observer as the other clusters."""
import os, subprocess, time

from holdfast_cluster import HoldfastCluster, bench

# A backup takes over after three advertisement intervals and (256 - priority) / 256 of another one (RFC 5798,
# section 6.1). The highest priorities therefore give keepalived its shortest failover for a detection time.
CONFIGURATION = '''global_defs {
  vrrp_version 3
}
vrrp_instance bench {
  state BACKUP
  interface eth0
  virtual_router_id 77
  priority %(priority)d
  advert_int %(interval).2f
  virtual_ipaddress {
    %(vip)s/24
  }
}
'''


class KeepalivedCluster(HoldfastCluster):
    """The first node has the highest priority, and takes the virtual IP back whenever it returns."""
    def launch(self, names):
        began = time.time()
        for name in names:
            path = os.path.join(self.dir, name, 'keepalived.conf')
            values = dict(priority=254 - self.names.index(name), interval=self.detection_ms / 3000, vip=bench.VIP)
            with open(path, 'w') as file: file.write(CONFIGURATION % values)
            self.popen(name, ['keepalived', '--dont-fork', '--vrrp', '--use-file', path], stdin=subprocess.DEVNULL,
                       stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, start_new_session=True)
        return began

    def settle(self, want=None, timeout=30, idle=True):
        holders = lambda: [name for name in self.names if bench.VIP in self.probe.addrs.get(name, ())]
        self.probe.wait(lambda: holders() == self.names[:1], timeout, 'the virtual IP on the first node')
        return self.names[0]

    def place_vip(self, node, timeout=30):
        return self.settle(timeout=timeout)
