import { DEFAULT_TIMING, DETECTION_TIMEOUT_MS, SILENCE_TOLERANCE_MS, timingFor } from '@holdfast/protocol';
import type { MachineSettings, Outcome } from '../import-result.ts';
import { type CorosyncSection, entryOf } from './parse-corosync.ts';

/** The defaults of Corosync 3.1, from corosync.conf(5). The coefficient is added for each node beyond the second. */
const DEFAULTS = { tokenMs: 3000, coefficientMs: 650, consensusPerToken: 1.2 } as const;

interface ImportedTiming {
  readonly settings: Omit<MachineSettings, 'name'>;
  /** The outcome of `totem.token`, which is reported even if it is not set. */
  readonly token: Outcome;
  /** The outcomes of the timing options, by path. */
  readonly outcomes: ReadonlyMap<string, Outcome>;
}

/**
 * Converts Corosync's timeouts. After the token timeout it waits for consensus, and keeps a node that returns
 * meanwhile, so their sum is the silence that it tolerates. Only a token below 1 s changes the detection timeout.
 */
export function corosyncTiming(root: CorosyncSection, members: number): ImportedTiming {
  const read = (key: string) => {
    const value = entryOf(root, `totem.${key}`)?.value ?? '';
    return /^\d+$/.test(value) ? Number(value) : undefined;
  };
  // Corosync takes a token or consensus of 0 as unset.
  const [token, coefficient, consensus] = [read('token'), read('token_coefficient'), read('consensus')];
  const furtherNodes = root.sections.some(({ name }) => name === 'nodelist') ? Math.max(0, members - 2) : 0;
  const tokenMs = (token || DEFAULTS.tokenMs) + furtherNodes * (coefficient ?? DEFAULTS.coefficientMs);
  const consensusMs = consensus || Math.floor(DEFAULTS.consensusPerToken * tokenMs);
  const silenceToleranceMs = Math.min(tokenMs + consensusMs, SILENCE_TOLERANCE_MS.max);
  const isCapped = silenceToleranceMs < tokenMs + consensusMs;
  const detection =
    tokenMs < DEFAULT_TIMING.detectionTimeoutMs
      ? timingFor(Math.max(tokenMs, DETECTION_TIMEOUT_MS.min))
      : undefined;
  const result =
    `silenceToleranceMs is ${silenceToleranceMs}, ${isCapped ? 'the maximum, which is less than ' : ''}` +
    `the token timeout with ${members} nodes (${tokenMs}) plus consensus (${consensusMs})` +
    (detection ? `; detectionTimeoutMs is ${detection.detectionTimeoutMs}` : '');
  const unset =
    'was not set to a positive number, so the default of Corosync 3.1 is assumed (3 s; 1 s in earlier versions): ' +
    result;
  const included = (isValid: boolean): Outcome =>
    isValid
      ? ['kept', 'included in silenceToleranceMs']
      : ['dropped', 'not a number: the default is used for silenceToleranceMs'];
  const ofToken: Outcome = token ? [isCapped ? 'changed' : 'kept', result] : ['changed', unset];
  return {
    token: ofToken,
    settings: { ...detection, silenceToleranceMs },
    outcomes: new Map([
      ['totem.token', ofToken],
      ['totem.token_coefficient', included(coefficient !== undefined)],
      ['totem.consensus', included(consensus !== undefined)],
    ]),
  };
}
