import { readIfPresent } from '../../shared/processes/run-files.ts';
import { isInterfaceUp } from './interfaces.ts';

/** A script, interface or file that a tracker follows. */
export interface Track {
  readonly kind: 'script' | 'interface' | 'file';
  readonly name: string;
  /** 0 means that a failure is a fault. Any other weight changes the priority. */
  readonly weight: number;
  readonly isReverse: boolean;
}

/** The state of a node according to its tracks. */
export interface Health {
  readonly priority: number;
  /** The tracks that keep the virtual IP off this node. */
  readonly faults: readonly string[];
  /** Those tracks, and the ones that lower the priority or do not add their weight. */
  readonly failing: readonly string[];
}

/** keepalived limits an adjusted priority to this range. 255 is reserved for the address owner. */
const MIN_PRIORITY = 1;
const MAX_PRIORITY = 254;

const TRACK = /\s*(script|interface|file) +([^\s;]+)(?: +weight +(-?\d+))?( +reverse)?\s*(?:;|$)/gy;

/** Parses `KIND NAME [weight N] [reverse]; ...`. Returns undefined if the string has any other form. */
export function parseTracks(text: string): Track[] | undefined {
  if (text.replace(TRACK, '').trim() !== '') return undefined;
  return [...text.matchAll(TRACK)].map(([, kind, name = '', weight = '0', reverse]) => ({
    kind: kind as Track['kind'],
    name,
    weight: Number(weight),
    isReverse: reverse !== undefined,
  }));
}

/** Returns the result of a tracked script, or undefined if it has none. */
export type ResultOf = (name: string) => string | undefined;

/** Reads the tracks and computes the effective priority by keepalived's rules. */
export function readHealth(tracks: readonly Track[], base: number, resultOf: ResultOf): Health {
  const effects = tracks.map((track) => ({ track, effect: effectOf(track, resultOf) }));
  const sum = effects.reduce((total, { effect }) => total + (effect === 'fault' ? 0 : effect), 0);
  return {
    priority: sum === 0 ? base : Math.min(MAX_PRIORITY, Math.max(MIN_PRIORITY, base + sum)),
    faults: effects.flatMap(({ track, effect }) => (effect === 'fault' ? `${track.kind} ${track.name}` : [])),
    failing: effects.flatMap(({ track, effect }) =>
      isFailing(track, effect) ? `${track.kind} ${track.name}` : [],
    ),
  };
}

function isFailing({ kind, weight, isReverse }: Track, effect: number | 'fault'): boolean {
  if (effect === 'fault' || effect < 0) return true;
  return kind !== 'file' && effect === 0 && (isReverse ? weight < 0 : weight > 0);
}

/** Returns the amount that a track adds to the priority, or `fault`. */
function effectOf(track: Track, resultOf: ResultOf): number | 'fault' {
  const { kind, name, weight, isReverse } = track;
  if (kind === 'interface') return binaryEffect(track, isInterfaceUp(name));
  if (kind === 'script') {
    const result = resultOf(name);
    if (result === 'disabled') return 0;
    if (result === 'resigned') return 'fault';
    // A script that is not running says nothing in favour of the node, even if it is reversed.
    return binaryEffect(track, result === undefined ? isReverse : result === 'up');
  }
  const value = integerOf(readIfPresent(name) ?? '');
  if (weight === 0) return binaryEffect(track, value === 0);
  const product = value * weight * (isReverse ? -1 : 1);
  return product <= -MAX_PRIORITY ? 'fault' : Math.min(product, MAX_PRIORITY - 1);
}

function binaryEffect({ weight, isReverse }: Track, isUp: boolean): number | 'fault' {
  if (weight === 0) return isUp === isReverse ? 'fault' : 0;
  return isUp === weight > 0 ? weight * (isReverse ? -1 : 1) : 0;
}

/** Parses the leading number of a string as strtol(3) does with base 0. */
function integerOf(text: string): number {
  return Number.parseInt(text, /^[+-]?0\d/.test(text) ? 8 : undefined) || 0;
}
