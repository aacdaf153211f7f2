import { isIP } from 'node:net';
import { GUARANTEES } from '@holdfast/model';

/** The type of a value that the user supplies for an example. */
export interface ValueKind {
  /** Whether the value is hidden during input and in output. */
  readonly isSecret: boolean;
  /** Whether values must be unique. Otherwise two nodes could share an address, or the wrong one be fenced. */
  readonly isDistinct: boolean;
  /** Description of a valid value, such as `an IPv4 or IPv6 address`. */
  readonly text: string;
  readonly fits: (value: string) => boolean;
}

const KINDS: Readonly<Record<string, Omit<ValueKind, 'isSecret' | 'isDistinct'>>> = {
  address: { text: 'an IPv4 or IPv6 address', fits: (value) => isIP(value) !== 0 },
  network: { text: 'a network such as 192.0.2.0/24', fits: isNetwork },
  port: { text: 'a port from 1 to 65535', fits: (value) => isNumberUpTo(value, 65_535) && value !== '0' },
  // Examples put paths into commands, and many stock agents pass them to a shell without quotes.
  path: {
    text: 'an absolute path of letters, digits, ".", "_", "+", "@" and "-"',
    fits: (value) => /^\/[\p{L}\p{N}/._+@-]*$/u.test(value),
  },
  device: {
    text: 'a device (/dev/..., -U UUID, -L LABEL) or an NFS export (HOST:/PATH)',
    fits: (value) => /^(?:\/|-[UL] ?\S|[^/\s]+:\/)/.test(value),
  },
  unit: { text: 'the name of a systemd unit', fits: (value) => /^[\w@.-]+$/.test(value) },
  word: {
    text: 'a name consisting of letters, digits, ".", "_" and "-"',
    fits: (value) => /^[\w.-]+$/.test(value),
  },
  image: { text: 'the name of a container image', fits: (value) => /^\w[\w.:/@-]*$/.test(value) },
  servers: {
    text: 'server addresses, each with an optional :PORT and *WEIGHT',
    fits: (value) =>
      value.trim() !== '' &&
      value
        .trim()
        .split(/\s+/)
        .every((each) => /^[^\s*]+(?:\*\d+)?$/.test(each)),
  },
  guarantee: { text: GUARANTEES.join(' or '), fits: (value) => GUARANTEES.some((each) => each === value) },
  mode: { text: 'strict, on or off', fits: (value) => /^(strict|on|off)$/.test(value) },
  hosts: {
    text: 'host names or addresses, each with an optional :PORT',
    fits: (value) => /^[\w.:[\]][\w.:[\]\s,-]*$/.test(value),
  },
  pairs: {
    text: 'pairs such as n1=4711 n2=4712',
    fits: (value) => value.split(/[\s,]+/).every((each) => /^[\w.-]+=\S+$/.test(each)),
  },
  command: { text: 'a command', fits: () => true },
  password: { text: 'a password', fits: () => true },
};

/** Looks up a value kind by name. Returns undefined if there is none. */
export function valueKind(name: string): ValueKind | undefined {
  const kind = Object.hasOwn(KINDS, name) ? KINDS[name] : undefined;
  return (
    kind && { ...kind, isSecret: name === 'password', isDistinct: name === 'address' || name === 'unit' }
  );
}

function isNetwork(value: string): boolean {
  const [address = '', prefix = '', ...more] = value.split('/');
  const family = isIP(address);
  return family !== 0 && more.length === 0 && isNumberUpTo(prefix, family === 4 ? 32 : 128);
}

function isNumberUpTo(text: string, most: number): boolean {
  return /^\d{1,5}$/.test(text) && Number(text) <= most;
}
