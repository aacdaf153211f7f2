import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { type ClusterInformation, isSecretName, withoutSecrets } from '@holdfast/model';

/** Values of a list that are written in one step: some milliseconds of work. */
const AT_ONCE = 50;
/** A packed input that is larger when unpacked is none of ours. */
const MAX_BYTES = 256 * 1024 * 1024;

/**
 * Writes the policy engine's input as JSON, step by step, without the values of secrets: neither those with the usual
 * names nor those that the agents call private, as the operations in the status say.
 */
export function* writeInput(input: ClusterInformation): Generator<undefined, string> {
  const isPrivate = privateNames(input);
  const isSecret = (name: string) => isPrivate.has(name) || isSecretName(name);
  const { configuration, status, ...others } = input;
  const texts: string[] = [];
  for (const [name, values] of Object.entries(configuration)) {
    const pieces: string[] = [];
    for (let from = 0; from < values.length; from += AT_ONCE) {
      const some = withoutSecrets<readonly unknown[]>(values.slice(from, from + AT_ONCE), isSecret);
      pieces.push(JSON.stringify(some).slice(1, -1));
      yield;
    }
    texts.push(`${JSON.stringify(name)}:[${pieces.join()}]`);
  }
  const nodes: string[] = [];
  for (const node of status.nodes) {
    // Records of operations have no parameters.
    const transientAttributes = withoutSecrets(node.transientAttributes, isSecret);
    nodes.push(JSON.stringify({ ...node, transientAttributes }));
    yield;
  }
  const known = `"nodes":[${nodes.join()}],"tickets":${JSON.stringify(status.tickets)}`;
  return `${JSON.stringify(others).slice(0, -1)},"configuration":{${texts.join()}},"status":{${known}}}`;
}

/** Packs the text without holding up the thread. */
export function packText(text: string): Promise<Uint8Array> {
  return promisify(gzip)(text);
}

/** @throws Error for what is damaged */
export async function unpackText(packed: Uint8Array): Promise<string> {
  const bytes = await promisify(gunzip)(packed, { maxOutputLength: MAX_BYTES });
  return bytes.toString('utf8');
}

function privateNames({ status }: ClusterInformation): ReadonlySet<string> {
  const names = new Set<string>();
  for (const { resources } of status.nodes)
    for (const { operations } of resources)
      for (const { opSecureParams = '' } of operations)
        for (const name of opSecureParams.split(' ')) if (name !== '') names.add(name);
  return names;
}
