/** Matches parameter names that indicate a secret value. */
const SECRET = new RegExp(
  [
    'passw(or)?d|passphrase|secret|credential',
    '(api|access|private|ssl|tls)[-_]?key',
    '(^|[-_])(pass|pwd|pw|pin|token|community|cookie)$',
    '(^|[-_])token($|[-_])',
    // The Kg key of an IPMI management controller.
    '^hexadecimal[-_]kg$',
  ].join('|'),
  'i',
);
/** Matches names that mention a secret but do not hold one, such as its file, its script or a flag to use it. */
const ABOUT_SECRETS = /([-_](file|script|path|url|timeout|empty|dir|prot|backend|length)|file)$|^use[-_]/i;

/** Returns whether a parameter's name suggests a secret, such as `password`, `apikey` or `community`. */
export function isSecretName(name: string): boolean {
  return SECRET.test(name) && !ABOUT_SECRETS.test(name);
}
