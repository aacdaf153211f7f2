/** Where each node finds a secret that the configuration refers to. */
export type SecretReference =
  | { readonly kind: 'file'; readonly path: string }
  /** A systemd credential of the daemon. */
  | { readonly kind: 'credential'; readonly name: string }
  /** Pacemaker's `lrm://`: a file that is named after the resource and the parameter. */
  | { readonly kind: 'lrm' };

/** The parameter whose value is a list of `NAME=VALUE` pairs, each of which may be secret. */
export const ENVIRONMENT_PARAMETER = 'environment';

const LRM = 'lrm://';

/** Parses a value that consists of a reference. Returns undefined for any other value. */
export function parseSecretReference(value: string): SecretReference | undefined {
  if (value === LRM) return { kind: 'lrm' };
  if (!value.startsWith('secret:')) return undefined;
  const path = /^secret:file:(\/\S+)$/.exec(value)?.[1];
  if (path !== undefined) return { kind: 'file', path };
  const name = /^secret:credential:(\w[\w.@-]*)$/.exec(value)?.[1];
  return name === undefined ? undefined : { kind: 'credential', name };
}

/** Returns whether a value contains a reference, even a malformed one or one that cannot be resolved there. */
export function mentionsSecretReference(value: string): boolean {
  return /(?:^|[^\w-])secret:(?:file|credential):|(?:^|=)lrm:\/\/(?:\s|$)/.test(value);
}

/** Replaces each reference in a parameter: the whole value, or the value of a pair in `environment`. */
export function replaceSecretReferences(
  name: string,
  value: string,
  replace: (reference: SecretReference, variable?: string) => string,
): string {
  const whole = parseSecretReference(value);
  if (whole) return replace(whole);
  if (name !== ENVIRONMENT_PARAMETER) return value;
  return value.replace(/(?<!\S)([^\s=]+)=(\S+)/g, (pair, variable: string, text: string) => {
    const reference = parseSecretReference(text);
    return reference && reference.kind !== 'lrm' ? `${variable}=${replace(reference, variable)}` : pair;
  });
}

/** A reference in a parameter. `variable` is its name in `environment`. */
export interface ParameterReference {
  readonly parameter: string;
  readonly variable: string | undefined;
  readonly reference: SecretReference;
}

export function secretReferencesIn(parameter: string, value: string): ParameterReference[] {
  const found: ParameterReference[] = [];
  replaceSecretReferences(parameter, value, (reference, variable) => {
    found.push({ parameter, variable, reference });
    return '';
  });
  return found;
}
