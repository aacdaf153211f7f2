import type { Configuration } from '@holdfast/model';

/** Fate of something that a foreign configuration says. `dropped`: nothing here does what it did. */
export type ImportOutcome = 'kept' | 'changed' | 'dropped';

/** Outcome with what the thing has become, or why it has not. */
export type Fate = readonly [ImportOutcome, string];

/** One line of the list that an import gives. */
export interface ImportNote {
  readonly outcome: ImportOutcome;
  readonly file: string;
  /** Line in the file, from 1. */
  readonly line: number;
  /** Words of the file, without secrets. */
  readonly subject: string;
  /** Its new form, or why it has none. */
  readonly reason: string;
}

/** Settings of a machine's `holdfast.json` that an import knows. */
export interface MachineSettings {
  readonly name: string;
  /** Own address on each link; absent where the files do not say any. */
  readonly links?: readonly string[];
  /** Watchdog device. */
  readonly watchdog?: string;
  readonly heartbeatIntervalMs?: number;
  readonly detectionTimeoutMs?: number;
}

/** An attribute that a node has until its next boot. */
export interface NodeAttribute {
  readonly node: string;
  readonly name: string;
  readonly value: string;
}

/** Everything that an import makes of foreign files. */
export interface ImportResult {
  readonly configuration: Configuration;
  readonly machines: readonly MachineSettings[];
  /** Attributes that services which run on have given their nodes; absent where the other product has none. */
  readonly attributes?: readonly NodeAttribute[];
  readonly notes: readonly ImportNote[];
}

/** A foreign file: its name in the list, and its text. */
export interface ForeignFile {
  readonly name: string;
  readonly text: string;
}

/** Collects the list, in the order of the files. A file that several hosts share is told once. */
export class ImportList {
  readonly #notes = new Map<string, ImportNote>();

  add(outcome: ImportOutcome, file: string, line: number, subject: string, reason: string): void {
    const note = { outcome, file, line, subject, reason };
    this.#notes.set(JSON.stringify(note), note);
  }

  /** By file in the order in which they were read, and in it by line. */
  notes(): ImportNote[] {
    const notes = [...this.#notes.values()];
    const files = [...new Set(notes.map(({ file }) => file))];
    const rank = ({ file }: ImportNote): number => files.indexOf(file);
    return notes.sort((a, b) => rank(a) - rank(b) || a.line - b.line);
  }
}

/** The list for people: one line each, its columns aligned as far as that stays readable. */
export function formatImportNotes(notes: readonly ImportNote[]): string[] {
  const places = notes.map(({ file, line }) => `${file}:${line}`);
  const width = Math.min(Math.max(0, ...places.map(({ length }) => length)), WIDEST_PLACE);
  return notes.map(
    ({ outcome, subject, reason }, at) =>
      `${outcome.padEnd('changed'.length)}  ${(places[at] ?? '').padEnd(width)}  ${subject}: ${reason}`,
  );
}

/** Longer names of files stand out of their column. */
const WIDEST_PLACE = 32;
