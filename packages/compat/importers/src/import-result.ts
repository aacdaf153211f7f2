import type { Configuration } from '@holdfast/model';
import { formatTable } from '@holdfast/text';

/** What the import did with a setting. `dropped` means that Holdfast has no equivalent. */
export type OutcomeKind = 'kept' | 'changed' | 'dropped';

/** An import outcome and its explanation: what the setting became, or why it was dropped. */
export type Outcome = readonly [OutcomeKind, string];

export interface ImportNote {
  readonly outcome: OutcomeKind;
  readonly file: string;
  /** Line number in the file, starting at 1. */
  readonly line: number;
  /** The setting as written in the file, without secrets. */
  readonly subject: string;
  /** What the setting became, or why it was dropped. */
  readonly reason: string;
}

/** The settings of a node's `holdfast.json` that an import can derive. */
export interface MachineSettings {
  readonly name: string;
  /** The node's address on each link. Absent if the files do not contain any. */
  readonly links?: readonly string[];
  readonly watchdog?: string;
  readonly heartbeatIntervalMs?: number;
  readonly detectionTimeoutMs?: number;
  readonly silenceToleranceMs?: number;
}

/** A transient node attribute, which lasts until the node's next boot. */
export interface NodeAttribute {
  readonly node: string;
  readonly name: string;
  readonly value: string;
}

/** The result of importing another product's configuration files. */
export interface ImportResult {
  readonly configuration: Configuration;
  readonly machines: readonly MachineSettings[];
  /** Transient attributes that the running services have set. Absent if the source product has none. */
  readonly attributes?: readonly NodeAttribute[];
  readonly notes: readonly ImportNote[];
}

/** A file to import: the name to use in the report, and its content. */
export interface ForeignFile {
  readonly name: string;
  readonly text: string;
}

/** Collects the import report. Duplicate notes, as from a file that several hosts share, are reported once. */
export class ImportReport {
  readonly #notes = new Map<string, ImportNote>();
  readonly #first = new Set<string>();

  /** @param isFirst whether the note precedes the others, because it can cost availability or data */
  add(
    outcome: OutcomeKind,
    file: string,
    line: number,
    subject: string,
    reason: string,
    isFirst = false,
  ): void {
    const note = { outcome, file, line, subject, reason };
    this.#notes.set(JSON.stringify(note), note);
    if (isFirst) this.#first.add(JSON.stringify(note));
  }

  /** Returns the notes sorted by file, in the order in which the files were read, and then by line. */
  notes(): ImportNote[] {
    const notes = [...this.#notes.values()];
    const files = [...new Set(notes.map(({ file }) => file))];
    const rank = ({ file }: ImportNote): number => files.indexOf(file);
    const urgency = (note: ImportNote): number => Number(this.#first.has(JSON.stringify(note)));
    return notes.sort((a, b) => urgency(b) - urgency(a) || rank(a) - rank(b) || a.line - b.line);
  }
}

/** Formats the import report with one line per note and aligned columns. */
export function formatImportNotes(notes: readonly ImportNote[]): string[] {
  const locations = notes.map(({ file, line }) => `${file}:${line}`);
  const width = Math.min(Math.max(0, ...locations.map(({ length }) => length)), MAX_LOCATION_WIDTH);
  return formatTable(
    notes.map(({ outcome, subject, reason }, at) => [outcome, locations[at] ?? '', `${subject}: ${reason}`]),
    { widths: ['changed'.length, width] },
  );
}

/** Maximum width of the `FILE:LINE` column. Longer values overflow it. */
const MAX_LOCATION_WIDTH = 32;
