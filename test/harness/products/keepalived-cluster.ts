import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Machine } from '../namespaces/machine.ts';
import { VIRTUAL_IP } from '../rack/rack.ts';
import { ProductCluster } from './product-cluster.ts';

const START = `setsid --fork keepalived --dont-fork --vrrp --use-file "$0/keepalived.conf" \
> /dev/null 2>&1 < /dev/null`;

/** keepalived with VRRPv3. The first node counts as the leader: it takes the virtual IP back whenever it returns. */
export class KeepalivedCluster extends ProductCluster {
  override launch(node: Machine): Promise<void> {
    return this.runWrapped(node, START);
  }

  /**
   * A backup takes over after three advertisement intervals and (256 - priority) / 256 of another one (RFC 5798,
   * section 6.1). The highest priorities therefore give keepalived its shortest failover for a detection timeout.
   */
  protected override async install(): Promise<void> {
    const { detectionMs = 3000, keepalived: { priorityStep = 1 } = {} } = this.setup;
    for (const [at, node] of this.machines.entries()) {
      const configuration = `global_defs {
  vrrp_version 3
}
vrrp_instance bench {
  state BACKUP
  interface eth2
  virtual_router_id 77
  priority ${254 - at * priorityStep}
  advert_int ${(detectionMs / 3000).toFixed(2)}
  virtual_ipaddress {
    ${VIRTUAL_IP}/24
  }
}
`;
      writeFileSync(join(node.options.directory, 'keepalived.conf'), configuration, { mode: 0o644 });
    }
  }

  protected override async idleLeader(): Promise<Machine | undefined> {
    const [holder, second] = this.watcher.holders;
    return holder === this.machines[0] && !second ? holder : undefined;
  }

  protected override async prefer(node: Machine): Promise<void> {
    if (node !== this.machines[0]) throw new Error('keepalived keeps the virtual IP on the first node');
  }
}
