import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { RECORDED_CASES } from '../../harness/paths.ts';

/** One recorded crmsh test case. Its fields depend on its kind; see `run-case.ts`. */
export interface CrmCase {
  readonly kind: string;
  readonly cli: string | readonly string[];
  readonly xml: string | null;
  readonly source: string;
  readonly expect?: string;
  readonly checks?: readonly Check[];
  readonly xml_file?: string;
  readonly xml_fallbacks?: number;
  readonly order_dependent?: boolean;
}

export interface Check {
  readonly attr?: string;
  readonly xpath?: string;
  readonly equals?: string | null | readonly string[];
  readonly count?: number;
  readonly children?: number;
  readonly tag?: string;
  readonly parses?: boolean;
}

/** The kinds of cases, in the order in which they are reported. */
export const KINDS = [
  'exact',
  'render',
  'roundtrip',
  'checks',
  'accept',
  'reject',
  'object',
  'session',
  'session_show',
  'effect',
  'cts_object',
  'cts_cib',
] as const;

export type Kind = (typeof KINDS)[number];

/** Returns whether the recorded crmsh cases are available. */
export function haveCases(): boolean {
  return existsSync(join(RECORDED_CASES, 'crm-cases'));
}

export function loadCases(kind: Kind): CrmCase[] {
  const text = readFileSync(join(RECORDED_CASES, 'crm-cases', `crmsh-${kind}.jsonl`), 'utf8');
  return text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as CrmCase);
}
