/** Excludes patterns and templates without an instance, for which systemctl does not print exactly one result. */
const SINGLE_UNIT = /^[\w:.\\-]+(?:@[\w:.\\@-]+)?\.[a-z]+$/;

/** Returns the full name of a unit, which is a service unless its suffix says otherwise. */
export function unitName(name: string): string {
  return /\.(service|socket|mount|timer|path|target|slice|automount)$/.test(name) ? name : `${name}.service`;
}

/** Returns the unit that a `systemd:` or `service:` agent stands for. */
export function unitOf(agent: string): string | undefined {
  const name = /^(?:systemd|service):(.+)$/.exec(agent)?.[1];
  return name && unitName(name);
}

/** Whether a full name stands for exactly one unit. */
export function isSingleUnit(name: string): boolean {
  return SINGLE_UNIT.test(name);
}
