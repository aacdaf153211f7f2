import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { parseStatement } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import { canonical, readElement, statementElement } from '../crm-syntax/xml-view.ts';

const PARSER = join(import.meta.dirname, 'parse-lines.py');

/** A statement that crmsh and Holdfast parse differently. An undefined result means that it was rejected. */
export interface Difference {
  readonly line: string;
  readonly ours: string | undefined;
  readonly theirs: string | undefined;
}

/** Compares the results of both parsers on standalone statements, without a cluster or other objects. */
export function differentStatements(lines: readonly string[]): Difference[] {
  const { status, stdout, stderr } = spawnSync('/usr/bin/python3', [PARSER], {
    input: JSON.stringify(lines),
    encoding: 'utf8',
    maxBuffer: 1 << 28,
  });
  if (status !== 0) throw new Error(stderr);
  const answers = JSON.parse(stdout) as readonly (string | null)[];
  return lines.flatMap((line, at) => {
    const answer = answers[at];
    const [ours, theirs] = [read(line), answer ? normalize(canonical(readElement(answer))) : undefined];
    // crmsh takes the fencing targets from the cluster's nodes, and there is no cluster in this test.
    const isWithoutNodes = theirs === '<fencing-topology></>' && ours !== undefined;
    return ours === theirs || isWithoutNodes ? [] : [{ line, ours, theirs }];
  });
}

function read(line: string): string | undefined {
  try {
    return normalize(canonical(statementElement(parseStatement(line).statement)));
  } catch (error) {
    if (error instanceof HoldfastError) return undefined;
    throw error;
  }
}

/**
 * Normalizes known differences: newer crmsh versions write interval units and use `acl_target` for users, and Holdfast
 * assigns recipient IDs later.
 */
function normalize(text: string): string {
  return text
    .replace(/ interval="0"/g, ' interval="0s"')
    .replace(/ id="[^"]*-recipient-\d+"/g, '')
    .replace(/<acl_user/g, '<acl_target')
    .replace(/<role_ref/g, '<role');
}
