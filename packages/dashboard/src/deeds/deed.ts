import { HoldfastError, shellWord } from '@holdfast/model';

/** The actions on a resource. `isHard` marks the disruptive ones, which stop a service or fence a node. */
const RESOURCE_DEEDS = {
  start: { label: 'Start', isHard: false },
  stop: { label: 'Stop', isHard: true },
  move: { label: 'Move', isHard: false },
  clear: { label: 'Clear move', isHard: false },
  cleanup: { label: 'Clean up', isHard: false },
  maintenance: { label: 'Maintenance', isHard: false },
  ready: { label: 'End maintenance', isHard: false },
} as const;

/** The actions on a node. */
const MEMBER_DEEDS = {
  standby: { label: 'Standby', isHard: false },
  online: { label: 'End standby', isHard: false },
  maintenance: { label: 'Maintenance', isHard: false },
  ready: { label: 'End maintenance', isHard: false },
  fence: { label: 'Fence', isHard: true },
} as const;

export type ResourceDeedKind = keyof typeof RESOURCE_DEEDS;
export type MemberDeedKind = keyof typeof MEMBER_DEEDS;

/** An action that an operator can request from the dashboard. */
export type Deed =
  | {
      readonly about: 'resource';
      readonly kind: ResourceDeedKind;
      readonly name: string;
      /** The target node of a `move`. If absent, the resource moves away from its current node. */
      readonly to?: string;
    }
  | { readonly about: 'member'; readonly kind: MemberDeedKind; readonly name: string };

/** Returns the button label of an action. */
export function deedLabel({ about, kind }: Deed): string {
  return (about === 'resource' ? RESOURCE_DEEDS[kind] : MEMBER_DEEDS[kind]).label;
}

/** Returns true if an action stops a service or fences a node. */
export function isHardDeed({ about, kind }: Deed): boolean {
  return (about === 'resource' ? RESOURCE_DEEDS[kind] : MEMBER_DEEDS[kind]).isHard;
}

/** Returns the `holdfast` arguments that perform an action. */
export function deedWords(deed: Deed): string[] {
  const { name } = deed;
  if (deed.about === 'member') return ['node', deed.kind, name];
  if (deed.kind === 'ready') return ['resource', 'maintenance', name, 'off'];
  const to = deed.kind === 'move' && deed.to !== undefined ? [deed.to] : [];
  return ['resource', deed.kind, name, ...to];
}

/** Returns the action on one of `names` that is equivalent to a command line, or undefined if there is none. */
export function deedOf(command: string, names: readonly string[]): Deed | undefined {
  const about = (name: string): Deed[] => [
    ...Object.keys(RESOURCE_DEEDS).map((kind) => ({ about: 'resource', kind, name }) as Deed),
    ...Object.keys(MEMBER_DEEDS).map((kind) => ({ about: 'member', kind, name }) as Deed),
  ];
  return names.flatMap(about).find((deed) => commandText(deedWords(deed)) === command);
}

/** Formats `holdfast` arguments as a shell command line. */
export function commandText(words: readonly string[]): string {
  return ['holdfast', ...words].map(shellWord).join(' ');
}

/**
 * Validates an action received from the browser.
 * @throws HoldfastError REQUEST_INVALID
 */
export function readDeed(value: unknown): Deed {
  const { about, kind, name, to } = (value ?? {}) as Readonly<Record<string, unknown>>;
  const known = about === 'resource' ? RESOURCE_DEEDS : about === 'member' ? MEMBER_DEEDS : {};
  if (typeof kind !== 'string' || !Object.hasOwn(known, kind))
    throw new HoldfastError('REQUEST_INVALID', { problem: 'there is no such deed' });
  const isMove = to !== undefined;
  if (!isName(name) || (isMove && !isName(to)))
    throw new HoldfastError('REQUEST_INVALID', { problem: 'the name is none that something can have' });
  return { about, kind, name, ...(isMove ? { to } : {}) } as Deed;
}

/** Returns true for a valid object name. A leading hyphen is rejected, as it would be parsed as a flag. */
function isName(value: unknown): value is string {
  return typeof value === 'string' && /^[^\s\p{Cc}-][^\s\p{Cc}]{0,254}$/u.test(value);
}
