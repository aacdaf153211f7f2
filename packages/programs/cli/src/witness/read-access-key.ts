import { readSecretInput, TerminalPrompter } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';

export interface AccessKey {
  readonly keyId: string;
  readonly secret: string;
}

/** The `aws_*` settings of one profile in a credentials file, by lower-case name. */
type Profile = Map<string, string>;

const COMMENT = /^[#;]/;
const SECTION = /^\[\s*(?:profile\s+)?(.*?)\s*\]\s*(?:[#;].*)?$/;
/** Matches a setting, also as a shell assignment. The value ends at whitespace, so a comment may follow it. */
const SETTING = /^(?:export\s+)?(aws_\w+)\s*[=:]\s*(\S*)/i;
/** Matches the key IDs that Amazon's Security Token Service issues. */
const TEMPORARY_KEY_ID = /^ASIA[A-Z0-9]{16}$/;
const TEMPORARY =
  'temporary credentials are not supported, because the S3 tiebreaker would stop working when they expire: ' +
  'use a long-term access key, which has no session token';

/**
 * Reads an access key from a file, standard input or a prompt, where other users cannot see it. The input is the key id
 * and secret separated by whitespace, or an AWS credentials file, from which `AWS_PROFILE` selects the profile.
 * @param source path of a file; `-` for standard input
 * @throws HoldfastError USAGE if there is no key, or only a temporary one
 */
export async function readKey(source: string): Promise<AccessKey> {
  if (source === '-' && process.stdin.isTTY) return promptForKey();
  const key = parseAccessKey(await readSecretInput(source, 'key'), process.env.AWS_PROFILE || undefined);
  if (key === undefined) {
    const problem =
      'invalid access key: expected the key ID and the secret separated by whitespace, ' +
      'or the lines aws_access_key_id=... and aws_secret_access_key=...';
    throw new HoldfastError('USAGE', { problem });
  }
  return key;
}

/**
 * Parses an access key. Returns undefined if the text contains none.
 * @param profile the profile of a credentials file; by default `default`, or else the only one that has a key
 * @throws HoldfastError USAGE if that profile has no key, or if the key is temporary
 */
export function parseAccessKey(text: string, profile?: string): AccessKey | undefined {
  // Trimming also removes a byte order mark.
  const allLines = text.split(/[\r\n]+/).map((line) => line.trim());
  const lines = allLines.filter((line) => line !== '' && !COMMENT.test(line));
  if (!SECTION.test(lines[0] ?? '') && !lines.some((line) => SETTING.test(line)))
    // A secret on a line of its own may begin like a comment.
    return parseWords(lines) ?? (lines.length === 1 ? parseWords(allLines) : undefined);
  const settings = selectProfile(parseProfiles(lines), profile);
  if (settings.get('aws_session_token') || settings.get('aws_security_token'))
    throw new HoldfastError('USAGE', { problem: TEMPORARY });
  const keyId = settings.get('aws_access_key_id');
  const secret = settings.get('aws_secret_access_key');
  return keyId && secret ? longTermKey(keyId, secret) : undefined;
}

function parseWords(lines: readonly string[]): AccessKey | undefined {
  const [keyId, secret, ...more] = lines.join(' ').trim().split(/\s+/);
  return keyId && secret && more.length === 0 ? longTermKey(keyId, secret) : undefined;
}

/** Returns the profiles by name. Settings that precede the first section belong to the profile with an empty name. */
function parseProfiles(lines: readonly string[]): Map<string, Profile> {
  const profiles = new Map<string, Profile>();
  let current = '';
  for (const line of lines) {
    current = SECTION.exec(line)?.[1] ?? current;
    const settings = profiles.get(current) ?? new Map<string, string>();
    profiles.set(current, settings);
    const [, name, value = ''] = SETTING.exec(line) ?? [];
    if (name !== undefined) settings.set(name.toLowerCase(), value.replace(/^(["'])(.*)\1$/, '$2'));
  }
  return profiles;
}

function selectProfile(profiles: ReadonlyMap<string, Profile>, requested: string | undefined): Profile {
  const unnamed = profiles.get('');
  if (unnamed && profiles.size === 1) return unnamed;
  const withKey = [...profiles.keys()].filter((name) => profiles.get(name)?.has('aws_access_key_id'));
  const name = requested ?? (withKey.length === 1 ? withKey[0] : undefined) ?? 'default';
  const settings = profiles.get(name);
  if (settings?.has('aws_access_key_id')) return settings;
  const hint = withKey.length === 0 ? '' : `: set AWS_PROFILE to one of ${withKey.join(', ')}`;
  const problem = `the credentials file has no access key in the profile "${name}"${hint}`;
  throw new HoldfastError('USAGE', { problem });
}

function longTermKey(keyId: string, secret: string): AccessKey {
  if (TEMPORARY_KEY_ID.test(keyId)) throw new HoldfastError('USAGE', { problem: TEMPORARY });
  return { keyId, secret };
}

async function promptForKey(): Promise<AccessKey> {
  const prompter = new TerminalPrompter();
  try {
    const keyId = (await prompter.ask('access key ID: ')).trim();
    const secret = (await prompter.ask('secret access key: ', true)).trim();
    if (keyId === '' || secret === '')
      throw new HoldfastError('USAGE', { problem: 'the access key ID and the secret are both required' });
    return longTermKey(keyId, secret);
  } finally {
    prompter.close();
  }
}
