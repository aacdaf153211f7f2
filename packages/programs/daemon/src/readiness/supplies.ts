import { isIP } from 'node:net';
import { createdDirectories, type UnitProperties, unitOf } from '@holdfast/executor';
import { isStorage, type Primitive } from '@holdfast/model';
import { isStockServer } from './stock-agents.ts';

/** What the starts of resources add to a host. A check of a standby must not miss any of that. */
export interface Supplies {
  /** Mount points, links and other paths, with all that is below them. */
  readonly paths: readonly string[];
  readonly addresses: readonly string[];
  /** Whether there is storage, which a program may need without naming it. */
  readonly hasStorage: boolean;
  /** Whether there is a server, to which a program may connect. */
  readonly hasServer: boolean;
  /** Whether a start does something that is not known, so that it may supply anything. */
  readonly isAnything: boolean;
}

/** A primitive, as far as its supplies depend on it. */
export interface Supplier {
  readonly id: string;
  readonly agent: string;
  readonly primitive: Primitive;
  /** Its usual parameters. */
  readonly values: Readonly<Record<string, string>>;
}

export const NO_SUPPLIES: Supplies = {
  paths: [],
  addresses: [],
  hasStorage: false,
  hasServer: false,
  isAnything: false,
};

const ADDRESS_AGENTS = /^(?:IPaddr2?|IPv6addr|vip|addresses)$/;
const SERVER_AGENTS = /^(?:service|postgres|mongodb|pgbouncer|pool|pgsqlms|galera)$/;
/** Agents that leave nothing behind that another resource could need. */
const INERT_AGENTS = /^(?:Dummy|Stateful|Delay|MailTo|SendArp|ping|ethmonitor|tracker|track-script|drain)$/;

/** @param units the supplier's unit and its parts, if it has one and that has been read */
export function suppliesOf(
  { agent, primitive, values }: Supplier,
  units: readonly UnitProperties[],
): Supplies {
  const { type = '' } = primitive;
  const at = (path: string | undefined): Supplies =>
    path?.startsWith('/')
      ? { ...NO_SUPPLIES, paths: [path.replace(/(?<=.)\/+$/, '')] }
      : { ...NO_SUPPLIES, isAnything: true };
  if (/:filesystem$/i.test(agent)) return { ...at(values.directory), hasStorage: true };
  if (/\.(?:auto)?mount$/.test(agent)) return { ...at(units[0]?.Where), hasStorage: true };
  if (/zfs/i.test(agent)) return { ...at(undefined), hasStorage: true };
  if (unitOf(agent) !== undefined) {
    // A unit that only runs a command is there to prepare something.
    const isAnything = units.length === 0 || (units.length === 1 && units[0]?.Type === 'oneshot');
    return { ...NO_SUPPLIES, paths: units.flatMap(createdDirectories), hasServer: true, isAnything };
  }
  if (type === 'symlink') return at(values.link);
  if (isStorage(primitive)) return { ...NO_SUPPLIES, hasStorage: true };
  const addresses = ADDRESS_AGENTS.test(type) ? addressesIn(Object.values(values).join(' ')) : [];
  if (addresses.length > 0) return { ...NO_SUPPLIES, addresses };
  if (SERVER_AGENTS.test(type) || isStockServer(agent)) return { ...NO_SUPPLIES, hasServer: true };
  return { ...NO_SUPPLIES, isAnything: !INERT_AGENTS.test(type) };
}

export function together(all: readonly Supplies[]): Supplies {
  return {
    paths: [...new Set(all.flatMap(({ paths }) => paths))],
    addresses: [...new Set(all.flatMap(({ addresses }) => addresses))],
    hasStorage: all.some(({ hasStorage }) => hasStorage),
    hasServer: all.some(({ hasServer }) => hasServer),
    isAnything: all.some(({ isAnything }) => isAnything),
  };
}

/** Returns the IP addresses in a text, also those that a port or a prefix length follows. */
export function addressesIn(text: string): string[] {
  const words = [...(text.match(/(?:\d+\.){3}\d+/g) ?? []), ...text.split(/[^\da-f:]+/i)];
  return words.filter((each) => isIP(each) !== 0 && !each.startsWith('255.'));
}
