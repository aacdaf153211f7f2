import { CATALOGUE, type ErrorCode } from './catalogue.ts';
import type { CatalogueEntry } from './catalogue-entry.ts';

/** Values for the `{name}` placeholders of a catalogue entry, and any additional context. */
export type ErrorDetails = Readonly<Record<string, string | number>>;

/** Position of an error in source text. Lines and columns start at 1. */
export interface TextPosition {
  readonly source?: string;
  readonly statement?: string;
  readonly line: number;
  readonly column: number;
}

/** One of the faults for which a configuration or a change is refused. */
export interface ErrorFinding {
  /** The id of the innermost object that has the fault. */
  readonly id: string;
  /** The kind and id of the top-level object that contains it, as in `resource/web`. */
  readonly entity: string;
  readonly problem: string;
}

/** An error from the catalogue, with its code, its details and, for parse errors, its position. */
export class HoldfastError extends Error {
  override readonly name = 'HoldfastError';
  readonly code: ErrorCode;
  readonly details: ErrorDetails;
  readonly position: TextPosition | undefined;
  readonly findings: readonly ErrorFinding[] | undefined;

  constructor(
    code: ErrorCode,
    details: ErrorDetails = {},
    position?: TextPosition,
    findings?: readonly ErrorFinding[],
  ) {
    // In a list of faults, each has its own position.
    const place = position && !(Number(details.count) > 1) ? ` (${formatPosition(position)})` : '';
    super(fill(CATALOGUE[code].what, details) + place);
    this.findings = findings;
    this.code = code;
    this.details = details;
    this.position = position;
  }

  get entry(): CatalogueEntry {
    return CATALOGUE[this.code];
  }

  get exitCode(): number {
    return this.entry.exitCode;
  }

  /** The cause from the catalogue, unless the detail `diagnosis` gives a more specific one. */
  get why(): string {
    return String(this.details.diagnosis ?? fill(this.entry.why, this.details));
  }

  /** The remedy from the catalogue, unless the detail `hint` gives a more specific one. */
  get action(): string {
    return String(this.details.hint ?? fill(this.entry.action, this.details));
  }

  toJSON(): {
    code: ErrorCode;
    message: string;
    why: string;
    action: string;
    details: ErrorDetails;
    position?: TextPosition;
    findings?: readonly ErrorFinding[];
  } {
    return {
      code: this.code,
      message: this.message,
      why: this.why,
      action: this.action,
      details: this.details,
      ...(this.position ? { position: this.position } : {}),
      ...(this.findings ? { findings: this.findings } : {}),
    };
  }
}

const MAX_FINDINGS = 10;

/** Returns an error that lists the first of some faults. */
export function listFindings(
  code: 'CONFIG_INVALID' | 'AGENT_REFUSES',
  all: readonly ErrorFinding[],
  { count = all.length, position }: { readonly count?: number; readonly position?: TextPosition } = {},
): HoldfastError {
  const findings = all.slice(0, MAX_FINDINGS).map(({ id, entity, problem }) => ({ id, entity, problem }));
  const more = count > findings.length ? [`and ${count - findings.length} more`] : [];
  // A question ends its sentence already.
  const problem = [...findings.map((each) => each.problem), ...more].join('; ').replaceAll('?; ', '? ');
  return new HoldfastError(code, { problem, id: findings[0]?.id ?? '', count }, position, findings);
}

function fill(text: string, details: ErrorDetails): string {
  return text.replace(/\{(\w+)\}/g, (whole, name: string) => String(details[name] ?? whole));
}

/** Formats a source position for an error message. */
export function formatPosition(position: TextPosition): string {
  const place = `line ${position.line}, column ${position.column}`;
  return [position.source, position.statement && `statement "${position.statement}"`, place]
    .filter(Boolean)
    .join(', ');
}
