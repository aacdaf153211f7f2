import type { Service } from './table.ts';

/** Returns a service in crm syntax. The one named `address` is the virtual IP `ip`, and the others are dummies. */
export function primitiveOf({ id, guarantee }: Pick<Service, 'id' | 'guarantee'>, ip: string): string {
  const agent = id === 'address' ? `ocf:holdfast:vip params ip=${ip}` : 'ocf:pacemaker:Dummy';
  const meta = guarantee === 'availability' ? 'meta guarantee=availability' : '';
  return `primitive ${id} ${agent} op monitor interval=10s ${meta}`;
}

/** Returns the services, each with a constraint `ID-at` for the node on which it starts. */
export function statementsOf(services: readonly Service[], ip: string): string {
  return services
    .map((each) => `${primitiveOf(each, ip)}\nlocation ${each.id}-at ${each.id} 100: ${each.node}`)
    .join('\n');
}
