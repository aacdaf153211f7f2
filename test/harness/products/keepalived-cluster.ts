import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Machine } from '../namespaces/machine.ts';
import { VIRTUAL_IP } from '../rack/rack.ts';
import { ProductCluster } from './product-cluster.ts';

const START = `setsid --fork keepalived --dont-fork --vrrp --use-file "$0/keepalived.conf" \
> /dev/null 2>&1 < /dev/null`;

interface Options {
  /** The interface that carries the advertisements. @default that of the client network */
  readonly advertisesOn?: string;
  /** A `vrrp_script`, whose failure makes the node give up the address. */
  readonly check?: { readonly command: string; readonly seconds: number };
}

/** keepalived with VRRPv3. The first node counts as the leader: it takes the virtual IP back whenever it returns. */
export class KeepalivedCluster extends ProductCluster {
  override launch(node: Machine): Promise<void> {
    return this.runWrapped(node, START);
  }

  protected override async install(): Promise<void> {
    for (const node of this.machines) this.configure(node);
  }

  /**
   * A backup takes over after three advertisement intervals and (256 - priority) / 256 of another one (RFC 5798,
   * section 6.1). The highest priorities therefore give keepalived its shortest failover for a detection timeout.
   * Without `vrrp_higher_prio_send_advert`, the remaining master may not announce the address when a partition ends.
   */
  protected configure(node: Machine, { advertisesOn = 'eth2', check }: Options = {}): void {
    const { detectionMs = 3000, keepalived: { priorityStep = 1 } = {} } = this.setup;
    const script =
      check && `vrrp_script check {\n  script "${check.command}"\n  interval ${check.seconds}\n}`;
    const configuration = `global_defs {
  vrrp_version 3
  script_user root
  enable_script_security
  vrrp_higher_prio_send_advert true
}
${script ?? ''}
vrrp_instance bench {
  state BACKUP
  interface ${advertisesOn}
  virtual_router_id 77
  priority ${254 - this.machines.indexOf(node) * priorityStep}
  advert_int ${(detectionMs / 3000).toFixed(2)}
  virtual_ipaddress {
    ${VIRTUAL_IP}/24 dev eth2
  }
  ${script ? 'track_script {\n    check\n  }' : ''}
}
`;
    writeFileSync(join(node.options.directory, 'keepalived.conf'), configuration, { mode: 0o644 });
  }

  protected override async idleLeader(): Promise<Machine | undefined> {
    const [holder, second] = this.watcher.holders;
    return holder === this.machines[0] && !second ? holder : undefined;
  }

  protected override async prefer(node: Machine): Promise<void> {
    if (node !== this.machines[0]) throw new Error('keepalived keeps the virtual IP on the first node');
  }
}
