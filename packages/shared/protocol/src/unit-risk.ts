/**
 * - `enabled`: `unit` starts the service at boot. Only a daemon before 0.14.0, which writes no guards, reports that.
 * - `unguarded`: the guard of `unit` cannot be written.
 * - `empty-wrapper`: the resource's unit stands for units like `unit`, and starts none.
 */
export const UNIT_RISK_KINDS = ['enabled', 'unguarded', 'empty-wrapper'] as const;

/** Something about a host's systemd units that takes a resource out of the cluster's control. */
export interface UnitRisk {
  /** The agent of the resource, such as `systemd:nginx`. */
  readonly agent: string;
  readonly kind: (typeof UNIT_RISK_KINDS)[number];
  readonly unit: string;
}

/** Returns what is wrong on these nodes, and the remedy. Neither is a whole sentence. */
export function describeUnitRisk(
  { agent, kind, unit }: UnitRisk,
  nodes: readonly string[],
): { readonly text: string; readonly action: string } {
  const where = `on ${nodes.join(', ')}`;
  const service = agent.replace(/^\w+:/, '');
  switch (kind) {
    case 'enabled': {
      const isOwn = isOwnUnit({ agent, unit });
      const name = isOwn ? service : unit;
      return {
        text: `the unit ${name} is enabled ${where}, so a boot starts ${isOwn ? 'it' : service} outside the cluster's control`,
        action: `${where}, run: systemctl disable ${name}`,
      };
    }
    case 'unguarded':
      return {
        text: `the guard of the unit ${unit} cannot be written ${where}, so systemd can start it outside the cluster's control`,
        action: `${where}, make /etc/systemd/system writable`,
      };
    case 'empty-wrapper':
      return {
        text: `the unit ${service} only stands for other units, and starts none ${where}`,
        action: `use systemd:${unit} instead`,
      };
  }
}

/** Whether a risk comes from the resource's own unit. */
function isOwnUnit({ agent, unit }: Pick<UnitRisk, 'agent' | 'unit'>): boolean {
  return [agent, `${agent}.service`].some((each) => each.replace(/^\w+:/, '') === unit);
}
