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

/** Returns whether a parameter of this name is secret and must not be displayed. */
export type SecretTest = (name: string) => boolean;

/** Returns the test for the well-known names and for the names that agents mark `private` in their metadata. */
export function secretTest(privateNames: Iterable<string>): SecretTest {
  const names = new Set(privateNames);
  return (name) => names.has(name) || isSecretName(name);
}

/** Matches names that indicate a secret in an environment variable, but often not in a parameter. */
const SECRET_VARIABLE = /(^|_)(key|auth|authorization|salt|dsn)$/i;
/** Matches a long mixture of letters and digits, as generated keys are. */
const GENERATED_KEY = /^(?=.*\d)(?=.*[a-z])[\w+=-]{12,}$/i;

/** Returns whether an environment variable looks secret, by its name or by its value. */
export function isSecretVariable(name: string, value: string): boolean {
  return isSecretName(name) || SECRET_VARIABLE.test(name) || GENERATED_KEY.test(value);
}
