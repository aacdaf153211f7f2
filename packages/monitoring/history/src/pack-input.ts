import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import {
  type ClusterInformation,
  harmlessData,
  noteHiddenParameters,
  secretTest,
  withoutSecretDigests,
} from '@holdfast/model';

/** List elements serialized per step, which takes a few milliseconds. */
const BATCH_SIZE = 50;
/** Maximum decompressed size. No genuine input is larger. */
const MAX_BYTES = 256 * 1024 * 1024;

/**
 * Serializes the policy engine's input in steps, with only the harmless parts of its values.
 * @param described the private names from agent metadata; operation records have them only once a resource has run
 */
export function* writeInput(
  input: ClusterInformation,
  described: readonly string[] = [],
): Generator<undefined, string> {
  const isSecret = secretTest([...described, ...privateNames(input)]);
  const { configuration, status, ...others } = input;
  const texts: string[] = [];
  for (const [name, values] of Object.entries(configuration)) {
    const pieces: string[] = [];
    for (let from = 0; from < values.length; from += BATCH_SIZE) {
      const some = harmlessData<readonly unknown[]>(values.slice(from, from + BATCH_SIZE), isSecret);
      pieces.push(JSON.stringify(some).slice(1, -1));
      yield;
    }
    texts.push(`${JSON.stringify(name)}:[${pieces.join()}]`);
  }
  const hidden = new Map<string, readonly string[]>();
  for (let from = 0; from < configuration.resources.length; from += BATCH_SIZE) {
    noteHiddenParameters(
      hidden,
      configuration.resources.slice(from, from + BATCH_SIZE),
      configuration,
      isSecret,
    );
    yield;
  }
  const nodes: string[] = [];
  for (const node of status.nodes) {
    const transientAttributes = harmlessData(node.transientAttributes, isSecret);
    nodes.push(
      JSON.stringify({ ...node, transientAttributes, resources: withoutSecretDigests(node, hidden) }),
    );
    yield;
  }
  const known = `"nodes":[${nodes.join()}],"tickets":${JSON.stringify(status.tickets)}`;
  return `${JSON.stringify(others).slice(0, -1)},"configuration":{${texts.join()}},"status":{${known}}}`;
}

/** Compresses a string with gzip without blocking the thread. */
export function packText(text: string): Promise<Uint8Array> {
  return promisify(gzip)(text);
}

/** Decompresses the output of `packText`. @throws Error if the data is corrupt */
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
