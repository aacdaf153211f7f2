/**
 * - `enabled`: `unit` starts the service at boot. It is the resource's unit, its wrapper or one of its parts.
 * - `trigger`: the socket, timer or path `unit` can start the service.
 * - `needed-trigger`: it can, and the service depends on it.
 * - `empty-wrapper`: the resource's unit stands for units like `unit`, and starts none.
 */
export const UNIT_RISK_KINDS = ['enabled', 'trigger', 'needed-trigger', 'empty-wrapper'] as const;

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
  const triggered = `the unit ${unit} can start ${service} ${where} outside the cluster's control`;
  switch (kind) {
    case 'enabled': {
      const isOwn = isOwnUnit({ agent, unit });
      const name = isOwn ? service : unit;
      return {
        text: `the unit ${name} is enabled ${where}, so a boot starts ${isOwn ? 'it' : service} outside the cluster's control`,
        action: `${where}, run: systemctl disable ${name}`,
      };
    }
    case 'trigger':
      return { text: triggered, action: `${where}, run: systemctl disable --now ${unit}` };
    case 'needed-trigger':
      return {
        text: triggered,
        action: `disable it, and add systemd:${unit} to the group of the service, before the service`,
      };
    case 'empty-wrapper':
      return {
        text: `the unit ${service} only stands for other units, and starts none ${where}`,
        action: `use systemd:${unit} instead`,
      };
  }
}

/** Whether a risk comes from the resource's own unit. */
export function isOwnUnit({ agent, unit }: Pick<UnitRisk, 'agent' | 'unit'>): boolean {
  return [agent, `${agent}.service`].some((each) => each.replace(/^\w+:/, '') === unit);
}
