import { md5 } from '@noble/hashes/legacy.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';

/** The attribute that gives a bundled resource the external IP address of its container. */
export const EXTERNAL_ADDRESS = 'pcmk_external_ip';

/** Attributes of actions that the cluster adds to the configured parameters. */
const CONTEXT: ReadonlySet<string> = new Set(['crm_feature_set', EXTERNAL_ADDRESS]);

/** Returns whether an action attribute is a parameter of the resource or operation. */
export function isParameter(name: string): boolean {
  return !name.startsWith('CRM_meta_') && !CONTEXT.has(name);
}

/** Returns the digest of a parameter set: the MD5 of its canonical XML, with attributes sorted by name. */
export function parameterDigest(parameters: ReadonlyMap<string, string>): string {
  const names = [...parameters.keys()].sort();
  let text = ' <parameters';
  for (const name of names) text += ` ${name}="${escapeXml(parameters.get(name) as string)}"`;
  return digestOf(`${text}/>\n`);
}

const digestCache = new WeakMap<ReadonlyMap<string, string>, string>();

/** Returns the cached digest of an immutable parameter set, which many history records are compared with. */
export function cachedDigest(parameters: ReadonlyMap<string, string>): string {
  let digest = digestCache.get(parameters);
  if (digest === undefined) {
    digest = parameterDigest(parameters);
    digestCache.set(parameters, digest);
  }
  return digest;
}

const recurringDigestCache = new WeakMap<ReadonlyMap<string, string>, Map<string, string>>();

/** Returns the cached digest of an immutable parameter set plus the timeout of a recurring operation. */
export function cachedRecurringDigest(parameters: ReadonlyMap<string, string>, timeout: string): string {
  let byTimeout = recurringDigestCache.get(parameters);
  if (byTimeout === undefined) {
    byTimeout = new Map();
    recurringDigestCache.set(parameters, byTimeout);
  }
  let digest = byTimeout.get(timeout);
  if (digest === undefined) {
    digest = parameterDigest(new Map([...parameters, ['CRM_meta_timeout', timeout]]));
    byTimeout.set(timeout, digest);
  }
  return digest;
}

const digests = new Map<string, string>();
const MAX_DIGESTS = 1000;
const MAX_CACHED_LENGTH = 200;

/** Returns the MD5 of a string. Short strings are cached, as many resources share the same few parameters. */
function digestOf(text: string): string {
  if (text.length > MAX_CACHED_LENGTH) return hexMd5(text);
  let digest = digests.get(text);
  if (digest === undefined) {
    digest = hexMd5(text);
    if (digests.size >= MAX_DIGESTS) digests.clear();
    digests.set(text, digest);
  }
  return digest;
}

function hexMd5(text: string): string {
  return bytesToHex(md5(utf8ToBytes(text)));
}

const ESCAPED = /[&<>"\t\n\r]/;

function escapeXml(text: string): string {
  if (!ESCAPED.test(text)) return text;
  return text
    .replace(/&/g, '&amp;')
    .replace(/</g, '&lt;')
    .replace(/>/g, '&gt;')
    .replace(/"/g, '&quot;')
    .replace(/\t/g, '&#9;')
    .replace(/\n/g, '&#10;')
    .replace(/\r/g, '&#13;');
}
